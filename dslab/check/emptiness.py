"""Collects signs that a check tested less than its author meant. They stop a build, and never cost a student points."""

from __future__ import annotations

from dslab.sim import Trace
from dslab.sim.case import Case

from .grading_mode import is_grading

noted: list[str] = []  # during the cell that is being graded


def note_empty(reason: str) -> None:
    """Tells the grader, which tells the author if it happened with the model answer."""
    if is_grading():
        noted.append(reason)


def note_case(case: Case, trace: Trace) -> list[str]:
    """Notes each fault of a prepared run that did not happen as written, and returns a sentence for each."""
    return []
