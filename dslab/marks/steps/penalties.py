"""Takes off the points for lateness that has been measured."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from dslab.marks.lateness import with_penalty
from dslab.marks.overrides import sum_text
from dslab.marks.results import Entry, is_blank
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.measuring import Lateness
from dslab.marks.text import points_text, visible


def apply_penalties(
    hand_ins: Mapping[str, Entry], lateness: Lateness, percent: float, matching: Matching, log: Log
) -> dict[str, Entry]:
    """Return the hand-ins, each without `percent` of the work's points for each day that it is late."""
    after = {}
    for name, hand_in in hand_ins.items():
        rows = matching.matches[name].rows
        after[name] = late = penalised(hand_in, lateness, percent, matching.called(name), log, rows)
        if "late" in late:
            detail = (
                f"{visible(name, 120)}: {_how_late(late)}; points deducted: {points_text(late['late']['penalty'])}."
            )
            log.doubts.raise_doubt("late", rows, detail)
    return after


def penalised(
    hand_in: Entry, lateness: Lateness, percent: float, called: str, log: Log, rows: Sequence[int] = ()
) -> Entry:
    """Return one hand-in, or one member's share of it, with its penalty. The log has it under the name `called`.

    It is free for as many days as each of the students in `rows` has late days.
    """
    is_empty = is_blank(hand_in) and not hand_in["points"]  # it gains nothing by being late, so it spends no days
    days = 0 if is_empty else lateness.days.get(hand_in["name"], 0)
    if days and hand_in["name"] not in lateness.times:
        hand_in = hand_in | {"marked_late": True}
    late = with_penalty(hand_in, days, percent, min((lateness.late_days.get(row, 0) for row in rows), default=0))
    if "late" in late:
        change = sum_text(hand_in["points"], -late["late"]["penalty"], late["points"])
        log.lines.append(f"{called}: {change} ({_how_late(late)})")
    elif days and hand_in.get("total_by_hand"):
        log.doubts.raise_doubt(
            "rule", (), f"{called}: the hand-in was late, but no penalty is deducted from a new total."
        )
    return late


def _how_late(hand_in: Entry) -> str:
    if "marked_late" in hand_in:
        return "marked as late, which counts as one day"
    days = hand_in["late"]["days"]
    spent = f", late days spent: {hand_in['late']['spent']}" if "spent" in hand_in["late"] else ""
    return ("1 day late" if days == 1 else f"{days} days late") + spent
