"""An assignment is our instructor notebook, an nbgrader notebook, or a student's own."""

from __future__ import annotations

import json

import pytest

from dslab.grading.reading.assignment import assignment_of, missing_assert, read_assignment
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of
from dslab.grading.running.merge import merge
from dslab.release.assignment import release


def cell(source, grade_id=None, cell_id=None, **keys):
    metadata = {}
    if grade_id:
        metadata["nbgrader"] = {"grade_id": grade_id, "schema_version": 3, "task": False, **keys}
    made = {
        "cell_type": "code",
        "metadata": metadata,
        "source": source,
        "outputs": [],
        "execution_count": None,
    }
    return made | ({"id": cell_id} if cell_id else {})


SQUARE = "def square(x):\n    ### BEGIN SOLUTION\n    return x * x\n    ### END SOLUTION"
TEST = "assert square(2) == 4\n### BEGIN HIDDEN TESTS\nassert square(9) == 81\n### END HIDDEN TESTS"


def nbgrader(square=SQUARE, test=TEST):
    cells = [
        cell("import math"),
        cell(square, "square", "1a2b3c", grade=False, solution=True, locked=False),
        cell(
            "assert square(1) == 1",
            "test_square_one",
            "4d5e6f",
            grade=True,
            solution=False,
            locked=True,
            points=1,
        ),
        cell(test, "test_square_more", "7a8b9c", grade=True, solution=False, locked=True, points=2.5),
    ]
    return {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}


def test_an_nbgrader_notebook_is_an_assignment():
    """Roles from its keys; a check belongs to the answer before it; hidden tests hide the check."""
    assignment = assignment_of(hand_in_of(nbgrader()), "hw1")
    assert [(one.id, one.role) for one in assignment.cells] == [
        ("cell-0", "setup"), ("square", "answer"), ("test_square_one", "check"),
        ("test_square_more", "check"),
    ]  # fmt: skip
    assert [(one.exercise, one.points, one.hidden) for one in assignment.checks] == [
        ("square", 1, False), ("square", 2.5, True),
    ]  # fmt: skip
    assert assignment.total == 3.5
    assert "x * x" not in assignment.answers[0].text


def test_an_nbgrader_hand_in_is_merged():
    """By cell id; the release's stub counts as untouched, and its check without hidden tests as unchanged."""
    assignment = assignment_of(hand_in_of(nbgrader()), "hw1")
    release = nbgrader(
        "def square(x):\n    # YOUR CODE HERE\n    raise NotImplementedError()", "assert square(2) == 4\n"
    )
    merged = merge(assignment, hand_in_of(release))
    assert merged.untouched == {"square"} and merged.flags == ()


TASK = {"grade": False, "solution": False, "locked": True, "task": True, "points": 4.0}


def test_nbgraders_task_is_marked_by_hand():
    """Its points count, and what the student wrote below it, up to the next cell of the assignment, is the answer."""
    notebook = nbgrader()
    task = cell("Find a use for it.", "use", "0c1d2e", **TASK) | {"cell_type": "markdown"}
    notebook["cells"].insert(2, task)
    assignment = assignment_of(hand_in_of(notebook), "hw1")
    check = next(one for one in assignment.checks if one.by_hand)
    assert (check.id, check.points, check.task, assignment.total) == ("use", 4, True, 7.5)
    assert merge(assignment, hand_in_of(notebook)).answers.get("use") is None
    notebook["cells"][3:3] = [cell("tiles = square(3)"), cell("print(tiles)")]
    assert merge(assignment, hand_in_of(notebook)).answers["use"] == "tiles = square(3)\n\nprint(tiles)"


def test_a_notebook_that_is_marked_by_hand_as_a_whole():
    """It has no code to run, and is an assignment all the same."""
    keys = {"grade": True, "solution": True, "locked": False, "points": 2}
    notebook = nbgrader() | {"cells": [cell("Because.", "why", **keys) | {"cell_type": "markdown"}]}
    assignment = assignment_of(hand_in_of(notebook), "hw1")
    assert (assignment.total, merge(assignment, hand_in_of(notebook)).answers) == (2, {"why": "Because."})


def test_an_answer_without_markers_never_runs_as_the_solution():
    """nbgrader takes the whole cell for the solution then."""
    assignment = assignment_of(hand_in_of(nbgrader("def square(x): return x * x")), "hw1")
    assert "x * x" not in assignment.answers[0].text


def test_a_students_own_notebook_knows_what_it_cannot_see(course):
    """The points of hidden checks are in its metadata."""
    own = assignment_of(course.hand_in(course.right), "01-sums")
    assert own.total == 9
    assert [check.id for check in own.checks] == ["add-check", "sub-check", "mul-check"]
    assert {one.text for one in own.answers} == set(course.right.values())


def with_points(points):
    notebook = nbgrader()
    notebook["cells"][2]["metadata"]["nbgrader"] |= {"points": points, "schema_version": 0}
    return hand_in_of(notebook)


