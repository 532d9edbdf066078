"""By default, no hand-in runs unconfined, no model answer is released, and no check passes a wrong answer."""

import io
import json
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

import dslab
from dslab.authoring.notebooks import student_notebook
from dslab.check.exercises.last_value import is_no_failure
from dslab.grading import cli as grade
from dslab.grading.own_code import is_own_project
from dslab.grading.reading.assignment import assignment_of, missing_assert, read_assignment
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.scoring.own_exercises import empty_tests, shipped_checks
from dslab.project import cli as project
from dslab.release import assignment as release
from dslab.week import cli as week
from tests import places
from tests.authoring.test_plain_checks import SOURCE, written

from .assignments.sheet import answer, cell, check
from .laptops import MINE, make_home, run_on

INPUTS = places.INPUTS / "grading"
on_linux = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")


def copied(name, tmp_path, monkeypatch):
    monkeypatch.chdir(shutil.copytree(INPUTS / name, tmp_path / name))


def replace_in(path, old, new):
    text = Path(path).read_text("utf-8")
    assert old in text
    Path(path).write_text(text.replace(old, new), "utf-8")


def notebook(*cells):
    return {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": list(cells)}


def type_at_terminal(monkeypatch, text):
    monkeypatch.setattr(sys, "stdin", io.StringIO(text))
    for stream in (sys.stdin, sys.stderr):
        monkeypatch.setattr(stream, "isatty", lambda: True)


@pytest.fixture
def trace(tmp_path, monkeypatch):
    """Enters a folder of hand-ins, and returns the file that B's check cell creates."""
    copied("forgot-assignment", tmp_path, monkeypatch)
    replace_in("hand-ins/sb.ipynb", "'/tmp'", f"'{tmp_path.as_posix()}'")
    return tmp_path / "dslab-check-ran.txt"


@pytest.mark.parametrize(
    ("argument", "typed"),
    [("hand-ins", None), ("hand-ins", "y\ny\n"), *(("hand-ins/sb.ipynb", typed) for typed in (None, "\n", "no\n", ""))],
)
def test_a_hand_ins_own_checks_are_not_run(trace, monkeypatch, capsys, argument, typed):
    if typed is not None:
        type_at_terminal(monkeypatch, typed)
    assert grade.main([argument]) == 1
    assert "--assignment" in capsys.readouterr().err and not trace.exists()


@pytest.mark.slow
@pytest.mark.parametrize("flags", [[], ["--allow-reduced"]])
def test_a_notebook_runs_once_the_user_vouches_for_it(trace, monkeypatch, capsys, flags):
    type_at_terminal(monkeypatch, "y\n")
    assert grade.main(["hand-ins/sb.ipynb", *flags]) == 0
    assert trace.exists() and ("Is it your own work?" in capsys.readouterr().err) == (not flags)


@pytest.mark.parametrize("flag", ["--search", "--processes"])
def test_a_teams_project_is_not_run_unconfined(tmp_path, monkeypatch, capsys, flag):
    monkeypatch.chdir(tmp_path)
    assert project.main(["teams/a", "--new", "stock"]) == 0
    with Path("teams/a/server.py").open("a", encoding="utf-8") as server:
        server.write(f"\nopen({str(tmp_path / 'ran')!r}, 'w').close()\n")
    assert project.main(["teams/a", flag]) == 2
    monkeypatch.chdir("teams/a")
    assert project.main([".", flag]) == 2
    assert capsys.readouterr().err.count("--teams") == 2 and not (tmp_path / "ran").exists()


@pytest.mark.parametrize("function", [dslab.watch_project, dslab.search_project])
def test_a_cell_does_not_run_a_teams_project_either(tmp_path, monkeypatch, function):
    monkeypatch.chdir(make_home(tmp_path) / "notebooks")
    dslab.new_project("teams/a", "stock")
    with Path("teams/a/service.py").open("a", encoding="utf-8") as service:
        service.write("\nopen('ran', 'w').close()\n")
    with pytest.raises(dslab.DslabError, match="is_mine=True"):
        function("teams/a")
    assert not Path("ran").exists()


@pytest.mark.parametrize(("place", "is_own"), [(".", True), ("notebooks", True), ("hand-ins", False)])
def test_a_student_is_not_asked_about_a_project_in_a_copy_of_the_course(tmp_path, monkeypatch, place, is_own):
    (folder := make_home(tmp_path) / place).mkdir(exist_ok=True)
    monkeypatch.chdir(folder)
    assert is_own_project(Path("my-project")) == is_own


def test_an_answer_that_is_marked_by_hand_needs_no_assert():
    essay = cell("essay", "safety is kept\nliveness is lost", "markdown", grade=True, solution=True, points=2)
    assignment = assignment_of(hand_in_of(notebook(answer("x", "x = 1"), check("test", "assert x", 1), essay)), "hw")
    assert [missing_assert(one) for one in assignment.checks] == ["", ""]


def test_only_the_courses_own_checks_need_not_require_replies():
    shipped = read_assignment(places.ROOT / "notebooks/00-start-here.ipynb")
    changed = replace(shipped, solutions=dict.fromkeys(shipped.solutions, "another = 'edition'"))
    notes = {one.id: {"replies": True} for one in changed.checks}
    assert empty_tests(changed, notes) and not empty_tests(changed, notes, shipped_checks(changed))
    namesake = notebook(answer("start-echo", "x = 1"), check("test", "assert x", 1))
    assert not shipped_checks(assignment_of(hand_in_of(namesake), "hw"))


@pytest.mark.slow
@on_linux
def test_a_release_has_no_model_picture_and_no_output_of_a_model_answer(tmp_path):
    assert release.main([str(INPUTS / "model-pictures/hw.ipynb"), "--out", str(tmp_path)]) == 0
    text = (tmp_path / "hw.ipynb").read_text("utf-8")
    assert "Draw the run." in text and "iVBOR" not in text and "Your answer: 24" not in text


def test_only_the_pictures_that_students_see_are_released():
    text = '![a](attachment:a%20b.png) <img src="attachment:c.png">'
    pictures = {name: {"image/png": "AA=="} for name in ("a b.png", "c.png", "c.p", "deleted.png")}
    task = cell("task", text, "markdown") | {"attachments": pictures}
    made = release.student_version(notebook(task, answer("x", "x = 1"), check("test", "assert x", 1)))
    assert list(made["cells"][0]["attachments"]) == ["a b.png", "c.png"]


@pytest.mark.parametrize(("counts", "kept"), [((1, 2, 3, 4, 5), "ab"), ((1, 6, 3, 4, 5), "a"), ((6, 7, 8, 9, 10), "")])
def test_an_output_is_released_only_if_no_model_answer_had_run_yet(counts, kept):
    cells = [cell("a", "1"), cell("b", "2"), answer("x", "x = 1"), cell("c", "x"), check("test", "assert x", 1)]
    for one, count in zip(cells, counts, strict=True):
        one.update(execution_count=count, outputs=[{"output_type": "stream", "name": "stdout", "text": "1"}])
    made = release.student_version(notebook(*cells) | {"metadata": {"widgets": {"state": 1}}})
    assert [one["id"] for one in made["cells"] if one["outputs"]] == list(kept) and not made["metadata"]


@pytest.mark.slow
@on_linux
def test_a_check_that_ends_in_false_fails(tmp_path, monkeypatch):
    copied("no-assert", tmp_path, monkeypatch)
    assert week.main(["hw", "in.zip", "--workers=1", "--allow-reduced"]) == 0
    hand_ins = json.loads(Path("reports/results.json").read_bytes())["hand_ins"]
    assert {one["name"]: one["points"] for one in hand_ins} == {"sa": 10, "sb": 0}


@pytest.mark.slow
@on_linux
@pytest.mark.parametrize(("value", "passes"), [(3, True), (0, False)])
def test_a_last_value_gets_one_verdict_in_a_students_own_checks(tmp_path, value, passes):
    home = make_home(tmp_path)
    (home / MINE).write_text(json.dumps(notebook(answer("x", f"x = {value}"), check("test", "x == 3", 1))))
    for system in ("Linux", "Windows"):
        output = run_on(system, home, "grade", MINE)[1]
        assert ("test: passed" if passes else "test: wrong; the check's last line is False") in output
    nbval = [sys.executable, "-m", "pytest", "--nbval-lax", "--nbval-current-env", "-p", "dslab.grading.by_nbval", MINE]
    ran = subprocess.run(nbval, cwd=home, capture_output=True, text=True, check=False)
    assert (ran.returncode == 0) == passes and ("last line is False" in ran.stdout) != passes


@pytest.mark.parametrize("text", ["Greeter is None  # Greeter is None", "assert Greeter\nisinstance(Greeter, int)"])
def test_the_notebook_sees_a_last_value_too(tmp_path, text):
    built = student_notebook(written(tmp_path, text=SOURCE.replace("assert SEARCH", text))).cells[-1].source
    body = built.split("\n", 2)[2]
    with pytest.raises(AssertionError):
        exec(f"if True:\n{body}", {"Greeter": object, "_is_no_failure": is_no_failure})


@pytest.mark.slow
@on_linux
@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("# to do", "can never fail"),
        ("majority(4) == 3\\nassert majority(3) == 2", "ignores the result of its line 1"),
        ("majority(4) == 2", "last line is False"),
    ],
)
def test_release_and_week_refuse_a_faulty_check(tmp_path, monkeypatch, capsys, text, cause):
    copied("no-assert", tmp_path, monkeypatch)
    replace_in("src/hw.ipynb", "majority(4) == 3", text)
    assert release.main(["src/hw.ipynb", "--out", "given"]) == 1
    assert cause in capsys.readouterr().err and not Path("given").exists()
    arguments = ["hw", "in.zip", "--workers=1", "--allow-reduced"]
    assert week.main(arguments) == 2
    assert cause in capsys.readouterr().err and not Path("reports/gradebook.csv").exists()
    assert week.main([*arguments, "--grade-anyway"]) == 0 and Path("reports/gradebook.csv").exists()
