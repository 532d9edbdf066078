"""An exercise that needs HAProxy: a machine that lacks it, or fails, gives nobody 0 points."""

from __future__ import annotations

import sys
from dataclasses import replace
from pathlib import Path

import pytest

from dslab.authoring import cli as building
from dslab.authoring.source import read_source
from dslab.grading.cli import main
from dslab.grading.reading.assignment import read_assignment
from dslab.grading.running import runner, worker
from tests.grading.plain import handed_in

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

SOURCE = '''# %% [markdown] name="form-title"
# # A configuration

# %% name="form-setup"
from dslab.services import confined

def dslab_judge(answer):
    if not confined.required():
        return print("not answered yet")
    if answer() == "busy":
        raise confined.MachineError("it is too busy")
    assert answer() == "right", "not right"

# %% [markdown] name="form-text-statement" tags=["exercise"]
# ### Exercise: write it (1 minute)

# %% name="form-text-exercise" tags=["exercise"] points=1 service="haproxy"
def text():
    ### BEGIN SOLUTION
    return "right"
    ### END SOLUTION

# %% name="form-text-mutant-wrong" tags=["mutant"] property="not right"
def text():
    return "wrong"

# %% name="form-text-mutant-empty" tags=["mutant"] property="not right"
def text():
    return ""

# %% name="form-text-check" tags=["check"] points=1 title="The form"
dslab_judge(text)
'''
ANSWERS = {
    "anna": "def text(): return 'right'",
    "ben": "def text(): return 'busy'",
    "cleo": "def text(): raise confined.MachineError('it is too busy')",
}
GRADE = ["in", "--assignment", "own/01-form.ipynb", "--out", "out", "--workers", "1", "--allow-reduced"]


@pytest.fixture(autouse=True)
def _course(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DSLAB_HAPROXY", "none")
    for folder in ("source", "in"):
        Path(folder).mkdir()
    (path := tmp_path / "source" / "01_form.py").write_text(SOURCE)
    for name, answer in ANSWERS.items():
        Path("in", f"{name}.ipynb").write_bytes(handed_in(read_source(path), {"form-text": answer}))
    assert building.main(["--notebooks", ".", "--instructor", "own"]) == 0
    capsys.readouterr()


def test_grade_does_not_start_without_haproxy(capsys):
    assert main([*GRADE, "--grade-anyway"]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert "HAProxy, which is not installed" in line and not Path("out").exists()


def test_an_author_and_a_student_are_told_what_is_left_out(capsys):
    assert building.main(["--notebooks", "."]) == building.main(["--notebooks", ".", "--check"]) == 0
    assert "form-text was not verified, because HAProxy is not installed" in capsys.readouterr().out
    assert main(["in/anna.ipynb", "--allow-reduced"]) == 0
    assert "The form: not run, because HAProxy is not installed" in capsys.readouterr().out


def test_a_failed_machine_gives_no_mark_and_an_answer_cannot_claim_one(capsys, monkeypatch):
    monkeypatch.setenv("DSLAB_HAPROXY", sys.executable)  # this check starts nothing
    assert main(GRADE) == 1
    assert capsys.readouterr().out.splitlines()[:3] == [
        "anna: 1 of 1", "cleo: 0 of 1", "ben: no mark, because the machine failed (it is too busy)"]
    assert "ben" not in Path("out/grades.csv").read_text() and not list(Path("out").rglob("ben*"))


def test_a_cluster_that_takes_too_long_gives_no_mark(monkeypatch):
    source = read_source(Path("source", "01_form.py"))
    assignment = read_assignment(Path("own", "01-form.ipynb"))
    cells = [replace(cell, service="kafka", text="import threading; threading.Event().wait()" if cell.role == "check"
                     else cell.text) for cell in assignment.cells]
    monkeypatch.setattr(runner, "CLUSTER_EXTRA", 8 - runner.CELL_EXTRA - runner.CELL_FACTOR * 10)
    task = worker.Task(replace(assignment, cells=tuple(cells)), "anna", handed_in(source, {}), 10, ())
    try:
        worker.grade_task(task._replace(assignment=assignment))  # all that takes long to start is there now
        assert "the machine may be too busy" in worker.grade_task(task)["machine"]
    finally:
        worker.close()
