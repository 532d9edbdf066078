"""Finds the holds that follow from a class's hand-ins: what is ungraded or unmarked, and whose work may be missing.

`settle` calls `raise_holds` itself, so the same marks are held with and without a semester file.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from typing import Protocol

from dslab.marks.assignment import total
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import holding_flags, reasons_in
from dslab.marks.overrides import has_points
from dslab.marks.platforms.canvas_names import ANONYMOUS, ANONYMOUS_ADVICE
from dslab.marks.platforms.class_list import is_test_student
from dslab.marks.platforms.origins import Origin
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.results import MACHINE, Entry, has_no_full_sheet, is_only_kept, unmarked
from dslab.marks.steps.rules import Rules
from dslab.marks.text import points_text, visible

Found = Iterator[tuple[str, int]]  # kinds of hold, each with a student's row
# A new total in a table of marks ends every hold except those on the owner and on the tables themselves.
_ENDED_BY_A_TOTAL = KINDS.keys() - {"whose", "unfit", "table", "twice"}


class GradedClass(Protocol):
    """What this module needs of `gradebook_rows.Settled`, which explains these names."""

    rules: Rules
    most: float | None
    hand_ins: dict[str, Entry]
    counted: dict[int, Entry]
    excused: set[int]
    doubts: Doubts

    @property
    def roster(self) -> Roster:
        """The students."""

    @property
    def matches(self) -> Mapping[str, Match]:
        """The rows of each hand-in."""

    @property
    def origins(self) -> Mapping[str, Origin]:
        """What the platform says of each hand-in."""

    def is_canvas_group(self, name: str) -> bool:
        """Tell whether Canvas named a hand-in after something other than one of its students."""


def raise_holds(settled: GradedClass) -> None:
    """Raise these holds in `settled.doubts`, and end those that an excuse or a new total has made irrelevant."""
    rows_by_kind = defaultdict(list)
    for kind, row in (*_in_own_hand_ins(settled), *_without_a_hand_in(settled), *_on_paper(settled)):
        rows_by_kind[kind].append(row)
    for kind, rows in rows_by_kind.items():
        settled.doubts.raise_doubt(kind, rows)
    settled.doubts.extend([*_causes(settled), *_groupmates_of_senders(settled)])
    totals = {row for row, counted in settled.counted.items() if counted.get("total_by_hand")}
    settled.doubts.lift(totals, _ENDED_BY_A_TOTAL)
    for row, counted in settled.counted.items():
        amounts = [mark.get("given", 0) for mark in counted.get("added", ())]
        if settled.most and max(amounts, default=0) > settled.most + settled.rules.extra_points:
            settled.doubts.raise_doubt("too-high", [row])
    settled.doubts.lift(settled.excused, [name for name, kind in KINDS.items() if not kind.doubts_excuses])


class Counted(Protocol):
    """What `raise_too_high` needs, which the marks in a table have too."""

    counted: dict[int, Entry]
    excused: set[int]
    doubts: Doubts


def raise_too_high(marks: Counted, roster: Roster, most: float | None, extra_points: float) -> None:
    """Hold each mark above the work's maximum and its extra points. It is never cut, since it may be a slip."""
    for row, counted in marks.counted.items():
        if most and row not in marks.excused and counted["points"] > total([most, extra_points]):
            marks.doubts.extend([too_high(roster, row, counted["points"], most)])


def too_high(roster: Roster, row: int, points: float, most: float) -> Doubt:
    """Return the hold on a mark above the maximum, with the line that allows it."""
    line = f"extra_points = {points_text(total([points, -most]))}"
    said = f"{points_text(points)} of {points_text(most)} points; if you mean that, add `{line}` to the work's entry"
    return Doubt("too-high", (row,), f"{visible(roster.called(row), 120)}: {said}.")


def raise_unassigned(settled: GradedClass, shown_as_na: Collection[int]) -> None:
    """Hold the students without a hand-in for whom Canvas shows N/A."""
    if rows := lacking_work(settled).intersection(shown_as_na):
        settled.doubts.raise_doubt("unassigned", rows)


def is_placeholder(hand_in: Entry) -> bool:
    """Tell whether this is only the entry that an exam has for each student, in case the answers are on paper."""
    return "on_paper" in hand_in and "problem" in hand_in and "added" not in hand_in


def _is_handed_in(hand_in: Entry) -> bool:
    return not is_placeholder(hand_in) and not is_only_kept(hand_in)


def hand_ins_by_row(settled: GradedClass) -> dict[int, list[str]]:
    """Return the names of the hand-ins that are, or may be, each student's."""
    names = defaultdict(list)
    for name, match in settled.matches.items():
        if _is_handed_in(settled.hand_ins[name]):
            for row in match.rows:
                names[row].append(name)
    return dict(names)


def has_result(counted: Entry | None) -> bool:
    """Tell whether a hand-in or a new total counts for a student. A bonus alone is no result."""
    return bool(counted and (counted["name"] or counted.get("total_by_hand")))


def lacking_work(settled: GradedClass) -> set[int]:
    """Return the students who have neither a hand-in, nor a new total, nor an excuse."""
    rows = set(settled.roster.students) - hand_ins_by_row(settled).keys() - settled.excused
    rows -= _test_students(settled.roster)
    return {row for row in rows if not has_result(settled.counted.get(row))}


def has_left(settled: GradedClass, name: str) -> bool:
    """Tell whether a hand-in without a row is from somebody who was in the class at an earlier export."""
    history = settled.rules.history
    return not ANONYMOUS.search(name) and history.knows(name) and history.has_left(name, settled.roster)


