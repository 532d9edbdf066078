"""The mutants of model answers have lasting names, and a survivor needs a reason."""

import sys
from dataclasses import replace

import pytest

from dslab.check.grading_mode import GRADING, HIDDEN_CHECK
from tests.builds.mutation import all_mutants
from tests.builds.survivors import exercises, problems, sweep

ANSWER = """\
def run(table, number):
    if number > table[0]:
        execute()
        table[0] = number
    reply()
"""


def test_a_line_slips_out_of_its_block_and_into_it():
    assert {mutant.change: mutant.text + "\n" for mutant in all_mutants(ANSWER, "") if "dent " in mutant.change} == {
        "run: dedent table[0] = number": ANSWER.replace("    table[0] =", "table[0] ="),
        "run: indent reply()": ANSWER.replace("reply", "    reply"),
    }


def test_an_edit_elsewhere_renames_no_mutant():
    edited = "def other():\n    return table[0]\n\n" + ANSWER.replace("reply()", "reply()  # in any case")
    before, after = ([mutant.change for mutant in all_mutants(text, "")] for text in (ANSWER, edited))
    assert set(before) < set(after) and len(set(after)) == len(after)


def test_given_lines_are_not_changed():
    assert all_mutants(ANSWER, ANSWER) == []


@pytest.mark.parametrize(
    ("verdicts", "reasons", "fails"),
    [
        ({"a": "survived"}, {}, True),
        ({"a": "survived"}, {"a": " "}, True),
        ({"a": "survived"}, {"a": "It means the same."}, False),
        ({"a": "refused"}, {"a": "It means the same."}, True),
        ({}, {"a": "It means the same."}, True),
        ({"a": "refused", "b": "undecided"}, {"b": "It means the same."}, False),
    ],
)
def test_survivors_and_reasons_must_match(verdicts, reasons, fails):
    assert bool(problems(verdicts, reasons)) == fails


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="the sweep forks, and limits the memory")
def test_a_missing_case_leaves_a_survivor(monkeypatch):
    from dslab.lessons.tokens import logout

    monkeypatch.setenv(GRADING, "1")
    monkeypatch.setenv(HIDDEN_CHECK, "1")
    monkeypatch.setattr("gc.freeze", lambda: None)
    cases = [case for case in logout.CASES if case.arguments[2] != 660]
    monkeypatch.setattr(logout, "CASES", cases)
    # The generated histories would supply the missing case.
    specification = replace(logout.SPECIFICATION, draw=lambda random: random.choice(cases).arguments)
    monkeypatch.setattr(logout, "SPECIFICATION", specification)
    [verdicts] = [sweep(*exercise) for exercise in exercises(["deny-tokens"])]
    [problem] = problems(verdicts, {})
    assert "now <= token['exp'] + 60" in problem
