"""Runs that the questions of quorum.workshop_questions are about. Every link takes 10 ms unless a case slows it."""

from __future__ import annotations

from dslab.sim.case import Case, at

from .cases import _asks, _deaf, _slow

FAR_BEHIND = Case(
    "far-behind",
    "All replicas hold x=0. Then n1's messages to n3 become slow, c1 writes the values 1 to 4 at n1, and c2 reads at "
    "n3. R=W=1.",
    [
        _asks(10, "c1", "x=0", "n1"),
        *_slow(90, "n1", "n3", ms=300),
        *[_asks(60 + 40 * value, "c1", f"x={value}", "n1") for value in (1, 2, 3, 4)],
        _asks(280, "c2", "x", "n3"),
    ],
    until=700,
    clients=2,
    catalogue="S10",
    question="Which of the four writes have reached n3 when c2 asks?",
)

OVERTAKEN_WRITE = Case(
    "overtaken-write",
    "c1's request to write x=1 is slow. c2 starts later and writes x=2. After both replies, c3 reads x.",
    [*_slow(1, "c1", "n1", ms=120), _asks(15, "c1", "x=1", "n1"), _asks(35, "c2", "x=2", "n2"),
     _asks(225, "c3", "x", "n3")],
    until=400,
    clients=3,
    catalogue="S3",
    question="Did one of the two writes end before the other began?",
)

NO_REPLY = Case(
    "no-reply",
    "All replicas hold x=0. c1's request to write x=1 is slow, and its reply is lost. c2 reads, and later c3 reads.",
    [
        _asks(10, "c1", "x=0", "n1"),
        *_slow(90, "c1", "n1", ms=100),
        *_deaf(90, "n1", "c1"),
        _asks(105, "c1", "x=1", "n1"),
        _asks(125, "c2", "x", "n2"),
        _asks(285, "c3", "x", "n3"),
    ],
    until=380,
    clients=3,
    progress=False,
    catalogue="S4",
    question="c1 never gets a reply. Has its write taken effect?",
)

CRASH_IN_A_WRITE = Case(
    "crash-in-a-write",
    "n1 saves x=2 and crashes before another replica has it. c2 reads at n2. Then n1 restarts, and c3 reads there.",
    [
        at(10, "request", command="x=1", to="n1", client="c1"),
        at(195, "request", command="x=2", to="n1", client="c1"),
        *(at(220, "link", source="n1", target=name, loss=1) for name in ("n2", "n3")),
        at(235, "crash", node="n1"),
        at(250, "request", command="x", to="n2", client="c2"),
        *(at(300, "link", source="n1", target=name, loss=0) for name in ("n2", "n3")),
        at(320, "restart", node="n1"),
        at(340, "request", command="x", to="n1", client="c3"),
    ],
    until=700,
    clients=3,
    catalogue="S4",
    question="c1 has not received a reply. Which replica has its value, and can a read still find it?",
)
