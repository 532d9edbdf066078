"""Warns users of input that runs, but can hardly mean what they intended.

Such input keeps its meaning, since programs and stored files rely on it. A warning is only ever shown, never raised:
under `warnings.simplefilter("error")` it would else end a cell or a check, and so change a mark.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from types import FrameType

from . import numpy_numbers
from .bytecode import is_own
from .frames import is_graded
from .properties import is_course_code, warn_at

_COMMAND_LINE = "dslab.commands.main"
_deliberate = ContextVar("deliberate", default=False)
_said: set[str] = set()  # on the command line


def warn_user(text: str) -> None:
    """Warns once at the nearest line of the user's code, or in one line of standard error if a command was typed.

    Without either, as after a click in a lab, there is nobody to tell. Nor is there in a grader, where the text could
    betray a hidden check.
    """
    if _deliberate.get() or is_graded():
        return
    frame: FrameType | None = sys._getframe(1)
    while frame and not _is_users(frame):
        if frame.f_globals.get("__name__") == _COMMAND_LINE:
            _say_once(text)
            return
        frame = frame.f_back
    if frame:
        try:
            warn_at(frame, text)
        except UserWarning as warning:
            warnings.showwarning(warning, UserWarning, frame.f_code.co_filename, frame.f_lineno)


@contextmanager
def deliberately() -> Iterator[None]:
    """Silences `warn_user` for the course's own code that passes odd input on purpose. It also decorates a function."""
    token = _deliberate.set(True)
    try:
        yield
    finally:
        _deliberate.reset(token)


def is_called_by_user(*, or_by_command: bool = False) -> bool:
    """Tells a check of arguments whether the function that has called it got them from a user, not from the course."""
    caller = sys._getframe(3)
    while caller.f_back and caller.f_globals is vars(numpy_numbers):  # its decorator stands in between
        caller = caller.f_back
    return not is_course_code(caller) or or_by_command and caller.f_globals["__name__"].startswith("dslab.commands.")


def _is_users(frame: FrameType) -> bool:
    return not is_course_code(frame) and is_own(frame.f_globals.get("__name__"))


def _say_once(text: str) -> None:
    if text not in _said:
        _said.add(text)
        print(f"warning: {text}", file=sys.stderr)
