"""At each of several small providers on loopback, part 5.5's application logs Ann in or says why it cannot."""

import base64
import json
import threading
import time
from contextlib import contextmanager
from dataclasses import dataclass, field
from urllib.parse import unquote_plus, urlencode

import flask
import pytest
import requests
from joserfc import jwk, jwt
from werkzeug.serving import make_server

from tests.lessons.take_away.programs import PATIENCE, Lesson, free_port, wait_until_listening

pytestmark = pytest.mark.slow
KEY_TYPES = {"RS256": ("RSA", 2048), "ES384": ("EC", "P-384"), "Ed25519": ("OKP", "Ed25519"), "HS256": ("oct", 256)}


@dataclass
class Provider:
    """A provider that follows the standards, except where a test sets a field."""

    algorithm: str = "RS256"
    method: str = "client_secret_basic"
    secret: str = "s3cret"
    audience: str | list[str] = "prints"
    advertised: dict = field(default_factory=dict)  # replaces entries of the metadata
    replies: dict = field(default_factory=dict)  # replaces the whole reply at a path
    callback: dict = field(default_factory=lambda: {"code": "c"})
    tokens: dict = field(default_factory=lambda: {"refresh_token": "rt"})
    revoked: list[str] = field(default_factory=list)

    @contextmanager
    def running(self):
        self.key = jwk.generate_key(*KEY_TYPES.get(self.algorithm, ("EC", "P-256")), parameters={"kid": "k"})
        app = flask.Flask("provider")
        app.add_url_rule("/<path:path>", view_func=self.answer, methods=["GET", "POST"])
        server = make_server("127.0.0.1", 0, app)
        self.issuer = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()

    def answer(self, path):
        name, request = path.rpartition("/")[2], flask.request
        if name in self.replies:
            return self.replies[name]
        if name == "openid-configuration":
            return self.metadata() | self.advertised
        if name == "authorize":
            query = urlencode(self.callback | {"state": request.args["state"]})
            return flask.redirect(f"{request.args['redirect_uri']}?{query}")
        if name == "keys":
            return {"keys": [self.key.as_dict(private=self.algorithm == "HS256")]}
        if self.given_secret() != self.secret:
            return {"error": "invalid_client", "error_description": "Client authentication failed"}, 401
        if name == "revoke":
            self.revoked.append(request.form["token"])
            return ""
        return {"access_token": "at", "token_type": "Bearer", "id_token": self.id_token()} | self.tokens

    def metadata(self):
        return {
            "issuer": self.issuer,
            "authorization_endpoint": f"{self.issuer}/authorize",
            "token_endpoint": f"{self.issuer}/token",
            "revocation_endpoint": f"{self.issuer}/revoke",
            "jwks_uri": f"{self.issuer}/keys",
            "token_endpoint_auth_methods_supported": [self.method],
            "id_token_signing_alg_values_supported": sorted({self.algorithm, "RS256"}),
        }

    def given_secret(self):
        if self.method != "client_secret_basic":
            return flask.request.form.get("client_secret", "")
        credentials = flask.request.authorization
        return credentials and unquote_plus(credentials.password)  # RFC 6749, section 2.3.1

    def id_token(self):
        header, now = {"alg": self.algorithm, "kid": "k"}, int(time.time())
        claims = {"iss": self.issuer, "sub": "ann", "aud": self.audience, "exp": now + 3000, "iat": now}
        if self.algorithm == "none":
            parts = [base64.urlsafe_b64encode(json.dumps(part).encode()).rstrip(b"=") for part in (header, claims)]
            return b".".join([*parts, b""]).decode()
        return jwt.encode(header, claims, self.key, algorithms=[self.algorithm])


@pytest.fixture(scope="module")
def terminal(tmp_path_factory):
    return Lesson("05_security/stolen-code/lesson.py").write(tmp_path_factory.mktemp("login"))


@contextmanager
def started(terminal, provider, secret):
    """Yields the application's process and its port."""
    port = free_port()
    with provider.running():
        command = terminal.commands[0].replace("http://127.0.0.1:9400", provider.issuer)
        with terminal.start(command.replace("--port 8080", f"--port {port} 2>&1")) as application:
            print(secret, file=application.stdin, flush=True)
            yield application, port


def log_in_and_out(terminal, provider, secret=None):
    """Returns the replies to the login and to the logout, after which nobody may be logged in."""
    secret = provider.secret if secret is None else secret
    with started(terminal, provider, secret) as (application, port), requests.Session() as browser:
        browser.trust_env, shop = False, f"http://127.0.0.1:{port}"
        wait_until_listening(application, port)
        replies = browser.get(f"{shop}/login", timeout=PATIENCE), browser.post(shop, timeout=PATIENCE)
        assert "Nobody is logged in" in browser.get(shop, timeout=PATIENCE).text
        application.kill()
        assert "Traceback" not in application.stdout.read()
    return replies


@pytest.fixture(autouse=True)
def without_a_proxy(terminal):
    terminal.environment["no_proxy"] = "127.0.0.1"


@pytest.mark.parametrize(
    "settings",
    [
        {},
        {"audience": ["prints"]},
        {"secret": "ab+cd/ef="},
        {"method": "client_secret_post"},
        {"method": "none", "secret": ""},
        {"algorithm": "ES384"},
        {"algorithm": "Ed25519"},
        {"tokens": {}},
    ],
    ids=str,
)
def test_ann_logs_in_and_her_refresh_token_is_revoked(terminal, settings):
    provider = Provider(**settings)
    assert "ann is logged in" in log_in_and_out(terminal, provider)[0].text
    assert provider.revoked == list(provider.tokens.values())


@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ({"secret": "another"}, "invalid_client: Client authentication failed"),
        ({"callback": {"error": "access_denied", "error_description": "<b>no"}}, "access_denied: <b>no"),
        ({"replies": {"token": ("Try again later", 503)}}, "503"),
        ({"replies": {"token": {"access_token": "at"}}}, "the reply has no 'id_token'"),
        ({"replies": {"keys": ("", 500)}}, "500"),
        ({"audience": "another shop"}, "aud"),
        ({"algorithm": "none"}, "cannot be verified"),
        ({"algorithm": "HS256"}, "'HS256' is not allowed"),
        ({"algorithm": "ES384", "advertised": {"id_token_signing_alg_values_supported": ["RS256"]}}, "not allowed"),
    ],
    ids=str,
)
def test_a_failed_login_shows_its_reason_as_text(terminal, settings, reason):
    page, _ = log_in_and_out(terminal, Provider(**settings), "s3cret")
    assert (page.status_code, page.headers["Content-Type"]) == (400, "text/plain; charset=utf-8")
    assert reason in page.text


def test_ann_is_logged_out_although_the_revocation_fails(terminal):
    _, page = log_in_and_out(terminal, Provider(replies={"revoke": ("", 503)}))
    assert "did not revoke your token (503" in page.text


@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ({"replies": {"openid-configuration": ({"error": "no such realm"}, 404)}}, "correct the address"),
        ({"replies": {"openid-configuration": ["other JSON"]}}, "Correct the address"),
        ({"method": "private_key_jwt"}, "offers only private_key_jwt"),
        ({"advertised": {"id_token_signing_alg_values_supported": ["none", "HS256"]}}, "offers only none, HS256"),
    ],
    ids=str,
)
def test_an_unusable_provider_ends_the_program_with_a_sentence(terminal, settings, reason):
    with started(terminal, Provider(**settings), "s3cret") as (application, _):
        assert application.wait(PATIENCE) == 1
        printed = application.stdout.read()
    assert reason in printed
    assert "Traceback" not in printed
