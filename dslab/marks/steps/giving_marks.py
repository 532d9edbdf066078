"""Gives the lecturer's marks to whole hand-ins, and to single students."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from dslab.marks.manual_marks import Mark
from dslab.marks.marking.combine import Numbered
from dslab.marks.overrides import WAITS, Ledger, has_points, is_for_written, was_run, with_mark
from dslab.marks.platforms.tables import GradebookError
from dslab.marks.results import Entry, unmarked, waiting_for_python, without_hand_in
from dslab.marks.steps.log import Log
from dslab.marks.steps.matching import Matching
from dslab.marks.text import visible


@dataclass(frozen=True)
class Marking:
    """What all marks of one piece of work share.

    Attributes:
        ledger: sees to it that no mark counts twice.
        proven: as in `Rules`.
    """

    matching: Matching
    ledger: Ledger
    proven: Collection[str]
    log: Log


def give_marks(hand_ins: Mapping[str, Entry], marks: Numbered, marking: Marking, *, written: bool) -> dict[str, Entry]:
    """Return the hand-ins with the marks for an exam's written questions, or with all other marks for whole hand-ins.

    Raises:
        GradebookError: a mark of a new table does not fit, or may count twice.
    """
    marked = dict(hand_ins)
    for table, mark in marks:
        for name in _meant(mark, marked):
            if is_for_written(marked[name], mark) == written:
                about = _about_hand_in(name, mark, marking.matching)
                marked[name] = _with_logged_mark(marked[name], name, table, mark, about, marking)
    return marked


def without_decided_problems(hand_ins: Mapping[str, Entry]) -> dict[str, Entry]:
    """Return the hand-ins, without the "problem" of those whose checks for a newer Python have all got a mark."""
    cleared = {name: hand_in.copy() for name, hand_in in hand_ins.items()}
    for hand_in in cleared.values():
        if was_run(hand_in) and not waiting_for_python(hand_in):
            hand_in.pop("problem", None)
    return cleared


def personal_marks(marks: Numbered) -> dict[int, Numbered]:
    """Return by row the marks for one member of a team, or for a student without a hand-in."""
    by_row = defaultdict(list)
    for table, mark in marks:
        if mark.target.row is not None:
            by_row[mark.target.row].append((table, mark))
    return by_row


def for_member(row: int, team: Entry, marks: Numbered, marking: Marking) -> Entry:
    """Return a team's hand-in with one member's own marks."""
    for table, mark in marks:
        team = _with_logged_mark(team, row, table, mark, ", for this member only", marking)
    return team


def for_student_alone(
    row: int, hand_ins: Mapping[str, Entry], most: float | None, marks: Numbered, marking: Marking
) -> Entry | None:
    """Return the marks of a student for whom no hand-in counts, or None if they give no points yet."""
    matches = marking.matching.matches
    is_unclear = any(row in match.rows and has_points(hand_ins[name]) for name, match in matches.items())
    is_ungraded = not is_unclear and row in marking.matching.claims
    if is_ungraded and all(mark.kind in ("add", "deduct") for _, mark in marks):
        for _, mark in marks:
            marking.log.doubts.raise_doubt("rule", [row], f"{mark.where}: {mark.points:+g} {WAITS}.")
        return None
    result = without_hand_in(most or math.inf)
    for table, mark in marks:
        if trouble := _trouble_alone(result, mark, is_unclear):
            _leave_out(mark, GradebookError(f"{mark.where}: {trouble}"), marking)
            return None
        result = _with_logged_mark(result, row, table, mark, ", without a hand-in", marking)
    return result


def _trouble_alone(so_far: Entry, mark: Mark, is_unclear: bool) -> str:
    if is_unclear and mark.kind not in ("total", "excused"):
        return 'it is not clear which hand-in belongs to this student; enter the points in a "new total" column'
    if mark.points < 0 and not so_far["points"]:
        return "this student has no hand-in to deduct points from; remove the row"
    return ""


def _meant(mark: Mark, hand_ins: Mapping[str, Entry]) -> Collection[str]:
    """Of a student's files, a mark is for those that could be graded, if there are any."""
    if mark.target.row is not None:
        return ()
    graded = [name for name in mark.target.hand_ins if was_run(hand_ins[name]) or "on_paper" in hand_ins[name]]
    return graded or mark.target.hand_ins


def _about_hand_in(name: str, mark: Mark, matching: Matching) -> str:
    match = matching.matches[name]
    members = f", for all {len(match.rows)} members" if match.clear and len(match.rows) > 1 else ""
    which = f", in {visible(name, 120)}" if len(mark.target.hand_ins) > 1 else ""
    return members + which


def _with_logged_mark(before: Entry, whose: str | int, table: int, mark: Mark, about: str, marking: Marking) -> Entry:
    """Apply one mark. `whose` is a hand-in's name or a student's row, and `about` ends the line in the log."""
    log, overlap = marking.log, marking.ledger.enter(whose, before, table, mark)
    try:
        after, said = with_mark(before, mark)
    except GradebookError as error:
        _leave_out(mark, error, marking)
        return before
    if detail := _surprise(before, mark, said, overlap):
        log.doubts.raise_doubt("rule", (), detail)
    log.lines.append(f"{mark.student}: {said}{about}")
    if mark.question and len(unmarked(after)) < len(unmarked(before)):
        log.routine.add(log.lines[-1])
    return after


def _surprise(before: Entry, mark: Mark, said: str, overlap: str) -> str:
    """Say how a mark acts together with the others, if the lecturer might not expect it."""
    if said.endswith(WAITS):
        return f'{mark.where}: {said}; if it is the whole mark, name its column "points" or "new total".'
    if before.get("total_by_hand") and mark.kind in ("add", "deduct"):
        return (
            f"{mark.where}: this adjustment counts on top of the new total; remove it if the total already includes it."
        )
    if mark.kind == "total" and not (overlap or mark.question) and before.get("added"):
        return f"{mark.where}: this total replaces other marks too, such as the team's; make sure it includes them."
    return overlap


def _leave_out(mark: Mark, error: GradebookError, marking: Marking) -> None:
    """Refuse a new mark that does not fit. One that a new hand-in or a repaired check has outdated is a doubt."""
    if mark.table not in marking.proven:
        raise error
    detail = f"{error}. This row does not count until you correct it."
    marking.log.doubts.raise_doubt("unfit", marking.matching.rows_of(mark.target), detail)
