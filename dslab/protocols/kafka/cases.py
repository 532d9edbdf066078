"""Streams of orders, and runs in which acknowledged ones are lost unless the settings are safe."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim.case import Case, at
from dslab.sim.schedule import Action

CUSTOMERS = ("ann", "ida", "lea")  # of three partitions, these keys choose 0, 1 and 2


def orders(count: int, *, every: int, keys: Sequence[str] = (), start: int = 50) -> list[Action]:
    """Lets p1 send the orders 1 to `count`, so many ms apart, with these keys in turn."""
    schedule = []
    for place in range(count):
        command = f"{keys[place % len(keys)]}={place + 1}" if keys else str(place + 1)
        schedule.append(at(start + place * every, "request", command=command, client="p1"))
    return schedule


SIX_ORDERS = orders(6, every=150, keys=CUSTOMERS, start=250)
PAIRS = orders(6, every=150, keys=("ann", "ann", "ida", "ida", "lea", "lea"), start=250)
BACKLOG = orders(14, every=150, keys=("ann", "eve"))  # of two partitions, these keys choose 1 and 0
STEADY_ORDERS = orders(12, every=450)

CUT_OFF_LEADER = Case(
    "cut-off-leader",
    "b1 is cut off from its followers, but still receives orders. b2 takes over.",
    [at(40, "partition", groups=[["b1"]]), *orders(3, every=200), at(1500, "heal")],
    until=3000,
)
STALE_REPLICA = Case(
    "stale-replica",
    "b2 drops out of sync. Then b1 crashes, and b2 comes back first.",
    [
        at(40, "crash", node="b2"),
        *orders(3, every=200),
        at(1200, "crash", node="b1"),
        at(1300, "restart", node="b2"),
        at(2800, "restart", node="b1"),
    ],
    until=4000,
)
