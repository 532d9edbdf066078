"""Tests whether a difference from the course's class is the mistake, by swapping the course's methods in.

Most tasks allow several right answers, so the first step that differs from the course's run may be harmless. It counts
only if the method that causes it is needed for the failure, and is enough for it among the course's other methods.
A faulty method can differ harmlessly too, so harm must also remain if the course's method takes over after that step.
"""

from __future__ import annotations

import inspect
from bisect import bisect_left
from collections.abc import Callable, Collection
from contextlib import suppress
from types import CellType, FunctionType
from typing import Any

from dslab.check.exercises.divergence import Divergence, find_divergence, limits_of_hint
from dslab.check.exercises.pointer import Culprit, TrialSpentError
from dslab.check.exercises.printed import captured
from dslab.check.invariants import Verdict
from dslab.sim import DslabError, System, Trace, simulate
from dslab.sim.case import Case

# Gets a system, a case and a budget of events. Returns the run, and what is wrong with it.
Judged = Callable[[System, Case, int], tuple[Trace, Verdict | None]]

# `on_start` sets what `durable` leaves out, so one of them may not fit another author's version of the other.
RESTART = ("durable", "on_start")
_DISK_MS = 100  # for which a run continues after a step, because the step's messages may wait for a disk
_MOST_EVENTS = 15_000  # of one experiment; a count, unlike a time, is the same on every machine


def with_ready_methods(own: type, ready: type, names: Collection[str]) -> type:
    """Return a subclass of `own` that takes these attributes from `ready`, along with the helpers that `own` lacks.

    It does not derive from `ready`, because a `super()` in the student's code would then reach the ready methods.
    """
    helpers = [name for name in dir(ready) if not hasattr(own, name)]
    taken = {name: _for_class(own, ready, inspect.getattr_static(ready, name)) for name in [*names, *helpers]}
    return type(own.__name__, (own,), {"__module__": own.__module__, **taken})


def _for_class(own: type, ready: type, value: Any) -> Any:
    """Return a method whose `super()` leads to the base that both classes share. Other values stay as they are."""
    if not isinstance(value, FunctionType) or "__class__" not in value.__code__.co_freevars:
        return value
    cells = dict(zip(value.__code__.co_freevars, value.__closure__ or (), strict=True))
    unshared = [base for base in own.__mro__ if not issubclass(ready, base)]
    if not unshared or issubclass(own, cells["__class__"].cell_contents):
        return value
    cells["__class__"] = CellType(unshared[-1])
    method = FunctionType(value.__code__, value.__globals__, value.__name__, value.__defaults__, tuple(cells.values()))
    method.__kwdefaults__ = value.__kwdefaults__
    return method


def _total_wait_us(trace: Trace) -> int:
    return sum((request["completed_us"] or trace.until_us) - request["invoked_us"] for request in trace.history)


