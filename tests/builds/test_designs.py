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


def as_parameter(exercise):
    return pytest.param(exercise, marks=[pytest.mark.kafka] if exercise in WITH_KAFKA else [])


@pytest.mark.parametrize("exercise", [as_parameter(exercise) for exercise in designs.EXERCISES])
def test_the_verdict_on_each_design_is_true(exercise):
    if program := proofs.unprovable(designs.source_of(exercise)).get(exercise):
        pytest.skip(f"{program} is not installed")
    verdicts = forked(designs.verdicts, exercise)
    untrue = {name: verdict for name, verdict in verdicts.items() if not verdict.is_true_of(designs.DESIGNS[name])}
    assert verdicts and untrue == {}


def needs_a_service(exercise):
    return any("service" in cell.keys for cell in designs.source_of(exercise).tagged("exercise", exercise))


@pytest.fixture(scope="module")
def layers():
    yield tuple(layer.name for layer in confinement.probe() if layer.works)
    worker.close()


@pytest.mark.parametrize("name", [name for name, design in designs.DESIGNS.items() if design.right])
def test_a_right_design_keeps_its_points_in_the_grader(name, layers):
    """The grader runs an answer in another process, so a check sees less of a server there than in a notebook."""
    design = designs.DESIGNS[name]
    if needs_a_service(design.exercise):
        pytest.skip("it needs a service")
    source = designs.source_of(design.exercise)
    assignment = proofs._assignment(source)
    cells = [cell for cell in assignment.cells if cell.role != "check" or cell.exercise == design.exercise]
    while cells[-1].role != "check":
        cells.pop()
    data = handed_in(source, assignment.solutions | {design.exercise: design.code})
    beside = files_beside(source)
    task = worker.Task(replace(assignment, cells=tuple(cells)), "student", data, 30.0, layers, beside.key)
    checks = worker.grade_task(task, beside)["json"]["checks"]
    lost = {check["id"]: check.get("message") for check in checks if check["points"] != check["max_points"]}
    assert checks and lost == {}


def test_each_wrong_design_has_an_input_that_shows_its_fault():
    assert [name for name, design in designs.DESIGNS.items() if not design.right and not design.shown_by] == []
