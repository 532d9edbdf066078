"""The entry points of a process that grades: a hand-in comes in as bytes, and its result goes out."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NamedTuple

from dslab.check.exercises.modules import NO_MODULES, Modules
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.grading.reading.program_answers import Folders
from dslab.grading.reading.support_files import NOTHING, Beside
from dslab.grading.running.model_endings import Endings, comparing_endings, model_endings_in
from dslab.grading.running.outcome import NbvalError, Ran
from dslab.grading.running.runner import close, is_placed, place, run_answers
from dslab.grading.scoring import points
from dslab.grading.scoring.own_exercises import empty_tests, shipped_checks
from dslab.grading.scoring.reference_solution import ungradable_checks, why_not_all
from dslab.marks.assignment import Assignment
from dslab.marks.results import MachineFailure, Result
from dslab.services.confined import MachineError


class Task(NamedTuple):
    """One hand-in to grade.

    Args:
        name: the hand-in's.
        data: the bytes of its file.
        timeout: seconds that the student's code may use in one cell.
        layers: of the sandbox.
        beside: key of the files beside the assignment; see `place`.
        own: it is the instructor's, with the answers that must get all points.
        folders: of programs, which its answers name.
        modules: that its answers import.
        endings: how the checks end with the instructor's answers, as far as that is known.
    """

    assignment: Assignment
    name: str
    data: bytes
    timeout: float
    layers: tuple[str, ...]
    beside: str = ""
    own: bool = False
    folders: Folders | None = None
    modules: Modules = NO_MODULES
    endings: Endings | None = None


def grade_task(task: Task, beside: Beside | None = None) -> Result | MachineFailure | None:
    """The graded hand-in.

    Args:
        beside: the files beside the assignment; they are kept for the tasks that follow.

    Returns:
        A hand-in that cannot be graded has a result too, with a "problem". None means that the files are not here, so
        they must be given.
    """
    try:
        hand_in = notebook_of(task.data)
    except HandInError as error:
        return points.unreadable(task.assignment, task.name, str(error))
    if task.own or not is_placed(task.beside, task.layers):
        if task.beside and beside is None:
            return None
        beside = beside or NOTHING
        place(beside.for_answers(task.assignment.solutions.values()) if task.own else beside, task.layers)
    ran: list[Ran] = []

    def run(*arguments: Any, **named: Any) -> Ran:
        ran.append(run_answers(*arguments, **named, folders=task.folders))
        return ran[-1]

    runnable = replace(task.assignment, cells=tuple(cell for cell in task.assignment.cells if not cell.skipped))
    judged_run = run if task.own else comparing_endings(run, runnable, task.endings or {})
    try:
        result = points.grade_notebook(
            runnable, hand_in, task.name, seconds=task.timeout, layers=task.layers, run=judged_run,
            folders=task.folders, modules=task.modules,
        )
    except MachineError as error:
        if any(check.elective for check in runnable.checks):  # a mark does not wait for these
            required = task.assignment.skipping(runnable.electives, "the grading machine could not judge it")
            return grade_task(task._replace(assignment=required), beside)
        return {"machine": points.plain(str(error)).rstrip(".")}
    result = points.with_skipped(task.assignment, result)
    if task.own:
        result["why"] = why_not_all(task.assignment, result["json"], ran)
        result["ungradable"] = ungradable_checks(runnable, ran)
        notes = {check.id: ran[0].feedback.get(check.id, {}) for check in runnable.checks if ran and check.points}
        result["empty_tests"] = empty_tests(runnable, notes, may_be_silent=shipped_checks(runnable))
        result["endings"] = model_endings_in(runnable, ran[0]) if ran else {}
    return result


__all__ = ["NbvalError", "Ran", "Task", "close", "grade_task", "place", "run_answers"]
