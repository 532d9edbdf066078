"""The rows, numbers and runs in the notes of parts 5.3 to 5.5, and their cells with libraries."""

import math
import socket
import warnings
from functools import partial
from secrets import token_urlsafe

import jwt as pyjwt
import pytest
from authlib.integrations.requests_client import OAuthError

from dslab.lessons import oauth
from dslab.lessons.oauth.attacks import ATTACKS, forged_callback, stolen_code
from dslab.lessons.oauth.stage import CALLBACK, NEIGHBOUR, Stage, changed, logged_in, query_of
from dslab.lessons.tokens import bank, show_token, visits
from dslab.services import tokens
from dslab.services.oauth import grants, records
from dslab.services.oauth.client import bearer, challenge_for
from dslab.services.oauth.logins import Logins
from dslab.services.oauth.shop import PrintShop
from dslab.services.oauth.site import Site
from tests.sections import section

CELLS = {cell.name: cell.text for cell in section("05-security").cells}


@pytest.fixture(autouse=True)
def _no_browser_and_no_network(monkeypatch):
    monkeypatch.setenv("DSLAB_BROWSER", "none")
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: pytest.fail("a request left the lesson's sites"))


def run(*cells, old="", new=""):
    """The names that these cells define, after one change to their text."""
    text, names = "\n".join(CELLS[name] for name in cells), {"__name__": "__main__"}
    assert old in text
    with warnings.catch_warnings():
        exec(text.replace(old, new), names)
    return names


def accepts(token, now=bank.NOW):
    try:
        return bool(tokens.verify(token, bank.PUBLIC, audience="bank", now=now))
    except tokens.TokenRefused:
        return False


def headline(chart, **settings):
    chart.set(**settings)
    return chart.data.caption.headline


# 5.3

def test_joserfc_accepts_one_token_and_its_decode_checks_no_claim(capsys):
    run("token-setup", "token-library")
    assert [line.split()[-1] for line in capsys.readouterr().out.splitlines()] == [
        "Ann", "invalid_claim", "expired_token", "unsupported_algorithm"]
    run("token-setup", "token-library", old="demands.validate(signed.claims)")
    assert capsys.readouterr().out.count("the photos of Ann") == 3


def test_the_rows_about_the_key_and_the_time():
    chart = run("token-setup", "token-without", old="show_token({", new="chart = show_token({")["chart"]
    assert headline(chart, token="with Eve's key") == "The bank rejects the token"
    assert headline(chart, token="with the stolen key") == "The bank opens admin's account"
    assert headline(chart, token="expired") == "The bank rejects a genuine token"
    assert headline(chart, check=False) == "The bank accepts an expired token"
    assert headline(chart, check=True, receiver="the slow bank") == "The bank opens Ann's account"
    assert not accepts(bank.log_in("Ann", audience="bank", minutes=-1), bank.NOW - 30)


def test_the_rows_about_the_signature_and_the_audience():
    forged = tokens.changed(bank.log_in("Eve", audience="bank"), {"alg": "none"}, {"sub": "admin"})
    assert bank.careless_check(forged, bank.NOW) == "admin" and not accepts(forged)
    chart = show_token(visits.FOR_PHOTOS, bank.BANK, switch="aud")
    assert headline(chart) == "The bank rejects a genuine token"
    assert headline(chart, check=False) == "The bank accepts a token not meant for it"


def test_three_tokens_arrive_and_a_newsletter_opens_the_account():
    edited = tokens.changed(bank.log_in("Ann", audience="photos", exp=2000), claims={"aud": "bank"})
    sent = [bank.log_in("Ann", audience=["bank", "mail"], exp=1001), bank.log_in("Ann", audience="bank", exp=1000)]
    assert [accepts(token, 1000) for token in [*sent, edited, sent[0]]] == [True, False, False, True]
    link = partial(bank.log_in, "Ann", audience="bank", minutes=365 * 24 * 60)
    assert accepts(link()) and accepts(link(minutes=24 * 60))
    assert not accepts(link(audience="newsletter")) and not accepts(link(key=tokens.key_from_name("links")))


def test_the_smallest_leeway():
    def ages(leeway, error):
        return [age for age in range(400) if age + error < 300 + leeway]

    assert [max(ages(leeway, 20)) + 1 for leeway in (0, 19, 20)] == [280, 299, 300]
    assert max(max(ages(20, error)) for error in range(-20, 21)) == 339


def test_a_service_with_the_shared_secret_can_forge():
    forums = pyjwt.Key.load("f" * 32, "HS256")
    banks = pyjwt.Key.load("b" * 32, "HS256")
    forged = pyjwt.encode({"sub": "Ann", "aud": "bank"}, forums, "HS256")
    assert pyjwt.decode(forged, forums, ["HS256"], audience="bank")["sub"] == "Ann"
    with pytest.raises(pyjwt.InvalidSignatureError):
        pyjwt.decode(forged, banks, ["HS256"], audience="bank")


