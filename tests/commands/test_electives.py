"""An elective part is checked but counts in no mark, and a dropped part costs a hand-in nothing."""

import json
import subprocess
import sys
from datetime import date

import nbformat
import pytest

from dslab.authoring import proofs
from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.authoring.source import read_source
from dslab.commands.main import main
from dslab.common.contents import Exercise, Notebook, Part
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.grading.running.executors import Here
from dslab.grading.scoring import points as grade
from dslab.services.confined import MachineError
from dslab.widgets.progress.cards import Cards
from dslab.widgets.progress.record import Record
from tests.release.test_update import put

LESSON = """# %% [markdown] name="NAME-why" tags=["why"]
# ## NAME

# %% name="NAME-setup"
import dslab

# %% name="NAME-demo" tags=["play"]
factor = 7

# %% name="NAME-exercise" tags=["exercise"]
def NAME(n):
    ### BEGIN SOLUTION
    return 2 * n
    ### END SOLUTION

# %% name="NAME-mutant-zero" tags=["mutant"] property="NAME-check"
def NAME(n):
    return 0

# %% name="NAME-mutant-right" tags=["mutant"] property="NAME-check"
def NAME(n):
    return n + n

# %% name="NAME-check" tags=["check"] points=2 title="NAME doubles"
dslab.judge_calls("NAME", NAME, [("There are three.", (3,), 6)])

# %% name="NAME-hidden" tags=["hidden"] points=1
dslab.judge_calls("NAME", NAME, [("There are four.", (4,), 8)])
"""
PAGE = """
# %% [markdown] name="ring-essay" tags=["written"] title="Why"
# | row | points |
# |---|---|
# | It gives a reason. | 4 |
"""
PARTS = ["vote", "ring", "log"]


def section(folder, parts=PARTS, elective=()):
    for number, name in enumerate(PARTS):
        text = LESSON.replace("NAME", name).replace("= 7", f"= 7{number}")
        put(folder / f"source/01_one/{name}/lesson.py", text + PAGE if name == "ring" else text)
    put(folder / "source/course.toml", f'[[section]]\nname = "01-one"\nparts = {parts}\nelective = {list(elective)}')
    return read_source(folder / "source/01_one")


def answered(source, **answers):
    notebook = student_notebook(source)
    for cell in notebook.cells:
        if (name := cell.id.removesuffix("-exercise")) in answers:
            cell.source = f"def {name}(n):\n    return {answers[name]}"
    return notebook


def graded(folder, instructor, **hand_ins):
    put(folder / "01-one.ipynb", nbformat.writes(instructor))
    for name, notebook in hand_ins.items():
        put(folder / f"class/{name}.ipynb", nbformat.writes(notebook))
    assert main(["grade", str(folder / "class"), "--assignment", str(folder / "01-one.ipynb"), "--workers", "1",
                 "--out", str(folder / "out"), "--allow-reduced"]) == 0
    return json.loads((folder / "out/results.json").read_bytes())["hand_ins"]


@pytest.mark.slow
def test_the_instructors_notebook_decides_what_counts(tmp_path):
    older = answered(section(tmp_path), vote="factor * n", ring="5", log="(")
    older.cells.insert(4, nbformat.v4.new_code_cell("factor = 2"))  # the dropped part has that name too
    claiming = answered(section(tmp_path, elective=["vote"]), ring="2 * n")
    shorter = answered(section(tmp_path, ["vote"]), vote="2 * n")
    instructor = instructor_notebook(section(tmp_path, ["ring", "vote"], ["ring"]))
    assert sum(cell.metadata.get("nbgrader", {}).get("points", 0) for cell in instructor.cells) == 3
    results = graded(tmp_path, instructor, anna=older, ben=claiming, cem=shorter)
    assert [(result["points"], result["max_points"], result["flags"]) for result in results] == [
        (3, 3, []), (0, 3, []), (3, 3, [])]
    assert [result["checks"][0]["status"] for result in results] == ["wrong", "passed", "missing"]
    page = (tmp_path / "out/students/anna.html").read_text("utf-8")
    assert "ring: elective" in page and "There are three." in page and "Nothing left to do" in page
    assert not (tmp_path / "out/by-hand.csv").exists()


