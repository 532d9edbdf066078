"""Neither the place nor the length of an option tells whether it is right, and no constant answer pays."""

import ast
import sys
from dataclasses import asdict, replace
from functools import cache
from unittest.mock import patch

import pytest

from dslab import Prediction
from dslab.authoring.folders import NOTEBOOKS, is_workshop, notebook_place
from dslab.authoring.questions import keys_in
from dslab.problems import Choice, Problem, Value
from tests.sections import shipped_sources

DEVIATIONS = 2.5  # standard deviations; luck exceeds them once in eighty times
MARGIN = 0.15  # by which a guess may beat chance in the problems
GUESSES = {
    "first": lambda options: options[0],
    "second": lambda options: options[1],
    "last": lambda options: options[-1],
    "longest": lambda options: max(options, key=lambda option: len(option["text"])),
    "shortest": lambda options: min(options, key=lambda option: len(option["text"])),
}


@cache
def predictions():
    """(source, prediction) for every question of the notebooks."""
    found = {}
    for source in shipped_sources():
        names = {}
        beside = [str((NOTEBOOKS / notebook_place(source.path)).parent), *sys.path]
        for cell in source.cells:
            if cell.kind != "code" or cell.text.startswith("%") or cell.tags and "Prediction(" not in cell.text:
                continue
            for node in ast.walk(ast.parse(cell.text)):
                if isinstance(node, ast.Import | ast.ImportFrom):
                    with patch.object(sys, "path", beside):
                        exec(ast.unparse(node), names)
                elif isinstance(node, ast.Call) and ast.unparse(node.func).endswith("Prediction"):
                    asked = eval(ast.unparse(node), names)
                    found.setdefault(asked.question, (source, asked))
    return list(found.values())


@pytest.mark.slow
@pytest.mark.parametrize("guess", GUESSES)
@pytest.mark.parametrize("workshops", [False, True], ids=["sections", "all"])
def test_a_guess_does_as_well_as_chance(workshops, guess):
    questions = [asked for source, asked in predictions() if workshops or not is_workshop(source.path)]
    chances = [1 / len(asked.options) for asked in questions]
    hits = sum(GUESSES[guess](asked.spec()["options"])["id"] == asked.right for asked in questions)
    deviation = sum(chance * (1 - chance) for chance in chances) ** 0.5
    assert len(questions) >= 36 and hits == pytest.approx(sum(chances), abs=DEVIATIONS * deviation)


@pytest.mark.slow
def test_every_question_is_mixed_alike_in_labs_and_in_what_is_published():
    for _, asked in predictions():
        assert replace(asked, shuffle=True).options == asked.options, asked.question
        assert [option[0] for option in asdict(asked)["options"]] == [shown["id"] for shown in asked.spec()["options"]]


def orders(texts, **more):
    options = [(key, text, "Because.") for key, text in zip("abc", texts)]
    questions = [Prediction(f"What happens in run {run}?", options, "b", 1, **more) for run in range(60)]
    assert all(asked.record("b", 3)["right"] and not asked.feedback("a")["right"] for asked in questions)
    return {"".join(option["id"] for option in asked.spec()["options"]) for asked in questions}


def test_a_question_of_ones_own_is_mixed_only_on_request():
    assert orders(["n1", "n2", "None of the above"]) == {"abc"}
    assert len(orders(["n1", "n2", "Nobody"], shuffle=True)) == 6


def test_numbers_go_up_or_down():
    assert orders(["About 9.5 ms.", "About 1,000 ms.", "About 80 ms."], shuffle=True) == {"acb", "bca"}


@cache
def blanks():
    """Return every blank of the checked problems."""
    keys = {name: key for source in shipped_sources() for name, key in keys_in(source).items()}
    return [blank for key in keys.values() if isinstance(key, Problem) for blank in key.blanks.values()]


def lettered():
    return [blank for blank in blanks() if isinstance(blank, Choice) and blank.text and not blank.is_list]


def lead_over_chance(hits):
    """Return by how much the share of hits among the lettered choices exceeds that of a random guess."""
    choices = lettered()
    assert len(hits) == len(choices) >= 20
    return (sum(hits) - sum(1 / len(choice.spellings) for choice in choices)) / len(choices)


@pytest.mark.slow
@pytest.mark.parametrize("answer", [True, False])
def test_neither_true_nor_false_solves_the_problems(answer):
    asked = [blank for blank in blanks() if isinstance(blank, Value) and isinstance(blank.right, bool)]
    hits = sum(blank.result("blank", answer) is True for blank in asked)
    assert len(asked) >= 20 and hits / len(asked) <= 1 / 2 + MARGIN


@pytest.mark.slow
@pytest.mark.parametrize("letter", "ABCD")
def test_no_letter_solves_the_problems(letter):
    assert lead_over_chance([choice.result("blank", letter) is True for choice in lettered()]) <= MARGIN


@pytest.mark.slow
@pytest.mark.parametrize("extreme", [min, max], ids=["shortest", "longest"])
def test_the_length_of_an_option_does_not_solve_the_problems(extreme):
    """A tie counts as a hit."""
    hits = [len(choice.right[0]) == extreme(map(len, choice.spellings)) for choice in lettered()]
    assert lead_over_chance(hits) <= MARGIN
