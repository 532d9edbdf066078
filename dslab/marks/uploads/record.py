"""Remembers what went to one column of a platform and what came back, to tell typed marks from uploaded ones.

No platform reports an upload. So an exported mark is pending until a download shows it, and a cell that changes to
anything else was typed. The record is saved before the file to upload, so a kill never makes our mark look typed.
It can be mistaken, so it may spare a question about an upload, but a final mark must also agree with download.py.
"""

from __future__ import annotations

import hashlib
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from dslab.common.outputs import Output, is_same
from dslab.marks.conversion.records import upgraded_uploads, uploads_from_export
from dslab.marks.export_record import FILE, Export
from dslab.marks.platforms.columns import maximum_of, platform_of
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, read_bytes
from dslab.marks.uploads.download import EXCUSED, Download, Newest, is_same_mark

RECORD = "export/platform.json"
ACCEPTED = "This is the mark that was entered on the learning platform. No bonus or deduction changes it."
_ID, _LOGIN, _MAIL, _NAME = range(4)
_FOUND_BY = (
    (_MAIL, ["mail", "login"]),
    (_LOGIN, ["login", "mail", "mailbox"]),
    (_ID, ["id", "login", "mail", "mailbox", "name"]),
    (_NAME, ["name", "login", "mail"]),
)


class DamagedRecordError(GradebookError):
    """The record cannot be read, so an upload could undo typed marks."""


def is_other_worksheet(book: Roster, hand_ins: Sequence[dict[str, Any]]) -> bool:
    """Tell whether a worksheet has the students of Moodle's hand-ins, but all of them under other numbers."""
    if not book.participants:
        return False
    sources, has_students = origins(hand_ins), False
    for hand_in in hand_ins:
        if (origin := sources[hand_in["name"]]).platform == "moodle":
            if book.match(hand_in, origin).rows:
                return False
            has_students |= bool(book.find(origin.names, ["words"]))
    return has_students


@dataclass
class Cell:
    """What is known of one student's cell.

    Attributes:
        student: as `Roster.person` gives it.
        shown: its mark in the newest download.
        is_typed: that mark did not come from an upload.
        pending: exported marks that no download has shown yet, the oldest first.
        graded_at: Moodle's time of that mark, in ISO form.
        hand_in: the name of the one that last had points for it.
        ours: our mark when the platform's was accepted in its place, or else our latest; "" if it is not known.
        is_early: the typed mark came before our first upload to this cell, or it is a 0 that may have.
        is_doubtful: only a download that equals an earlier one has shown the typed mark.
    """

    student: list[str]
    shown: str = ""
    is_typed: bool = False
    pending: list[str] = field(default_factory=list)
    graded_at: str = ""
    hand_in: str = ""
    ours: str = ""
    is_early: bool = False
    is_doubtful: bool = False

    @property
    def expected(self) -> str:
        """The mark after the last export is uploaded."""
        return self.pending[-1] if self.pending else self.shown

    def observe(self, mark: str, decimals: int, follows_export: bool) -> None:
        """Take in the mark of a newer download."""
        is_unchanged = is_same_mark(mark, self.shown, decimals)
        matches = [at for at, exported in enumerate(self.pending) if is_same_mark(mark, exported, decimals)]
        if matches and (not is_unchanged or (follows_export and self.pending[matches[-1]] == mark)):
            # Rounding can hide which export it is, so the later ones stay pending.
            first = self.pending[matches[0]]
            at = max(at for at in matches if self.pending[at] == first) if follows_export else matches[0]
            self.shown, self.is_typed, self.pending = first, False, self.pending[at + 1 :]
        elif mark and not is_unchanged:
            if self.is_typed and not self.pending:  # somebody has decided anew
                self.ours = ""
            # A pending export may not be uploaded yet, and the platform enters its 0 for missing work at any time.
            is_first = not self.shown or (self.is_typed and self.is_early)
            self.is_early = is_first and (mark == "0" or not self.pending)
            self.shown, self.is_typed, self.pending = mark, True, []
        elif not is_unchanged:  # an emptied cell is no mark, so ours is due again
            self.pending = self.pending if self.is_typed else [self.shown, *self.pending]
            self.shown, self.is_typed = "", False


