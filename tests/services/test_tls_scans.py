"""What sslyze and `openssl s_client` find on the reference server. Both are given its address, so they look up none."""

import contextlib
import json
import socketserver
import subprocess
import threading

import pytest

from dslab.commands.components import find
from dslab.services.tls import Authority

AUTHORITY = Authority()
VERSIONS = {"--sslv2": "ssl_2_0", "--sslv3": "ssl_3_0", "--tlsv1": "tls_1_0", "--tlsv1_1": "tls_1_1",
            "--tlsv1_2": "tls_1_2", "--tlsv1_3": "tls_1_3"}
STRONG = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_CCM_SHA256"}


@contextlib.contextmanager
def serving(context):
    def handle(connection, *_):
        connection.settimeout(30)
        with contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True) as secure:
            secure.recv(1024)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle) as server:
        server.socket.listen(64)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()


@pytest.fixture(scope="module")
def address():
    with serving(AUTHORITY.issue("shop.test").server_context()) as found:
        yield found


def run(program, *arguments):
    return subprocess.run([find(program).path, *arguments], input="", capture_output=True, text=True, timeout=120)


def scan(address, trusted):
    """The accepted ciphers of each version that has any, and whether chain and name are valid for each trust store."""
    done = run("sslyze", address, "--sni=shop.test", *VERSIONS, "--certinfo", f"--certinfo_ca_file={trusted}",
               "--json_out=-")
    found = json.loads(done.stdout)["server_scan_results"][0]["scan_result"]
    ciphers = {version: {one["cipher_suite"]["name"] for one in accepted} for version in VERSIONS.values()
               if (accepted := found[f"{version}_cipher_suites"]["result"]["accepted_cipher_suites"])}
    (chain,) = found["certificate_info"]["result"]["certificate_deployments"]
    return ciphers, {one["trust_store"]["path"]: one["was_validation_successful"]
                     for one in chain["path_validation_results"]}


@pytest.mark.needs("sslyze")
def test_sslyze_finds_only_tls_1_3_and_a_chain_to_our_authority(address, tmp_path):
    ciphers, valid = scan(address, trusted := AUTHORITY.save(tmp_path / "authority.pem"))
    assert list(ciphers) == ["tls_1_3"]
    assert ciphers["tls_1_3"] <= STRONG
    assert [store for store in valid if valid[store]] == [str(trusted)]


@pytest.mark.landing
@pytest.mark.needs("openssl")
@pytest.mark.parametrize(("name", "authority", "version", "refusal"), [
    ("shop.test", AUTHORITY, "-tls1_3", ""),
    ("other.test", AUTHORITY, "-tls1_3", "verify error:num=62"),
    ("shop.test", Authority(), "-tls1_3", "verify error:num=20"),
    *(("shop.test", AUTHORITY, old, "alert number 70") for old in ("-tls1", "-tls1_1", "-tls1_2")),
])
def test_s_client_needs_the_name_the_authority_and_tls_1_3(address, tmp_path, name, authority, version, refusal):
    done = run("openssl", "s_client", "-connect", address, "-brief", version, "-cipher", "ALL:@SECLEVEL=0",
               "-CAfile", authority.save(tmp_path / "authority.pem"), "-x509_strict", "-verify_return_error",
               "-verify_hostname", name)
    assert (refusal or "Verified peername: shop.test") in done.stderr
    assert bool(done.returncode) == bool(refusal)
