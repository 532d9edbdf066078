"""Runs of raft.reads in which a read can be stale."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

from .cases import _stands

NOT_YET_KNOWN = Case(
    "not-yet-known",
    "x=1 is acknowledged. n2 holds it but does not know that it is committed. n2 is elected, and c2 reads x there.",
    [
        _stands("n1", 10),
        _at(60, "request", command="x=0", to="n1"),
        _at(190, "request", command="x=1", to="n1"),
        _at(243, "partition", groups=[["n1"]]),
        _stands("n2", 260),
        _at(310, "request", command="x", to="n2", client="c2"),
    ],
    until=1_500,
    clients=2,
    catalogue="C20",
    question="n2's log ends with x=1. What does n2 know about that entry, and how could it find out more?",
)

TWO_TRUTHS = NOT_YET_KNOWN._replace(
    name="two-truths",
    shows="n2 takes over from n1 and writes x=2. Then c4 reads x at n1, which still believes that it is leader.",
    schedule=[
        *NOT_YET_KNOWN.schedule,
        _at(400, "request", command="x=2", to="n2", client="c3"),
        _at(500, "request", command="x", to="n1", client="c4"),
    ],
    clients=4,
    catalogue="C3",
    question="Which of the two reads are linearizable? What could n1 have done before it answered?",
)

PAUSED_LEADER = Case(
    "paused-leader",
    "The leader n1 is cut off and paused for two seconds. The others write x=2. Then c3 reads x at n1.",
    [
        _stands("n1", 151),
        _at(300, "request", command="x=1", to="n1"),
        _at(500, "partition", groups=[["n1"]]),
        _at(500, "pause", node="n1"),
        _at(1_200, "request", command="x=2", to="n2", client="c2"),
        _at(2_480, "request", command="x", to="n1", client="c3"),
        _at(2_500, "resume", node="n1"),
    ],
    until=4_000,
    clients=3,
    seed=1,
    question="n1 resumes and receives a read. How can it tell that its lease has expired?",
)

STOPPED_CLOCK = PAUSED_LEADER._replace(
    name="stopped-clock",
    shows="The leader n1 is cut off and paused, and its clock stops too. The others write x=2. Then c3 reads x at n1.",
    schedule=[*PAUSED_LEADER.schedule[:-1], _at(2_499, "skew", node="n1", offset=-2_000), PAUSED_LEADER.schedule[-1]],
    question="How long does n1's lease last by its own clock, and how long in real time?",
)
