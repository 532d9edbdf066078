"""What the RFCs demand of a client, tried on the print shop and judged by the recording of its requests."""

import base64
import re
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
from authlib.oauth2.rfc7636 import create_s256_code_challenge

from dslab.common.certificates import Authority
from dslab.services.oauth.logins import Logins
from dslab.services.web import VisitError, Web

from .flow import API, CALLBACK, ISSUER, PRINTS, USERS, Flow, given

SHOP, SECOND = "https://prints.test", "https://other.test"
SETTINGS = {"issuer": ISSUER, "client_id": "prints", "secret": PRINTS[1], "redirect_uri": CALLBACK, "photos": API}


class Scene(Flow):
    def __init__(self, **settings):
        super().__init__()
        shop = Logins().shop([SETTINGS | settings, SETTINGS | {"issuer": SECOND}])
        self.web = Web({"login.test": self.server, "photos.test": self.api, "prints.test": shop})
        self.alice = self.web.visitor("Alice")

    def begin(self, visitor=None, extra=""):
        """The parameters for the callback, which the shop has not seen yet."""
        visitor = visitor or self.alice
        visitor.open(f"{SHOP}/login?server=login.test{extra}")
        if "Log in" in visitor.controls:
            visitor.fill("username", "alice")
            visitor.fill("password", USERS["alice"])
            visitor.click("Log in")
        visitor.click("Allow", stop_at=CALLBACK)
        return dict(parse_qsl(urlsplit(visitor.address).query))

    def finish(self, parameters, **changes):
        """Whether this callback logs Alice in."""
        self.alice.open(f"{CALLBACK}?{urlencode(given(parameters | changes), doseq=True)}")
        return "logged in as alice" in self.alice.text

    def sent(self, path):
        return [exchange for exchange in self.web.exchanges if exchange.path == path]

    def change_tokens(self, **fields):
        generate = self.server.generate_token
        self.server.generate_token = lambda **arguments: generate(**arguments) | fields


@pytest.fixture
def scene():
    return Scene()


@pytest.mark.parametrize("public", [False, True])
def test_the_shop_sends_what_is_required(public):
    scene = Scene(client_id="public", secret=None) if public else Scene()
    for name in ("authorization_endpoint", "token_endpoint"):
        scene.server.metadata[name] += "?tenant=7"
    back = scene.begin()
    assert scene.finish(back)
    (token,) = scene.sent("/token")
    verifier = token.form["code_verifier"]
    assert scene.sent("/authorize")[0].query == {
        "tenant": "7",
        "response_type": "code",
        "client_id": "public" if public else "prints",
        "redirect_uri": CALLBACK,
        "scope": "openid photos:read",
        "state": back["state"],
        "code_challenge": create_s256_code_challenge(verifier),
        "code_challenge_method": "S256",
    }
    assert (token.method, token.query, "authorization" in token.headers) == ("POST", {"tenant": "7"}, not public)
    assert token.form == given(
        {
            "grant_type": "authorization_code",
            "code": back["code"],
            "redirect_uri": CALLBACK,
            "code_verifier": verifier,
            "client_id": "public" if public else None,
        }
    )
    assert [one.method for one in scene.sent("/.well-known/openid-configuration")] == ["GET"]


def test_the_shop_ignores_what_it_does_not_know(scene):
    scene.change_tokens(colour="red", token_type="bEARER")
    assert scene.finish(scene.begin(), colour="red")


def test_the_shop_uses_only_bearer_tokens(scene):
    scene.change_tokens(token_type="mac")
    assert not scene.finish(scene.begin()) and not scene.sent("/photos")


def test_the_shop_uses_each_code_state_and_verifier_once(scene):
    for _ in range(2):
        back = scene.begin()
        assert scene.finish(back) and not scene.finish(back)
    first, second = (one.form["code_verifier"] for one in scene.sent("/token"))
    fresh = {first, second, *(one.query["state"] for one in scene.sent("/callback"))}
    assert len(fresh) == 4 and min(map(len, fresh)) >= 43


def test_the_shop_refuses_the_callback_of_another_browser(scene):
    foreign = scene.begin(scene.web.visitor("Mallory"))
    assert not scene.finish(foreign)
    own = scene.begin()
    assert not scene.finish(foreign) and not scene.finish(foreign, state=None) and not scene.sent("/token")
    assert not scene.finish(foreign, state=own["state"])
    assert [one.json["error"] for one in scene.sent("/token")] == ["invalid_grant"]


def test_the_shop_compares_the_issuer(scene):
    for issuer in [None, SECOND, ISSUER + "/", ISSUER.upper(), ISSUER + ":443", [ISSUER, SECOND], [SECOND, ISSUER]]:
        assert not scene.finish(scene.begin(), iss=issuer) and not scene.sent("/token"), issuer
    assert not scene.finish(scene.begin(), code=None, iss=SECOND, error="access_denied")
    assert "login.test" not in scene.alice.text and "denied" not in scene.alice.text


