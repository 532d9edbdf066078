"""Tries an assignment's model answers in the grader, so that what can't be graded is known before students get it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from dslab.check.emptiness import END_IN_A_VERDICT
from dslab.check.exercises.last_value import Ending, EndingKind
from dslab.common.limits import ANSWER_SECONDS
from dslab.grading.reading.assignment import assignment_of, missing_assert
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.support_files import Beside
from dslab.grading.scoring.always_true import always_true
from dslab.grading.scoring.own_exercises import PROVED as PROVED
from dslab.grading.scoring.own_exercises import fingerprints as fingerprints
from dslab.grading.scoring.own_exercises import unproved as unproved
from dslab.grading.scoring.unheeded_results import dropped_results, unheeded_results
from dslab.marks.assignment import Assignment


class Trial(NamedTuple):
    """What a trial found, in sentences: `faults` would make marks wrong, whereas `remarks` would not."""

    faults: list[str]
    remarks: list[str]


def cannot_be_graded(reasons: Mapping[str, str]) -> list[str]:
    """Returns a sentence for each check's reason."""
    return [f'the check "{check}" cannot be graded, because {reason}' for check, reason in reasons.items()]


def faults_in_text(assignment: Assignment, beside: Beside) -> list[str]:
    """Returns a sentence for each check with points that lets wrong answers pass, as far as its text shows."""
    marked = {check.id: check for check in assignment.checks if check.points}
    faults = [f'the check "{name}" {fault}' for name, check in marked.items() if (fault := missing_assert(check))]
    reasons = always_true(assignment, beside) | dropped_results(assignment, beside)
    return faults + cannot_be_graded({name: reason for name, reason in reasons.items() if name in marked})


def unreadable_endings(assignment: Assignment, model_endings: Mapping[str, Ending]) -> dict[str, str]:
    """Returns the reason and the way out for each check whose last value `grade` could only compare, by its id."""
    reasons = {}
    for check in assignment.checks:
        ending = model_endings.get(check.id)
        # An ending without a digest is reported among the checks that test too little, which also stop `grade`.
        if check.points and ending and ending.kind is EndingKind.UNKNOWN and ending.digest:
            reasons[check.id] = (
                f"it ends in a string or another object, which dslab cannot read as a verdict. {END_IN_A_VERDICT}"
            )
    return reasons


def try_assignment(notebook: dict[str, Any], beside: Beside) -> Trial:
    """Says what can't be graded of an instructor's notebook, and which model answers this machine could not try."""
    assignment = assignment_of(hand_in_of(notebook), "")
    trial = Trial(faults_in_text(assignment, beside), [])
    trial.faults.extend(cannot_be_graded(unheeded_results(assignment, beside)))
    if not (exercises := unproved(assignment)):
        return trial
    from dslab.grading.reading.required_programs import lacking  # these are slow to load
    from dslab.grading.running.executors import Here
    from dslab.grading.running.worker import Task
    from dslab.grading.scoring.regrade import part_for
    from dslab.sandbox import confinement

    with Here(1) as machine:
        missing = lacking(assignment, machine.missing())
        for name in sorted(missing.keys() & exercises):
            trial.remarks.append(
                f'the model answer to "{name}" was not tested in the grader, because {missing[name]} is not installed'
            )
        if not (exercises := [name for name in exercises if name not in missing]):
            return trial
        layers = tuple(layer.name for layer in machine.layers() if layer.works)
        if not (problem := confinement.why_too_reduced(layers)):
            machine.take(beside)
            data = json.dumps(notebook).encode()
            task = Task(part_for(assignment, exercises), "", data, ANSWER_SECONDS, layers, beside.key, own=True)
            result, problem, *_ = machine.submit(task).result()
    if problem or result is None:
        trial.remarks.append(f"the model answers were not tested in the grader: {problem}")
        return trial
    points = {check.id: check.points for check in assignment.checks}
    for name, reason in result.get("ungradable", {}).items():
        (trial.faults if points[name] else trial.remarks).extend(cannot_be_graded({name: reason}))
    trial.faults.extend(result.get("empty_tests", []))
    trial.faults.extend(cannot_be_graded(unreadable_endings(assignment, result.get("endings", {}))))
    if result["why"] and "cannot be graded" not in result["why"]:
        trial.faults.append(f"your model answers lose points in the grader: {result['why']}")
    return trial
