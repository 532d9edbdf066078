"""Every wrong design is refused, and every right answer in an unusual style keeps its points."""

import sys

import pytest

from dslab.authoring import proofs
from tests.builds import designs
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


def test_each_wrong_design_has_an_input_that_shows_its_fault():
    assert [name for name, design in designs.DESIGNS.items() if not design.right and not design.shown_by] == []
