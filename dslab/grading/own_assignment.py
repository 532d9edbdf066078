"""Reads a student's notebook as its own assignment, so that `grade` and nbval run the cells that the grader would."""

from __future__ import annotations

import builtins
from dataclasses import replace
from pathlib import Path

from dslab.check.exercises.duplicates import Duplicates, defines, find_duplicates
from dslab.common.contents import CELLS, read_data
from dslab.grading.reading import regions
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import HandIn, HandInCell
from dslab.grading.running.merge import claims_to, counted_claim
from dslab.marks.assignment import Assignment


def own_assignment(notebook: HandIn, path: Path) -> Assignment:
    """Returns the assignment that a notebook was given out as, with its visible checks.

    Raises:
        HandInError: it has no answer cell or no check.
    """
    assignment = assignment_of(_as_given_out(_with_lost_answers(notebook)), path.stem, own=True)
    if "dslab" not in notebook.metadata:
        # Unmarked cells count as set-up here, but one that replaces an answer before its check is the student's.
        stray = {cell.source for found in duplicates_in(assignment, notebook).values() for cell in found.cells}
        cells = tuple(cell for cell in assignment.cells if cell.role != "setup" or cell.text not in stray)
        assignment = replace(assignment, cells=cells)
    # Cells that the student added, changed or split off were not given out: an answer may use what they define.
    originals = read_data(path.absolute().parent, CELLS).get(assignment.name, ())
    given = [cell["source"] for cell in originals if "source" in cell]
    given = given or [cell.source for cell in notebook.cells if cell.dslab.get("role", "answer") != "answer"]
    given += [cell.text for cell in assignment.cells]
    return replace(assignment, given=tuple(map(regions.fingerprint, given)), trusted=True)


def duplicates_in(assignment: Assignment, notebook: HandIn) -> dict[str, Duplicates]:
    """Returns the competing cells of each exercise that has any."""
    found = {}
    for answer in assignment.answers:
        if not (claims := claims_to(answer, notebook.cells)[0]):
            continue
        counted = counted_claim(claims, assignment.stubs[answer.exercise])
        checks = [check for check in assignment.checks if check.exercise == answer.exercise]
        cells = [cell for cell in notebook.cells if cell.kind == "code" or cell in claims]
        if "dslab" not in notebook.metadata:
            cells = _near_answer(cells, claims)
        names = {name for check in checks for name in names_in(check.text)[1]}
        if (duplicates := find_duplicates(cells, claims, counted, names)).cells:
            found[answer.exercise] = duplicates
    return found


def _near_answer(cells: list[HandInCell], claims: list[HandInCell]) -> list[HandInCell]:
    """Returns an answer's cells and the unmarked ones that follow them. Any other may be the lecturer's."""
    near, follows_answer = [], False
    for cell in cells:
        follows_answer = cell in claims or (follows_answer and cell.grade_id is None)
        if follows_answer:
            near.append(cell)
    return near


def _with_lost_answers(notebook: HandIn) -> HandIn:
    """Marks a cell as the answer where an exercise has lost its own: one with its marker line, or with its names."""
    cells = list(notebook.cells)
    given = {
        name for cell in cells if cell.dslab.get("role") in ("setup", "check") for name in names_in(cell.source)[0]
    }
    answered = {cell.dslab.get("exercise") for cell in cells if cell.dslab.get("role") == "answer"}
    for check in notebook.cells:
        exercise = check.dslab.get("exercise")
        if check.dslab.get("role") != "check" or exercise in answered:
            continue
        names = names_in(check.source)[1] - given - vars(builtins).keys()
        own = [at for at, cell in enumerate(cells) if cell.kind == "code" and not cell.dslab]
        found = [at for at in own if cells[at].id == f"{exercise}-exercise"]
        found += [at for at in own if exercise in regions.marked_exercises(cells[at].source)]
        found += [at for at in reversed(own) if any(defines(cells[at], name) for name in names)]
        if found:
            about = {key: check.dslab[key] for key in ("exercise", "service", "elective") if key in check.dslab}
            cells[found[0]] = replace(cells[found[0]], dslab=about | {"role": "answer"})
            answered.add(exercise)
    return replace(notebook, cells=tuple(cells))


def _as_given_out(notebook: HandIn) -> HandIn:
    """Leaves out the copies of answers, and puts a moved answer back between its task and its checks."""
    index = {cell.id: at for at, cell in enumerate(notebook.cells)}
    first_check = {
        cell.dslab.get("exercise"): index[cell.id]
        for cell in reversed(notebook.cells)
        if cell.dslab.get("role") == "check"
    }
    # Splitting or pasting can take the original's id away, and then the first cell with its metadata stands for it.
    answers = {
        cell.dslab.get("exercise"): at
        for at, cell in reversed(list(enumerate(notebook.cells)))
        if cell.dslab.get("role") == "answer"
    }
    placed: list[tuple[float, HandInCell]] = []
    for at, cell in enumerate(notebook.cells):
        exercise = cell.dslab.get("exercise")
        task, answer = index.get(f"{exercise}-statement", -1), index.get(f"{exercise}-exercise", answers.get(exercise))
        if answer == at:
            placed.append((max(task, min(at, first_check.get(exercise, at) - 1)), replace(cell, kind="code")))
        elif answer is None or cell.dslab.get("role") != "answer":
            placed.append((max(task + 0.5, at), cell))
    return replace(notebook, cells=tuple(cell for _, cell in sorted(placed, key=lambda pair: pair[0])))
