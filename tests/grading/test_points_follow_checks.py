"""The grader awards what the check finds in plain Python: with magics, results as last values, changed arguments."""

import json
import sys

import pytest
from IPython.core.interactiveshell import InteractiveShell

from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.cell_code import names_in
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.grading.running.lower_result import CHANGES_ARGUMENT
from dslab.sandbox import confinement
from tests.grading.assignments.sheet import answer, cell, check

LAYERS = tuple(layer.name for layer in confinement.probe() if layer.works)
ADDS_ONE = "def f(n):\n    return n + 1"
USES_STEP = "def f(n):\n    return n + STEP"
SORTS = "def f(xs):\n    return sorted(xs)"
SORTS_IN_PLACE = "def f(xs):\n    xs.sort()\n    return xs"
UNITTEST = """import io, unittest
class T(unittest.TestCase):
    def test(self):
        self.assertEqual(f(3), 4)
unittest.TextTestRunner(stream=io.StringIO()).run(unittest.defaultTestLoader.loadTestsFromTestCase(T))"""
DOCTEST = """import doctest
doctest.DocTestRunner().run(doctest.DocTestParser().get_doctest(">>> f(3)\\n4", {"f": f}, "f", "", 0), out=len)"""
HISTORY = """import dslab
from dslab.check.consistency.history import Operation as O
assert f(3) > 0
dslab.check_history([O('a', 'write', 'k', 4, None, 0, 1), O('a', 'read', 'k', None, f(3), 2, 3)])"""
ARRAY = "import numpy\nnumpy.array([f(0), f(3)]) == numpy.array([1, 4])"
GIVEN = "from dataclasses import dataclass\n@dataclass\nclass Box:\n    items: list"
in_the_grader = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")


@pytest.fixture(scope="module", autouse=True)
def _worker():
    yield
    worker.close()


def sheet(code, test, own=""):
    own_cell = {"cell_type": "code", "id": "own", "metadata": {}, "source": own, "outputs": [], "execution_count": None}
    cells = [cell("given", GIVEN, locked=True), own_cell, answer("f", code), check("f-check", test, 10)]
    return {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}


def graded(model, test, code, own=""):
    assignment = assignment_of(hand_in_of(sheet(model, test)), "lab")
    data = json.dumps(sheet(code, test, own)).encode()
    (report,) = worker.grade_task(worker.Task(assignment, "anna", data, 10.0, LAYERS))["json"]["checks"]
    return report


def passes_in_plain_python(code, test):
    try:
        exec(f"{GIVEN}\n{code}\n{test}", {"__name__": __name__})
    except AssertionError:
        return False
    return True


@pytest.mark.parametrize(
    "text",
    [
        "%%time\nSTEP = 1",
        "\n%%capture\n%%time\nimport os\nSTEP = 1",
        "%time STEP = 1",
        "STEP = %time 1 + 1",
        "%precision 3\nif True:\n    %time STEP, OTHER = 1, 2",
        "STEP = (7\n%2)",
        "%precision \\\n  3\nSTEP = 1",
        "%%html\nSTEP = 1",
    ],
)
def test_a_cell_defines_the_names_that_ipython_leaves_behind(text, tmp_path):
    shell = InteractiveShell.instance(ipython_dir=str(tmp_path))
    main = sys.modules["__main__"]
    try:
        before = set(shell.user_ns)
        assert shell.run_cell(text).success
        defined = {name for name in shell.user_ns.keys() - before if not name.startswith("_")}
    finally:
        shell.run_line_magic("precision", "")
        shell.reset()
        shell.restore_sys_module_state()
        InteractiveShell.clear_instance()
        sys.modules["__main__"] = main
    assert names_in(text)[0] == defined


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize(
    ("own", "code"),
    [
        ("%%time\nSTEP = 1", USES_STEP),
        ("%%capture\nSTEP = 1", USES_STEP),
        ("%time STEP = 1", USES_STEP),
        ("STEP = 1", f"%%time\n{USES_STEP}"),
    ],
)
def test_an_answer_may_use_a_name_from_a_cell_with_a_magic(own, code):
    assert graded(ADDS_ONE, "assert f(3) == 4", code, own)["points"] == 10


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize("test", [UNITTEST, DOCTEST, HISTORY, ARRAY], ids=["unittest", "doctest", "history", "array"])
def test_a_failed_result_in_the_last_line_earns_nothing(test):
    assert graded(ADDS_ONE, test, ADDS_ONE)["points"] == 10
    assert graded(ADDS_ONE, test, "def f(n):\n    return 1")["points"] == 0


