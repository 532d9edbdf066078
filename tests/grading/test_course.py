"""Every exercise of the course as a handed-in file: the reference has all points, the stub none, and a mutant what it
has in a plain notebook.

Of the course's own notebooks only the stubs are handed in here. `build --check` runs their references and mutants in
the grader, and tests/notebooks/test_proofs.py marks these runs and compares them with a plain notebook.
"""

from __future__ import annotations

import json
import multiprocessing
import sys
from concurrent.futures import ProcessPoolExecutor
from functools import cache
from pathlib import Path

import pytest

from dslab.authoring.beside import files_beside
from dslab.authoring.cells import Source
from dslab.authoring.course import sources_in
from dslab.authoring.folders import notebook_name
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.proofs import unprovable
from dslab.authoring.source import read_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.support_files import NOTHING, Beside
from dslab.grading.running import worker
from dslab.marks.assignment import Assignment
from dslab.sandbox import confinement
from tests.grading.plain import graded, handed_in, plainly

OWN = sorted(Path(__file__).parent.glob("assignments/0*.py"))
FILES = sources_in() + OWN

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
    pytest.mark.timeout(900),
]


@cache
def read(path: Path) -> tuple[Source, Assignment]:
    source = read_source(path)
    return source, assignment_of(hand_in_of(json.loads(json.dumps(instructor_notebook(source)))), source.name)


@cache
def beside(path: Path) -> Beside:
    return NOTHING if path in OWN else files_beside(read(path)[0])


EXERCISES = [path for path in FILES if read_source(path).exercises]
WHOLE = [pytest.param(what, path, id=f"{what}-{path.stem}",
                      marks=() if path in OWN else pytest.mark.notebook(notebook_name(path)))
         for what, paths in (("reference", OWN), ("stub", EXERCISES)) for path in paths]
MUTANTS = [pytest.param(path, one.name, id=one.name) for path in OWN for one in read(path)[0].tagged("mutant")]


@pytest.fixture(scope="module")
def pool():
    """Two processes, so that nothing that runs in them stays here."""
    with ProcessPoolExecutor(2, multiprocessing.get_context("spawn")) as made:
        yield made


@pytest.fixture(scope="module")
def both(request, pool):
    """For each mutant that was asked for: what passes plainly, and what in the grader."""
    found = {}
    for item in request.session.items:
        params = item.callspec.params if hasattr(item, "callspec") else {}
        if item.path == Path(__file__) and "mutant" in params:
            source, assignment = read(params["path"])
            (mutant,) = [one for one in source.tagged("mutant") if one.name == params["mutant"]]
            data = handed_in(source, {mutant.exercise: mutant.text})
            files = beside(params["path"])
            found[mutant.name] = [
                pool.submit(plainly, assignment, {mutant.exercise: mutant.text}, mutant.exercise, files),
                pool.submit(graded, assignment, data, mutant.exercise, files),
            ]
    return found


@pytest.mark.parametrize(("what", "path"), WHOLE)
def test_the_reference_has_all_points_and_the_stub_none(pool, path, what):
    """Through the whole grader; nothing is odd about either, and a stub is missing, not wrong."""
    source, assignment = read(path)
    for program in unprovable(source).values():
        pytest.skip(f"{program} is not installed")
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    data = handed_in(source, assignment.solutions if what == "reference" else {})
    task = worker.Task(assignment, what, data, 30.0, layers, beside(path).key)
    result = pool.submit(worker.grade_task, task, beside(path)).result()["json"]
    assert result["points"] == (assignment.total if what == "reference" else 0) and result["flags"] == []
    statuses = {check["status"] for check in result["checks"]}
    assert statuses == ({"passed"} if what == "reference" else {"missing"}), result["checks"]


@pytest.mark.parametrize(("path", "mutant"), MUTANTS)
def test_a_mutant_loses_the_points_that_it_loses_in_a_plain_notebook(both, path, mutant):
    """Check by check; and at least those of one."""
    source, assignment = read(path)
    plain, ours = (future.result() for future in both[mutant])
    (cell,) = [one for one in source.tagged("mutant") if one.name == mutant]
    own = [check.id for check in assignment.checks if check.exercise == cell.exercise]
    assert ours == plain
    lost = [check for check in own if check not in ours]
    assert lost
    if cell.keys["property"] in own:
        assert lost[0] == cell.keys["property"]
