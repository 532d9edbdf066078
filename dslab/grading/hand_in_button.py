"""Checks a notebook for the button *Hand in*: in a fresh kernel for the extension, or as a program for the card."""

import json
import os
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import chdir, redirect_stderr, redirect_stdout
from functools import partial
from inspect import isfunction
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from IPython.display import display

from dslab.check.exercises.tripwire import Tripwire
from dslab.check.grading_mode import GRADING
from dslab.children import end_with_input
from dslab.grading.reading.cell_code import NoShell, names_in, without_magics
from dslab.grading.reading.program_answers import names_program
from dslab.grading.reading.support_files import write_beside
from dslab.grading.running import worker
from dslab.grading.running.merge import asked_names
from dslab.grading.running.outcome import Outcome, Ran
from dslab.grading.scoring.shipped_solutions import OFFERED, watched_in
from dslab.grading.self_grade import OwnNotebook
from dslab.grading.student_process.answer_server import Student
from dslab.marks.assignment import Assignment, Cell
from dslab.services.confined import TITLES

CAN_FORK = sys.platform not in ("win32", "emscripten")
_NO_LIMITS = " The grader may give fewer points: it limits time, files and the network, which this check can't do."


def _tell(**news: object) -> None:
    display({"application/json": {"dslab": news}}, raw=True)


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
            exec(without_magics(text), names)
        except BaseException as error:
            return {"error": type(error).__name__, "said": str(error)}
    return {"checked": True}


def _run_here(notebook: OwnNotebook, endless: Sequence[str], tell: Callable[..., None], assignment: Assignment,
              answers: Mapping[str, str], own: Sequence[str], **_: object) -> Ran:
    """Does in this process what `run_answers` does in several. The page keeps the time."""
    student, ran = Student(None, list), Ran({}, {}, {}, "")  # type: ignore[arg-type]
    reached, lacking, places = list[str](), set[str](), watched_in(assignment)
    student.tripwire = Tripwire(reached.append, [*OFFERED, "check:<module>"])
    student.names["get_ipython"] = partial(NoShell, lambda text: exec(text, student.names), student.names)
    sys.modules["__main__"], os.environ[GRADING] = student.module, "1"
    student.do_modules(*notebook.modules)
    student.do_own(list(own))
    for cell in assignment.cells:
        text, note = answers.get(cell.exercise, cell.text) if cell.role == "answer" else cell.text, {}
        if cell.id in endless:
            notebook.not_run[cell.exercise] = "it did not end. Look for an endless loop in your answer"
        elif cell.service in TITLES or (cell.program and names_program(text, cell.program, own)):
            notebook.not_run[cell.exercise] = "it is graded with real programs, which needs Linux or WSL 2"
        elif cell.role != "check" or cell.exercise not in notebook.not_run:
            tell(cell=cell.id)
            student.do_watch(list(places.get(cell.exercise, ())))
            note = _run_cell(student, cell, text, asked_names(assignment, cell.exercise))
        error, said = note.get("error", ""), " ".join(note.get("said", "").split())
        if error == "KeyboardInterrupt":  # the page ends this kernel
            raise KeyboardInterrupt
        if error == "NotHere" or any(f"name '{name}' is not defined" in said for name in lacking):
            lacking |= names_in(text)[0]
            notebook.not_run[cell.exercise] = "it needs an installed Python, and can't run in a browser"
        ran.outcomes[cell.id] = Outcome("error" if error else "passed", error, said)
        ran.feedback[cell.id] = note | {"solutions": reached.copy()}
        reached.clear()
    student.do_watch([])
    return ran


def check(name: str, *endless: str) -> None:
    """Tells the page a notebook's files, each cell that begins, and the points. The `endless` cells are left out."""
    _check(OwnNotebook(Path(name).absolute()), endless, _tell)


def _check(notebook: OwnNotebook, endless: Sequence[str], tell: Callable[..., None]) -> None:
    tell(files=notebook.files(), timed=CAN_FORK, cells=[[cell.id, cell.title] for cell in notebook.assignment.cells])
    if CAN_FORK:
        try:
            checks = notebook.grade(on_cell=lambda cell: tell(cell=cell))
        finally:
            worker.close()
    else:
        with TemporaryDirectory(ignore_cleanup_errors=True) as folder, chdir(folder):
            write_beside(notebook.beside.files, Path(folder))
            checks = notebook.score(partial(_run_here, notebook, endless, tell))
    summary = notebook.summary(checks) + ("" if CAN_FORK else _NO_LIMITS)
    tell(rows=notebook.rows(checks), summary=summary, remark=notebook.remark())


def main(path: str, snapshot: str, journal: str, *endless: str) -> None:
    """As `check`, for a snapshot of the notebook at `path`. Each report is a line of JSON in the file `journal`."""
    def tell(**news: object) -> None:
        with Path(journal).open("a", encoding="utf-8") as file:
            print(json.dumps(news), file=file)

    end_with_input()
    if not CAN_FORK:
        sys.path.append("")     # as in a kernel, the set-up finds the modules that came with the assignment
    try:
        _check(OwnNotebook(Path(path), Path(snapshot)), endless, tell)
    except Exception as error:
        tell(error=str(error) or type(error).__name__)


if __name__ == "__main__":
    main(*sys.argv[1:])
