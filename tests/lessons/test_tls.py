"""Attacks on a real handshake, and the check of a student's TLS client in a notebook and in the grader."""

import sys
from pathlib import Path

import pytest

sys.path.insert(0, str(Path(__file__).parent))

from tls_clients import REFERENCE, RIGHT, WRONG, also, function

from dslab import CheckFailed, judge_client
from dslab.grading.student_process.session import Session
from dslab.lessons.tls import attacks, questions, show_client, show_unchecked
from dslab.sandbox import confinement
from dslab.sim.knowledge import knowledge
from dslab.view.words import UNANSWERED

NAME = "check-the-server"
STOLEN = {("card number", "attacker")}
ENDINGS = dict(zip(attacks.ATTACKS, ["Only the shop", "rejects the copy", "rejects the altered", "unknown authority",
                                     "name mismatch"], strict=True))


@pytest.mark.parametrize("check_name", [True, False])
@pytest.mark.parametrize("attack", attacks.ATTACKS)
def test_only_one_setting_lets_the_attacker_in(attack, check_name):
    """The table is deduced from who has which key, and the chip comes from what was really decrypted."""
    run, gets_in = attacks.pay(attack, check_name), attack == attacks.OWNS and not check_name
    assert knowledge(run)[-1].exposed == (STOLEN if gets_in else set())
    assert run.chips[0][1] != gets_in
    assert ("has read the card" if gets_in else ENDINGS[attack]) in run.steps[-1].headline
    assert [step.text.split()[0] for step in run.steps[:4]] == ["hello", "hello", "certificate:", "signature,"]
    assert run == attacks.pay(attack, check_name)


def test_a_client_that_only_encrypts_loses_its_card_and_sees_no_error():
    run = show_unchecked().data
    assert knowledge(run)[-1].exposed == STOLEN
    assert (run.steps[-1].target, run.steps[-1].text) == ("client", "paid")
    assert questions.ENCRYPTED["reveal"] == len(run.steps)


def test_the_chart_shows_what_the_students_client_did():
    assert not knowledge(show_client(function(REFERENCE)).data)[-1].exposed
    assert knowledge(show_client(function(WRONG["any-name"][0])).data)[-1].exposed == STOLEN
    assert show_client(function(also("raise NotImplementedError"))).problem == UNANSWERED


def test_a_context_from_outside_the_function_is_explained():
    with pytest.raises(CheckFailed, match="Your client runs"):
        judge_client(NAME, function("outer = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)\n" + also("context = outer")))


@pytest.fixture(scope="module")
def sandboxed():
    if missing := [layer for layer in confinement.probe() if not layer.works]:
        pytest.skip(f"{missing[0].name}: {missing[0].why}")
    session = Session()

    def answered(text):
        assert not session.refused
        session.open(imports=["import ssl"])
        session.setup("setup", "import ssl")
        session.answer("answer", text, names=["send_order"])
        session.check("check")
        return session.names["send_order"]

    yield answered
    session.end()
    session.names.pop("send_order", None)


@pytest.mark.parametrize("name", ["by-hand", "left-open"])
def test_a_right_client_passes(sandboxed, name, capsys):
    judge_client(NAME, sandboxed(RIGHT[name]))
    assert capsys.readouterr().out.startswith(f"{NAME}: right.")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["no-dates", "refuses-all", "old-socket", "as-bytes"])
def test_a_wrong_client_is_explained(sandboxed, name):
    text, words = WRONG[name]
    with pytest.raises(CheckFailed) as failed:
        judge_client(NAME, sandboxed(text))
    assert words in " ".join(str(failed.value).split())
