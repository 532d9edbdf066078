"""Decides which earlier hand-ins still count although a download lacks them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.common.outputs import OutputError
from dslab.marks.identity.fingerprints import former_fingerprint
from dslab.marks.identity.history import History
from dslab.marks.platforms.canvas import with_canvas_users
from dslab.marks.platforms.origins import origins
from dslab.marks.platforms.roster import Roster
from dslab.marks.uploads.record import is_other_worksheet

Data = dict[str, Any]


def find_absent(
    table: Roster | None, course: Roster | None, history: History, before: Sequence[Data], now: Sequence[Data]
) -> list[Data]:
    """Return the hand-ins of `before` that are not there `now`, are not replaced, and whose students have not left.

    Nothing replaces an attempt that "is_kept".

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
        before, now = with_canvas_users(before, roster), with_canvas_users(now, roster)
    sources, names = origins(before) | origins(now), {hand_in["name"] for hand_in in now}
    if names.issuperset(old["name"] for old in before):
        return []

    def rows(hand_in: Data, only_clear: bool) -> set[tuple[Roster, int]]:
        found: set[tuple[Roster, int]] = set()
        for roster in rosters:
            match = roster.match(hand_in, sources[hand_in["name"]])
            matched = match.rows if match.clear or not only_clear else []
            found.update((roster, row) for row in matched or history.rows(hand_in["name"], roster))
        return found

    def is_replaced(old: Data, new: Data) -> bool:
        first, second = sources[old["name"]], sources[new["name"]]
        has_fixed_owner = first.student == second.student or first.platform != "gradescope"  # its groups can change
        if first.platform and first.platform == second.platform and has_fixed_owner:
            is_renamed = old.get("content") == new.get("content") or bool(former_fingerprint(old, new))
            return first.student == second.student and first.time == second.time and is_renamed
        if first.platform != second.platform and (new["name"], new.get("digest")) in seen:
            return False  # the two came side by side before, so the folder of e-mailed files may just be forgotten
        is_moved = old["name"].startswith(f"{new['name']}/") or new["name"].startswith(f"{old['name']}/")
        return is_moved or bool(students[old["name"]] & students[new["name"]])

    def counts(old: Data) -> bool:
        if rows(old, only_clear=False):
            return True
        if sources[old["name"]].platform:
            return not course
        return not rosters and old.get("digest") not in digests  # a file that was renamed after its student

    students = {hand_in["name"]: rows(hand_in, only_clear=True) for hand_in in (*before, *now)}
    earlier = {old["name"] for old in before}
    seen = {(old["name"], old.get("digest")) for old in before}
    digests = {new["digest"] for new in now if "digest" in new and new["name"] not in earlier}
    gone = [old for old in before if old["name"] not in names]
    return [old for old in gone if counts(old) and ("is_kept" in old or not any(is_replaced(old, new) for new in now))]
