"""The smallest print shop: it fetches a visitor's photos once, and has no sessions and no defences."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from werkzeug import Request, Response

from .site import Site, go_to, page, wrong_result

FETCH, NO_ACCESS = "Fetch my photos", "The shop was not granted access."


def first_shop(ask_for_access: Callable[[], Any], fetch_photos: Callable[[str, str], Any], *, secret: str) -> Site:
    """The shop as a WSGI application.

    Args:
        ask_for_access: returns the address to which the browser is sent.
        fetch_photos: fetch_photos(code, secret) returns the names of the photos, or None if the code is refused.
        secret: the shop's own password at the authorization server.
    """
    def callback(request: Request) -> Response:
        photos = fetch_photos(request.args["code"], secret) if "code" in request.args else None
        if photos is None:
            return page(NO_ACCESS, status=400)
        if not isinstance(photos, list | tuple):
            return wrong_result("fetch_photos", photos, "a list of names or None")
        return page(f"Your photos: {', '.join(map(str, photos)) or 'none'}")

    return Site({"GET /": lambda _: page(controls=f'<a href="/login">{FETCH}</a>'),
                 "GET /login": lambda _: go_to(ask_for_access(), "ask_for_access"),
                 "GET /callback": callback})
