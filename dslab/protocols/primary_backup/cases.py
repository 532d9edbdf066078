"""Runs of primary and backup and of the chain in which a server fails, or seems to, at the worst moment.

n1 is primary and n2 backup, or head, middle and tail are n1, n2 and n3, when the first request comes.
"""

from __future__ import annotations

from functools import partial

from dslab.sim.case import Case
from dslab.sim.case import at as _at


def _asks(at, client, command, to):
    return _at(at, "request", command=command, to=to, client=client)


FIRST = [_at(600, "request", command="x=0", to="n1")]

_case = partial(Case, until=4_000, clients=2)

STILL_PRIMARY = _case(
    "still-primary",
    "The primary n1 is cut off from the other servers. n2 takes over, and x becomes 1. Then c3 reads x at n1.",
    [
        *FIRST,
        _at(800, "partition", groups=[["n1"], ["n2", "n3", "v"]]),
        _asks(1_300, "c2", "x=1", "n2"),
        _asks(1_600, "c3", "x", "n1"),
        _at(2_000, "heal"),
    ],
    clients=3,
    catalogue="T4",
    question="n1 does not know about the new primary. Which server could it ask before it answers?",
)

ACKNOWLEDGED_AND_GONE = _case(
    "acknowledged-and-gone",
    "The primary n1 cannot reach its backup when a client writes x=1. Then n1 crashes, n2 takes over, and c2 reads x.",
    [
        *FIRST,
        _at(800, "link", source="n1", target="n2", loss=1),
        _asks(820, "c1", "x=1", "n1"),
        _at(850, "crash", node="n1"),
        _at(850, "link", source="n1", target="n2", loss=0),
        _asks(1_400, "c2", "x", "n2"),
        _at(2_000, "restart", node="n1"),
    ],
    catalogue="T9",
    question="Who has x=1 when n1 crashes, and what may c1 have been told by then?",
)

EMPTY_BACKUP = _case(
    "empty-backup",
    "The backup n2 crashes. n3 takes its place, but n1's messages to it are lost. Then n1 crashes, and c2 reads x.",
    [
        *FIRST,
        _at(800, "link", source="n1", target="n3", loss=1),
        _at(800, "crash", node="n2"),
        _at(1_300, "crash", node="n1"),
        _asks(1_400, "c2", "x", "n3"),
        _at(2_200, "link", source="n1", target="n3", loss=0),
        _at(2_200, "restart", node="n1"),
        _at(2_200, "restart", node="n2"),
    ],
    until=5_000,
    catalogue="T6",
    question="n3 has been named as the backup. What must it receive before it may become primary?",
)

STILL_TAIL = _case(
    "still-tail",
    "The tail n3 is cut off from the other servers. The chain continues without it, and x becomes 1. Then c3 reads x "
    "at n3.",
    [
        *FIRST,
        _at(800, "partition", groups=[["n3"], ["n1", "n2", "m"]]),
        _asks(1_300, "c2", "x=1", "n1"),
        _asks(1_600, "c3", "x", "n3"),
        _at(2_000, "heal"),
    ],
    clients=3,
    catalogue="T4",
    question="As far as n3 knows, it is still the tail. Who could tell it otherwise?",
)

HEAD_FAILS = _case(
    "head-fails",
    "A client writes x=1, but the messages from the head n1 are lost. Then n1 crashes, and c2 reads x.",
    [
        *FIRST,
        _at(800, "link", source="n1", target="n2", loss=1),
        _asks(820, "c1", "x=1", "n1"),
        _at(850, "crash", node="n1"),
        _asks(1_400, "c2", "x", "n2"),
        _at(2_000, "link", source="n1", target="n2", loss=0),
        _at(2_000, "restart", node="n1"),
    ],
    catalogue="T9",
    question="Only the head has the update. What happens to it when the head crashes, and what was c1 told?",
)

MIDDLE_FAILS = _case(
    "middle-fails",
    "n2 crashes before x=1 reaches it. n1 has the write, but n3 does not. Later c2 reads x.",
    [
        *FIRST,
        _asks(820, "c1", "x=1", "n1"),
        _at(826, "crash", node="n2"),
        _asks(1_500, "c2", "x", "n3"),
        _at(2_000, "restart", node="n2"),
    ],
    catalogue="F2",
    question="n1 has forwarded x=1 to a crashed server. Which server follows n1 now, and what is it missing?",
)

TAIL_FAILS = _case(
    "tail-fails",
    "n3 crashes before x=1 reaches it. n2, which has it, becomes the tail. Then c2 reads x.",
    [
        *FIRST,
        _at(800, "link", source="n2", target="n3", loss=1),
        _asks(820, "c1", "x=1", "n1"),
        _at(900, "crash", node="n3"),
        _asks(1_500, "c2", "x", "n2"),
        _at(2_000, "link", source="n2", target="n3", loss=0),
        _at(2_000, "restart", node="n3"),
    ],
    question="n2 becomes the tail. Which of its updates are now at the tail, and who has to be told?",
)

READ_IN_THE_MIDDLE = _case(
    "read-in-the-middle",
    "x=1 is delayed between n2 and the tail n3. Meanwhile c2 reads at n1, and then c3 reads at n3.",
    [
        *FIRST,
        _at(800, "link", source="n2", target="n3", latency=[300, 300]),
        _asks(820, "c1", "x=1", "n1"),
        _asks(900, "c2", "x", "n1"),
        _asks(950, "c3", "x", "n3"),
        _at(1_200, "link", source="n2", target="n3", latency=[5, 15]),
    ],
    clients=3,
    catalogue="S1",
    question="n1 has x=1 before the write is acknowledged. What if the tail is asked a moment later?",
)
