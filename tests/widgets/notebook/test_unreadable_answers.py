"""A problem's cell that Python cannot read gets advice on the form, and the advice names the blank at fault."""

import json

import pytest

from dslab.widgets.notebook.unreadable_answers import FORMS, is_in_blank, syntax_advice
from tests.places import ROOT

CELL = """from dslab import problems

def rule(x):
    return {}

problems.check(
    "sum",
    first=1,  # a number
    # Which keys move?
    second={}  # a list
    last=...,
)"""


@pytest.mark.parametrize("answer", ["120%,", "1, 2, 3,", "F, A and G,", "20 ms,", '"open,', "[1, 2,", "3", ",", "“a”,"])
def test_the_blank_at_fault_is_named(answer):
    assert syntax_advice(CELL.format("x", answer)) == ("Python cannot read your answer for `second`.", FORMS)


def test_a_mistake_in_a_function_is_quoted_with_its_line():
    head, advice = syntax_advice(CELL.format("x +", "1,"))
    assert head == "Python cannot read line 4."
    assert "`return x +`" in advice


def test_a_readable_cell_gets_no_advice():
    assert syntax_advice("%time 1\n" + CELL.format("x", "[1,\n        2],")) is None


def test_a_per_cent_sign_is_traced_to_its_blank_in_every_problem_of_the_course():
    notebooks = json.loads((ROOT / "notebooks/data/cells.json").read_bytes()).values()
    codes = [code for cells in notebooks for cell in cells if "\nproblems.check(" in (code := cell.get("source", ""))]
    assert codes
    for code in codes:
        assert syntax_advice(code) is None
        before, blank, after = code.rpartition("=...,")
        if blank:
            assert f"`{before.split()[-1]}`" in syntax_advice(f"{before}=120%,{after}")[0]


def test_only_a_word_in_a_blank_is_told_to_take_quotes():
    assert is_in_blank("commit", CELL.format("x", "commit,"))
    assert not is_in_blank("rule", CELL.format("x", "rule,"))
    assert not is_in_blank("keys", CELL.format("x", "1,"))
    assert not is_in_blank("commit", "commit")
