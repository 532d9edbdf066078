"""Finds the marks that could change if a deadline or a hand-in's time were different.

This runs once the attempts are chosen, because a doubt about lateness holds only the students whose mark rests on it.
Every function here yields doubts about hand-ins, and `raise_lateness_doubts` finds those students.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from datetime import timedelta

from dslab.marks.lateness import Deadline, is_late_by
from dslab.marks.platforms.lists import TableDoubt, Target, information
from dslab.marks.results import Entry
from dslab.marks.steps.deadline_doubts import FAR_DAYS, deadline_doubts, zone_doubt
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.measuring import Lateness
from dslab.marks.steps.rules import Rules
from dslab.marks.text import some, some_names, visible


def raise_lateness_doubts(
    hand_ins: Mapping[str, Entry],
    counted: Mapping[int, Entry],
    lateness: Lateness,
    matching: Matching,
    rules: Rules,
    log: Log,
) -> None:
    """Raise the doubts about lateness. `counted` has the hand-in of each student who is not excused."""
    at_stake = _at_stake(hand_ins, counted, matching, rules)
    replaced = {name for name, hand_in in hand_ins.items() if "replaced_by" in hand_in}
    if deadline := rules.deadline:
        doubts = [
            *_extension_doubts(lateness, deadline, matching),
            *_odd_decided_times(lateness, deadline, matching),
            *_missing_times(hand_ins, lateness, at_stake, matching),
            *_marked_late(lateness, at_stake),
            *deadline_doubts(deadline, lateness, replaced),
            *_unread_extensions(hand_ins, deadline, matching),
        ]
        log.doubts.extend(zone_doubt(deadline, lateness, at_stake, matching, rules))
    else:
        doubts = []
    if deadline or rules.expects_deadline:
        doubts += _disputes(hand_ins, lateness, deadline, matching)
    for kind, whom, detail in doubts:
        rows = [row for target in whom for name in target.hand_ins for row in at_stake.get(name, ())]
        log.doubts.raise_doubt(kind, rows, detail)


def _at_stake(
    hand_ins: Mapping[str, Entry], counted: Mapping[int, Entry], matching: Matching, rules: Rules
) -> dict[str, list[int]]:
    """Return, by hand-in, the students whose mark would change with its lateness."""
    rows = defaultdict(list)
    has_penalty = rules.deadline.penalty if rules.deadline else rules.expects_deadline
    for row, chosen in counted.items():
        if has_penalty and chosen["name"] and not chosen.get("total_by_hand"):
            others = [hand_ins[name] for name in matching.claims[row] if rules.best and name != chosen["name"]]
            for hand_in in filter(_has_points_to_lose, [chosen, *others]):
                rows[hand_in["name"]].append(row)
    return rows


def _has_points_to_lose(hand_in: Entry) -> bool:
    return not hand_in.get("problem") and bool(hand_in["points"] or hand_in.get("late", {}).get("penalty"))


def _about(kind: str, names: Iterable[str], detail: str) -> TableDoubt:
    return TableDoubt(kind, (Target(tuple(names)),), detail)


def _extension_doubts(lateness: Lateness, deadline: Deadline, matching: Matching) -> Iterator[TableDoubt]:
    """No extension matters to a hand-in that came before the usual deadline."""

    def needs_extension(name: str) -> bool:
        time = lateness.times.get(name)
        return bool(deadline.days_late(time)) if time else matching.origins[name].late

    for kind, whom, detail in lateness.table_doubts:
        names = [name for target in whom for name in target.hand_ins if needs_extension(name)]
        if kind != "extensions":
            yield _about(kind, names, detail)
        elif still_late := [name for name in names if lateness.days[name]]:
            yield _about(kind, still_late, detail)
    for name in lateness.unclear:
        detail = (
            f"{matching.called(name)}: Moodle has an extension or an override without a clear date, so no late penalty "
            "was applied; add an [[extension]] with that date."
        )
        yield _about("lateness", [name], detail)


def _odd_decided_times(lateness: Lateness, deadline: Deadline, matching: Matching) -> Iterator[TableDoubt]:
    """A slip in the year or the month would cost all points, or would excuse any lateness."""
    for name in lateness.decided:
        time = lateness.times[name]
        due = lateness.extended.get(name, deadline.due)
        distance = abs(deadline.zone.localize(time) - deadline.zone.localize(due))
        # "On time" is noted as the usual deadline, from which an extension may be far away.
        if time != deadline.due and distance > timedelta(days=FAR_DAYS):
            detail = (
                f"{matching.called(name)}: the decided time, {time:%Y-%m-%d %H:%M}, is more than {FAR_DAYS} days "
                f"from the deadline, {due:%Y-%m-%d %H:%M}."
            )
            yield _about("lateness", [name], detail)


def _missing_times(
    hand_ins: Mapping[str, Entry], lateness: Lateness, at_stake: Collection[str], matching: Matching
) -> Iterator[TableDoubt]:
    """Canvas gives no times either, but it says which hand-ins are late."""
    unknown = [
        name
        for name, hand_in in hand_ins.items()
        if name not in lateness.times and matching.origins[name].platform != "canvas"
        if not hand_in.get("problem") and matching.matches[name].rows
        if "replaced_by" not in hand_in or name in at_stake
    ]
    if not unknown:
        return
    todo = "if you use Moodle, pass the grading worksheet as the gradebook"
    if not any(matching.origins[name].platform for name in unknown):
        todo = "it did not come from the platform"
    elif matching.roster.participants:
        todo = (
            "the worksheet has no readable time for it, so download the worksheet again and do not save it from a "
            "spreadsheet program"
        )
    yield _about("time", unknown, f"{some_names(unknown)}: the submission time is unknown; {todo}.")


def _marked_late(lateness: Lateness, at_stake: Iterable[str]) -> Iterator[TableDoubt]:
    if late := [name for name in at_stake if lateness.days[name] and name not in lateness.times]:
        yield _about("canvas-late", late, "")


def _unread_extensions(hand_ins: Mapping[str, Entry], deadline: Deadline, matching: Matching) -> Iterator[TableDoubt]:
    counting = [hand_in for hand_in in hand_ins.values() if "replaced_by" not in hand_in]
    penalised = [hand_in["name"] for hand_in in counting if hand_in.get("late", {}).get("penalty")]
    platforms = {matching.origins[name].platform for name in penalised}
    if platforms - {"", "moodle", "canvas"} and deadline.penalty and not deadline.extensions:
        yield information(
            "extensions granted on the platform are not read from its download; if there are any, add them to the "
            "semester file."
        )


def _disputes(
    hand_ins: Mapping[str, Entry], lateness: Lateness, deadline: Deadline | None, matching: Matching
) -> Iterator[TableDoubt]:
    """A deadline is typed both here and on the platform, so the two may disagree about who is late."""

    def is_listed(name: str) -> bool:
        """The platform's verdict is about the last upload."""
        if "absent" in hand_ins[name] or name in lateness.decided:
            return False
        listed_time = matching.listed.present.get(name)
        return listed_time is None or listed_time == lateness.times.get(name)

    disputed = {
        name: words
        for name, hand_in in hand_ins.items()
        if not hand_in.get("problem") and not hand_in.get("total_by_hand") and is_listed(name)
        if (words := _disputed_lateness(name, lateness, deadline, matching))
    }
    if not disputed:
        return
    todo = "Nothing was deducted, because this work has no deadline; set its `due`"
    if deadline:
        todo = f"The deadline set here, {deadline.due:%Y-%m-%d %H:%M}, applies; correct `due` or grant an extension"
    listed = some(f"{matching.called(name)} ({words})" for name, words in disputed.items())
    yield _about("lateness", disputed, f"the platform disagrees about lateness: {listed}. {todo}.")


