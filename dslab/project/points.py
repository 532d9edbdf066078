"""What a project's guarantees and figures are worth. During a semester, only an announced erratum may change this."""

from __future__ import annotations

import math

# The version of these rules, which every result records. Stored reports may follow the versions 1 and 2.
MARKING = 3
OLDER_MARKINGS = (1, 2)

AUTOMATIC = 50  # the points that runs decide; a person awards the rest of 100
IF_ALL_HOLDS = 21  # the least points for a service that keeps every guarantee that it states
IF_UNAVAILABLE = 20  # for a service that lacks only answers
IF_UNSAFE = 19  # the most points for an unsafe service

FOR_GUARANTEES = {
    "no errors": 2,
    "true answers": 5,
    "nothing lost": 5,
    "session": 2,
    "fresh reads": 4,
    "majority": 0,
    "cut-off reads": 1.5,
    "cut-off writes": 1.5,
}
FOR_MEASURES = {
    "available": 3,
    "recovery": 2,
    "throughput": 4,
    "p99_calm": 4,
    "p99_faults": 4,
    "messages": 5,
    "size": 4,
    "writes": 3,
}
SPEED = ("throughput", "p99_calm", "p99_faults")
COST = ("messages", "size", "writes")
GOALS = dict.fromkeys(SPEED, 1.5) | dict.fromkeys(COST, 3)  # so many times as good as the reference earns all
WITHOUT_FRESH_READS = 0.5  # the share of the points for speed and cost that then counts


def cost_of_failure(searched: int) -> float:
    """Return the points that each failing run after the first costs: 1 for each per cent of the search, at most 5."""
    return 100 / max(searched, 20)


def enough_failures(searched: int) -> int:
    """Return the number of failing runs that leaves no points, at which a search of this length may stop."""
    return 1 + math.ceil(IF_UNSAFE / cost_of_failure(searched))


def share_of(name: str, ratio: float) -> float:
    """Return the share of its points that a figure earns if it is `ratio` times as good as the reference's.

    For speed and cost, the reference gets a quarter, the goal all, and twice as bad nothing; evenly in between.
    """
    if name not in GOALS:
        return 5 * ratio - 4 if name == "available" else ratio
    saved = 1 - 1 / ratio  # of the reference's time or cost
    return 0.25 + (0.75 * saved / (1 - 1 / GOALS[name]) if saved > 0 else 0.25 * saved)