@pytest.mark.parametrize(("points", "total"), [("4", 6.5), ("0.5", 3), ("", 2.5), (None, 2.5), (-1, 2.5)])
def test_old_notebooks_have_points_as_text(points, total):
    """nbgrader's first schema; a check without points, or with less than none, counts nothing there."""
    assert assignment_of(with_points(points), "hw1").total == total


@pytest.mark.parametrize("points", ["many", True, 1e300, float("nan"), [1]])
def test_points_that_are_no_number_are_refused(points):
    """They would count nothing, and nobody would see it."""
    with pytest.raises(HandInError, match=r'its cell "test_square_one" has an invalid number of points'):
        assignment_of(with_points(points), "hw1")


@pytest.mark.parametrize("line", ["### AUTOTEST square(3); square(4)", "### HASHED AUTOTEST square(3)"])
def test_a_test_that_only_nbgrader_makes_is_refused(line):
    """As a comment it would be passed by all."""
    with pytest.raises(HandInError, match=r'"test_square_more" has an AUTOTEST line.*assert square\(3\) == '):
        assignment_of(hand_in_of(nbgrader(test=line)), "hw1")


@pytest.mark.parametrize(
    ("text", "told"),
    [
        ("# to be written", True),
        ("square(3) == 9", False),
        ("find_failure(system)", True),
        ("square(3) == 9 or fail()\nassert limit", False),
        ("square(3) == 9\nsquare(4) == 16", True),
        ("limit = 3", True),
        ("assert limit", False),
        ("score = 0\nif square(3) == 9:\n    score += 1\nscore", False),
        ("same(square(3), 9)", False),
        ("%time same(square(3), 9)", False),
        ("if square(3) != 9: raise ValueError", False),
        ("broken(", False),
    ],
)
def test_a_check_that_nobody_can_fail_is_known(text, told):
    """It asserts nothing, or its comparison is thrown away."""
    assignment = assignment_of(hand_in_of(nbgrader(test=text)), "hw1")
    assert [check.id for check in assignment.checks if missing_assert(check)] == ["test_square_more"] * told


CONFIG = """
c = get_config()
# c.ClearSolutions.end_solution_delimeter = "nobody"
c.ClearSolutions.begin_solution_delimeter = "BEGIN ANSWER"
c.ClearSolutions.end_solution_delimeter = "END ANSWER"
c.ClearHiddenTests.begin_test_delimeter = "VVV"
c.ClearHiddenTests.end_test_delimeter = "AAA"
"""


def test_marks_that_a_configuration_changes_are_known(tmp_path):
    """Where nbgrader has the file, above "source"; what cannot be read without running it is refused."""
    text = SQUARE.replace("BEGIN SOLUTION", "BEGIN ANSWER").replace("END SOLUTION", "END ANSWER")
    test = TEST.replace("BEGIN HIDDEN TESTS", "VVV\nopen('81.txt')").replace("END HIDDEN TESTS", "AAA")
    path = tmp_path / "source" / "ps1" / "hw1.ipynb"
    path.parent.mkdir(parents=True)
    path.write_text(json.dumps(nbgrader(text, test)))
    (path.parent / "hidden").mkdir()
    (path.parent / "hidden" / "81.txt").write_text("for the hidden test")
    (tmp_path / "nbgrader_config.py").write_text(CONFIG)
    usual = assignment_of(hand_in_of(nbgrader()), "hw1")
    assignment = read_assignment(path)
    assert (assignment.stubs, assignment.checks[1].handout) == (usual.stubs, usual.checks[1].handout)
    release(path, tmp_path / "out")
    given = (tmp_path / "out" / "hw1.ipynb").read_text()
    assert [file.name for file in (tmp_path / "out").glob("[!.]*")] == ["hw1.ipynb"]
    assert "square(2) == 4" in given and not [one for one in ("x * x", "81", "ANSWER", "VVV") if one in given]
    (tmp_path / "nbgrader_config.py").write_text(CONFIG.replace('"VVV"', '"V" * 3'))
    with pytest.raises(HandInError, match="redefines a marker in an unsupported way"):
        read_assignment(path)


@pytest.mark.parametrize(("index", "words"), [(1, "no answer cell"), (slice(2, 4), "no check")])
def test_a_notebook_without_exercises_is_refused(index, words):
    """One sentence."""
    notebook = nbgrader()
    del notebook["cells"][index]
    with pytest.raises(HandInError, match=words):
        assignment_of(hand_in_of(notebook), "hw1")


def test_a_student_may_write_what_looks_like_a_mark():
    """In a notebook that only says where it stands; in the instructor's it would be given out."""
    notebook = nbgrader("def square(x):\n    # BEGIN SOLUTION\n    return x * x")
    notebook["cells"].append(cell("# begin solution: try it\nsquare(3)"))
    assert assignment_of(hand_in_of(notebook), "hw1", own=True).solutions["square"].endswith("x * x")
    with pytest.raises(HandInError, match='cell "square", line 2'):
        assignment_of(hand_in_of(notebook), "hw1")


def test_an_open_region_is_named():
    """Cell and line."""
    with pytest.raises(HandInError, match='cell "square", line 2'):
        assignment_of(hand_in_of(nbgrader(SQUARE.replace("### END SOLUTION", ""))), "hw1")