# 5.4

@pytest.mark.slow
def test_authlib_fetches_the_photos_and_only_the_nonce_tells_two_logins_apart(capsys):
    names = run("photos-setup", "photos-library", "photos-nonce")
    assert capsys.readouterr().out.splitlines() == [
        "{'owner': 'Ann', 'photos': ['beach.jpg', 'cat.jpg']}", "insufficient_scope",
        "this login -> logged in as Ann", "another login -> refused: Invalid claim: 'nonce'"]
    for old, new, accepted in [(', "nonce": nonce}', "}", 2), ('"nonce": nonce}', '"nonce": None}', 2),  # no open login
                               ('"client_id": "prints"', '"client_id": "quiz"', 0),
                               ('"value": "https://login.test"', '"value": "https://second.test"', 0)]:
        exec(CELLS["photos-nonce"].replace(old, new), names)
        assert capsys.readouterr().out.count("logged in as Ann") == accepted
    with pytest.raises(OAuthError, match="unsupported_grant_type"):
        names["shop"].fetch_token("https://login.test/token", grant_type="client_credentials")


def test_a_shop_with_the_password_grants_itself_any_scope(capsys):
    run("photos-setup", "photos-without")
    run("photos-setup", "photos-without", old='scene.passwords["Ann"]', new='"a guess"')
    assert capsys.readouterr().out == "Ann's photos: ['beach.jpg']\nAnn's photos: ['beach.jpg', 'cat.jpg']\n"


@pytest.mark.slow
def test_the_rows_about_the_scope_and_the_kind_of_token():
    access, proof = oauth.show_access(), oauth.show_proof()
    assert access.data.steps[-1].text == proof.data.steps[-1].text == "refused"
    access.set(scope=False)
    proof.set(proof="access token")
    assert access.data.steps[-1].headline == "The shop has deleted cat.jpg"
    assert proof.data.steps[-1].headline == "Mallory is logged in as Ann"


def test_a_token_opens_only_its_users_album_unless_the_name_comes_from_elsewhere(monkeypatch):
    sites = oauth.LocalSites()
    session = sites.web.session("Mallory")
    address = changed("https://login.test/authorize", response_type="code", client_id="prints", redirect_uri=CALLBACK,
                      scope="photos:delete")
    form = {"grant_type": "authorization_code", "redirect_uri": CALLBACK,
            "code": query_of(sites.allow(address, "Mallory"))["code"]}
    token = session.post("https://login.test/token", form, auth=("prints", sites.secret)).json()["access_token"]
    delete = partial(session.delete, "https://photos.test/photos/cat.jpg", headers=bearer(token))
    assert delete().status_code == 404
    checked = sites.api._owner
    monkeypatch.setattr(sites.api, "_owner", lambda scope: checked(scope) and "Ann")
    assert delete().ok and sites.api.photos["Ann"] == ["beach.jpg"]


def test_the_cache_of_answers():
    asked, worked = [], []  # a token that is used every second, and withdrawn just after the question at second 60
    for second in range(300):
        if not asked or second - asked[-1] >= 30:
            asked.append(second)
        worked += [second] * (asked[-1] <= 60)
    assert len(asked) * 6_000 / 300 == 200 and max(worked) - 60 == 29


# 5.5

def test_the_shop_with_authlib_withstands_two_attacks_but_reads_no_issuer(capsys):
    sites = run("code-setup", "code-library")["sites"]
    assert [line.split(" | ")[1] for line in capsys.readouterr().out.splitlines()] == [
        "Refused: invalid_grant", "Refused: mismatching_state", "You are logged in as Ann now."]
    sites.ignore_pkce()
    assert not stolen_code(sites).harm and "id_token" in sites.requests("login.test", "/token")[-1].json  # the nonce
    sites.ben.open(changed(sites.log_in(sites.ben, stop_at=CALLBACK), iss="https://mallory.test"))
    assert logged_in(sites.ben, "Ben")


def test_each_half_of_pkce_is_needed():
    chart = oauth.show_verifiers()
    assert chart.data.steps[-1].headline == "The stolen code is worthless"
    for checked, new, sent in [(False, True, "verifier 2"), (True, False, "verifier 1")]:
        chart.set(checked=checked, new=new)
        assert chart.data.steps[-1].headline == "Mallory is logged in as Ann"
        assert any(sent in step.text for step in chart.data.steps)


@pytest.mark.slow
@pytest.mark.parametrize(("attack", "kept", "without"), [
    ("mixed-up servers", [], ["issuer"]), ("neighbour", ["secret"], ["exact address", "secret"]),
    ("forged callback", ["PKCE"], ["state", "PKCE"]), ("downgrade", ["state"], ["state", "strict PKCE"])])
