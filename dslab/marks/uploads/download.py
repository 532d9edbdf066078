"""Reads the marks in a platform's tables, and says what the newest ones show. Nothing here depends on earlier runs."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from dslab.marks.platforms.columns import platform_of
from dslab.marks.platforms.headings import cell_of, is_excused, key, number_of
from dslab.marks.platforms.roster import Roster
from dslab.marks.text import points_text

EXCUSED = "EX"
_NO_MARK = ("-", "n/a", "needs grading", "needs marking", "in progress")


def mark_in(cell: str) -> str:
    """Return a cell's mark in one spelling: a number, EXCUSED, other text, or "" for none."""
    if not cell or key(cell) in _NO_MARK:
        return ""
    if (number := number_of(cell)) is not None:
        return points_text(number)
    return EXCUSED if is_excused(cell) else " ".join(cell.split())


def is_same_mark(shown: str, ours: str, decimals: int = 2) -> bool:
    """Tell whether a platform that rounds to so many decimals may show our mark in this way."""
    if shown == ours or not (shown and ours):
        return shown == ours
    left, right = number_of(shown), number_of(ours)
    return left is not None and right is not None and abs(left - right) <= 0.500001 / 10**decimals


class Download(NamedTuple):
    """A table from the platform. `rows` maps its rows to those of the class, and `place` is the marks' column."""

    path: Path
    book: Roster
    rows: Mapping[int, int]
    place: int | None

    def marks(self, place: int) -> dict[int, str]:
        """Return the marks by the table's rows. A locked row has none, since its student may see another grade."""
        book = self.book
        return {row: mark_in(cell_of(book.rows[row], place)) for row in self.rows if not book.worksheet.is_locked(row)}


class Shown(NamedTuple):
    """A cell of a download."""

    mark: str
    file: str
    decimals: int


class Newest:
    """The cells of the newest gradebook and of Moodle's newest worksheet, by row of the class.

    Attributes:
        latest: each cell as the very last download has it.
        locked: the worksheet's locked rows, unless a later gradebook shows them.
        unassigned: the rows that Canvas shows as N/A, as it does for work that is assigned only to others.
        saved: the file time of the newest gradebook that has the column.
    """

    def __init__(self) -> None:
        self.gradebook: dict[int, Shown] = {}
        self.worksheet: dict[int, Shown] = {}
        self.latest: dict[int, Shown] = {}
        self.locked: set[int] = set()
        self.unassigned: set[int] = set()
        self.saved = 0.0

    def take_in(self, download: Download, marks: Mapping[int, str]) -> None:
        """Take in a download that is newer than all before it."""
        name, decimals = download.path.name, download.book.worksheet.decimals
        cells = {download.rows[row]: Shown(mark, name, decimals) for row, mark in marks.items()}
        if not (platform := platform_of(download.book)):
            return
        self.latest |= cells
        if platform == "canvas" and (place := download.place) is not None:
            self.unassigned -= cells.keys()
            self.unassigned |= {download.rows[row] for row in marks if cell_of(download.book.rows[row], place) == "N/A"}
        if platform == "worksheet":
            listed = set(download.rows.values())  # it may be one group's, and says nothing of the others
            self.worksheet = {row: cell for row, cell in self.worksheet.items() if row not in listed} | cells
            self.locked = (self.locked | listed) - cells.keys()
        else:
            self.gradebook |= cells
            self.saved = download.path.stat().st_mtime
            self.locked -= cells.keys()
            # An empty cell replaces nothing, because Moodle's gradebook lacks the grades that are not released.
            replaced = {row for row, cell in cells.items() if cell.mark}
            self.worksheet = {row: cell for row, cell in self.worksheet.items() if row not in replaced}

    def filled(self, row: int) -> list[Shown]:
        """Return the cells that a final mark must agree with. A worksheet never hides the gradebook's."""
        return [cell for cell in (self.gradebook.get(row), self.worksheet.get(row)) if cell and cell.mark]

    def contradicts(self, row: int, mark: str) -> bool:
        """Tell whether the last download has something else in a cell."""
        cell = self.latest.get(row)
        return cell is not None and not is_same_mark(cell.mark, mark, cell.decimals)
