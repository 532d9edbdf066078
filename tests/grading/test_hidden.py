"""Hidden checks stay hidden: nothing that a student receives shows a call of one, whatever goes wrong in a cell.

An exercise is solved, its hidden check runs, and the next answer cell stops with an error. Two hand-ins of a notebook
cover all such pairs: in one every second exercise is broken, in the other one the rest.
"""

from __future__ import annotations

import html
import json
import multiprocessing
import os
import re
import sys
from concurrent.futures import ProcessPoolExecutor
from dataclasses import replace
from itertools import cycle
from pathlib import Path

import pytest

from dslab.authoring.beside import files_beside
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.cell_names import defined_names
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of
from dslab.grading.reading.support_files import NOTHING
from dslab.grading.running import worker
from dslab.marks.reports import write_reports
from dslab.sandbox import confinement
from tests.cases import each_notebook
from tests.places import INPUTS, ROOT
from tests.sections import section, shipped, shipped_sources

# An answer meets ZooKeeper and Kafka in a process of its own, as a server meets its clients in the other notebooks.
NOTEBOOKS = [source.path for source in shipped_sources() if "-lab-" not in source.name and source.exercises]
SMALL = [*sorted(Path(__file__).parent.glob("assignments/0*.py")), *sorted(INPUTS.glob("grading/*/assignment.ipynb"))]

ERRORS = {
    "colon": "if True\n    pass",
    "import": "import seaborn_that_nobody_has",
    "file": 'table = open("table.csv").read()',
    "input": 'n = int(input("n? "))',
    "name": "reslut + 1",
    "assert": "assert 1 == 2",
    "not-implemented": "raise NotImplementedError()",
    "exit": "exit()",
    "recursion": "def deeper(n):\n    return deeper(n + 1)\ndeeper(0)",
    "interrupt": "raise KeyboardInterrupt",
    "memory": "raise MemoryError",
}
# Each broken cell has the next error. DSLAB_EVERY_ERROR=1 tries every error in every cell, which takes long.
FIRST = range(len(ERRORS) if os.environ.get("DSLAB_EVERY_ERROR") else 1)

# Runs in the grader's kernel before a hidden check: notes what it calls, as a report would write it, and ends it soon.
LISTENER = """
import json
from dslab.grading.student_process.connection import Connection
from dslab.grading.student_process.failure_details import shown

class Enough(BaseException):
    pass

class Calls(list):
    def append(self, call):
        super().append(call)
        parts = [*map(shown, call.arguments), *(f"{name}={shown(value)}" for name, value in call.named.items())]
        if dslab_grade.hidden:
            file.write(json.dumps(f"{call.name}({', '.join(parts)})") + "\\n")
            file.flush()

def request(connection, what, *about):
    if dslab_grade.hidden and what == "thread_run":  # a thread is not called, but given its cells
        file.write(json.dumps(shown(about[3])) + "\\n")
        file.flush()
    if dslab_grade.hidden and what == "event" and about[2]:  # a node is given a message
        file.write(json.dumps(shown(about[2])) + "\\n")
        file.flush()
    if dslab_grade.hidden and what in ("call", "event", "thread_run"):
        request.left -= 1
        if request.left < 0:
            raise Enough
    return request.whole(connection, what, *about)

def launch(function, host="", others=(), doors=False):
    if dslab_grade.hidden and others:  # a process of its own is given a password
        file.write(json.dumps(others[0]) + "\\n")
        file.flush()
    return type(dslab_grade).launch(dslab_grade, function, host, others, doors)

dslab_grade.launch = launch
request.left, request.whole = 50, getattr(Connection.request, "whole", Connection.request)
file = open(path, "a", encoding="utf-8")
dslab_grade.calls = Calls()
Connection.request = request
"""

pytestmark = [
    pytest.mark.landing,
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
    pytest.mark.timeout(900),
]


def assignment_at(path):
    """The instructor's copy; of a notebook of ours it is made from the source."""
    if path.suffix == ".ipynb":
        text = path.read_text("utf-8")
    else:
        text = json.dumps(instructor_notebook(shipped(section(path.name)) if path in NOTEBOOKS else read_source(path)))
    return assignment_of(hand_in_of(json.loads(text)), path.stem)


