"""Tries an assignment's model answers in the grader, so that what can't be graded is known before students get it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from dslab.check.expected_replies import REQUIRED
from dslab.grading.reading.always_true import always_true
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.regions import fingerprint
from dslab.grading.reading.support_files import Beside
from dslab.limits import ANSWER_SECONDS
from dslab.marks.assignment import Assignment
from dslab.places import PACKAGE

PROVED = "grading/proved.txt"  # the fingerprints of the course's own exercises; `python -m tests.reference` writes it

Notes = Mapping[str, Mapping[str, Any]]  # what the grader's kernel noted, by cell


def cannot_be_graded(reasons: Mapping[str, str]) -> list[str]:
    """Returns a sentence for each check's reason."""
    return [f'the check "{check}" cannot be graded, because {reason}' for check, reason in reasons.items()]


def empty_tests(assignment: Assignment, notes: Notes) -> list[str]:
    """Returns a sentence for each way in which a check tested less than it seems to, given the model answers' notes."""
    reasons = [(check.id, reason) for check in assignment.checks for reason in notes.get(check.id, {}).get("empty", ())]
    reasons += [(check, "Your model answer replies to requests, but an answer that doesn't can pass. "
                        f'Run `build`, or add the line "{REQUIRED}" to the check.')
                for check in replying_checks(assignment, notes)]
    return [f'the check "{check}" tests less than it seems to. {reason}' for check, reason in reasons]


def replying_checks(assignment: Assignment, notes: Notes) -> list[str]:
    """Returns the checks of a lecturer's own exercises in which the model answer replies, and which don't say so yet."""
    exercises = unproved(assignment)
    return [check.id for check in assignment.checks
            if check.exercise in exercises and notes.get(check.id, {}).get("replies")]


def fingerprints(assignment: Assignment) -> dict[str, str]:
    """Returns, by exercise, a fingerprint of its model answer and its checks."""
    texts = {exercise: [text] for exercise, text in assignment.solutions.items()}
    for check in assignment.checks:
        texts.get(check.exercise, []).append(check.text)
    return {exercise: fingerprint("\n".join(parts)) for exercise, parts in texts.items()}


def unproved(assignment: Assignment) -> list[str]:
    """Returns the exercises that a lecturer has written or changed. The course's own tests prove the others."""
    proved = (PACKAGE / PROVED).read_text("ascii").split()
    checked = {check.exercise for check in assignment.checks if not check.by_hand}
    return [name for name, digest in fingerprints(assignment).items() if name in checked and digest not in proved]


def trial_warnings(notebook: dict[str, Any], beside: Beside) -> Iterator[str]:
    """Says what can't be graded of an instructor's notebook, and which model answers this machine could not try."""
    assignment = assignment_of(hand_in_of(notebook), "")
    if not (exercises := unproved(assignment)):
        return
    from dslab.grading.reading.required_programs import lacking  # these are slow to load
    from dslab.grading.running.executors import Here
    from dslab.grading.running.worker import Task
    from dslab.grading.scoring.regrade import part_for
    from dslab.sandbox import confinement

    yield from cannot_be_graded(always_true(assignment, beside))
    with Here(1) as machine:
        missing = lacking(assignment, machine.missing())
        for name in sorted(missing.keys() & exercises):
            yield f'the model answer of "{name}" was not tried in the grader, because {missing[name]} is not installed'
        if not (exercises := [name for name in exercises if name not in missing]):
            return
        layers = tuple(layer.name for layer in machine.layers() if layer.works)
        if not (problem := confinement.why_too_reduced(layers)):
            machine.take(beside)
            data = json.dumps(notebook).encode()
            task = Task(part_for(assignment, exercises), "", data, ANSWER_SECONDS, layers, beside.key, own=True)
            result, problem, *_ = machine.submit(task).result()
    if problem or result is None:
        yield f"the model answers were not tried in the grader: {problem}"
        return
    yield from cannot_be_graded(result.get("ungradable", {}))
    yield from empty_tests(assignment, result.get("notes", {}))
    if result["why"] and "cannot be graded" not in result["why"]:
        yield f"your model answers lose points in the grader: {result['why']}"
