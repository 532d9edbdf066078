"""Mallory's six attacks on the print shop of a `Stage`. RFC 9700 describes them in section 4.

Mallory takes the same steps whichever defences are on, and the pages that come back decide the outcome.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import NamedTuple

from werkzeug import Request, Response
from werkzeug.utils import redirect

from dslab.services.oauth.client import bearer, challenge_for
from dslab.services.oauth.site import Site, page

from .stage import (
    CALLBACK,
    LOGIN,
    MALLORYS,
    NEIGHBOUR,
    PHOTOS,
    SHOP,
    Outcome,
    Stage,
    changed,
    logged_in,
    query_of,
    without_challenge,
)

NO_CODE, WORTHLESS = Outcome(False, "Mallory does not obtain a code"), Outcome(False, "The stolen code is worthless")


def login_and_logout(stage: Stage) -> Outcome:
    """Nobody attacks."""
    stage.log_in(stage.ann)
    if not logged_in(stage.ann, "Ann"):
        return Outcome(False, "Ann cannot log in")
    stage.ann.click("Log out")
    return Outcome(False, "Ann cannot log out" if logged_in(stage.ann, "Ann") else "Ann has logged in and out")


def stolen_code(stage: Stage) -> Outcome:
    """Runs the attack in which Mallory uses Ann's code to finish a login of her own, and returns the outcome.

    `stage` holds the sites and the browsers, as a `LocalSites` object does.

    In the result, `harm` says whether the attack worked, and `headline` describes the outcome in a sentence.
    """
    code = query_of(stage.log_in(stage.ann, stop_at=CALLBACK)).get("code")
    if not code:
        return NO_CODE
    stage.tell("Mallory", "steals Ann's code", "Mallory's app on Ann's phone steals the code", "Ann's code")
    return _finish_with(stage, stage.link_for(stage.mallory), code)


def code_used_twice(stage: Stage) -> Outcome:
    """Mallory finds the code after Ann has used it."""
    stage.log_in(stage.ann)
    codes = [one.query["code"] for one in stage.requests(SHOP, "/callback") if "code" in one.query]
    if not codes:
        return NO_CODE
    stage.tell("Mallory", "finds the code in a log", "Mallory finds Ann's used code in a log", "Ann's code")
    return _finish_with(stage, stage.link_for(stage.mallory), codes[0])


def _finish_with(stage: Stage, link: str, code: str) -> Outcome:
    stage.mallory.open(changed(CALLBACK, code=code, state=query_of(link).get("state"), iss=stage.server.issuer))
    return Outcome(True, "Mallory is logged in as Ann") if logged_in(stage.mallory, "Ann") else WORTHLESS


def forged_callback(stage: Stage) -> Outcome:
    """Runs the attack in which Ann opens the callback address of Mallory's login, and returns the outcome.

    `stage` holds the sites and the browsers, as a `LocalSites` object does.

    In the result, `harm` says whether the attack worked, and `headline` describes the outcome in a sentence.
    """
    return _lure(stage, stage.log_in(stage.mallory, stop_at=CALLBACK))


def pkce_downgraded(stage: Stage) -> Outcome:
    """A forged callback whose code belongs to no challenge."""
    link = stage.link_for(stage.mallory)
    if "code_challenge" in query_of(link):
        stage.tell("Mallory", "removes the challenge", "Mallory removes the challenge")
    stage.mallory.open(without_challenge(link))
    return _lure(stage, stage.consent(stage.mallory, stop_at=CALLBACK))


def _lure(stage: Stage, callback: str) -> Outcome:
    stage.begin(stage.ann)
    stage.tell("Ann", "opens Mallory's link", "Ann opens a link from Mallory")
    stage.ann.open(callback)
    harm = logged_in(stage.ann, "Mallory")
    return Outcome(harm, "Ann is logged in to Mallory's account" if harm else "Mallory's link does not log anyone in")


def redirect_to_neighbour(stage: Stage) -> Outcome:
    """Mallory asks in the shop's name, with her own challenge and an address that begins like the shop's."""
    stage.web.sites[NEIGHBOUR] = Site({"GET /callback": lambda _: page("Please try again later.")})
    address, verifier = f"https://{NEIGHBOUR}/callback", "mallory" * 7
    stage.tell("Ann", "opens Mallory's link", f"Mallory's link points to {NEIGHBOUR}")
    stage.ann.open(changed(f"https://{LOGIN}/authorize", response_type="code", client_id="prints", scope="photos:read",
                           redirect_uri=address, code_challenge=challenge_for(verifier), code_challenge_method="S256"))
    stage.consent(stage.ann)
    caught = stage.requests(NEIGHBOUR, "/callback")
    if not caught:
        return NO_CODE
    script = stage.web.session("Mallory")
    reply = script.post(f"https://{LOGIN}/token", data={
        "grant_type": "authorization_code", "client_id": "prints", "code": caught[0].query["code"],
        "redirect_uri": address, "code_verifier": verifier})
    if reply.ok and script.get(f"https://{PHOTOS}/photos", headers=bearer(reply.json()["access_token"])).ok:
        return Outcome(True, "Mallory has Ann's photos")
    return WORTHLESS


def servers_mixed_up(stage: Stage) -> Outcome:
    """Ann chooses Mallory's server, which sends her on to the honest one with the challenge of Mallory's own login."""
    link, issuer = stage.link_for(stage.mallory), f"https://{MALLORYS}"
    metadata = json.dumps(stage.server.metadata).replace(stage.server.issuer, issuer)

    def send_on(request: Request) -> Response:
        return redirect(changed(link, state=request.args.get("state")), 303)

    stage.web.sites[MALLORYS] = Site({
        "GET /.well-known/openid-configuration": lambda _: Response(metadata, mimetype="application/json"),
        "GET /authorize": send_on, "POST /token": lambda _: page("Please try again later.", status=503)})
    stage.tell("Ann", "chooses Mallory's server", f"Ann wants to log in with {MALLORYS}")
    stage.log_in(stage.ann, MALLORYS)
    caught = stage.requests(MALLORYS, "/token")
    return _finish_with(stage, link, caught[0].form.get("code", "")) if caught else NO_CODE


class Attack(NamedTuple):
    """An attack succeeds if its `defence` is off, and also the `second` one, if there is one."""

    play: Callable[[Stage], Outcome]
    defence: str
    second: str = ""


ATTACKS = {
    "stolen code": Attack(stolen_code, "PKCE"),
    "forged callback": Attack(forged_callback, "state", "PKCE"),
    "mixed-up servers": Attack(servers_mixed_up, "issuer"),
    "neighbour": Attack(redirect_to_neighbour, "exact address", "secret"),
    "code used twice": Attack(code_used_twice, "single use", "PKCE"),
    "downgrade": Attack(pkce_downgraded, "strict PKCE", "state"),
}
