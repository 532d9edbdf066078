"""The numbers and runs in the notes of part 5.2, on real TLS."""

import hashlib
import secrets
import ssl

import pytest
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from cryptography.hazmat.primitives.hashes import SHA256

from dslab.lessons import forward_secrecy as recordings
from dslab.lessons.forward_secrecy.line import ECDHE, MODERN, PAYMENT, RSA
from dslab.services.tls.records import HANDSHAKE
from tests.notes.test_notes import PARTS

CELLS = {cell.name: cell.text for cell in PARTS["5.2"]}
SAFE = "The customer pays, and the stolen key decrypts nothing."


def printed(text, capsys):
    exec(CELLS["recording-setup"] + "\n" + text, {})
    return capsys.readouterr().out.splitlines()


@pytest.mark.parametrize(("p", "g", "numbers", "shares", "secret"), [
    (29, 2, (5, 12), (3, 7), 16),   # the example
    (23, 5, (6, 9), (8, 11), 9), (23, 5, (6, 3), (8, 10), 6), (23, 5, (3, 9), (10, 11), 20),    # problem 1
])
def test_the_small_exchanges(p, g, numbers, shares, secret):
    assert tuple(g ** number % p for number in numbers) == shares
    assert shares[1] ** numbers[0] % p == shares[0] ** numbers[1] % p == secret


@pytest.mark.parametrize("connection", [RSA, ECDHE])
def test_the_row_of_the_lessons_chart(connection):
    assert bool(recordings.record_payment(connection).lines(recordings.steal_key())) == (connection == RSA)


@pytest.mark.parametrize(("dropped", "read"), [(True, f'reads "{PAYMENT}"'), (False, "cannot read anything")])
def test_the_rows_of_the_cell(dropped, read, capsys):
    assert printed(CELLS["recording-without"].replace("True", str(dropped)), capsys) == [
        f"{row}: The attacker {read}." for row in ("M1", "R6")]


def test_problem_2_a_kept_number_opens_its_thirty_days():
    def key(number, share, nonces):
        return hashlib.sha256(number.exchange(share) + nonces).digest()

    numbers = [X25519PrivateKey.generate() for _ in range(3)]
    kept = {day: numbers[(day - 1) // 30] for day in range(1, 91)}
    keys, opened = set(), []
    for day, number in kept.items():
        browser, nonces = X25519PrivateKey.generate(), secrets.token_bytes()
        keys.add(used := key(browser, number.public_key(), nonces))
        opened += [day] * (key(kept[50], browser.public_key(), nonces) == used)
    assert len(keys) == 90 and opened == list(range(31, 61))


def test_problem_4_the_stolen_key_opens_only_the_second_design():
    stolen, secret, nonce = recordings.steal_key().key, secrets.token_bytes(), secrets.token_bytes()
    erased, pad = rsa.generate_private_key(65537, 2048), padding.OAEP(padding.MGF1(SHA256()), SHA256(), None)
    recorded = erased.public_key().encrypt(secret, pad)
    assert erased.decrypt(recorded, pad) == secret
    with pytest.raises(ValueError):
        stolen.decrypt(recorded, pad)

    def number(long_term):
        return X25519PrivateKey.from_private_bytes(
            hashlib.sha256(long_term.private_numbers().d.to_bytes(256) + nonce).digest())

    client = X25519PrivateKey.generate()
    secret = client.exchange(number(stolen).public_key())
    assert [number(key).exchange(client.public_key()) == secret for key in (stolen, erased)] == [True, False]


def test_our_shop_sends_a_ticket_in_tls_1_2():
    assert any(one.kind == HANDSHAKE and not one.from_client and one.body[0] == 4     # NewSessionTicket
               for one in recordings.record_payment(ECDHE).records)


def test_the_defaults_of_ssl(capsys):
    assert printed(CELLS["recording-at-work"], capsys)[:2] == [f"{MODERN}: {SAFE}", f"{ECDHE}: {SAFE}"]


@pytest.mark.parametrize(("suites", "ending"),
                         [("ECDHE", "rejects the customer."), ("HIGH", "decrypts the recording.")])
def test_both_kinds_of_defaults_are_told_apart(suites, ending):
    server = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    server.set_ciphers(suites)
    assert recordings.pay_and_steal(server, RSA).endswith(ending)
