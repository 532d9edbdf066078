"""Finds the exercises that lose points only because the hand-in is from another edition of the course.

An edition may rename something or add an exercise. The student could not know that, so the mark waits for the lecturer.
"""

from __future__ import annotations

import re

from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.cell_names import defined_names, import_statements
from dslab.grading.reading.hand_in_file import HandIn
from dslab.grading.running.merge import asked_names, claims_to, is_among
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


def exercises_never_given(assignment: Assignment, hand_in: HandIn) -> list[Cell]:
    """Return the answer cells of the marked exercises that a hand-in has lacked ever since it was given out.

    A notebook's metadata lists the checks that it came with, which tells a new exercise from one that the student has
    deleted. Some editors drop that list, and then any other sign of another edition is taken as evidence.
    """
    marked = [answer for answer in assignment.answers if not answer.elective]
    absent = [answer for answer in marked if not claims_to(answer, hand_in.cells)[0]]
    about = hand_in.metadata.get("dslab")
    given_checks = about.get("checks") if isinstance(about, dict) else None
    if not isinstance(given_checks, list):
        return absent if is_from_other_edition(assignment, hand_in) else []
    given_exercises = {check.exercise for check in assignment.checks if check.id in given_checks}
    return [answer for answer in absent if answer.exercise not in given_exercises]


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
