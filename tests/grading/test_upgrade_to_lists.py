"""Assignments of edition 2027.5 have no list and no `hidden/`. The printed steps keep their points."""

import json
import re
import sys
import zipfile
from pathlib import Path

import pytest

from dslab.commands.main import main
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import write_notebook
from tests.release.test_selection import put

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]
FILES = {"delays.csv": "12", "key.py": "DELAY = 12"}
READS_FILE = "def delay():\n    return int(open('delays.csv').read())"
EXERCISE = """
# %% [markdown] name="delay-statement" tags=["exercise"]
# ### Exercise: the delay (5 minutes)

# %% name="delay-exercise" tags=["exercise"] learned="You can read a table."
def delay():
    ### BEGIN SOLUTION
    return int(open("delays.csv").read())
    ### END SOLUTION

# %% name="delay-mutant-zero" tags=["mutant"] property="delay-check"
def delay():
    return 0

# %% name="delay-mutant-negative" tags=["mutant"] property="delay-check"
def delay():
    return -12

# %% name="delay-check" tags=["check"] points=1 title="A delay"
assert delay() > 0

# %% name="delay-hidden" tags=["hidden"] points=1 title="The delay"
import key as dslab_key
assert delay() == dslab_key.DELAY
"""


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def follow(printed, folder):
    """Add the lines and move the files, as a message says."""
    list_name, lines = re.search(r"add these lines to (\S+):((?:\n    .*)+)", printed).groups()
    with Path(list_name).open("a") as file:
        file.write(lines)
    for old, new in re.findall(r"(\S+) -> (\S+)", printed):
        (folder / new).parent.mkdir(exist_ok=True)
        (folder / old).rename(folder / new)


def grade(assignment, *flags):
    return main(["grade", "in", "--assignment", assignment, "--out", "R", "--workers=1", "--allow-reduced", *flags])


def points():
    return {entry["name"]: entry["points"] for entry in json.loads(Path("R/results.json").read_bytes())["hand_ins"]}


@pytest.mark.landing
def test_an_assignment_for_nbgrader_keeps_its_points(capsys):
    def sheet(path, code):
        test = (
            "assert delay() > 0\n### BEGIN HIDDEN TESTS\nimport key\nassert delay() == key.DELAY\n### END HIDDEN TESTS"
        )
        path.parent.mkdir(exist_ok=True)
        write_notebook(path, [cell("given", "pass"), answer("delay", code), check("delay-check", test, 2)])

    sheet(put(Path("src"), FILES) / "lab.ipynb", READS_FILE)
    sheet(Path("in/right.ipynb"), READS_FILE)
    sheet(Path("in/imports.ipynb"), "from key import DELAY\ndef delay():\n    return DELAY")
    sheet(Path("in/reads.ipynb"), "def delay():\n    return int(open('hidden/key.py').read()[-2:])")
    assert grade("src/lab.ipynb", "--grade-anyway") == 2 and not Path("R").exists()
    follow(capsys.readouterr().err, Path("src"))
    assert grade("src/lab.ipynb") == 0
    assert points() == {"right": 2, "imports": 0, "reads": 0}

    assert main(["release", "src/lab.ipynb", "--out", "out"]) == 0
    assert {path.name for path in Path("out").glob("[!.]*")} == {"lab.ipynb", "delays.csv"}
    assert main(["autograder", "src/lab.ipynb", "--out", "a.zip"]) == 0
    with zipfile.ZipFile("a.zip") as archive:
        packed = {name.removeprefix("assignment/") for name in archive.namelist() if name.startswith("assignment/")}
    assert packed == {"lab.ipynb", "lab.public.txt", "delays.csv", "hidden/key.py"}


def test_a_course_with_a_new_part_keeps_its_points(capsys):
    notebooks = put(Path("notebooks"), FILES | {"source/course.toml": '[[section]]\nname = "11-own"\nparts = ["ring"]'})
    build = ["build", "--notebooks", str(notebooks.resolve())]
    assert main([*build, "--new-part", "11-own/ring"]) == 0
    assert (notebooks / "source/public.txt").read_text() == "notebooks/questions/ring.py\n"
    (notebooks / "source/public.txt").unlink()  # all that tells this course from one of edition 2027.5
    lesson = notebooks / "source/11_own/ring/lesson.py"
    lesson.write_text(lesson.read_text("utf-8") + EXERCISE, "utf-8")

    assert main([*build, "--instructor", "teacher"]) == 1
    follow(capsys.readouterr().err, Path())
    assert main([*build, "--instructor", "teacher"]) == 0
    put(Path("in"), {"model.ipynb": Path("teacher/11-own.ipynb").read_bytes()})
    assert grade("teacher/11-own.ipynb") == 0
    (hand_in,) = json.loads(Path("R/results.json").read_bytes())["hand_ins"]
    assert hand_in["points"] == hand_in["max_points"] > 2

    assert main(["release", "teacher/11-own.ipynb", "--out", "out"]) == 0
    released = {path.relative_to("out").as_posix() for path in Path("out").rglob("[!.]*.*")}
    assert released == {"11-own.ipynb", "delays.csv", "questions/ring.py"}
