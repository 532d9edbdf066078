"""Reads the times of Moodle's hand-ins, and doubts them if the worksheet does not belong to the zip.

Moodle writes no time into the names of the files. The times are in the worksheet, which is downloaded apart from the
zip and lists only each student's last upload.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from copy import deepcopy
from dataclasses import dataclass, field
from datetime import datetime

from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.results import Entry, is_blank
from dslab.marks.steps.rules import Rules
from dslab.marks.text import visible
from dslab.marks.time_zones import CourseZone

_HOUR = 3600  # seconds; a lecturer may well take this long between the two downloads


@dataclass
class ListedTimes:
    """The times of Moodle's hand-ins.

    Attributes:
        present: by name, the worksheet's time for each hand-in of the present download.
        seen: as in `KeptAttempts`, with the present times unless the worksheet does not fit the zip.
        saved: by name, when the download or file that had a hand-in was saved, in seconds since 1970.
    """

    present: dict[str, datetime] = field(default_factory=dict)
    seen: dict[str, dict[str, list[str]]] = field(default_factory=dict)
    saved: dict[str, float] = field(default_factory=dict)
    doubts: list[Doubt] = field(default_factory=list)


def read_listed_times(
    hand_ins: Mapping[str, Entry],
    sources: Mapping[str, Origin],
    matches: Mapping[str, Match],
    codes: Mapping[str, str],
    roster: Roster,
    rules: Rules,
) -> ListedTimes:
    """Return the times in the worksheet, beside those that were kept. All mappings are by the hand-ins' names."""
    listed = ListedTimes(seen=deepcopy(rules.attempts.times))
    for attempt in rules.attempts.attempts:
        if "digest" in hand_ins.get(attempt.name, {}):  # otherwise `grade` has since read a file of that name
            listed.saved[attempt.name] = attempt.saved
    zone = rules.deadline.zone if rules.deadline else CourseZone()
    times_by_row = roster.times()
    first_upload = min(map(zone.timestamp, times_by_row.values()), default=math.inf)
    present = [name for name in hand_ins if sources[name].platform == "moodle" and "absent" not in hand_ins[name]]
    zip_saved = max((listed.saved.get(name, 0) for name in present), default=0)
    old_worksheet = _old_worksheet(zip_saved, roster, rules) if times_by_row else []
    listed.doubts += old_worksheet
    for name in present:
        rows = tuple(matches[name].rows) if matches[name].clear else ()
        time = next((times_by_row[row] for row in rows if row in times_by_row), None)
        if time is None:
            continue
        listed.present[name] = time
        student = visible(sources[name].names[0], 120)
        text = time.isoformat(" ")
        kept_times = rules.attempts.times.get(sources[name].student, {})
        codes_then = [code for code, times in kept_times.items() if text in times]
        # A zip that seems older than every upload has a date that is hard to believe.
        if first_upload <= listed.saved.get(name, math.inf) < zone.timestamp(time):
            detail = f"{student}: Moodle lists an upload at {time:%Y-%m-%d %H:%M}, but the zip is older than that."
            listed.doubts.append(Doubt("download", rows, detail))
        elif old_worksheet or codes[name] in codes_then:
            continue
        elif codes_then and not is_blank(hand_ins[name]):
            detail = (
                f"{student}: the file has changed, but its submission time is still {time:%Y-%m-%d %H:%M}; unless you "
                "changed it yourself, download the worksheet and the hand-ins again."
            )
            listed.doubts.append(Doubt("attempt", rows, detail))
        else:
            seen = listed.seen.setdefault(sources[name].student, {})
            seen[codes[name]] = [*kept_times.get(codes[name], ()), text]
    return listed


def _old_worksheet(zip_saved: float, roster: Roster, rules: Rules) -> list[Doubt]:
    """Return a doubt about the whole class if the zip may have late uploads that the worksheet does not list."""
    deadline = rules.deadline
    if not (deadline and deadline.penalty and rules.worksheet_saved):
        return []
    if zip_saved <= max(deadline.zone.timestamp(deadline.due), rules.worksheet_saved + _HOUR):
        return []
    zip_time, worksheet_time = (
        datetime.fromtimestamp(saved, deadline.zone.zone) for saved in (zip_saved, rules.worksheet_saved)
    )
    detail = f"the worksheet was saved at {worksheet_time:%Y-%m-%d %H:%M}, but the zip at {zip_time:%Y-%m-%d %H:%M}."
    return [Doubt("worksheet", tuple(roster.students), detail)]
