"""Notices hand-ins that count although they were not submitted, or perhaps not for the right students."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from dslab.marks.holds.doubts import Doubt
from dslab.marks.results import Entry
from dslab.marks.steps.matching import Matching
from dslab.marks.text import visible


def owner_doubts(hand_ins: Mapping[str, Entry], matching: Matching) -> Iterator[Doubt]:
    """Yield the students who have a hand-in, although a file that was named by hand suggests that it is not the one."""
    for name, hand_in in hand_ins.items():
        if matching.origins[name].platform or name in matching.roster.owners or hand_in.keys() & {"on_paper", "absent"}:
            continue
        if not matching.matches[name].rows and (named := matching.rows_named_in(name)):
            yield Doubt("whose", tuple(named))


def submission_doubts(counted: Mapping[int, Entry], matching: Matching) -> Iterator[Doubt]:
    """Yield what the platform says against the hand-ins that count."""
    for name in dict.fromkeys(hand_in["name"] for hand_in in counted.values() if hand_in["name"]):
        origin, match, shown = matching.origins[name], matching.matches[name], visible(name, 120)
        worksheet, listed = matching.roster.in_worksheet(name, match)
        rows = tuple(row for row in match.rows if row in counted and counted[row]["name"] == name)
        if any(map(worksheet.is_draft, listed)):
            detail = (
                f"{matching.called(name)}: Moodle lists this as an unsubmitted draft, but it still counts; if it "
                'should not, set a "new total" of 0.'
            )
            yield Doubt("draft", rows, detail)
        if origin.platform == "moodle" and not origin.number:
            detail = (
                f"{shown}: Moodle's default group pools the students without a team, so this hand-in is for "
                f"{', '.join(map(matching.student, match.rows))}. Send them the feedback page yourself, since the "
                "feedback zip does not reach that group."
            )
            yield Doubt("rule", rows, detail)
            if len(match.rows) > 1:
                yield Doubt("default-group", rows)
