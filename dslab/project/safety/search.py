"""Makes and judges the safety runs of a service, and shortens those that fail."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import chain, groupby
from math import ceil
from typing import NamedTuple

from dslab.check.shrink import shortest_list
from dslab.check.steps_text import numbered_steps
from dslab.project.briefs import Brief
from dslab.project.clients import system_of
from dslab.project.faults import PATIENCE_MS, SERVERS, SILENT_MS, STALE_MS, Action, Scenario
from dslab.project.guarantees import MAJORITY, Broken, broken_in, lasting_stop, silences, unanswered_viewers
from dslab.project.keyed import UndecidedError
from dslab.project.runs import Run, Runner
from dslab.project.safety.attack import draw_scenario, ends_of_faults
from dslab.project.safety.races import EmptyResult, SkippedStep, draw_race
from dslab.sim import Node
from dslab.sim.case import at

SAFETY_RUNS = 500
SHORTENING_ATTEMPTS = 80
LOST = "nothing lost"


def draw_run(seed: str, number: int) -> Scenario:
    """Returns a safety run. The third of every five is a race, and nearly all others attack whole servers."""
    races = (number + 2) // 5
    if number % 5 == 3:
        scenario = draw_race(seed, races)
    elif number % 60 == 59:  # in place of a freely drawn attack, because the other races have no runs to spare
        scenario = draw_race(seed, SAFETY_RUNS + number, [SkippedStep])
    elif number % 30 == 14:  # likewise
        scenario = draw_race(seed, SAFETY_RUNS + number, [EmptyResult])
    else:
        scenario = draw_scenario(seed, number - races)
    return scenario._replace(name=f"safety {number}")


class FailingRun(NamedTuple):
    """A safety run that breaks a guarantee, as plain data. Any runner repeats its scenario."""

    number: int
    guarantee: str
    scenario: Scenario
    broken: Broken

    def to_play(self) -> Scenario:
        """The scenario for a report's player. It shows only the first seconds of a silence, which can be huge."""
        is_silence = self.guarantee in (LOST, MAJORITY) and self.broken.event is None
        return self.scenario._replace(patience=PATIENCE_MS[1]) if is_silence else self.scenario

    def steps(self) -> list[str]:
        """The faults up to the failure, as numbered sentences."""
        return numbered_steps([action for action in self.scenario.more if action["at"] <= self.broken.ms])


class Safety(NamedTuple):
    """What came of a service's safety runs.

    Attributes:
        runs: how many were made.
        failing: for each stated guarantee that broke, the numbers of the runs. "majority" has only its first.
        shortest: for each of these guarantees, its first failing run, shortened.
        undecided: how many runs did not fail, but could not be judged to their end.
        flood: describes the first of these that a flood ended before its last reads had shown all data.
    """

    runs: int
    failing: Mapping[str, Sequence[int]]
    shortest: Mapping[str, FailingRun]
    undecided: int = 0
    flood: str = ""

    @property
    def failed(self) -> list[int]:
        """The numbers of the runs that broke a safety guarantee."""
        return sorted({number for name, numbers in self.failing.items() if name != MAJORITY for number in numbers})

    def warnings(self) -> list[str]:
        """Says how many runs are undecided, if any are."""
        sentence = (
            f"Warning: {self.undecided} of {self.runs} runs in the search had too many events or overlapping requests "
            "to be judged in full."
        )
        consequence = self.flood or "That costs no points, but it can hide a bug."
        return [f"{sentence} {consequence}"] if self.undecided else []


def summarise(outcomes: Sequence[Mapping[str, FailingRun]], shorten: Callable[[FailingRun], FailingRun]) -> Safety:
    """Collects the results of `SafetySearch.run`, which are in the order of their numbers."""
    found: dict[str, list[FailingRun]] = {}
    for outcome in outcomes:
        for guarantee, failing in outcome.items():
            found.setdefault(guarantee, []).append(failing)
    shortest = {guarantee: shorten(runs[0]) for guarantee, runs in found.items()}
    numbers = {guarantee: tuple(run.number for run in found[guarantee]) for guarantee in shortest}
    return Safety(len(outcomes), numbers, shortest)


