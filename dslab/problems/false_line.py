"""The question under "Drop an assumption": which line of the proof is the first to become false?"""

from __future__ import annotations

from typing import NamedTuple

from dslab.common.first_answers import record_name
from dslab.sim import DslabError

# What can become of a line, and how the reply to a student who picks it begins.
FATES = {
    "first": "Right.",
    "later": "That line is false too, but another one fails first.",
    "unjustified": "Good thinking: that line loses its justification. In this run, however, it stays true.",
    "true": "That line still holds.",
}


class Line(NamedTuple):
    """A line of a proof that the student can pick.

    Attributes:
        label: as the notes' table would name it, such as "step 3" or "Lemma 2.4.1".
        claim: what the line says, in a few words.
        fate: "first" for the first false line, "later" for another false one, "unjustified" if the line relies on the
            dropped assumption but stays true in this run, and otherwise "true".
        reason: why it has that fate.
    """

    label: str
    claim: str
    fate: str
    reason: str


class FalseLine:
    """The key of a "Drop an assumption" cell. It asks about one row of that cell's table.

    Args:
        assumption: the label of the row, such as "M4".
        run: Markdown that describes the run without it.
        lines: the lines to pick from, in the order of the proof.
    """

    def __init__(self, assumption: str, run: str, *lines: Line) -> None:
        fates = [line.fate for line in lines]
        if len(lines) < 3 or fates.count("first") != 1 or not set(fates) <= set(FATES):
            others = ", ".join(f'"{fate}"' for fate in FATES if fate != "first")
            raise DslabError(f'a `FalseLine` needs three or more lines: one "first", and the others from {others}')
        self.assumption, self.run, self.lines = assumption, run, lines
        self.first = lines[fates.index("first")]

    def shown_lines(self) -> list[dict[str, str]]:
        """Return the lines as the picker takes them, each with the verdict that picking it shows."""
        return [line._asdict() | {"verdict": FATES[line.fate]} for line in self.lines]

    def record_name(self, problem_id: str) -> str:
        """Return the name under which a student's first answer is saved."""
        return record_name(problem_id, self.assumption, [line.label for line in self.lines])
