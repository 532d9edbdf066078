"""A check that can't tell is neither right nor wrong for a student, and earns no point in a class."""

import json
import sys

import pytest

from dslab.grading import self_grade
from dslab.grading.cli import main
from dslab.grading.running import worker
from tests.grading.assignments.sheet import answer, check

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

CANNOT_TELL = """from dslab.check.exercises.stubs import not_checked_here
if double(0):
    not_checked_here("double", "the stand-in knows no such number.")
"""


def write_notebook(path, body):
    cells = [
        answer("double", f"def double(n):\n    return {body}"),
        check("one", "assert double(1) == 2", 1),
        check("zero", CANNOT_TELL, 2),
        check("two", "assert double(2) == 4", 4),
    ]
    path.write_text(json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}), "utf-8")
    return path


@pytest.fixture
def hand_in(tmp_path):
    yield write_notebook(tmp_path / "ann.ipynb", "n + 1")
    worker.close()


@pytest.mark.parametrize("can_fork", [True, False])
def test_a_students_own_sum_leaves_out_only_that_check(hand_in, can_fork, monkeypatch):
    monkeypatch.setattr(self_grade, "CAN_FORK", can_fork)
    said = "\n".join(self_grade.standing(hand_in))
    assert "not checked here, because the stand-in knows no such number." in said
    assert "2 of the 7 visible points were not run. On the others, you scored 1 of 5." in said


def test_in_a_class_it_earns_nothing_and_the_instructor_is_told(hand_in, tmp_path, capsys):
    assignment, out = write_notebook(tmp_path / "sheet.ipynb", "2 * n"), tmp_path / "out"
    assert main([str(hand_in), "--assignment", str(assignment), "--out", str(out), "--workers", "1"]) == 0
    assert "ann: held, because a check could not judge an answer" in capsys.readouterr().out
    (result,) = json.loads((out / "results.json").read_text("utf-8"))["hand_ins"]
    assert [check["status"] for check in result["checks"]] == ["passed", "not run", "wrong"]
    assert "not-checked" in (out / "integrity.csv").read_text("utf-8")
