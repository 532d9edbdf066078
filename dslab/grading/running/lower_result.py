"""Takes back a pass that a second run does not repeat. See student_process/changed_arguments.py for that run."""

from __future__ import annotations

import math
from typing import Any

from dslab.grading.running.outcome import Outcome, Ran
from dslab.marks.assignment import Assignment

# The second run may carry hidden cases into a visible check's data, so nothing that it says is shown.
CHANGES_ARGUMENT = (
    "the answer changes an argument that the check passed to it, so the check fails. Change a copy instead"
)


def changing_exercises(assignment: Assignment, ran: Ran) -> set[str]:
    """Return the exercises whose answer has changed an argument, and has passed a check."""
    notes = [(check.exercise, ran.feedback.get(check.id, {})) for check in assignment.checks]
    changing = {exercise for exercise, note in notes if note.get("changes_argument")}
    passing = {exercise for exercise, note in notes if has_passed(note)}
    return changing & passing


def lower_result(first: Ran, second: Ran) -> Ran:
    """Return the first run, with the verdict of the second for each check that has fared worse there."""
    lower = first
    for check, again in second.feedback.items():
        note = first.feedback.get(check, {})
        is_undecided = any(again.get(key) for key in ("gone", "ungradable", "not_checked"))
        if not has_passed(note) or is_undecided:
            continue
        has_complained = bool(second.outcomes.get(check, Outcome("passed")).stderr)
        if "error" in again or (has_complained and not first.outcomes[check].stderr) or _ends_otherwise(note, again):
            lower = with_failure(lower, check, CHANGES_ARGUMENT)
        elif _points(again) < _points(note):
            with_fewer_points = note | {"value": again["value"]}
            lower = lower._replace(feedback={**lower.feedback, check: with_fewer_points})
    return lower


def _ends_otherwise(note: dict[str, Any], again: dict[str, Any]) -> bool:
    """Tell whether the last value has changed between the runs, unless it has become a number of points."""
    return again.get("ending") != note.get("ending") and "value" not in again


def with_failure(ran: Ran, check: str, why: str) -> Ran:
    """Return the run as if an assertion of this check had failed."""
    outcome = Outcome("error", "AssertionError", why)
    note = ran.feedback[check] | {"checked": False, "error": "AssertionError", "said": why}
    return ran._replace(outcomes={**ran.outcomes, check: outcome}, feedback={**ran.feedback, check: note})


def has_passed(note: dict[str, Any]) -> bool:
    """Tell whether a check has run to its end without a failure."""
    return bool(note.get("checked")) and "error" not in note


def _points(note: dict[str, Any]) -> float:
    """Return the points that a check's last line awards, where infinity stands for all of them."""
    value = note.get("value")
    return value if isinstance(value, float) else math.inf
