"""Finds a week's gradebook and marks, and runs `gradebook` with them."""

from __future__ import annotations

import argparse
from pathlib import Path

from dslab.authoring.stale_results import check_assignment
from dslab.common.outputs import is_same
from dslab.marks import cli as gradebook
from dslab.marks.export_record import Export
from dslab.marks.gradebook_column import Book
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.holds.doubts import Doubt
from dslab.marks.holds.value import Held, mark_in
from dslab.marks.manual_marks import marks_files_in
from dslab.marks.platforms.roster import Roster, fit_of_headings
from dslab.marks.platforms.tables import GradebookError, csv_text, read_bytes, read_rows, text_in
from dslab.marks.reports import read_results
from dslab.marks.reports_folder import reports_folder
from dslab.semester.people import Class, roster_in
from dslab.semester.plan import Section
from dslab.semester.weekly import SemesterColumn, Week, semester_of
from dslab.week.trust import refuse_handed_in

FILLED = "gradebook.csv"
_STUDENTS = "export/students.csv"  # takes the place of a gradebook


class WeeklyExport:
    """An export that is prepared before grading, so that a wrong file or rule is refused at once.

    Attributes:
        table: the gradebook to fill; None if there is none, or only a class list without headings.
    """

    def __init__(self, week: Week, options: argparse.Namespace) -> None:
        self.week = week
        self.kept = Export(week.reports)
        worksheet = None if week.worksheet and self.kept.is_superseded(week.worksheet) else week.worksheet
        self.table = options.gradebook or worksheet or self._earlier_table()
        refuse_handed_in(filter(None, [*week.files, self.table, *marks_files_in(week.reports)]), options.hand_ins)
        # The lecturer may type an exam's answers and marks into one table, and pass that table as a hand-in.
        downloads = [path for path in options.hand_ins if path.is_dir() or path.suffix.lower() == ".zip"]
        refuse_handed_in(week.marks, downloads)
        if self.table and is_same(self.table, week.reports / FILLED):
            raise GradebookError(f"`week` overwrites {self.table}: save your platform's table under a different name")
        self.roster: Roster | None = None
        if week.plan:
            course, top = Class(week.plan.section), week.plan.section
            self.table = self.table or top.path("gradebook") or (top.path("class") if course.book else None)
            columns = [column for column in zip(*course.people.rows, strict=True) if any(column[1:])]
            self.roster = Roster([list(row) for row in zip(*columns, strict=True)], 0)
        if self.table:
            self.roster = Book(text_in(read_bytes(self.table), str(self.table))[0], str(self.table)).roster
        self.options = self._gradebook_options(options)
        self.rules = gradebook.prepare_export(self.options).rules

    def _gradebook_options(self, given: argparse.Namespace) -> argparse.Namespace:
        """Return the options for `gradebook`."""
        reports = self.week.reports
        column = self.week.named_column or given.column or self.kept.last.get("column", self.week.column)
        table, filled = (self.table, FILLED) if self.table else (reports / _STUDENTS, "export/filled.csv")
        options = argparse.Namespace(**vars(given))
        options.reports, options.gradebook, options.column, options.out = reports, table, column, reports / filled
        options.notes = ()
        if self.week.plan and self.week.counted:
            options.semester = SemesterColumn(self.week.plan, self.week.counted, check_assignment)
        else:
            options.semester = semester_of(reports, None, check_assignment) if "semester" in self.kept.last else None
        return options

    def _earlier_table(self) -> Path | None:
        """Return the platform's table of the last export, or its copy if the file is gone."""
        table = self.kept.last.get("gradebook")
        if not table or table["source"] == _STUDENTS:
            return None
        path = (self.week.reports / table["source"]).resolve()
        if self.week.plan and self._yields_to(self.week.plan.section, path):
            return None
        if not path.is_file():
            detail = f"{table['name']} is missing, so the saved copy was filled instead; pass one with --gradebook"
            self.week.notes.append(Doubt("rule", detail=detail))
        return path if path.is_file() else self.week.reports / table["copy"]

    def _yields_to(self, top: Section, earlier: Path) -> bool:
        """Tell whether the table that the semester file names now takes the place of the one that was filled last."""
        # An export of edition 2027.5 did not record which tables the file named.
        named_then = self.kept.last.get("named_tables", [top.text("class")])
        if any(is_same(earlier, top.folder / name) for name in named_then if name):
            return True
        if not top.text("gradebook") or top.text("gradebook") in named_then:
            return False
        copy = self.week.reports / self.kept.last["gradebook"]["copy"]
        book = roster_in(read_rows(copy, fit_of_headings))
        is_worksheet = bool(book and book.participants)
        return not is_worksheet

    def _has_holds(self) -> bool:
        """Tell whether the lecturer may want to decide a mark, for which an export must list the students."""
        hand_ins = read_results(self.week.reports)[1]
        if any("absent" in hand_in for hand_in in hand_ins):
            return True
        marks = map(mark_in, hand_ins)
        return any(KINDS[kind].question for mark in marks if isinstance(mark, Held) for kind in mark.reasons)

    def run(self) -> gradebook.Exported | None:
        """Bring marks and lateness into the gradebook and the feedback. Raises GradebookError or OutputError."""
        if not (self.roster or self.rules.marks or self.kept.last or self._has_holds()):
            return None
        if not self.table:
            rows = self.roster.rows if self.roster else read_rows(self.week.reports / "grades.csv")
            with reports_folder(self.week.reports, None) as out:
                out.write(_STUDENTS, csv_text(rows))
        self.options.notes = self.week.notes
        return gradebook.run(self.options)
