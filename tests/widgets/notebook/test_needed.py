"""A cell that runs in an empty kernel gets the names it needs from the cells above it, and nothing else runs."""

from __future__ import annotations

import builtins
import json
import re

import pytest

from dslab.authoring.course import sources_in
from dslab.authoring.folders import NOTEBOOKS, notebook_place
from dslab.widgets.notebook.needed import Cell, run_needed

BUILT = [NOTEBOOKS / notebook_place(source) for source in sources_in(NOTEBOOKS)]


def ran(*sources: str, known: str = "", trusted: bool = True) -> list[str]:
    """What runs before the last of these cells."""
    has, done = set(known.split()), []

    def run(source: str) -> None:
        done.append(source)
        has.update(Cell(source).names()[0])

    run_needed([Cell(source, trusted) for source in sources], lambda name: name in has or hasattr(builtins, name), run)
    return done


def test_names_come_from_the_nearest_cell_above():
    """And those that it needs come first."""
    assert ran("a = 1", "a = 2", "b = a", "c = 3", "print(b)", "a = 4") == []
    assert ran("a = 1", "a = 2", "b = a", "c = 3", "print(b)") == ["a = 2", "b = a"]
    assert ran("a = 1", "b = a", "print(b)", known="a") == ["b = a"]


def test_a_cell_runs_once_however_many_names_it_gives():
    """Also when it fails, so that its names stay unknown."""
    run_needed([Cell("from x import a, b"), Cell("a, b")], lambda name: False, (done := []).append)
    assert done == ["from x import a, b"]


def test_names_of_functions_are_looked_up_where_python_does():
    """A parameter is not the notebook's; what a function reads of the notebook is."""
    assert ran("x = 1", "y = 2", "def f(x):\n    return x + y\nf(3)") == ["y = 2"]
    assert ran("x = 1", "[x for x in range(3)]") == []


def test_a_cell_that_is_not_python_needs_nothing():
    """It says so itself when it runs."""
    assert ran("x = 1", "x = = 2") == []
    assert ran("x = = 1", "x") == []


def test_of_an_untrusted_cell_only_the_courses_imports_run():
    """Who clicks on a picture of a stranger has not seen what stands above it."""
    hidden = "import os\nos.remove('all')\nfrom dslab import Lab\nimport dslab.sim as sim, sys\nfrom .dslab import x"
    assert ran(hidden, "Lab", trusted=False) == ["from dslab import Lab"]


@pytest.mark.parametrize("path", BUILT, ids=lambda path: path.stem)
def test_every_lab_of_the_course_finds_what_it_needs(path):
    """By names alone: nothing is run."""
    cells = [cell for cell in json.loads(path.read_text("utf-8"))["cells"] if cell["cell_type"] == "code"]
    sources = ["".join(cell["source"]) for cell in cells]
    labs = [i for i, cell in enumerate(cells) if '"plays": true' in json.dumps(cell["outputs"])]
    skipped = [any("skip" in tag for tag in cell["metadata"].get("tags", ())) for cell in cells]  # by the build
    assert labs or not any("Lab(" in source for source, skip in zip(sources, skipped) if not skip)
    for i in labs:
        given = set().union(*(Cell(source).names()[0] for source in ran(*sources[: i + 1])))
        given |= {"display"}  # IPython has it
        missing = [name for name in Cell(sources[i]).names()[1] - given if not hasattr(builtins, name)]
        assert not missing, cells[i]["id"]


def imported_by(source: str) -> set[str]:
    """The notebook's names that a cell imports."""
    lines = "\n".join(re.findall(r"(?m)^\s*(?:from \S+ )?import (?:\([^)]*\)|.*)", source))
    return set(re.findall(r"\w+", lines)) & Cell(source).names()[0]


@pytest.mark.parametrize("path", BUILT, ids=lambda path: path.stem)
def test_every_cell_finds_its_imports_in_a_set_up_cell_of_its_own_part(path):
    """After a restart, the extension runs only those; tests/js/exercises.test.js sees to it that it runs them all."""
    imported, recovered = set(), set()
    for cell in json.loads(path.read_text("utf-8"))["cells"]:
        source, role = "".join(cell["source"]), cell["metadata"].get("dslab", {}).get("role")
        if cell["cell_type"] != "code":
            if "tags" in cell["metadata"] and re.search("(?m)^## ", source):
                recovered = set()
            continue
        bound, read = Cell(source).names()
        assert role == "check" or read & imported <= recovered, cell["id"]  # a check has `run_needed`
        imported = (imported - bound) | imported_by(source)
        if role == "setup" and imported_by(source):
            recovered |= bound
