"""Finds the failed exercises that a tutor may review. Unlike a written answer, none of them waits for a mark."""

from __future__ import annotations

from typing import NamedTuple

from dslab.marks.assignment import total
from dslab.marks.feedback_text import exercise_title
from dslab.marks.marking.answers import digest, owner_of
from dslab.marks.results import Check, Entry, by_hand

_KIND = ":code-"


class CodeAnswer(NamedTuple):
    """One hand-in's code for one exercise. `code` is its fingerprint, or "" if there is nothing to review."""

    owner: str
    exercise: str
    checks: list[Check]
    code: str

    @property
    def title(self) -> str:
        return exercise_title(self.exercise, self.checks)

    @property
    def automatic(self) -> float:
        return total(check["points"] for check in self.checks)

    @property
    def max_points(self) -> float:
        return total(check["max_points"] for check in self.checks)

    @property
    def place(self) -> str:
        """What the ids of all of this student's answers to this exercise begin with."""
        return f"{self.owner}{_KIND}{digest(self.exercise)}"

    @property
    def id(self) -> str:
        """It changes with the code and with its points, so a mark never counts for what its tutor has not seen."""
        return f"{self.place}:{self.code}.{digest(float(self.automatic), float(self.max_points))}"


def is_for_code(answer_id: str) -> bool:
    """Tell whether an id in a marker's file is that of a `CodeAnswer`."""
    return _KIND in answer_id


def code_in(hand_in: Entry) -> list[CodeAnswer]:
    """Return the exercises of a graded notebook that only checks give points for, whether they pass or not."""
    if hand_in.keys() & {"problem", "exam", "marking"}:
        return []
    exercises: dict[str, list[Check]] = {}
    for check in hand_in.get("checks", ()):
        exercises.setdefault(check.get("exercise", ""), []).append(check)
    return [
        CodeAnswer(owner_of(hand_in), name, checks, hand_in.get("failed_code", {}).get(name, ""))
        for name, checks in exercises.items()
        if name and not any(by_hand(check) or "page" in check for check in checks)
    ]
