"""An answer that compares strings or numbers with `is` gets the same verdict in a notebook and in the grader."""

import sys
from pathlib import Path

import pytest
from jupyter_client.manager import start_new_kernel

from dslab.grading.reading.assignment import read_assignment
from tests.grading.assignments.sheet import answer, cell, check
from tests.grading.test_one_verdict import graded, write_notebook

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")]

ROOT = Path(__file__).parents[2]
# Each answer defines `same`. The last value is what it must return for the arguments.
CALLS = [
    ("def same(a, b):\n    return a is b", "'node one', ' '.join(['node', 'one'])", True),
    ("def same(a, b):\n    return a is b", "'n1', 'n2'", False),
    ("def same(a, b):\n    return not a is not b", "1000, int('1000')", True),
    ("def same(a, b):\n    return a is b is 2.5", "2.5, float('2.5')", True),
    ("def same(a, b):\n    return a is b", "1, 1.0", False),
    ("def same(a, b):\n    return a is b or a is True or a is None", "1, True", False),
    ("RULES = {'same': lambda a, b: a is b}\ndef same(a, b):\n    return RULES['same'](a, b)", "1000, 10**3", True),
    ("def same(a):\n    return [a] is [a]", "1", False),
    ("MISSING = object()\ndef same(a):\n    return {}.get(a, MISSING) is MISSING", "1", True),
    (
        "import enum\nRole = enum.StrEnum('Role', 'LEADER')\ndef same(a):\n    return a is Role.LEADER",
        "'leader'",
        False,
    ),
]
NODE = """from dslab import Node
class Keeper(Node):
    def on_start(self):
        self.same = str(self.id) is "".join(sorted({"n", "1"}, reverse=True))
"""
NODE_CHECK = """from dslab import Harness
keeper = Harness(Keeper)
assert keeper.node.same"""
THREAD = """def add(memory):
    if memory["x"] + 1000 is 1000:
        memory["x"] = 2
def leave(memory):
    memory["x"] = 1
"""
THREAD_CHECK = """from dslab import explore_threads, shared_memory
assert explore_threads(shared_memory.two_threads(add))
assert not explore_threads(shared_memory.two_threads(leave))"""


def errors_in_a_kernel(texts, folder):
    manager, client = start_new_kernel(cwd=folder)
    try:
        replies = [
            client.execute(text, reply=True, allow_stdin=False, stop_on_error=False, timeout=60) for text in texts
        ]
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
    return [(text, reply["content"]["evalue"]) for text, reply in zip(texts, replies) if "evalue" in reply["content"]]


def lost_in_the_grader(cells, folder):
    notebook = write_notebook(folder / "ann.ipynb", cells)
    reports = graded(notebook, notebook)["json"]["checks"]
    assert len(reports) == sum(part["metadata"]["nbgrader"]["grade"] for part in cells)
    return [report for report in reports if report["points"] != 1]


def test_the_vote_with_is_passes_in_both(tmp_path):
    text = (ROOT / "tests/inputs/defaults/vote_with_is.py").read_text("utf-8")
    checks = read_assignment(ROOT / "notebooks/02-consensus.ipynb").checks
    tests = [test.text for test in checks if test.exercise == "raft-vote"]
    cells = [cell("given", "import dslab\nfrom dslab import raft, verify", locked=True), answer("raft-vote", text)]
    cells += [check(f"check-{at}", test, 1) for at, test in enumerate(tests)]
    assert tests and lost_in_the_grader(cells, tmp_path) == []
    assert errors_in_a_kernel([part["source"] for part in cells], tmp_path) == []


def test_functions_nodes_and_threads_compare_alike_in_both(tmp_path):
    judge = "import dslab\ndslab.judge_calls('same', same, [dslab.Situation('A call.', ({},), {})])"
    pairs = [(text, judge.format(arguments, wanted)) for text, arguments, wanted in CALLS]
    cells = []
    for at, (text, test) in enumerate([*pairs, (NODE, NODE_CHECK), (THREAD, THREAD_CHECK)]):
        cells += [answer(f"answer-{at}", text), check(f"check-{at}", test, 1)]
    assert lost_in_the_grader(cells, tmp_path) == []
    assert errors_in_a_kernel([part["source"] for part in cells], tmp_path) == []


def test_a_notebook_that_never_loads_dslab_keeps_the_points_that_it_shows(tmp_path):
    pairs = "def pairs(times):\n    return sum(a is not b for a in times for b in times)"
    cells = [answer("pairs", pairs), check("distinct", "assert pairs([float('2.5'), float('2.5')]) == 2", 1)]
    cells += [
        answer("leads", "def leads(role):\n    return role is 'leader'"),
        check("copied", "assert leads('leader')", 1),
    ]
    assert errors_in_a_kernel([part["source"] for part in cells], tmp_path) == []
    wrong = check("wrong", "assert pairs([1.5, 2.5]) == 1", 1)
    assert [report["id"] for report in lost_in_the_grader([*cells, wrong], tmp_path)] == ["wrong"]
