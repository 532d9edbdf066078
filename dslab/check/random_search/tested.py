"""Remembers the failed search that an `assert` has tested, so that a plain check can show the failing run."""

import sys
import traceback
from types import CodeType
from typing import Any

_tested: list[tuple[CodeType, int, Any]] = []  # the failed search that was tested last, after the place of that test


def note_test(result: Any, passed: bool) -> bool:
    """Returns `passed`. Remembers a search that has not, so that a failing `assert` can show its run."""
    caller = sys._getframe(2)
    _tested[:] = [] if passed else [(caller.f_code, caller.f_lineno, result)]
    return passed


def tested_in(error: AssertionError) -> Any:
    """Returns the failed search that the `assert` behind this error has tested, or None."""
    *_, (frame, first_line) = traceback.walk_tb(error.__traceback__)
    return next((result for code, line, result in _tested if code is frame.f_code and line >= first_line), None)
