"""Finds what is allowed in a semester, but is more likely a slip. These are policies, so they hold no marks."""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction

from dslab.marks.holds.doubts import Doubt
from dslab.marks.text import some
from dslab.semester.people import Class
from dslab.semester.plan import Group, Plan
from dslab.semester.scores import Scores
from dslab.semester.sittings import ENOUGH
from dslab.semester.sources import ABSENT, EXCUSED, GRADED, text_of


def find_slips(plan: Plan, course: Class, scores: Scores) -> Iterator[Doubt]:
    """Yield each likely slip in the file's numbers, or in the results of the class as a whole."""
    yield from (Doubt("weights", (), detail) for detail in _in_numbers(plan))
    for group in plan.groups:
        if group.best == 1:
            yield from (Doubt("resit", (), detail) for detail in _in_sittings(group, course, scores))
    for work, by_student in scores.of.items():
        graded = [score.low for score in by_student.values() if score.state == GRADED]
        if len(graded) >= ENOUGH and max(graded) <= 50:
            detail = f"{work.name}: nobody has more than half of the points; check the maximum and the marks."
            yield Doubt("low-marks", (), detail)


def _in_numbers(plan: Plan) -> Iterator[str]:
    weight = sum((group.weight for group in plan.groups), Fraction(0))
    if len(plan.groups) > 1 and 80 <= weight <= 120 and weight != 100:
        yield f"The weights add up to {text_of(weight)}, not 100, so each counts as a fraction of that sum."
    if "pass" in dict(plan.scale) and plan.pass_mark is None:
        yield ("`pass` under [scale] is only the name of a grade; to set a pass mark, also write it above the first "
               "header in square brackets.")
    if plan.scale and 0 < plan.scale[0][1] <= 1:
        yield "The top grade in [scale] begins at 1% or less; write the totals as percentages."
    for work in plan.sittings:
        if (cap := work.section.number("cap")) is not None and cap < (plan.pass_mark or 0):
            yield (f"{work.name}: `cap` is {text_of(cap)}%, which is below `pass`; it is a percentage, not a number of "
                   "points.")
    for section in (plan.section, *plan.section.sections("group"), *(work.section for work in plan.sittings)):
        for name in ("pass", "minimum", "cap", "late_penalty"):
            if (percent := section.number(name)) and percent < 1:
                yield f"{section.where}: `{name}` is {text_of(percent)}%; did you mean {text_of(100 * percent)}?"


def _in_sittings(group: Group, course: Class, scores: Scores) -> Iterator[str]:
    states = {row: {scores.of[work][row].state for work in group.works} for row in course.students}
    if any(theirs != {GRADED} for theirs in states.values()):
        yield (f"{group.name}: best = 1 expects everyone to attempt every piece of work; for a second sitting, use "
               "`resit_of` instead.")
    if harmed := [course.shown(row) for row, theirs in states.items() if theirs == {EXCUSED, ABSENT}]:
        yield f"{group.name}: {some(harmed, 40)}: excused from one sitting, so another that they never sat counts as 0."
