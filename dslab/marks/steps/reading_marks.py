"""Reads all of the lecturer's marks, and puts them in an order that does not depend on that of the rows."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from dslab.marks.assignment import total
from dslab.marks.decisions.sheet import FILE
from dslab.marks.manual_marks import Mark
from dslab.marks.mark_tables import read_marks
from dslab.marks.marking.combine import Combined, Numbered
from dslab.marks.marking.files import Decisions
from dslab.marks.overrides import check_maximum, checks_named
from dslab.marks.platforms.lists import Target
from dslab.marks.platforms.tables import GradebookError, saved_marks
from dslab.marks.results import Entry, by_hand, without_hand_in
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.rules import Rules


def read_all_marks(
    hand_ins: Mapping[str, Entry], most: float | None, matching: Matching, rules: Rules, log: Log
) -> tuple[dict[str, Entry], Numbered, Decisions]:
    """Return the hand-ins, whose checks say who marked them; the marks, in their order; and the markers' decisions.

    Raises:
        GradebookError: a table or a marker's file can't be meant as it is.
    """
    from_tables: Numbered = []
    for table, (name, rows) in enumerate(rules.marks):
        if not saved_marks(rows):
            marks, lines, doubts = read_marks(name, rows, matching.scope(rules))
            log.lines.extend(lines)
            log.doubts.extend(doubt.for_roster(matching.rows_of) for doubt in doubts)
            from_tables += [(table, mark) for mark in _checked(marks, hand_ins, most, matching)]
    last_table = len(rules.marks)  # decisions.csv counts as one more, after all the others
    from_tables += [(last_table, mark) for mark in _decided(hand_ins, matching, rules)]
    combined = Combined(hand_ins, rules.marks, from_tables, "".join(rules.names[:1]), rules.history.files)
    log.lines.extend(combined.lines)
    log.routine.update(combined.routine)
    log.doubts.extend(combined.doubts)
    in_order = sorted(combined.marks, key=lambda numbered: _order(numbered, combined.hand_ins, rules))
    return combined.hand_ins, in_order, combined.saved


def _decided(hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules) -> Iterator[Mark]:
    for code, where, exercise, points, remark in rules.decided.marks:
        for name in matching.with_code(code):
            so_far = total(check["points"] for check in checks_named(hand_ins[name], exercise))
            given = so_far if points is None else points
            student = matching.called(name)
            yield Mark(FILE, where, student, Target((name,)), "points", given, exercise, remark, "", origin="decision")


def _checked(
    marks: Sequence[Mark], hand_ins: Mapping[str, Entry], most: float | None, matching: Matching
) -> Iterator[Mark]:
    """Compare a table's marks with the hand-ins. A row of the marking sheet is for the hand-in that it names."""
    for mark in marks:
        is_of_sheet = mark.question and (mark.version or mark.most is not None)
        name = matching.hand_in_called(mark.student) if is_of_sheet else ""
        if name and (mark.version or any(map(by_hand, checks_named(hand_ins[name], mark.question)))):
            mark = mark._replace(target=Target((name,)))
        if is_of_sheet and not mark.target.hand_ins:
            if not mark.points and mark.kind != "excused":
                continue
            raise GradebookError(
                f"{mark.where}: this row marks an answer, but the student was entered as absent or has no hand-in; "
                "clear the row, or add the student's answers and grade again"
            )
        for hand_in in [hand_ins[name] for name in mark.target.hand_ins] or [without_hand_in(most or 0)]:
            check_maximum(hand_in, mark)
        yield mark


def _order(numbered: tuple[int, Mark], hand_ins: Mapping[str, Entry], rules: Rules) -> tuple[int, float, str]:
    """Marks for answers come first, then a new total, then bonuses, and deductions last."""
    table, mark = numbered
    is_change = mark.kind in ("add", "deduct")
    if (mark.question and not is_change) or saved_marks(rules.marks[table][1]):
        sizes = [len(checks_named(hand_ins[name], mark.question)) for name in mark.target.hand_ins]
        return int(is_change), max(sizes, default=0), ""  # a check goes before its exercise
    if mark.table in rules.accepted:
        return 2, table, ""
    return {"total": 4, "add": 5, "deduct": 5}.get(mark.kind, 3), -mark.points, mark.remark
