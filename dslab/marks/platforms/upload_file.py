"""Cuts a filled gradebook down to what an upload should change.

An import writes every cell of the file over the platform's, which may be newer. So the file holds no others.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.columns import BLACKBOARD_ID, is_moodles_gradebook, platform_of
from dslab.marks.platforms.headings import cell_of, column_name, number_of
from dslab.marks.platforms.roster import Roster, fit_of_headings
from dslab.marks.platforms.tables import Record, Table, table_of
from dslab.marks.text import some, visible


def _imported_columns(book: Roster) -> set[int]:
    """Return the columns that an import takes unasked. Moodle's gradebook asks about each."""
    headings, platform = book.headings, platform_of(book)
    if platform == "canvas":
        return set(range(headings.index("section") + 1, len(headings)))
    if platform == "brightspace":
        return {at for at, name in enumerate(headings) if re.search(r" (grade|symbol|numerator|denominator)\b", name)}
    if platform == "blackboard":
        return {at for at, name in enumerate(headings) if BLACKBOARD_ID.search(name)}
    return book.worksheet.comments() if platform == "worksheet" else set()


def upload_text(table: Table, book: Roster, rows: Collection[int], places: Collection[int]) -> str:
    """Return a platform's table so that its import changes only these rows and columns."""
    untouched = set(book.students) - set(rows)
    if book.worksheet.grade is not None:  # Moodle skips an empty grade
        for row in untouched if book.worksheet.grade in places else book.students:
            table.put(row, book.worksheet.grade, "")
        untouched = set()
    others = _imported_columns(book) - set(places)
    records = [
        Record([cell for at, cell in enumerate(record.cells) if at not in others], record.end)
        for row, record in enumerate(table.records)
        if row not in untouched
    ]
    return Table(table.mark, table.delimiter, records).text


def refused_by_moodle(text: str, book: Roster, places: Collection[int]) -> Iterator[Doubt]:
    """Name the cells of a file to upload at which Moodle's gradebook gives up its whole import."""
    rows = table_of(text, fit_of_headings, "").rows if is_moodles_gradebook(book) else []
    for place in places:
        cells = {cell_of(row, place) for row in rows} - {"", "-", book.written[place]}
        if refused := sorted(cell for cell in cells if (grade := number_of(cell)) is None or not 0 <= grade <= 100):
            yield Doubt(
                "upload",
                (),
                f"Moodle rejects the whole file if {column_name(book.written, place)} is imported into a points item, "
                f"because of what the column contains ({some(visible(cell, 40) for cell in refused)}). Import it into "
                "an item with a matching scale, or skip it during the import.",
            )
