"""The numbers and runs in the notes of part 5.1, on real TLS."""

import ssl

import pytest
from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ed25519, x25519

from dslab.lessons.tls import attacks, show_unchecked
from dslab.services.tls import Authority, Identity
from dslab.services.tls.ends import End, shake_hands
from tests.notes.test_notes import PARTS

CELLS = {cell.name: cell.text for cell in PARTS["5.1"]}


def printed(text, capsys):
    exec(CELLS["tls-setup"] + "\n" + text, {})
    out, errors = capsys.readouterr()
    assert not errors
    return out.splitlines()


def refusal(authority, server):
    client = End(authority.client_context(), "shop.test")
    shake_hands(client, End(server))
    return client.error and client.error.verify_code


def test_the_tiny_signature():
    assert (pow(5, 7, 33), pow(14, 3, 33)) == (14, 5)
    assert all(pow(digest, 7 * 3, 33) == digest for digest in range(33))


def test_the_rows_of_the_lessons_charts():
    assert not show_unchecked().data.chips[0][1] and attacks.pay(attacks.FORGES, True).chips[0][1]
    assert not attacks.pay(attacks.OWNS, False).chips[0][1] and attacks.pay(attacks.OWNS, True).chips[0][1]


@pytest.mark.slow
@pytest.mark.parametrize(("without", "works"), [("R6", ["an expired certificate"]), ("M1", ["its own certificate"]),
                                                ("M2", ["the shop's key"]), (None, [])])
def test_the_rows_of_the_cell(without, works, capsys):
    _, *lines = printed(CELLS["tls-without"].replace("in without", f"in [{without!r}]"), capsys)
    assert [line for line in lines if not line.endswith("nothing.")] == [
        f"With {what}, the attacker reads card 4929 3100." for what in works]


def test_requests_refuses_each_impostor_unless_it_is_told_not_to(capsys):
    assert printed(CELLS["tls-at-work"], capsys) == [
        "true shop: paid", "forged: refused", "another name: refused", "expired: refused"]
    careless = CELLS["tls-at-work"].replace("timeout=10", "timeout=10, verify=False")
    with pytest.warns(Warning, match="Unverified"):
        assert [line.split(": ")[1] for line in printed(careless, capsys)] == ["paid"] * 4


def test_problem_1():
    authority = Authority("R")
    assert refusal(authority, Authority("R").issue("shop.test").server_context())
    assert refusal(authority, authority.issue("shop.test.evil.test").server_context()) == 62  # another name
    with pytest.raises(ssl.SSLError):  # OpenSSL does not even try to sign with another key
        Identity(authority.issue("evil.test").key, authority.issue("shop.test").certificate).server_context()


def test_problem_3_a_built_in_key_replaces_the_three_checks():
    authority = Authority()
    shop = authority.issue("another.test", expired=True)

    def app_accepts(identity):
        settings = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        settings.check_hostname, settings.verify_mode = False, ssl.CERT_NONE
        app = End(settings, "shop.test")
        shake_hands(app, End(identity.server_context()))
        return x509.load_der_x509_certificate(app._tls.getpeercert(True)).public_key() == shop.key.public_key()

    assert app_accepts(shop)  # whoever has that key, also after the dates
    assert not app_accepts(authority.issue("shop.test"))  # a false certificate, or the shop's own with a new key


def test_problem_2_only_the_mark_is_missing(tmp_path):
    authority = Authority()
    evil, own = authority.issue("evil.test"), Authority().issue("shop.test")
    model = own.certificate
    forged = x509.CertificateBuilder(
        evil.certificate.subject, model.subject, model.public_key(), 1, model.not_valid_before_utc,
        model.not_valid_after_utc,
    ).add_extension(x509.SubjectAlternativeName([x509.DNSName("shop.test")]), False).add_extension(
        x509.AuthorityKeyIdentifier.from_issuer_public_key(evil.key.public_key()), False,
    ).sign(evil.key, hashes.SHA256())
    forged.verify_directly_issued_by(evil.certificate)
    evil.certificate.verify_directly_issued_by(authority.certificate)
    file = tmp_path / "chain.pem"
    middle = evil.certificate.public_bytes(serialization.Encoding.PEM)
    file.write_bytes(Identity(own.key, forged).pem().encode() + middle)
    server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server.load_cert_chain(file)
    assert refusal(authority, server) in (24, 32, 79)  # OpenSSL's codes for a signer that is no authority


@pytest.mark.parametrize(("signs_shares", "replaces", "outcome"), [
    (False, True, "read"), (True, True, "refused"), (True, False, "secret")])
def test_problem_4_a_signed_number_can_be_passed_on(signs_shares, replaces, outcome):
    certified = ed25519.Ed25519PrivateKey.generate()
    terminal, bank, attacker = (x25519.X25519PrivateKey.generate() for _ in range(3))
    at_terminal, at_bank = ((terminal, attacker), (attacker, bank)) if replaces else ((terminal, bank),) * 2

    def signed(ends):
        return b"the number" + b"".join(end.public_key().public_bytes_raw() for end in ends if signs_shares)

    try:
        certified.public_key().verify(certified.sign(signed(at_bank)), signed(at_terminal))
    except InvalidSignature:
        assert outcome == "refused"
    else:
        key = terminal.exchange(at_terminal[1].public_key())
        assert outcome == ("read" if key == attacker.exchange(terminal.public_key()) else "secret")