@dataclass(frozen=True)
class SafetySearch:
    """The safety runs of one service. They are independent of each other, and its code runs only through `runner`."""

    server: type[Node]
    brief: Brief
    runner: Runner
    stated: Collection[str]
    undecided: set[int] = field(default_factory=set)  # the runs that ended early, or had too many orders to try
    floods: dict[int, str] = field(default_factory=dict)  # those of them that may hide silence or a loss, and why
    waiting: dict[int, Scenario] = field(default_factory=dict)  # the runs that ended while a customer was waiting

    def run(self, seed: str, number: int) -> dict[str, FailingRun]:
        """Makes one run. Returns a failing run for each stated safety guarantee that it breaks."""
        return self._examine(number, draw_run(seed, number), set(self.stated) - {MAJORITY})

    def await_customers(self, number: int, scenario: Scenario) -> dict[str, FailingRun]:
        """Repeats a run with ever more patience, and returns it under "majority" if a customer is never answered."""
        for patience in (patience for patience in PATIENCE_MS if patience >= scenario.patience):
            run = self.runner(self.server, self.brief, scenario._replace(patience=patience))
            if not (run.is_complete and run.unanswered):
                break
        if not run.is_complete and run.unanswered:
            self.undecided.add(number)
        return {name: FailingRun(number, name, run.scenario, stop) for name, stop in lasting_stop(run).items()}

    def _examine(self, number: int, scenario: Scenario, wanted: Collection[str]) -> dict[str, FailingRun]:
        """Repeats a run with ever later last reads, as long as the service may only be slow."""
        found: dict[str, FailingRun] = {}
        for patience in PATIENCE_MS:
            run = self.runner(self.server, self.brief, scenario._replace(patience=patience))
            scenario, broken = run.scenario, self._judge(number, run)
            for name, violation in broken.items():
                if name in wanted and (name != LOST or patience >= STALE_MS):
                    found.setdefault(name, FailingRun(number, name, scenario, violation))
            is_open = LOST in broken or unanswered_viewers(run)
            if run.flood and is_open:
                where = f'In "{scenario.name}", at {run.trace.until_us // 1000} ms'
                self.floods[number] = f'This leaves "{LOST}" undecided. {where}, {run.flood}.'
            may_be_slow = run.is_complete and is_open
            if LOST not in wanted or LOST in found or "true answers" in broken or not may_be_slow:
                break
        if run.is_complete and run.unanswered:
            self.waiting[number] = scenario
        return found

    def _judge(self, number: int, run: Run) -> dict[str, Broken]:
        if not (run.is_complete or run.error):
            self.undecided.add(number)
        try:
            broken = broken_in(run, self.brief)
        except UndecidedError:  # hasty clients can make too many orders possible, which is not the team's fault
            self.undecided.add(number)
            broken = {"no errors": Broken(run.error, run.trace.until_us / 1000)} if run.error else dict(silences(run))
        if "true answers" not in broken:  # a false answer may have misled the client
            self.brief.raise_own(run.error)
        return broken

    def shorten(self, failing: FailingRun) -> FailingRun:
        """Leaves out faults while the same guarantee breaks: first all of one moment together, then single ones."""
        attempts = SHORTENING_ATTEMPTS
        if failing.scenario.patience >= SILENT_MS:
            attempts //= 5  # each takes minutes of simulated time
        for by_moment in (True, False):
            calm = min(failing.scenario.calm, ceil(failing.broken.ms) + 1)
            actions = [action for action in failing.scenario.schedule(SERVERS) if action["at"] < calm]
            steps = [[action] for action in actions]
            if by_moment:
                steps = [list(group) for _, group in groupby(actions, key=lambda action: action["at"])]
            attempt = partial(self._fails_with, failing, calm)
            _, failing = shortest_list(steps, attempt(steps) or failing, attempt, attempts=attempts // 2 - 1)
        return failing

    def _fails_with(self, failing: FailingRun, calm: int, steps: list[list[Action]]) -> FailingRun | None:
        actions = list(chain(*steps))
        ends = ends_of_faults(system_of(self.server, self.brief, failing.scenario), actions, calm)
        scenario = failing.scenario._replace(more=[*actions, at(calm, "heal"), *ends])
        if failing.guarantee == MAJORITY:
            scenario = scenario._replace(patience=PATIENCE_MS[1])  # most attempts are answered by then, and end early
            return self.await_customers(failing.number, scenario).get(MAJORITY)
        return self._examine(failing.number, scenario, [failing.guarantee]).get(failing.guarantee)
