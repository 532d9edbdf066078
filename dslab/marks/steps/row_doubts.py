"""Says why rows of a gradebook are not filled, and which of the filled ones are odd.

These sentences depend on which rows the gradebook has, so they are worded when its column is filled. They hold no
mark: `class_holds` has found the students whom their causes affect.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator

from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubts import Doubt
from dslab.marks.overrides import has_points, lacks_short_answers
from dslab.marks.results import Entry, is_only_kept, unmarked, waiting_for_python
from dslab.marks.text import some, some_names, visible


def row_doubts(settled: Settled) -> Iterator[Doubt]:
    """Yield the sentences on hand-ins without a row or without points, on odd results, and on empty rows."""
    graded = {settled.matches[name].student for name, hand_in in settled.hand_ins.items() if has_points(hand_in)}
    for name, hand_in in settled.hand_ins.items():
        match = settled.matches[name]
        if settled.is_set_aside(name) or is_only_kept(hand_in):
            continue
        if has_points(hand_in):
            yield from _unmatched(hand_in, settled)
        elif not any("problem" in settled.doubts.holding(row) for row in match.rows):  # that hold names the cause
            has_another = match.student in graded or "replaced_by" in hand_in
            yield Doubt("not-filled", (), f"{visible(name, 120)}: {_why_no_points(hand_in, has_another)}.")
    yield from _odd_results(settled)
    yield from _empty_rows(settled)


def _why_no_points(hand_in: Entry, has_another: bool) -> str:
    if "on_paper" in hand_in:
        return "there is no hand-in and no mark for an answer on paper, so the cell is unchanged"
    if waiting_for_python(hand_in):
        return f"no points were filled in ({visible(hand_in['problem'], 400)})"
    instead = "another file from this student counts" if has_another else "no points were filled in"
    return f"it could not be graded ({visible(hand_in['problem'], 200)}), and {instead}"


def _unmatched(hand_in: Entry, settled: Settled) -> Iterator[Doubt]:
    name, roster = hand_in["name"], settled.roster
    shown, match = visible(name, 120), settled.matches[name]
    if _rows_by_name_only(name, settled):
        detail = (
            f"{shown}: the gradebook lists this name with a different participant number, so it seems to be another "
            "assignment's worksheet; download the worksheet for this assignment."
        )
        yield Doubt("whose", (), detail)
    elif not match.rows:
        yield Doubt("not-filled", (), f"{shown}: no gradebook row matches this id, login, e-mail address or name.")
    elif not match.clear:
        where = " and ".join(str(row + 1) for row in match.rows)
        yield Doubt("whose", (), f"{shown}: rows {where} of the gradebook both match, so neither was filled.")
    elif missing := [known[2] for known in hand_in.get("submitters", ()) if not roster.submitter(known)]:
        members = some(visible(member, 120) for member in missing)
        yield Doubt("outsider", (), f"{shown}: no gradebook row was found for {members} in this group.")
    elif len(match.rows) == 1 and "replaced_by" not in hand_in and settled.is_canvas_group(name):
        detail = (
            f"{shown}: this seems to be a group hand-in, but Canvas names only one member, "
            f'{settled.matching.called(name)}; give the others a "new total".'
        )
        yield Doubt("group", (), detail)


def _rows_by_name_only(name: str, settled: Settled) -> list[int]:
    """Return the rows of a worksheet that have the name of a hand-in's student, but another participant number."""
    if settled.matches[name].rows or not settled.roster.participants:
        return []
    return settled.roster.find(settled.origins[name].names, ["words"])


def _is_unread(hand_in: Entry) -> bool:
    written = set(unmarked(hand_in)) - set(waiting_for_python(hand_in))
    return bool(written) and "excused" not in hand_in and ("exam" not in hand_in or has_points(hand_in))


def _odd_results(settled: Settled) -> Iterator[Doubt]:
    def is_turned(hand_in: Entry) -> bool:
        name, roster = hand_in["name"], settled.roster
        is_by_name = bool(settled.matches[name].rows) and not roster.participants
        return is_by_name and roster.is_turned(settled.origins[name].names or name.split("/"))

    def about(kind: str, applies: Callable[[Entry], object], words: str) -> list[Doubt]:
        names = [
            name for name, hand_in in settled.hand_ins.items() if "replaced_by" not in hand_in and applies(hand_in)
        ]
        return [Doubt(kind, (), f"{some_names(names)}: {words}.")] if names else []

    yield from about(
        "turned-name",
        is_turned,
        "the matched row has the parts of this name in a different order; make sure that it is the same person",
    )
    yield from about(
        "rule",
        lambda hand_in: hand_in.get("outdated_marks") and _is_unread(hand_in),
        "a mark was not used, because the answer has changed since it was given",
    )
    yield from about(
        "not-filled",
        _is_unread,
        "an answer still needs to be marked by hand; put the file saved from by-hand.html into the reports folder",
    )
    yield from about(
        "short",
        lambda hand_in: lacks_short_answers(hand_in) and not hand_in.get("problem"),
        "only marks for answers on paper count, since there is no notebook; enter the short questions too",
    )


def _empty_rows(settled: Settled) -> Iterator[Doubt]:
    roster, told = settled.roster, {*settled.counted, *settled.excused}
    for name, match in settled.matches.items():
        if not is_only_kept(settled.hand_ins[name]) or any(map(settled.doubts.holding, match.rows)):
            told.update(match.rows, _rows_by_name_only(name, settled))
    unchanged = "there is no hand-in, so the cell is unchanged."
    for row in (row for row in roster.students if row not in told):
        if roster.worksheet.has_submission(row):
            detail = (
                f"{visible(roster.display_name(row), 120)}: {unchanged} Moodle lists a submission; if it arrived after "
                "your download, download and grade again."
            )
            yield Doubt("download", (), detail)
        else:
            yield Doubt("no-hand-in", (row,), f"row {row + 1}, {visible(roster.label(row), 120)}: {unchanged}")
