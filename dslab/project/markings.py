"""The rules that turn runs into points. Once a class has used a marking, only an announced erratum changes it.

The project's brief, 08-design-project, describes only marking 3. If your class began with a brief that announced
marking 1 or 2, judge it with `--marking 1` or `--marking 2`, and give it the rules below. A class under marking 1 needs
both sections.

Tell teams to put the number of your marking in their form, claims.toml, as in `marking = 2`, so that they see the right
points when they try their own project. A form without that line means marking 1. A wrong number does not affect a
team's mark, because your `--marking` flag overrides the form.

Markings 1 and 2 judge a service only by the runs that measure its performance, and do not search for faults that break
the service. They therefore miss most unsafe designs, which can then outrank safe ones. Teams can still search for such
faults themselves with `project --search`. If you decide to switch to marking 3, tell the class first.

The rules of marking 2
----------------------

The automatically graded part of the project is worth 60 points. A service earns up to 50 of them for its guarantees and
its measured performance, according to the table in the brief, and the team's tests earn up to 10.

Marking 3 gives at least 21 points to a service that keeps its guarantees, but marking 2 has no such minimum. The brief
has three numbered rules, which award at least 21, exactly 20 or at most 19 points. Under marking 2, the brief's erratum
does not apply, and the following limits replace those rules:

- A service's points for speed and cost are halved, unless it both claims and keeps the guarantee "fresh reads".
- If the service breaks any guarantee that it claims, the team gets at most 20 points, plus the points for its tests.
- If the service raises an exception, gives a false answer, loses data or blocks (its clients mostly get no answer), the
  team gets points only for its tests. Data counts as lost even if the service merely fails to answer the final read of
  a run in time.

A team may write up to 15 tests, each with up to 16 actions. The tests run against 15 copies of the reference design,
the course's own solution. Each copy has one planted bug, and a test finds that bug if it makes the copy break one of
five guarantees: "no errors", "true answers", "nothing lost", "session" or "fresh reads". The find counts only if the
correct reference design keeps those guarantees in the same test.

The 15 bugs form five families of three (see project/bugs.py), but only ten of them earn points. The lecturer's seed
selects two from each family, and a team earns one point for each selected bug that its tests find. Because teams do not
know the selection, they should try to find all 15. To find a bug that rarely shows itself, a team may have to run the
same schedule with several seeds.

A team's report lists the 15 bugs, along with five easier ones for practice. All 15 can be found if the team builds one
of the course's services: `tickets`, `stock` or `list`. With a service that the lecturer has added, some may be
impossible to find.

The written part of the project is worth 40 points. Its rubric differs from the brief's in two ways: it has no row "A
failing run, explained", and the top level of the row "Three failures" reads, "One broke your own design, and can be
repeated."

The rules of marking 1
----------------------

Marking 1 differs from marking 2 in these rules:

- The guarantees earn 3 points for "no errors", 6 for "true answers", 6 for "nothing lost", 4 for "session" and a
  further 6 for "fresh reads".
- Availability earns up to 7 points, speed up to 10, and cost up to 5. These points count in full even if the service
  does not offer fresh reads.
- For speed and cost, a service earns half of the points if it matches the reference design, and all of them if it is
  twice as good. If a service is less available than the reference design, its points for availability fall in
  proportion.
- If the service breaks an optional guarantee that it claims, such as "fresh reads", the team gets at most 30 points,
  including the points for its tests.
- A team may write up to six tests, each with up to 12 actions. The tests run against the five easier bugs that marking
  2 uses only for practice, and each bug that they find earns two points.
- If a test changes a delay or a clock, the change stays in force after the test's last action.
"""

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
