"""Lets an experiment try changed copies of a function by repeating the whole check that the function has failed.

Few judges have a list of calls with known results, but each can tell whether a function passes. Repeating one is safe
only if it is deterministic and uses no thread, socket, file or server, so each judge has to be declared `repeatable`.
"""

from __future__ import annotations

import random
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial, wraps
from types import FunctionType
from typing import Any, ParamSpec

from dslab.check.exercises import printed
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.pointer import Trial, TrialSpentError
from dslab.check.grading_mode import is_grading, is_in_grader
from dslab.sim.bytecode import reached_from

Arguments = ParamSpec("Arguments")
Function = Callable[..., Any]

# Python's calls and returns in all repetitions. Unlike a time, this count does not depend on the machine's speed.
_MOST_STEPS = 7_000_000


def repeatable(
    check: Callable[Arguments, CheckOutcome], *, answers: int = 1, modules: Sequence[str] = ()
) -> Callable[Arguments, CheckOutcome]:
    """Return a check whose failures have a `Trial` that repeats it, unless they bring their own.

    Args:
        check: takes the exercise's id and then the answer, and returns its verdict without showing it.
        answers: how many functions the answer consists of.
        modules: further packages that the answer may use, because they are deterministic under this check.
    """

    @wraps(check)
    def check_and_offer_trial(*arguments: Arguments.args, **options: Arguments.kwargs) -> CheckOutcome:
        try:
            return check(*arguments, **options)
        except CheckFailed as failed:
            if failed.trial or is_grading() or is_in_grader() or len(arguments) <= answers:
                raise
            settings = [*arguments[1 + answers :], *options.values()]  # all but the exercise's id and the answer
            if all(map(_is_known, settings)):
                place = _place_of_answer(failed, arguments, answers)
                failed.trial = _trial(partial(check, **options), arguments, place, modules)
            raise

    return check_and_offer_trial


def _is_known(argument: object) -> bool:
    """Tell whether an argument is plain data or the course's own. A lecturer's code might do anything when repeated."""
    if isinstance(argument, list | tuple) and type(argument).__module__ == "builtins":
        return all(map(_is_known, argument))
    if isinstance(argument, dict):
        return _is_known(list(argument.values()))
    if isinstance(argument, partial):
        return _is_known([argument.func, argument.args, argument.keywords])
    if isinstance(argument, str | int | float | range | None):
        return True
    module = getattr(argument, "__module__", None) or getattr(argument, "__name__", "")
    return str(module).startswith(("dslab.", "networkx.")) and not isinstance(argument, Iterator)


def _place_of_answer(failed: CheckFailed, arguments: Sequence[Any], answers: int) -> int:
    """Return the position of the function that made the failing call, or else of the first one."""
    bound = getattr(failed.call, "args", ())  # `call` is usually a partial, whose first argument is the function
    called = bound[0] if bound else None
    return next((place for place in range(1, 1 + answers) if arguments[place] is called), 1)


def _trial(
    check: Callable[..., CheckOutcome], arguments: Sequence[Any], place: int, modules: Sequence[str]
) -> Trial | None:
    """Return a trial whose only call is the whole check, with a changed copy at this position in its arguments."""
    answer = arguments[place]
    wrap = next((exercise.server_with for exercise in arguments[place + 1 :] if hasattr(exercise, "server_with")), None)
    is_wrapped = isinstance(answer, type) and wrap is not None and answer.__module__ == wrap.__module__
    if is_wrapped:  # the course's server reaches the student's function before any of its helpers
        answer = next((value for value in reached_from(answer) if isinstance(value, FunctionType)), None)
    if not isinstance(answer, FunctionType):
        return None

    def passes(function: Function) -> bool:
        changed = list(arguments)
        changed[place] = wrap(function) if wrap and is_wrapped else function
        return check(*changed).is_right

    return Trial(answer, [passes], _Repeats().accepts, are_cheap=False, modules=modules)


class _Repeats:
    """Repeats a check within one budget, and leaves no trace of it."""

    def __init__(self) -> None:
        self._steps_left = _MOST_STEPS

    def accepts(self, function: Function, passes: Callable[[Function], bool]) -> bool:
        if self._steps_left <= 0 or sys.getprofile():  # a profiler that is running could not be put back
            raise TrialSpentError
        with _unnoticed(), self._counted():
            try:
                return passes(function)
            except Exception:  # mostly CheckFailed, but a changed copy may return what no judge expects
                return False

    @contextmanager
    def _counted(self) -> Iterator[None]:
        steps = 0

        def count(frame: object, event: str, argument: object) -> None:
            nonlocal steps
            steps += 1

        sys.setprofile(count)
        try:
            yield
        finally:
            sys.setprofile(None)
            self._steps_left -= steps


@contextmanager
def _unnoticed() -> Iterator[None]:
    """Keep the random numbers and what `show_printed` shows as the student's own failure has left them."""
    latest = printed._latest
    random_state = random.getstate()
    try:
        with printed.captured():
            yield
    finally:
        printed._latest = latest
        random.setstate(random_state)