def test_the_shop_keeps_the_issuer_for_each_browser(scene):
    scene.web.sites["other.test"] = Flow(SECOND).server
    back = scene.begin()
    scene.web.visitor("Bob").open(SHOP + "/login?server=other.test")
    assert scene.finish(back)
    assert [one.receiver for one in scene.sent("/token")] == ["login.test"]


def test_the_shop_takes_each_issuer_once():
    with pytest.raises(ValueError, match="issuer"):
        Logins().shop([SETTINGS, SETTINGS | {"client_id": "other"}])


@pytest.mark.parametrize(
    "changes",
    [
        {"issuer": SECOND},
        {"issuer": ISSUER + "/"},
        {"issuer": ISSUER.upper()},
        {"issuer": "https://ｌogin.test"},
        {"code_challenge_methods_supported": ["plain"]},
        {"authorization_endpoint": "http://login.test/authorize"},
    ],
)
def test_the_shop_refuses_wrong_metadata(scene, changes):
    scene.server.metadata.update(changes)
    scene.alice.open(SHOP + "/login?server=login.test")
    assert scene.alice.status == 502 and not scene.sent("/authorize")


def test_the_shop_speaks_only_https(scene):
    scene.server.metadata["token_endpoint"] = "http://login.test/token"
    assert not scene.finish(scene.begin()) and scene.alice.status == 502
    with pytest.raises(VisitError):
        scene.alice.open("http://prints.test/callback")


@pytest.mark.slow
@pytest.mark.parametrize("flaw", [None, "authority", "name", "expired"])
@pytest.mark.parametrize("site", ["login.test", "tokens.test", "photos.test"])
def test_the_shop_sends_nothing_to_a_site_with_a_wrong_certificate(scene, site, flaw):
    scene.web.sites["tokens.test"] = scene.server
    scene.server.metadata["token_endpoint"] = "https://tokens.test/token"
    authority = Authority() if flaw == "authority" else scene.web.trust.authority
    scene.web.identities[site] = authority.issue("other.test" if flaw == "name" else site, expired=flaw == "expired")
    if flaw:
        words = f"prints.test does not send anything to {site}, because that site presents an invalid certificate"
        with pytest.raises(VisitError, match=words):
            scene.finish(scene.begin())
    else:
        assert scene.finish(scene.begin())
    assert any(one.receiver == site for one in scene.web.exchanges) == (flaw is None)


def test_the_shop_replaces_its_refresh_token(scene):
    assert scene.finish(scene.begin())
    for _ in range(2):
        scene.now += 301
        scene.alice.open(SHOP)
        assert "cat.jpg" in scene.alice.text
    first, second, third = scene.sent("/token")
    for earlier, later in [(first, second), (second, third)]:
        assert later.form == {"grant_type": "refresh_token", "refresh_token": earlier.json["refresh_token"]}


def test_the_shop_keeps_its_secrets(scene):
    assert scene.finish(scene.begin())
    scene.alice.click("Log out")
    (token,) = scene.sent("/token")
    basic = base64.b64encode(":".join(PRINTS).encode()).decode()
    for secret, sites in [
        (PRINTS[1], set()),
        (basic, {"login.test"}),
        (token.form["code_verifier"], {"login.test"}),
        (token.json["refresh_token"], {"login.test"}),
        (token.json["access_token"], {"login.test", "photos.test"}),
    ]:
        seen = [one for one in scene.web.exchanges if secret in repr((one.url, one.headers, one.body, one.reply))]
        assert {(one.sender, one.receiver) for one in seen} == {("prints.test", site) for site in sites}
        assert not any(secret in one.url for one in seen)
    cookie, *attributes = dict(scene.sent("/callback")[0].reply.headers)["set-cookie"].split("; ")
    assert re.fullmatch(r"__Host-\w+=[\w-]{43}", cookie) and {"Secure", "HttpOnly"} <= set(attributes)


def test_the_shop_neither_follows_nor_shows_parameters(scene):
    targets = dict.fromkeys(["next", "url", "redirect_uri", "return_to"], SECOND)
    scene.api.photos["alice"] = ["<script>"]
    assert scene.finish(scene.begin(extra="&" + urlencode(targets)), **targets) and scene.alice.address == SHOP + "/"
    assert not scene.finish(scene.begin(), code=None, error="<script>", error_description="<script>")
    scene.alice.open(SHOP + "/login?server=<script>.test")
    assert scene.alice.status == 400
    assert not any("<script" in one.text for one in scene.web.exchanges if one.receiver == "prints.test")
