"""A right answer in another form passes or is told the form, a wrong one gets its question, and a bad key is found."""

from fractions import Fraction
from itertools import permutations

import numpy as np
import pytest

from dslab import at, quorum
from dslab.check.exercises.feedback import CheckFailed
from dslab.problems import Choice, Judged, Problem, ProofLines, Run, Value
from dslab.problems.keys import run_key
from dslab.problems.problem import WrongFormError
from dslab.sim import DslabError

NUMBER = Value("a share", 0.19, "General?", [(0.1, "Aimed?")], within=0.005)
TRUTH = Value("yes or no", False, "General?")
SERVERS = Value("the servers", {"n1", "n2"}, "General?", [(["n1"], "Aimed?")])
ORDER = Value("the replies", [1, 2, 2], "General?")
PAIRS = Value("the pairs", {(3, 3), (2, 4)}, "General?")
TABLE = Value("the clocks", {"a": 1, "b": [1, 2]}, "General?")
WORD = Choice("the verdict", "accept", {"reject": "Aimed?"})
SEVERAL = Choice("the faults", ["A server crashes at once.", "A message is lost."], {"No": "Aimed?"}, "General?")
LETTER = SEVERAL.spellings
EVEN = Judged("an even number", lambda: 2, lambda answer: "Aimed?" if answer % 2 else None)


@pytest.mark.parametrize(
    ("blank", "answers"),
    [
        (NUMBER, [0.19, "0.19", "19/100", Fraction(19, 100), 1 - 0.9**2, np.float32(0.19), 0.194, "19%"]),
        (TRUTH, [False, "No", "false", np.False_]),
        (SERVERS, [{"n2", "n1"}, ["N2", "n1"], "n1, n2", "n2 n1", "{'n1', 'n2'}", "n1 and n2"]),
        (Value("the steps", [], "General?"), [[], "[]", "nothing", "None", "[none]"]),
        (Value("the state", ["empty"], "General?"), ["empty"]),
        (Value("the calls", ["get", "compare and set"], "General?"), ["get, compare and set"]),
        (ORDER, ["1, 2 and 2", "1, 2, and 2"]),
        (Choice("the voters", ["n1", "n2"], {"n3": "Aimed?"}, "General?"), ["n1 and n2", "n2, n1"]),
        (ORDER, [(1, 2, 2), "1, 2, 2", [1.0, "2", 2], np.array([1, 2, 2])]),
        (PAIRS, [[(2, 4), (3, 3)], [[3, 3], [2, 4]]]),
        (TABLE, [{"b": (1, 2), "a": "1"}]),
        (WORD, ["accept", "Accept ", ["accept"]]),
        (SEVERAL, [SEVERAL.model(), "".join(SEVERAL.model()).lower(), set(SEVERAL.right)]),
        (EVEN, [2, 40]),
    ],
)
def test_a_right_answer_passes_in_any_usual_form(blank, answers):
    assert [answer for answer in answers if blank.result("x", answer) is not True] == []


@pytest.mark.parametrize(
    ("blank", "answer", "advice"),
    [
        (NUMBER, "0.19 ms", "write a number."),
        (NUMBER, 19, "the unit that its comment asks for"),
        (NUMBER, 0.2, "more digits"),
        (TRUTH, 0, "True or False"),
        (SERVERS, [1, 2], 'like ["n8", "n9"]'),
        (ORDER, {1, 2}, "the order counts"),
        (PAIRS, (3, 3), "like [[56, 78], [65, 87]]"),
        (TABLE, [1, [1, 2]], "a dictionary"),
        (WORD, "accepted", 'one of "accept", "reject"'),
        (WORD, ["accept", "reject"], 'one of "accept", "reject"'),
        (EVEN, "two", "Write an even number"),
    ],
)
def test_an_answer_that_cannot_be_read_is_told_the_form(blank, answer, advice):
    result = blank.result("x", answer)
    assert isinstance(result, WrongFormError) and advice in str(result)


@pytest.mark.parametrize(
    ("blank", "answer", "story", "question"),
    [
        (NUMBER, "1/10", "is not", "Aimed?"),
        (NUMBER, 0.3, "is not `0.3`", "General?"),
        (SERVERS, "n1", "missing", "Aimed?"),
        (SERVERS, ["n1", "n2", "n3"], "`'n3'` does not belong", "General?"),
        (ORDER, [1, 1, 2], "item 2", "General?"),
        (TABLE, {"a": 1, "b": [2, 1]}, "the value for `'b'`", "General?"),
        (WORD, "reject", "is not", "Aimed?"),
        (SEVERAL, list(LETTER.values()), "does not belong", "Aimed?"),
        (SEVERAL, SEVERAL.model()[:1], "missing", "General?"),
        (EVEN, 3, "is not `3`", "Aimed?"),
    ],
)
def test_a_wrong_answer_gets_one_question(blank, answer, story, question):
    result = blank.result("x", answer)
    assert isinstance(result, CheckFailed) and story in str(result) and str(result).endswith(f"Question: {question}")


