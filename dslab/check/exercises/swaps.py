"""Tests whether a difference from the course's class is the mistake, by swapping the course's methods in.

Most tasks allow several right answers, so the first step that differs from the course's run may be harmless. It counts
only if the method that causes it is needed for the failure, and is enough for it among the course's other methods.
"""

from __future__ import annotations

import inspect
from collections.abc import Callable, Collection
from types import CellType, FunctionType
from typing import Any

from dslab.check.exercises.divergence import Divergence, find_divergence, limits_of_hint
from dslab.check.exercises.pointer import TrialSpentError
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
    if issubclass(own, cells["__class__"].cell_contents):
        return value
    unshared = [base for base in own.__mro__ if not issubclass(ready, base)]
    cells["__class__"] = CellType(unshared[-1])
    method = FunctionType(value.__code__, value.__globals__, value.__name__, value.__defaults__, tuple(cells.values()))
    method.__kwdefaults__ = value.__kwdefaults__
    return method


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

    def confirms(self, divergence: Divergence, ready: type) -> bool:
        """Tell whether one method causes both this difference and the failure. `ready` is the course's class."""
        differing = [name for name in dir(ready) if self._differs(name, ready)]
        suspects: list[Collection[str]] = [[name] for name in differing]
        if set(RESTART) <= set(differing):
            suspects.append(RESTART)
        try:
            with captured():
                return any(self._is_to_blame(suspect, differing, divergence, ready) for suspect in suspects)
        except TrialSpentError:
            return False

    def _differs(self, name: str, ready: type) -> bool:
        if name.startswith("__") or not hasattr(self._answer, name):
            return False
        return bool(inspect.getattr_static(self._answer, name) != inspect.getattr_static(ready, name))

    def _is_to_blame(self, suspect: Collection[str], differing: list[str], divergence: Divergence, ready: type) -> bool:
        replaced = with_ready_methods(self._answer, ready, suspect)
        if not (self._agrees_at(divergence.event, replaced) and self._passes(replaced)):
            return False
        # A swap may merely shift the timing, so that the case's faults miss a mistake in another method.
        others = [name for name in differing if name not in suspect]
        return not others or not self._passes(with_ready_methods(self._answer, ready, others))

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

    def _passes(self, mixture: type) -> bool:
        try:
            trace, verdict = self._judged(self._build(mixture), self._case, self._budget())
        except DslabError as error:
            self._events_left -= len(getattr(error, "trace", None) or ())
            self._budget()  # a run that the budget has ended shows nothing
            return False
        self._events_left -= len(trace)
        return verdict is None

    def _budget(self) -> int:
        if self._events_left <= 0:
            raise TrialSpentError
        return self._events_left
