"""marks.csv, the platform's gradebook, and the record by which a run tells what has changed."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from dslab.common.decoding import encode
from dslab.marks.gradebook_column import Book
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.columns import is_moodles_gradebook, platform_of
from dslab.marks.platforms.headings import cell_of, key
from dslab.marks.platforms.tables import GradebookError, csv_text, no_formula, read_bytes, text_in
from dslab.marks.platforms.upload_file import refused_by_moodle
from dslab.marks.text import some, visible
from dslab.marks.uploads.download import Download
from dslab.marks.uploads.record import DamagedRecordError
from dslab.semester.final_upload import FinalUpload
from dslab.semester.people import Class, told_at
from dslab.semester.plan import Plan
from dslab.semester.scores import DIFFERS, Score, text_of
from dslab.semester.sources import GRADED, OPEN
from dslab.semester.totals import Mark, written

COLUMN = "Semester total"
_OVERRIDE = "Override Score"  # Canvas's own column for a final mark
_ON_NEW_COLUMN = {
    "canvas": 'Canvas imports "{}" as a new assignment, which would count on top of the work that it sums up; in its '
              'settings, tick "Do not count this assignment towards the final grade".',
    "blackboard": 'Blackboard imports a new column as text, so create "{}" there first and download the table again.',
}
Marks = Mapping[int, Mark]


def _cell(score: Score, decimals: int) -> str:
    return written(score.low, decimals) if score.state == GRADED else score.label


def _remarks(mark: Mark) -> list[str]:
    remarks = [f"{name} is below its minimum of {text_of(least)}" for name, _, least in mark.missed]
    for label in (OPEN, DIFFERS):
        if waiting := [work.name for work, score in mark.scores.items() if score.label == label]:
            remarks.append(f"{label}: {', '.join(waiting)}")
    if mark.total is None and all(score.state != OPEN for score in mark.scores.values()):
        remarks.append("excused from all work that has a weight")
    return remarks + [f"total {'+-'[one.amount < 0]}{text_of(abs(one.amount))}: {one.reason}" for one in mark.bonuses]


def marks_csv(plan: Plan, course: Class, marks: Marks, pages: Mapping[int, str]) -> str:
    """A row for each student, in the order of the class list. Excel needs the byte-order mark."""
    groups, decimals = [group for group in plan.groups if not group.is_alone], plan.decimals
    rows = [["student", "name", "id", "login", "email", "total", "status", "grade", "result", "at_least", "at_most",
             *(f"{group.name} (%)" for group in groups), *(f"{work.name} (%)" for work in plan.works),
             "remarks", "page"]]
    for row, one in course.students.items():
        mark = marks[row]
        number = "" if one.participant and one.id.endswith(one.participant) else one.id
        rows.append([one.called, one.name, number, one.login, one.mail, written(mark.total, decimals), mark.status,
                     mark.grade, mark.result, written(mark.low, decimals), written(mark.high, decimals),
                     *(written(mark.groups.get(group), decimals) for group in groups),
                     *(_cell(mark.scores[work], decimals) for work in plan.works), "; ".join(_remarks(mark)),
                     pages[row]])
    return "\ufeff" + csv_text([no_formula(visible(cell)) for cell in row] for row in rows)


def gradebook(plan: Plan, course: Class, marks: dict[int, Mark],
              upload: FinalUpload) -> tuple[bytes | None, list[Doubt]]:
    """The platform's gradebook with the final marks, and doubts. None for a plain class list or another maximum.

    Totals that were typed on the platform change `marks`.

    Raises:
        GradebookError: it can't be filled.
    """
    top = plan.section
    path = top.path("gradebook") or top.path("class")
    assert path is not None
    try:
        with told_at(top):
            text, encoding = text_in(read_bytes(path), str(path))
            filled, doubts = _filled(plan, course, marks, text, path, upload)
    except GradebookError as error:
        is_wanted = any(name in top for name in ("gradebook", "column", "grade_column", "accept", "overrule"))
        if is_wanted or isinstance(error.__context__, DamagedRecordError):
            raise
        return None, []
    named = [replace(doubt, detail=f"{path.name}: {doubt.detail}") for doubt in doubts]
    return None if filled is None else encode(filled, encoding), named


def _with_columns(plan: Plan, text: str, path: Path) -> tuple[Book, str, list[Doubt]]:
    """The gradebook with columns for totals and grades, the name of the first, and what to know about new ones."""
    column, grades = plan.section.text("column") or COLUMN, plan.section.text("grade_column")
    notes: list[Doubt] = []
    book = Book(text, path.name)
    platform = platform_of(book.roster)
    periods = [heading for heading in book.roster.written if heading.startswith(f"{_OVERRIDE} (")]  # grading periods
    has_override = _OVERRIDE in book.roster.written or len(periods) == 1
    if "column" not in plan.section and has_override and book.place_of(COLUMN) is None:
        column = _OVERRIDE
    for one in filter(None, (column, grades)):
        if book.place_of(one) is None:
            added, said = book.add_column(one)
            notes += [said] * (one != COLUMN)
            book = Book(book.table.text, path.name)
            if (platform == "canvas" and not book.ignored(added)) or (platform == "blackboard" and one == COLUMN):
                notes.append(Doubt("column", (), _ON_NEW_COLUMN[platform].format(visible(one, 80))))
    return book, column, notes


def _filled(plan: Plan, course: Class, marks: dict[int, Mark], text: str, path: Path,
            upload: FinalUpload) -> tuple[str | None, list[Doubt]]:
    (book, column, notes), grades = _with_columns(plan, text, path), plan.section.text("grade_column")
    place, for_grades = book.place_of(column), book.place_of(grades) if grades else None
    if place is None or place == for_grades:
        raise GradebookError("`column` and `grade_column` must be separate columns; specify their full headings")
    found = course.rows_of(book.roster)
    notes += upload.compare(Download(path, book.roster, found, place), for_grades, marks)
    final = {at: marks[row] for at, row in found.items() if marks[row].is_final}
    totals = {at: float(mark.total or 0) for at, mark in final.items()}
    if book.roster.worksheet.grade not in (None, place):
        notes.append(Doubt("column", (), "Moodle does not import grades from a new column of an assignment's "
                           "worksheet, so do not upload gradebook.csv; export the course gradebook and name that file "
                           "under `gradebook`."))
    else:
        notes += book.doubts(place, column, totals, 100, is_compared=True)
        if for_grades is not None:
            notes += book.ignored(for_grades)
    if any(doubt.kind == "other-maximum" for doubt in notes):
        return None, notes
    above = [at for at, total in totals.items() if total > 100 and is_moodles_gradebook(book.roster)]
    book.put_points(place, totals | dict.fromkeys(above, 100))
    for at, mark in final.items():
        if for_grades is not None:
            book.table.put(at, for_grades, no_formula(mark.grade))
    for at in book.roster.students:  # a platform finds nobody by these cells
        for cell in (one for way in ("name", "first", "last", "group") for one in book.roster.columns[way]):
            if (value := cell_of(book.rows[at], cell)) not in ("-", no_formula(value)):
                book.table.put(at, cell, no_formula(value))
    listed = set(found.values())
    concerns = {
        "Moodle rejects a file with a total above 100, so the cell is capped at 100; marks.csv keeps the actual "
        "total": [
            found[at] for at in above],
        "no unique matching row, so the mark is not in the gradebook": [row for row in marks if row not in listed],
        "the mark is provisional, so the cell is unchanged": [
            row for at, row in found.items() if at not in final and cell_of(book.rows[at], place) not in ("", "-")],
        "failed by missing a required minimum, which the total in the gradebook does not show": [
            found[at] for at, mark in final.items() if mark.missed and for_grades is None
            and (mark.total or 0) >= (plan.pass_mark or 0)],
    }
    notes += [Doubt("upload", tuple(rows), f"{some(map(course.shown, rows))}: {words}.")
              for words, rows in concerns.items() if rows]
    others = [book.roster.called(at) for at in book.roster.students if at not in found]
    if others and "gradebook" in plan.section:
        notes.append(Doubt("outsider", (), f"{some(others)}: not in the class list, so they have no mark."))
    text = upload.text(book, found)
    return text, [*notes, *refused_by_moodle(text, book.roster, upload.comparisons)]


def record(plan: Plan, course: Class, marks: Marks) -> list[dict[str, Any]]:
    """What the next run compares its marks with."""
    def shown(mark: Mark) -> str:
        words = [written(mark.total, plan.decimals) or "no total", mark.grade, mark.result]
        return ", ".join(filter(None, words)) + " (provisional)" * (not mark.is_final)

    return [{"student": list(one), "mark": shown(marks[row]),
             "work": {work.name: _cell(score, 2) for work, score in marks[row].scores.items()}}
            for row, one in course.students.items()]


def changes(course: Class, now: list[dict[str, Any]], path: Path) -> list[str] | None:
    """A line for each student whose mark is not that of the `record` in a file; None if there is no such file."""
    try:
        last = {at: (Student(*map(str, one["student"])), str(one["mark"]), dict(one["work"]))
                for at, one in enumerate(json.loads(path.read_text("utf-8")))}
    except FileNotFoundError:
        return None
    except (OSError, ValueError, KeyError, TypeError, RecursionError):
        return [f"{path} is damaged, so any mark may have changed"]
    same = {key(one.called): row for row, one in course.students.items()}
    found = {at: same[key(one[0].called)] for at, one in last.items() if key(one[0].called) in same}
    taken = set(found.values())
    found |= {at: row for at, row in course.same({at: one[0] for at, one in last.items() if at not in found}).items()
              if row not in taken}
    before, lines = {row: last[at] for at, row in found.items()}, []
    for row, one in zip(course.students, now, strict=True):
        if row not in before:
            lines.append(f"{course.shown(row)}: new to the class, with {one['mark']}")
            continue
        _, mark, works = before[row]
        why = [f"{name}: {works.get(name, 'not listed')} -> {cell}" for name, cell in one["work"].items()
               if works.get(name) != cell]
        if mark != one["mark"] or why:
            lines.append(f"{course.shown(row)}: " + (f"{mark} before, {one['mark']} now" if mark != one["mark"]
                                                     else f"still {mark}") + f" [{some(why, 4)}]" * bool(why))
    return lines + [f"{one.called}: no longer in the class (previously {mark})"
                    for at, (one, mark, _) in last.items() if at not in found]
