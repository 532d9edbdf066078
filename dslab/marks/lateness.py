"""Takes points off for lateness, by the times that the platform has noted."""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta

from dslab.marks.assignment import number, total
from dslab.marks.platforms.headings import cell_of, kind_of, number_of, row_text
from dslab.marks.platforms.lists import Listing, Scope, TableDoubt, Target
from dslab.marks.platforms.tables import GradebookError, Rows
from dslab.marks.platforms.times import read_deadline, time_of, time_text
from dslab.marks.platforms.unread import check_unread
from dslab.marks.results import Entry
from dslab.marks.text import some
from dslab.marks.time_zones import CourseZone

_UNITS = ("days", "hours", "minutes")
_SHORT = {"d": "days", "h": "hours", "hour": "hours", "m": "minutes", "min": "minutes", "minute": "minutes"}
_CLOCK = re.compile(r"(?i)(\d\d?(:\d\d){1,2}|\d\d?([.:]\d\d){0,2} ?([ap]\.?m\.?|uhr))"
                    r"( ?[a-z]{1,4}| [a-z]+/\S+| ?(utc|gmt)?[+-][\d:]+)?")  # a time of day, and its zone
_DATE = re.compile(r"(?<![\d\w])20\d\d(?![\d@])|\d[./-]\d+[./-]\d")

# In seconds: two units, and the error from dropping the smaller ones and from a change of the clocks.
_READINGS = ((86400, 3600, 7260), (3600, 60, 3720), (60, 1, 60), (1, 0, 60))


@dataclass(frozen=True)
class Deadline:
    """When hand-ins are due.

    Attributes:
        penalty: per cent of the assignment's points, for each day that has begun.
        extensions: tables of a student and a later time, each with its name.
        grace: moves every deadline.
        doubts: for each reason why `due` may be misread, a sentence and the earliest time that may be meant.
    """

    due: datetime
    penalty: float = 0
    extensions: Sequence[tuple[str, Rows]] = ()
    grace: timedelta = timedelta()
    zone: CourseZone = field(default_factory=CourseZone)
    doubts: Sequence[tuple[str, datetime]] = ()

    def days_after(self, time: datetime, due: datetime) -> int:
        """Counts the days begun between two times as they were written, without any grace."""
        return days_late(self.zone.localize(time), self.zone.localize(due))

    def days_late(self, time: datetime, *extensions: datetime | None) -> int:
        """Counts a hand-in's late days, after the grace and the latest of its extensions."""
        due = max([*filter(None, extensions), self.due], key=self.zone.timestamp)
        return days_late(self.zone.localize(time), self.zone.localize(due), self.grace)


def duration_of(text: str, unit: str = "") -> timedelta | None:
    """The time in a text such as "3 days" or "15min"; a bare number needs a `unit`."""
    found = re.fullmatch(r"\+?(\d{1,4}(?:[.,]\d+)?) ?([^\W\d]*)", text.strip())
    unit = _SHORT.get(found[2].lower(), kind_of(found[2])) if found and found[2] else unit
    return timedelta(**{unit: number_of(found[1]) or 0}) if found and unit in _UNITS else None


def _is_time(text: str) -> bool:
    return len(text) < 80 and bool(duration_of(text) or (_DATE.search(text) and not text.isdecimal()))


def _is_by_day_of(text: str, due: datetime) -> bool:
    return bool((time := time_of(text)) and time.date() <= due.date())


