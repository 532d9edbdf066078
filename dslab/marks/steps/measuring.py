"""Measures how late each hand-in is. What that costs is decided afterwards, in `penalties`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping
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
        times: when it came, if the platform says so or the lecturer has decided it.
        decided: the times of such decisions; None stands for "on time".
        granted: its own deadline in Moodle's worksheet; None if that could not be read.
        extended: its own deadline, from Moodle or from the lecturer.
        days: how many days late it is. One that is only marked as late, without a time, has one day.
        unclear: those that are late unless Moodle's unreadable extension covers them. They have no days.
        table_doubts: about the tables of extensions.
        late_days: as in `Rules`.
    """

    times: dict[str, datetime]
    granted: dict[str, datetime | None] = field(default_factory=dict)
    extended: dict[str, datetime] = field(default_factory=dict)
    days: dict[str, int] = field(default_factory=dict)
    unclear: list[str] = field(default_factory=list)
    table_doubts: list[TableDoubt] = field(default_factory=list)
    late_days: Mapping[int, int] = field(default_factory=dict)
    decided: Mapping[str, datetime | None] = field(default_factory=dict)


def measure_lateness(hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules, log: Log) -> Lateness:
    """Return the times and the days. Without a deadline, there are only the times.

    Raises:
        GradebookError: a table of extensions can't be meant as it is.
    """
    times, marked_late = _of_first_uploads(hand_ins, matching, rules)
    if not (deadline := rules.deadline):
        return Lateness(times)
    own, lines, table_doubts = extended(deadline, matching.scope(rules))
    log.lines.extend(lines)
    granted = _granted_in_moodle(matching)
    for name in hand_ins:
        if (until := granted.get(name)) and deadline.days_after(until, own.get(name, deadline.due)):
            if name in own:
                detail = f"{matching.called(name)}: the extension in Moodle is later than yours, so only that counts."
                table_doubts.append(TableDoubt("extensions", (Target((name,)),), detail))
            own[name] = until
            log.lines.append(f"{matching.called(name)}: due {until:%Y-%m-%d %H:%M}, as granted in Moodle")
    decided = {name: time for code, time in rules.decided.times.items() for name in matching.with_code(code)}
    times |= {name: time or deadline.due for name, time in decided.items()}
    days = {name: _days(deadline, times.get(name), own.get(name), name in marked_late) for name in hand_ins}
    unclear = [name for name in hand_ins if days[name] and name in granted and not granted[name] and name not in own]
    days |= dict.fromkeys(unclear, 0)
    return Lateness(times, granted, own, days, unclear, table_doubts, rules.late_days, decided)


def _listed_time(hand_in: Entry, matching: Matching, rules: Rules) -> datetime | None:
    """Return Moodle's time for a hand-in. If worksheets disagree, only a decision takes the earlier one."""
    name = hand_in["name"]
    times = matching.listed_times(name)
    if times and matching.codes[name] in rules.decided.chosen:
        return times[0]
    if "absent" not in hand_in:
        return matching.listed.present.get(name)
    # An attempt that cannot count is only compared with the present one, so it gets the benefit of the doubt.
    return max(times, default=None) if rules.best else min(times, default=None)


def _of_first_uploads(
    hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules
) -> tuple[dict[str, datetime], set[str]]:
    """Return the times, and what Canvas calls late. Answers that are uploaded again become no later by that."""
    measured = {}
    alike = defaultdict(list)
    for name, hand_in in hand_ins.items():
        origin = matching.origins[name]
        if time := origin.time or _listed_time(hand_in, matching, rules):
            measured[name] = time
        # Neither a kept attempt nor a file from elsewhere lends its time to a present hand-in.
        is_chosen = rules.best or matching.codes[name] in rules.decided.chosen
        is_apart = "absent" in hand_in and not is_chosen
        owner = matching.matches[name].student
        alike[owner, origin.platform, matching.fingerprints[name], is_apart].append(name)
    times = dict(measured)
    marked_late: set[str] = set()
    for names in alike.values():
        if known := [measured[name] for name in names if name in measured]:
            times |= dict.fromkeys(names, min(known, key=datetime.timestamp))
        if all(matching.origins[name].late for name in names):
            marked_late.update(names)
    return times, marked_late


def _granted_in_moodle(matching: Matching) -> dict[str, datetime | None]:
    """Read the extensions and overrides of Moodle's worksheet. Of a team's, the latest counts."""
    granted: dict[str, datetime | None] = {}
    for name, match in matching.matches.items():
        worksheet, rows = matching.roster.in_worksheet(name, match)
        if times := [time for row in rows for time in worksheet.deadlines(row)]:
            granted[name] = max(filter(None, times), key=datetime.timestamp) if all(times) else None
    return granted


def _days(deadline: Deadline, time: datetime | None, until: datetime | None, is_marked_late: bool) -> int:
    if time:
        return deadline.days_late(time, until)
    return int(is_marked_late and not until)  # Canvas tells only that a hand-in is late, so this is the least
