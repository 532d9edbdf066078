"""The authorization server and the photo API, request by request. PyJWT is the second opinion on their tokens."""

import contextlib
import re
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from urllib.parse import urlencode

import jwt
import pytest
from authlib.oauth2.rfc8414 import AuthorizationServerMetadata

from dslab.services.oauth.records import Client, Defences
from dslab.services.oauth.server import AuthorizationServer

from .flow import (
    API,
    CALLBACK,
    CHALLENGE,
    CLIENTS,
    ISSUER,
    NO_PKCE,
    OTHER,
    PRINTS,
    REQUEST,
    USERS,
    VERIFIER,
    Caller,
    Flow,
    csrf,
    error,
    query,
)

OK, BAD_REQUEST, BAD_GRANT = (200, None), (400, "invalid_request"), (400, "invalid_grant")
BAD_CLIENT, BAD_TOKEN = (401, "invalid_client"), (401, "invalid_token")
PUBLIC = {"auth": None, "client_id": "public"}
ODD = 'ü "\\<i>&+%\r\n'


@pytest.fixture
def flow():
    return Flow()


def claims(flow, token, audience):
    key = jwt.PyJWKSet.from_dict(flow.get("/jwks").json)[jwt.get_unverified_header(token)["kid"]]
    return jwt.decode(token, key, ["ES256"], audience=audience, issuer=ISSUER)


def is_plain_error(fields):
    text = fields["error"] + fields.get("error_description", "")
    return re.fullmatch(r"[\x20\x21\x23-\x5b\x5d-\x7e]+", text) and "error_uri" not in fields


# ---- setting up ----


def test_registration_needs_full_https_addresses():
    for uris in [(), CALLBACK, ("/callback",), ("https:///a",), ("http://prints.test/",), (CALLBACK + "#",)]:
        with pytest.raises(ValueError, match="redirect URI"):
            Client("prints", "Print Shop", uris)
    with pytest.raises(ValueError, match="same id"):
        AuthorizationServer(ISSUER, clients=CLIENTS * 2, users={}, audience=API)


def test_an_issuer_is_https_and_a_host():
    for issuer in ["http://login.test", ISSUER + "?a", ISSUER + "#a", ISSUER + "/a", "https://"]:
        with pytest.raises(ValueError, match="issuer"):
            Flow(issuer)


def test_metadata(flow):
    reply = flow.get("/.well-known/oauth-authorization-server")
    found = reply.json
    assert (reply.status_code, reply.mimetype) == (200, "application/json")
    assert found == flow.get("/.well-known/openid-configuration").json
    AuthorizationServerMetadata(found).validate()
    addresses = [found[name] for name in ("issuer", "authorization_endpoint", "token_endpoint", "jwks_uri")]
    assert addresses == [ISSUER + path for path in ("", "/authorize", "/token", "/jwks")]
    assert (found["response_types_supported"], found["code_challenge_methods_supported"]) == (["code"], ["S256"])
    assert found["authorization_response_iss_parameter_supported"] is True
    assert [] not in found.values()
    assert [(key["use"], "d" in key) for key in flow.get("/jwks").json["keys"]] == [("sig", False)]


def test_plain_http_is_refused(flow, monkeypatch):
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    code, tokens = flow.code(), flow.tokens()
    flow.issuer = "http://login.test"
    for reply in [
        flow.ask(),
        flow.exchange(code),
        flow.refresh(tokens),
        flow.post("/revoke", token="a"),
        flow.get("/.well-known/oauth-authorization-server"),
        flow.get("/jwks", headers={"X-Forwarded-Proto": "https"}),
        flow.call(tokens["access_token"], url="http://photos.test/photos"),
    ]:
        assert (reply.status_code, reply.json["error_description"]) == (400, "Use https.")


def test_two_servers_share_nothing(flow):
    other = Flow("https://other.test", pkce_required=False)
    assert query(other.authorize(**NO_PKCE)).keys() == {"code", "state", "iss"}
    assert [query(one.authorize())["iss"] for one in (flow, other)] == [ISSUER, "https://other.test"]
    assert "error" in query(flow.authorize(**NO_PKCE))
    assert error(flow.exchange(other.code())) == error(flow.refresh(other.tokens())) == BAD_GRANT
    assert error(flow.call(other.tokens()["access_token"])) == BAD_TOKEN


