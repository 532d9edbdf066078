"""Finds the answers that fail only because they were written for another edition of the course.

Names of dslab may change between editions. The student could not know that, so the mark waits for the lecturer.
"""

from __future__ import annotations

import re

from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.cell_names import defined_names, import_statements
from dslab.grading.reading.hand_in_file import HandIn
from dslab.grading.running.merge import asked_names, is_among
from dslab.marks.assignment import Assignment, Cell

_GONE = re.compile(
    r"cannot import name '(\w+)' from 'dslab[.']"
    r"|No module named '(dslab\.[\w.]+)'"
    r"|(?:\bdslab|module 'dslab[\w.]*') has no attribute '(\w+)'"
)
_UNDEFINED = re.compile(r"name '(\w+)' is not defined")
_ARGUMENT = re.compile(r"(\w+)(?:\.\w+)*\(\) got an unexpected keyword argument '(\w+)'")
_FROM_DSLAB = re.compile(r"(?:from|import) dslab\b")


def is_from_other_edition(assignment: Assignment, hand_in: HandIn) -> bool:
    """Tell whether a hand-in was given out with other starter code, set-up cells or checks than the assignment's."""
    for cell in hand_in.cells:
        role, stub = cell.dslab.get("role"), cell.dslab.get("stub")
        if role == "answer" and stub and stub != assignment.stubs.get(str(cell.dslab.get("exercise")), stub):
            return True
        if role in ("setup", "check") and not is_among(cell, set(assignment.given)):
            return True
    return False


def changed_name(error: str, hand_in: HandIn) -> str:
    """Return the name on which an answer has stopped if the course is its source, and "" if the student is."""
    if gone := _GONE.search(error):
        return gone[1] or gone[2] or gone[3]
    code = [cell.source for cell in hand_in.cells if cell.kind == "code"]
    if undefined := _UNDEFINED.search(error):
        name = undefined[1]
        imports = [line for text in code for line in import_statements(text) if _FROM_DSLAB.match(line)]
        return name if any(name in names_in(line)[0] for line in imports) else ""
    if argument := _ARGUMENT.search(error):
        is_own = any(re.search(rf"\b(?:def|class) +{argument[1]}\b", text) for text in code)
        return "" if is_own else f"{argument[2]}="
    return ""


def newly_asked_name(assignment: Assignment, answer: Cell, hand_in: HandIn) -> str:
    """Return a name that an exercise asks for and that the student's notebook never mentions, or ""."""
    asked = asked_names(assignment, answer.exercise).intersection(defined_names(answer.text))
    return min((name for name in asked if not any(name in cell.source for cell in hand_in.cells)), default="")
