"""A busy service whose disk is slow for a while."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.protocols.retries.record import Run

from .protocol import service
from .runs import run
from .waits import drawn

FAULT_AT = 3_000
UNTIL = 20_000
UNTIL_WITH_WAITS = 30_000       # retries that come later need longer to show what they do


def slow_disk(fault: float = 2_000, tries: int = 3, budget: bool = False, shedding: bool = False, *, seed: int = 1,
              until: float = UNTIL) -> Run:
    """Returns a run in which the disk is slow for `fault` ms, and each user makes up to `tries` tries without waiting.

    `budget` limits the clients to one retry per ten new users, and `shedding` makes the server refuse requests while
    its queue is full. The run lasts `until` ms, and `seed` determines when users arrive.
    """
    system = service(waits=((0,) * (tries - 1),), slow=(FAULT_AT, FAULT_AT + fault), budget=budget, shedding=shedding)
    return run(system, seed=seed, until=until)


def slow_disk_with(function: Callable[[int], Any]) -> Callable[..., Run]:
    """Returns a function for `show_storm` that simulates a slow disk with your retry policy.

    `function(tries)` gets the number of tries so far, and must return the wait in ms, or None to give up.
    """

    def own(fault: float = 2_000, budget: bool = False, shedding: bool = False) -> Run:
        system = service(waits=drawn(function), slow=(FAULT_AT, FAULT_AT + fault), budget=budget, shedding=shedding)
        return run(system, seed=1, until=UNTIL_WITH_WAITS)

    return own
