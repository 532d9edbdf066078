"""Uses the gradebook to tell whose file a Canvas name stands for, where the name alone does not."""

from collections.abc import Sequence
from typing import Any, TypeVar

from dslab.marks.platforms.canvas_names import parses
from dslab.marks.platforms.headings import plain
from dslab.marks.platforms.roster import Roster
from dslab.marks.results import Entry

_HandIn = TypeVar("_HandIn", Entry, dict[str, Any])


def with_canvas_users(hand_ins: Sequence[_HandIn], roster: Roster) -> list[_HandIn]:
    """Adds "canvas_user" to each hand-in whose name has several parses. It is "" if more than one student fits."""
    return [hand_in | _user(hand_in["name"], roster) for hand_in in hand_ins]


def _user(name: str, roster: Roster) -> Any:
    found = parses(name)
    rows = {match: listed[0] for match in found if (listed := roster.find([match["number"]], ["canvas", "id"]))}
    if len(found) < 2 or not rows:
        return {}
    for match, row in rows.items():
        words = plain(roster.person(row)[3]).split()
        if words and "_" not in match["name"] and all(word in plain(match["name"]) for word in words):
            return {"canvas_user": match["number"]}  # the student's own name, so this is no group
    # Canvas numbers both as they are created, and a site has many more files than users.
    likely = [match for match in rows if int(match["file"]) > int(match["number"])] or list(rows)
    return {"canvas_user": likely[0]["number"] if len(likely) == 1 else ""}
