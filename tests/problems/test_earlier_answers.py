"""An answer that was right in the release stays right, although questions were turned round and options reworded."""

import re
from pathlib import Path

import pytest

from dslab import problems
from dslab.authoring.questions import keys_in
from dslab.problems import Problem, Value, answering, cards
from dslab.release.cells import parse
from tests.release.test_update import ONE, cells, course, update
from tests.sections import shipped_sources

# The release's answer cells, in which a student has filled in each true-or-false blank and each lettered choice.
ANSWERED = Path(__file__).parents[1] / "inputs" / "released" / "e57c6da" / "answered-problems.ipynb"


@pytest.mark.slow
def test_answers_from_the_release_are_right_after_an_update(tmp_path, monkeypatch):
    keys = {name: key for source in shipped_sources() for name, key in keys_in(source).items()}
    answered = parse(ANSWERED.read_bytes())["cells"]
    names = [cell["id"].removesuffix("-answer") for cell in answered]
    today = [cell | {"source": keys[name].answer_cell(name)} for cell, name in zip(answered, names, strict=True)]
    untouched = [
        cell | {"source": re.sub(r"(?m)^(    \w+)=(True|False|'\w'|\['.*'\]),", r"\1=...,", cell["source"])}
        for cell in answered
    ]
    student = course(tmp_path / "student", {ONE: []})
    update(student, course(tmp_path / "released", {ONE: untouched}))
    course(student, {ONE: answered})
    update(student, course(tmp_path / "today", {ONE: today}))

    verdicts = []

    def collect(name, problem, answers):
        results = problem.results(answers)
        filled = [blank for blank, answer in answers.items() if isinstance(answer, bool | str | list)]
        verdicts.extend((name, blank, results[blank]) for blank in filled)

    monkeypatch.setattr(answering, "find_key", keys.get)
    monkeypatch.setattr(cards, "show_results", collect)
    monkeypatch.setattr(problems, "clicks", lambda name: ...)
    for cell in cells(student / ONE):
        exec(cell["source"], {})
    assert len(verdicts) == 46 and [verdict for verdict in verdicts if verdict[2] is not True] == []


def test_a_turned_blank_is_judged_as_the_cell_asks_it():
    problem = Problem(silent=Value("whether it stays silent", True, "Why?"), opposites={"silent": "alarm"})
    assert problem.results({"silent": True}) == {"silent": True}
    assert problem.results({"alarm": False}) == {"alarm": True}
    assert problem.results({"alarm": ...}) == {"alarm": False}
    assert problem.results({}) == {"silent": False}
    assert "Why?" in str(problem.results({"alarm": True})["alarm"])
    assert "Why?" in str(problem.results({"silent": False})["silent"])
