"""Tables as platforms and spreadsheets save them. One that is read as text can be written back byte for byte."""

from __future__ import annotations

import csv
import io
import json
import re
import subprocess
import sys
import zipfile
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from dslab import extras
from dslab.common import limits
from dslab.common.decoding import Decoded, decode
from dslab.marks.platforms import workbooks

DELIMITERS = ("\t", ";", ",", "|")  # of two that fit equally well, the first: a comma may be part of a number or a name
_SAMPLE = 200  # rows, by which the delimiter is chosen
_WORKBOOKS = (b"PK\x03\x04", b"\xd0\xcf\x11\xe0")  # how .xlsx and .ods begin, and how .xls does

Rows = list[list[str]]


class GradebookError(Exception):
    """The gradebook cannot be filled; the text is one sentence that says what to do."""


class Record(NamedTuple):
    """One line of a table: its cells as they are written, quotes included, and how it ends."""

    cells: list[str]
    end: str


@dataclass
class Table:
    """A table as it is written; `mark` is the byte-order mark at its beginning, if there is one."""

    mark: str
    delimiter: str
    records: list[Record]

    @property
    def rows(self) -> Rows:
        """The values of the cells."""
        return [[_value(cell) for cell in record.cells] for record in self.records]

    @property
    def text(self) -> str:
        return self.mark + "".join(self.delimiter.join(record.cells) + record.end for record in self.records)

    def put(self, row: int, column: int, value: str, new: bool = False) -> None:
        """Writes a cell, in quotes if the one at its place has them; a `new` one moves the others to the right."""
        cells = self.records[row].cells
        model = cells[min(column, len(cells) - 1)]
        cells.extend([""] * (column - len(cells)))
        must = any(sign in value for sign in (self.delimiter, '"', "\r", "\n"))
        quoted = '"' + value.replace('"', '""') + '"' if must or (value and model.strip()[:1] == '"') else value
        cells[column : column + (not new)] = [quoted]


def no_formula(text: str) -> str:
    """A text that no spreadsheet takes for a formula, whichever sign it begins with."""
    return "'" + text if text.lstrip(" \u3000\u200b\ufeff")[:1] in tuple("=+-@\t\r\n＝＋－＠") else text


def csv_text(rows: Iterable[Iterable[object]]) -> str:
    """Returns the rows as CSV. Untrusted cells must have gone through `no_formula`."""
    out = io.StringIO()
    csv.writer(out, lineterminator="\n").writerows(rows)
    return out.getvalue()


def _value(cell: str) -> str:
    cell = cell.strip()
    return cell[1:-1].replace('""', '"').strip() if len(cell) > 1 and cell[0] == cell[-1] == '"' else cell


def _records(text: str, delimiter: str) -> Iterator[Record]:
    cell = re.compile(rf'( *"(?>[^"]++|"")*+"[^{delimiter}\r\n]*|[^{delimiter}\r\n]*)([{delimiter}]|\r\n|\n|\r|\Z)')
    cells: list[str] = []
    at = count = 0
    while at < len(text) or cells:
        found = cell.match(text, at)
        assert found is not None  # the second kind of cell matches anything
        cells.append(found[1])
        at, count = found.end(), count + 1
        if count > limits.TABLE_CELLS or len(cells) > limits.TABLE_COLUMNS:
            raise GradebookError(f"the table has more than {limits.TABLE_CELLS:,} cells or {limits.TABLE_COLUMNS:,} "
                                 "columns; use a table for a single class")
        if found[2] != delimiter:
            yield Record(cells, found[2])
            cells = []


def split_line(line: str) -> list[str]:
    """Returns the values in one line of comma-separated text."""
    return [_value(cell) for record in _records(line, ",") for cell in record.cells]


def table_of(text: str, fit: Callable[[Rows], int], name: str = "the table", most: int = limits.TABLE_ROWS) -> Table:
    """The table in a text, with the delimiter that a first line "sep=;" names, or else the one that fits best.

    Raises:
        GradebookError: it has more than `most` filled rows, where reading stops; or a quote is not closed.
    """
    mark = "\ufeff" if text.startswith("\ufeff") else ""
    text = text[len(mark) :]
    named = re.match(r'"?sep=([\t;,|])"?[\r\n]', text, re.IGNORECASE)
    delimiters = DELIMITERS if any(one in text for one in DELIMITERS) else ","
    try:
        samples = [Table(mark, one, list(islice(_records(text, one), _SAMPLE)))
                   for one in (named[1] if named else delimiters)]
        table, filled = Table(mark, max(samples, key=lambda one: fit(one.rows)).delimiter, []), 0
        for record in _records(text, table.delimiter):
            table.records.append(record)
            if (filled := filled + any(record.cells)) > most:
                raise GradebookError(f"the table has more than {most:,} rows; use a table for a single class")
            if any(map(_swallows, record.cells)):
                raise GradebookError(f'row {len(table.records)} has an unclosed quote ("); remove it')
    except GradebookError as error:
        raise GradebookError(f"{name}: {error}") from None
    return table


def _swallows(cell: str) -> bool:
    """Whether a cell of several lines ends at a quote that opens a cell of a later row."""
    return ("\n" in cell or "\r" in cell) and '"' in cell.strip()[1:-1].replace('""', "")


