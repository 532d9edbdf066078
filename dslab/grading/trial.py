"""Tries an assignment's model answers in the grader, so that what can't be graded is known before students get it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any

from dslab.grading.reading.always_true import always_true
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.support_files import Beside
from dslab.grading.scoring.own_exercises import PROVED as PROVED
from dslab.grading.scoring.own_exercises import fingerprints as fingerprints
from dslab.grading.scoring.own_exercises import unproved as unproved
from dslab.limits import ANSWER_SECONDS


def cannot_be_graded(reasons: Mapping[str, str]) -> list[str]:
    """Returns a sentence for each check's reason."""
    return [f'the check "{check}" cannot be graded, because {reason}' for check, reason in reasons.items()]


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
            yield f'the model answer to "{name}" was not tested in the grader, because {missing[name]} is not installed'
        if not (exercises := [name for name in exercises if name not in missing]):
            return
        layers = tuple(layer.name for layer in machine.layers() if layer.works)
        if not (problem := confinement.why_too_reduced(layers)):
            machine.take(beside)
            data = json.dumps(notebook).encode()
            task = Task(part_for(assignment, exercises), "", data, ANSWER_SECONDS, layers, beside.key, own=True)
            result, problem, *_ = machine.submit(task).result()
    if problem or result is None:
        yield f"the model answers were not tested in the grader: {problem}"
        return
    yield from cannot_be_graded(result.get("ungradable", {}))
    yield from result.get("empty_tests", [])
    if result["why"] and "cannot be graded" not in result["why"]:
        yield f"your model answers lose points in the grader: {result['why']}"
