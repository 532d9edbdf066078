"""What happens when a failed result is tested: `assert check_history(...)` warns, and the grader is told."""

from __future__ import annotations

import sys
import traceback
from types import CodeType
from typing import Any

from dslab.sim.properties import is_course_code, warn_at

from .grading_mode import is_in_grader

_tested: list[tuple[CodeType, int, Any]] = []  # the failed search that was tested last, after the place of that test
_taken_as_true: list[tuple[str, str, Any]] = []  # in the grader: the call, what to test instead, and any Verdict


def warn_if_failed(failed: bool, call: str, attribute: str, verdict: Any = None) -> bool:
    """Returns True for a result's `__bool__`, because programs write `if verdict` to ask whether there is one.

    The course's own code means just that, so it gets no warning.

    Args:
        call: the name of the function that gave the result. attribute: what to test instead, such as "passed".
        verdict: the failed `Verdict`, if any. A check that goes on to examine it has made no mistake.
    """
    if failed and not is_course_code(caller := sys._getframe(2)):
        test = f"result{attribute}" if attribute.startswith("[") else f"result.{attribute}"
        if is_in_grader():
            _taken_as_true.append((call, test, verdict))
        warn_at(
            caller,
            f"this result of {call} has not passed, but every such result is true; test "
            f"`{test}`, or `result is not None` to ask whether there is one",
        )
    return True


def mistaken_test() -> tuple[str, str] | None:
    """Returns the call whose failed result was taken for a pass, and what to test instead; None if there is none."""
    mistakes = ((call, test) for call, test, verdict in _taken_as_true if verdict is None or not verdict.examined)
    return next(mistakes, None)


def forget_tests() -> None:
    """Forgets the results that earlier cells have tested."""
    _taken_as_true.clear()


def note_test(result: Any, passed: bool) -> bool:
    """Returns `passed`. Remembers a search that has not, so that a failing `assert` can show its run."""
    caller = sys._getframe(2)
    _tested[:] = [] if passed else [(caller.f_code, caller.f_lineno, result)]
    return passed


def tested_in(error: AssertionError) -> Any:
    """Returns the failed search that the `assert` behind this error has tested, or None."""
    *_, (frame, first_line) = traceback.walk_tb(error.__traceback__)
    return next((result for code, line, result in _tested if code is frame.f_code and line >= first_line), None)
