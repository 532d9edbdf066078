"""Decides whether a request that goes unanswered in a run without faults counts against a system.

Outside an exercise it does, unless the system's `replies` says otherwise. In a check it counts only if the cell has
the line `REQUIRED`, which the build adds once it has seen the model answer reply. The line is part of the check's text
because that text is all that the notebook, nbval and the grader have in common.
"""

from __future__ import annotations

import inspect
import json
import linecache
import os
import re
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass, field
from pathlib import Path

from dslab.check.grading_mode import is_grading
from dslab.common.notebook_host import notebook_path

REQUIRED = "# dslab: replies required"
OPTIONAL = "# dslab: replies optional"
DIRECTIVE = re.compile(r"^[ \t]*# dslab: replies (required|optional)[ \t\r]*(?:\n|\Z)", re.MULTILINE)

# For each control run of the cell being graded, whether it was answered. Cells with a directive record nothing.
answered_controls: list[bool] = []


@dataclass
class Replies:
    """Whether a check requires replies, and a sentence for each of its control runs that went unanswered."""

    required: bool
    silences: list[str] = field(default_factory=list)


_current: ContextVar[Replies | None] = ContextVar("replies", default=None)


@contextmanager
def in_check(required: bool | None = None) -> Iterator[Replies]:
    """Marks the code inside as an exercise's check.

    Args:
        required: by default the running cell says. A retry from a lab runs outside that cell, and so must be told.
    """
    replies = Replies(_directive(_running_cell()) == "required" if required is None else required)
    token = _current.set(replies)
    try:
        yield replies
    finally:
        _current.reset(token)


def judge_silence(silence: str, by_default: bool = True) -> bool:
    """Returns whether the outcome of a run without faults counts as a failure.

    Args:
        silence: a sentence that names an unanswered request, or "" if all were answered.
        by_default: whether silence counts outside an exercise.
    """
    cell = _running_cell()
    if is_grading() and not _directive(cell):
        answered_controls.append(not silence)
    if not silence:
        return False
    if replies := _current.get():
        replies.silences.append(silence)
    if replies or _directive(cell):
        return are_replies_required()
    return by_default and is_outside_checks()


def is_outside_checks() -> bool:
    """Whether a user is testing a system, as opposed to a check that is judging an answer."""
    cell = _running_cell()
    is_validating = "NBGRADER_EXECUTION" in os.environ  # nbgrader's Validate button must agree with its autograder
    return not (_current.get() or _directive(cell) or is_grading() or is_validating or _is_saved_as_check(cell))


def are_replies_required() -> bool:
    """Whether the running check has the line that requires replies."""
    replies = _current.get()
    return replies.required if replies else _directive(_running_cell()) == "required"


def _directive(cell: str) -> str:
    found = DIRECTIVE.search(cell)
    return found[1] if found else ""


def _running_cell() -> str:
    """Returns the text of the notebook cell or script that is running."""
    frames = [frame for frame, _ in traceback.walk_stack(inspect.currentframe())]
    files = [
        frame.f_code.co_filename
        for frame in frames
        if frame.f_code.co_name == "<module>" and frame.f_globals.get("__name__") == "__main__"
    ]
    # A magic such as `%%time` runs the cell's body under a name that has no text.
    return next(filter(None, ("".join(linecache.getlines(file)) for file in files)), "")


def _is_saved_as_check(code: str) -> bool:
    """Whether the open notebook has this code as a check, which is how one that calls none of our judges is known."""
    with suppress(OSError, ValueError, TypeError, KeyError, AttributeError):
        cells = json.loads(Path(Path(notebook_path()).name).read_bytes())["cells"]
        checks = [cell for cell in cells if cell["metadata"].get("nbgrader", {}).get("grade")]
        return any("".join(cell["source"]).strip() == code.strip() for cell in checks)
    return False