def to_identify(settled: GradedClass) -> list[str]:
    """Return the hand-ins whose owner dslab has to find: all but placeholders, Canvas's test student's and `owners`."""
    roster = settled.roster
    testers = [[row] for row in _test_students(roster)]
    return [
        name
        for name, match in settled.matches.items()
        if name not in roster.owners and _is_handed_in(settled.hand_ins[name]) and match.rows not in testers
    ]


def _test_students(roster: Roster) -> set[int]:
    table = roster.own_table
    return {row for at, row in roster.own_rows.items() if table and is_test_student(table, at)}


def _causes(settled: GradedClass) -> Iterator[Doubt]:
    """Yield what the lecturer needs to know beyond a hold's kind: the grader's words, and which file has no owner."""
    for row, counted in settled.counted.items():
        for kind, words in holding_flags(counted):
            yield Doubt(kind, (row,), f"{visible(settled.roster.called(row), 120)}: {visible(words, 300)}")
    for name in to_identify(settled):
        hand_in, shown = settled.hand_ins[name], f'the hand-in "{visible(name, 120)}"'
        if _is_stray(settled, name):
            advice = 'name the student under `owners`, or use "" if they are not in the class'
            detail = f"{shown} is from somebody who could not be identified; {advice}."
            yield Doubt("outsider", (), ANONYMOUS_ADVICE) if ANONYMOUS.search(name) else Doubt("whose", (), detail)
        for kind in ("problem", "unjudged") if "problem" in hand_in else ():
            if rows := tuple(row for row in settled.matches[name].rows if kind in settled.doubts.holding(row)):
                why = visible(hand_in["problem"], 200)
                yield Doubt(kind, rows, f"{visible(name, 120)}: the hand-in could not be graded ({why}).")


def _in_own_hand_ins(settled: GradedClass) -> Found:
    for row, counted in settled.counted.items():
        if counted["name"]:
            yield from ((reason, row) for reason in reasons_in(counted))
    for row, names in hand_ins_by_row(settled).items():
        theirs = [settled.hand_ins[name] for name in names]
        counting = [hand_in for hand_in in theirs if "replaced_by" not in hand_in]
        if not all(settled.matches[name].clear for name in names):
            yield "whose", row
        if any(hand_in.get("problem", "").startswith(MACHINE) for hand_in in theirs):
            yield "machine", row
        if not has_result(settled.counted.get(row)):
            yield from ((reason, row) for reason in _why_none_counts(counting))


def _why_none_counts(hand_ins: list[Entry]) -> list[str]:
    reasons = [reason for hand_in in hand_ins for reason in reasons_in(hand_in)]
    if "python" in reasons:
        return ["python"]
    return [] if any(map(has_points, hand_ins)) else reasons  # `choose_attempts` has then asked which one counts


def _without_a_hand_in(settled: GradedClass) -> Found:
    """Yield the students whose work may lie elsewhere: in a stray file, on Moodle, or in a group's hand-in."""
    roster, lacking = settled.roster, sorted(lacking_work(settled))
    if any(_is_stray(settled, name) for name in to_identify(settled)):
        yield from (("whose", row) for row in lacking)
    elif table := roster.own_table:
        submitted = {row for at, row in roster.own_rows.items() if table.worksheet.has_submission(at)}
        yield from (("download", row) for row in lacking if row in submitted)
    if not roster.has_teams and any(map(settled.is_canvas_group, to_identify(settled))):
        yield from (("group", row) for row in lacking)


def _groupmates_of_senders(settled: GradedClass) -> Iterator[Doubt]:
    """In Moodle's group submissions, a file that one member has sent by e-mail may be the whole group's."""
    roster, worksheet = settled.roster, settled.roster.own_table
    # Without an upload to Moodle, the worksheet may be another assignment's, which only serves as the class list.
    is_from_moodle = any(origin.platform == "moodle" for origin in settled.origins.values())
    if not (is_from_moodle and worksheet and worksheet.has_group_submissions):
        return
    sent = {name for name, origin in settled.origins.items() if not origin.platform}
    groups = {row: worksheet.team(place) for place, row in roster.own_rows.items() if worksheet.team(place)}
    with_work = {groups[row] for row, names in hand_ins_by_row(settled).items() if row in groups and sent & set(names)}
    for row in sorted(lacking_work(settled)):
        if groups.get(row) in with_work:
            advice = "if it counts for the whole group, list the members under `owners`"
            yield Doubt("whose", (row,), f"{visible(roster.called(row), 120)}: a groupmate has sent a file; {advice}.")


def _is_stray(settled: GradedClass, name: str) -> bool:
    if not settled.matches[name].rows:
        return not has_left(settled, name)
    return not all(map(settled.roster.submitter, settled.hand_ins[name].get("submitters", ())))


def _on_paper(settled: GradedClass) -> Found:
    """Yield the students who have no notebook for an exam, unless a marker has found that they were absent."""
    with_work = hand_ins_by_row(settled).keys() | settled.counted.keys()
    may_be_on_paper = _may_be_on_paper(settled)
    for name, hand_in in settled.hand_ins.items():
        if is_placeholder(hand_in) and (may_be_on_paper or has_no_full_sheet(hand_in)):
            rows = [row for row in settled.matches[name].rows if row not in with_work]
            yield from ((reason, row) for row in rows for reason in reasons_in(hand_in))


def _may_be_on_paper(settled: GradedClass) -> bool:
    """Tell whether answers may lie in a pile of paper. They do not if all others used notebooks, which are marked."""
    counted = [hand_in for hand_in in settled.counted.values() if hand_in["name"] and not is_placeholder(hand_in)]
    if not counted or any("typed" in hand_in for hand_in in settled.hand_ins.values()):
        return True
    return any(unmarked(hand_in) or ("on_paper" in hand_in and "problem" not in hand_in) for hand_in in counted)
