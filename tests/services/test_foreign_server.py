"""The print shop logs in at a server that others wrote: npm's oidc-provider, with its own pages and RS256."""

import json
import os
import secrets
import subprocess
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

import pytest

from dslab.commands.components import find
from dslab.commands.test import install_packages
from dslab.services.oauth.logins import Logins
from dslab.services.web import Web, wsgi
from dslab.services.web.browser import close_browsers, real_browser
from dslab.services.web.messages import Reply

pytestmark = pytest.mark.needs("node", "npm")
SCRIPT = Path(__file__).parents[1] / "js" / "oidc-provider.js"
ISSUER = "https://foreign.test"
SERVER = {"issuer": ISSUER, "client_id": "prints", "secret": secrets.token_urlsafe(), "scope": "openid",
          "redirect_uri": "https://prints.test/callback"}


@pytest.fixture(scope="module")
def provider():
    """The provider as a site of the small web."""

    def send(request):
        headers = request.headers | {"host": "foreign.test", "x-forwarded-proto": "https"}
        with closing(HTTPConnection("127.0.0.1", port, timeout=60)) as connection:
            connection.request(request.method, request.url.removeprefix(ISSUER), request.body, headers)
            reply = connection.getresponse()
            return Reply(reply.status, reply.getheaders(), reply.read())

    if not (SCRIPT.parent / "node_modules" / "oidc-provider").is_dir() and (reason := install_packages()):
        (pytest.fail if os.environ.get("DSLAB_TEST_ALL") else pytest.skip)(reason)
    command = [find("node").path, SCRIPT, json.dumps(SERVER)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        try:
            port = next(int(line) for line in node.stdout if line.strip().isdigit())
            yield wsgi.forwarding(send)
        finally:
            node.kill()  # leaving the block would wait for a stuck process for ever
    close_browsers()


@pytest.mark.landing
@pytest.mark.parametrize("kind", ["http", pytest.param("browser", marks=pytest.mark.needs("browser"))])
def test_login_and_logout(provider, kind, monkeypatch):
    web = Web({"foreign.test": provider, "prints.test": Logins().shop([SERVER])})
    if kind == "http":
        monkeypatch.setenv("DSLAB_BROWSER", "none")
    with real_browser() as browser:
        ann = web.visitor("Ann") if kind == "http" else browser.visitor(web, "Ann")
        ann.open("https://prints.test/login")
        ann.fill("login", "Ann")
        ann.fill("password", "any")
        ann.click("Sign-in")
        ann.click("Continue")
        assert "You are logged in as Ann at foreign.test." in ann.text
        (tokens,) = [one.json for one in web.exchanges if one.path == "/token"]
        form = {"grant_type": "refresh_token", "refresh_token": tokens["refresh_token"]}
        shop, password = web.session("shop"), ("prints", SERVER["secret"])
        assert shop.post(f"{ISSUER}/token", form, auth=password).json()["refresh_token"] == form["refresh_token"]
        ann.click("Log out")
        assert "You are not logged in." in ann.text
        assert shop.post(f"{ISSUER}/token", form, auth=password).json()["error"] == "invalid_grant"


def test_the_provider_refuses_the_shop_without_pkce(provider):
    ann = Web({"foreign.test": provider, "prints.test": Logins(pkce=False).shop([SERVER])}).visitor("Ann")
    ann.open("https://prints.test/login")
    assert "error=invalid_request" in ann.address and "The login was refused." in ann.text
