"""Calls a student's function, so that neither an error nor an endless loop nor a changed argument harms the check."""

from __future__ import annotations

import copy
from collections.abc import Callable
from functools import partial, wraps
from types import SimpleNamespace
from typing import Any, NamedTuple

from dslab.sim.message import STAY_FROZEN
from dslab.sim.watchdog import HandlerTimeout, watched


class Raised(NamedTuple):
    """Stands for the result of a call that raised; a function that returns an exception has not raised it."""

    error: BaseException


def call_answer(answer: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
    """What a student's function returns for a copy of the arguments; `Raised` if it raises or does not return."""
    copies = [_copied(argument) for argument in arguments]
    try:
        with watched(SimpleNamespace(handling=copies)):
            return answer(*copies)
    except (Exception, SystemExit, HandlerTimeout) as error:
        return Raised(error)


def called_through(answer: Callable[..., Any], through: Callable[..., Any] | None) -> Callable[..., Any]:
    """Return a function with the answer's name that calls `through(answer, *arguments)`, or else the answer itself."""
    return wraps(answer, ["__name__"], [])(partial(through, answer)) if through else answer


def error_name(error: BaseException) -> str:
    """The name of the class that the answer raised."""
    return getattr(error, "answer_name", type(error).__name__)  # the grader's sandbox tells it


def _copied(argument: Any) -> Any:
    """A copy, so that a function that changes its argument does not spoil the student's next attempt."""
    try:
        return argument if callable(argument) else copy.deepcopy(argument, {STAY_FROZEN: True})
    except TypeError:  # a socket or a lock
        return argument
