"""Forging tokens, changing a key and logging out: what the workshop states, and answers that its mutants don't try."""

from itertools import product

import pytest

from dslab.check.exercises.feedback import CheckFailed
from dslab.check.exercises.generated import judge_generated
from dslab.lessons.tokens import bank, forgery, logout, rotation
from dslab.lessons.tokens.receiver import findings
from dslab.services import tokens


def forge(name, token, public_key):
    edited = tokens.changed(token, claims={"sub": "admin"})
    claims, own = tokens.read(edited)[1], forgery.EVES_KEY
    return {"A": edited, "B": tokens.changed(edited, header={"alg": "None"}),
            "C": tokens.sign(claims, forgery.as_secret(public_key)),
            "D": tokens.sign(claims, own, jwk=tokens.public(own))}[name]


def accepted(token, receiver):
    return all(one.holds for one in findings(token, receiver))


@pytest.mark.parametrize("name", "ABCD")
def test_a_forgery_opens_only_its_own_bank_and_the_one_that_believes_everything(name):
    token = forge(name, forgery.EVES_TOKEN, bank.PUBLIC)
    assert {one for one in "ABCD" if forgery.user_at(one, token, bank.NOW) == "admin"} == {"A", name}
    assert forgery.user_at(name, forgery.EVES_TOKEN, bank.NOW) == "Eve"
    assert not accepted(token, bank.BANK)


@pytest.mark.parametrize(("made", "told"), [
    (bank.log_in("admin", audience="bank"), "bank B rejects"), (None, "returns None"), ({}, "a dict"), ("x", "rejects"),
    (tokens.changed(forgery.MADE_BY_EVE, header={"alg": 7}), "bank B rejects"),
])
def test_neither_the_courses_own_key_nor_nonsense_counts_as_a_forgery(made, told):
    with pytest.raises(CheckFailed, match=told):
        forgery.judge("x", lambda *_: made)


def test_only_a_stub_is_told_to_answer_first(capsys):
    def stub(*_):
        raise NotImplementedError

    for answer, told in ((stub, "Answer the"), (lambda *_: None, "not return a token: None"),
                         (lambda *_: {}["sub"], "KeyError")):
        assert forgery.show_forged(answer) is None
        assert told in capsys.readouterr().out


def test_the_predictions():
    assert forgery.user_at("C", forgery.MADE_BY_EVE, bank.NOW) == "admin"
    assert [user for user, token in rotation.TOKENS.items() if accepted(token, rotation.THE_BANK)] == ["Ann"]
    assert accepted(logout.ANNS_TOKEN, bank.BANK)


def plan(switch, drop):
    return lambda minute, *_: ("new" if minute >= switch else "old", {"new"} if minute >= drop else ["new", "old"])


def test_a_plan_passes_exactly_if_it_waits_for_the_copies_and_then_for_the_tokens():
    for switch, drop in product(range(8), range(12)):
        try:
            rotation.judge("x", plan(switch, drop), times=[(3, 4)])
            passed = True
        except CheckFailed:
            passed = False
        assert passed == (switch >= 3 and switch + 3 <= drop <= 9), (switch, drop)


def test_real_tokens_are_refused_under_a_hasty_plan_only():
    careful, hasty = (rotation.table(one).splitlines()[1:] for one in (plan(5, 15), plan(0, 0)))
    assert all(" 0 of 10" in row for row in careful)
    assert [row.split()[0] for row in careful if "useless" in row] == ["19"]
    assert [int(row.split()[-4]) for row in hasty] == [1, 2, 3, 4, 5, 4, 3, 2, 1, 0]
    assert "10 of 10" in rotation.table(lambda *_: ("new", []))


@pytest.mark.parametrize("result", [None, "new", ("new", "new"), (["old"], "old"), ("new", [["old"]])])
def test_a_result_that_is_no_plan_is_named(result):
    with pytest.raises(CheckFailed, match="In minute 0, your function returns"):
        rotation.judge("x", lambda *_: result)


def test_a_slow_clock_lets_the_thief_in_for_a_minute():
    banks = {second: logout.bank_with(["t1"] * (second < 600), clock=second - 60) for second in (599, 600, 659, 660)}
    assert [second for second, one in banks.items() if accepted(logout.ANNS_TOKEN, one)] == [600, 659]


def test_a_deny_list_may_be_a_set():
    def deny_list(issued, logouts, now):
        everywhere = {user: time for time, user, jti in logouts if jti is None}
        return {one["jti"] for one in issued if now < one["exp"] + 60
                and (one["iat"] <= everywhere.get(one["sub"], -1) or one["jti"] in [jti for *_, jti in logouts])}

    assert "x: right" in judge_generated("x", deny_list, logout.SPECIFICATION, first=logout.CASES)
