"""Assignments made for nbgrader: the points and the words that an answer deserves.

What nbgrader itself gives for some of them is compared in test_nbgrader.py.
"""

from __future__ import annotations

import json
import math
import sys
from fractions import Fraction
from pathlib import Path

import numpy
import pytest

sys.path.insert(0, str(Path(__file__).parent / "assignments"))

from sheet import answer, cell, check

from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.grading.scoring.partial_credit import credit, plain_value
from dslab.marks.report_pages import pass_rates, student_page
from dslab.marks.reports import _sorted, grades_table, gradescope_json
from dslab.sandbox import confinement

LAYERS = tuple(layer.name for layer in confinement.probe() if layer.works)
MEDIAN = "def median(xs):\n    return sorted(xs)[len(xs) // 2]"
SPREAD = "def spread(xs):\n    return max(xs) - min(xs)"
CELLS = [
    cell("setup", "import sys\nimport warnings\ntried = [[3, 1, 2]]", locked=True),
    answer("median", MEDIAN),
    check(
        "test-median",
        "xs = [3, 1, 2]\nassert median(xs) == 2\n### BEGIN HIDDEN TESTS\nxs = [9, 17, 1, 4711, 3]\ntried += [xs]\n"
        "assert median(xs) == 9\n### END HIDDEN TESTS",
        3,
    ),
    answer("spread", SPREAD),
    check("test-spread", "assert spread(xs) == max(xs) - min(xs)\nassert spread(tried[-1]) > 0", 2),
    check("parts", "good = spread([1, 4]) == 3\n0.5 * good + 1.5 * (spread([7]) == 0)", 2),
    check("stream", "warnings.warn('old')\nif spread([2]) != 0:\n    print('one number', file=sys.stderr)", 1),
]


def notebook(cells):
    return {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}


ASSIGNMENT = assignment_of(hand_in_of(notebook(CELLS)), "old")


@pytest.fixture(scope="module", autouse=True)
def _worker():
    yield
    worker.close()


def graded(**answers):
    """The graded notebook with these answers in their own cells, and the right ones in the others."""
    cells = [one | {"source": answers.get(one["id"], one["source"])} for one in CELLS]
    return graded_cells(cells)


def graded_cells(cells):
    if sys.platform == "win32":
        pytest.skip("Windows cannot grade a class")
    return worker.grade_task(worker.Task(ASSIGNMENT, "anna", json.dumps(notebook(cells)).encode(), 5.0, LAYERS))


def by_id(result):
    return {one["id"]: one for one in result["json"]["checks"]}


@pytest.mark.landing
@pytest.mark.slow
def test_a_visible_assert_is_explained_and_a_hidden_one_is_not():
    """Both stand in one cell."""
    found = by_id(graded(median="def median(xs):\n    return xs[len(xs) // 2]"))["test-median"]
    assert (found["call"], found["got"], found["wanted"], found["points"]) == ("median([3, 1, 2])", "1", "2", 0)
    result = graded(median="def median(xs):\n    return sorted(xs)[1]")
    assert set(by_id(result)["test-median"]) == {
        "id", "exercise", "title", "status", "points", "max_points", "hidden"
    }  # fmt: skip
    assert "4711" not in student_page("old", result) + gradescope_json(result)


def test_what_hidden_tests_leave_behind_is_in_no_explanation():
    """A visible check that uses the same names is explained with the values that students have."""
    result = graded(spread="def spread(xs):\n    return -1 if len(xs) > 1 else 0")
    found = by_id(result)["test-spread"]
    assert (found["call"], found["got"]) == ("spread([3, 1, 2])", "-1")
    assert "4711" not in student_page("old", result) + gradescope_json(result)
    only_there = graded(spread="def spread(xs):\n    return 0 if len(xs) == 5 else max(xs) - min(xs)")
    assert by_id(only_there)["test-spread"]["message"] == "it fails only when run together with hidden cases"
    assert "4711" not in student_page("old", only_there) + gradescope_json(only_there)


def test_the_value_of_the_last_line_is_the_points():
    """In every report; the check is neither passed nor lost."""
    result = graded(spread="def spread(xs):\n    return max(xs) - min(xs) if len(xs) > 1 else 1")
    found = by_id(result)["parts"]
    assert (found["status"], found["points"], found["max_points"]) == ("wrong", 0.5, 2)
    assert result["json"]["points"] == 5.5
    page = student_page("old", result)
    assert "5.5 of 8 points" in page and "partly correct" in page and "the check awards 0.5 of its 2 points" in page
    scope = json.loads(gradescope_json(result))
    assert (scope["score"], scope["tests"][2]["score"], scope["tests"][2]["max_score"]) == (5.5, 0.5, 2)
    assert ",5.5,0,5.5,8" in grades_table(ASSIGNMENT.name, _sorted([result]))
    checks = [{"id": "parts", "title": "parts", "exercise": "spread", "hidden": False, "max_points": 2}]
    assert [(row["passed"], row["partly"]) for row in pass_rates([result["json"]], checks)] == [(0, 1)]


def test_text_on_the_error_stream_means_wrong_and_a_warning_does_not():
    """What a check writes there; an old function in a check is not the answer's fault."""
    assert by_id(graded())["stream"]["status"] == "passed"
    found = by_id(graded(spread="def spread(xs):\n    return max(xs) - min(xs) if len(xs) > 1 else 1"))["stream"]
    assert (found["status"], found["message"], found["points"]) == ("wrong", "one number", 0)
    noisy = graded(spread="import sys\ndef spread(xs):\n    print(xs, file=sys.stderr)\n    return max(xs) - min(xs)")
    assert noisy["json"]["points"] == 8


NEW = {"cell_type": "code", "metadata": {}, "outputs": []}


def test_a_cell_that_was_typed_anew_is_found_by_what_it_defines():
    """One of them, or all cells pasted into a new notebook; the integrity list says so."""
    for lost in (["spread"], [one["id"] for one in CELLS]):
        cells = [NEW | {"source": one["source"]} if one["id"] in lost else one for one in CELLS]
        result = graded_cells([NEW | {"source": "def spread(xs):\n    return 'a first try'"}, *cells])["json"]
        assert result["points"] == 8
        told = [flag["cell"] for flag in result["flags"] if flag["kind"] == "answer-restored"]
        assert told == (["spread"] if len(lost) == 1 else ["median", "spread"])


def test_a_typo_in_a_cell_that_was_typed_anew_is_explained():
    """It is an answer that stops, not one that is missing."""
    cells = [one if one["id"] != "spread" else NEW | {"source": "def spread(xs)\n    return 1"} for one in CELLS]
    found = by_id(graded_cells(cells))["test-spread"]
    assert "SyntaxError" in found["message"] and found["line"] == 1


@pytest.mark.parametrize(
    ("value", "points"),
    [
        (None, 4), (True, 4), ("2", 4), ([2], 4), (numpy.bool_(True), 4), (0, 0), (1, 1), (2.5, 2.5), (4, 4),
        (numpy.float64(1.5), 1.5), (numpy.int64(3), 3), (Fraction(1, 2), 0.5),
    ],
)
def test_values_that_are_points_and_others(value, points):
    """Anything but a number is full points, as in nbgrader."""
    assert credit(plain_value(value), 4) == (points, "")


@pytest.mark.slow
@pytest.mark.parametrize(("value", "points"), [(5, 0), (math.inf, 0)])
def test_values_that_an_instructor_must_hear_of(value, points):
    """nbgrader stops at a value above the maximum."""
    found, odd = credit(plain_value(value), 4)
    assert found == points and odd
