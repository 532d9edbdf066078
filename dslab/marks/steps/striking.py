"""Strikes out questions for the whole class."""

from __future__ import annotations

from collections.abc import Mapping

from dslab.marks.overrides import strike_notes, with_strikes
from dslab.marks.results import Entry
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.steps.rules import Rules


def strike_out(hand_ins: Mapping[str, Entry], matching: Matching, rules: Rules, log: Log) -> dict[str, Entry]:
    """Return the hand-ins with the points for what is struck out.

    Raises:
        GradebookError: nobody has one of these questions, or a new strike can mean several things.
    """
    doubts = strike_notes(list(hand_ins.values()), rules.strike, rules.earlier_strikes)
    log.doubts.extend(doubt.for_roster(matching.rows_of) for doubt in doubts)
    struck = {}
    for name, hand_in in hand_ins.items():
        struck[name], sums = with_strikes(hand_in, rules.strike, rules.average)
        log.lines.extend(f"{matching.called(name)}: {said}" for said in sums)
    return struck
