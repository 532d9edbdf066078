"""Scenes about an access token: how the shop gets it, what it allows, and what it does not prove."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from werkzeug import Request, Response

from dslab.services import web
from dslab.services.oauth.client import Server, bearer
from dslab.services.oauth.first_shop import FETCH, first_shop
from dslab.services.oauth.site import Site, page

from .stage import ALBUMS, HOME, LOGIN, PHOTOS, QUIZ, SHOP, Outcome, Stage

PROOFS = {"access token": "access_token", "ID token": "id_token"}


def first_stage(shop: Callable[..., Any] | None = None, albums: Mapping[str, Sequence[str]] = ALBUMS) -> Stage:
    """A stage with the smallest shop; shop(secret=…) makes a student's."""
    stage = Stage(albums=albums)
    server, secret = Server(**stage.registration(), scope="photos:read"), str(stage.secrets[LOGIN])

    def fetch(code: str, _secret: str) -> Any:
        tokens = server.get_tokens(code)
        return tokens and _album(tokens["access_token"])["photos"]

    stage.web.sites[SHOP] = shop(secret=secret) if shop else first_shop(server.login_address, fetch, secret=secret)
    return stage


def _album(access_token: str) -> dict[str, Any]:
    return web.get(f"https://{PHOTOS}/photos", headers=bearer(access_token)).json()


def order_prints(stage: Stage, visitor: web.Visitor) -> None:
    """The visitor lets the shop fetch the photos."""
    visitor.open(HOME)
    visitor.click(FETCH)
    stage.consent(visitor)


def read_and_delete(stage: Stage) -> Outcome:
    """The shop fetches Ann's photos, and then its token is used to delete one."""
    order_prints(stage, stage.ann)
    read, photo = [one for one in stage.requests(PHOTOS, "/photos") if one.status == 200], stage.albums["Ann"][-1]
    if not read:
        return Outcome(False, "The shop does not get Ann's photos")
    stage.web.session(SHOP).delete(f"https://{PHOTOS}/photos/{photo}",
                                   headers={"Authorization": read[0].headers["authorization"]})
    harm = photo not in stage.api.photos["Ann"]
    return Outcome(harm, f"The shop has deleted {photo}" if harm else "The shop can read photos but not delete them")


def token_as_proof(stage: Stage, proof: str) -> Outcome:
    """Ann uses Mallory's quiz. Mallory shows one of the quiz's tokens to a shop that takes it in place of a login."""
    server, kind = Server(**stage.registration()), PROOFS[proof]
    quiz = Server(server.issuer, "quiz", f"https://{QUIZ}/callback",
                  scope="openid" if kind == "id_token" else "photos:read")

    def enter(request: Request) -> Response:
        token = request.form[kind]
        user = server.user_of(token) if kind == "id_token" else _album(token).get("owner")
        return page(f"You are logged in as {user} at {LOGIN}.") if user else page("The token was refused.", status=400)

    stage.web.sites[SHOP] = Site({"POST /enter": enter})
    stage.web.sites[QUIZ] = first_shop(quiz.login_address, lambda code, _: quiz.get_tokens(code) and [], secret="")
    stage.ann.open(f"https://{QUIZ}/login")
    stage.consent(stage.ann)
    (granted,) = stage.requests(LOGIN, "/token")
    harm = "as Ann" in stage.web.session("Mallory").post(f"{HOME}enter", data={kind: granted.json[kind]}).text
    return Outcome(harm, "Mallory is logged in as Ann" if harm else "The shop refuses the quiz's token")
