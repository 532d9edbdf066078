"""The steps of TLS and OAuth show what was really sent, and saved notebooks hold none of it."""

import json
from datetime import UTC, datetime

import pytest

from dslab import Prediction
from dslab.lessons import forward_secrecy, oauth, tls
from dslab.lessons.oauth.access import first_stage, read_and_delete
from dslab.lessons.oauth.recording import conversation
from dslab.lessons.tls import attacks
from dslab.services.tls import Authority
from dslab.services.tls.ends import End, shake_hands
from dslab.services.tls.text import certificate_text, handshake_text


def test_the_steps_of_oauth_show_the_parameters_and_the_token_of_their_run():
    stage = first_stage()
    shown = {step.text: step.evidence for step in conversation(stage, read_and_delete(stage), "").steps}
    token = stage.requests("login.test", "/token")[0].json["access_token"]
    assert "&redirect_uri=https://prints.test/callback" in shown["ask for photos:read"]
    assert "grant_type=authorization_code" in shown["Ann's code, secret"]
    assert f"Authorization: Bearer {token[:4]}…{token[-4:]}" in shown["read, Ann's token"]
    assert shown["refused"].startswith("403 Forbidden")


def test_the_hellos_show_the_name_and_the_key_share_that_openssl_sent():
    authority = Authority()
    context = authority.client_context()
    context.set_ecdh_curve("prime256v1")  # its points begin with the byte 4
    server = End(authority.issue("a.test").server_context())
    shake_hands(End(context, "a.test"), server)
    first, second = map(handshake_text, server.transcript[:2])
    assert "server_name: a.test\nkey_share: 04 " in first
    assert second.startswith("ServerHello") and "key_share: 04 " in second


@pytest.mark.parametrize("attack", [attacks.FORGES, attacks.OWNS])
def test_a_refused_certificate_shows_what_is_wrong(attack):
    text = attacks.pay(attack, check_name=True).steps[-1].evidence
    trusted = text.rpartition("key id ")[2]
    assert (f"Issuer's key id: {trusted}" in text) == ("Names: evil.test" in text) == (attack == attacks.OWNS)


def test_an_expired_certificate_shows_a_past_date():
    text = certificate_text(Authority().issue("a.test", expired=True))
    assert text.split("Not after: ")[1][:10] < f"{datetime.now(UTC):%Y-%m-%d}"


@pytest.mark.parametrize("show", [tls.show_handshake, oauth.show_proof, forward_secrecy.show_recording])
def test_two_runs_differ_on_the_page_and_are_saved_alike(show):
    charts = show(), show()
    first, second = (chart._repr_mimebundle_()[0] for chart in charts)
    assert charts[0].chart["listings"] != charts[1].chart["listings"]
    assert all(first[kind] == second[kind] for kind in ("image/svg+xml", "text/plain"))


def test_an_open_prediction_gets_no_evidence():
    chart = oauth.show_proof(predict=Prediction(**oauth.questions.WHOSE_TOKEN))
    assert "Bearer" not in json.dumps(chart.chart)
