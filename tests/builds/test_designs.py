"""Every wrong design is refused, and every right answer in an unusual style keeps its points."""

import sys
from dataclasses import replace

import pytest

from dslab.authoring import proofs
from dslab.authoring.beside import files_beside
from dslab.grading.running import worker
from dslab.sandbox import confinement
from tests.builds import designs
from tests.grading.plain import handed_in
from tests.notebooks.forks import forked

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(sys.platform == "win32", reason="each design is tried in a fork"),
    pytest.mark.timeout(900),
]
WITH_KAFKA = {"count-once", "survive-a-broker"}
RIGHT_DESIGNS = {name: design for name, design in designs.DESIGNS.items() if design.right}


def as_parameter(value, exercise):
    marks = [pytest.mark.kafka] if exercise in WITH_KAFKA else []
    return pytest.param(value, marks=marks)


def skip_if_not_installed(exercise):
    missing = proofs.unprovable(designs.source_of(exercise))
    if exercise in missing:
        pytest.skip(f"{missing[exercise]} is not installed")


@pytest.mark.parametrize("exercise", [as_parameter(exercise, exercise) for exercise in designs.EXERCISES])
def test_the_verdict_on_each_design_is_true(exercise):
    skip_if_not_installed(exercise)
    verdicts = forked(designs.verdicts, exercise)
    untrue = {name: verdict for name, verdict in verdicts.items() if not verdict.is_true_of(designs.DESIGNS[name])}
    assert verdicts and untrue == {}


@pytest.fixture(scope="module")
def layers():
    yield tuple(layer.name for layer in confinement.probe() if layer.works)
    worker.close()


@pytest.mark.parametrize("name", [as_parameter(name, design.exercise) for name, design in RIGHT_DESIGNS.items()])
def test_a_right_design_keeps_its_points_in_the_grader(name, layers):
    """The grader runs an answer in another process, so a check sees less of a server there than in a notebook."""
    design = designs.DESIGNS[name]
    skip_if_not_installed(design.exercise)
    source = designs.source_of(design.exercise)
    assignment = proofs._assignment(source)
    cells = [cell for cell in assignment.cells if cell.role != "check" or cell.exercise == design.exercise]
    while cells[-1].role != "check":
        cells.pop()
    data = handed_in(source, assignment.solutions | {design.exercise: design.code})
    beside = files_beside(source)
    task = worker.Task(replace(assignment, cells=tuple(cells)), "student", data, 30.0, layers, beside.key)
    result = worker.grade_task(task, beside)
    assert "machine" not in result, result
    checks = result["json"]["checks"]
    lost = {check["id"]: check.get("message") for check in checks if check["points"] != check["max_points"]}
    assert checks and lost == {}


def test_each_wrong_design_has_an_input_that_shows_its_fault():
    assert [name for name, design in designs.DESIGNS.items() if not design.right and not design.shown_by] == []
