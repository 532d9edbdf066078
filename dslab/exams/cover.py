"""What the cover of an exam says, in print, on the page and in the notebook."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from dslab.exams.question import POINTS

FIELDS = {"course": "Course", "date": "Date", "aids": "Permitted aids"}  # the lecturer's own words, by their options


def cover(exam: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Each line's name and text."""
    own, problems = exam.get("cover", {}), exam.get("written", [])
    count, points = len(exam["questions"]), POINTS * len(exam["questions"])
    written = sum(one["points"] for one in problems)
    return [*((name, own[field]) for field, name in FIELDS.items() if own.get(field)),
            ("Time", f"{exam['minutes']} minutes"),
            ("Questions", f"{count + len(problems)}" + f", including {len(problems)} written" * bool(problems)),
            ("Points", f"{points + written:g}" + f", including {written:g} for written answers" * bool(problems))]
