"""The course's own keys are sound, cover the expected problems, and agree with the simulator."""

import re
from dataclasses import replace

import matplotlib.pyplot as plt
import pytest

from dslab.authoring.lint.style import sentence_faults
from dslab.authoring.parts import parts_of
from dslab.authoring.questions import keys_in, problem_flaws
from dslab.problems import FalseLine, Problem
from tests.sections import SHIPPED, section, shipped

SECTIONS = [name for name in SHIPPED if re.match("0[1-7]-", name)]
PARTS = {
    part.number: replace(source, cells=part.cells)
    for source in (shipped(section(name)) for name in SECTIONS)
    for part in parts_of(source)
}
MEASURED = [cell for part in PARTS.values() for cell, _ in part.checked if "Measure it yourself" in cell.text]


@pytest.mark.slow
@pytest.mark.parametrize("number", PARTS)
def test_every_key_is_proved(number):
    assert list(problem_flaws(PARTS[number])) == []


@pytest.mark.parametrize("number", PARTS)
def test_a_part_checks_its_expected_problems_and_asks_for_a_first_false_line(number):
    keys = keys_in(PARTS[number])
    assert {cell.name for cell in PARTS[number].cells if " marks, expected)" in cell.text} <= set(keys)
    [question] = [key for key in keys.values() if isinstance(key, FalseLine)]
    texts = [question.run, *(line.reason for line in question.lines)]
    texts += [key.text for key in keys.values() if isinstance(key, Problem)]
    assert [fault for text in texts for fault in sentence_faults(text)] == []


def test_each_of_the_first_four_sections_has_a_measurement():
    assert [cell.path.parents[1].name[:2] for cell in MEASURED] == ["01", "02", "03", "04"]


@pytest.mark.slow
@pytest.mark.parametrize("cell", MEASURED, ids=lambda cell: cell.name)
def test_the_printed_solution_of_a_measurement_draws_and_passes(cell, capsys, monkeypatch):
    [code] = re.findall(r"(?s)```python\n(.*?)```", cell.text.partition("<details>")[2])
    plt.close("all")
    monkeypatch.setattr(plt, "show", lambda: None)
    exec(code, {})
    assert "Right. " in capsys.readouterr().out and plt.gca().has_data()
    plt.close("all")