@pytest.mark.slow
@pytest.mark.parametrize("off", ["", "exact_redirect", "single_use", "pkce_required", "pkce_required refuse_downgrade"])
def test_each_switch_removes_its_defence_and_no_other(off):
    flow = Flow(**dict.fromkeys(off.split(), False))
    code, bare = flow.code(), query(flow.authorize(**NO_PKCE)).get("code")
    assert error(flow.exchange(code, code_verifier=None)) == BAD_REQUEST
    assert error(flow.exchange(code, code_verifier="x" * 43)) == BAD_GRANT
    assert error(flow.exchange(code)) == OK
    assert flow.ask(redirect_uri="https://other.test/callback").status_code == 400
    seen = Defences(
        exact_redirect=flow.authorize(redirect_uri="https://prints.test.other.test/").status_code == 400,
        single_use=error(flow.exchange(code)) != OK,
        pkce_required=bare is None,
        refuse_downgrade=error(flow.exchange(bare)) != OK,
    )
    assert [name for name, on in asdict(seen).items() if not on] == off.split()


# ---- login and consent ----


def test_no_code_without_login_and_consent(flow):
    page = flow.ask()
    for fields in [{}, {"username": "alice"}, {"username": "alice", "password": "builder"}, {"username": "nobody"}]:
        assert "Incorrect user name or password" in flow.submit(page, decision="allow", **fields).text
    assert flow.code()
    page = flow.ask(decision="allow", csrf=csrf(flow.ask()))
    assert "Print Shop" in page.text and re.findall("<li>(.*?)</li>", page.text) == ["See your photos"]
    assert query(flow.submit(page, decision="deny"))["error"] == "access_denied"


def test_a_form_from_another_browser_is_refused(flow):
    foreign = csrf(Caller(flow.server).get(flow.ask().request.url))
    before = csrf(flow.ask())
    for value in [None, foreign, ODD]:
        assert flow.submit(flow.ask(), csrf=value, username="alice", password=USERS["alice"]).status_code == 400
    for value in [None, foreign, before]:
        assert flow.submit(flow.log_in(), csrf=value, decision="allow").status_code == 400


def test_forms_are_answered_with_303(flow):
    reply = flow.submit(flow.ask(next="https://other.test/"), username="alice", password=USERS["alice"])
    assert reply.status_code == 303 and reply.location.startswith("/authorize?")
    assert flow.authorize().status_code == flow.authorize("deny").status_code == 303


def test_pages_escape_what_they_show(flow):
    odd = {"client_id": "other", "state": ODD}
    pages = [flow.ask(**odd), flow.log_in("<i>bob</i>", **odd), flow.ask(response_type="<i>", redirect_uri="<i>")]
    assert not any("<i>" in page.text for page in pages)
    assert "&lt;i&gt;bob" in pages[1].text and "&lt;i&gt;Other" in pages[1].text and "&lt;i&gt;" in pages[2].text


def test_other_sites_cannot_frame_or_read_the_pages(flow):
    for page in [flow.ask(), flow.log_in(), flow.get("/authorize", headers={"Origin": "https://prints.test"})]:
        assert page.headers["X-Frame-Options"] == "DENY"
        assert "frame-ancestors 'none'" in page.headers["Content-Security-Policy"]
        assert "Access-Control-Allow-Origin" not in page.headers


def test_ten_wrong_guesses_lock_a_name_for_a_minute(flow):
    page = flow.ask()
    for guess, right in [
        (lambda word: flow.post("/revoke", auth=("prints", word), token="a").status_code == 200, PRINTS[1]),
        (lambda word: flow.submit(page, username="alice", password=word).status_code == 303, USERS["alice"]),
    ]:
        assert not any(guess(word) for word in [*"0123456789", right])
        flow.now += 61
        assert not any(guess(word) for word in "012345678")
        assert guess(right)


# ---- the way back to the client ----


def test_the_callback_gets_code_state_and_issuer(flow):
    reply = flow.authorize(redirect_uri=CALLBACK + "?shop=7", state=ODD)
    expected = {"shop": "7", "code": query(reply)["code"], "state": ODD, "iss": ISSUER}
    assert reply.location == f"{CALLBACK}?{urlencode(expected)}"


