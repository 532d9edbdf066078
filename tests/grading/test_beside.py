"""The files that an assignment uses go with it, and nobody else's."""

from __future__ import annotations

import json
import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from test_assignment import cell, nbgrader

from dslab.grading.reading import support_files
from dslab.grading.reading.hand_in_file import HandInError, read_notebook
from dslab.grading.reading.support_files import read_beside
from dslab.grading.release import main

SETUP = """
import csv, helpers
from tools.draw import plot
rows = list(csv.reader(open("table.csv")))
parts = [open(f"parts/{number}.txt").read() for number in range(2)]
names = ["anna", "reports", "/etc/passwd", "../outside.txt", "no:such", "other.ipynb", ".env", "grades"]
%run setup.py
"""
TEST = 'assert square(2) == 4\n### BEGIN HIDDEN TESTS\nassert square(9) == int(open("expected.txt").read())\n'
GIVEN = [
    "helpers.py", "map.png", "more.csv", "parts/0.txt", "parts/1.txt", "setup.py", "table.csv",
    "tools/__init__.py", "tools/draw.py",
]  # fmt: skip
OTHERS = [
    "anna/hw1.ipynb", "anna/notes.txt", "reports/results.json", "reports/summary.html", "other.ipynb", ".env",
    "grades.csv", "hand-ins.zip", "tools/__pycache__/draw.pyc", "nbgrader_config.py", "../outside.txt",
]  # fmt: skip


@pytest.fixture
def folder(tmp_path):
    """An assignment in a folder as people have it."""
    place = tmp_path / "course"
    for name in [*GIVEN, *OTHERS, "expected.txt"]:
        (place / name).parent.mkdir(parents=True, exist_ok=True)
        (place / name).write_text(f"# {name}")
    (place / "helpers.py").write_text('MORE = "more.csv"')
    (place / "tools/draw.py").write_text("plot = print")
    (place / "expected.txt").write_text("81")
    notebook = nbgrader(test=TEST + "### END HIDDEN TESTS")
    notebook["cells"][0]["source"] = SETUP
    notebook["cells"].insert(0, cell("![a map](map.png)") | {"cell_type": "markdown"})
    (place / "hw1.ipynb").write_text(json.dumps(notebook))
    return place


def test_what_the_notebook_names_is_taken(folder):
    """Tables, pictures, modules and what those name; what only a hidden test names is not for students."""
    found = read_beside(folder / "hw1.ipynb", read_notebook(folder / "hw1.ipynb"))
    assert sorted(name for name, _ in found.files[: found.given]) == GIVEN
    assert [name for name, _ in found.files[found.given :]] == ["expected.txt"]


@pytest.mark.slow
def test_they_are_released_with_it(folder, tmp_path, capsys):
    """Each is named once; later only those that changed."""
    out = tmp_path / "handout"
    arguments = [str(folder / "hw1.ipynb"), "--out", str(out)]
    assert main(arguments) == 0
    given = sorted(file.relative_to(out).as_posix() for file in out.rglob("[!.]*") if file.is_file())
    assert given == sorted([*GIVEN, "hw1.ipynb"])
    assert sorted(capsys.readouterr().out.splitlines()[1:]) == [f"  with {name}" for name in GIVEN]
    (folder / "table.csv").write_text("1")
    assert main(arguments) == 0
    assert capsys.readouterr().out.splitlines()[1:] == ["  with table.csv, which has changed"]
    (folder / "helpers.py").write_text('assert square(9) == int(open("expected.txt").read())')
    assert main(arguments) == 1
    assert 'the file "helpers.py" beside the notebook reveals a line of the hidden check' in capsys.readouterr().err


def test_too_much_is_refused(folder, monkeypatch):
    """The limits are said; a folder that has too much was perhaps not meant."""
    notebook = read_notebook(folder / "hw1.ipynb")
    monkeypatch.setattr(support_files, "MAX_FILES", 5)
    with pytest.raises(HandInError, match="the limit is 5 files and 100 MB"):
        read_beside(folder / "hw1.ipynb", notebook)
    monkeypatch.setattr(support_files, "MAX_FILES", 1)
    for name in ("helpers.py", "map.png", "more.csv", "setup.py", "table.csv"):
        (folder / name).unlink()
    assert [name for name, _ in read_beside(folder / "hw1.ipynb", notebook).files] == ["expected.txt"]


def test_a_take_away_cell_brings_none_of_the_files_that_it_would_write(tmp_path):
    for name in ("answer.py", "counter.py", "helpers.py"):
        (tmp_path / name).write_text("mine = 1\n")
    cells = [cell("import helpers"), cell("%%take_away serve counter.py\nfrom answer import serve")]
    (path := tmp_path / "a.ipynb").write_text(json.dumps({"cells": cells, "metadata": {}, "nbformat": 4}))
    assert [name for name, _ in read_beside(path, read_notebook(path)).files] == ["helpers.py"]
