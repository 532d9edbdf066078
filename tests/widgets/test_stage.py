"""What the stage learns from Python, and what the saved picture draws of it."""

from __future__ import annotations

import re

import pytest

from dslab import Lab, System, simulate
from dslab.protocols import anti_entropy, bully, echo, local_reads, pbft, raft, ring
from dslab.sim import NodeError
from dslab.sim.case import at
from dslab.view import read
from dslab.view.gloss import message_class
from dslab.view.scene import scene_at
from dslab.view.still.picture import cluster


def texts(system: System, message: str, beside: str | None = None) -> list[str]:
    """The texts in the picture of the moment in which the first such message leaves."""
    reading = read(simulate(system, seed=1, schedule=[at(1, "request", command="x=1")], until=100))
    event = next(m.sent_event for m in reading.messages if m.type == message)
    svg = cluster(reading, scene_at(reading, event), event, frozenset(), beside=beside)
    return re.findall(r">([^<>]+)<(?!/desc)", svg)


@pytest.mark.parametrize(("answer", "shown"), [(lambda _: 2, {2}), (lambda _: 1 // 0, set()), (print, set())])
def test_the_quorum_is_what_the_servers_say_or_none(answer, shown, capsys):
    server = type("Server", (raft.Server,), {"quorum": property(answer)})
    assert set(Lab(raft.cluster(5, server=server), until=1).spec["quorums"].values()) == shown
    assert not capsys.readouterr().out


def test_other_protocols_have_their_own_quorum_or_none():
    assert set(Lab(pbft.cluster(7), until=1).spec["quorums"].values()) == {5}
    assert Lab(bully.cluster(3), until=1).spec["quorums"] == {}


def test_the_chosen_field_travels_in_picture_and_code():
    lab = Lab(ring.cluster(3, numbers=(71, 72, 73)), until=100, beside="number")
    assert all(f"number: {number}" in lab.export_svg() for number in (71, 72, 73))
    assert 'beside="number"' in lab.code()
    assert texts(raft.cluster(13), "ClientRequest", "voted_for").count("None") == 13


@pytest.mark.parametrize("wrong", ["nubmer", "", ["number"], 3, "contact"])
def test_a_field_that_no_server_shows_is_refused(wrong):
    with pytest.raises(NodeError, match=r"`beside` must name one field .* choose from 'number', 'successor'"):
        Lab(ring.cluster(3), until=1, beside=wrong)


def test_pictures_name_everybody_and_invent_no_number():
    assert {f"n{i}" for i in range(1, 26)} | {"c1", "x=1"} == set(texts(raft.cluster(25), "ClientRequest"))
    assert set(texts(echo.cluster(), "ClientReply")) == {"c1", "n1", "reply x=1"}
    assert "0" not in texts(local_reads.cluster(), "Ordered")
    assert not any(" of " in words for words in texts(ring.cluster(6), "Election"))


@pytest.mark.slow
def test_a_flag_that_is_data_is_no_refusal():
    sent = simulate(ring.cluster(3), seed=1, until=1).messages[0]
    reply = sent._replace(type=anti_entropy.Entries.__name__, fields={"entries": {}, "answer": False})
    assert message_class(reply, frozenset({reply.type})) == ("reply", 0)
