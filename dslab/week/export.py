"""Finds a week's gradebook and marks, and runs `gradebook` with them."""

from __future__ import annotations

import argparse
import csv
import io
from pathlib import Path

from dslab.marks import cli as gradebook
from dslab.marks.export_record import Export
from dslab.marks.gradebook_column import Book
from dslab.marks.manual_marks import is_begun
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, Rows, read_bytes, read_rows, text_in
from dslab.marks.reports_folder import reports_folder
from dslab.outputs import is_same
from dslab.semester.people import Class
from dslab.semester.sources import WEEKLY_EXTENSIONS
from dslab.semester.weekly import Week, extension_rows
from dslab.week.trust import refuse_handed_in

FILLED = "gradebook.csv"
_STUDENTS = "export/students.csv"  # takes the place of a gradebook
_RULES = ("due", "late_penalty", "grace", "attempt", "struck", "rows_for")  # of `gradebook`, each with one value


def _saved_marks(reports: Path) -> list[Path]:
    """Return the files of marks that lie in a folder of reports."""
    files = [*sorted(reports.glob("marks-*.json")), *sorted(reports.glob("marks/[!.]*.json"))]
    return files + [sheet for sheet in sorted(reports.glob("by-hand*.csv")) if is_begun(read_rows(sheet))]


class WeeklyExport:
    """An export that is prepared before grading, so that a wrong file or rule is refused at once.

    Attributes:
        table: the gradebook to fill; None if there is none, or only a class list without headings.
    """

    def __init__(self, week: Week, options: argparse.Namespace) -> None:
        self.week, self.kept = week, Export(week.reports, afresh="all" in options.drop)
        saved = _saved_marks(week.reports)
        for path in saved:
            if any(rule in ("marks", path.name) or is_same(Path(rule), path) for rule in options.drop):
                raise GradebookError(f"{path} counts while it lies there: move it elsewhere, and run this again")
        marks = [*saved, *options.marks]
        self.table = options.gradebook or week.worksheet or self._earlier_table()
        refuse_handed_in(filter(None, [*week.files, self.table, *marks, *options.extensions]), options.hand_ins)
        if self.table and is_same(self.table, week.reports / FILLED):
            raise GradebookError(f"`week` writes {self.table}: give your platform's table under another name")
        self.roster: Roster | None = None
        if week.plan:
            course, top = Class(week.plan.section), week.plan.section
            self.table = self.table or top.path("gradebook") or (top.path("class") if course.book else None)
            columns = [column for column in zip(*course.people.rows, strict=True) if any(column[1:])]
            self.roster = Roster([list(row) for row in zip(*columns, strict=True)], 0)
        if self.table:
            self.roster = Book(text_in(read_bytes(self.table), str(self.table))[0], str(self.table)).roster
        self.extensions = extension_rows(week, self.roster) if self.roster else []
        has_penalty = options.late_penalty is not None or self.kept.rules.due
        if week.counted and (source := week.counted[1]).due and source.late_penalty is None and not has_penalty:
            raise source.section.error("`due` needs a `late_penalty`, in per cent for each day begun; add one")
        self.options = self._gradebook_options(options, marks)
        self.rules = gradebook.prepare_export(self.options).rules

    def _gradebook_options(self, given: argparse.Namespace, marks: list[Path]) -> argparse.Namespace:
        """Return the options for `gradebook`. The command line goes before the semester's file."""
        reports, column = self.week.reports, given.column or self.kept.last.get("column", self.week.column)
        table, filled = (self.table, FILLED) if self.table else (reports / _STUDENTS, "export/filled.csv")
        flags = [*self.week.flags, f"--column={column}", f"--out={reports / filled}"]
        options = gradebook.read_options([*flags, "--", str(reports), str(table)])
        for rule in _RULES:
            if (value := getattr(given, rule)) is not None:
                setattr(options, rule, value)
        if self.week.counted and any(kept["source"] == WEEKLY_EXTENSIONS for kept in self.kept.rules.extensions):
            options.drop.append(str(reports / WEEKLY_EXTENSIONS))  # it is written anew, if the file still has any
        options.drop += given.drop
        options.marks += marks
        options.extensions += given.extensions
        options.strike += given.strike
        return options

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

    def run(self) -> None:
        """Bring marks and lateness into the gradebook and the feedback. Raises GradebookError or OutputError."""
        if not (self.roster or self.rules.options() or self.kept.last or self.options.drop):
            return
        if self.extensions and self.rules.due:
            rows = [["student", "until", "extra days"], *self.extensions]
            self.options.extensions.append(self._write(WEEKLY_EXTENSIONS, rows))
        if not self.table:
            self._write(_STUDENTS, self.roster.rows if self.roster else read_rows(self.week.reports / "grades.csv"))
        gradebook.run(self.options)

    def _write(self, name: str, rows: Rows) -> Path:
        text = io.StringIO()
        csv.writer(text).writerows(rows)
        with reports_folder(self.week.reports, None) as out:
            return out.write(name, text.getvalue())
