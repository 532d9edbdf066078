"""The rules that turn runs into 60 points. A marking that a class has had never changes; a new rule is a new one."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from dslab.project import bugs
from dslab.project.reference import BUGS, Reference

AUTOMATIC, FOR_TESTS = 60, 10  # points, and those of them for a team's tests
SPEED, COST = ("throughput", "p99_calm", "p99_faults"), ("messages", "size", "writes")
GOALS = dict.fromkeys(SPEED, 1.5) | dict.fromkeys(COST, 3)  # so many times as good as the reference earns all


class Marking(NamedTuple):
    """What earns how many points.

    Attributes:
        share: of a figure's points, from its name and how many times as good as the reference's it is.
        without_fresh_reads: the share of the points for speed and cost that counts then.
        if_broken: the most points if a stated guarantee breaks, from those for the tests.
        bugs: all that a team's tests run against; `draw` gives those that earn points under a seed.
        mends_all: after a test, delays and clocks are as usual again, too.
    """

    number: int
    for_guarantees: Mapping[str, float]
    for_measures: Mapping[str, float]
    share: Callable[[str, float], float]
    without_fresh_reads: float
    if_broken: Callable[[float], float]
    bugs: Sequence[type[Reference]]
    draw: Callable[[str], Sequence[type[Reference]]]
    most_tests: int
    most_actions: int
    mends_all: bool


def _by_doubling(name: str, ratio: float) -> float:
    """For speed and cost, the reference gets half, twice as good gets all, and twice as bad nothing."""
    return 0.5 + 0.5 * math.log2(ratio) if name in GOALS else ratio


def _towards_goals(name: str, ratio: float) -> float:
    """For speed and cost, the reference gets a quarter, the goal all, and twice as bad nothing; evenly in between."""
    if name not in GOALS:
        return 5 * ratio - 4 if name == "available" else ratio
    saved = 1 - 1 / ratio  # of the reference's time or cost
    return 0.25 + (0.75 * saved / (1 - 1 / GOALS[name]) if saved > 0 else 0.25 * saved)


FIRST = Marking(
    1, {"no errors": 3, "true answers": 6, "nothing lost": 6, "session": 4, "fresh reads": 6,
        "majority": 0, "cut-off reads": 1.5, "cut-off writes": 1.5},
    {"available": 5, "recovery": 2, "throughput": 4, "p99_calm": 3, "p99_faults": 3,
     "messages": 2, "size": 1.5, "writes": 1.5},
    _by_doubling, without_fresh_reads=1, if_broken=lambda tests: 30, bugs=BUGS, draw=lambda seed: BUGS,
    most_tests=6, most_actions=12, mends_all=False)
SECOND = Marking(
    2, {"no errors": 2, "true answers": 5, "nothing lost": 5, "session": 2, "fresh reads": 4,
        "majority": 0, "cut-off reads": 1.5, "cut-off writes": 1.5},
    {"available": 3, "recovery": 2, "throughput": 4, "p99_calm": 4, "p99_faults": 4,
     "messages": 5, "size": 4, "writes": 3},
    _towards_goals, without_fresh_reads=0.5, if_broken=lambda tests: 20 + tests, bugs=(*bugs.GRADED, *BUGS),
    draw=bugs.drawn, most_tests=15, most_actions=16, mends_all=True)
MARKINGS = {one.number: one for one in (FIRST, SECOND)}
NEWEST = SECOND
