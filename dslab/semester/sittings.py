"""Reads one sitting of a piece of work, and applies the semester file's entries and decisions.csv to its marks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction

from dslab.common.outputs import is_same
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.class_holds import hand_ins_by_row, too_high
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.platforms.headings import key
from dslab.semester.deciders import on_confirm_lines
from dslab.semester.folders import enter_decisions
from dslab.semester.late_days import Budget
from dslab.semester.people import Class
from dslab.semester.plan import Decision, Plan, Source, Work, quoted
from dslab.semester.renamed_work import refuse_renaming
from dslab.semester.sources import ABSENT, Filling, Points, Read, exact, read_source

ENOUGH = 5  # students, for their results to say something about the file
_ENDED_BY_ZERO = {name for name, kind in KINDS.items() if kind.ends_with_zero}


@dataclass
class Sitting:
    """A piece of work or its resit, read for the class.

    Attributes:
        reads: one for each of the work's sources.
        decisions: by student.
        registered: the students whom a resit lists.
        not_sat: the students who have no result in a resit, and will get none.
    """

    work: Work
    reads: list[Read]
    decisions: dict[int, list[Decision]]
    registered: set[int]
    not_sat: set[int]

    def parts(self, row: int) -> list[Points]:
        """Return what a student had in each source before the file's excuses and adjustments."""
        return [read.points[row] for read in self.reads]


def read_sitting(
    plan: Plan,
    work: Work,
    course: Class,
    filling: Filling | None,
    budgets: Mapping[Source, Budget],
    is_for_lateness: bool = False,
) -> Sitting:
    """Read a work's sources. Their marks are then complete, except for what the platform's cells say.

    Args:
        is_for_lateness: only the days late are needed, which do not depend on the assignment.

    Raises:
        GradebookError: a source or a decision can't be used.
    """
    teams = course.teams(work.section)
    decisions = [decision for decision in plan.decisions if work in decision.works]
    reads = []
    for source in work.sources:
        is_filled = filling and is_same(filling.export.folder, source.path)
        budget = budgets.get(source)
        reads.append(read_source(source, work, course, teams, decisions, filling if is_filled else None, budget))
        export = reads[-1].export
        if plan.late_days and export and export.rules.late_penalty and not (source.due and source.late_penalty):
            raise source.section.error("`late_days` needs this work's `due` and `late_penalty` in the file; add them")
        if isinstance(reads[-1].marks, Settled) and not is_for_lateness:
            _hold_stale_results(source, course, reads[-1].marks)
        _open_decisions(source, reads[-1])
    registered = set(course.named(work.section.texts("students"), work.section))
    sitting = Sitting(work, reads, by_student(decisions, course, reads), registered, set())
    if "resit_of" in work.section:
        sitting.not_sat = {row for row in course.students if not _may_have_sat(sitting, row)}
    else:
        _hold_missing_work(sitting)
    _hold_double_counts(sitting)
    _decide(sitting)
    _hold_high_amounts(sitting)
    for source, read in zip(work.sources, reads, strict=True):
        if read.decider and (most := next(iter(read.points.values())).most):  # it is the same for every student
            read.decider.close(read.marks, float(most), work.extra_points)
            refuse_renaming(plan, source, read.decider, read.marks)
    _hold_high_sums(sitting)
    return sitting


def _hold_stale_results(source: Source, course: Class, marks: Settled) -> None:
    if course.check_assignment and (doubt := course.check_assignment(source.path, source.section.path("assignment"))):
        rows = {*hand_ins_by_row(marks), *marks.counted} - marks.excused
        marks.doubts.raise_doubt(doubt.kind, rows if doubt.kind == "stale" else (), doubt.detail)


def _open_decisions(source: Source, read: Read) -> None:
    if source.canvas_late_is_one_day:
        read.marks.doubts.confirm("canvas-late", read.people.students)
    if read.decider:
        read.decider.note_facts(read.marks)
        read.marks.doubts.extend(on_confirm_lines(source, read.decider))


def by_student(decisions: Sequence[Decision], course: Class, reads: Sequence[Read]) -> dict[int, list[Decision]]:
    """Return each student's decisions, and refuse one that is there twice."""
    found: dict[int, list[Decision]] = defaultdict(list)
    for decision in decisions:
        for row in dict.fromkeys(_students_in(decision, course, reads)):
            for other in found[row]:
                is_repeated = (decision.kind, decision.amount, decision.reason) == (
                    other.kind,
                    other.amount,
                    other.reason,
                )
                entry = f"{quoted(course.shown(row))} already has such an entry in {other.section.where}"
                if decision.kind == other.kind == "new_total":
                    raise decision.section.error(f"{entry}; keep one")
                if decision.kind in ("points", "percent") and is_repeated:
                    raise decision.section.error(f"{entry}; keep one, or give different reasons")
            found[row].append(decision)
    return dict(found)


def _students_in(decision: Decision, course: Class, reads: Sequence[Read]) -> list[int]:
    section = decision.section
    rows = course.named(section.texts("student"), section)
    for team in section.texts("team"):
        members = [row for read in reads for row in read.teams[team]]
        is_known = members or key(team) in course.left_teams
        if not is_known and any(next(iter(read.points.values())).most for read in reads):
            raise section.error(f"this work has no team {quoted(team)}; write its name as it appears in `teams`")
        rows += members
    return rows


