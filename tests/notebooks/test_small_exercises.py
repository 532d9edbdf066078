"""Right answers in other styles pass the small exercises' checks, and nearly right ones fail a visible check."""

import linecache
import tomllib
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from dslab.authoring import proofs
from dslab.check.exercises.feedback import CheckFailed
from dslab.check.grading_mode import GRADING
from dslab.grading.running import worker
from dslab.sandbox import confinement
from dslab.sim.feedback import ADVICE
from tests.grading.plain import handed_in
from tests.sections import shipped_sources

FILES = sorted((Path(__file__).parents[1] / "inputs" / "answers" / "small").glob("*.toml"))
ANSWERS = {name: answer for file in FILES for name, answer in tomllib.loads(file.read_text("utf-8")).items()}


@cache
def sources():
    return {cell.exercise: source for source in shipped_sources() for cell in source.tagged("exercise")}


@cache
def assignment_with(exercise):
    """Returns the assignment that has only the part with this exercise, and only its checks."""
    source = sources()[exercise]
    part = next(part for part in source.parts if any(cell.exercise == exercise for cell in part))
    assignment = proofs._assignment(replace(source, cells=tuple(part)) if source.name[0].isdigit() else source)
    cells = [cell for cell in assignment.cells if cell.role != "check" or cell.exercise == exercise]
    while cells[-1].role != "check":
        cells.pop()
    return replace(assignment, cells=tuple(cells))


def answer_cells(answer):
    """Returns the model answers with this one among them. It has its own `code`, or is a `change` of the model."""
    exercise = answer["exercise"]
    solutions = assignment_with(exercise).solutions
    if "code" in answer:
        return solutions | {exercise: answer["code"]}
    old, new = answer["change"]
    assert old in solutions[exercise]
    return solutions | {exercise: solutions[exercise].replace(old, new)}


def assert_told(answer, passed, told):
    assert passed == answer["right"], told
    assert answer.get("says", "") in " ".join(told.split())
    assert (ADVICE in told) == answer.get("advice", False), told


@pytest.mark.parametrize("name", ANSWERS)
def test_the_visible_checks_judge_an_answer_truly(name, monkeypatch, capsys):
    answer, names = ANSWERS[name], {"__name__": "__main__"}
    assignment = assignment_with(answer["exercise"])
    texts = answer_cells(answer)
    monkeypatch.setenv(GRADING, "1")
    try:
        for cell in assignment.cells:
            text, file = texts[cell.exercise] if cell.role == "answer" else cell.text, f"<{cell.id}>"
            monkeypatch.setitem(linecache.cache, file, (0, None, text.splitlines(keepends=True), file))
            if not cell.hidden:
                exec(compile(text, file, "exec"), names)
    except CheckFailed as failed:
        assert_told(answer, False, str(failed))
    else:
        assert_told(answer, True, capsys.readouterr().out)


@pytest.fixture(scope="module")
def layers():
    yield tuple(layer.name for layer in confinement.probe() if layer.works)
    worker.close()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["cut-messages/splitlines"])
def test_the_grader_agrees(name, layers):
    answer = ANSWERS[name]
    assignment = assignment_with(answer["exercise"])
    data = handed_in(sources()[answer["exercise"]], answer_cells(answer))
    checks = worker.grade_task(worker.Task(assignment, "student", data, 30.0, layers))["json"]["checks"]
    passed = all(check["points"] == check["max_points"] for check in checks)
    assert_told(answer, passed, "\n".join(check.get("message", "") for check in checks))
