"""What the labs of part 2.5 say about a Byzantine primary that gives one request two numbers."""

from __future__ import annotations

from dslab import Lab
from dslab.protocols import pbft

from .broken import sentences
from .stories import story_lines

SCHEDULE = pbft.cases.ONE_MORE_NODE.schedule


def test_the_second_copy_of_a_request_is_not_said_to_be_executed() -> None:
    lab = Lab(pbft.cluster(5, server=pbft.variants.MajorityQuorum, clients=2), schedule=SCHEDULE, until=100)
    told = "\n".join(sentences(lab, lab._tree[lab.branch]))
    assert "n4 executes y=2 at sequence number 1" in told and "n4 skips y=2 at sequence number 2" in told
    assert "n4 executes y=2 at sequence number 2" not in told
    assert "n3 skips" not in told


def test_a_view_change_heads_its_situation() -> None:
    lab = Lab(pbft.cluster(5, clients=2), schedule=SCHEDULE, until=250)
    assert any("= Replicas are waiting for a quorum" in line for line in story_lines(lab, lab._tree[lab.branch]))
