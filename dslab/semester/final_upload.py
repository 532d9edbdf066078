"""Keeps the upload of the final marks from undoing totals and grades that were typed on the platform."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from dslab.marks.conversion.records import cells_from_last_run
from dslab.marks.gradebook_column import Book
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.platforms.columns import is_moodles_gradebook
from dslab.marks.uploads.comparison import ACCEPTED, Comparison, Rulings
from dslab.marks.uploads.download import Download, mark_in
from dslab.marks.uploads.record import RECORD, Cell, Uploads
from dslab.semester.deciders import LAST_RUN
from dslab.semester.people import Class
from dslab.semester.plan import Decision, Plan
from dslab.semester.platform import read_rulings
from dslab.semester.sources import exact
from dslab.semester.totals import Mark, mark_of, written

RECORDS = (RECORD, "export/platform-grades.json")  # of the totals, and of the grades


class FinalUpload:
    """The final marks' columns on the platform. `comparisons` has each by its place, the totals first."""

    def __init__(self, plan: Plan, course: Class, folder: Path) -> None:
        self.plan, self.course, self.folder = plan, course, folder
        self.comparisons: dict[int, Comparison] = {}

    def compare(self, download: Download, for_grades: int | None, marks: dict[int, Mark]) -> list[Doubt]:
        """Change `marks` where a typed total is accepted or waits for a decision, and return the differences."""
        plan = self.plan
        rulings = read_rulings(plan.section, self.course, self.course.people, "At the top of the semester file")
        totals = self._open(download, rulings)
        grades = None
        overruled = dict(rulings.overrule)
        if for_grades is not None:
            on_grades = Rulings(overrule=overruled, where=rulings.where, is_for_grades=True)
            grades = self._open(download._replace(place=for_grades), on_grades)
        doubts = Doubts()
        is_capped = is_moodles_gradebook(download.book)  # one total above 100 ends its whole import
        for row, mark in marks.items():
            if not mark.is_final or mark.total is None:
                continue
            total = min(mark.total, exact(100)) if is_capped else mark.total
            totals.compare(row, mark_in(written(total, plan.decimals)), 100)
            if row in totals.accepted:
                change = Decision("percent", plan.section, [], exact(totals.accepted[row]) - mark.total, ACCEPTED)
                marks[row] = mark = mark_of(plan, mark.scores, [*mark.bonuses, change])
            difference = totals.unsettled.get(row)
            if grades and not difference:
                if overruled.get(row) == totals.uploads.cells[row].shown:  # the grade goes with its total
                    overruled[row] = grades.uploads.cells[row].shown
                grades.compare(row, mark_in(mark.grade), None)
                difference = grades.unsettled.get(row)
            if difference:
                doubts.raise_doubt("platform", [row], difference)
        doubts.extend(totals.outdated)
        for row in filter(doubts.holding, marks):
            totals.to_upload.pop(row, None)
            if grades:
                grades.to_upload.pop(row, None)
            marks[row] = replace(marks[row], is_final=False, passed=None, grade="")
        return [*doubts, *totals.not_uploaded()]

    def _open(self, download: Download, rulings: Rulings) -> Comparison:
        count = len(self.comparisons)
        uploads = Uploads(self.folder, self.course.people, LAST_RUN, RECORDS[count])
        if uploads.is_new:
            with suppress(OSError, ValueError, LookupError, TypeError, AttributeError, RecursionError):
                uploads.restore([Cell(**cell) for cell in cells_from_last_run(self.folder / LAST_RUN, count)])
        uploads.read([], download)
        assert download.place is not None
        self.comparisons[download.place] = comparison = Comparison(uploads, rulings)
        return comparison

    def text(self, book: Book, rows: Mapping[int, int]) -> str:
        """Return a filled book as the file to upload."""
        due = {at for place, comparison in self.comparisons.items() for at in comparison.export(book, rows, place)}
        return book.for_upload(due, self.comparisons)
