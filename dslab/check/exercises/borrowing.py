"""Keeps a notebook's check from passing an answer that runs the package's solution, as the grader does.

The grader arms its tripwire in the answer's own process, where every call is the answer's. In a notebook, the check
calls the same functions to compare results, so here the tripwire only notes the calls that come from the answer.
"""

from __future__ import annotations

import sys
import threading
from collections.abc import Callable
from contextvars import ContextVar
from types import CodeType, FrameType, FunctionType
from typing import Any

from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.solution_places import OFFERED, SOLUTIONS
from dslab.check.exercises.tripwire import Tripwire
from dslab.sim.bytecode import is_own, nested, reached_from

_armed: ContextVar[Tripwire | None] = ContextVar("armed", default=None)


def judge_unless_borrowed(name: str, answer: Any, check: Callable[[], CheckOutcome]) -> CheckOutcome:
    """Return the outcome of a check of the exercise `name`.

    Raises:
        CheckFailed: the check fails, or it passes only because the answer has run the package's solution.
    """
    if name not in SOLUTIONS or not isinstance(answer, type | FunctionType):
        return check()
    borrowed: list[str] = []
    tripwire = _AnswerTripwire(answer, borrowed.append)
    token = _armed.set(tripwire)
    try:
        tripwire.watch(SOLUTIONS[name])
        outcome = check()
    finally:
        stop_watching()
        _armed.reset(token)
    if borrowed and outcome.is_right:
        solution = borrowed[0].replace(":", ".")
        reason = f"your answer calls a ready-made solution to this exercise ({solution}), so it earns no points"
        raise wrong_answer(name, f"{reason}: write your own.")
    return outcome


def stop_watching() -> None:
    """Give the solutions their own code back. A check that has failed does so before it experiments with that code."""
    tripwire = _armed.get()
    if tripwire is not None:
        tripwire.watch(())


class _AnswerTripwire(Tripwire):
    """Lets every call through, and tells of those that an answer makes."""

    def __init__(self, answer: Any, tell: Callable[[str], None]) -> None:
        super().__init__(tell, thread=threading.get_ident())  # a lab may be played meanwhile
        self._answer = answer
        functions = [thing for thing in reached_from(answer) if isinstance(thing, FunctionType)]
        self._answers_code = {_position(code) for function in functions for code in nested(function.__code__)}

    def _reached(self, place: str, real: Callable[..., Any], /, *arguments: Any, **named: Any) -> Any:
        if self._thread == threading.get_ident():
            is_answer = place == f"{self._answer.__module__}:{self._answer.__qualname__}"
            if is_answer or self._is_inherited(real, arguments) or self._is_called_by_answer(sys._getframe(1)):
                self._tell(place)
        return real(*arguments, **named)

    def _is_inherited(self, method: Callable[..., Any], arguments: tuple[Any, ...]) -> bool:
        answer = self._answer
        if not (isinstance(answer, type) and arguments and isinstance(arguments[0], answer)):
            return False
        if "<locals>" in answer.__qualname__ and not is_own(answer.__module__):
            return False  # the course has built this class around the student's function
        return any(base.__module__ == method.__module__ and method.__name__ in vars(base) for base in answer.__mro__)

    def _is_called_by_answer(self, frame: FrameType | None) -> bool:
        while frame is not None:
            if _position(frame.f_code) in self._answers_code:
                return True
            function = frame.f_code.co_qualname
            if function == "<module>" or f"{frame.f_globals.get('__name__')}:{function}" in OFFERED:
                return False  # the check's cell is reached, or else the call is the course's own
            frame = frame.f_back
        return False


def _position(code: CodeType) -> tuple[str, int]:
    """Return where a function is written. The simulator compiles a user's code again, so identity would not do."""
    return code.co_filename, code.co_firstlineno
