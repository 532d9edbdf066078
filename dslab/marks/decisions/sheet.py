"""Reads and writes decisions.csv, and the record that goes with it. A row that somebody has written into is kept."""

from __future__ import annotations

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from dslab.common.outputs import make_folder, replace_file
from dslab.marks.platforms.headings import cell_of, key
from dslab.marks.platforms.tables import GradebookError, Rows, csv_text, read_bytes, rows_in, split_line

FILE = "decisions.csv"
RECORD = "export/decisions.json"  # in a folder of reports or of final marks
COLUMNS = ("work", "student", "question", "decision", "remark", "evidence", "reason", "facts")
_NEEDED = ("student", "question", "decision")
_OURS = set(COLUMNS) - {"decision", "remark"}
_SCHEMA = 1
_PRIVATE = 0o600


@dataclass(eq=False)
class Row:
    """The cells of one row by their headings. `where` is how a message about it begins."""

    cells: dict[str, str]
    where: str = ""

    def __getitem__(self, column: str) -> str:
        return self.cells.get(column, "")

    @property
    def is_untouched(self) -> bool:
        """Whether dslab wrote all that is in it."""
        return bool(self["facts"]) and not any(cell for column, cell in self.cells.items() if column not in _OURS)


class Sheet:
    """One file of decisions, which need not exist yet.

    Attributes:
        record: by work, what dslab has noted about its adjustments.
        has_record: there is a stored one. Otherwise, any marks are those of an earlier edition.

    Raises:
        GradebookError: one of the two files cannot be read.
    """

    def __init__(self, path: Path, record: Path | None) -> None:
        self.path = path
        self._record_path = record
        self._is_in_reports = record == path.parent / RECORD
        self._data = read_bytes(path) if path.exists() else b""
        self._headings, self.rows = self._parse()
        self._as_read = self._text()
        self.has_record = bool(record and record.exists())
        self.record: dict[str, Any] = _read_record(record) if record and self.has_record else {}

    def _parse(self) -> tuple[dict[str, str], list[Row]]:
        """Return each column's heading as it is written, and the rows."""
        table = rows_in(self._data, str(self.path), _fit)
        if _is_in_one_column(table):
            table = _in_columns(table)
        numbered = [(number, cells) for number, cells in enumerate(table, 1) if any(cells)] or [(1, list(COLUMNS))]
        width = max(len(cells) for _, cells in numbered)
        _, first_row = numbered[0]
        written = [cell_of(first_row, place) for place in range(width)]
        # The lecturer's own columns are known by their places, because their headings may be empty or the same.
        columns = [key(text) if key(text) in COLUMNS else str(place) for place, text in enumerate(written)]
        for name in COLUMNS:
            if columns.count(name) > 1 or (name in _NEEDED and name not in columns):
                raise GradebookError(f'{self.path}: its first row must have the heading "{name}" exactly once')
        rows = [
            Row(dict(zip(columns, cells, strict=False)), f"{self.path}, row {number}") for number, cells in numbered[1:]
        ]
        missing = {name: name for name in COLUMNS if name not in columns}
        return dict(zip(columns, written, strict=True)) | missing, rows

    def _text(self) -> str:
        return csv_text([self._headings.values(), *([row[name] for name in self._headings] for row in self.rows)])

    def rows_for(self, work: str) -> list[Row]:
        """Return the rows about one piece of work. Without a name, it is the only one in this file."""
        return [row for row in self.rows if not work or key(row["work"]) in ("", key(work))]

    @property
    def has_open_rows(self) -> bool:
        """Whether a row waits for the lecturer."""
        return any(not row["decision"] for row in self.rows)

    def save(self) -> str:
        """Write both files. Return "", or a sentence if that cannot be done."""
        try:
            text = self._text()
            # Reports always have the file, so that the lecturer can add a row.
            if text != self._as_read or (self._is_in_reports and not self.path.exists()):
                if self.path.exists() and read_bytes(self.path) != self._data:
                    return f"{self.path} was changed while this command ran; run it again."
                replace_file(self.path, "\ufeff" + text, mode=_PRIVATE)  # Excel recognises UTF-8 only by this mark
            if self._record_path:
                write_record(self._record_path, self.record)
        except OSError as error:
            return f"{self.path} is not up to date ({error.strerror}); close it, and run this command again."
        return ""


def sheet_in(reports: Path) -> Sheet:
    """Return the sheet of a folder of reports."""
    return Sheet(reports / FILE, reports / RECORD)


def begin_record(reports: Path) -> None:
    """Give a new folder of reports an empty record, so that its marks are not taken for an earlier edition's."""
    if not (reports / "results.json").exists() and not (reports / RECORD).exists():
        write_record(reports / RECORD, {})


def write_record(path: Path, works: dict[str, Any]) -> None:
    """Write the record that goes with a sheet. Raises OSError."""
    make_folder(path.parent, private=True)
    text = json.dumps({"schema": _SCHEMA, "works": works}, indent=1, ensure_ascii=False, sort_keys=True)
    replace_file(path, text + "\n", mode=_PRIVATE)


def _read_record(path: Path) -> dict[str, Any]:
    try:
        stored = json.loads(path.read_bytes())
        if stored["schema"] > _SCHEMA:
            raise ValueError
        return dict(stored["works"])
    except (OSError, ValueError, KeyError, TypeError):
        raise GradebookError(f"{path}: the file is damaged or from a newer version; restore your backup") from None


def _is_in_one_column(rows: Rows) -> bool:
    """A spreadsheet that expects semicolons shows each line in one cell, so the decision is typed beside that."""
    first_cell = cell_of(next(filter(any, rows), []), 0)
    return "decision" in map(key, split_line(first_cell)) and "," in first_cell


def _fit(rows: Rows) -> int:
    """Rate a delimiter by the known headings, then by the rows that it leaves whole, and then by being plain."""
    is_in_one_column = _is_in_one_column(rows)
    table = [split_line(row[0]) if is_in_one_column else row for row in rows if any(row)] or [[]]
    known = sum(key(cell) in COLUMNS for cell in table[0])
    cut_short = sum(len(row) < len(table[0]) for row in table)
    return 1000 * known - 2 * cut_short - is_in_one_column


def _in_columns(rows: Rows) -> Rows:
    """Split the first cells. The second cell is the decision, and any further ones are kept on the right."""
    first_row = next(filter(any, rows))
    headings = [key(cell) for cell in split_line(first_row[0])]
    table = []
    for row in rows:
        if "," in cell_of(row, 0):  # otherwise the lecturer has added the row, with a cell for each value
            cells = split_line(row[0])
            cells += [""] * (len(headings) - len(cells))
            if cell_of(row, 1) and row is not first_row:
                cells[headings.index("decision")] = row[1]
            row = cells + row[2:]
        table.append(row)
    return table
