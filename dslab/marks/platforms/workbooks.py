"""Reads a workbook in a process of its own, because a file of 1 kB can ask its reader for all memory.

Run as a program, this takes a workbook on its standard input and prints JSON. It imports nothing of dslab.
"""

from __future__ import annotations

import io
import json
import re
import sys
import zipfile
from contextlib import suppress
from itertools import islice
from typing import Any
from xml.etree import ElementTree

_XLSX_NUMBER = re.compile(rb'(<(?:\w+:)?c\s[^<>]*)(?<!/)(>\s*(?:<(?:\w+:)?f\b[^<]*(?:</(?:\w+:)?f>\s*)?)?<(?:\w+:)?v>)'
                          rb"([-+.\deE]+)(?=<)")
_ODS_PERCENT = re.compile(rb'<[^<>]*office:value-type="percentage"[^<>]*>')


def _factor(code: str) -> int:
    """Returns by how much a format with a percent sign multiplies. A sign in quotes or after a backslash is text."""
    without_text = re.sub(r'"[^"]*"|\\.', "", code)
    return 100 if "%" in without_text else 1


def _percent_styles(styles: bytes) -> dict[int, int]:
    """Returns the factor of each cell style of an .xlsx file that shows a percent sign, by the style's number."""
    root = ElementTree.fromstring(styles)
    factors = {"9": 100, "10": 100}  # built in
    for entry in root.iterfind("{*}numFmts/*"):
        code = entry.get("formatCode", "")
        if "%" in code:
            factors[entry.get("numFmtId", "")] = _factor(code)
    formats = [style.get("numFmtId", "") for style in root.iterfind("{*}cellXfs/*")]
    return {at: factors[number] for at, number in enumerate(formats) if number in factors}


def _with_percent_signs(data: bytes) -> bytes:
    """The workbook with its percentages as texts, because calamine gives a number without its format."""
    def in_xlsx(cell: re.Match[bytes]) -> bytes:
        tag = cell[1].replace(b' t="n"', b"")
        style = re.search(rb'\ss="(\d+)"', tag)
        if not style or int(style[1]) not in styles or b' t="' in tag:
            return cell[0]
        return b'%s t="str"%s%.12g%%' % (tag, cell[2], styles[int(style[1])] * float(cell[3]))

    def in_ods(tag: re.Match[bytes]) -> bytes:
        return re.sub(rb'office:value="([^"]*)"', lambda value: b'office:string-value="%.12g%%"'
                      % (100 * float(value[1])), tag[0].replace(b'"percentage"', b'"string"'))

    changed = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(data)) as book, zipfile.ZipFile(changed, "w") as copy:
        styles = _percent_styles(book.read("xl/styles.xml")) if "xl/styles.xml" in book.namelist() else {}
        for name in book.namelist():
            part = book.read(name)
            copy.writestr(name, _XLSX_NUMBER.sub(in_xlsx, part) if styles else _ODS_PERCENT.sub(in_ods, part))
    return changed.getvalue()


def _xls_percentages(data: bytes, sheet_name: str) -> dict[tuple[int, int], str]:
    """Returns the cells of an .xls sheet that show a percentage, as texts by row and column."""
    import xlrd

    book = xlrd.open_workbook(file_contents=data, formatting_info=True, on_demand=True, ragged_rows=True,
                              logfile=sys.stderr)
    codes = {number: entry.format_str or "" for number, entry in book.format_map.items()}
    factors = {number: _factor(code) for number, code in codes.items() if "%" in code}
    styles = {at: factors[style.format_key] for at, style in enumerate(book.xf_list) if style.format_key in factors}
    return {(row, column): f"{styles[cell.xf_index] * cell.value:.12g}%"
            for row, cells in enumerate(book.sheet_by_name(sheet_name).get_rows()) for column, cell in enumerate(cells)
            if cell.ctype == xlrd.XL_CELL_NUMBER and cell.xf_index in styles}


def contents(data: bytes, most_rows: int, most_cells: int, most_characters: int) -> dict[str, Any]:
    """The names of the first two "sheets" that are shown and filled; the first one's "end", and "rows" if they fit."""
    from python_calamine import CalamineWorkbook, SheetTypeEnum, SheetVisibleEnum

    book = CalamineWorkbook.from_filelike(io.BytesIO(_with_percent_signs(data) if data.startswith(b"PK") else data))
    shown = (book.get_sheet_by_name(one.name) for one in book.sheets_metadata
             if one.typ == SheetTypeEnum.WorkSheet and one.visible == SheetVisibleEnum.Visible)
    filled = list(islice((one for one in shown if one.start), 2))
    height, width = (at + 1 for at in (filled and filled[0].end) or (-1, -1))
    found: dict[str, Any] = {"sheets": [one.name for one in filled], "end": [height, width]}
    found["hidden"] = [sheet.name for sheet in book.sheets_metadata if sheet.visible != SheetVisibleEnum.Visible]
    if height <= most_rows and height * width <= most_cells:
        cells = filled[0].to_python(skip_empty_area=False) if filled else []
        if filled and not data.startswith(b"PK"):
            for (row, column), text in _xls_percentages(data, filled[0].name).items():
                cells[row][column] = text
        rows = [[f"{cell:.15g}" if isinstance(cell, float) else str(cell).strip() for cell in row] for row in cells]
        if sum(len(cell) for row in rows for cell in row) <= most_characters:
            found["rows"] = rows
    return found


def main(memory: int, *limits: int) -> None:
    """Prints {} for a broken workbook, and nothing if it needs more than so many bytes."""
    if sys.platform != "win32":
        import resource

        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        with suppress(ValueError, OSError):  # macOS does not take it
            resource.setrlimit(resource.RLIMIT_AS, (memory, memory))
    try:
        print(json.dumps(contents(sys.stdin.buffer.read(), *limits)))
    except MemoryError:
        pass
    except Exception as error:  # a broken workbook raises many kinds, and there is one thing to say
        print("" if "limit exceeded" in str(error) else "{}")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
