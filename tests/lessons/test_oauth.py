"""The scenes about OAuth and the checks of the two exercises, with the HTTP client."""

from __future__ import annotations

import pytest

from dslab import Prediction, judge_login
from dslab.authoring.folders import NOTEBOOKS
from dslab.lessons import oauth
from dslab.lessons.oauth.attacks import ATTACKS
from dslab.lessons.oauth.recording import conversation
from dslab.lessons.oauth.stage import DEFENCES, Stage
from dslab.sim.conversation import Check
from dslab.sim.knowledge import knowledge
from tests.lessons.all_applications import in_the_grader
from tests.lessons.applications import ANSWERS, LOGIN, POINTS, SECRETS


@pytest.fixture(autouse=True)
def no_browser(monkeypatch):
    monkeypatch.setenv("DSLAB_BROWSER", "none")


@pytest.mark.parametrize("name", ATTACKS)
def test_each_defence_of_an_attack_stops_it_alone(name):
    attack = ATTACKS[name]
    for kept in filter(None, [attack.defence, attack.second]):
        stage = Stage(set(DEFENCES) - {kept, kept.removeprefix("strict ")})
        outcome = attack.play(stage)
        shown = conversation(stage, outcome, "")
        assert not outcome.harm and not knowledge(shown)[-1].exposed
        assert [step.result for step in shown.steps if isinstance(step, Check)][-1] == "refused"


def test_four_attacks_need_two_missing_defences_and_a_downgrade_also_works_without_pkce():
    assert sum(bool(attack.second) for attack in ATTACKS.values()) == 4
    assert ATTACKS["downgrade"].play(Stage(["state", "PKCE"])).harm


def test_the_shop_never_reads_the_password_and_only_the_scope_saves_the_photo():
    chart = oauth.show_access()
    readers = knowledge(chart.data)[-1].readers
    assert readers["Ann's password"] == {"Ann", "login.test"} and "Ann" not in readers["Ann's token"]
    assert chart.data.steps[-1].text == "refused"
    chart.set(scope=False)
    assert chart.data.steps[-1].headline == "The shop has deleted cat.jpg"


def test_the_saved_chart_does_not_tell_who_reads_the_password():
    saved, _ = oauth.show_access()._repr_mimebundle_()
    assert "Nothing has been sent yet" in saved["image/svg+xml"]
    assert "“Ann's password” can be read by nobody" in saved["text/plain"]


@pytest.mark.parametrize(("show", "question", "last_shown"), [
    (oauth.show_proof, oauth.questions.WHOSE_TOKEN, "Ann's token"),
    (oauth.show_stolen_code, oauth.questions.STOLEN_CODE, "steals Ann's code")])
def test_a_prediction_asks_before_mallory_acts(show, question, last_shown):
    run = show(predict=Prediction(**question)).data
    assert run.steps[run.asks_at - 1].text == last_shown
    assert run.steps[question["reveal"] - 1].headline == "Mallory is logged in as Ann"


def test_the_id_token_of_another_application_is_refused():
    assert oauth.show_proof().data.steps[-1].text == "refused"


@pytest.mark.slow
def test_a_students_shop_is_recorded_like_the_ready_one_and_the_page_says_who_visits(capsys):
    own, ready = oauth.show_own_shop(*ANSWERS["login"].functions()), oauth.show_attacks()
    ready.set(attack="none")
    assert own.data == ready.data and own.data.steps[-1].headline == "Ann has logged in and out"
    assert "an HTTP client stands in for Ann's browser" in capsys.readouterr().out
    own.set(attack="stolen code", pkce=False)
    assert own.data.steps[-1].reason == "Unnoticed: verifier mismatch."


def test_a_shop_that_only_works_where_pkce_is_ignored_passes_no_trial():
    assert ANSWERS["no-hash"].phrase in ANSWERS["no-hash"].failure("forged")


@pytest.mark.slow
@pytest.mark.parametrize("name", ANSWERS)
def test_an_answer_gets_its_verdict(name):
    """A wrong one meets only the first check that it must fail. `all_applications.py` runs the others too."""
    answer = ANSWERS[name]
    if answer.fails:
        assert answer.phrase in answer.failure(answer.fails.split()[0])
    else:
        for check in ("stolen", "forged") if name in SECRETS else POINTS[answer.exercise]:
            assert not answer.failure(check)


@pytest.mark.slow
@pytest.mark.needs("browser")
def test_the_grader_judges_randomness_alike_although_it_seeds_urandom(tmp_path, monkeypatch):
    monkeypatch.delenv("DSLAB_BROWSER")
    names = ["from-os", "uuid4", "from-secrets", "reversed-state", "verifier-from-clock"]
    assert not list(in_the_grader(LOGIN, names, NOTEBOOKS / "source" / "05_security", tmp_path, 1))


def test_a_stub_is_named(capsys):
    def logout(session, server):
        raise NotImplementedError

    judge_login("x", *ANSWERS["login"].functions()[:2], logout, "login and logout")
    assert "`logout` is not answered yet" in capsys.readouterr().out