@pytest.mark.slow
@pytest.mark.parametrize(("parts", "points"), [(["vote", "ring"], 3), (["ring"], 0)])
def test_a_missing_program_holds_up_no_mark(tmp_path, monkeypatch, parts, points):
    source = section(tmp_path, parts, ["ring"])
    instructor = instructor_notebook(source)
    next(cell for cell in instructor.cells if cell.id == "ring-exercise").metadata.dslab["service"] = "haproxy"
    monkeypatch.setattr(Here, "missing", lambda self: ["haproxy"])
    (result,) = graded(tmp_path, instructor, anna=answered(source, vote="2 * n", ring="2 * n"))
    assert result["points"] == result["max_points"] == points and "has no HAProxy" in result["checks"][-2]["message"]
    put(tmp_path / "book.csv", "Username,Lab\nanna,\n")
    assert main(["gradebook", str(tmp_path / "out"), str(tmp_path / "book.csv"), "--column", "Lab",
                 "--out", str(tmp_path / "filled.csv")]) == 0
    assert f"anna,{points}" in (tmp_path / "filled.csv").read_text("utf-8")


def test_a_machine_that_fails_at_an_elective_grades_the_rest(tmp_path, monkeypatch):
    def judge(assignment, *_, **__):
        if any(check.elective for check in assignment.checks):
            raise MachineError("no broker")
        return grade.unreadable(assignment, "anna", "")

    monkeypatch.setattr(grade, "grade_notebook", judge)
    monkeypatch.setattr(worker, "is_placed", lambda *_: True)
    notebook = instructor_notebook(section(tmp_path, elective=["ring"]))
    task = worker.Task(assignment_of(hand_in_of(notebook), ""), "anna", json.dumps(notebook).encode(), 1, ())
    assert "could not judge" in worker.grade_task(task)["json"]["checks"][2]["message"]


@pytest.mark.slow
def test_a_student_and_nbval_get_feedback_and_owe_nothing(tmp_path, capsys):
    for name, parts in [("some", ["ring", "vote"]), ("all", ["ring"])]:
        notebook = answered(section(tmp_path, parts, ["ring"]), vote="2 * n", ring="5")
        put(tmp_path / f"own/{name}.ipynb", nbformat.writes(notebook))
    assert main(["grade", str(tmp_path / "own"), "--allow-reduced"]) == 0
    said = capsys.readouterr().out
    assert "ring doubles (elective): wrong" in said and "1 of 1 passed. You have 2 of the 2 visible" in said
    assert "All the exercises in this notebook are elective" in said
    command = [sys.executable, "-m", "pytest", "-rs", "--nbval-lax", "-p", "dslab.grading.by_nbval", "own/some.ipynb"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=120)
    assert done.returncode == 0 and "ring-check fails, but it is elective" in done.stdout


@pytest.mark.slow
def test_the_mutants_of_an_elective_are_judged(tmp_path):
    source = section(tmp_path, ["ring"], ["ring"])
    (problem,) = [text for text in proofs.prove(source, student_notebook(source), workers=1) if "mutant" in text]
    assert '"ring-mutant-right" passes every check' in problem


def test_a_card_marks_an_elective_and_does_not_count_it():
    ring, vote = (Exercise(name, name, 5, "", name, {f"{name}-check": ""}) for name in ("ring", "vote"))
    parts = [Part("1.2 Rings", "a", [ring], elective=True), Part("1.1 Votes", "b", [vote])]
    notebook, record = Notebook("01-one", "One", "01-one.ipynb", parts), Record()
    for here in (notebook, None):
        card = Cards([notebook], record, here).progress()
        assert card.text.startswith("1 exercise. First: vote") and "open, elective" in card.html
    record.add("ring-check", date(2026, 1, 1))
    assert "0 of 1" in Cards([notebook], record, notebook).right(ring, "")
    parts.pop()
    assert Cards([notebook], record, notebook).progress().text.startswith("1 of 1 elective exercise correct")
