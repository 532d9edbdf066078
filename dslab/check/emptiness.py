"""Collects signs that a check tested less than its author meant. They stop a build, and never cost a student points."""

from __future__ import annotations

from typing import Any

from dslab.sim import Trace
from dslab.sim.case import Case

from .exercises.last_value import Ending, EndingKind, ending_of
from .grading_mode import is_grading
from .liveness.expected_replies import answered_controls
from .missed_faults import missed_faults

MOST_REASONS = 5  # of one cell

END_IN_A_VERDICT = "End the check with an `assert`"

_reasons: list[str] = []  # of the cell that is being graded
_endings: list[Ending] = []  # of the same


def note_empty(reason: str) -> None:
    """Tells the grader, which tells the author if it happened with the model answer."""
    if is_grading() and reason not in _reasons and len(_reasons) < MOST_REASONS:
        _reasons.append(reason)


def note_ending(value: object) -> None:
    """Tells the grader the value of a check's last line."""
    ending = ending_of(value)
    _endings.append(ending)
    if ending.kind is EndingKind.UNKNOWN and not ending.digest:  # not even the model answer can be compared with it
        type_name = type(value).__name__
        note_empty(f"Its last value is of type {type_name}, which dslab cannot read as a verdict. {END_IN_A_VERDICT}.")


def note_case(case: Case, trace: Trace) -> list[str]:
    """Notes each fault of a prepared run that did not happen as written, and returns a sentence for each."""
    misses = missed_faults(case, trace)
    for miss in misses:
        note_empty(miss)
    return misses


def take_notes() -> dict[str, Any]:
    """Returns and forgets what the last cell noted: why it was `empty`, if it always `replies`, and its `ending`."""
    notes: dict[str, Any] = {"empty": list(_reasons), "replies": bool(answered_controls) and all(answered_controls)}
    if _endings:
        notes["ending"] = _endings[0]  # a `plain_check` notes the value first, and then hides it from the grader
    _endings.clear()
    _reasons.clear()
    answered_controls.clear()
    return {key: note for key, note in notes.items() if note}
