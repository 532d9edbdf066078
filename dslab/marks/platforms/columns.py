"""Finds an assignment's column under the heading that a platform has given it."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from difflib import get_close_matches

from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.headings import cell_of, key, kind_of
from dslab.marks.platforms.roster import Roster
from dslab.marks.platforms.tables import GradebookError, Rows
from dslab.marks.text import some, visible

_END_OF_LINE = "end-of-line indicator"  # Brightspace's last column
BLACKBOARD_ID = re.compile(r"\] ?\|\d+$")
_ADDED = re.compile(
    r"\s*\([^()]*\)$"  # Canvas: "Lab 2 (502)"; Moodle: "Assignment: Lab 2 (Real)"
    r"|\s*\[[^][]*\]\s*\|\s*\d+$"  # Blackboard: "Lab 2 [Total Pts: 12 Score] |5551234"
    r"| points grade(?: <[^<>]*>)?$"  # Brightspace: "Lab 2 Points Grade <Numeric MaxPoints:12>"
)
# In every language, Moodle heads an item "name (unit)" and an activity "Kind: name (unit)".
_MOODLE_ITEM = re.compile(r"\([^\d()]+\)$")
_MOODLE_ACTIVITY = re.compile(r"[^\d:]+:.*\([^\d()]+\)$")
_UNIX_TIME = re.compile(r"\d{10}")
# Moodle's word for a column of points. It only chooses among the columns of an item that was exported in several units.
_POINTS = ("(real)", "(punkte)", "(brut)", "(brutes)", "(reale)", "(echt)")
# The columns that a platform calculates, and ignores in an import. Canvas goes by these words, also in a new column.
_CANVAS_SUMS = re.compile(r"(Current|Final) (Score|Points|Grade)")
_BRIGHTSPACE_SUMS = re.compile(r"weighted grade|scheme symbol|subtotal (numerator|denominator)|calculated final grade")


def column_of(headings: Sequence[str], column: str) -> int | None:
    """The place of the column with this name, or None.

    Raises:
        GradebookError: several columns have it.
    """
    whole = [key(heading) for heading in headings]
    bare = [_ADDED.sub("", heading) for heading in whole]
    for names in (whole, bare, [name.partition(":")[2].strip() for name in bare]):
        found = [at for at, name in enumerate(names) if name == key(column)]
        found = [at for at in found if whole[at].endswith(_POINTS)] or found
        if len(found) > 1:
            named = " and ".join(f'"{visible(headings[at], 80)}"' for at in found[:4])
            raise GradebookError(f'the gradebook has {len(found)} columns named "{visible(column, 80)}" ({named}): '
                                 "specify the full heading, or rename all but one")
        if found:
            return found[0]
    return None


def new_column(headings: Sequence[str], width: int, column: str) -> tuple[int, str, str]:
    """The place and the heading of a column that has to be added, and a sentence that says so."""
    whole = [key(heading) for heading in headings]
    bare = [_ADDED.sub("", heading) for heading in whole]
    said = f'the gradebook has no column "{visible(column, 80)}", so a new one was added.'
    for closest in get_close_matches(key(column), [heading for heading in bare if not kind_of(heading)], 1):
        said += f' The closest existing column is "{visible(headings[bare.index(closest)], 120)}".'
    if _END_OF_LINE in whole:
        return whole.index(_END_OF_LINE), f"{column} Points Grade", said
    if any(map(BLACKBOARD_ID.search, whole)):
        said += (" Blackboard imports a new column as text, which does not count towards any total, so create it there "
                 "first.")
    return width, column, said


def is_calculated(rows: Rows, place: int) -> bool:
    """Whether Canvas or Brightspace ignores a column in an import. The rows begin with the headings."""
    whole, heading = [key(cell) for cell in rows[0]], rows[0][place]
    if _END_OF_LINE in whole:
        return bool(_BRIGHTSPACE_SUMS.search(key(heading)))
    is_read_only = any(cell_of(row, place) == "(read only)" for row in rows[1:3])
    return is_read_only or ({"id", "section"} <= {*whole} and bool(_CANVAS_SUMS.search(heading)))


def _number(text: str) -> float | None:
    return float(text.replace(",", ".")) if re.fullmatch(r"\d+([.,]\d+)?", text) else None


def _stated_maximum(rows: Rows, place: int) -> float | None:
    stated = re.findall(r"(?:pts: |maxpoints:)([\d.,]+)", key(rows[0][place]))
    stated += [cell_of(row, place) for row in rows[1:3] if key(cell_of(row, 0)) == "points possible"]
    return _number(stated[0]) if stated else None


def maximum_of(book: Roster, place: int) -> float | None:
    """Return the points up to which a column goes, if the table says so."""
    if place == book.worksheet.grade:
        return book.worksheet.most
    return _stated_maximum(book.rows[book.rows.index(book.written):], place)


def platform_of(book: Roster) -> str:
    """Return "worksheet" for Moodle's grading worksheet, the platform of a gradebook, or "" for any other table."""
    headings = book.headings
    if book.worksheet.grade is not None:
        return "worksheet"
    if "section" in headings and (headings[:2] == ["student", "id"] or headings[:3] == ["lastname", "firstname", "id"]):
        return "canvas"
    if _END_OF_LINE in headings:
        return "brightspace"
    if any(map(BLACKBOARD_ID.search, headings)):
        return "blackboard"
    return "moodle" if _has_moodles_shape(book) else ""


