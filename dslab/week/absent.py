"""Decides which earlier hand-ins the reports still show, although the present files lack them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.common.outputs import OutputError
from dslab.marks.identity.history import History
from dslab.marks.platforms.canvas import with_canvas_users
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Roster
from dslab.marks.uploads.record import is_other_worksheet

Data = dict[str, Any]


def find_absent(
    table: Roster | None, course: Roster | None, history: History, before: Sequence[Data], now: Sequence[Data]
) -> list[Data]:
    """Return the hand-ins of `before` that are not there `now`, and whose students have not left.

    Args:
        table: the platform's, which may be as partial as the download.
        course: the class list of the semester file.
        history: finds a student after a change of name.

    Raises:
        OutputError: the table does not belong to these hand-ins, and there are earlier results to lose.
    """
    present = [hand_in for hand_in in now if "absent" not in hand_in]
    if before and table and is_other_worksheet(table, present):
        raise OutputError(
            "the worksheet and the hand-ins are from different assignments in Moodle, so nothing was changed: download "
            "both from this assignment"
        )
    rosters = [roster for roster in (table, course) if roster]
    for roster in rosters:
        before = with_canvas_users(before, roster)
    sources = origins(before)
    names = {hand_in["name"] for hand_in in now}
    new_digests = {new["digest"] for new in now if "digest" in new and new["name"] not in sources}

    def has_student(old: Data) -> bool:
        origin = sources[old["name"]]
        if any(roster.match(old, origin).rows or history.rows(old["name"], roster) for roster in rosters):
            return True
        if origin.platform:
            return not course
        return not rosters and old.get("digest") not in new_digests  # a file that was renamed after its student

    return [old for old in before if old["name"] not in names and has_student(old)]
