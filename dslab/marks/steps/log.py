"""What the steps tell the lecturer, kept apart from the arithmetic."""

from __future__ import annotations

from dataclasses import dataclass, field

from dslab.marks.holds.doubts import Doubts


@dataclass(frozen=True)
class Log:
    """An account of how the marks came about.

    Attributes:
        lines: how each table was read, and each change of points.
        routine: those of the lines that only give a written answer its mark.
    """

    lines: list[str] = field(default_factory=list)
    routine: set[str] = field(default_factory=set)
    doubts: Doubts = field(default_factory=Doubts)
