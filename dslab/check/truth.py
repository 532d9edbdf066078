"""What happens when a failed result is tested: `assert check_history(...)` warns, and the grader is told."""

from __future__ import annotations

import sys
import traceback
from types import CodeType
from typing import Any

from dslab.sim.properties import is_course_code, warn_at

from .grading_mode import is_in_grader

_tested: list[tuple[CodeType, int, Any]] = []  # the failed search that was tested last, after the place of that test
_taken_as_true: list[tuple[str, str, Any]] = []  # in the grader: the call, what to test instead, and the result


def warn_if_failed(failed: bool, call: str, attribute: str, result: Any = None) -> bool:
    """Returns True for a result's `__bool__`, because programs write `if verdict` to ask whether there is one.

    The course's own code means just that, so it gets no warning.

    Args:
        call: the name of the function that gave the result. attribute: what to test instead, such as "passed".
        result: the failed result, if reading its outcome calls `note_examined`.
    """
    if failed and not is_course_code(caller := sys._getframe(2)):
        test = f"result{attribute}" if attribute.startswith("[") else f"result.{attribute}"
        if is_in_grader():
            _taken_as_true.append((call, test, result))
        warn_at(
            caller,
            f"this result of {call} has not passed, but such results always evaluate to True; test `{test}`, or "
            "`result is not None` to see whether a result exists",
        )
    return True


def note_examined(result: Any) -> None:
    """Forgets that a result was tested for truth. A check that goes on to read its outcome has made no mistake."""
    if _taken_as_true:
        _taken_as_true[:] = [test for test in _taken_as_true if test[2] is not result]


def mistaken_test() -> tuple[str, str] | None:
    """Returns the call whose failed result was taken for a pass, and what to test instead; None if there is none."""
    return _taken_as_true[0][:2] if _taken_as_true else None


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
