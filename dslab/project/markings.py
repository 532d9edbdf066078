"""The rules that turn runs into points. Once a class has used a marking, only an announced erratum changes it."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from typing import NamedTuple

from dslab.project import bugs
from dslab.project.reference import BUGS, Reference

AUTOMATIC, FOR_TESTS = 60, 10  # points of markings 1 and 2, and those of them for a team's tests
# Marking 3: the least points if all that is stated holds, those if only answers are missing, and the most if unsafe.
IF_ALL_HOLDS, IF_UNAVAILABLE, IF_UNSAFE = 21, 20, 19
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
        automatic: the points that runs decide; a person gives the rest of 100.
        safety_runs: of the search. If there are any, every unsafe service ranks below the safe ones.
        erratum: writes must be answered too, and "sold out" counts as something a client was told.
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
    automatic: int = AUTOMATIC
    safety_runs: int = 0
    erratum: bool = False

    @property
    def enough_failures(self) -> int:
        """The number of failing runs that leaves no points, at which the search may stop."""
        return 1 + math.ceil(IF_UNSAFE / cost_of_failure(self.safety_runs))


def cost_of_failure(searched: int) -> float:
    """Return the points that each failing run after the first costs: 1 for each per cent of the search, at most 5."""
    return 100 / max(searched, 20)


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
THIRD = SECOND._replace(number=3, bugs=(), draw=lambda seed: (), automatic=AUTOMATIC - FOR_TESTS, safety_runs=500,
                        erratum=True)
MARKINGS = {one.number: one for one in (FIRST, SECOND, THIRD)}