def test_no_redirect_to_an_address_that_is_not_registered(flow):
    flow.log_in()
    near = [CALLBACK + end for end in ("/", "2", "?a=1", "#a", "/../a")]
    near += [CALLBACK.replace("prints.test", host) for host in ("PRINTS.test", "prints.test:443", "prints.test.a.test")]
    near += [None, CALLBACK.replace("https", "http"), ["https://other.test/", CALLBACK]]
    for changes in [*({"redirect_uri": uri} for uri in near), {"client_id": None}, {"client_id": "nobody"}]:
        for kind in ("code", "unknown"):
            reply = flow.ask(response_type=kind, **changes)
            assert (reply.status_code, reply.location) == (400, None), changes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"response_type": None}, "invalid_request"),
        ({"response_type": "token"}, "unsupported_response_type"),
        ({"response_type": ODD}, "unsupported_response_type"),
        ({"scope": None}, "invalid_scope"),
        ({"scope": " "}, "invalid_scope"),
        ({"scope": "photos:read " + ODD}, "invalid_scope"),
        (NO_PKCE, "invalid_request"),
        (NO_PKCE | {"client_id": "public"}, "invalid_request"),
        ({"code_challenge_method": "plain"}, "invalid_request"),
        ({"code_challenge_method": None}, "invalid_request"),
        ({"code_challenge": "short"}, "invalid_request"),
    ],
)
def test_errors_go_to_the_callback_after_the_login(flow, changes, expected):
    assert 'name="password"' in flow.ask(**changes).text
    reply = flow.log_in(**changes)
    found = query(reply)
    assert reply.location.startswith(CALLBACK + "?") and "code" not in found and is_plain_error(found)
    assert (found["error"], found["state"], found["iss"]) == (expected, "xyz", ISSUER)


def test_empty_and_unknown_parameters_are_ignored(flow):
    found = query(flow.authorize(state="", scope=["", "photos:read"], colour="red"))
    assert found.keys() == {"code", "iss"}
    assert error(flow.exchange("")) == BAD_REQUEST
    assert error(flow.exchange(found["code"], client_secret="", colour="red")) == OK


def test_repeated_parameters_are_refused(flow):
    code = flow.code()
    for name, value in REQUEST.items():
        assert flow.ask(**{name: [value, value]}).status_code == 400
    assert error(flow.exchange([code, code])) == error(flow.exchange(code, path="/token?code=a")) == BAD_REQUEST


# ---- tokens ----


def test_a_code_gives_tokens(flow):
    reply = flow.exchange(flow.code())
    tokens = reply.json
    assert (reply.headers["Cache-Control"], reply.headers["Pragma"]) == ("no-store", "no-cache")
    assert (tokens["token_type"], tokens["scope"], "id_token" in tokens) == ("Bearer", "photos:read", False)
    found = claims(flow, tokens["access_token"], API)
    assert (found["sub"], found["client_id"], found["scope"]) == ("alice", "prints", "photos:read")
    assert found["exp"] - found["iat"] == tokens["expires_in"] == 300


def test_an_id_token_names_user_client_and_nonce(flow):
    found = claims(flow, flow.tokens(scope="openid", nonce=ODD)["id_token"], "prints")
    assert (found["sub"], found["nonce"], found["auth_time"]) == ("alice", ODD, int(flow.now))
    assert "nonce" not in claims(flow, flow.tokens(scope="openid")["id_token"], "prints")


def test_a_client_can_ask_for_a_new_login_or_for_none(flow):
    assert query(flow.ask(scope="openid", prompt="none"))["error"] == "login_required"
    for changes in [{"prompt": "login"}, {"prompt": "login"}, {"max_age": 0}, {"prompt": "select_account"}]:
        assert 'name="password"' in flow.ask(scope="openid", **changes).text
        assert flow.code(scope="openid", **changes)
    assert query(flow.ask(scope="openid", prompt="none"))["error"] == "consent_required"


def test_a_client_proves_its_secret_in_one_way(flow):
    code, tokens = flow.code(), flow.tokens()
    for use in [lambda **how: flow.exchange(code, **how), lambda **how: flow.refresh(tokens, **how)]:
        for auth in [None, ("prints", ""), ("prints", "wrong"), ("nobody", "a"), ("public", "a")]:
            reply = use(auth=auth, client_id="prints")
            assert error(reply) == BAD_CLIENT and reply.headers["WWW-Authenticate"].startswith("Basic ")
        assert error(use(auth=None, client_secret=PRINTS[1])) == BAD_CLIENT
        assert error(use(auth=("prints", "wrong"), client_id="nobody")) == BAD_CLIENT
        assert error(use(auth=("prints", "wrong"), client_id="public")) == BAD_CLIENT
        assert error(use(client_id="prints", client_secret=PRINTS[1])) == BAD_REQUEST
        assert error(use(auth=None, client_id="prints", path=f"/token?client_secret={PRINTS[1]}")) == BAD_REQUEST
        assert error(use(auth=None, client_id="prints", client_secret=PRINTS[1])) == OK
    assert error(flow.exchange(flow.code(client_id="other"), auth=OTHER)) == OK


