"""The outcome of running a notebook; by itself, because few processes need pytest and nbval, which load slowly."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, NamedTuple

from dslab.marks.assignment import Assignment


class NbvalError(Exception):
    """pytest could not run the notebook at all; the text has its last words."""


@dataclass(frozen=True)
class Outcome:
    """What became of one cell: "passed", "error", "timeout", "crashed" or "not run".

    `stderr` and `stdout` are what a cell that has passed wrote there. `stdout` and `traceback` may quote hidden checks:
    no report has them.
    """

    what: str
    ename: str = ""
    evalue: str = ""
    stderr: str = ""
    traceback: str = field(default="", compare=False, repr=False)
    stdout: str = field(default="", compare=False, repr=False)


class Ran(NamedTuple):
    """What became of a merged notebook: outcome and feedback by cell id, failing runs as pages, pytest's XML."""

    outcomes: dict[str, Outcome]
    feedback: dict[str, dict[str, Any]]
    runs: dict[str, str]
    junit: str


def read_feedback(folder: Path) -> dict[str, dict[str, Any]]:
    """What the kernel noted about each answer and check, by cell id."""
    file = folder / "feedback.jsonl"
    lines = file.read_text("utf-8").splitlines() if file.exists() else []
    return {record["cell"]: record for record in map(json.loads, lines)}


def culprit(assignment: Assignment, outcomes: dict[str, Outcome]) -> str | None:
    """The exercise whose cell ended the grader's kernel, or None."""
    for cell in assignment.cells:
        if cell.exercise and outcomes.get(cell.id, Outcome("")).what in ("timeout", "crashed"):
            return cell.exercise
    return None
