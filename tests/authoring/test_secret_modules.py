"""A module that only hidden checks, mutants and model answers import reaches no student, by any route."""

import subprocess
import sys

import pytest

from dslab.authoring import cli
from dslab.authoring.beside import files_beside
from dslab.authoring.source import read_source
from dslab.grading import release
from dslab.release.selection.decision import select
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import graded, write_notebook
from tests.places import ROOT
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
GIVEN, KEY = {"questions/given.py"}, {"questions/key.py", "questions/table.py"}


def write_course(root, init=False, **texts):
    files = {
        "source/11_votes.py": SOURCE.format(**dict.fromkeys(PLACES, "") | texts),
        "questions/given.py": "SERVERS = 3\n",
        "questions/key.py": "from . import table\n",
        "questions/table.py": "CASES = [(4, 3)]\n",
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


@pytest.mark.parametrize(
    "places", ["hidden", "mutant", "model", "solution", "hidden mutant", "hidden model", "hidden mutant model solution"]
)
def test_a_module_of_secret_cells_is_held_back_with_all_that_it_imports(tmp_path, places):
    notebooks = write_course(tmp_path, **dict.fromkeys(places.split(), IMPORT))
    assert given_by_each_route(notebooks) == [GIVEN, GIVEN]


@pytest.mark.parametrize(
    "texts",
    [
        {"setup": IMPORT, "mutant": IMPORT},
        {"given": IMPORT, "model": IMPORT},
        {"model": f"{IMPORT}\n    ### STUB {IMPORT}"},
        {"statement": "Read questions/key.py first."},
        {"statement": "Use `questions.key.table`.", "model": IMPORT},
    ],
)
def test_a_module_that_students_use_is_given_out(tmp_path, texts):
    assert given_by_each_route(write_course(tmp_path, hidden=IMPORT, **texts)) == [GIVEN | KEY] * 2


def test_another_notebooks_key_does_not_go_out_with_a_shared_package(tmp_path):
    notebooks = write_course(tmp_path)
    other = SOURCE.format(**dict.fromkeys(PLACES, "") | {"hidden": IMPORT}).replace("votes", "polls")
    (notebooks / "source/12_polls.py").write_text(other, "utf-8")
    assert given_by_each_route(notebooks) == [GIVEN, GIVEN]


def test_the_rule_needs_no_installed_package():
    """A wheel is built in an environment that has only the build backend."""
    subprocess.run([sys.executable, "-S", "-c", "import dslab.authoring.secret_modules"], cwd=ROOT, check=True)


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
    (tmp_path / "model.py").write_text("def needed(n):\n    return n // 2 + 1\n")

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
    (tmp_path / "model.py").write_text(right)

    def sheet(name, text):
        return write_notebook(
            tmp_path / name, [answer("votes", text), check("votes-check", "assert needed(4) == 3", 1)]
        )

    assignment = sheet("votes.ipynb", f"### BEGIN SOLUTION\nfrom model import {names}\n### END SOLUTION")
    assert graded(assignment, assignment, own=True)["json"]["points"] == 1
    for text, points in {right: 1, right.replace("+ 1", ""): 0, "pass": 0}.items():
        assert graded(assignment, sheet("ann.ipynb", text))["json"]["points"] == points


@pytest.mark.slow
def test_release_holds_back_the_key_of_another_notebook_in_the_folder(tmp_path):
    notebooks = write_course(tmp_path)
    other = SOURCE.format(**dict.fromkeys(PLACES, "") | {"hidden": IMPORT}).replace("votes", "polls")
    (notebooks / "source/12_polls.py").write_text(other, "utf-8")
    assert cli.main(["--notebooks", str(notebooks), "--instructor", str(tmp_path / "teacher")]) == 0
    assert (tmp_path / "teacher/questions/key.py").exists()
    (tmp_path / "teacher/questions/extra.py").write_text("")
    write_notebook(tmp_path / "teacher/ann.ipynb", [answer("votes", "import questions.extra")])
    assert release.main([str(tmp_path / "teacher/11-votes.ipynb"), "--out", str(tmp_path / "out")]) == 0
    assert {path.name for path in (tmp_path / "out").rglob("*.py")} == {"given.py", "extra.py"}
