"""Hidden checks, mutants and model answers can use the files in `hidden/`, which reach no student by any route."""

import subprocess
import sys

import pytest

from dslab.authoring import cli
from dslab.authoring.beside import files_beside
from dslab.authoring.source import read_source
from dslab.release import assignment as release
from dslab.release.selection.decision import select
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import graded, write_notebook
from tests.places import ROOT
from tests.release.test_selection import put
from tests.release.test_solutions import build_unrun

SOURCE = """\
# %% [markdown] name="votes-statement" tags=["exercise"]
# # Votes
# Count them. {statement}

# %% name="votes-setup"
import questions.given
{setup}

# %% name="votes-exercise" tags=["exercise"] learned="Majorities overlap."
{given}
def needed(n):
    ### BEGIN SOLUTION
    {model}
    return n // 2 + 1
    ### END SOLUTION

# %% name="votes-mutant-half" tags=["mutant"] property="too few"
{mutant}
def needed(n):
    return n // 2

# %% name="votes-mutant-all" tags=["mutant"] property="too many"
def needed(n):
    return n

# %% name="votes-check" tags=["check"] points=1 title="Three servers"
assert needed(3) >= 2, "too few"
assert needed(3) <= 2, "too many"

# %% name="votes-hidden" tags=["hidden"] points=1 title="More servers"
{hidden}
assert needed(10) == 6

# %% name="votes-solution" tags=["solution"]
{solution}
pass
"""
PLACES = ("statement", "setup", "given", "model", "mutant", "hidden", "solution")
IMPORT = "import questions.key as dslab_key"
GIVEN = {"questions/given.py"}


def write_course(root, init=False, **texts):
    files = {
        "source/11_votes.py": SOURCE.format(**dict.fromkeys(PLACES, "") | texts),
        "questions/given.py": "SERVERS = 3\n",
        "source/public.txt": "notebooks/questions/",
        "hidden/questions/key.py": "from . import table\n",
        "hidden/questions/table.py": "CASES = [(4, 3)]\n",
    }
    if init:
        files["questions/__init__.py"] = ""
    for name, text in files.items():
        (root / "notebooks" / name).parent.mkdir(parents=True, exist_ok=True)
        (root / "notebooks" / name).write_text(text, "utf-8")
    return root / "notebooks"


def given_by_each_route(notebooks):
    """Return the modules in the selection for release, site and wheel, and those given with the assignment."""
    build_unrun(notebooks)
    selected = {name.removeprefix("notebooks/") for name in select(notebooks.parent, ["notebooks"]).own}
    beside = files_beside(read_source(notebooks / "source/11_votes.py"))
    return [selected, set(dict(beside.files[: beside.given]))]


def test_no_route_gives_out_a_hidden_module(tmp_path):
    notebooks = write_course(tmp_path, hidden=IMPORT, statement="Read questions/key.py first.")
    assert given_by_each_route(notebooks) == [GIVEN, GIVEN]


def test_a_notebook_comes_without_the_files_that_only_another_one_names(tmp_path):
    notebooks = write_course(tmp_path)
    other = SOURCE.format(**dict.fromkeys(PLACES, "") | {"setup": "import questions.polls"}).replace("votes", "polls")
    put(notebooks, {"source/12_polls.py": other, "questions/polls.py": "", "questions/reading.txt": "for all"})
    in_course, with_notebook = given_by_each_route(notebooks)
    assert with_notebook == in_course - {"questions/polls.py"} == {*GIVEN, "questions/reading.txt"}


@pytest.mark.parametrize(
    ("place", "step"),
    [("setup", "\n    notebooks/stray.py"), ("hidden", "notebooks/stray.py -> notebooks/hidden/stray.py")],
)
def test_an_exercise_cannot_use_a_file_that_is_neither_listed_nor_hidden(tmp_path, capsys, place, step):
    notebooks = put(write_course(tmp_path, **{place: "import stray as dslab_stray"}), {"stray.py": ""})
    assert cli.main(["--notebooks", str(notebooks), "--instructor", str(tmp_path / "teacher")]) == 1
    assert step in capsys.readouterr().err


def test_the_selection_needs_no_installed_package():
    """A wheel is built in an environment that has only the build backend."""
    subprocess.run([sys.executable, "-S", "-c", "import dslab.release.selection.decision"], cwd=ROOT, check=True)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
@pytest.mark.parametrize(("place", "init"), [("model", False), ("model", True), ("mutant", True)])
def test_model_answers_and_mutants_can_import_what_is_not_released(tmp_path, capsys, place, init):
    build = ["--notebooks", str(write_course(tmp_path, init, **{place: IMPORT}))]
    assert cli.main(build) == cli.main([*build, "--check"]) == 0
    assert cli.main([*build, "--instructor", str(tmp_path / "teacher")]) == 0
    assert release.main([str(tmp_path / "teacher/11-votes.ipynb"), "--out", str(tmp_path / "out")]) == 0
    assert "lose points" not in capsys.readouterr().err
    assert {path.name for path in (tmp_path / "out").rglob("*.py")} - {"__init__.py"} == {"given.py"}


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
@pytest.mark.parametrize("marks", [("### BEGIN SOLUTION", "### END SOLUTION"), ("", "")], ids=["region", "whole cell"])
def test_a_student_cannot_import_the_module_of_the_model_answer(tmp_path, marks):
    put(tmp_path, {"hidden/model.py": "def needed(n):\n    return n // 2 + 1\n"})

    def sheet(name, text):
        cells = [cell("given", "pass"), answer("votes", text), check("votes-check", "assert needed(4) == 3", 1)]
        return write_notebook(tmp_path / name, cells)

    code = "def needed(n):\n    {}\n    import model\n    return model.needed(n)\n    {}"
    assignment, hand_in = sheet("votes.ipynb", code.format(*marks)), sheet("ann.ipynb", code.format("n += 0", ""))
    assert graded(assignment, assignment, own=True)["json"]["checks"][0]["points"] == 1
    assert graded(assignment, hand_in)["json"]["checks"][0]["points"] == 0


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")
@pytest.mark.parametrize("names", ["needed", "*"])
def test_a_name_that_the_model_answer_imports_from_a_secret_module_must_come_from_the_student(tmp_path, names):
    right = "def needed(n):\n    return n // 2 + 1\n"
    put(tmp_path, {"hidden/model.py": right})

    def sheet(name, text):
        return write_notebook(
            tmp_path / name, [answer("votes", text), check("votes-check", "assert needed(4) == 3", 1)]
        )

    assignment = sheet("votes.ipynb", f"### BEGIN SOLUTION\nfrom model import {names}\n### END SOLUTION")
    assert graded(assignment, assignment, own=True)["json"]["points"] == 1
    for text, points in {right: 1, right.replace("+ 1", ""): 0, "pass": 0}.items():
        assert graded(assignment, sheet("ann.ipynb", text))["json"]["points"] == points
