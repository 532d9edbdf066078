"""Turns numpy's scalars into Python's where they enter the library, so that both give the same run and code."""

from __future__ import annotations

import functools
import sys
from collections.abc import Callable
from typing import Any, ParamSpec, TypeVar

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")

_PLAIN = frozenset({int, float, bool, str, type(None), type})
_DEPTH = 4  # reaches a pair in an action of a schedule; a limit also ends a list that holds itself


def without_numpy(value: Any, depth: int = _DEPTH) -> Any:
    """Returns a value with Python's scalars for numpy's, also in tuples, lists and dicts; itself if it has none."""
    kind = type(value)
    if kind in _PLAIN or "numpy" not in sys.modules:
        return value
    if kind is not tuple and kind is not list and kind is not dict:
        is_scalar = kind.__module__ == "numpy" and isinstance(value, sys.modules["numpy"].generic)
        return value.item() if is_scalar else value
    parts = value.values() if kind is dict else value
    for part in parts:  # a plain loop, since nearly every value has nothing to convert
        if type(part) not in _PLAIN and depth and without_numpy(part, depth - 1) is not part:
            return _converted(value, depth - 1)
    return value


def _converted(value: Any, depth: int) -> Any:
    if type(value) is dict:
        return {key: without_numpy(part, depth) for key, part in value.items()}
    return type(value)(without_numpy(part, depth) for part in value)


def accepts_numpy(function: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
    """Decorates a function so that it gets its arguments `without_numpy`."""

    @functools.wraps(function)
    def call(*args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        return function(*without_numpy(args), **without_numpy(kwargs))

    return call
