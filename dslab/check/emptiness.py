"""Collects signs that a check tested less than its author meant. They stop a build, and never cost a student points."""

from __future__ import annotations

from typing import Any

from dslab.sim import Trace
from dslab.sim.case import Case

from .grading_mode import is_grading
from .liveness.expected_replies import answered_controls
from .missed_faults import missed_faults

MOST_REASONS = 5  # of one cell

_reasons: list[str] = []  # of the cell that is being graded


def note_empty(reason: str) -> None:
    """Tells the grader, which tells the author if it happened with the model answer."""
    if is_grading() and reason not in _reasons and len(_reasons) < MOST_REASONS:
        _reasons.append(reason)


def note_case(case: Case, trace: Trace) -> list[str]:
    """Notes each fault of a prepared run that did not happen as written, and returns a sentence for each."""
    misses = missed_faults(case, trace)
    for miss in misses:
        note_empty(miss)
    return misses


def take_notes() -> dict[str, Any]:
    """Returns and forgets what the last cell noted: why it was `empty`, and whether the answer always `replies`."""
    notes = {"empty": list(_reasons), "replies": bool(answered_controls) and all(answered_controls)}
    _reasons.clear()
    answered_controls.clear()
    return {key: note for key, note in notes.items() if note}
