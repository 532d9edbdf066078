"""The chart of a token says what really happened, and the exercise tells right checks from wrong ones."""

from __future__ import annotations

import jwt
import pytest

from dslab import Prediction
from dslab.check.exercises.calls import judge_calls
from dslab.check.exercises.feedback import CheckFailed
from dslab.lessons.tokens import bank, questions, show_token, visits
from dslab.services import tokens
from dslab.view.words import UNANSWERED

ALL = [*visits.CASES, *visits.random_cases(range(60))]


def by_verify(token, now):
    return tokens.verify(token, bank.PUBLIC, audience="bank", now=now)["sub"]


def by_pyjwt(token, now):
    try:
        claims = jwt.decode(token, jwt.PyJWK(bank.PUBLIC), ["EdDSA"], {"verify_exp": False}, audience="bank")
    except jwt.InvalidTokenError:
        return None
    return claims["sub"] if now < claims["exp"] else None


def for_bank(aud):
    return "bank" in (aud if isinstance(aud, list) else [aud])


def answer(read=bank.signed_claims, fits=for_bank, valid=int.__lt__, name=str, refusal=None):
    def check_token(token, now):
        claims = read(token)
        return name(claims["sub"]) if claims and fits(claims.get("aud")) and valid(now, claims["exp"]) else refusal
    return check_token


def headline(chart, **values):
    chart.set(**values)
    return chart.drawing.captions[0].headline


def results(chart):
    return {entry.name: entry.check.result for part in chart.data.parts for entry in part.entries if entry.check}


@pytest.mark.parametrize("right", [by_pyjwt, answer(), answer(fits=lambda aud: "'bank'" in repr(aud))])
def test_right_answers_pass(right):
    assert judge_calls("check-token", right, ALL).startswith("check-token: right.")


@pytest.mark.parametrize(("wrong", "question"), [
    (lambda *_: None, "reject this token"), (answer(name=bool), "whose account"),
    (answer(name=lambda _: "Ann"), "whose account"), (answer(refusal=False), "return to reject"),
    (answer(read=lambda token: tokens.read(token)[1]), "who wrote"),
    (answer(read=lambda token: bank.careless_check(token, 0) and tokens.read(token)[1]), "Should the sender"),
    (answer(read=lambda token: {**bank.signed_claims(token)}), "has not signed"),
    (answer(read=lambda token: tokens.read(token) and bank.signed_claims(token)), "accepts any string"),
    (answer(valid=int.__le__), "equals `exp`"), (answer(valid=lambda _, exp: exp > bank.NOW), "compare with `now`"),
    (answer(fits=lambda aud: aud == "bank" or isinstance(aud, list)), "exactly"),
    (answer(fits=lambda aud: aud is None or for_bank(aud)), "meant for it"),
    (answer(fits=lambda aud: aud == "bank" or "bank" in list(aud)), "has no `aud`"),
])
def test_wrong_answers_get_their_question_from_the_visible_check(wrong, question):
    with pytest.raises(CheckFailed) as failed:
        judge_calls("check-token", wrong, visits.CASES)
    assert question in " ".join(str(failed.value).split()).partition("Question:")[2]


@pytest.mark.slow
def test_the_careful_bank_of_the_chart_agrees_with_pyjwt():
    calls = {str(number): case.arguments for number, case in enumerate(ALL) if case.arguments[0].startswith("ey")}
    chart = show_token({name: token for name, (token, _) in calls.items()},
                       {name: bank.BANK._replace(now=now) for name, (_, now) in calls.items()})
    for name, call in calls.items():
        user = by_pyjwt(*call)
        assert (f"opens {user}'s account" if user else "rejects") in headline(chart, token=name, receiver=name)


def test_every_edit_is_refused_at_check_1_or_2():
    chart = show_token(visits.ANN, bank.BANK)
    assert len(chart.drawing.boxes) == 6
    for box in chart.drawing.boxes:
        for text in ("", "none", "7", "NaN", '["bank"]', "<b>\0", '"\\ud800"', "[" * 9999):
            assert headline(chart, edits={box.key: text}) == "The bank rejects the token"
            assert results(chart)["iss"] == "unreached" and "<b>" not in chart.chart["svg"]
        assert headline(chart, edits={box.key: box.text}) == "The bank opens Ann's account"


def test_the_prediction_hides_the_checks_and_its_replies_are_true():
    chart = show_token(visits.FOR_PHOTOS, {"bank": bank.BANK, "photos": bank.PHOTOS}, switch="aud",
                       predict=Prediction(**questions.GENUINE_TOKEN))
    assert "audience" not in chart.chart["svg"] + repr(chart) and not chart.chart["boxes"]
    chart.prediction = {"choice": "signed", "confidence": 1}
    assert headline(chart) == "The bank rejects a genuine token"
    assert results(chart) == {"alg": "passed", "signature": "passed", "iss": "passed", "aud": "refused",
                              "exp": "unreached"}
    assert "accepts" in headline(chart, check=False) and results(chart)["aud"] == "missed"
    assert "opens" in headline(chart, receiver="photos") and results(chart)["aud"] == "skipped"


def test_a_right_check_lets_in_ann_and_the_thief():
    chart = show_token(visits.VISITORS, bank.BANK.using(by_verify))
    assert [name for name in visits.VISITORS if "rejects" not in headline(chart, token=name)] == [
        "from Ann", "from a thief"]


def test_unknown_keys_and_revoked_tokens_have_their_own_checks():
    chart = show_token({"old": bank.log_in("Ann", audience="bank", key=tokens.key_from_name("old"), jti="t2"),
                        "out": bank.log_in("Ann", audience="bank", jti="t1")},
                       bank.BANK._replace(revoked={"t1"}), switch="jti")
    assert results(chart)["kid"] == "refused"
    assert headline(chart, token="out") == "The bank rejects a genuine token"
    assert headline(chart, check=False) == "The bank accepts a revoked token"


def test_a_faulty_function_or_token_gets_a_sentence():
    def stub(token, now):
        raise NotImplementedError

    for function, said in ((stub, UNANSWERED), (lambda *_: {}["aud"], "raises KeyError"),
                           (lambda *_: True, "returns True"), (lambda *_: None, "although it passes")):
        assert said in show_token(visits.ANN, bank.BANK.using(function)).drawing.captions[0].reason
    assert "not a token" in repr(show_token(None, bank.BANK))
