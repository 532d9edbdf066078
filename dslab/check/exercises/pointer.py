"""The lines of a student's own code that a failed check opens with."""

from __future__ import annotations

from dataclasses import dataclass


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
        lines: up to three, the likeliest first. All their values come from one moment.
        reason: a sentence that says why these lines are quoted.
        is_guess: whether the mistake may well be elsewhere. The layout says so, so `reason` need not.
    """

    lines: tuple[Quotation, ...]
    reason: str
    is_guess: bool = True
