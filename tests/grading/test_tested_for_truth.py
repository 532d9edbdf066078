"""In the grader, a check that tests a result for truth passes a right answer and fails a wrong one."""

import sys

import pytest

from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import graded, write_notebook

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

GIVEN = """import unittest
from dslab import Node, Operation, System, check_history, check_trace, explore, find_failure, simulate
from dslab.check.invariants import first_violation

def system(count):
    return System(Node, 1, always=[lambda world: True, lambda world: count == 1])

def trace(count):
    return simulate(system(count), seed=1, until=10)

def history(count):
    return [Operation("c1", "write", "x", 1, None, 0, 10), Operation("c2", "read", "x", None, count, 20, 30)]

def violation(count):
    return next((verdict for verdict in check_trace(trace(count)) if verdict.status == "violated"), None)
"""
CHECKS = [
    "assert all(check_trace(trace(COUNT)))",
    "assert check_trace(trace(COUNT))",
    "_, last = check_trace(trace(COUNT))\nassert last, last.violation",
    "assert not [verdict for verdict in check_trace(trace(COUNT)) if not verdict]",
    "assert all(check_trace(trace(1), eventually=[lambda world: COUNT == 1]))",
    "if not check_history(history(COUNT)):\n    raise AssertionError('not linearizable')",
    "assert all([check_history(history(count)) for count in (1, COUNT)])",
    "unittest.TestCase().assertTrue(check_history(history(COUNT)))",
    "2 if explore(system(COUNT), crashes=1) else 0",
    "if first_violation(run := trace(COUNT), run.always):\n    raise AssertionError('violated')",
    "assert violation(COUNT) is None",
    "assert first_violation(run := trace(COUNT + 1), run.always) and COUNT == 1",
    "assert not find_failure(system(COUNT), runs=1, progress=False).verdict",
    "assert all(verdict and verdict.status == 'held' for verdict in check_trace(trace(COUNT)))",
    "result = check_history(history(COUNT))\nassert result and result.verdict == 'ok'",
    "result = check_history(history(COUNT))\n2 if result and result.verdict == 'ok' else 0",
]


def marks(folder, tests, count):
    """Grade an answer that returns `count`, of which only 1 is right."""

    def sheet(name, text):
        checks = [check(f"check-{at}", test.replace("COUNT", "count()"), 2) for at, test in enumerate(tests)]
        return write_notebook(folder / name, [cell("given", GIVEN, locked=True), answer("count", text), *checks])

    model = sheet("model.ipynb", "def count():\n    return 1")
    hand_in = sheet("ann.ipynb", f"def count():\n    return {count}")
    checks = graded(model, hand_in)["json"]["checks"]
    return [(report["points"], report.get("ungradable", False)) for report in checks]


def test_a_right_answer_keeps_all_points(tmp_path):
    assert marks(tmp_path, CHECKS, 1) == [(2, False)] * len(CHECKS)


def test_a_wrong_answer_gets_no_points(tmp_path):
    assert marks(tmp_path, CHECKS, 2) == [(0, False)] * len(CHECKS)
