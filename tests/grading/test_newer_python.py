"""An answer that needs a newer Python waits, and a wrong one is wrong. On the newest Python, the right ones pass."""

import json
import sys
from pathlib import Path

import pytest

from dslab.authoring.notebooks import instructor_notebook
from dslab.check.exercises.modules import NO_MODULES
from dslab.grading import cli
from dslab.grading.running import worker
from dslab.grading.running.merge import merge
from dslab.grading.scoring.newer_python import python_warning
from dslab.marks.reports import gradescope_json
from dslab.semester import cli as semester
from tests.marks import saved_rules as gradebook
from tests.sections import section

pytestmark = pytest.mark.slow

ADD, OURS = "def add(a, b):\n    return a + b\n", sys.version_info.minor
FSTRING = 'def add(a, b):\n    seen = {"last": a}\n    print(f"got {seen["last"]}")\n    return a + b'
ANNOTATION = "def add(a: Any, b):\n    return a + b"
RIGHT = [
    (12, FSTRING),
    (14, ANNOTATION),
    (12, ADD + "f\"{'\\n'.join([])} {1 +\n 2}\""),
    (12, "type Pair[T] = tuple[T, T]\ndef add[T: (int, list[int])](a: T, b: T): return a + b"),
    (12, "import itertools as it\ndef add(a, b): return sum(next(it.batched([a, b], 2)))"),
    (12, "from typing import override\n" + ADD),
    (12, "def add(a, b): return a + b if a < 100 or a.is_integer() else 0"),
    (13, "def add(a, b): return a + b + len('x'.replace('x', '', count=1))"),
    (14, "def add(a, b): return sum(map(int, [a, b], strict=True))"),
    (14, "class Sum:\n    def plus(self) -> Sum: ...\n" + ADD),
    (14, "def add(a: 'int' | None, b):\n    return a + b"),
    (14, ADD + "try: t'{add}'\nexcept KeyError, OSError: pass"),
    (15, "def add(a, b): return sum([*part for part in ([a], [b])])"),
]
WRONG = [
    "def add(a: int, b: list[int]) -> int:\n    return f\"{a:#x} {'b'}\"  # def f[T](): itertools.batched",
    "def add(a, b)\n    return a + b",
    'def add(a, b): return f"{a" + b',
    FSTRING + " +",
    "import math\ndef add(a: int, b): return math.plus(a, b)",
    "def add(a: int, b):\n    c: Any = d",
    "try: from itertools import batched\nexcept ImportError: pass\ndef add(a, b): return a.walk()",
    "import sys\nif sys.version_info >= (3, 12): from typing import override\ndef add(a, b): return None",
]


@pytest.fixture(scope="module", autouse=True)
def _worker():
    yield
    worker.close()


def saved_with(version, *cells):
    def change(_, notebook):
        notebook["metadata"]["language_info"] = {"version": version}
        notebook["cells"] += [{"cell_type": "code", "source": cell} for cell in cells]

    return change


def graded(course, answer, *cells, version="3.15.1"):
    data = json.dumps(course.notebook(course.right | {"add": answer}, saved_with(version, *cells))).encode()
    return worker.grade_task(worker.Task(course.assignment, "anna", data, 10, ()))["json"]


@pytest.mark.parametrize("case", RIGHT)
def test_a_right_answer_passes_or_waits_in_a_cell_a_helper_and_a_module(course, case):
    minor, code = case
    for cells in (
        [code],
        ["def add(a, b): return plus(a, b)", code.replace("add", "plus")],
        ["from rule import add", f"%%writefile rule.py\n{code}"],
    ):
        entry = graded(course, *cells)
        if minor <= OURS:
            assert entry["points"] == 9 and "problem" not in entry, cells
        else:
            assert 6 <= entry["points"] < 9 and f"needs Python 3.{minor}" in entry.get("problem", ""), cells


@pytest.mark.parametrize("code", WRONG)
def test_a_wrong_answer_is_wrong(course, code):
    entry = graded(course, code)
    assert entry["points"] == 6 and "problem" not in entry


@pytest.mark.skipif(OURS >= 14, reason="this Python runs the answer")
@pytest.mark.parametrize("version, waits", [("3.12.1", False), (None, True), ("3.99; ls", True)])
def test_the_saved_version_gives_no_point(course, version, waits):
    entry = graded(course, ANNOTATION, version=version)
    assert entry["points"] == 6 and ("problem" in entry) == waits and entry["flags"][0]["kind"] == "newer-python"
    assert ("tell your instructor" in gradescope_json({"json": entry})) == waits


@pytest.mark.parametrize("minor, code", [*RIGHT[:6], (99, WRONG[0]), (99, ADD + "compression = 1")])
def test_a_student_is_warned_of_what_runs_only_in_a_newer_python(course, minor, code):
    merged = merge(course.assignment, course.hand_in({"add": code}))
    assert bool(python_warning(course.assignment, merged, NO_MODULES)) == (minor <= OURS)


@pytest.mark.skipif(OURS >= 14, reason="this Python runs the answer")
@pytest.mark.usefixtures("isolation")
def test_the_mark_waits_until_the_lecturer_gives_it(course, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    course.write("anna.ipynb", course.right | {"add": ANNOTATION}, saved_with("3.14.8"))
    arguments = "class --assignment instructor.ipynb --out R --allow-reduced --grade-anyway"
    assert cli.main(arguments.split()) == 0
    assert f"python3.14 -m dslab grade {arguments}" in capsys.readouterr().out
    (tmp_path / "book.csv").write_text("login,Sums\nanna,\n")
    (tmp_path / "marks.csv").write_text("student,question,points\nanna,add,3\n")
    (tmp_path / "class.csv").write_text("login\nanna\n")
    (tmp_path / "plan.toml").write_text('class = "class.csv"\n[[work]]\nname = "Sums"\nreports = "R"\nweight = 1\n')
    for marks, points, heading in (("", "", "Not graded yet"), ("--marks marks.csv", "9", "Marked by hand")):
        gradebook.main(f"R book.csv --column Sums --out filled{points}.csv {marks}".split())
        assert (tmp_path / f"filled{points}.csv").read_text().split()[1] == f"anna,{points}"
        assert (tmp_path / "R/grades.csv").read_text().split(",")[-2] == points
        semester.main(["plan.toml", "--out", "M"])
        assert ("final" if points else "provisional") in (tmp_path / "M/marks.csv").read_text("utf-8")
        assert heading in (tmp_path / "R/students/anna.html").read_text("utf-8")


def test_an_own_module_may_have_the_name_of_a_new_one(course):
    assert "problem" not in graded(course, "from profiling import add", "%%writefile profiling.py\ndef add(a, b): pass")


def test_notebooks_that_newer_pythons_have_saved_pass_or_wait(tmp_path, isolation):
    assignment = tmp_path / "00-start-here.ipynb"
    assignment.write_text(json.dumps(instructor_notebook(section("00-start-here"))))
    hand_ins = Path(__file__).parents[1] / "inputs" / "newer-python"
    assert cli.main([str(hand_ins), f"--assignment={assignment}", f"--out={tmp_path / 'R'}", "--allow-reduced"]) == 0
    annotation, fstring = json.loads((tmp_path / "R/results.json").read_text("utf-8"))["hand_ins"]
    for minor, entry in ((14, annotation), (12, fstring)):
        if minor <= OURS:
            assert entry["points"] == 1 and "problem" not in entry
        else:
            assert f"needs Python 3.{minor}" in entry["problem"]
