"""Lists the rows whose sum is a mark. The feedback, Gradescope's results and the tables all show these."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from dslab.marks.assignment import total

EXERCISE = "exercise"
ADJUSTMENT = "adjustment"
PENALTY = "penalty"


class MarkRow(NamedTuple):
    """One term of the sum.

    Attributes:
        name: an exercise's id, or else words for the student.
        by_checks: the part of an exercise's points that its checks show.
    """

    kind: str
    name: str
    points: float
    by_checks: float = 0


def rows_of(hand_in: Mapping[str, Any]) -> list[MarkRow]:
    """Return each exercise with its strikes and tutors' points, then the adjustments, and then the late penalty."""
    exercises: dict[str, list[Mapping[str, Any]]] = {}
    for check in hand_in.get("checks", ()):
        exercises.setdefault(check.get("exercise", ""), []).append(check)
    marks = [mark for mark in hand_in.get("added", ()) if mark.get("origin") != "marker"]  # its check has it as "other"
    struck = hand_in.get("struck_points", {})
    rows = []
    for name, checks in exercises.items():
        ids = {check["id"] for check in checks}
        own = [mark for mark in marks if "checks" in mark and ids.issuperset(mark["checks"])]
        marks = [mark for mark in marks if mark not in own]
        terms = [struck.get(check["id"], check["points"]) + check.get("other", 0) for check in checks]
        points = total([*terms, *(mark["points"] for mark in own)])
        rows.append(MarkRow(EXERCISE, name, points, by_checks=total(check["points"] for check in checks)))
    rows += [MarkRow(ADJUSTMENT, _name_of(mark), mark["points"]) for mark in marks if mark["points"]]
    if penalty := hand_in.get("late", {}).get("penalty"):
        rows.append(MarkRow(PENALTY, "Late penalty", -penalty))
    return [*rows, *_rest(hand_in, rows)]


def _name_of(mark: Mapping[str, Any]) -> str:
    if "title" in mark:
        return f"{mark['title']}, marked by hand"
    return "Total set by hand" if "now" in mark else "Adjustment"


def _rest(hand_in: Mapping[str, Any], rows: list[MarkRow]) -> Iterator[MarkRow]:
    """No mark is below 0, and an exam that was written for somebody else earns nothing."""
    if rest := round(hand_in["points"] - sum(row.points for row in rows), 6):
        yield MarkRow(ADJUSTMENT, "Never below 0" if rest > 0 and not hand_in["points"] else "Other changes", rest)


def exercise_points(hand_in: Mapping[str, Any]) -> dict[str, float]:
    """Return the points that count for each exercise."""
    return {row.name: row.points for row in rows_of(hand_in) if row.kind == EXERCISE}