class SwapExperiment:
    """Runs one failing case with mixtures of a student's class and the course's.

    Args:
        build: returns the system that uses a class in the answer's place.
        right: the course's system, and `reference` its run of the case.
    """

    def __init__(
        self, answer: type, build: Callable[[Any], System], right: System, case: Case, reference: Trace, judged: Judged
    ) -> None:
        self._answer = answer
        self._build = build
        self._right = right
        self._case = case
        self._reference = reference
        self._judged = judged
        self._events_left = _MOST_EVENTS

    def blame(self, divergence: Divergence | None, ready: type, last_event: int) -> Divergence | Culprit | None:
        """Return the difference if it is the mistake, or else the faulty method, or None if neither is known.

        Args:
            ready: the course's class.
            last_event: the event at which the run fails.
        """
        differing = [name for name in dir(ready) if self._differs(name, ready)]
        suspects: list[tuple[str, ...]] = [(name,) for name in differing]
        if set(RESTART) <= set(differing):
            suspects.append(RESTART)
        with suppress(TrialSpentError), captured():
            for suspect in suspects:
                replaced = with_ready_methods(self._answer, ready, suspect)
                is_cause = divergence is not None and self._agrees_at(divergence.event, replaced)
                is_new = suspect[0] in vars(self._answer)  # an earlier answer has passed its own check
                if not (is_cause or is_new) or not self._is_to_blame(suspect, differing, replaced, ready):
                    continue
                name = suspect[0]
                if not all(inspect.isfunction(inspect.getattr_static(cls, name)) for cls in (self._answer, replaced)):
                    return divergence if is_cause else None  # a declaration cannot change during a run
                if divergence and is_cause and self._does_harm(name, replaced, divergence.event):
                    return divergence
                return self._culprit(name, replaced, last_event)
        return None

    def _differs(self, name: str, ready: type) -> bool:
        if name.startswith("__") or not hasattr(self._answer, name):
            return False
        return bool(inspect.getattr_static(self._answer, name) != inspect.getattr_static(ready, name))

    def _is_to_blame(self, suspect: Collection[str], differing: list[str], replaced: type, ready: type) -> bool:
        if self._fails(replaced) is not False:
            return False
        # A swap may merely shift the timing, so that the case's faults miss a mistake in another method.
        others = [name for name in differing if name not in suspect]
        return not others or bool(self._fails(with_ready_methods(self._answer, ready, others)))

    def _taking_over(self, name: str, replaced: type, last_event: int, calls: list[int]) -> type:
        """Return a class that runs the student's method up to this event, and the course's after it.

        The events in which the student's method runs are added to `calls`.
        """
        own, ready = getattr(self._answer, name), getattr(replaced, name)

        def method(node: Any, *arguments: Any, **options: Any) -> Any:
            event = node._host.sim.current or 0
            if event > last_event:
                return ready(node, *arguments, **options)
            calls.append(event)
            return own(node, *arguments, **options)

        return type(replaced.__name__, (replaced,), {"__module__": replaced.__module__, name: method})

    def _does_harm(self, name: str, replaced: type, event: int) -> bool:
        """Tell whether the student's method has done harm by this event, even if the course's takes over then."""
        trace, verdict = self._run(self._taking_over(name, replaced, event, []))
        if trace is None or verdict or not self._case.progress:
            return verdict is not None
        # A retry makes up for one step of a stall, so there the harm is that clients wait longer.
        prompt, _ = self._run(replaced)
        return prompt is not None and _total_wait_us(trace) > _total_wait_us(prompt)

    def _culprit(self, name: str, replaced: type, last_event: int) -> Culprit | None:
        calls: list[int] = []
        if not self._fails(self._taking_over(name, replaced, last_event, calls)) or not calls:
            return None

        def is_too_late(event: int) -> bool:
            return bool(self._fails(self._taking_over(name, replaced, event, [])))

        return Culprit(name, calls[bisect_left(calls[:-1], True, key=is_too_late)])

    def _agrees_at(self, event: int, mixture: type) -> bool:
        """Tell whether a class takes the course's steps up to and including this event."""
        case = self._case
        until = min(self._reference.events[event].time_us / 1000 + _DISK_MS, self._reference.until_us / 1000)
        try:
            system = self._build(mixture)
            trace = simulate(system, seed=case.seed, schedule=case.schedule, until=until, budget=self._budget())
        except DslabError as error:
            self._events_left -= len(getattr(error, "trace", None) or ())
            return False
        self._events_left -= len(trace)
        remaining = find_divergence(trace, self._reference, *limits_of_hint(system, self._right))
        return remaining is None or remaining.event > event

    def _fails(self, mixture: type) -> bool | None:
        """Tell whether a class fails the case. An error gives None, as two authors' methods may just not fit."""
        trace, verdict = self._run(mixture)
        return None if trace is None else verdict is not None

    def _run(self, mixture: type) -> tuple[Trace | None, Verdict | None]:
        try:
            trace, verdict = self._judged(self._build(mixture), self._case, self._budget())
        except DslabError as error:
            self._events_left -= len(getattr(error, "trace", None) or ())
            self._budget()  # a run that the budget has ended shows nothing
            return None, None
        self._events_left -= len(trace)
        return trace, verdict

    def _budget(self) -> int:
        if self._events_left <= 0:
            raise TrialSpentError
        return self._events_left
