"""No class of the course stands in for a build, and a renamed copy is noticed."""

from __future__ import annotations

import ast
import inspect
import re

import pytest
from nbformat.v4 import new_code_cell, new_notebook

from dslab.grading import copies, worker
from dslab.grading.assignment import assignment_of
from dslab.grading.grade import grade_notebook
from dslab.grading.intake import hand_in_of
from dslab.protocols import raft

HEAD = "from dslab import Node\nfrom dslab.protocols import kv_store, raft\n"
OWN = "class Server(Node):\n    def on_start(self):\n        self.term = 0\n"
CHECK = "import dslab\ndslab.simulate(dslab.System(Server, 3), seed=1, until=50)"


def notebook(answer):
    about = {"exercise": "whole-raft"}
    return hand_in_of(new_notebook(metadata={"dslab": {"name": "build"}}, cells=[
        new_code_cell(HEAD + answer, id="answer", metadata={"dslab": about | {"role": "answer"}}),
        new_code_cell(CHECK, id="check", metadata={"dslab": about | {"role": "check"}, "nbgrader": {"points": 1}})]))


@pytest.mark.parametrize(("answer", "points"), [
    (OWN, 1),
    ("class Server(kv_store.Server):\n    pass", 0),
    ("class Server(Node):\n    def on_start(self):\n        raft.Server.reset_election_timer(self)", 0),
])
def test_an_answer_that_runs_the_courses_raft_gets_nothing(answer, points):
    try:
        result = grade_notebook(assignment_of(notebook(OWN), "build"), notebook(answer), "anna", seconds=10, layers=(),
                                run=worker.run_answers)["json"]
    finally:
        worker.close()
    assert result["points"] == points
    assert [one["kind"] for one in result["flags"]] == ["ready-solution"] * (1 - points)


def test_a_renamed_and_reordered_copy_is_flagged_and_the_skeleton_is_not():
    tree = ast.parse(inspect.getsource(raft.Server))
    tree.body[0].body.reverse()
    copy = re.sub(r"\.(\w+)", r".my_\1", ast.unparse(tree)).replace("self", "me")
    answers = {"anna": copy, "ben": inspect.getsource(raft.steps.Skeleton), "cleo": OWN}
    flags = copies.copy_flags(assignment_of(notebook(OWN), "build"),
                              {name: {"whole-raft": text} for name, text in answers.items()})
    assert [name for name in flags if flags[name]] == ["anna"]
