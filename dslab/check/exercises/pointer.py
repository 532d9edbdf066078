"""The lines of a student's own code that a failed check opens with."""

from __future__ import annotations

import linecache
import re
from dataclasses import dataclass
from pathlib import Path

from dslab.sim.frames import is_cell

from .importer import importer

_HEADING = re.compile(r"(?m)^\s*# -+ exercise: ([a-z0-9-]+)")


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
    """Where to look first.

    Attributes:
        lines: up to three that ran in one call or event. The first is the suspect.
        reason: a sentence that says why these lines are quoted.
        is_guess: whether the mistake may well be elsewhere. The layout says so, so `reason` need not.
        event: the position in a run's trace of the event in which the lines ran, or None.
    """

    lines: tuple[Quotation, ...]
    reason: str
    is_guess: bool = True
    event: int | None = None

    @property
    def suspect(self) -> Quotation:
        """The line that is most likely at fault."""
        return self.lines[0]

    @property
    def explanation(self) -> str:
        """The reason, with a warning if it is a guess."""
        suspect = "The marked line" if len(self.lines) > 1 else "This line"
        guess = f"{suspect} is only our guess, so the mistake may be elsewhere."
        return f"{self.reason} {guess}".strip() if self.is_guess else self.reason

    def in_order(self) -> list[tuple[Quotation, bool]]:
        """Returns the lines in the order of the source, each with whether it is marked. A single line needs no mark."""
        ordered = sorted(self.lines, key=lambda line: (line.file, line.number))
        return [(line, len(ordered) > 1 and line is self.suspect) for line in ordered]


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
