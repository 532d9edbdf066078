"""Finds a week's gradebook and marks, and runs `gradebook` with them."""

from __future__ import annotations

import argparse
import csv
import io
from contextlib import redirect_stdout
from pathlib import Path

from dslab.marks import cli as gradebook
from dslab.marks.export_record import Export
from dslab.marks.gradebook_column import Book
from dslab.marks.manual_marks import is_begun
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import Rows, read_bytes, read_rows, text_in
from dslab.marks.reports_folder import reports_folder
from dslab.outputs import is_same
from dslab.semester.people import Class
from dslab.semester.sources import WEEKLY_EXTENSIONS
from dslab.semester.weekly import Week, extension_rows
from dslab.week.trust import refuse_handed_in

FILLED = "gradebook.csv"
_CLOSING = ("report: ", "filled: ", "feedback to upload: ")  # `week` has its own last lines
_STUDENTS = "export/students.csv"  # takes the place of a gradebook


class WeeklyExport:
    """An export that is prepared before grading, so that a wrong file is refused at once.

    Attributes:
        table: the gradebook to fill; None if there is none, or only a class list without headings.
    """

    def __init__(self, week: Week, options: argparse.Namespace) -> None:
        self.week, self.kept = week, Export(week.reports)
        marks = [*sorted(week.reports.glob("marks-*.json")), *sorted(week.reports.glob("marks/[!.]*.json"))]
        marks += [sheet for sheet in sorted(week.reports.glob("by-hand*.csv")) if is_begun(read_rows(sheet))]
        marks += options.marks
        self.table = options.gradebook or week.worksheet or self._earlier_table()
        refuse_handed_in(filter(None, [*week.files, self.table, *marks, *options.extensions]), options.hand_ins)
        self.roster: Roster | None = None
        if week.plan:
            course, top = Class(week.plan.section), week.plan.section
            self.table = self.table or top.path("gradebook") or (top.path("class") if course.book else None)
            columns = [column for column in zip(*course.people.rows, strict=True) if any(column[1:])]
            self.roster = Roster([list(row) for row in zip(*columns, strict=True)], 0)
        if self.table:
            self.roster = Book(text_in(read_bytes(self.table), str(self.table))[0], str(self.table)).roster
        self.extensions = extension_rows(week, self.roster) if self.roster else []
        self.column = options.column or self.kept.last.get("column", week.column)
        has_penalty = options.late_penalty is not None or self.kept.rules.due
        if week.counted and (source := week.counted[1]).due and source.late_penalty is None and not has_penalty:
            raise source.section.error("`due` needs a `late_penalty`, in per cent for each day begun; add one")
        given = [("due", options.due), ("late-penalty", options.late_penalty)]
        given += [("marks", path) for path in marks] + [("extensions", path) for path in options.extensions]
        self.flags = week.flags + [f"--{name}={value}" for name, value in given if value is not None]

    def _earlier_table(self) -> Path | None:
        """Return the platform's table of the last export, or its copy if the file is gone."""
        table = self.kept.last.get("gradebook")
        if not table or table["source"] == _STUDENTS:
            return None
        path = (self.week.reports / table["source"]).resolve()
        if self.week.plan and is_same(path, self.week.plan.section.paths("class")[0]):
            return None
        self.week.notes.append(f"{table['name']} was filled, as last time; give a newer download with --gradebook")
        return path if path.is_file() else self.week.reports / table["copy"]

    def run(self) -> int:
        """Bring marks and lateness into the gradebook and the feedback. Return the status of `gradebook`."""
        if not (self.roster or self.flags or self.kept.last):
            return 0
        reports, flags = self.week.reports, [*self.flags, f"--column={self.column}"]
        if self.extensions:
            rows = [["student", "until", "extra days"], *self.extensions]
            flags.append(f"--extensions={self._write(WEEKLY_EXTENSIONS, rows)}")
        if self.week.counted and any(table["source"] == WEEKLY_EXTENSIONS for table in self.kept.rules.extensions):
            flags.append(f"--drop={reports / WEEKLY_EXTENSIONS}")
        table, filled = self.table, reports / FILLED
        if not table:
            table = self._write(_STUDENTS, self.roster.rows if self.roster else read_rows(reports / "grades.csv"))
            filled = reports / "export/filled.csv"
        with redirect_stdout(io.StringIO()) as printed:
            status = gradebook.main([*flags, f"--out={filled}", "--", str(reports), str(table)])
        print(*(line for line in printed.getvalue().splitlines() if not line.startswith(_CLOSING)), sep="\n")
        return status

    def _write(self, name: str, rows: Rows) -> Path:
        text = io.StringIO()
        csv.writer(text).writerows(rows)
        with reports_folder(self.week.reports, None) as out:
            return out.write(name, text.getvalue())
