"""The words with which the labs of parts 3.6 and 4.1 open say what is meant, and claim no past."""

from __future__ import annotations

from dslab import Lab
from dslab.protocols import failover, spanner

from .broken import sentences
from .stories import story_lines


def test_an_asynchronous_confirmation_names_its_order() -> None:
    lab = Lab(failover.cluster(), schedule=failover.cases.ORDERS, until=1_300)
    story = "\n".join(story_lines(lab, lab._tree[lab.branch]))
    assert "c2's order a is confirmed after" in story and "c1's order b is confirmed after" in story
    assert "result is" not in story


def test_the_first_leader_of_a_group_resumes_nothing() -> None:
    lab = Lab(spanner.database(), until=15)
    told = "\n".join(sentences(lab, lab._tree[lab.branch]))
    assert "It knows of no transaction yet." in told and "resumes" not in told
