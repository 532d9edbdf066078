"""Lets a part build on the student's answer to an earlier part, and still run without it."""

from __future__ import annotations

import dis
import sys
import traceback
from types import FunctionType
from typing import Any

_GIVEN = "dslab_ready_made"  # the name under which a notebook keeps what has taken the place of its stubs


def yours_or(name: str, ready: Any) -> Any:
    """Returns your own class or function called `name`, or the ready-made one, `ready`, if yours is not finished.

    Yours is used once you have completed it and run its cell. For example, `Electing = dslab.yours_or("Electing",
    raft.steps.Elected)` lets you start a part without having solved the previous one.
    """
    names = sys._getframe(1).f_globals
    own = names.get(name)
    if isinstance(own, type) or (callable(own) and not isinstance(ready, type)):
        functions = vars(own).values() if isinstance(own, type) else [own]
        if not any(map(is_stub, functions)):
            return own
    names[_GIVEN] = [*names.get(_GIVEN, ()), ready]
    return ready


def is_ready_made(answer: object) -> bool:
    """Whether `yours_or` gave this to the notebook that is calling. After *Run all*, it has an open exercise's name."""
    return any(answer is one for frame, _ in traceback.walk_stack(None) for one in frame.f_globals.get(_GIVEN, ()))


def is_stub(function: object) -> bool:
    """Whether this is a function that can raise NotImplementedError. Such a line after a `return` does not count."""
    if not isinstance(function, FunctionType):  # in the grader, a missing answer raises when any attribute is read
        return False
    return any(one.opname == "LOAD_GLOBAL" and one.argval == "NotImplementedError"
               for one in dis.get_instructions(function))