ODD_ANSWERS = [None, "", object(), print, float("nan"), 10**5000, "1/0", [[]], {1: {2}}, b"x", iter([1]), np.eye(2)]


@pytest.mark.parametrize("blank", [NUMBER, TRUTH, SERVERS, ORDER, PAIRS, TABLE, WORD, SEVERAL])
def test_no_answer_raises_or_passes_by_accident(blank):
    assert not any(blank.result("x", answer) is True for answer in ODD_ANSWERS)


def test_a_function_is_blamed_only_for_its_own_lines():
    key = run_key('from dslab.problems import *\nProblem(f=Judged("a function", None, lambda f: f()[0]))')
    assert "its result, does not have the right form" in str(key.results({"f": lambda: None})["f"])
    assert "ZeroDivisionError" in str(key.results({"f": lambda: 1 / 0})["f"])


def test_a_proof_accepts_exactly_the_orders_that_respect_its_dependencies():
    proof = ProofLines({"a": [], "b": [], "c": [1], "d": [2, 3]}, {"trap": "Why?"})
    letters = dict(zip("abcd", proof.model(), strict=True)) | {"t": next(iter(proof.traps))}
    orders = ("".join(order) for length in range(1, 6) for order in permutations("abcdt", length))
    accepted = {order for order in orders if proof.result("x", [letters[line] for line in order]) is True}
    assert accepted == {"abcd", "bacd", "acbd"}


def store(protocol):
    return lambda: protocol.cluster(3, clients=3, latency=10, disk=0).expecting(quorum.properties.reads_never_go_back)


SLOW_WRITE = [
    at(10, "request", command="x=new", to="n1"),
    *(at(0, "delay_next", "n1", node, 5000, type="Write", rank=rank) for node in ("n2", "n3") for rank in (1, 2, 3)),
]
FIRST_READ, CRASH = at(60, "request", client="c2", command="x", to="n1"), at(120, "crash", node="n1")
SECOND_READ = at(130, "request", client="c3", command="x", to="n2")


def stale_read(given, right, **options):
    return Run(store(quorum), store(quorum.abd), right, "Where?", given, **{"commands": ["x"]} | options)


def test_a_run_must_break_the_flawed_design_within_the_model():
    run = stale_read(SLOW_WRITE, [FIRST_READ, CRASH, SECOND_READ])
    assert run.result("x", run.right) is True and run.result("x", []) is False
    assert "Where?" in str(run.result("x", FIRST_READ))
    for forbidden in (at(500, "restart", node="n1", disk=False), at(500, "request", command="x=other")):
        assert "is not allowed" in str(run.result("x", [*run.right, forbidden]))


@pytest.mark.parametrize(
    ("blanks", "flaw"),
    [
        ({"a": Value("a", 3, "?"), "b": Value("b", "3", "?")}, "writing `3` in every blank passes"),
        ({"a": Value("a", True, "?")}, "writing `True` in every blank passes"),
        ({"a": Value("a", 5, "?", [(5.1, "Aimed?")], within=0.2)}, "but passes"),
        ({"a": Value("a", 1 / 3, "?")}, "allow for rounding"),
        ({"a": Judged("a", lambda: 3, lambda answer: "Why?")}, "the model answer for `a` does not pass"),
        ({"a": Judged("a", lambda: 3, lambda answer: answer / 0)}, "does not pass: division by zero"),
        ({"a": Judged("a", lambda: 3, lambda answer: None, stub="3")}, "does not count as unanswered"),
        pytest.param(
            {"a": stale_read([*SLOW_WRITE, FIRST_READ, CRASH, SECOND_READ], [at(1, "heal")])},
            "the given actions already solve",
            marks=pytest.mark.slow,
        ),
        pytest.param(
            {"a": stale_read([*SLOW_WRITE, FIRST_READ, CRASH], [SECOND_READ], allowed=[], lab={"until": 900})},
            "random schedules solve",
            marks=pytest.mark.slow,
        ),
    ],
)
def test_a_planted_flaw_in_a_key_is_found(blanks, flaw):
    assert flaw in "\n".join(Problem(**blanks).flaws("planted"))


def test_mistakes_may_be_a_dictionary_and_another_form_is_explained():
    for blank in (Value("n", 2, "General?", {3: "Aimed?"}), Judged("n", EVEN.model, EVEN._judge, {3: "Aimed?"})):
        assert "Aimed?" in str(blank.result("n", 3)) and not list(blank.flaws("n"))
    with pytest.raises(DslabError, match="`mistakes` must give a text"):
        Value("n", 2, "General?", (3, "Aimed?"))