def test_the_rows_among_the_six_attacks(attack, kept, without):
    assert ATTACKS[attack].play(Stage(without)).harm and not ATTACKS[attack].play(Stage(kept)).harm


def test_the_neighbour_gets_a_code_as_soon_as_addresses_are_not_exact():
    stage = Stage(["exact address"])
    assert not ATTACKS["neighbour"].play(stage).harm and "code" in stage.requests(NEIGHBOUR, "/callback")[0].query


def test_a_caught_code_for_mallorys_challenge_passes_all_defences():
    stage = Stage()
    stage.ann.open(stage.link_for(stage.mallory))
    stage.mallory.open(stage.consent(stage.ann, stop_at=CALLBACK))
    assert logged_in(stage.mallory, "Ann")


def redeemed(stage, code, **more):
    form = {"grant_type": "authorization_code", "client_id": "prints", "code": code, "redirect_uri": CALLBACK}
    return stage.web.session("Mallory").post("https://login.test/token", form | more).ok


def test_six_digits_are_found_from_the_challenge():
    stage = Stage(["secret"], Logins(fixed_verifier="x" * 40 + "000417").shop)
    code = query_of(stage.log_in(stage.ann, stop_at=CALLBACK))["code"]
    challenge = stage.requests("login.test", "/authorize")[0].query["code_challenge"]
    guesses = (f"{'x' * 40}{number:06}" for number in range(10**6))
    found = next(one for one in guesses if challenge_for(one) == challenge)
    assert redeemed(stage, code, code_verifier=found)
    assert 10**6 / 100_000 == 10 < grants.CODE_SECONDS == 60 and round(math.log2(10**6)) == 20


def test_a_verifier_that_is_computed_from_the_state_travels_with_the_code():
    def login(session, server):
        state = token_urlsafe()
        session["begun"] = state, challenge_for(state)
        return server.login_address(state, challenge_for(challenge_for(state)))

    stage = Stage(["secret"], partial(PrintShop, login, Logins().callback, Logins().logout))
    caught = query_of(stage.log_in(stage.ann, stop_at=CALLBACK))
    assert redeemed(stage, caught["code"], code_verifier=challenge_for(caught["state"]))


def test_without_a_state_a_seen_challenge_lets_a_forgery_through():
    assert not forged_callback(Stage(["state"])).harm
    stage = Stage(["state"])
    stage.mallory.open(stage.link_for(stage.ann))
    stage.ann.open(stage.consent(stage.mallory, stop_at=CALLBACK))
    assert logged_in(stage.ann, "Mallory")


@pytest.mark.slow
def test_one_table_for_all_browsers_stops_neither_attack():
    table, ready = {}, Logins()

    def login(_, server):
        address = ready.login(entry := {}, server)
        table[query_of(address)["state"]] = entry
        return address

    def callback(_, server, query):
        return ready.callback(table.pop(query["state"], {}), server, query)

    for shop, harm in [(partial(PrintShop, login, callback, ready.logout), True), (None, False)]:
        stage = Stage(shop=shop)
        stage.mallory.open(stage.log_in(stage.ann, stop_at=CALLBACK))
        assert logged_in(stage.mallory, "Ann") == forged_callback(stage).harm == harm


@pytest.mark.slow
def test_a_server_that_compares_only_a_verifier_that_it_gets(monkeypatch):
    def caught_code_works(without):
        stage = Stage(without)
        return redeemed(stage, query_of(stage.log_in(stage.ann, stop_at=CALLBACK))["code"])

    assert not caught_code_works(["secret"])
    compare = grants._PKCE.validate_code_verifier
    monkeypatch.setattr(grants._PKCE, "validate_code_verifier", lambda self, grant, result: (
        compare(self, grant, result) if "code_verifier" in grant.request.form else None))
    assert caught_code_works(["secret"]) and not caught_code_works([]) and not stolen_code(Stage()).harm


@pytest.mark.slow
@pytest.mark.parametrize("compares", [True, False])
def test_only_the_second_look_at_the_redirect_uri_stops_a_neighbours_injection(compares, monkeypatch):
    if not compares:
        monkeypatch.setattr(records.Code, "get_redirect_uri", lambda _: CALLBACK)
    stage, neighbour = Stage(without=["exact address"]), f"https://{NEIGHBOUR}/callback"
    stage.web.sites[NEIGHBOUR] = Site({})
    link = stage.link_for(stage.mallory)
    stage.ann.open(changed(link, redirect_uri=neighbour))
    caught = query_of(stage.consent(stage.ann, stop_at=neighbour))
    stage.mallory.open(changed(CALLBACK, **caught))
    assert logged_in(stage.mallory, "Ann") != compares
