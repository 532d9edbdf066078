"""Results are not final once the assignment's checks, points, set-up code or files have changed."""

import json
import shutil
import sys
from pathlib import Path

import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.commands.main import main
from tests.semester.deciding import asked, decide
from tests.semester.lab_class import B, blackboard, notebook, pack, plan, totals, week, write, write_class
from tests.semester.played import commands

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform == "win32", reason="Windows grades no class")]
TOO_STRICT = "assert double(4) == 8 and type(double(4)) is int"
WITH_A_FLOAT = ("a", 9, notebook(double="return 2.0 * n"))
AS_GRADED = {"a": 50, "b": 100, "c": 0, "d": 0}
HELD = AS_GRADED | {"a": None, "b": None}


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def edit(path, old, new):
    text = Path(path).read_text("utf-8")
    assert old in text
    write(path, text.replace(old, new, 1))


def add_cell(kind, source):
    book = json.loads(Path("own/lab.ipynb").read_bytes())
    book["cells"].insert(0, {"cell_type": kind, "source": source, "metadata": {}})
    write("own/lab.ipynb", json.dumps(book))


def week_in_sandbox(name, *more):
    assert main(["week", name, "in.zip", "--allow-reduced", "--workers=1", *more]) == 0


def grade_too_strictly():
    plan(check=TOO_STRICT)
    blackboard(WITH_A_FLOAT, B)
    assert totals() == AS_GRADED


def test_results_of_a_check_that_has_been_repaired_since_are_not_final():
    grade_too_strictly()
    plan()
    assert totals() == HELD and asked("lab") == [("everybody", "stale", "rule")]
    week()
    assert totals() == AS_GRADED | {"a": 100} and asked("lab") == []


def test_one_row_keeps_the_results_until_the_next_change():
    grade_too_strictly()
    plan()
    totals()
    assert decide("lab", "stale") == 1 and totals() == AS_GRADED
    plan(check="assert double(5) == 10")
    assert totals() == HELD


def test_points_code_and_files_count_but_text_does_not():
    plan(check=TOO_STRICT)
    add_cell("code", "import math")
    for name, text in {"lab.public.txt": "data.txt\n", "data.txt": "1", "hidden/cases.txt": "2"}.items():
        write(f"own/{name}", text)
    pack({f"lab_{who}_attempt_2026-11-09-12-00-00_lab.ipynb": text for who, _, text in (WITH_A_FLOAT, B)})
    week_in_sandbox("lab")
    add_cell("markdown", "Read this first.")
    write("own/notes.txt", "Neither listed nor hidden.")
    assert totals() == AS_GRADED
    for name, old, new in [
        ("lab.ipynb", '"points": 10', '"points": 12'),
        ("lab.ipynb", "import math", "import cmath"),
        ("data.txt", "1", "3"),
        ("hidden/cases.txt", "2", "3"),
        ("lab.public.txt", "data.txt", "missing.txt"),
    ]:
        edit(f"own/{name}", old, new)
        assert totals() == HELD, name
        edit(f"own/{name}", new, old)
    assert totals() == AS_GRADED


def test_a_repaired_copy_that_the_file_names_counts():
    grade_too_strictly()
    write("repaired/lab.ipynb", Path("own/lab.ipynb").read_text("utf-8").replace(TOO_STRICT, "assert double(4) == 8"))
    edit("semester.toml", "own/lab.ipynb", "repaired/lab.ipynb")
    assert totals() == HELD


@pytest.mark.parametrize("gone", ["own/lab.ipynb", "lab/assignment.json"])
def test_nothing_is_held_without_the_assignment_or_its_fingerprint(gone):
    grade_too_strictly()
    plan()
    Path(gone).unlink()
    assert totals() == AS_GRADED


def write_semester(name, more=""):
    write_class()
    write("semester.toml", f'class = "class.csv"\n[[work]]\nname = "{name}"\nweight = 1\nreports = "reports"\n{more}')


def test_an_assignment_from_the_courses_sources_is_compared_with_them():
    shutil.copytree(NOTEBOOKS, "course", ignore=shutil.ignore_patterns("__pycache__"))
    source = Path("course/source/workshops/whole_quorum.py")
    write_semester("whole-quorum")
    pack({"a.ipynb": (NOTEBOOKS / "workshops" / "whole-quorum.ipynb").read_bytes()})
    week_in_sandbox("whole-quorum", "--notebooks", "course")
    assert totals()["a"] == 0

    text_header = next(line for line in source.read_text("utf-8").splitlines() if "[markdown]" in line)
    edit(source, text_header + "\n", text_header + "\n# Welcome.\n#\n")
    assert totals()["a"] == 0
    edit(source, "points=30 ", "points=31 ")
    assert totals()["a"] is None and "cannot be used any more" in Path("reports/decisions.csv").read_text("utf-8")
    edit(source, "points=3 ", "points=4 ")
    assert totals()["a"] is None and "now has different points" in Path("reports/decisions.csv").read_text("utf-8")


def test_an_exam_is_stale_once_a_further_answer_is_accepted():
    write_semester("midterm", 'assignment = "exams"\npaper = false\n')
    assert commands.run("exam", "midterm", "--students", "class.csv", "--out", "exams").status == 0
    shutil.copytree("exams/notebooks", "returned")
    assert commands.run("week", "midterm", "returned").status == 0
    assert totals() == dict.fromkeys("abcd", 0)
    write("exams/keys/accepted.csv", "paper,part,answer\na,1a,A\n")
    assert totals() == dict.fromkeys("abcd")
