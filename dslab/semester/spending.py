"""Spends each student's late days in the order of the deadlines.

No balance is stored. Every run measures all penalised work again, from its folder and the semester file, so the result
depends on neither the order nor the number of runs. A stored balance would also miss an extension granted afterwards.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple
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


class _Piece(NamedTuple):
    """One folder of reports, and the work that counts it."""

    work: Work
    source: Source


def spend_late_days(plan: Plan, course: Class, filling: Filling | None = None) -> Spending:
    """Return the budget for each penalised folder. It only reads the folders. Raises GradebookError."""
    spending = Spending()
    total = plan.late_days
    if not total:
        return spending
    left = dict.fromkeys(course.students, Days(total, total))
    waits_for: dict[int, list[str]] = {}
    after: dict[Path, dict[int, Days]] = {}
    for pieces in _in_order(plan):
        for piece in pieces:
            spending.budgets[piece.source] = Budget(total, dict(left), waits_for=dict(waits_for))
        parts = [_days_late(plan, course, piece.work, piece.source, filling, spending) for piece in pieces]
        for row, before in left.items():
            late = Days(least=max(part[row].least for part in parts), most=max(part[row].most for part in parts))
            left[row] = Days(least=max(0, before.least - late.most), most=max(0, before.most - late.least))
            if late.least != late.most:
                waits_for[row] = [*waits_for.get(row, ()), pieces[0].work.name]
        after |= {piece.source.path.resolve(): dict(left) for piece in pieces}
    for source, budget in spending.budgets.items():
        spending.budgets[source] = replace(budget, after=after[source.path.resolve()])
    return spending


def _in_order(plan: Plan) -> list[list[_Piece]]:
    """Return the penalised work by deadline. Parts that are due together, or share a notebook, are late only once."""
    zone_name = plan.section.zone("time_zone")
    zone = CourseZone(ZoneInfo(zone_name), is_guess=False) if zone_name else CourseZone()
    together = defaultdict(list)
    for pieces in plan.folders.values():
        first_work, _ = pieces[0]
        for work, source in pieces:
            if source.due and source.late_penalty:
                deadline = zone.timestamp(source.due)
                place_in_file = plan.sittings.index(first_work)
                together[deadline, place_in_file].append(_Piece(work, source))
    return [together[when] for when in sorted(together)]


def _days_late(
    plan: Plan, course: Class, work: Work, source: Source, filling: Filling | None, spending: Spending
) -> dict[int, Days]:
    """Return how many days each student would have to pay for one folder, and note its penalties in `spending`."""
    unknown = Days(0, plan.late_days)
    folder = source.path.resolve()
    if not (folder / "results.json").exists():  # the tables that it names need not exist yet either
        decided = [decision.section for decision in plan.decisions if work in decision.works and decision.is_outright]
        exempt = {row for section in decided for row in course.named(section.texts("student"), section)}
        return {row: Days(0, 0) if row in exempt else unknown for row in course.students}
    sitting = read_sitting(plan, work, course, filling, spending.budgets, is_for_lateness=True)
    read = sitting.reads[work.sources.index(source)]
    days = dict.fromkeys(course.students, Days(0, 0))
    for row in course.students.keys() - read.marks.excused:
        hand_in = read.marks.counted.get(row, without_hand_in(0))
        holds = set(read.marks.doubts.holding(row))
        if hand_in.get("total_by_hand"):
            continue
        late = hand_in.get("late", {"days": 0, "penalty": 0})
        measured = int(late["days"])
        days[row] = unknown if holds & (_UNGRADED | _UNTIMED) else Days(measured, measured)
        spending.penalties[folder][row] += late["penalty"]
        if "late-days" in holds:
            spending.held[folder].add(row)
    return days


def outdated_work(plan: Plan, course: Class, spending: Spending, current: Path) -> Iterator[Doubt]:
    """Name the other work whose last export has late penalties that are no longer right."""
    for folder, penalties in spending.penalties.items():
        if folder == current.resolve():
            continue
        exported = Export(folder, afresh=True).last.get("students", [])
        people = [Student(entry["id"], entry["login"], entry["mail"], entry["name"], "") for entry in exported]
        changed = []
        for place, row in course.same(dict(enumerate(people))).items():
            if row not in penalties:
                continue
            entry = exported[place]
            was_held = "late-days" in entry["held"]
            is_held = row in spending.held[folder]
            if round(penalties[row], 2) != entry.get("late_penalty", 0) or is_held != was_held:
                changed.append(course.shown(row))
        if changed:
            work, source = plan.folders[folder][0]
            detail = (
                f"the marks for {work.name} are outdated, because the late penalty has changed for {some(changed)}; "
                f"run `week` again for {source.path}, and upload the result."
            )
            yield Doubt("outdated", (), detail)
