"""Exercises that build on each other: a mistake costs its points once, and one exercise can be graded again."""

import json
import sys
from pathlib import Path

import pytest

from dslab.authoring.notebooks import instructor_notebook
from dslab.grading import cli
from dslab.grading.reading.assignment import assignment_of, read_assignment
from dslab.grading.reading.exercise_dependencies import built_on
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.scoring.regrade import part_for
from tests.sections import section, shipped

# CI runs on Linux, and skips nothing.
linux = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
RIGHT = {"twice": "def twice(x):\n    return x + x  # secret", "four": "def four(x):\n    return twice(twice(x))",
         "eight": "def eight(x):\n    return twice(four(x))", "alone": "def alone(x):\n    return -x"}
CHECKS = {"twice": "three = 3\nassert twice(three) == 6", "four": "assert four(three) == 12",
          "eight": "assert eight(3) == 24", "alone": "assert alone(3) == -3"}
POINTS = {"twice": 1, "four": 2, "eight": 4, "alone": 8}
WRONG = "def twice(x):\n    return x * x"
CLASS = {
    "first": {"twice": f"import math\n{WRONG}", "four": "def four(x):\n    return math.floor(twice(twice(x)))"},
    "both": {"twice": WRONG, "four": "def four(x):\n    return twice(x)"},
    "around": {"twice": WRONG, "four": "def four(x):\n    return 4 * x", "eight": "def eight(x):\n    return 8 * x"},
    "reader": {"twice": WRONG, "four": "def four(x):\n    raise ValueError('cana' * (twice(3) == 6) + 'ry')"},
    "unsigned": {"alone": "def alone(x):\n    return -abs(x)"},
}


def write(path: Path, answers=(), checks=()):
    def cell(source, **nbgrader):
        return {"cell_type": "code", "source": source, "metadata": {"nbgrader": nbgrader}, "outputs": []}

    answers, checks = RIGHT | dict(answers), CHECKS | dict(checks)
    cells = [one for name in RIGHT
             for one in (cell(answers[name], grade_id=name, solution=True),
                         cell(checks[name], grade_id=f"{name}-1", grade=True, points=POINTS[name]))]
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps({"nbformat": 4, "nbformat_minor": 2, "metadata": {}, "cells": cells}))


def grade(folder, *more):
    arguments = [folder / "class", "--assignment", folder / "a.ipynb", "--out", folder / "out", "--workers", 1, *more]
    assert cli.main(list(map(str, arguments))) == 0
    return {one["name"]: one["points"] for one in json.loads((folder / "out/results.json").read_text())["hand_ins"]}


@pytest.fixture
def folder(tmp_path, one_grader):
    write(tmp_path / "a.ipynb")
    for name, answers in CLASS.items():
        write(tmp_path / "class" / f"{name}.ipynb", answers)
    return tmp_path


def test_the_steps_of_raft_build_on_each_other_across_its_parts():
    notebook = instructor_notebook(shipped(section("build-raft")))
    needs = built_on(assignment_of(hand_in_of(json.loads(json.dumps(notebook))), "build-raft"))
    steps = [name for name in needs if name.startswith("steps-")]
    assert len(steps) == 4 and [needs[name] for name in steps] == [steps[:place] for place in range(4)]


def test_a_part_that_is_graded_again_has_all_that_its_helpers_need(tmp_path):
    write(tmp_path / "a.ipynb", checks={"eight": "one = 1\nassert eight(one) == 8", "alone": "assert alone(one) == -1"})
    assert [check.exercise for check in part_for(read_assignment(tmp_path / "a.ipynb"), ["alone"]).checks] == [*RIGHT]


@pytest.mark.slow
@linux
def test_a_mistake_costs_its_points_once_and_the_page_names_it(folder):
    assert grade(folder) == {"first": 14, "both": 12, "around": 14, "reader": 12, "unsigned": 15}
    first, both, reader = ((folder / f"out/students/{name}.html").read_text() for name in ("first", "both", "reader"))
    assert "Fix &#34;twice&#34; first" in first and "It earned more points that way" in first
    assert "so it contains a mistake of its own" in both
    assert "ValueError: ry" in reader and "canary" not in reader and "secret" not in reader


@pytest.mark.slow
@linux
def test_one_exercise_is_graded_again_and_the_changes_are_listed(folder, capsys):
    before = grade(folder)
    write(folder / "a.ipynb", checks={"alone": "assert alone(-3) == 3"})
    write(folder / "class/both.ipynb")  # a new hand-in is graded whole
    capsys.readouterr()
    assert grade(folder, "--again", "alone") == before | {"unsigned": 7, "both": 15}
    assert "2 of the 5 regraded hand-ins\n  both: from 12 to 15\n  unsigned: from 15 to 7\n" in (
        capsys.readouterr().out)
    ran = {name: (folder / f"out/junit/{name}.xml").read_text().count("<testcase") for name in ("first", "both")}
    assert ran["both"] - ran["first"] == 3  # the other checks
    write(folder / "a.ipynb", checks={"alone": "assert alone(-3) == 3", "eight": "assert eight(1) == 8 == twice(4)"})
    assert grade(folder, "--again", "alone")["around"] == 14  # more than was named has changed, so all is graded
    assert (folder / "out/junit/first.xml").read_text().count("<testcase") == ran["both"]


@pytest.mark.skipif(sys.platform == "win32", reason="Windows cannot grade a class")
def test_an_unknown_exercise_is_refused_with_the_names_that_there_are(folder, capsys):
    assert cli.main([str(folder / "class"), "--assignment", str(folder / "a.ipynb"), "--out", "x", "--again", "y"]) == 2
    assert 'no exercise "y": choose one of twice, four, eight, alone' in capsys.readouterr().err
