"""Notices a deadline, a penalty or a time zone that may not be the one that was meant, and whom that affects."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta

from dslab.marks.holds.doubts import Doubt
from dslab.marks.lateness import Deadline, days_late, extended
from dslab.marks.platforms.lists import Scope, TableDoubt, Target, information
from dslab.marks.platforms.times import abbreviation
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.measuring import Lateness
from dslab.marks.steps.rules import Rules
from dslab.marks.text import some
from dslab.marks.time_zones import CourseZone

FAR_DAYS = 60  # a hand-in that is further from its deadline suggests a wrong month or year
SMALLEST_CLASS = 5  # among fewer hand-ins, it says little that more than half are late
_YEAR = timedelta(days=365)


def deadline_doubts(deadline: Deadline, lateness: Lateness, replaced: Collection[str]) -> Iterator[TableDoubt]:
    """Yield why the deadline or the penalty looks mistyped, each time with the hand-ins that may lose other points."""
    times = {name: lateness.times[name] for name in lateness.days if name in lateness.times}
    late = tuple(name for name, days in lateness.days.items() if days)

    def late_if_earlier(by: timedelta) -> tuple[Target, ...]:
        more = [name for name, time in times.items() if deadline.days_late(time + by, lateness.extended.get(name))]
        return (Target((*late, *more)),)

    for sentence, earliest in deadline.doubts:
        seconds = deadline.zone.timestamp(deadline.due) - deadline.zone.timestamp(earliest)
        yield TableDoubt("deadline", late_if_earlier(timedelta(seconds=seconds)), sentence)
    check = f"check whether `due` ({deadline.due:%Y-%m-%d %H:%M}) is correct."
    days = [lateness.days[name] for name in times if name not in replaced]
    if _are_most_over(0, days) or max(days, default=0) > FAR_DAYS:
        longest = "1 day" if max(days) == 1 else f"{max(days)} days"
        detail = f"{sum(map(bool, days))} of {len(days)} hand-ins are late, by up to {longest}; {check}"
        is_evidence = _are_most_over(0 if len(days) >= SMALLEST_CLASS else FAR_DAYS, days)
        yield TableDoubt("deadline", (Target(late),), detail) if is_evidence else information(detail)
    if times and (early := min(days_late(deadline.due, time) for time in times.values())) > FAR_DAYS:
        years = round(timedelta(days=early) / _YEAR)  # a wrong year hides who is late
        detail = f"all hand-ins arrived more than {FAR_DAYS} days early; {check}"
        yield TableDoubt("deadline", late_if_earlier(years * _YEAR), detail)
    if 0 < deadline.penalty < 1:
        detail = f"each day late costs only {deadline.penalty:g}% of the points; for 10%, write 10."
        yield TableDoubt("deadline", (Target(late),), detail)


def _are_most_over(limit: int, days: Sequence[int]) -> bool:
    return 2 * sum(count > limit for count in days) > len(days)


def zone_doubt(
    deadline: Deadline, lateness: Lateness, at_stake: Mapping[str, list[int]], matching: Matching, rules: Rules
) -> list[Doubt]:
    """Return how times without a clear zone were read, if there are any, and whose penalty depends on that.

    Args:
        at_stake: by hand-in, the students whose mark would change with its lateness.
    """
    zone, times = deadline.zone, [deadline.due, *lateness.times.values(), *lateness.extended.values()]
    if not lateness.times or not any(time.tzinfo for time in times):  # all on one clock, whichever it is
        return []
    names = _zone_dependent(deadline, matching.scope(rules), lateness)
    rows = sorted({row for name in names for row in at_stake.get(name, ())})
    if not rows and not (zone.is_guess and any(abbreviation(time) or not time.tzinfo for time in times)):
        return []
    students = some(map(matching.student, rows))
    effect = f"The late penalty is provisional for {students}" if rows else "No mark depends on that"
    todo = f"Replace any abbreviation that is not used in {zone.zone} with its zone's full name"
    if zone.is_guess:
        todo = 'Set `time_zone` to a name such as "America/New_York"'
    return [Doubt("zone", tuple(rows), f"{', and '.join(_guesses(deadline, times))}. {effect}. {todo}.")]


def _zone_dependent(deadline: Deadline, scope: Scope, lateness: Lateness) -> set[str]:
    """Return the hand-ins whose late penalty would differ if a guessed time zone were wrong."""

    def penalties(zone: CourseZone) -> set[tuple[str, float]]:
        trial = replace(deadline, zone=zone)
        own = extended(trial, scope)[0]
        return {
            (name, min(100, trial.penalty * trial.days_late(time, own.get(name), lateness.granted.get(name))))
            for name, time in lateness.times.items()
        }

    assumed = penalties(deadline.zone)
    return {name for zone in deadline.zone.alternatives() for name, _ in penalties(zone) - assumed}


def _guesses(deadline: Deadline, times: Sequence[datetime]) -> Iterator[str]:
    zone = deadline.zone
    if zone.is_guess:
        assumed = zone.zone or f"this machine's (UTC{deadline.due.astimezone():%z})"
        yield f"the course's time zone was assumed to be {assumed}"
    for name, time in {abbreviation(time): time for time in times if abbreviation(time)}.items():
        if zone.timestamp(time) == time.timestamp():
            yield f"{name} was read as UTC{time:%z}"