class _Age(NamedTuple):
    """The signs that a download is not new.

    Attributes:
        is_older: by its date, than one that was read before.
        is_unchanged: since it was last read under this name.
        is_repeat: it equals an earlier download.
        is_blank: its column is empty.
    """

    is_older: bool
    is_unchanged: bool
    is_repeat: bool
    is_blank: bool

    def is_stale(self, cell: Cell, mark: str) -> bool:
        """Tell whether a mark may be out of date. An old file gets a new date when it is copied."""
        if self.is_older or self.is_unchanged:
            return True
        if cell.is_typed:  # it stays, and the comparison asks if this download contradicts it
            return self.is_repeat or self.is_blank
        return self.is_repeat and not mark


class Uploads:
    """The record of one column in a folder of outputs.

    Args:
        receipt: a file of the folder that every export writes.

    Attributes:
        cells: by row of the roster.
        platform: of the table that was filled, as `platform_of` gives it; None if no platform has these marks.
        most: the column's maximum on the platform, if a download states it.
        downloaded, exported: the file times of the newest download and of the last export.
        is_new: nothing is known of earlier exports.
        is_foreign: the download is another assignment's, and must not be remembered.
        newest: what the downloads of this run show.
        accepted_before: by row, the points that the last export took from the platform, on our scale.
        has_news: something was learnt about a cell that a later run cannot find out.

    Raises:
        DamagedRecordError: the record is damaged.
    """

    def __init__(self, folder: Path, roster: Roster, receipt: str, record: str = RECORD) -> None:
        self.roster, self.record, self.is_new = roster, record, True
        self.cells = {row: Cell(roster.person(row)) for row in roster.students}
        self.platform: str | None = ""
        self.most: float | None = None
        self.downloaded, self.is_foreign, self.has_news, self._heading = 0.0, False, False, ""
        self.exported = (folder / receipt).stat().st_mtime if (folder / receipt).is_file() else 0.0
        self._read: list[list[str]] = []  # the name and digest of each download; an upload has no name
        self.newest = Newest()
        self.accepted_before: dict[int, float] = {}
        self._unlisted: list[Cell] = []  # they may be back in the next download
        try:
            self._load(upgraded_uploads(json.loads((folder / record).read_text("utf-8"))))
        except (FileNotFoundError, NotADirectoryError):
            pass
        except (OSError, ValueError, KeyError, TypeError, AttributeError, RecursionError):
            raise DamagedRecordError(
                f"{folder / record}: the file is damaged; restore your backup, or delete the file and download the "
                "platform's table again"
            ) from None

    def _load(self, record: dict[str, Any]) -> None:
        self.most, self.downloaded = record["most"] and float(record["most"]), float(record["downloaded"])
        self.platform, self._heading = record["platform"], str(record["heading"])
        self._read = [[str(name), digest] for name, digest in record["read"]]
        cells = [Cell(**cell) for cell in record["cells"]]
        for cell in cells:
            "".join([*cell.student, cell.shown, *cell.pending, cell.graded_at, cell.hand_in, cell.ours])  # all is text
        self.restore(cells)

    def restore(self, cells: list[Cell]) -> None:
        """Give stored cells to their students, even after a change of name or address."""
        free = {row: cell.student for row, cell in self.cells.items()}
        for part, ways in _FOUND_BY:
            left = []
            for cell in cells:
                rows = self.roster.find(filter(None, cell.student[part : part + 1]), ways)
                student = free.get(rows[0]) if len(rows) == 1 else None
                if student and not (part == _NAME and any(student[at] and cell.student[at] for at in (_MAIL, _LOGIN))):
                    cell.student, self.cells[rows[0]] = free.pop(rows[0]), cell
                else:
                    left.append(cell)
            cells = left
        self._unlisted, self.is_new = cells, False

    def read(self, downloads: Iterable[Download], filling: Download | None = None) -> None:
        """Take in downloads in the order of their dates. `filling` is the one from which an upload is being made."""
        if self.is_foreign:
            return
        if filling:
            book, place = filling.book, filling.place
            heading = "" if place is None else book.written[place]
            if self._heading and self._heading != heading and self._heading in book.written:  # another column
                self.cells = {row: Cell(cell.student) for row, cell in self.cells.items()}
                self._read, self.downloaded, self.is_new = [], 0.0, True
            self.platform, self._heading = None if "raw_score" in book.headings else platform_of(book), heading
            downloads = [*(other for other in downloads if not is_same(other.path, filling.path)), filling]
        for download in sorted(downloads, key=lambda download: download.path.stat().st_mtime):
            self._take_in(download)
            if self._has_no_typed_marks(download):
                for cell in self.cells.values():
                    cell.is_typed = cell.shown == EXCUSED

    def _has_no_typed_marks(self, download: Download) -> bool:
        """Tell whether the download is dslab's own `grades.csv`, or a new column that a template filled with zeros."""
        if platform_of(download.book):
            return False
        has_only_zeros = all(cell.shown in ("", "0", EXCUSED) for cell in self.cells.values())
        return self.platform is None or (self.is_new and has_only_zeros)

    def _take_in(self, download: Download) -> None:
        """Take in one download. Its cells change the record only if they are news."""
        path, book, _, place = download
        digest, saved = hashlib.sha256(read_bytes(path)).hexdigest(), path.stat().st_mtime
        if place is None or (["", digest] in self._read and (path.parent / f".{path.name}.dslab").exists()):
            return  # our own file proves no upload
        marks = download.marks(place)
        is_copy = path.name.startswith(digest[:12])  # an export's copy, with that export's date
        if not (is_copy and self.newest.latest):
            self.newest.take_in(download, marks)
        age = _Age(
            is_older=is_copy or saved < self.downloaded <= time.time(),
            is_unchanged=dict(self._read).get(path.name) == digest,
            is_repeat=any(name and digest == known for name, known in self._read),
            is_blank=not any(marks.values()),
        )
        for row, mark in marks.items():
            self._observe(download, row, mark, age, saved > self.exported)
        if not age.is_unchanged:
            self._read.append([path.name, digest])
        if not age.is_older:
            self.downloaded, self.most = saved, maximum_of(book, place) or self.most

    def _observe(self, download: Download, row: int, mark: str, age: _Age, follows_export: bool) -> None:
        book, cell = download.book, self.cells[download.rows[row]]
        if book.participants:
            cell.student[_ID] = book.person(row)[_ID]
        graded_at = book.worksheet.graded_at(row) if mark and not age.is_unchanged else ""
        is_dated = bool(graded_at and cell.graded_at and graded_at != cell.graded_at)
        is_stale = graded_at < cell.graded_at if is_dated else age.is_stale(cell, mark)
        if is_stale and (cell.shown or cell.pending):
            return
        before = cell.shown
        cell.observe(mark, book.worksheet.decimals, follows_export)
        cell.graded_at, cell.is_doubtful = graded_at or cell.graded_at, age.is_repeat and not is_dated
        self.has_news |= cell.shown != before

    def export(self, marks: Mapping[int, str]) -> None:
        """Note the marks of a file to upload, by row."""
        for row, mark in marks.items():
            if self.cells[row].expected != mark:
                self.cells[row].pending.append(mark)

    def save(self, out: Output, upload: bytes | None = None) -> None:
        """Write the record, before the file to upload."""
        if upload and (ours := ["", hashlib.sha256(upload).hexdigest()]) not in self._read:
            self._read.append(ours)
        cells = [vars(cell) for cell in (*self.cells.values(), *self._unlisted) if cell != Cell(cell.student)]
        record = {"platform": self.platform, "heading": self._heading, "most": self.most, "downloaded": self.downloaded}
        if not self.is_foreign:
            out.write(self.record, json.dumps(record | {"read": self._read, "cells": cells}) + "\n")


def uploads_of(export: Export, roster: Roster) -> Uploads:
    """Return the record of a folder of reports."""
    uploads = Uploads(export.folder, roster, FILE)
    if uploads.is_new and export.last:
        uploads.platform, cells = uploads_from_export(export.folder, export.last)
        uploads.restore([Cell(**cell) for cell in cells])
    for student in export.last.get("students", ()):
        if ACCEPTED in student.get("remarks", ()):
            rows = roster.find(filter(None, (student[part] for part in ("mail", "login", "id", "name"))))
            uploads.accepted_before |= dict.fromkeys(rows, student["points"])
    return uploads
