"""Stops at a column that was not read although it could change a mark or a deadline."""

from __future__ import annotations

import re
from collections.abc import Collection

from dslab.marks.platforms.headings import NO, YES, cell_of, column_name, is_excused, kinds_in, plain, row_text
from dslab.marks.platforms.lists import Listing
from dslab.marks.platforms.tables import GradebookError

_OF_MARKS = {"total", "points", "grade", "add", "deduct", "excused", "question"}
_OF_DEADLINES = {"until", "days", "hours", "minutes", "clock"}
# These match `plain` texts: four kinds of heading, and a cell.
_DESCRIBES = re.compile(r"answer|rubric|n[or]?|date|datum|fecha|timestamp|marker|grader|tutor(ial|in)?|korrektor|prufer"
                        r"|sections?|room|raum|seat|topic|thema|title|titel|semester|course|kurs|.* id|year|phone"
                        r"|(mark|grad|check|approv|grant|enter|request|submitt|start|present|decid)ed (by|on|at)"
                        r"|(korrigiert|bewertet|genehmigt|beantragt|abgegeben|eingereicht) (am|von)")
_OF_PLATFORMS = re.compile(r"(.* )?submission (time|count|date)|view count|\d.* \d+ \d+ pts|[qf] \d+ \d+ 00|duedate"
                           r"|(last|zuletzt) (modified|access|downloaded|geandert|aus diesem).*|raw score|time taken"
                           r"|grade can be changed|bewertung kann .*|availability|end of line indicator|started")
_CORRECTS = re.compile(r"corrected|revised|regrad|after appeal|korrigiert")
_DECIDES = re.compile(r"\blate(ness)?\b|penal|bonus|abzug|straf|verspat|verlanger|excus|absen|plagia|fa[ck]tor|zone")
_EXPORTED = re.compile(r"(\((\d{2,}|Real|H:M:S)\)|\|\d+|>|late_submission_penalty)$")  # a raw heading; it only warns
_VALUE = re.compile(r"(minus |plus |x ?)?\d[\d t]*+\w*|absent|ill|sick|late|denied|rejected|noon|midnight"
                    r"|krank|abwesend|abgelehnt|mittags?")


def check_unread(table: Listing, advice: str, harmless: Collection[int] = ()) -> None:
    """Reports each unread column. If an earlier version has exported the table, a decision there holds its row.

    Args:
        advice: how to make a column count.
        harmless: the places of columns whose cells are accounted for; only their headings matter.

    Raises:
        GradebookError: a heading or a cell of an unread column looks like a decision.
    """
    for at, kind in enumerate(table.kinds):
        heading = plain(written := cell_of(table.headings, at))
        cells = [cell for cell in table.cells(at) if plain(cell).strip("0 ") or not plain(cell)]
        is_read = at in table.taken or (table.name in table.scope.shared and kind in _OF_MARKS | _OF_DEADLINES)
        is_ignored = written == "#" or (kind == "old" and "ignor" in heading) or _OF_PLATFORMS.fullmatch(heading)
        if is_read or is_ignored or kind in ("assignment", "remark") or not cells:
            continue
        if _DECIDES.search(heading) or kinds_in(heading) & {"add", "deduct", "excused", "until", "days"}:
            is_exported = _EXPORTED.search(written) and (at in harmless or "late" in heading)
            values = [cell for cell in cells if plain(cell) not in NO and not is_exported]
        elif kind == "old" or (at in harmless and not _CORRECTS.search(heading)) or _DESCRIBES.fullmatch(heading):
            continue
        else:
            values = [cell for cell in cells
                      if _VALUE.fullmatch(plain(cell)) or plain(cell) in (*YES, *NO) or is_excused(cell) or cell == "%"]
        column = "column " + column_name(table.headings, at).removeprefix("column ")
        said = f'{table.name}: {column} contains "{row_text((values or cells)[:1])}"'
        way_out = 'If the column should not count, put "ignore" before its heading'
        problem = f"{said}, which could change a mark but would not be read; {advice}. {way_out}"
        if not values:
            table.inform(f"{said}, which was not read and is not shown to students. {way_out}.")
        elif table.name in table.scope.accepted:
            numbers = [number for number, row in table.rows.items() if cell_of(row, at) in values]
            table.doubt_rows(numbers, f"{problem}.")
        else:
            raise GradebookError(problem)
