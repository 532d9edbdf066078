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
    """Simulates a busy service whose disk is slow for a while, and returns the `Run` for `show_storm` to display.

    Args:
        fault: how long the disk is slow, in ms. It becomes slow at 3,000 ms.
        tries: the most tries that each user makes. Users retry without waiting.
        budget: whether the clients are limited to one retry per ten new users.
        shedding: whether the server refuses requests while its queue is full.
        seed: determines the random times at which users arrive.
        until: the length of the run in ms.
    """
    system = service(waits=((0,) * (tries - 1),), slow=(FAULT_AT, FAULT_AT + fault), budget=budget, shedding=shedding)
    return run(system, seed=seed, until=until)


def slow_disk_with(function: Callable[[int], Any]) -> Callable[..., Run]:
    """Returns a function for `show_storm` that simulates a slow disk with your retry policy.

    `function(tries)` gets the number of tries so far, and must return how many ms to wait before the next try, or None
    to give up.
    """

    def own(fault: float = 2_000, budget: bool = False, shedding: bool = False) -> Run:
        system = service(waits=drawn(function), slow=(FAULT_AT, FAULT_AT + fault), budget=budget, shedding=shedding)
        return run(system, seed=1, until=UNTIL_WITH_WAITS)

    return own