KEEPS_LIST = (
    "class f:\n    def __init__(self, xs):\n        self.xs = xs\n    def push(self, x):\n        self.xs.append(x)"
)
CHANGES = {
    "sorted in place": (SORTS_IN_PLACE, "xs = [3, 1, 2]\nassert f(xs) == [1, 2, 3]\nassert xs == [3, 1, 2]"),
    "by keyword": (SORTS_IN_PLACE, "xs = [3, 1, 2]\nf(xs=xs)\nassert xs == [3, 1, 2]"),
    "not forbidden": (SORTS_IN_PLACE, "xs = [3, 1, 2]\nassert f(xs) == [1, 2, 3]"),
    "only moved": (SORTS_IN_PLACE, "first = [1]\nxs = [[2], first]\nf(xs)\nassert any(x is first for x in xs)"),
    "inside a list": ("def f(rows):\n    rows[0].sort()", "row = [2, 1]\nf([row])\nassert row == [2, 1]"),
    "by a generator": ("def f(xs):\n    while xs:\n        yield xs.pop()", "xs = [1]\nlist(f(xs))\nassert xs"),
    "inside a dict": ("def f(d):\n    d['log'].append(1)", "log = []\nf({'log': log})\nassert not log"),
    "inside a tuple": ("def f(pair):\n    pair[0].add(1)", "seen = set()\nf((seen, 2))\nassert not seen"),
    "a given object": ("def f(box):\n    box.items = [1]", "box = Box([])\nf(box)\nassert box == Box([])"),
    "an array": ("def f(a):\n    a += 1", "import numpy\na = numpy.zeros(2)\nf(a)\nassert not a.any()"),
    "a graph": ("def f(g):\n    g.remove_node(0)", "import networkx\ng = networkx.path_graph(3)\nf(g)\nassert 0 in g"),
    "before raising": (
        "def f(xs):\n    xs.pop()\n    1 / 0",
        "xs = [1]\ntry:\n    f(xs)\nexcept Exception:\n    assert xs",
    ),
    "by a later call": (KEEPS_LIST, "xs = []\nstack = f(xs)\nstack.push(1)\nassert xs == []"),
}


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize(("code", "test"), CHANGES.values(), ids=CHANGES)
def test_a_changed_argument_fails_a_check_exactly_if_it_does_in_plain_python(code, test):
    report = graded(code, test, code)
    if passes_in_plain_python(code, test):
        assert report["points"] == 10
    else:
        assert (report["points"], report["message"]) == (0, CHANGES_ARGUMENT)


@pytest.mark.slow
@in_the_grader
def test_an_answer_that_empties_its_argument_does_not_pass_by_that():
    empties = "def f(xs):\n    xs.clear()\n    return []"
    assert graded(SORTS, "xs = [3, 1, 2]\nassert f(xs) == sorted(xs)", empties)["points"] == 0


@pytest.mark.slow
@in_the_grader
def test_a_changed_argument_lowers_partial_credit():
    test = "xs = [3, 1, 2]\nscore = 6 * (f(xs) == [1, 2, 3])\nscore + 4 * (xs == [3, 1, 2])"
    assert [graded(SORTS, test, code)["points"] for code in (SORTS, SORTS_IN_PLACE)] == [10, 6]
