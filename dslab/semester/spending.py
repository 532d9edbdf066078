"""Spends each student's late days in the order of the deadlines.

No balance is stored. Every run measures all penalised work again, from its folder and the semester file, so the result
depends on neither the order nor the number of runs. A stored balance would also miss an extension granted afterwards.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from zoneinfo import ZoneInfo

from dslab.marks.export_record import Export
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.class_list import Student
from dslab.marks.results import without_hand_in
from dslab.marks.text import some
from dslab.marks.time_zones import CourseZone
from dslab.semester.late_days import Budget, Days
from dslab.semester.people import Class
from dslab.semester.plan import Plan, Source, Work
from dslab.semester.sittings import read_sitting
from dslab.semester.sources import Filling

# The holds that leave open whether there is a hand-in that counts, or how late it is.
_UNGRADED = {"reports", "machine", "python", "problem", "unjudged", "whose", "download", "missing", "no-team"}
_UNTIMED = {"attempt", "time", "zone", "deadline", "lateness"}


@dataclass
class Spending:
    """The late days of a whole semester. It is empty if the file has no `late_days`.

    Attributes:
        penalties: by folder and row, the points deducted. Excused work and new totals have no entry.
        held: by folder, the rows whose penalty is uncertain.
    """

    budgets: dict[Source, Budget] = field(default_factory=dict)
    penalties: dict[Path, dict[int, float]] = field(default_factory=lambda: defaultdict(lambda: defaultdict(float)))
    held: dict[Path, set[int]] = field(default_factory=lambda: defaultdict(set))


def spend_late_days(plan: Plan, course: Class, filling: Filling | None = None) -> Spending:
    """Return the budget for each penalised folder. It only reads the folders. Raises GradebookError."""
    spending, total = Spending(), plan.late_days
    left = dict.fromkeys(course.students, Days(total, total))
    waits_for: dict[int, list[str]] = {}
    after: dict[Path, dict[int, Days]] = {}
    for pieces in _in_order(plan) if total else ():
        spending.budgets |= {source: Budget(total, dict(left), waits_for=dict(waits_for)) for _, source in pieces}
        parts = [_days_late(plan, course, work, source, filling, spending) for work, source in pieces]
        for row, (least, most) in left.items():
            late = Days(max(part[row].least for part in parts), max(part[row].most for part in parts))
            left[row] = Days(max(0, least - late.most), max(0, most - late.least))
            if late.least != late.most:
                waits_for[row] = [*waits_for.get(row, ()), pieces[0][0].name]
        after |= {source.path.resolve(): dict(left) for _, source in pieces}
    for source, budget in spending.budgets.items():
        spending.budgets[source] = replace(budget, after=after[source.path.resolve()])
    return spending


def _in_order(plan: Plan) -> list[list[tuple[Work, Source]]]:
    """Return the penalised work by deadline. Parts that are due together, or share a notebook, are late only once."""
    zone = CourseZone(ZoneInfo(name), is_guess=False) if (name := plan.section.zone("time_zone")) else CourseZone()
    together = defaultdict(list)
    for pieces in plan.folders.values():
        for work, source in pieces:
            if source.due and source.late_penalty:
                together[zone.timestamp(source.due), plan.sittings.index(pieces[0][0])].append((work, source))
    return [together[when] for when in sorted(together)]


def _days_late(
    plan: Plan, course: Class, work: Work, source: Source, filling: Filling | None, spending: Spending
) -> dict[int, Days]:
    """Return how many days each student would have to pay for one folder, and note its penalties in `spending`."""
    unknown, folder = Days(0, plan.late_days), source.path.resolve()
    if not (folder / "results.json").exists():  # the tables that it names need not exist yet either
        decided = [decision.section for decision in plan.decisions if work in decision.works and decision.is_outright]
        exempt = {row for section in decided for row in course.named(section.texts("student"), section)}
        return {row: Days(0, 0) if row in exempt else unknown for row in course.students}
    read = read_sitting(plan, work, course, filling, spending.budgets).reads[work.sources.index(source)]
    days = dict.fromkeys(course.students, Days(0, 0))
    for row in course.students.keys() - read.marks.excused:
        hand_in, holds = read.marks.counted.get(row, without_hand_in(0)), set(read.marks.doubts.holding(row))
        if hand_in.get("total_by_hand"):
            continue
        late = hand_in.get("late", {"days": 0, "penalty": 0})
        days[row] = unknown if holds & (_UNGRADED | _UNTIMED) else Days(int(late["days"]), int(late["days"]))
        spending.penalties[folder][row] += late["penalty"]
        if "late-days" in holds:
            spending.held[folder].add(row)
    return days


def outdated_work(plan: Plan, course: Class, spending: Spending, current: Path) -> Iterator[Doubt]:
    """Name the other work whose last export has late penalties that are no longer right."""
    for folder, penalties in spending.penalties.items():
        exported = Export(folder, afresh=True).last.get("students", []) if folder != current.resolve() else []
        people = [Student(entry["id"], entry["login"], entry["mail"], entry["name"], "") for entry in exported]
        changed = [
            course.shown(row)
            for place, row in course.same(dict(enumerate(people))).items()
            if row in penalties
            if (round(penalties[row], 2), row in spending.held[folder])
            != (exported[place].get("late_penalty", 0), "late-days" in exported[place]["held"])
        ]
        if changed:
            work, source = plan.folders[folder][0]
            detail = (
                f"the marks for {work.name} are outdated, because the late penalty has changed for {some(changed)}; "
                f"run `week` again for {source.path}, and upload the result."
            )
            yield Doubt("outdated", (), detail)
