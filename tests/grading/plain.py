"""Answers without a grader, and with it: what two ways of running them have to agree on."""

from __future__ import annotations

import contextlib
import io
import json
import linecache
import os
import re
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

from dslab.authoring.cells import Source
from dslab.authoring.notebooks import student_notebook
from dslab.grading.reading.program_cells import program_cell
from dslab.grading.reading.support_files import NOTHING, Beside, write_beside
from dslab.grading.running import worker
from dslab.grading.running.outcome import Outcome
from dslab.marks.assignment import Assignment, Cell
from dslab.programs.build import build
from dslab.sandbox import confinement
from tests.programs.cell_text import read_cell


@contextlib.contextmanager
def among(beside: Beside) -> Iterator[None]:
    """While inside, these files can be opened and imported, as in the kernel of the notebook that they lie beside."""
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        write_beside(beside.files, Path(folder))
        own = {path.stem for path in Path(folder).iterdir()} - sys.modules.keys()
        sys.path.insert(0, folder)
        try:
            yield
        finally:
            sys.path.remove(folder)
            for name in [name for name in sys.modules if name.partition(".")[0] in own]:
                del sys.modules[name]


def plainly(assignment: Assignment, answers: Mapping[str, str], exercise: str, beside: Beside = NOTHING) -> list[str]:
    """The checks of one exercise that pass in one plain namespace, as in a notebook that nobody distrusts.

    Args:
        answers: source text by exercise; others stay as they were given out.
    """
    os.environ["DSLAB_GRADING"] = os.environ["DSLAB_HIDDEN_CHECK"] = "1"  # what a check says is not read here
    names: dict[str, object] = {"__name__": "__main__"}
    with among(beside):
        ran = [(cell, run_cell(cell, answers, names)) for cell in assignment.cells
               if cell.role != "check" or cell.exercise == exercise]
    return [cell.id for cell, outcome in ran if cell.role == "check" and outcome.what == "passed"]


def run_as_kernel(text: str, filename: str, names: dict[str, object]) -> None:
    """Runs a cell of Python, or builds the program of a `%%program` cell."""
    linecache.cache[filename] = (0, None, text.splitlines(keepends=True), filename)  # some checks read the source
    if program := program_cell(text):
        names[program.name] = build(read_cell(text))
    else:
        exec(compile(text, filename, "exec"), names)


def run_cell(cell: Cell, answers: Mapping[str, str], names: dict[str, object]) -> Outcome:
    text = answers.get(cell.exercise, cell.text) if cell.role == "answer" else cell.text
    try:
        with contextlib.redirect_stdout(io.StringIO()):
            run_as_kernel(text, f"<{cell.id}>", names)
    except Exception as error:
        return Outcome("error", type(error).__name__, str(error))
    return Outcome("passed")


def handed_in(source: Source, answers: dict[str, str]) -> bytes:
    """The handout with some answers, as a file's bytes."""
    notebook = json.loads(json.dumps(student_notebook(source)))
    for cell in notebook["cells"]:
        about = cell["metadata"].get("dslab", {})
        if about.get("role") == "answer":
            cell["source"] = answers.get(about["exercise"], cell["source"])
    return json.dumps(notebook).encode()


def graded(assignment: Assignment, data: bytes, exercise: str, beside: Beside = NOTHING) -> list[str]:
    """The checks of one exercise that pass in the grader, for a hand-in file."""
    checks = result_of(assignment, data, exercise, beside)["checks"]
    return [check["id"] for check in checks if check["status"] == "passed"]


def result_of(assignment: Assignment, data: bytes, exercise: str, beside: Beside = NOTHING) -> dict:
    """What the grader reports of one exercise, for a hand-in file."""
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    cells = tuple(cell for cell in assignment.cells if cell.exercise in ("", exercise))
    task = worker.Task(replace(assignment, cells=cells), "mutant", data, 30.0, layers, beside.key)
    return worker.grade_task(task, beside)["json"]


def lines_with_points(printed: str) -> list[str]:
    """Return the lines of `grade` that give a student's points."""
    return re.findall(r"(?m)^\S+: [\d.]+ of .*", printed)
