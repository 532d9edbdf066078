"""However an answer is spread over cells, nbval, `grade` and the notebook's check agree with the class grader."""

import json
import subprocess
import sys
from typing import NamedTuple

import nbformat
import pytest

from dslab.authoring.folders import NOTEBOOKS
from dslab.common.contents import read_outline
from dslab.grading.running import worker
from dslab.grading.self_grade import OwnNotebook, standing
from dslab.widgets.progress.answers import duplicate_note
from tests.grading.assignments import sheet
from tests.grading.test_hand_in_button import instructors
from tests.grading.test_one_verdict import graded, write_notebook

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

BOOK = json.loads((NOTEBOOKS / "00-start-here.ipynb").read_bytes())
CELLS = {cell["id"]: cell for cell in BOOK["cells"]}
ANSWER, CHECK = CELLS["start-echo-exercise"], CELLS["start-echo-check"]
STUB = "".join(ANSWER["source"])
MARKER = STUB.split("\n")[0] + "\n"
RIGHT, WRONG = "def echo_back(command):\n    return command", "def echo_back(command):\n    return 'hello'"
CALLS = "def echo_back(command):\n    return same(other(command))"
HELPERS = "def same(value):\n    return value\ndef other(value):\n    return value"
BAD_HELPERS = HELPERS.replace("return value", "return 0")
FIRST, SECOND = "the first from the top counts", "the second from the top counts"
BELOW, ABOVE = "A cell below your answer cell", "A cell above your answer cell"


def original(code):
    return ANSWER | {"source": code}


def copy(code, name="copy"):
    return ANSWER | {"id": name, "source": code}


def new(code):
    return nbformat.v4.new_code_cell(code)


class Layout(NamedTuple):
    """The cells in place of the answer and its check, the grader's points, and words of the note, if one is due."""

    cells: list
    points: int
    note: str = ""


LAYOUTS = {
    "plain": Layout([original(RIGHT), CHECK], 1),
    "untouched": Layout([ANSWER, CHECK], 0),
    "right-copy-below": Layout([original(MARKER + WRONG), copy(MARKER + RIGHT), CHECK], 0, FIRST),
    "wrong-copy-below": Layout([original(MARKER + RIGHT), copy(MARKER + WRONG), CHECK], 1, FIRST),
    "right-copy-above": Layout([copy(MARKER + RIGHT), original(MARKER + WRONG), CHECK], 0, SECOND),
    "wrong-copy-above": Layout([copy(MARKER + WRONG), original(MARKER + RIGHT), CHECK], 1, SECOND),
    "copy-above-stub": Layout([copy(MARKER + RIGHT), ANSWER, CHECK], 1, f"{FIRST}, because the second is unchanged"),
    "copy-below-stub": Layout([ANSWER, copy(MARKER + RIGHT), CHECK], 1, f"{SECOND}, because the first is unchanged"),
    "stub-below": Layout([original(RIGHT), copy(STUB), CHECK], 1, FIRST),
    "copy-after-check": Layout([ANSWER, CHECK, copy(RIGHT)], 1, SECOND),
    "three-cells": Layout([ANSWER, copy(WRONG), copy(RIGHT, "again"), CHECK], 0, "3 answer cells, but only the second"),
    "broken-copy": Layout([original(RIGHT), copy("def echo_back(:"), CHECK], 1, FIRST),
    "emptied-copy": Layout([original(RIGHT), copy(""), CHECK], 1),
    "pasted-text": Layout([ANSWER, new(MARKER + RIGHT), CHECK], 1, SECOND),
    "new-below-stub": Layout([ANSWER, new(RIGHT), CHECK], 0, BELOW),
    "new-above-stub": Layout([new(RIGHT), ANSWER, CHECK], 0, ABOVE),
    "new-below-right": Layout([original(RIGHT), new(WRONG), CHECK], 1, BELOW),
    "assigned-below": Layout([original(WRONG), new("echo_back = lambda command: command"), CHECK], 0, BELOW),
    "new-after-check": Layout([original(WRONG), CHECK, new(RIGHT)], 0, BELOW),
    "new-below-emptied": Layout([original(MARKER), new(RIGHT), CHECK], 1),
    "moved-after-check": Layout([CHECK, original(RIGHT)], 1),
    "text-cell": Layout([nbformat.v4.new_markdown_cell(RIGHT, id=ANSWER["id"], metadata=ANSWER["metadata"]), CHECK], 1),
    "split-helper-first": Layout([copy(MARKER + HELPERS), original(CALLS), CHECK], 1, SECOND),
    "split-helper-last": Layout([copy(MARKER + CALLS), original(HELPERS), CHECK], 1, SECOND),
    "split-without-ids": Layout([copy(MARKER + HELPERS), copy(CALLS, "lower"), CHECK], 1, FIRST),
    "split-in-function": Layout([copy("def echo_back(command):"), original("    return command"), CHECK], 0, SECOND),
    "helper-above": Layout([new(HELPERS), original(CALLS), CHECK], 1),
    "helper-after-check": Layout([original(CALLS), CHECK, new(HELPERS)], 1),
    "helper-corrected": Layout([new(BAD_HELPERS), new(HELPERS), original(CALLS), CHECK], 1),
    "helper-spoiled-later": Layout([new(HELPERS), original(CALLS), CHECK, new(BAD_HELPERS)], 0),
    "helper-replaced": Layout([original(f"{CALLS}\n{BAD_HELPERS}"), new(HELPERS), CHECK], 0),
    "typed-anew": Layout([new(WRONG), CHECK, new(RIGHT)], 1, ABOVE),
    "metadata-lost": Layout([new(MARKER + WRONG), new(RIGHT), CHECK], 0, BELOW),
    "deleted": Layout([CHECK], 0),
}