def _may_have_sat(resit: Sitting, row: int) -> bool:
    """Tell whether a student has a result in a resit, or may still get one."""
    has_total = any(decision.kind == "new_total" for decision in resit.decisions.get(row, ()))
    has_total |= any(read.decider and row in read.decider.totals for read in resit.reads)
    if has_total or any(part.took_part for part in resit.parts(row)):
        return True
    reasons = {reason for read in resit.reads for reason in read.marks.doubts.holding(row)}
    if "students" in resit.work.section:
        return row in resit.registered and bool(reasons)
    return bool(reasons - {"cell", "unassigned"})  # a table lists those who sat it, and Canvas those who may


def _hold_missing_work(sitting: Sitting) -> None:
    """Missing work counts as 0, unless something suggests that the file is at fault and not the student."""
    decided = {row for row, theirs in sitting.decisions.items() if any(decision.is_outright for decision in theirs)}
    for read in sitting.reads:
        missing = [row for row in read.points if row not in decided and read.marks.mark(row) is None]
        without_team = [row for row in missing if read.people.teams and row not in read.people.teams]
        rows_by_kind = {
            "missing": missing if len(missing) >= ENOUGH and 2 * len(missing) > len(read.points) else [],
            "no-team": [row for row in without_team if all(part.state == ABSENT for part in sitting.parts(row))],
            "joined-late": [row for row in missing if read.people.is_unlisted(row)],
        }
        for kind, rows in rows_by_kind.items():
            if rows:
                read.marks.doubts.raise_doubt(kind, rows)


def _hold_high_amounts(sitting: Sitting) -> None:
    """An adjustment that is larger than the whole work was probably meant in per cent, or lacks its decimal point."""
    for row, theirs in sitting.decisions.items():
        amounts = [decision.amount for decision in theirs if decision.kind in ("points", "new_total")]
        if _is_too_high(sitting, row, max(amounts, default=Fraction(0))):
            for read in (read for read in sitting.reads if row not in read.marks.excused):
                read.marks.doubts.raise_doubt("too-high", [row])


def _hold_high_sums(sitting: Sitting) -> None:
    """The extra points are for the whole work, and not for each of its parts."""
    if len(sitting.reads) <= 1:
        return
    for row in sitting.reads[0].points:
        points = sum((read.points_so_far(row) for read in sitting.reads), Fraction(0))
        if not _is_too_high(sitting, row, points):
            continue
        most = sum(part.most or 0 for part in sitting.parts(row))
        for read in sitting.reads:
            exceeds_part = read.points_so_far(row) > (read.points[row].most or 0)
            if exceeds_part and row not in read.marks.excused:
                read.marks.doubts.extend([too_high(read.people, row, float(points), float(most))])


def _is_too_high(sitting: Sitting, row: int, points: Fraction) -> bool:
    maxima = [part.most or 0 for part in sitting.parts(row)]
    return all(maxima) and points > sum(maxima) + exact(sitting.work.extra_points)


def _hold_double_counts(sitting: Sitting) -> None:
    """An adjustment of the same size as a bonus, an appeal or a late penalty may be that one once more."""
    for row, theirs in sitting.decisions.items():
        amounts = {decision.amount for decision in theirs if decision.kind == "points"}
        for read in sitting.reads:
            if amounts.intersection(read.points[row].changes):
                student = read.people.called(row)
                detail = f"{student}: an adjustment is the same size as a mark or a late penalty, and both would count."
                read.marks.doubts.raise_doubt("twice", [row], detail)


def _with_a_waiting_bonus(read: Read) -> set[int]:
    """Return the students who would lose a table's bonus if an adjustment of 0 points settled their broken file."""
    if not isinstance(read.marks, Settled):
        return set()
    names = [name for name, hand_in in read.marks.hand_ins.items() if hand_in.get("bonus_waits")]
    return {row for name in names for row in read.marks.matches[name].rows}


def _decide(sitting: Sitting) -> None:
    """Enter the excuses and adjustments. One of 0 points has no other purpose than to end a doubt, unlike a bonus."""
    decisions = {row: theirs for row, theirs in sitting.decisions.items() if row not in sitting.not_sat}
    with_zero = [
        row
        for row, theirs in decisions.items()
        if any(decision.kind == "points" and not decision.amount for decision in theirs)
    ]
    for read in sitting.reads:
        read.overruled = {row: read.marks.doubts.holding(row) for row in decisions}
        read.marks.doubts.lift(sitting.not_sat)
        read.marks.doubts.lift(with_zero, _ENDED_BY_ZERO - {"problem"})
        read.marks.doubts.lift(set(with_zero) - _with_a_waiting_bonus(read), ["problem"])
        read.marks.doubts.confirm("lost", with_zero)  # which the last export may raise again
    enter_decisions(sitting.reads, decisions)
    for read in sitting.reads:
        for row, reasons in read.overruled.items():
            read.overruled[row] = tuple(reason for reason in reasons if reason not in read.marks.doubts.holding(row))
