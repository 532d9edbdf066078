"""Runs a student's own answers and checks in the calling process, with no sandbox. It needs no `fork`."""

import ast
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import chdir, redirect_stderr, redirect_stdout
from dataclasses import dataclass, field
from functools import partial
from inspect import isfunction
from pathlib import Path
from typing import Any, NamedTuple

from dslab.check.exercises.modules import Modules
from dslab.check.exercises.solution_places import OFFERED
from dslab.check.exercises.stubs import NotCheckedHere
from dslab.check.exercises.tripwire import Tripwire
from dslab.check.grading_mode import GRADING
from dslab.grading.reading.cell_code import NoShell, names_in, without_magics
from dslab.grading.reading.program_answers import names_program
from dslab.grading.reading.support_files import Beside, write_beside
from dslab.grading.running.merge import asked_names
from dslab.grading.running.outcome import Outcome, Ran
from dslab.grading.scoring.partial_credit import judge_without_model
from dslab.grading.scoring.shipped_solutions import watched_in
from dslab.grading.student_process.answer_server import Student
from dslab.marks.assignment import Assignment, Cell
from dslab.services.confined import TITLES

ENDLESS = "it did not finish. Look for an infinite loop in your answer"


@dataclass
class Job:
    """The cells to run, with the student's work.

    Attributes:
        own: the student's other cells, whose definitions an answer may use.
        endless: the ids of cells to leave out. Their exercises are not judged.
        fatal: by cell id, the grader's note on a cell that ended an earlier process. It does not run again.
    """

    assignment: Assignment
    answers: Mapping[str, str]
    own: Sequence[str]
    modules: Modules
    beside: Beside
    endless: set[str]
    fatal: dict[str, dict[str, Any]] = field(default_factory=dict)


class Notes(NamedTuple):
    """The grader's note on each cell, and for each exercise that was not judged, the reason."""

    feedback: dict[str, dict[str, Any]]
    not_run: dict[str, str]

    def as_ran(self) -> Ran:
        """Return what `run_answers` would."""
        outcomes = {
            cell: Outcome("error", note["error"], note.get("said", "")) if "error" in note else Outcome("passed")
            for cell, note in self.feedback.items()
        }
        return Ran(outcomes, self.feedback, {}, "")


def run_in_process(job: Job, folder: Path, on_cell: Callable[[str], object]) -> Notes:
    """Run a job in an empty folder, without limits. It replaces `__main__`, so use this process for nothing else."""
    write_beside(job.beside.files, folder)
    with chdir(folder):
        return _run_cells(job, on_cell)


def _run_cells(job: Job, on_cell: Callable[[str], object]) -> Notes:
    student, notes = Student(None, list), Notes({}, {})  # type: ignore[arg-type]
    reached, lacking, places = list[str](), set[str](), watched_in(job.assignment)
    student.tripwire = Tripwire(reached.append, [*OFFERED, "check:<module>"])
    student.names["get_ipython"] = partial(NoShell, lambda text: exec(text, student.names), student.names)
    sys.modules["__main__"], os.environ[GRADING] = student.module, "1"
    student.do_modules(*job.modules)
    student.do_own(list(job.own))
    for cell in job.assignment.cells:
        text = job.answers.get(cell.exercise, cell.text) if cell.role == "answer" else cell.text
        note = {}
        if cell.id in job.fatal:
            note = job.fatal[cell.id]
        elif cell.id in job.endless:
            notes.not_run[cell.exercise] = ENDLESS
        elif cell.service in TITLES or (cell.program and names_program(text, cell.program, job.own)):
            notes.not_run[cell.exercise] = "it is graded with real programs, which requires Linux or WSL 2"
        elif cell.role != "check" or cell.exercise not in notes.not_run:
            on_cell(cell.id)
            student.do_watch(list(places.get(cell.exercise, ())))
            note = _run_cell(student, cell, text, asked_names(job.assignment, cell.exercise))
        error, said = note.get("error", ""), " ".join(note.get("said", "").split())
        if error == "KeyboardInterrupt":  # the page ends this kernel
            raise KeyboardInterrupt
        if error == "NotHere" or any(f"name '{name}' is not defined" in said for name in lacking):
            lacking |= names_in(text)[0]
            notes.not_run[cell.exercise] = "it needs a local Python installation and cannot run in a browser"
        notes.feedback[cell.id] = note | {"solutions": reached.copy()}
        reached.clear()
    student.do_watch([])
    return notes


def _run_cell(student: Student, cell: Cell, text: str, asked: set[str]) -> dict[str, Any]:
    """Runs a cell, and returns the grader's note on it. Only a check's own code may call a ready solution."""
    with redirect_stdout(student.printed), redirect_stderr(student.printed):
        if cell.role != "check":
            failed = student.do_run(cell.id, text, sorted(asked), cell.role == "setup")[2]
            return {"error": failed[0][0][0], "said": failed[2]} if failed else {}
        names = student.names | {"__name__": "check"}
        for name in asked:  # an answer that is only imported is called from the student's side too
            if isfunction(names.get(name)) and names[name].__module__.startswith("dslab."):
                names[name] = eval(f"lambda *arguments, **named: {name}(*arguments, **named)", student.names)
        try:
            value = judge_without_model(_last_value(without_magics(text), names))
        except NotCheckedHere as error:
            return {"error": type(error).__name__, "not_checked": str(error)}
        except BaseException as error:
            return {"error": type(error).__name__, "said": str(error)}
    return {"checked": True, "value": value}


def _last_value(text: str, names: dict[str, Any]) -> object:
    """Runs a check, and returns the value of its last line, as a notebook would show it."""
    body = ast.parse(text, "<string>").body
    last = body.pop() if body and isinstance(body[-1], ast.Expr) else None
    exec(compile(ast.Module(body, []), "<string>", "exec"), names)
    return eval(compile(ast.Expression(last.value), "<string>", "eval"), names) if isinstance(last, ast.Expr) else None