def write_layout(path, cells):
    at = BOOK["cells"].index(ANSWER)
    rest = [cell for cell in BOOK["cells"][at:] if cell not in (ANSWER, CHECK)]
    path.write_text(json.dumps(BOOK | {"cells": [*BOOK["cells"][:at], *cells, *rest]}), "utf-8")
    return path


def nbval(path):
    options = ["-q", "--nbval-lax", "-p", "dslab.grading.by_nbval"]
    return subprocess.run([sys.executable, "-m", "pytest", *options, path.name], cwd=path.parent, capture_output=True)


@pytest.fixture(scope="module")
def assignment(tmp_path_factory):
    book = instructors("00_start_here.py")
    cells = [cell for cell in book.cells if not cell.metadata.get("dslab", {}).get("hidden")]
    path = tmp_path_factory.mktemp("lecturer") / "00-start-here.ipynb"
    path.write_text(json.dumps(book | {"cells": cells}), "utf-8")
    yield path
    worker.close()


@pytest.mark.parametrize("name", LAYOUTS)
def test_nbval_and_grade_agree_with_the_grader_and_name_the_cell(name, assignment, tmp_path):
    cells, points, words = LAYOUTS[name]
    path = write_layout(tmp_path / assignment.name, cells)
    assert sum(check["points"] for check in graded(assignment, path)["json"].get("checks", ())) == points
    ran = nbval(path)
    assert ran.returncode == (0 if points else 1), ran.stdout.decode()
    assert points or words.encode() in ran.stdout
    if name == "deleted":
        return
    own = OwnNotebook(path)
    rows = own.rows(own.grade())
    notes = [row["text"] for row in rows if row["status"] == "note"]
    assert sum(row["points"] for row in rows) == points
    assert len(notes) == bool(words) and words in "".join(notes)
    if name not in ("typed-anew", "text-cell"):  # a check has no answer cell to point to
        exercise = read_outline(NOTEBOOKS)[0].exercises[0]
        assert duplicate_note({"metadata": {"dslab_cells": cells}}, path, exercise, "")[0] == "".join(notes)


def test_a_check_knows_when_the_kernel_holds_a_cell_that_does_not_count(tmp_path):
    path = write_layout(tmp_path / "saved.ipynb", LAYOUTS["right-copy-below"].cells)
    exercise = read_outline(NOTEBOOKS)[0].exercises[0]
    note, is_other_cell = duplicate_note({}, path, exercise, MARKER + RIGHT)
    assert is_other_cell and FIRST in note and note.endswith("Then save the notebook.")
    assert not duplicate_note({}, path, exercise, MARKER + WRONG)[1]
    assert not duplicate_note({}, path, exercise, f"{RIGHT}  # edited since it was saved")[1]


@pytest.mark.parametrize("first, second, points", [(WRONG, RIGHT, 0), (RIGHT, WRONG, 1)])
@pytest.mark.parametrize("extra", [new, lambda code: sheet.answer("echo", code) | {"id": "copy"}], ids=["new", "copy"])
def test_the_same_holds_for_a_notebook_of_nbgrader(first, second, points, extra, tmp_path):
    check = sheet.check("echo-check", "assert echo_back(1) == 1", 1)
    model = write_notebook(tmp_path / "model.ipynb", [sheet.answer("echo", RIGHT), check])
    path = write_notebook(tmp_path / "mine.ipynb", [sheet.answer("echo", first), extra(second), check])
    assert graded(model, path)["json"]["checks"][0]["points"] == points
    assert nbval(path).returncode == (0 if points else 1)
    lines = standing(path)
    assert lines[0] == "Which cell counts" and f"You have {points} of 1 visible" in lines[-1]
