"""The lines of a student's own code that a failed check opens with."""

from __future__ import annotations

import linecache
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from dslab.sim.frames import is_cell

from .importer import importer

_HEADING = re.compile(r"(?m)^\s*# -+ exercise: ([a-z0-9-]+)")


class Culprit(NamedTuple):
    """A method that causes a failure, and the event after which the course's version can no longer prevent it."""

    method: str
    event: int


@dataclass(frozen=True)
class Quotation:
    """One line of the student's code.

    Attributes:
        file: "" for the answer's cell, otherwise the path of a module or a name for another cell.
        number, code: the line's number there, and its text.
        values: what the line worked with, each as a text such as "term = 2".
    """

    file: str
    number: int
    code: str
    values: tuple[str, ...] = ()


@dataclass(frozen=True)
class Pointer:
    """Lines of the student's code that ran in one call or event.

    Attributes:
        reason: a sentence that says why these lines are quoted.
        is_finding: the first line is marked, because it raised the exception or an experiment singled it out.
        event: the position in a run's trace of the event in which the lines ran, or None.
    """

    lines: tuple[Quotation, ...]
    reason: str
    is_finding: bool = False
    event: int | None = None

    def in_order(self) -> list[tuple[Quotation, bool]]:
        """Returns the lines in the order of the source, each with whether it is marked."""
        ordered = sorted(self.lines, key=lambda line: (line.file, line.number))
        return [(line, self.is_finding and line is self.lines[0]) for line in ordered]


class Trial(NamedTuple):
    """How to tell whether a changed copy of the student's function is right.

    Attributes:
        calls: all that the copy must get right. The answer itself fails the first.
        accepts: gets a function and one of the calls. It raises `TrialSpentError` once its budget is used up.
        are_cheap: each is a single call with a known result, rather than a whole run.
        modules: further packages that the answer may use, because they are deterministic under this check.
    """

    answer: Callable[..., Any]
    calls: Sequence[Any]
    accepts: Callable[[Callable[..., Any], Any], bool]
    are_cheap: bool = True
    modules: Sequence[str] = ()


class TrialSpentError(Exception):
    """An experiment would take too long, so it shows nothing."""


class AnotherCallError(Exception):
    """A failing call was repeated, but did not go the same way, so its lines and values explain nothing."""


def place_of(file: str, exercise: str) -> str | None:
    """Returns `Quotation.file` for code outside the package, or None for a cell that may be the course's."""
    if file in importer.paths or not is_cell(file):
        return importer.paths.get(file, Path(file).name)
    if answered := _exercise_of(file):
        return "" if answered == exercise else f"your answer to {answered}"
    # If no cell has the exercise's heading, the student has removed it.
    return None if any(_exercise_of(cell) == exercise for cell in list(linecache.cache) if is_cell(cell)) else ""


def _exercise_of(cell: str) -> str:
    heading = _HEADING.search("".join(linecache.getlines(cell)))
    return heading[1] if heading else ""
