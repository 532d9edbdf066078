"""Bounds the time and memory that an answer can cost, so that its verdict comes at once."""

from __future__ import annotations

import sys
from collections.abc import Callable, Collection, Mapping
from functools import wraps
from types import FrameType, SimpleNamespace
from typing import Any

from dslab.sim.frames import callers, is_own_frame, source_line
from dslab.sim.watchdog import watched

MOST_LINES = 1_000_000  # in one call of a student's function
MOST_PARTS = 20_000  # values and characters in an answer
MOST_LEVELS = 20  # of lists inside lists


class TooManyLines(BaseException):
    """Stops a student's function. It is no Exception, so that `except Exception` does not hide it."""


def excess(answer: Any) -> str:
    """Return advice if an answer is too large or too deep, and otherwise "". It never copies a large answer."""
    waiting, parts = [(answer, 0)], 0
    while waiting:
        value, level = waiting.pop()
        if not isinstance(value, Collection) or getattr(value, "shape", None) == ():  # a NumPy array without axes
            continue
        parts += len(value[: MOST_PARTS + 1] if isinstance(value, range) else value)
        if parts > MOST_PARTS:
            return f"Write an answer of at most {MOST_PARTS:,} values and characters."
        if level >= MOST_LEVELS:
            return f"Write an answer with at most {MOST_LEVELS} levels of lists. Does a list contain itself?"
        if not isinstance(value, str):
            items = [*value, *value.values()] if isinstance(value, Mapping) else value
            waiting += [(item, level + 1) for item in items]
    return ""


def limited(function: Callable[..., Any]) -> Callable[..., Any]:
    """Return the function with a limit on the lines of each call.

    An endless loop can fill the memory long before the watchdog's seconds are over, which is why lines are counted.
    The watchdog remains for a function that runs under a debugger, or that catches the stop.
    """

    @wraps(function)
    def call(*arguments: Any, **options: Any) -> Any:
        lines = 0

        def count(frame: FrameType, event: str, _: Any) -> Any:
            nonlocal lines
            lines += event == "line"
            if lines > MOST_LINES:
                own = next(filter(is_own_frame, callers(frame)), frame)
                raise TooManyLines(f"line {own.f_lineno}, `{source_line(own, own.f_lineno)}`")
            return count

        with watched(SimpleNamespace(handling=arguments)):
            if sys.gettrace() is not None:
                return function(*arguments, **options)
            sys.settrace(count)
            try:
                return function(*arguments, **options)
            finally:
                sys.settrace(None)

    return call
