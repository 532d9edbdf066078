"""Finds the platform's downloads that semester.toml names, and its rulings on the marks that were typed there."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from difflib import SequenceMatcher
from pathlib import Path

from dslab.common.outputs import OutputError, is_same
from dslab.marks.export_record import Export
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.columns import column_of, lacks_points, platform_of
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.reports_folder import reports_folder
from dslab.marks.text import some, visible
from dslab.marks.uploads.comparison import Comparison, Rulings
from dslab.marks.uploads.download import Download, Newest, is_same_mark, mark_in
from dslab.marks.uploads.questions import in_toml
from dslab.semester.people import Class, People
from dslab.semester.plan import Section, Source


def read_rulings(section: Section, course: Class, people: People, where: str) -> Rulings:
    """Read `accept`, `overrule` and `accept_all`. Raises GradebookError."""
    marks: dict[str, dict[int, str]] = {"accept": {}, "overrule": {}}
    for kind, by_row in marks.items():
        given = section.values.get(kind, {})
        if not isinstance(given, dict) or any(isinstance(value, dict | list | bool) for value in given.values()):
            raise section.error(
                f'write `{kind}` with the student in quotes followed by the mark, as in {kind}."anna.ek" = 8'
            )
        for name, value in given.items():
            if kind == "accept":
                section.as_number(f"accept.{name}", value, 0, 100_000)
            rows = people.find([name])
            by_row |= dict.fromkeys(rows if len(rows) == 1 else course.named([name], section), mark_in(str(value)))
    for row, mark in marks["accept"].items():
        if marks["overrule"].get(row) == mark:
            raise section.error(
                f"the mark {mark} for {course.shown(row)} appears under both `accept` and `overrule`; delete one"
            )
    return Rulings(marks["accept"], marks["overrule"], section.get("accept_all", bool, default=False), where)


def downloads(
    section: Section, course: Class, people: People, export: Export, names: Sequence[str], own: Roster | None
) -> Iterator[Download]:
    """Yield the tables that show a folder's marks, apart from one that is being filled.

    Args:
        names: that its column may have, unless the key `column` gives one.
        own: the table of `people`.
    """
    names = [section.text("column")] if "column" in section else names
    filled = [export.folder / export.last["gradebook"]["source"]] if export.last else []
    numbers = set(own.participants.values()) if own else set()
    paths = [*section.paths("worksheet"), *filled, *course.paths]
    for path in dict.fromkeys(map(Path.resolve, paths)):
        with suppress(GradebookError):  # a file that is needed has been refused before
            if not (book := course.table(path)):
                continue
            is_filled = any(is_same(path, table) for table in filled)
            if book.worksheet.grade is not None:  # another assignment's has other numbers
                place = book.worksheet.grade if numbers & set(book.participants.values()) else None
            elif platform_of(book) or (is_filled and path in course.paths):
                places = (column_of(book.written, name) for name in names if name)
                place = next((place for place in places if place is not None), None)
                if place is not None and lacks_points(book, place):
                    continue
            else:
                continue
            if place is not None:
                rows = people.own_rows if own and book.rows == own.rows else course.rows_of(book)
                yield Download(path, book, rows, place)


def _on_upload(detail: str) -> list[Doubt]:
    return [Doubt("upload", (), detail)]


def not_compared(source: Source, course: Class, comparison: Comparison) -> list[Doubt]:
    """Name a work whose marks no download of the platform shows, or which the newest gradebook lacks."""
    newest, section = comparison.uploads.newest, source.section
    if "column" in section and not section.text("column"):
        return []
    for path in reversed(course.paths):
        with suppress(GradebookError):
            if not (book := course.table(path)) or path.stat().st_mtime <= newest.saved:
                continue
            place = column_of(book.written, section.text("column") or source.name)
            if place is not None and lacks_points(book, place):
                advice = 'export that file from Moodle with the grade display type "Real"'
                return _on_upload(f"not compared with {path.name}; {advice}.")
            if platform_of(book) not in ("", "worksheet"):
                title = _likeliest_column(Download(path, book, course.rows_of(book), None), source.name, comparison)
                return _on_upload(
                    f"not compared with {path.name}, which has no column named after this work, so marks entered there "
                    "are not detected. Name the column below the work's `reports` line, for example `column = "
                    f"{title}`, or use an empty name if the platform has no such column."
                )
    if comparison.uploads.platform and not (newest.latest or newest.locked):
        return _on_upload(
            "not compared with the platform, since no download contains its column; download the table again."
        )
    return []


def table_beside_platform(name: str, course: Class, points: Mapping[int, str]) -> list[Doubt]:
    """Name the cells that differ from a work with a `table`. Nothing uploads it, so they block nothing."""
    newest = Newest()
    for path in sorted(filter(Path.is_file, course.paths), key=lambda path: path.stat().st_mtime):
        with suppress(GradebookError):
            if (book := course.table(path)) and (place := column_of(book.written, name)) is not None:
                download = Download(path, book, course.rows_of(book), place)
                newest.take_in(download, download.marks(place))
    others = [
        f"{course.shown(row)} ({visible(cell.mark, 60)} there, {ours} here)"
        for row, ours in points.items()
        for cell in newest.filled(row)
        if not is_same_mark(cell.mark, ours)
    ]
    if not others:
        return []
    return _on_upload(f"{some(others)}: the platform shows different points; the ones in your `table` count.")


def _likeliest_column(download: Download, name: str, comparison: Comparison) -> str:
    """Return the quoted heading of the column that has most of our marks, or else of the one most like a name."""
    book = download.book
    personal = {place for way, places in book.columns.items() if way != "other" for place in places}

    def likeness(place: int) -> tuple[int, float]:
        marks = download.marks(place).items()
        agreeing = sum(is_same_mark(mark, comparison.own.get(download.rows[row], "")) for row, mark in marks if mark)
        return agreeing, SequenceMatcher(None, key(name), key(book.written[place])).ratio()

    places = [place for place in range(len(book.written)) if place not in personal]
    return in_toml(book.written[max(places, key=likeness)] if places else "TITLE")


def close_comparison(comparison: Comparison, export: Export) -> list[Doubt]:
    """Name the marks that the platform lacks, and remember its new downloads, so that no older one hides them."""
    doubts = comparison.not_exported() if export.last else []
    if comparison.uploads.newest.latest:
        doubts += comparison.not_uploaded(also_empty=True)
    if export.last and comparison.uploads.has_news:
        with suppress(OutputError), reports_folder(export.folder, None) as out:  # it may be read-only, or in use
            comparison.uploads.save(out)
    return doubts