def _take_columns(table: Listing, due: datetime) -> None:
    """A heading such as "new deadline" goes before one such as "date", and that before the look of the cells."""
    clocks = [at for at in table.places("", "due", "until") if any(map(_CLOCK.fullmatch, table.cells(at)))]
    for at in clocks:
        table.kinds[at] = "clock"
    for at in table.places("note"):  # with numbers, it may be the German or French word for a grade
        if not any(cell[:1].isdecimal() for cell in table.cells(at)):
            table.kinds[at] = "remark"
    for kind in ("until", *_UNITS):
        table.take(kind, table.places(kind))
    if not any(table.cells(at) for at in table.places("until", *_UNITS)):
        times = [at for at in table.unknown() if 2 * sum(map(_is_time, table.cells(at))) > len(table.cells(at))]
        table.take("until", [*table.places("due"), *times] or [at for at in table.unknown() if not table.headings][:1])
    if not {"until", *_UNITS} & set(table.taken.values()):
        raise GradebookError(f'{table.name}: no column contains the extended deadlines; name one "until" or "extra '
                             'days"')
    other_dates = [at for at in range(len(table.kinds))
                   if at not in table.taken and any(map(_is_time, table.cells(at)))]
    table.take("clock", [at for at in clocks if at - 1 not in other_dates])
    usual = [at for at in other_dates if all(_is_by_day_of(cell, due) for cell in table.cells(at))]
    for at in sorted({*table.places("due")} & {*other_dates} - {*usual}):
        later = [number for number, row in table.rows.items()
                 if _is_time(cell := cell_of(row, at)) and not _is_by_day_of(cell, due)]
        table.doubt_rows(later, f'{table.name}: "{row_text([table.headings[at]])}" contains a later date, which may be '
                                'the deadline; name the column "until", or put "ignore" before its heading.')
    check_unread(table, 'name a column of extensions "until" or "extra days", and if the table contains points, also '
                        "pass it as marks", usual)


def _until(table: Listing, row: int) -> str:
    """A row's later time, whose date and time of day may stand in two columns."""
    date, clock = table.text(row, "until"), table.text(row, "clock")
    if not clock:
        return date
    date = date.removesuffix(" 00:00:00")  # as a workbook may store a day
    if not _CLOCK.fullmatch(clock) or not _DATE.search(date) or ":" in date:
        raise GradebookError(f"{table.where(row)}: the date and time of day cannot be combined unambiguously; write "
                             "them as 2026-03-31 and 23:59")
    return f"{date} {clock}"


def _time_in(table: Listing, row: int, deadline: Deadline) -> datetime | None:
    """The deadline that a row gives; None if it has none."""
    table.check_commas(row, _UNITS)
    zone, due = deadline.zone, deadline.zone.localize(deadline.due)
    texts = {unit: text for unit in _UNITS if (text := table.text(row, unit))}
    spans = [duration_of(text, unit) for unit, text in texts.items()]
    if None in spans:
        raise GradebookError(f"{table.where(row)}: the number of {' or '.join(texts)} is not valid; write a number "
                             "that is 0 or more")
    later = due + sum(filter(None, spans), timedelta()) if spans else None
    if not (text := _until(table, row)):
        return later
    if number_of(text) is not None:
        raise GradebookError(f'{table.where(row)}: {text} could mean days or hours; name its column "extra days" or '
                             '"extra hours", or write a time such as 2026-03-31 23:59')
    try:
        time, doubt = (due + span, "") if (span := duration_of(text)) else read_deadline(text)[:2]
    except ValueError as error:
        raise GradebookError(f"{table.where(row)}: the time is not recognised: {error}") from None
    if zone.is_trial:
        return time
    if doubt:
        table.doubt_rows([row], f"{table.where(row)}: the time {doubt}.")
    if later and later.timestamp() != zone.timestamp(time):
        raise GradebookError(f"{table.where(row)}: this could mean {time:%Y-%m-%d %H:%M} or {later:%Y-%m-%d %H:%M}; "
                             "keep one")
    if zone.timestamp(time) < due.timestamp():
        raise GradebookError(f"{table.where(row)}: the time is before `due`; write a later one")
    return time


