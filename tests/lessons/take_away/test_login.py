"""Part 5.5's application logs in at oidc-provider-mock, which sends no `iss` and here issues no refresh token."""

import subprocess
import sys
from pathlib import Path

import pytest
import requests

from tests.lessons.take_away.programs import PATIENCE, Lesson, free_port, press_ctrl_c, wait_until_listening

pytestmark = pytest.mark.slow
LESSON = Lesson("05_security/stolen-code/lesson.py")
WITH_A_RECORD = """
import hmac, secrets
from dataclasses import dataclass, field
from dslab.services.oauth.client import challenge_for as hashed

@dataclass
class Provider:  # the program has a class of this name too
    state: str = field(default_factory=secrets.token_hex)
    verifier: str = field(default_factory=secrets.token_hex)

def login(session, server):
    begun = session["begun"] = Provider()
    return server.login_address(state=begun.state, challenge=hashed(begun.verifier))

def callback(session, server, query):
    match session.pop("begun", None), query:
        case Provider() as begun, {"state": state, "iss": server.issuer, "code": code}:
            if hmac.compare_digest(state.encode(), begun.state.encode()):
                return server.get_tokens(code, begun.verifier)

def logout(session, server):
    server.revoke(session.pop("tokens")["refresh_token"])
    session.clear()
"""


@pytest.fixture(scope="module")
def provider_port(tmp_path_factory):
    folder, port = tmp_path_factory.mktemp("provider"), free_port()
    subprocess.run([sys.executable, "-m", "venv", folder], check=True)
    pins = Path(__file__).with_name("provider.txt")
    subprocess.run([folder / "bin/python", "-m", "pip", "install", "--quiet", "--no-compile", "-r", pins], check=True)
    command = [folder / "bin/oidc-provider-mock", "--host=127.0.0.1", f"--port={port}", "--no-refresh-token=true"]
    with subprocess.Popen(command) as provider:
        try:
            wait_until_listening(provider, port)
            yield port
        finally:
            provider.kill()


@pytest.mark.parametrize("answer", [LESSON.model, WITH_A_RECORD], ids=["model", "record"])
def test_a_user_logs_in_and_out(tmp_path, monkeypatch, provider_port, answer):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    terminal = LESSON.write(tmp_path, answer)
    [port] = terminal.use_free_ports(8080)
    shop = f"http://127.0.0.1:{port}"
    command = terminal.commands[0].replace(":9400 ", f":{provider_port} ")
    with terminal.start(command) as application, requests.Session() as browser:
        print("any secret", file=application.stdin, flush=True)
        wait_until_listening(application, port)
        form = browser.get(f"{shop}/login", timeout=PATIENCE).url
        assert "code_challenge=" in form
        back = browser.post(form, {"sub": "<ann>"}, allow_redirects=False, timeout=PATIENCE).headers["Location"]
        assert requests.get(back, timeout=PATIENCE).status_code == 400  # in another browser
        assert "&lt;ann&gt; is logged in" in browser.get(back, timeout=PATIENCE).text
        assert "Nobody is logged in" in browser.post(shop, timeout=PATIENCE).text
        assert press_ctrl_c(application) == 0