def test_a_public_client_needs_its_id_and_the_verifier(flow):
    code = flow.code(client_id="public")
    assert (
        error(flow.exchange(code, auth=None)) == error(flow.exchange(code, **PUBLIC, client_secret="a")) == BAD_CLIENT
    )
    assert error(flow.exchange(code, **PUBLIC, code_verifier=None)) == BAD_REQUEST
    assert error(flow.exchange(code, **PUBLIC)) == OK


def test_bad_token_requests_get_an_error(flow):
    code = flow.code()
    for changes, expected in [
        ({"grant_type": None}, "invalid_request"),
        ({"code": None}, "invalid_request"),
        ({"code": ODD}, "invalid_grant"),
        ({"code_verifier": ODD}, "invalid_request"),
        ({"grant_type": "refresh_token"}, "invalid_request"),
        ({"grant_type": "refresh_token", "refresh_token": code}, "invalid_grant"),
        *(({"grant_type": kind}, "unsupported_grant_type") for kind in ("password", "client_credentials", ODD)),
    ]:
        reply = flow.exchange(**{"code": code} | changes)
        assert error(reply) == (400, expected) and is_plain_error(reply.json), changes
    assert flow.get("/token").status_code == 405


def test_broken_addresses_and_headers_do_not_crash_a_careless_server():
    flow = Flow(exact_redirect=False)
    for end in ["[", ":x/", "..ü/"]:
        assert flow.authorize(redirect_uri="https://prints.test" + end).status_code == 400
    for header in ["Basic", "Basic ü", "Basic /w==", "Bearer a"]:
        reply = flow.browser.post(ISSUER + "/revoke", data={"token": "a"}, headers={"Authorization": header})
        assert error(reply) == BAD_CLIENT


def test_a_code_is_bound_to_client_address_and_challenge(flow):
    code = flow.code()
    for changes in [
        {"auth": OTHER},
        PUBLIC,
        {"redirect_uri": None},
        {"redirect_uri": CALLBACK + "?shop=7"},
        {"code_verifier": VERIFIER.lower()},
        {"code_verifier": CHALLENGE, "code_challenge_method": "plain"},
    ]:
        assert error(flow.exchange(code, **changes)) == BAD_GRANT, changes
    assert error(flow.exchange(code, code_verifier=None)) == BAD_REQUEST
    assert error(flow.exchange(code)) == OK


def test_a_verifier_without_a_challenge_is_refused():
    flow = Flow(pkce_required=False)
    code = flow.code(**NO_PKCE)
    assert error(flow.exchange(code)) == BAD_REQUEST
    assert error(flow.exchange(code, code_verifier=None)) == OK


def test_a_code_works_once_and_for_a_minute(flow):
    code, late = flow.code(), flow.code()
    flow.now += 59
    tokens = flow.exchange(code).json
    assert error(flow.exchange(code)) == error(flow.refresh(tokens)) == BAD_GRANT
    flow.now += 2
    assert error(flow.exchange(late)) == BAD_GRANT


def test_two_requests_at_once_cannot_both_use_a_code(flow):
    """Each waits for the other after the code was checked, and before it is marked as used."""
    code, both = flow.code(), threading.Barrier(2, timeout=0.1)

    def wait(*_):
        with contextlib.suppress(threading.BrokenBarrierError):
            both.wait()

    flow.server.save_token = wait
    with ThreadPoolExecutor(2) as pool:
        assert sorted(map(error, pool.map(flow.exchange, [code, code]))) == [OK, BAD_GRANT]


@pytest.mark.parametrize("secret", ["", "x" * 31])
def test_a_short_secret_is_not_registered(secret):
    with pytest.raises(ValueError, match="fewer than 32 characters"):
        Client("prints", "Print Shop", (CALLBACK,), secret)


