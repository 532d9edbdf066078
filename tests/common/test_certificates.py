"""The certificate authority, judged by OpenSSL's strict verification and by the verifier of `cryptography`."""

import contextlib
import json
import re
import ssl
import subprocess
import sys
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.x509.verification import PolicyBuilder, Store

from dslab.common.certificates import Authority
from dslab.sim import DslabError

AUTHORITY = Authority()
ROOT = Path(__file__).parents[2]
KEY_FILES = {".pem", ".key", ".crt", ".cer", ".der", ".p12", ".pfx", ".jks", ".jwk"}
KEY_TEXTS = [
    re.compile(rb"-----BEGIN [A-Z0-9 ]*(?:KEY|CERTIFICATE)-----.{0,120}?[A-Za-z0-9+/]{40}", re.DOTALL),
    re.compile(rb'"[dk]\\?": ?\\?"[\w-]{40}'),  # the secret of a JSON Web Key
]


def shake_hands(client_context, server_context, name="shop.test"):
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    ends = client_context.wrap_bio(down, up, server_hostname=name), server_context.wrap_bio(up, down, server_side=True)
    for end in ends * 3:
        with contextlib.suppress(ssl.SSLWantReadError):
            end.do_handshake()
    return ends


@pytest.mark.parametrize("key", ["ec", "rsa"])
def test_a_certificate_is_good_for_each_of_its_names(key):
    shop = AUTHORITY.issue("shop.test", "n1", "127.0.0.1", key=key)
    assert shop.names == ("shop.test", "n1", "127.0.0.1")
    client, server = AUTHORITY.client_context(), shop.server_context()
    assert client.verify_flags & ssl.VERIFY_X509_STRICT
    assert len(client.get_ca_certs()) == 1
    assert {end.version() for name in shop.names for end in shake_hands(client, server, name)} == {"TLSv1.3"}
    verifier = PolicyBuilder().store(Store([AUTHORITY.certificate])).build_server_verifier(x509.DNSName("shop.test"))
    assert verifier.verify(shop.certificate, []) == [shop.certificate, AUTHORITY.certificate]


@pytest.mark.parametrize(("identity", "code"), [
    (AUTHORITY.issue("other.test"), 62), (AUTHORITY.issue("shop.test", expired=True), 10),
    (Authority().issue("shop.test"), 20), (AUTHORITY.issue("shop.test", use="client"), 26),
])
def test_a_wrong_certificate_is_refused_for_its_own_fault(identity, code):
    with pytest.raises(ssl.SSLCertVerificationError) as refused:
        shake_hands(AUTHORITY.client_context(), identity.server_context())
    assert refused.value.verify_code == code


def test_a_server_can_demand_a_certificate():
    server = AUTHORITY.issue("shop.test", use="both").server_context(clients=AUTHORITY)
    for use in ("client", "both"):
        _, end = shake_hands(AUTHORITY.client_context(AUTHORITY.issue("alice", use=use)), server)
        assert end.getpeercert()["subjectAltName"] == (("DNS", "alice"),)
    for wrong in (None, AUTHORITY.issue("alice"), Authority().issue("alice", use="client")):
        with pytest.raises(ssl.SSLError):
            shake_hands(AUTHORITY.client_context(wrong), server)


def test_a_key_file_is_private_and_needs_its_password(tmp_path):
    file = AUTHORITY.save(tmp_path / "store.pem")
    assert "KEY-" not in file.read_text()
    AUTHORITY.issue("shop.test").save(file, "password")
    assert sys.platform == "win32" or file.stat().st_mode & 0o077 == 0
    ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(file, password="password")
    with pytest.raises(ssl.SSLError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(file, password="guess")


@pytest.mark.parametrize("wrong", [{"name": 1}, {"name": "my shop"}, {"name": ""}, {"use": "mail"}, {"key": "dsa"}])
def test_a_wrong_argument_is_named(wrong):
    with pytest.raises(DslabError, match=f"not {next(iter(wrong.values()))!r}"):
        AUTHORITY.issue(**{"name": "shop.test"} | wrong)


def holds_a_key(data):
    return any(pattern.search(data) for pattern in KEY_TEXTS)


@pytest.mark.needs("git")
def test_no_key_or_certificate_is_in_the_repository():
    if not (ROOT / ".git").exists():
        pytest.skip("not a git clone")
    names = subprocess.check_output(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"], cwd=ROOT)
    files = [ROOT / name for name in names.decode().split("\0") if (ROOT / name).is_file()]
    assert files
    assert [file for file in files if file.suffix in KEY_FILES or holds_a_key(file.read_bytes())] == []


def test_a_key_is_recognised_also_in_the_output_of_a_notebook():
    shop = AUTHORITY.issue("shop.test")
    for text in (AUTHORITY.pem, shop.pem()[:150], shop.pem("password")[:150], json.dumps({"d": "A" * 43})):
        assert holds_a_key(text.encode())
        assert holds_a_key(json.dumps(text.splitlines(keepends=True), indent=6).encode())
