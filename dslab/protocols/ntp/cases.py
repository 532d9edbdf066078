"""Schedules for the labs of part 1.7, and the actions that they are made of."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim.case import at
from dslab.sim.schedule import Action

from .properties import CLIENT, SERVER


def latencies(ms: float, query: float | Sequence[float], reply: float | Sequence[float],
              **faults: float) -> list[Action]:
    """From this time on, queries and replies take so many ms. `faults` are `loss` and `duplicate`."""
    return [at(ms, "link", source=CLIENT, target=SERVER, latency=query, **faults),
            at(ms, "link", source=SERVER, target=CLIENT, latency=reply, **faults)]


def speeds(*changes: tuple[int, float]) -> list[Action]:
    """At each (ms, rate), the client's clock changes its speed without a jump."""
    actions, ahead, since, speed = [], 0.0, 0, 1.0
    for ms, rate in changes:
        ahead, since, speed = ahead + (ms - since) * (speed - 1), ms, rate
        actions.append(at(ms, "skew", node=CLIENT, offset=round(ahead, 3), rate=rate))
    return actions


BEHIND = [at(0, "skew", node=CLIENT, offset=-300)]
UNEVEN_LINK = latencies(0, [60, 100], [5, 35])
SLOW_QUERIES = [*BEHIND, *UNEVEN_LINK]
NO_REPLY = [at(10, "crash", node=SERVER)]
