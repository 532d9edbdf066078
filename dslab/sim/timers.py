"""Names of timers that carry arguments: ("retry", "n2") is known to runtimes, schedules and traces as "retry('n2')".

The name holds the arguments, so whatever stores, orders or shows timers needs nothing but text.
"""

from __future__ import annotations

import ast
import math
from contextlib import suppress
from functools import lru_cache
from typing import Any

from .errors import NodeError
from .frames import brief
from .numpy_numbers import without_numpy

Timer = str | tuple[Any, ...]  # as a node gives it: a name, or (name, argument, ...)
LONGEST_NAME = 300  # characters, with the arguments


def timer_name(timer: Timer | list[Any]) -> str:
    """Returns the text that stands for a timer. Raises NodeError if its arguments could not be read back from it."""
    if not isinstance(timer, (tuple, list)):
        return timer
    if not timer or not isinstance(timer[0], str):
        raise NodeError(f"a timer must begin with its name, as in ('retry', peer); got {brief(timer)}")
    name, *arguments = without_numpy(timer)
    for argument in arguments:
        if not _is_literal(argument):
            raise NodeError(
                f"timer {name!r} cannot carry {brief(argument)}: pass a string, a number, None or a plain tuple of "
                "these. Store other data under that key in a dict on the node"
            )
    text = f"{name}({', '.join(map(repr, arguments))})" if arguments else name
    if len(text) > LONGEST_NAME:
        raise NodeError(
            f"timer {name!r} and its arguments exceed {LONGEST_NAME} characters: pass a short key, and store other "
            "data in a dict on the node"
        )
    return text


def split_timer(name: str) -> tuple[str, tuple[Any, ...]]:
    """Returns the bare name and the arguments. A text that `timer_name` would not write has no arguments."""
    if isinstance(name, str) and "(" in name and len(name) <= LONGEST_NAME:
        return _parse(name)
    return name, ()


@lru_cache(maxsize=4096)
def _parse(name: str) -> tuple[str, tuple[Any, ...]]:
    bare, _, rest = name.partition("(")
    with suppress(SyntaxError, ValueError, TypeError, MemoryError, RecursionError, NodeError):
        arguments = tuple(ast.literal_eval(f"[{rest[:-1]}]"))
        if timer_name((bare, *arguments)) == name:
            return bare, arguments
    return name, ()


def _is_literal(value: object) -> bool:
    if type(value) is tuple:
        return all(map(_is_literal, value))
    if type(value) is float:
        return math.isfinite(value)
    return value is None or type(value) in (str, int, bool)
