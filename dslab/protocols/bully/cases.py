"""Runs of the bully algorithm worth keeping, for bully.cluster and, SLOW_ANSWER, for bully.epochs.cluster."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at


def _slow(at, source, target, latency):
    return _at(at, "link", source=source, target=target, latency=latency)


CALM = Case(
    "calm",
    "Nothing fails. n1, the lowest-numbered of five servers, calls an election.",
    [],
    until=1_000,
    nodes=5,
    catalogue="C10",
    question="n1's message reaches every server. Which of them must act on it?",
)

LEADER_DIES = Case(
    "leader-dies",
    "The leader, n5, crashes. A client's request to n4 goes unanswered.",
    [_at(300, "crash", node="n5"), _at(400, "request", command="x=1", to="n4")],
    until=2_000,
    nodes=5,
    question="How does n4 find out, and whom must it ask before it becomes leader?",
)

ANSWERS_AND_DIES = Case(
    "answers-and-dies",
    "n5 answers n1's election message and crashes before announcing that it is leader.",
    [_at(30, "crash", node="n5"), _at(100, "request", command="x=1", to="n1")],
    until=2_000,
    nodes=5,
    catalogue="C10",
    question="n4 has received n5's answer. What is it waiting for, and for how long?",
)

HIGHEST_RETURNS = Case(
    "highest-returns",
    "n5 is down while n4 is elected, and then restarts.",
    [_at(1, "crash", node="n5"), _at(400, "restart", node="n5")],
    until=2_000,
    nodes=5,
    catalogue="C1",
    question="Who is leader at the end, and who told the others?",
)

SLOW_ANSWER = Case(
    "slow-answer",
    "n5's messages to n4 are slow. Both act as leader, and each handles a client's write.",
    [
        _slow(1, "n5", "n4", 400),
        _at(150, "request", command="x=1", to="n5"),
        _at(250, "request", command="x=2", to="n4", client="c2"),
    ],
    until=2_500,
    nodes=5,
    clients=2,
    catalogue="C1",
    question="n4 does not know that n5 is still running. Which server could have rejected the outdated write?",
)

CASES = (CALM, LEADER_DIES, ANSWERS_AND_DIES, HIGHEST_RETURNS, SLOW_ANSWER)