def _disputed_lateness(name: str, lateness: Lateness, deadline: Deadline | None, matching: Matching) -> str:
    """Say how late a hand-in is on the platform and here, unless grace or an extension explains both."""
    worksheet, rows = matching.roster.in_worksheet(name, matching.matches[name])
    theirs = [words for words in map(worksheet.lateness, rows) if words is not None]
    if not deadline:  # with one, Canvas's LATE counts
        theirs = ["LATE"] if matching.origins[name].late else theirs
        return f'"{visible(theirs[0], 60)}" there' if theirs and all(theirs) else ""
    if not theirs or name not in lateness.times:
        return ""
    days = lateness.days[name]
    ours = {0: "on time here", 1: "1 day late here"}.get(days, f"{days} days late here")
    if not all(theirs):  # one member's extension counts for a team
        return f"on time there, {ours}" if days else ""
    return "" if _is_explained(name, theirs, lateness, deadline) else f'"{visible(theirs[0], 60)}" there, {ours}'


def _is_explained(name: str, theirs: Iterable[str], lateness: Lateness, deadline: Deadline) -> bool:
    time, localize = lateness.times[name], deadline.zone.localize
    if not lateness.days[name] and deadline.days_late(time):
        return name in lateness.extended
    dues = [deadline.due, lateness.granted.get(name)] if name in lateness.extended else [deadline.due]
    return any(due and is_late_by(words, localize(time), localize(due)) for words in theirs for due in dues)
