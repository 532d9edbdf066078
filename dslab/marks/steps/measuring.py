"""Measures how late each hand-in is. What that costs is decided afterwards, in `penalties`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from dslab.marks.lateness import Deadline, extended
from dslab.marks.platforms.lists import TableDoubt, Target
from dslab.marks.results import Entry
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.rules import Rules


@dataclass(frozen=True)
class Lateness:
    """When the hand-ins came and were due, each by its name.

    Attributes:
        measured: when it came, if a download says so.
        times: the time that counts: that of the first upload of the same answers, or the one that was decided.
        decided: those with such a decision.
        granted: its own deadline in Moodle's worksheet; None if that could not be read.
        extended: its own deadline, from Moodle or from the lecturer.
        days: how many days late it is. One that is only marked as late, without a time, has one day.
        unclear: those that are late unless Moodle's unreadable extension covers them. They have no days.
        table_doubts: about the tables of extensions.
        late_days: as in `Rules`.
    """

    measured: dict[str, datetime]
    times: dict[str, datetime]
    granted: dict[str, datetime | None]
    extended: dict[str, datetime] = field(default_factory=dict)
    days: dict[str, int] = field(default_factory=dict)
    unclear: list[str] = field(default_factory=list)
    table_doubts: list[TableDoubt] = field(default_factory=list)
    late_days: Mapping[int, int] = field(default_factory=dict)
    decided: Collection[str] = ()


def measure_lateness(hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules, log: Log) -> Lateness:
    """Return the times and the days. Without a deadline, only what earlier exports knew is passed on.

    Raises:
        GradebookError: a table of extensions can't be meant as it is.
    """
    if not (deadline := rules.deadline):
        return Lateness(measured=dict(rules.times), times=dict(rules.times), granted=dict(rules.granted))
    own, lines, table_doubts = extended(deadline, matching.scope(rules))
    log.lines.extend(lines)
    granted = _granted_in_moodle(matching, rules.granted)
    for name in hand_ins:
        if (until := granted.get(name)) and deadline.days_after(until, own.get(name, deadline.due)):
            if name in own:
                detail = f"{matching.called(name)}: the extension in Moodle is later than yours, so only that counts."
                table_doubts.append(TableDoubt("extensions", (Target((name,)),), detail))
            own[name] = until
            log.lines.append(f"{matching.called(name)}: due {until:%Y-%m-%d %H:%M}, as granted in Moodle")
    measured = _times(hand_ins, matching, rules.times)
    times, marked_late = _of_first_uploads(measured, matching)
    decided = {name: time for code, time in rules.decided.times.items() for name in matching.with_code(code)}
    times |= {name: time or deadline.due for name, time in decided.items()}
    days = {name: _days(deadline, times.get(name), own.get(name), name in marked_late) for name in hand_ins}
    unclear = [name for name in hand_ins if days[name] and name in granted and not granted[name] and name not in own]
    days |= dict.fromkeys(unclear, 0)
    return Lateness(measured, times, granted, own, days, unclear, table_doubts, rules.late_days, decided.keys())


def _of_first_uploads(measured: Mapping[str, datetime], matching: Matching) -> tuple[dict[str, datetime], set[str]]:
    """Return the times, and what Canvas calls late. Answers that are uploaded again become no later by that."""
    alike = defaultdict(list)
    for name, match in matching.matches.items():
        alike[match.student, matching.fingerprints[name]].append(name)
    times = dict(measured)
    marked_late: set[str] = set()
    for names in alike.values():
        if known := [measured[name] for name in names if name in measured]:
            times |= dict.fromkeys(names, min(known, key=datetime.timestamp))
        if all(matching.origins[name].late for name in names):
            marked_late.update(names)
    return times, marked_late


def _granted_in_moodle(matching: Matching, earlier: Mapping[str, datetime | None]) -> dict[str, datetime | None]:
    """Read the extensions and overrides of Moodle's worksheet. Of a team's, the latest counts."""
    granted = dict(earlier)
    for name, match in matching.matches.items():
        worksheet, rows = matching.roster.in_worksheet(name, match)
        if times := [time for row in rows for time in worksheet.deadlines(row)]:
            granted[name] = max(filter(None, times), key=datetime.timestamp) if all(times) else None
        elif rows and worksheet.status is not None:
            granted.pop(name, None)
    return granted


def _times(hand_ins: Mapping[str, Entry], matching: Matching, earlier: Mapping[str, datetime]) -> dict[str, datetime]:
    """Take each time from the download, or else from the worksheet, or else from an earlier export."""
    times, listed = dict(earlier), matching.roster.times()
    for name, hand_in in hand_ins.items():
        match = matching.matches[name]
        known = [matching.origins[name].time, *(listed.get(row) for row in match.rows if match.clear)]
        known += map(times.get, [name, *reversed(hand_in.get("earlier_names", []))])
        if name in matching.timeline.times:
            known = [matching.timeline.times[name]]
            times.pop(name, None)
        if time := next(filter(None, known), None):
            times[name] = time
    return times


def _days(deadline: Deadline, time: datetime | None, until: datetime | None, is_marked_late: bool) -> int:
    if time:
        return deadline.days_late(time, until)
    return int(is_marked_late and not until)  # Canvas tells only that a hand-in is late, so this is the least
