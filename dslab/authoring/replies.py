"""Records in a source which checks require replies, by watching whether the model answers send them."""

from __future__ import annotations

import os
import re

from dslab.authoring.beside import files_beside
from dslab.authoring.cells import Source, SourceCell, short_name
from dslab.authoring.edits import write_built
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.proofs import run_model_answers, unprovable
from dslab.check.liveness.expected_replies import DIRECTIVE, OPTIONAL, REQUIRED
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running.worker_pool import CallError, DiedError
from dslab.grading.scoring.own_exercises import replying_checks, unproved
from dslab.marks.assignment import Assignment

_JUDGES = re.compile(r"\b(?:explore|find_failure|judge_search|verify)\b")


def record_replies(source: Source) -> list[str]:
    """Adds the line that requires replies to each check in which the model answer replies, and says so."""
    if not source.exercises or not hasattr(os, "fork"):  # Windows has no grader
        return []
    assignment = assignment_of(hand_in_of(instructor_notebook(source)), source.name)
    if not (exercises := _undecided_exercises(source, assignment)):
        return []
    try:
        ran = run_model_answers(source, exercises, files_beside(source))
    except (CallError, DiedError):  # `build --check` reports why
        return []
    passed = {check: notes for check, notes in ran.feedback.items() if notes.get("checked")}
    names = replying_checks(assignment, passed)
    checks = [cell for cell in source.cells if cell.name in names]
    for check in reversed(checks):  # from the end, so that the lines above keep their numbers
        _add_line(source, check)
    return [
        f'{short_name(check.path or source.path)}: the check "{check.name}" now contains the line "{REQUIRED}", '
        "because your model answer replies to requests. If a correct answer does not have to reply, change the line to "
        f'"{OPTIONAL}". Reload the file if it is open.'
        for check in checks
    ]


def _undecided_exercises(source: Source, assignment: Assignment) -> list[str]:
    """Returns the exercises that are worth the seconds of a run in the grader."""
    own = set(unproved(assignment)) - unprovable(source).keys()
    checks = [check for check in assignment.checks if check.exercise in own and not DIRECTIVE.search(check.text)]
    if not checks:
        return []
    helpers = [cell.text for cell in assignment.cells if cell.role == "setup"]
    helpers += [data.decode("utf-8", "replace") for name, data in files_beside(source).files if name.endswith(".py")]
    has_helper = any(map(_JUDGES.search, helpers))
    return list(dict.fromkeys(check.exercise for check in checks if has_helper or _JUDGES.search(check.text)))


def _add_line(source: Source, check: SourceCell) -> None:
    """Writes the line below the check's header, or below its cell magic, which must come first."""
    path = (check.path or source.path).resolve()
    lines = path.read_bytes().split(b"\n")
    ending = b"\r" if lines[check.line - 1].endswith(b"\r") else b""
    lines.insert(check.line + check.text.startswith("%%"), REQUIRED.encode() + ending)
    write_built(path, b"\n".join(lines))
