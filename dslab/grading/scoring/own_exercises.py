"""Tells a lecturer's own exercises from the course's, and says which of their checks test too little."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from dslab.check.liveness.expected_replies import REQUIRED
from dslab.common.places import PACKAGE
from dslab.grading.reading.regions import fingerprint
from dslab.marks.assignment import Assignment

PROVED = "grading/proved.txt"  # the fingerprints of the course's own exercises; `python -m tests.reference` writes it

Notes = Mapping[str, Mapping[str, Any]]  # what the grader's kernel noted, by cell


def fingerprints(assignment: Assignment) -> dict[str, str]:
    """Returns, by exercise, a fingerprint of its model answer and its checks."""
    texts = {exercise: [text] for exercise, text in assignment.solutions.items()}
    for check in assignment.checks:
        texts.get(check.exercise, []).append(check.text)
    return {exercise: fingerprint("\n".join(parts)) for exercise, parts in texts.items()}


def _proved() -> dict[str, str]:
    """Returns the ids of the course's exercises, by their fingerprints."""
    return dict(line.split() for line in (PACKAGE / PROVED).read_text("ascii").splitlines())


def shipped_checks(assignment: Assignment) -> set[str]:
    """Returns the checks of the course's exercises. They are known by id, since an earlier edition's texts differ."""
    names = set(_proved().values())
    return {check.id for check in assignment.checks if check.exercise in names and not check.by_value}


def unproved(assignment: Assignment) -> list[str]:
    """Returns the exercises that a lecturer has written or changed. The course's own tests prove the others."""
    proved = _proved()
    checked = {check.exercise for check in assignment.checks if not check.by_hand}
    return [name for name, digest in fingerprints(assignment).items() if name in checked and digest not in proved]


def empty_tests(assignment: Assignment, notes: Notes, may_be_silent: Collection[str] = ()) -> list[str]:
    """Returns a sentence for each way in which a check tested less than it seems to, given the model answers' notes.

    Args:
        may_be_silent: the checks that need no line that requires replies.
    """
    reasons = [(check.id, reason) for check in assignment.checks for reason in notes.get(check.id, {}).get("empty", ())]
    reasons += [
        (
            check,
            "Your model answer replies to requests, but an answer that never replies can also pass. Run `build`, or "
            f'add the line "{REQUIRED}" to the check.',
        )
        for check in replying_checks(assignment, notes)
        if check not in may_be_silent
    ]
    return [f'the check "{check}" tests less than it seems to. {reason}' for check, reason in reasons]


def replying_checks(assignment: Assignment, notes: Notes) -> list[str]:
    """Returns a lecturer's own checks in which the model answer replies, but which don't require that yet."""
    exercises = unproved(assignment)
    return [
        check.id
        for check in assignment.checks
        if check.exercise in exercises and notes.get(check.id, {}).get("replies")
    ]
