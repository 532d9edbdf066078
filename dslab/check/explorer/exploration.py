"""What came out of a search: exhausted, violated or budget spent, with its figures."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Any, NamedTuple

from dslab.sim import System
from dslab.sim.case import Case
from dslab.sim.errors import ScheduleError
from dslab.sim.wording import count, listed

from ..invariants import AFTER_FAULTS, Verdict
from ..steps_text import numbered_steps, trace_of
from .caveats import bounds_text, clock_caveats, idle_timers, omissions, unanswered_request
from .dead_ends import Goal, missed_goals
from .space import Space
from .steps import Deed
from .symmetry import Symmetry
from .timer_lengths import MOST_STEPS, overdue_timer

EXHAUSTED, VIOLATED, BUDGET_SPENT = "exhausted", "violated", "budget spent"


class Stage(NamedTuple):
    """Where a search goes on that follows another: states of that one."""

    earlier: Exploration
    states: tuple[int, ...]
    goal: str


class Exploration:
    """The result of `explore`. It is true only if the search has passed.

    Attributes:
        result: "exhausted", "violated" or "budget spent".
        why: the budget that ran out, if the result is "budget spent".
        states: how many different states of the system were seen.
        transitions: how many steps were tried. The steps from each state are counted once.
        histories: how many combinations of a state and the contents of `World.memory` the search visited. If no
            property remembers anything, this number equals `states`.
        depth: the largest number of steps from the start.
        handler_runs: how often a handler was executed, not counting the steps for which an earlier result was reused.
        memory_bytes: roughly how many bytes the states occupied.
        cpu_seconds: the processor time that the search used.
        goals: maps the name of each goal to whether some run reached it.
        not_evaluable: maps the name of each property that could not be checked to the reason.
        bounds: a dict of the limits on a run, such as the number of crashes.
        verdict: the verdict on the violated property, or None if nothing was violated.
        case, system: the steps that lead to the violation, and the system on which to replay them. Both are None if
            nothing was violated.
        space: the state space that was searched.
        symmetry: the rule by which states that differ only in node names were merged, or None.
        start: the states of an earlier search from which this search began, or None if it began in the initial state.
        parents: maps each state to the state from which it was first reached. After a random walk, it covers only the
            last walk.
        roots: maps each state taken from `start` to the earlier search and the state's number in that search.
        roots_real: with `symmetry`, the search may begin in a copy of the initial state in which the nodes are
            renamed. This dict maps that copy to the actual initial state.
    """

    def __init__(self, space: Space, search: str, bounds: dict[str, Any], start: Stage | None,
                 symmetry: Symmetry | None) -> None:
        self.space, self.search, self.bounds, self.start, self.symmetry = space, search, bounds, start, symmetry
        self.result, self.why = BUDGET_SPENT, ""
        self.states = self.transitions = self.histories = self.depth = 0
        self.handler_runs = self.memory_bytes = 0
        self.cpu_seconds = 0.0
        self.goals: dict[str, bool] = {}
        self.not_evaluable: dict[str, str] = {}
        self.verdict: Verdict | None = None
        self.case: Case | None = None
        self.system: System | None = None
        self.parents: Mapping[int, int | None] = {}
        self.roots: dict[int, tuple[Exploration, int]] = {}
        self.roots_real: dict[int, int] = {}
        self.after_faults = [Goal(space, index) for index in range(len(space.system.after_faults))]
        self.deeds: list[Deed] = []     # of the counterexample
        self._reply_advice = ""         # what to do, if a reply is required and no run gives it
        self._tolerance_request = ""    # asks for `tolerates`, if the search cannot pass without it
        self._misread: str | None = None    # what is wrong with a command among the requests

    def __bool__(self) -> bool:
        return self.passed

    @property
    def passed(self) -> bool:
        """Whether the search was exhaustive, every property could be checked and held, and every goal was met.

        The value is False if the search has tested too little: the system cannot take a single step, no run answers
        any request although `replies` is not "never", or servers may stay down and `tolerates` is unknown. If an
        exercise's check requires replies, each request must be answered in at least one run.
        """
        return bool(self.result == EXHAUSTED and self.transitions and all(self.goals.values())
                    and not self.not_evaluable and not self._reply_advice and not self._tolerance_request)

    @property
    def silence(self) -> str:
        """Names a request that no run within the bounds answers; "" if there is none, or the search ended early."""
        request = unanswered_request(self.space) if self.result == EXHAUSTED else ""
        return f"No run produced a reply to {request}." if request else ""

    def where(self, goal: str) -> Stage:
        """Returns the states in which the goal named `goal` was met, to pass as the `start` of another search.

        Raises:
            ScheduleError: the search had no goal of this name, or no run reached it.
        """
        names = list(self.goals)
        if goal not in names:
            raise ScheduleError(f"this search had no goal {goal!r}; available goals: {', '.join(names) or 'none'}")
        states = tuple(self.space.goal_states[names.index(goal)])
        if not states:
            raise ScheduleError(f"the goal {goal!r} was never reached, so no search can start from there")
        return Stage(self, states, goal)

    def canonical(self, state: int) -> int:
        """The state that stands for this one."""
        return state if self.symmetry is None else self.symmetry.canonical(state)

    def to_json(self) -> dict[str, Any]:
        """Everything that can be written down."""
        broken = self.verdict and {"property": self.verdict.name, "title": self.verdict.title,
                                   "text": self.verdict.violation.text if self.verdict.violation else ""}
        return {"system": self.space.system.code, "search": self.search, "result": self.result, "why": self.why,
                "passed": self.passed, "states": self.states, "transitions": self.transitions,
                "histories": self.histories, "depth": self.depth, "handler_runs": self.handler_runs,
                "memory_bytes": self.memory_bytes, "cpu_seconds": round(self.cpu_seconds, 3), "goals": self.goals,
                "not_evaluable": self.not_evaluable, "bounds": self.bounds, "violation": broken,
                "silence": self.silence,
                "replay_on": self.system.code if self.system else None,
                "schedule": self.case.schedule if self.case else None}

    def _to_allow(self) -> str:
        """What would let something happen where a search took no step."""
        space = self.space
        wanted = []
        if any(local.timers for locals_ in space.locals for local in locals_):
            wanted.append("timers to expire (timeouts=1)")
        if space.system.clients and not space.bounds.requests:
            wanted.append('requests (requests=[{"command": ...}])')
        return " or ".join(wanted) or "crashes (crashes=1)"

    def steps(self) -> list[str]:
        """The counterexample as numbered lines; none if nothing was violated."""
        if self.case is None or self.system is None:
            return []
        return numbered_steps(self.case.schedule, trace_of(self.system, self.case), times=False)

    @property
    def text(self) -> str:
        """A description of the result, with the bounds that it depends on and the steps of any counterexample."""
        first, *rest = self.summary.split("\n")
        return "\n".join([first, *self.steps(), *rest])

    @property
    def summary(self) -> str:
        """`text` without the steps; `repr` is the short form with all figures."""
        misread = [f"A request was not understood: {self._misread}"] if self._misread else []
        return "\n".join([*self._outcome(), *self.caveats(), *misread])

    def caveats(self) -> list[str]:
        """Sentences that say what the result rests on."""
        if self.verdict is not None:
            has_requests = any(deed.request for deed in self.deeds)
            if self.verdict.kind == AFTER_FAULTS and self.space.system.clients and not has_requests:
                return [*self._timing, "No client made a request. If the goal needs one, pass `requests` to the "
                                       "search."]
            return list(self._timing)
        lines = [bounds_text(self.space), *omissions(self.space), *clock_caveats(self.space.judge)]
        if self._reply_advice:
            lines.insert(0, f"The search has not passed. {self.silence} {self._reply_advice}.")
        elif self.silence and self.space.system.replies != "never":
            lines.insert(0, f"Warning: {self.silence} Servers can satisfy safety properties by doing nothing, so check "
                            "that the servers reply and that the bounds allow them to.")
        for name, met in self.goals.items():
            if met and name in self._missed:
                lines.append(f"The goal {name} was reached in at least one run, but some runs end in a state where it "
                             "does not hold. If every run must reach it, put it in `after_faults`.")
            elif met:
                lines.append(f"The goal {name} was reached in at least one run.")
        for goal in self.after_faults:
            if (name := goal.function.__name__) not in self.not_evaluable:
                lines.append(f"No dead end was found for the goal {name}. Runs that continue forever were not judged.")
        bounds, tolerates = self.space.bounds, self.space.system.tolerates
        if self._tolerance_request:
            lines.insert(0, f"The search has not passed. {self._tolerance_request}")
        elif self.after_faults and bounds.crashes + len(bounds.traitors) > tolerates:
            lines.append(f"Runs that end with more faulty servers than the system `tolerates` ({tolerates}) do not "
                         "count as dead ends.")
        return lines

    @cached_property
    def _missed(self) -> list[str]:
        return missed_goals(self.space, self.parents)

    @cached_property
    def _timing(self) -> list[str]:
        if self.verdict is None or not any(deed.kind == "timeout" for deed in self.deeds):
            return []
        if len(self.deeds) > MOST_STEPS:
            return ["This run is too long to check against the timer durations, which the search ignores."]
        goals = {goal.function.__name__: goal for goal in self.after_faults if self.verdict.kind == AFTER_FAULTS}
        timer = overdue_timer(self.space, self.deeds, goals.get(self.verdict.name))
        if timer is None:
            return []
        return [f"This run is inconsistent with the timer durations: {timer.node}'s `{timer.name}` timer would have to "
                f"last longer than its {timer.high_us / 1000:,.12g} ms.",
                "It requires different durations, a pause or a drifting clock. To look for a run with realistic "
                "timing, try find_failure."]

    @property
    def _has_properties(self) -> bool:
        return bool(self.space.judge.properties)

    def _outcome(self) -> list[str]:
        seen = count(self.states, "state")
        if self.verdict is not None and self.case is not None:
            what = f": {self.verdict.violation.text}" if self.verdict.violation else ""
            wrong = "reaches a dead end" if self.verdict.kind == AFTER_FAULTS else "fails"
            return [f'The search explored {seen} and found a run that violates "{self.verdict.title}".',
                    f"The run {wrong} after {count(len(self.case.schedule), 'action')}{what}."]
        if self.result == BUDGET_SPENT:
            lines = [f"The search stopped early ({self.why}). It found no violation in {seen}, but that is not a "
                     "proof."]
        elif not self.transitions:
            lines = [f"Nothing could happen, so the search proves nothing. Allow {self._to_allow()}."]
        elif self.not_evaluable:
            lines = [f"The search explored {seen}, but it has not passed, because a property cannot be judged."]
        elif not self._has_properties:
            lines = [f"The search had no property to check, so its {seen} show only that no handler fails."]
        else:
            lines = [f"The search tried every run within its bounds. No property was violated in its {seen}."]
        lines += [f"It started only from states in which {self.start.goal} held."] if self.start is not None else []
        lines += [f"No run reached {name}, so the search has not passed." for name, met in self.goals.items()
                  if not met]
        return lines + [f"It could not judge {name}: {why}." for name, why in self.not_evaluable.items()]

    def _repr_pretty_(self, printer: Any, cycle: bool) -> None:
        printer.text(self.text)

    def __repr__(self) -> str:
        seen = f"{count(self.states, 'state')} ({count(self.transitions, 'step')}, maximum depth {self.depth})"
        if self.start is not None:
            seen += f", starting from {count(len(self.start.states), 'state')} where {self.start.goal} was met"
        if self.result == VIOLATED:
            assert self.verdict is not None and self.case is not None
            text = self.verdict.violation.text if self.verdict.violation else ""
            actions = count(len(self.case.schedule), "action")
            return f'violated: "{self.verdict.title}" fails after {actions} ({text}). The search explored {seen}'
        unmet = [name for name, met in self.goals.items() if not met]
        if self.result == BUDGET_SPENT:
            told = f"budget spent ({self.why}): the search found nothing in {seen}; this proves nothing about the rest"
        elif not self.transitions:
            told = f"exhausted: no step was possible, so the search proves nothing. Allow {self._to_allow()}"
        elif self.not_evaluable:
            told = f"exhausted, but not every property can be judged, so the search has not passed. It explored {seen}"
        elif not self._has_properties:
            told = f"exhausted: there is no property to check, and no handler fails in {seen}"
        else:
            told = f"exhausted: every property holds in all {seen}"
        if self.silence:
            told += f", but no run produced a reply to {unanswered_request(self.space)}"
            told += f", so the search has not passed. {self._reply_advice}" if self._reply_advice else ""
        if self._tolerance_request:
            told += f". The search has not passed. {self._tolerance_request.removesuffix('.')}"
        if reached := [name for name, met in self.goals.items() if met]:
            told += f". Reached in at least one run: {', '.join(reached)}"
        if self.space.judge.left_out:
            told += f". Skipped because the search has no clock: {', '.join(self.space.judge.left_out)}"
        if self.transitions and (idle := idle_timers(self.space)):
            told += f". The timer{'s' * (len(idle) > 1)} {listed(map(repr, idle))} never expired"
        if unmet:
            goals = "goal" if len(unmet) == 1 else "goals"
            told += f". The search has not passed, because no run reached the {goals} {listed(map(repr, unmet))}"
        if self.not_evaluable:
            told += ". Could not be judged: " + ", ".join(f"{name} ({why})" for name, why in self.not_evaluable.items())
        return told