def extended(deadline: Deadline, scope: Scope) -> tuple[dict[str, datetime], list[str], list[TableDoubt]]:
    """The deadlines of the hand-ins that have their own, by name; lines on what was read; and doubts.

    Raises:
        GradebookError: a row or a column can't be meant as it is, or can mean two things.
    """
    found: dict[str, datetime] = {}
    are_spans: dict[tuple[str, Target], list[bool]] = defaultdict(list)  # of each student's extensions
    lines, doubts, timestamp = [], [], deadline.zone.timestamp
    for name, rows in deadline.extensions:
        table = Listing(name, rows, scope, _is_time)
        if not table.rows and not table.headings and table.left_out:
            raise GradebookError(f"{name}: no row contains both a student and a time; write one such row per student")
        if table.rows:
            _take_columns(table, deadline.due)
        times = {row: _time_in(table, row, deadline) for row in table.rows}
        lines += table.how_read()
        for row, time in times.items():
            if time:
                student, target = table.whom(row)
                whose = "" if target.row is None else ", for the whole team" if target.hand_ins else ", no hand-in"
                lines.append(f"{student}: due {time_text(time)}{whose}")
                if days := deadline.days_after(time, deadline.due):
                    table.doubt_if_refused(row)
                if days > 60:
                    table.inform(f"{table.where(row)}: this extends the deadline by {days} days; check the date.")
                if any(timestamp(found.get(one, time)) != timestamp(time) for one in target.hand_ins):
                    table.inform(f"{student}: there are several extensions, so the latest deadline applies.")
                are_spans[student, target].append(not _DATE.search(_until(table, row)))
                found |= {one: max(time, found.get(one, time), key=timestamp) for one in target.hand_ins}
        if not table.rows and not table.doubts:
            table.inform(f"{name}: this table of extensions has no rows; fill it in.")
        if empty := [str(row + 1) for row, time in times.items() if not time]:
            table.inform(f"{name}: ignored row{'s' * (len(empty) > 1)} {some(empty, 100)}, where no extension is "
                         "given.")
        doubts += table.doubts
    return found, lines, [*doubts, *_may_add_up(are_spans)]


def _may_add_up(are_spans: Mapping[tuple[str, Target], list[bool]]) -> Iterator[TableDoubt]:
    """Yield the students with several extensions, of which one may be meant on top of another."""
    by_target: dict[Target, list[bool]] = defaultdict(list)
    for (student, target), theirs in are_spans.items():
        by_target[target] += theirs
        if len(by_target[target]) > 1 and any(by_target[target]):
            yield TableDoubt("extensions", (target,), f"{student}: only the latest of several extensions counts.")


def days_late(time: datetime, due: datetime, grace: timedelta = timedelta()) -> int:
    """How many days have begun since the end of the minute that `due` names, by the clock in its zone."""
    time = time.replace(second=0, microsecond=0)
    if time.timestamp() <= due.timestamp() + grace.total_seconds():
        return 0
    return max(1, math.ceil((datetime.fromtimestamp(time.timestamp(), due.tzinfo) - due - grace) / timedelta(days=1)))


def is_late_by(words: str, time: datetime, due: datetime) -> bool:
    """Tells whether Moodle's words, such as "2 days 9 hours late", can mean the span from `due` to `time`.

    They are translated, so the numbers are tried as days and hours, as hours and minutes, and so on.
    """
    first, second, *_ = [*map(int, re.findall(r"\d{1,3}", words)), 0]
    span = time.timestamp() - due.timestamp()
    return any(abs(first * large + second * small - span) <= slack for large, small, slack in _READINGS)


def with_penalty(hand_in: Entry, days: int, percent: float, free: int = 0) -> Entry:
    """A hand-in of results.json that is so many days late, up to `free` of them at no cost. A total by hand stays."""
    if not days or hand_in.get("problem") or hand_in.get("total_by_hand"):
        return hand_in
    spent = {"spent": min(days, free)} if free else {}
    charged = max(0, days - free)
    penalty = number(round(min(hand_in["points"], hand_in.get("max_points", 0) * charged * percent / 100), 2))
    points = total([hand_in["points"], -penalty])
    return hand_in | {"points": points, "late": {"days": days, "penalty": penalty, **spent}}
