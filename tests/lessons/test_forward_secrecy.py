"""Recorded TLS: what the shop's key opens, what a replay does, and which settings pass. `ssl` is the oracle."""

from __future__ import annotations

import ssl
import sys
from pathlib import Path

import pytest

from tests.fixtures import forward_secrecy_questions

sys.path.insert(0, str(Path(__file__).parent))

from all_tls_settings import ANSWERS, defined, verdict

from dslab import DslabError
from dslab.lessons import forward_secrecy as recordings
from dslab.lessons.forward_secrecy.line import (
    CUSTOMERS,
    ECDHE,
    PAYMENT,
    RSA,
    certificates,
    connected,
    customer,
    own_shop,
    pay,
)
from dslab.lessons.forward_secrecy.payment import COPIES
from dslab.lessons.forward_secrecy.settings import survey
from dslab.services.student.old_shop import OLD_VERSIONS
from dslab.services.tls.decrypt import decrypt, master_secret, plain_text
from dslab.services.tls.records import (
    ALERT,
    EXTENDED_MASTER_SECRET,
    SERVER_HELLO,
    client_hello,
    open_handshake,
    server_hello,
)
from dslab.sim.knowledge import knowledge

SAID = [(True, f"{PAYMENT}\n".encode()), (False, b"paid\n")]
NO_EXTENDED_MASTER_SECRET = 1  # an option of OpenSSL 3 that Python has no name for


def logged(kind, folder, options=0):
    """The records of a payment, and the master secret from the key log of `ssl`."""
    context = customer(kind)
    context.keylog_filename = folder / "keys"
    context.options |= options
    with connected(own_shop()) as line:
        assert pay(line, context)
    return line.records, bytes.fromhex((folder / "keys").read_text().partition("CLIENT_RANDOM")[2].split()[1])


@pytest.mark.parametrize("extended", [True, False] if ssl.OPENSSL_VERSION_INFO >= (3,) else [True])
def test_the_key_gives_the_secret_that_ssl_logged(extended, tmp_path):
    records, secret = logged(RSA, tmp_path, 0 if extended else NO_EXTENDED_MASTER_SECRET)
    assert (EXTENDED_MASTER_SECRET in server_hello(open_handshake(records)[SERVER_HELLO]).extensions) == extended
    assert master_secret(records, recordings.steal_key().key) == secret
    assert decrypt(records, recordings.steal_key().key) == SAID
    assert plain_text([*records, records[-2]], secret) == SAID


def test_with_ecdhe_only_the_secret_is_missing(tmp_path):
    records, secret = logged(ECDHE, tmp_path)
    assert plain_text(records, secret) == SAID
    assert decrypt(records, recordings.steal_key().key) == []


def test_other_keys_open_nothing():
    recording = recordings.record_payment(RSA)
    assert not any(b"4929 3100" in record.raw for record in recording.records)
    for kind in ("rsa", "ec"):
        assert "does not decrypt" in recording.open_with(certificates()[0].issue("shop.test", key=kind))
    with pytest.raises(DslabError, match="steal_key"):
        recording.open_with("key")
    with pytest.raises(DslabError, match="choose from"):
        recordings.record_payment("RSA")


@pytest.mark.parametrize("stolen", [False, True])
@pytest.mark.parametrize("connection", CUSTOMERS)
def test_the_table_agrees_with_the_real_decryption(connection, stolen):
    chart = recordings.show_recording()
    chart.set(connection=connection, stolen=stolen)
    opened = stolen and connection == RSA
    assert chart.data.chips[0][1] != opened
    readers = knowledge(chart.data)[-1].readers["card number"]
    assert readers == {"browser", "shop.test", *["attacker"] * opened}


@pytest.mark.slow
@pytest.mark.parametrize("remembers", [False, True])
@pytest.mark.parametrize("drops", [False, True])
@pytest.mark.parametrize("copies", COPIES)
def test_a_replay_is_refused_and_a_retry_is_not(copies, drops, remembers):
    chart = recordings.show_payment()
    assert len(chart.data.steps) == forward_secrecy_questions.TWICE["reveal"]
    chart.set(copies=copies, drops=drops, remembers=remembers)
    texts = [step.text for step in chart.data.steps]
    assert texts.count("rejects the copy") == (copies != "nothing")
    assert texts.count("charges 10") == 1 + (drops and not remembers)
    assert texts.count("knows order 7") == (drops and remembers)


@pytest.mark.slow
def test_the_copy_of_the_prediction_does_no_harm():
    run, question = recordings.show_payment(drops=False).data, recordings.questions.COPIED
    outcome = run.steps[question["reveal"] - 1]
    assert (outcome.text, outcome.headline) == ("rejects the copy", "The shop has charged Ann once")
    assert question["right"] == "counted"


@pytest.mark.parametrize("name", OLD_VERSIONS)
def test_an_old_hello_is_refused_for_its_version(name):
    with connected(own_shop()) as line:
        line.send(client_hello(OLD_VERSIONS[name], [0x002F]))
        reply = line.receive()
    assert reply.kind == ALERT and reply.body[1] in ((40, 70) if name == "SSL 3" else (70,))  # SSL 3 has no alert 70


def test_the_old_shop_really_answers_old_hellos():
    found = survey(recordings.old_settings, one_by_one=True)
    assert found.answered == found.allowed == ["TLS 1.0", "TLS 1.1"]
    assert found.payments == {RSA: [f"browser: {PAYMENT}", "shop.test: paid"], ECDHE: []}
    assert set(found.weak) == {"AES128-GCM-SHA256", "AES128-SHA"}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["all-ecdhe", "switches", "level", "nobody", "no-encryption", "misspelt", "none"])
def test_verdicts(name):
    text, phrase = ANSWERS[name]
    assert phrase in verdict(defined(text))


def test_trying_out_a_stub_does_not_raise(capsys):
    recordings.try_out(defined(ANSWERS["stub"][0]))
    assert "exercise" in capsys.readouterr().out
