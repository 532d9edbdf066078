"""Runs of the bully algorithm worth keeping, for bully.cluster."""

from __future__ import annotations

from dslab.sim.case import Case
from dslab.sim.case import at as _at

CALM = Case(
    "calm",
    "Nothing fails. n1, the lowest-numbered of five servers, calls an election.",
    [],
    until=1_000,
    nodes=5,
    catalogue="C10",
    question="n1's message reaches every server. Which of them must act on it?",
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