def test_only_chosen_clients_get_refresh_tokens(flow):
    tokens = flow.exchange(flow.code(client_id="quiz"), auth=None, client_id="quiz").json
    assert error(flow.call(tokens["access_token"])) == OK and "refresh_token" not in tokens
    assert error(flow.refresh(flow.tokens(), auth=None, client_id="quiz")) == (400, "unauthorized_client")


def test_codes_and_refresh_tokens_are_long_and_random(flow):
    for values in [[flow.code() for _ in range(8)], [flow.tokens()["refresh_token"] for _ in range(8)]]:
        assert sum(len(set(column)) > 1 for column in zip(*values)) >= 42 and len(set("".join(values))) > 32


@pytest.mark.parametrize("client", [{"client_id": "prints"}, PUBLIC])
def test_a_refresh_token_used_twice_revokes_its_successor(flow, client):
    first, unrelated = (flow.exchange(flow.code(client_id=client["client_id"]), **client).json for _ in range(2))
    third = flow.refresh(flow.refresh(first, **client).json, **client).json
    assert error(flow.refresh(first, **client)) == error(flow.refresh(third, **client)) == BAD_GRANT
    assert error(flow.refresh(unrelated, **client)) == OK


def test_a_refresh_token_is_bound_to_client_scope_and_time(flow):
    tokens = flow.tokens(scope="openid photos:read")
    assert error(flow.refresh(tokens, auth=OTHER)) == error(flow.refresh(tokens, **PUBLIC)) == BAD_GRANT
    assert error(flow.refresh(tokens, scope="photos:read photos:delete")) == (400, "invalid_scope")
    narrow = flow.refresh(tokens, scope="openid").json
    whole = flow.refresh(narrow).json
    scopes = [claims(flow, one["access_token"], API)["scope"] for one in (narrow, whole)]
    assert scopes == ["openid", "openid photos:read"]
    flow.now += 24 * 3600 + 1
    assert error(flow.refresh(whole)) == BAD_GRANT


def test_revocation_ends_refreshing_but_not_the_access_token(flow):
    tokens = flow.tokens()
    assert error(flow.post("/revoke", auth=OTHER, token=tokens["refresh_token"])) == BAD_GRANT
    assert error(flow.post("/revoke", token=tokens["access_token"])) == (400, "unsupported_token_type")
    tokens = flow.refresh(tokens).json
    assert (
        error(flow.post("/revoke", token="unknown")) == error(flow.post("/revoke", token=tokens["refresh_token"])) == OK
    )
    assert error(flow.refresh(tokens)) == BAD_GRANT
    assert error(flow.call(tokens["access_token"])) == OK


# ---- the photo API ----


def test_the_api_checks_signature_audience_and_time(flow):
    tokens = flow.tokens(scope="openid photos:read")
    good = tokens["access_token"]
    assert flow.call(good).json == {"owner": "alice", "photos": ["beach.jpg", "cat.jpg"]}
    changed = good.replace(good.split(".")[1], flow.tokens()["access_token"].split(".")[1])
    unsigned = jwt.encode(claims(flow, good, API), None, "none")
    flow.server.audience = "https://mail.test"
    for token in [
        None,
        "{",
        changed,
        unsigned,
        tokens["id_token"],
        tokens["refresh_token"],
        flow.tokens()["access_token"],
    ]:
        reply = flow.call(token)
        assert error(reply) == BAD_TOKEN and reply.headers["WWW-Authenticate"].startswith("Bearer ")
    assert error(flow.call(None, url=f"{API}/photos?access_token={good}")) == BAD_TOKEN
    flow.now += 300
    assert error(flow.call(good)) == BAD_TOKEN


def test_the_api_checks_the_scope(flow):
    read, delete = (flow.tokens(scope=scope)["access_token"] for scope in ("photos:read", "photos:delete"))
    cat = {"method": "DELETE", "url": API + "/photos/cat.jpg"}
    assert error(flow.call(read, **cat)) == error(flow.call(delete)) == (403, "insufficient_scope")
    assert flow.call(delete, "DELETE", API + "/photos/beach.jpg").status_code == 204
    assert flow.call(delete, "DELETE", API + "/photos/crane.jpg").status_code == 404
    flow.api.check_scope = False
    assert error(flow.call("a", **cat)) == BAD_TOKEN
    assert flow.call(read, **cat).status_code == 204
    assert flow.api.photos == {"alice": [], "<i>bob</i>": ["crane.jpg"]}
