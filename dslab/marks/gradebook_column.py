"""Fills one column of a platform's gradebook.

A platform takes back only what it gave out, so every other cell, its quotes, the order of rows, the encoding and the
ends of lines stay as they are, until `for_upload` leaves out what an import must not touch.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Mapping

from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.columns import column_of, doubts, is_calculated, new_column, platform_of
from dslab.marks.platforms.headings import cell_of, column_name, is_excused, key, kind_of, number_of
from dslab.marks.platforms.roster import Roster, fit_of_headings, heading_row
from dslab.marks.platforms.tables import GradebookError, Rows, no_formula, table_of
from dslab.marks.platforms.upload_file import upload_text
from dslab.marks.steps.row_doubts import row_doubts
from dslab.marks.text import points_text, some, visible


class Book:
    """A gradebook that is being filled.

    Attributes:
        rows: its cells as they were exported.
        heading: the row with the headings.

    Raises:
        GradebookError: the text is no table, or no column of it says who somebody is.
    """

    def __init__(self, csv_text: str, name: str = "the gradebook") -> None:
        if not csv_text.strip("\ufeff\r\n\t ,;"):
            raise GradebookError("the gradebook is empty: export it from the learning platform again")
        self.name, self.table = name, table_of(csv_text, fit_of_headings, name)
        self.rows = rows = self.table.rows
        if (heading := heading_row(rows)) is None:
            listed = ", ".join(visible(cell, 40) for cell in rows[0][:8])
            raise GradebookError(
                f"no gradebook column identifies the students ({listed}): it needs a row of headings, and either "
                "e-mail addresses or a column named student_id, ID number, Username or Name"
            )
        self.heading, self.roster = heading, Roster(rows, heading)

    def place_of(self, column: str) -> int | None:
        """Where a column is; None if there is none.

        Raises:
            GradebookError: several have this name, or it says who somebody is.
        """
        place = column_of(self.rows[self.heading], column)
        if any(place in places for way, places in self.roster.columns.items() if way != "other"):
            shown = visible(column, 80)
            raise GradebookError(f'the column "{shown}" identifies the students: specify the column for the points')
        return place

    def place_to_fill(self, column: str) -> int | None:
        """As `place_of`, but a worksheet's grades go by any name."""
        if not column.strip():
            raise GradebookError("the column name is empty: specify the name used on the learning platform")
        place = self.place_of(column)
        return self.roster.worksheet.grade if place is None else place

    def excused(self, place: int | None) -> list[int]:
        """The rows that say so in a column."""
        return [row for row in self.roster.students if place is not None and is_excused(cell_of(self.rows[row], place))]

    def add_column(self, column: str) -> tuple[int, Doubt]:
        """Returns its place, and a sentence that says that it was added."""
        rows, heading = self.rows, self.heading
        place, written, said = new_column(rows[heading], max(map(len, rows[heading:])), column)
        for row in range(heading, len(rows)):
            if any(rows[row]):
                self.table.put(row, place, no_formula(visible(written, 200)) if row == heading else "", new=True)
        return place, _on_column(said)

    def doubts(self, place: int, column: str, points: Mapping[int, float], most: float | None,
               is_compared: bool = False) -> list[Doubt]:
        """Sentences on why a column may not be the one for these points, which are given by row."""
        below = {} if is_compared else {row - self.heading: one for row, one in points.items()}
        notes = doubts(self.rows[self.heading:], place, column, below, most, self.roster.worksheet.most)
        return notes + (self.ignored(place) or self._skipped(place, points))

    def ignored(self, place: int) -> list[Doubt]:
        """A sentence if the platform's import takes nothing from a column."""
        headings, grade = self.rows[self.heading], self.roster.worksheet.grade
        if grade is not None and place != grade:
            return [_on_column(f"Moodle does not import grades from the column {column_name(headings, place)} of a "
                               f"worksheet; fill {column_name(headings, grade)}, or an export of the course "
                               "gradebook.")]
        if is_calculated(self.rows[self.heading:], place):
            return [_on_column(f"the platform ignores the column {column_name(headings, place)} on import, because it "
                               "calculates that column itself; use a different column.")]
        return []

    def _skipped(self, place: int, points: Mapping[int, float]) -> list[Doubt]:
        """Names every row whose points the platform will not take as they are."""
        limit = re.search(r"maxpoints:(\d+(\.\d+)?)", key(self.rows[self.heading][place]))
        students = defaultdict(list)
        for row, given in sorted(points.items()):
            reason = self.roster.worksheet.refusal(row, given)
            if cell_of(self.rows[row], place) == "N/A" and "section" in self.roster.headings:
                reason = ("Canvas will skip the row of any student to whom the work is not assigned; assign it in "
                          "Canvas")
            elif limit and given > float(limit[1]):
                reason = f'Brightspace will cap these points at {limit[1]}, unless you set the item to "Can Exceed"'
            if reason:
                students[reason].append(f"{visible(self.roster.called(row), 120)} (mark: {points_text(given)})")
        return [Doubt("upload", (), f"{', '.join(names)}: {reason}.") for reason, names in students.items()]

    def spreadsheet_damage(self) -> list[Doubt]:
        """A sentence if a worksheet has lost Moodle's commas, or letters of its names."""
        has_lost_letters = any("?" in self.roster.label(row) for row in self.roster.participants)
        if self.roster.worksheet.grade is not None and (self.table.delimiter != "," or has_lost_letters):
            return [_on_column(f"{self.name}: a spreadsheet program seems to have changed its delimiter or encoding, "
                               "so names may not match, and Moodle may reject it; download the worksheet again and use "
                               "it unchanged.")]
        return []

    def unread_decisions(self) -> list[Doubt]:
        """Sentences on columns of extensions or excuses that somebody has added to the gradebook."""
        headings, options = self.rows[self.heading], {"until": "extensions", "days": "extensions", "excused": "marks"}
        return [_on_column(f"the gradebook's column {column_name(headings, at)} does not affect any mark; if it "
                           f"should, put it in a table, and name that under `{options[kind]}`.")
                for at, kind in enumerate(map(kind_of, headings))
                if kind in options and any(cell_of(self.rows[row], at) for row in self.roster.students)]

    def put_points(self, place: int, points: Mapping[int, float]) -> None:
        """Writes points by row, with the gradebook's own decimal sign.

        Raises:
            GradebookError: one of these rows has more cells than there are headings.
        """
        headings = self.rows[self.heading]
        if long := [str(row + 1) for row in points if any(self.rows[row][len(headings):])]:
            raise GradebookError(f"{self.name}: row {some(long)} has more cells than there are headings, so "
                                 f"{column_name(headings, place)} may point to the wrong cell in that row; export it "
                                 "again")
        comma = self.table.delimiter != "," and _decimal_comma(self.rows)
        for row, one in points.items():
            self.table.put(row, place, points_text(one).replace(".", "," if comma else "."))

    def put_marks(self, place: int, marks: Mapping[int, str]) -> None:
        """Writes points, other text or nothing by row. A worksheet takes no text."""
        points = {row: number for row, mark in marks.items() if (number := number_of(mark)) is not None}
        self.put_points(place, points)
        for row in marks.keys() - points.keys():
            if key(cell_of(self.rows[row], place)) != key(marks[row]) and not (
                    is_excused(marks[row]) and is_excused(cell_of(self.rows[row], place))):
                self.table.put(row, place, "" if self.roster.participants else no_formula(marks[row]))

    def for_upload(self, rows: Collection[int], places: Collection[int]) -> str:
        """The text whose import changes only these rows and columns. A table of no known platform stays whole."""
        return upload_text(self.table, self.roster, rows, places) if platform_of(self.roster) else self.table.text