def listening(assignment, file):
    """The assignment, whose hidden checks write what they call into a file; visible ones only use the answer."""
    first = f"exec({LISTENER!r}, {{'dslab_grade': dslab_grade, 'path': {str(file)!r}}})\n"
    cells = []
    for one in assignment.cells:
        if one.hidden:
            one = replace(one, text=first + one.text)
        elif one.role == "check" and one.exercise in assignment.solutions:
            names = defined_names(assignment.solutions[one.exercise])
            one = replace(one, text="".join(f"bool({name})\n" for name in names))
        cells.append(one)
    return replace(assignment, cells=tuple(cells))


def hand_in(assignment, broken, first):
    """A notebook in which some answer cells stop with an error; the others bring along what those would define."""
    errors = cycle([*list(ERRORS.values())[first:], *list(ERRORS.values())[:first]])
    lost, cells = [], []
    for answer in assignment.answers:
        solution = assignment.solutions[answer.exercise]
        if answer.exercise in broken:
            lost.append(solution)
            text = f"{next(errors)}\n{solution}"
        else:
            text = solution if answer.program else "\n".join([*lost, solution])
        about = {"dslab": {"role": "answer", "exercise": answer.exercise}}
        cells.append({"cell_type": "code", "id": answer.id, "source": text, "metadata": about, "outputs": []})
    return json.dumps({"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}).encode()


def graded(assignment, data, name, beside):
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    return worker.grade_task(worker.Task(assignment, name, data, 20.0, layers, beside.key), beside)


@pytest.fixture(scope="module")
def pool():
    """Two processes, so that nothing that runs in them stays here."""
    with ProcessPoolExecutor(2, multiprocessing.get_context("spawn")) as made:
        yield made


@pytest.mark.parametrize("first", FIRST)
@pytest.mark.parametrize("path", [*each_notebook(NOTEBOOKS, "02-consensus"), *SMALL],
                         ids=lambda path: f"{path.parent.name}-{path.stem}")
def test_a_cell_that_stops_shows_nothing_of_the_hidden_check_before_it(pool, tmp_path, path, first):
    """Neither its page nor its file for Gradescope, and none of its values explains the cell."""
    try:
        assignment = assignment_at(path)
    except HandInError as error:
        assert "AUTOTEST" in str(error)  # refused, so no student gets anything of it
        return
    exercises = [answer.exercise for answer in assignment.answers]
    heard = tmp_path / "heard"
    halves = {"even": exercises[::2], "odd": exercises[1::2]}
    beside = files_beside(section(path.name)) if path.is_relative_to(ROOT / "notebooks") else NOTHING
    jobs = [
        pool.submit(graded, listening(assignment, heard), hand_in(assignment, broken, first), name, beside)
        for name, broken in halves.items()
    ]
    results = [job.result() for job in jobs]
    write_reports(assignment, results, tmp_path / "out", isolation="full")
    calls = {json.loads(line) for line in heard.read_text("utf-8").splitlines()} if heard.exists() else set()
    for check in assignment.checks:  # a program is not called, but put through trials
        calls.update(re.findall(r"trials\.(\w+\([^()]+\))", check.text) if check.hidden else ())
    assert calls or not any(check.hidden for check in assignment.checks)
    given = [file for folder in ("students", "gradescope", "junit") for file in (tmp_path / "out" / folder).iterdir()]
    assert len(given) == 6
    for file in given:
        text = html.unescape(file.read_text("utf-8"))
        assert [call for call in calls if call in text or json.dumps(call)[1:-1] in text] == [], file
    for result in results:
        broken = halves[result["json"]["name"]]
        for check in result["json"]["checks"]:
            is_answered = check["exercise"] not in broken and "page" not in check  # no page is written
            assert check["hidden"] or (check["status"] == "passed") == is_answered, check
            assert not {"call", "got", "wanted"} & check.keys()