def read_bytes(path: Path) -> bytes:
    """The content of a table's file.

    Raises:
        GradebookError: it can't be read, or is too large.
    """
    try:
        with path.open("rb") as file:
            data = file.read(limits.TABLE_BYTES + 1)
    except OSError as error:
        raise GradebookError(f"{path}: the file cannot be read ({error.strerror})") from None
    if len(data) > limits.TABLE_BYTES:
        raise GradebookError(f"{path}: the file is larger than {limits.TABLE_BYTES // limits.MB} MB; use a table for a "
                             "single class")
    return data


def is_workbook(data: bytes) -> bool:
    """Whether these are the bytes of an .xlsx, .xls or .ods file."""
    return data.startswith(_WORKBOOKS)


def text_in(data: bytes, name: str) -> Decoded:
    """A file's text, and an encoding in which to write it back.

    Raises:
        GradebookError: it is no text.
    """
    if not is_workbook(data):
        with suppress(UnicodeError):
            decoded = decode(data)
            if "\0" not in decoded.text:
                return decoded
    raise GradebookError(f'{name}: this is not a plain text file; save it as UTF-8 text, or a table as "CSV UTF-8"')


def _about_somebody(rows: Rows) -> int:
    """How well a delimiter fits: best if it gives the heading "points", else by the rows with a number or a time."""
    if any(len(row) > 1 and "points" in row for row in rows[:1]):
        return limits.TABLE_CELLS
    filled = re.compile(r"[-+]?[\d.,]+|[\d./: -]*20\d\d[\d./: -]*")
    return sum((len(row) > 1) + 2 * any(filled.fullmatch(cell[:40]) for cell in row[1:]) for row in rows)


class Sheet(Rows):
    """The rows of a workbook, with the names of its hidden sheets."""

    hidden: list[str]


def _sheet(data: bytes, name: str, most: int) -> Rows:
    """The only sheet of a workbook that is shown and not empty. To choose one of several could lose marks."""
    broken = GradebookError(f"{name}: this file cannot be read as a table; save it as CSV, .xlsx or .ods")
    if data.startswith(b"PK"):
        try:
            if data.count(b"PK\x01\x02") > limits.WORKBOOK_PARTS:  # how each entry of a zip's list begins
                raise broken
            size = sum(one.file_size for one in zipfile.ZipFile(io.BytesIO(data)).infolist())
        except (zipfile.BadZipFile, ValueError, NotImplementedError):
            raise broken from None
        if size > limits.TABLE_BYTES:
            raise GradebookError(f"{name}: when unpacked, it is larger than {limits.TABLE_BYTES // limits.MB} MB; save "
                                 "the relevant sheet as CSV")
    if reason := extras.provide("spreadsheets"):
        raise GradebookError(f"{name}: the file cannot be read here unless you save it as CSV. {reason}")
    bounds = (limits.WORKBOOK_MEMORY, limits.TABLE_ROWS, limits.TABLE_CELLS, limits.TABLE_BYTES)
    try:
        found = json.loads(subprocess.run([sys.executable, "-P", workbooks.__file__, *map(str, bounds)], input=data,
                                          capture_output=True, check=False, timeout=limits.WORKBOOK_SECONDS).stdout)
    except (subprocess.TimeoutExpired, ValueError):
        found = {"sheets": []}
    if not found:
        raise broken
    if len(sheets := found["sheets"]) > 1:
        raise GradebookError(f"{name}: the sheets {sheets[0][:40]!r} and {sheets[1][:40]!r} both contain data; hide "
                             "the sheets that should not count, or save each one as a separate file")
    if "rows" not in found:
        end = " (it reaches row {:,} and column {:,})".format(*found["end"]) if "end" in found else ""
        raise GradebookError(f"{name}: the sheet is too large{end}, perhaps because of a stray cell far from the "
                             "table; copy just the table into a new workbook")
    if sum(map(any, found["rows"])) > most:
        raise GradebookError(f"{name}: the table has more than {most:,} rows; use a table for a single class")
    sheet = Sheet(found["rows"])
    sheet.hidden = found["hidden"]
    return sheet


def saved_marks(rows: Rows) -> str:
    """The JSON that the marking page saved, which `rows_in` hands on as one cell; "" for a table."""
    return rows[0][0] if len(rows) == 1 and len(rows[0]) == 1 and rows[0][0].startswith("{") else ""


def rows_in(data: bytes, name: str, fit: Callable[[Rows], int] = _about_somebody,
            most: int = limits.TABLE_ROWS) -> Rows:
    """The cells of a text file or a workbook, without empty columns on the left and without a line "sep=;".

    Args:
        name: what messages call the file.
        fit: says how well a delimiter fits, by the rows that it gives.
        most: filled rows.

    Raises:
        GradebookError: it can't be read, or is too large.
    """
    if is_workbook(data):
        rows = _sheet(data, name, most)
    else:
        text = text_in(data, name).text
        if start := re.match(r'\s*(?=\{\s*")', text):
            return [[text[start.end():]]]
        rows = table_of(text, fit, name, most).rows
        if rows and re.fullmatch("sep=.?", "".join(rows[0]), re.IGNORECASE):
            rows[0] = []
    margin = min((next(at for at, cell in enumerate(row) if cell) for row in rows if any(row)), default=0)
    rows[:] = [row[margin:] for row in rows] if margin else rows  # a Sheet stays one
    return rows


def read_rows(path: Path, fit: Callable[[Rows], int] = _about_somebody) -> Rows:
    """As `rows_in`, from a file."""
    return rows_in(read_bytes(path), str(path), fit)