def fill(book: Book, column: str, settled: Settled, uploaded: Collection[int] | None = None) -> int:
    """Writes the points, and returns their column. `uploaded` are the rows to upload, if the cells were compared."""
    place, roster, name = book.place_to_fill(column), book.roster, book.name
    worksheet, excused = roster.worksheet, book.excused(place)
    read = {worksheet.status: "status", worksheet.limit: "most", worksheet.changeable: "lock", place: "filled"}
    if settled.rules.deadline:
        read |= {roster.time_column(): "time", worksheet.due: "due"}
    settled.lines[:0] = roster.how_read(name, {at: kind for at, kind in read.items() if at is not None})
    settled.doubts.extend([*row_doubts(settled), *book.spreadsheet_damage(), *book.unread_decisions()])
    points = _capped(settled, worksheet.most) if place == worksheet.grade else settled.points
    if place is None:
        place, said = book.add_column(column)
        settled.doubts.extend([said, *Book(book.table.text, name).ignored(place)])
    else:
        sent = {row: given for row, given in points.items() if uploaded is None or row in uploaded}
        settled.doubts.extend(book.doubts(place, column, sent, settled.most, is_compared=uploaded is not None))
    entered = sorted(settled.excused - set(excused))
    book.put_points(place, dict.fromkeys(entered, 0) | points)
    for row in entered:
        book.table.put(row, place, "" if roster.participants else "EX")
    if entered:
        how = ("Moodle's worksheet cannot express this, so the cell is empty; exclude the grade in Moodle's gradebook"
               if roster.participants else "the cell says EX, which Canvas accepts; on other platforms, enter it by "
                                           "hand (Moodle rejects the whole file until you delete that row)")
        students = some(map(settled.matching.student, entered))
        settled.doubts.raise_doubt("excused", entered, f"{students}: excused; {how}.")
    for row in entered if roster.participants else ():
        if (shown := number_of(cell_of(book.rows[row], place))) is not None:
            student = visible(roster.display_name(row), 120)
            settled.doubts.raise_doubt("excused", [row], f"{student}: excused, but Moodle still shows {shown:g}.")
    return place


def _capped(settled: Settled, most: float | None) -> dict[int, int | float]:
    """Cuts a bonus off at Moodle's maximum. A maximum below the assignment's is a wrong setting, and cuts nothing."""
    points = settled.points
    if most and settled.most and most >= settled.most:
        for row in sorted(row for row in points if points[row] > most):
            settled.doubts.raise_doubt("above-maximum", [row], f"{settled.matching.student(row)}: Moodle skips a grade "
                                       f"above its maximum, so the cell contains {most:g}; the feedback and the final "
                                       f"marks keep {points[row]:g}.")
            points[row] = most
    return points


def _on_column(detail: str) -> Doubt:
    return Doubt("column", (), detail)


def _decimal_comma(rows: Rows) -> bool:
    signs = {found[1] for row in rows for cell in row if (found := re.fullmatch(r"\d+([.,])\d+", cell))}
    return signs == {","}