def _has_moodles_shape(book: Roster) -> bool:
    """Tell whether a table has an activity's column, or an item's column that the time of the export follows."""
    if any(map(_MOODLE_ACTIVITY.match, book.headings)):
        return True
    items = [place for place, heading in enumerate(book.headings) if _MOODLE_ITEM.search(heading)]
    if not items or not book.students:
        return False
    for place in range(items[0] + 1, len(book.headings)):
        cells = (cell_of(book.rows[row], place) for row in book.students)
        if all(map(_UNIX_TIME.fullmatch, cells)):
            return True
    return False


def is_moodles_gradebook(book: Roster) -> bool:
    """Tell whether a table is an export of Moodle's course gradebook, in any language."""
    return platform_of(book) == "moodle"


def lacks_points(book: Roster, place: int) -> bool:
    """Tell whether Moodle exported a column as percentages or letters, which cannot be compared with points."""
    marks = {cell_of(book.rows[row], place) for row in book.students} - {"", "-"}
    has_numbers = any(_number(mark) is not None for mark in marks)
    return bool(marks) and not has_numbers and is_moodles_gradebook(book)


def doubts(rows: Rows, place: int, column: str, points: Mapping[int, float], most: float | None,
           theirs: float | None = None) -> list[Doubt]:
    """Says why a column may not be the one that was meant.

    Args:
        rows: of the gradebook, from its headings on.
        points: that go into the column, by their place in `rows`.
        most: the assignment's points.
        theirs: the platform's maximum, if another column states it.
    """
    rows = [row + [""] * (len(rows[0]) - len(row)) for row in rows]
    heading, found = key(rows[0][place]), []
    named = f'the column "{visible(rows[0][place], 120)}"'

    def say(words: str, kind: str = "column") -> None:
        found.append(Doubt(kind, (), f"{named} {words}"))

    if heading != key(column) and re.search(r"\((?!\d+\))[^()]*\)$", heading) and not heading.endswith(_POINTS):
        say("was filled; make sure that it is the right one for these points.")
    elif _MOODLE_ACTIVITY.match(heading):
        say("is from Moodle's gradebook, where an import overrides the grades, so that no worksheet can change them "
            "later; fill the assignment's grading worksheet instead.")
    if (stated := _stated_maximum(rows, place)) is not None:
        theirs = stated
    if most and theirs not in (None, most):
        say(f"is out of {theirs:g}, but the assignment is out of {most:g}, so there is no file to upload; change the "
            "maximum on the platform, and download the table again.", "other-maximum")
    if changed := sum(_number(rows[row][place]) not in (None, new) for row, new in points.items()):
        say(f"previously had different points in {changed} of the cells that were filled.")
    if texts := sorted({rows[row][place] for row in points if _number(rows[row][place]) is None} - {"", "-"}):
        say(f"contained text that was overwritten with points: {some(visible(text, 40) for text in texts)}.")
    return found
