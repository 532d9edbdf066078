"""What happens when a failed result is tested: `assert check_history(...)` warns, and a search is remembered."""

from __future__ import annotations

import sys
import traceback
from types import CodeType
from typing import Any

from dslab.sim.properties import is_course_code, warn_at

_tested: list[tuple[CodeType, int, Any]] = []  # the failed search that was tested last, after the place of that test


def warn_if_failed(failed: bool, call: str, attribute: str) -> bool:
    """Returns True for a result's `__bool__`, because programs write `if verdict` to ask whether there is one.

    The course's own code means just that, so it gets no warning.

    Args:
        call: the name of the function that gave the result. attribute: what to test instead, such as "passed".
    """
    if failed and not is_course_code(caller := sys._getframe(2)):
        test = f"result{attribute}" if attribute.startswith("[") else f"result.{attribute}"
        warn_at(
            caller,
            f"this result of {call} has not passed, but every such result is true; test "
            f"`{test}`, or `result is not None` to ask whether there is one",
        )
    return True


def note_test(result: Any, passed: bool) -> bool:
    """Returns `passed`. Remembers a search that has not, so that a failing `assert` can show its run."""
    caller = sys._getframe(2)
    _tested[:] = [] if passed else [(caller.f_code, caller.f_lineno, result)]
    return passed


def tested_in(error: AssertionError) -> Any:
    """Returns the failed search that the `assert` behind this error has tested, or None."""
    *_, (frame, first_line) = traceback.walk_tb(error.__traceback__)
    return next((result for code, line, result in _tested if code is frame.f_code and line >= first_line), None)
