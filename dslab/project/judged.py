"""All that the runs tell about a project, and what its failures cost."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from dslab.project.guarantees import Broken
from dslab.project.judge import Trial, blocks
from dslab.project.measures import Measures
from dslab.project.points import IF_ALL_HOLDS, IF_UNAVAILABLE, IF_UNSAFE, cost_of_failure
from dslab.project.runs import Run
from dslab.project.safety.search import Safety
from dslab.project.team import Team


class Judged(NamedTuple):
    """All that is known of a project.

    Attributes:
        tuned: it passes the published faults, and fails others.
        safety: what the search found; None if there was none.
        warnings: for each of the team's tests that its own service fails, the stated guarantees that break.
        inherited: the course's classes that its server inherits from.
        replays: the shortened runs of `safety` with their traces, by guarantee.
    """

    team: Team
    trial: Trial
    reference: Measures
    tuned: bool = False
    safety: Safety | None = None
    warnings: Mapping[str, Mapping[str, Broken]] = {}
    inherited: Sequence[str] = ()
    replays: Mapping[str, Run] = {}


def failures(judged: Judged) -> list[str]:
    """Return the stated guarantees that broke, in the search or in a measured run."""
    found = judged.safety.failing if judged.safety else {}
    return [name for name in judged.team.stated if name in judged.trial.failures or name in found]


def flood_in(judged: Judged) -> str:
    """Return the words on a flood that leaves "nothing lost" undecided, if the search met one."""
    return judged.safety.flood if judged.safety else ""


class RunCounts(NamedTuple):
    """How many runs of each kind were made, and how many of them broke a stated safety guarantee."""

    searched: int
    searched_unsafe: int
    measured: int
    measured_unsafe: int

    @property
    def unsafe(self) -> int:
        """The unsafe runs of both kinds."""
        return self.searched_unsafe + self.measured_unsafe


def count_runs(judged: Judged) -> RunCounts:
    """Count the runs. A measured run is too short to tell silence from loss, so only errors and wrong answers count."""
    unsafe = 0
    for broken in judged.trial.broken.values():
        unsafe += any(name == "no errors" or broken[name].event for name in judged.team.stated if name in broken)
    safety = judged.safety or Safety(0, {}, {})
    return RunCounts(safety.runs, len(safety.failed), len(judged.trial.broken), unsafe)


def points_by_safety(judged: Judged, earned: float) -> tuple[float, str]:
    """Return the automatic points and the rule that gives them. `earned` is the sum of the report's rows.

    The figures of an unsafe service do not enter. So a bug buys nothing, and an error that cuts a measured run short
    costs no more than any other failure.
    """
    counts = count_runs(judged)
    if blocks(judged.trial):
        return 0, ""
    if counts.unsafe:
        cost = cost_of_failure(counts.searched)
        points = round(max(0, IF_UNSAFE - cost * (counts.unsafe - 1)), 2)
        further = f"each further one costs {cost:.3g}" if points else f"your {counts.unsafe} unsafe runs leave none"
        return points, f"The first unsafe run leaves you with {IF_UNSAFE} automatic points, and {further}."
    if flood_in(judged):
        return (
            IF_UNAVAILABLE,
            f"A service gets {IF_UNAVAILABLE} points if its flood of events leaves a safety run undecided.",
        )
    if failures(judged):
        return IF_UNAVAILABLE, f"A safe service that is less available than it states gets {IF_UNAVAILABLE} points."
    if earned < IF_ALL_HOLDS:
        return IF_ALL_HOLDS, f"A service that meets all its stated guarantees gets at least {IF_ALL_HOLDS} points."
    return earned, ""
