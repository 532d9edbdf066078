"""The instructor's own answers are graded first: what they cannot pass, no student can."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from test_assignment import cell

from dslab.grading.cli import main
from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.support_files import read_beside
from dslab.grading.running import worker
from dslab.sandbox import confinement
from tests.grading.plain import lines_with_points

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("one_grader")]


def code(text, name, **keys):
    keys = {"grade": False, "solution": False, "locked": False, "points": 0} | keys
    return cell(text, name, **keys)


def notebook(*cells):
    return {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": list(cells)}


def solution(body):
    return f"def count(n):\n    ### BEGIN SOLUTION\n    {body}\n    ### END SOLUTION\ntook = %time 3"


SETUP = "import csv\nfrom helpers import total\nrows = list(csv.reader(open('table.csv')))"
CHECK = """import helpers
helpers.seen += [1]
assert helpers.seen == [1]
assert count(1) == 3
### BEGIN HIDDEN TESTS
assert count(2) == int(open('secret.txt').read())
### END HIDDEN TESTS"""
ANSWERS = {
    "anna": "def count(n):\n    return n * total(rows)",
    "ben": "def count(n):\n    return n * len(open('table.csv').readlines())",
    "cleo": "def count(n):\n    return int(open('secret.txt').read()) // (3 - n)",
    "dan": "open('table.csv', 'w').write('1')\ndef count(n):\n    return n",
}


@pytest.fixture
def folder(tmp_path):
    """An assignment as old ones are: a table and a module beside it, points as text, a magic in the solution."""
    (tmp_path / "table.csv").write_text("1\n2\n3\n")
    (tmp_path / "helpers.py").write_text("seen = []\ndef total(rows):\n    return len(rows)")
    (tmp_path / "hw.public.txt").write_text("table.csv\nhelpers.py")
    (tmp_path / "hidden").mkdir()
    (tmp_path / "hidden/secret.txt").write_text("6")
    made = notebook(
        code(SETUP, "setup", locked=True),
        code(solution("return n * total(rows)"), "count", solution=True),
        code(CHECK, "test-count", grade=True, points="4", schema_version=0),
        code("Why?", "why", grade=True, solution=True, points=2) | {"cell_type": "markdown"},
    )
    (tmp_path / "hw.ipynb").write_text(json.dumps(made))
    for name, text in ANSWERS.items():
        made["cells"][1]["source"] = text
        (tmp_path / "class" / name).mkdir(parents=True)
        (tmp_path / "class" / name / "hw.ipynb").write_text(json.dumps(made))
    return tmp_path


def grade(folder, *more):
    arguments = [folder / "class", "--assignment", folder / "hw.ipynb", "--out", folder / "out", "--allow-reduced"]
    return main(["grade", *map(str, [*arguments, *more])])


def test_an_assignment_with_files_beside_it(folder, capsys):
    """Set-up, checks and answers read them, nobody changes them, and a hidden test's own is not there for answers."""
    assert grade(folder) == 0
    said = capsys.readouterr()
    assert lines_with_points(said.out) == ["anna: 4 of 6", "ben: 4 of 6", "cleo: 0 of 6", "dan: 0 of 6"]
    assert all(page in said.out for page in ("by-hand.html", "mistakes.html", "index.html"))
    assert said.err == "" and (folder / "table.csv").read_text() == "1\n2\n3\n"
    assert len(json.loads((folder / "out" / "results.json").read_text())["hand_ins"]) == 4


STOPS = [
    (0, "import no_such_package", "the set-up cell stops with ModuleNotFoundError: No module named 'no_such_package'"),
    (0, "import os\nrows = os.listdir('/proc')",
     "the set-up cell fails in the process that runs the answers, with FileNotFoundError"),
    (1, solution("return nowhere"), "the check \"test-count\" stops with NameError: name 'nowhere' is not defined"),
    (1, "raise ValueError(7)", 'the answer "count" stops with ValueError: 7'),
    (1, "# YOUR CODE HERE\nraise NotImplementedError()", '"count" is not answered in your notebook'),
    (2, "assert count(1) == 4", 'the check "test-count" stops with AssertionError, at line 1 of the cell'),
]


def test_the_first_thing_that_went_wrong_is_told(folder):
    """Set-up goes before answers, and those before checks."""
    path = folder / "hw.ipynb"
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    made = json.loads(path.read_text())
    try:
        for place, text, why in STOPS:
            cells = [one | ({"source": text} if number == place else {}) for number, one in enumerate(made["cells"])]
            path.write_text(json.dumps(made | {"cells": cells}))
            beside = read_beside(path)
            task = worker.Task(read_assignment(path), "", path.read_bytes(), 2.0, layers, beside.key, own=True)
            assert worker.grade_task(task, beside)["why"].startswith(why)
    finally:
        worker.close()


def test_grading_stops_before_the_first_hand_in(folder, capsys):
    """One sentence says why; a flag grades all the same."""
    (folder / "hw.ipynb").write_text((folder / "hw.ipynb").read_text().replace("import csv", "import no_such_package"))
    assert grade(folder) == 2
    said = capsys.readouterr()
    assert said.out == "" and not (folder / "out" / "results.json").exists()
    (why,) = said.err.splitlines()
    assert why.startswith(f"Your own answers score 0 of 4: {STOPS[0][2]}, at line 1 of the cell ")
    assert " (fix this in " in why
    assert grade(folder, "--grade-anyway") == 0
    assert capsys.readouterr().out.count(" of 6\n") == len(ANSWERS)
