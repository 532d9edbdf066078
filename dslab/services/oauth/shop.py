"""The print shop: a web application that logs its users in with OpenID Connect and fetches their photos.

It keeps the sessions, checks ID tokens and refreshes access tokens. Three functions do the rest, and students write
them: `login`, `callback` and `logout`. The ready ones are in `logins.py`.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from html import escape
from typing import Any

from werkzeug import Request, Response
from werkzeug.utils import redirect

from dslab.services import web

from .client import MetadataError, Server, Tokens, bearer
from .site import Site, go_to, page, wrong_result

COOKIE = "__Host-session"  # browsers let no other host set a cookie with this prefix
Session = dict[str, Any]


@dataclass
class _Browser:
    """What the shop keeps about one browser. The browser itself only gets a random name for it."""

    chosen: Server  # where its latest login began
    logged_in_at: Server | None = None
    session: Session = field(default_factory=dict)


class PrintShop(Site):
    """The shop as a WSGI application.

    Args:
        login: login(session, server) returns the address to which the browser is sent.
        callback: callback(session, server, query) returns the tokens, or None to refuse.
        logout: logout(session, server) ends a login.
        servers: for each server that users can choose, the arguments of its `Server`.
    """

    def __init__(self, login: Callable[..., Any], callback: Callable[..., Any], logout: Callable[..., Any], *,
                 servers: Sequence[Mapping[str, Any]]) -> None:
        super().__init__({"GET /": self._home, "GET /login": self._begin, "GET /callback": self._finish,
                          "POST /logout": self._leave})
        self._login, self._callback, self._logout = login, callback, logout
        self._servers = {_name(server): server for server in (Server(**one) for one in servers)}
        if len(self._servers) < len(servers):
            raise ValueError("Two of the shop's servers have the same issuer; list each server once.")
        self._browsers: dict[str, _Browser] = {}

    def _browser(self, request: Request) -> _Browser:
        return self._browsers.get(request.cookies.get(COOKIE, "")) or _Browser(next(iter(self._servers.values())))

    def _remember(self, browser: _Browser, request: Request, response: Response) -> Response:
        """Gives the session a new name, so that a cookie from before a login is useless after it."""
        self._browsers.pop(request.cookies.get(COOKIE, ""), None)
        name = secrets.token_urlsafe(32)
        self._browsers[name] = browser
        response.set_cookie(COOKIE, name, secure=True, httponly=True, samesite="Lax")
        return response

    def _home(self, request: Request) -> Response:
        browser = self._browser(request)
        server, user = browser.logged_in_at, browser.session.get("user")
        if not server or not user:
            return page("You are not logged in.", controls="".join(
                f'<p><a href="/login?server={name}">Log in with {name}</a></p>' for name in map(escape, self._servers)))
        return page(f"You are logged in as {user} at {_name(server)}.", _photos(server, browser.session.get("tokens")),
                    controls='<form method="post" action="/logout"><button>Log out</button></form>')

    def _begin(self, request: Request) -> Response:
        browser = self._browser(request)
        server = self._servers.get(request.args.get("server", _name(browser.chosen)))
        if server is None:
            return page("The shop does not know this server.", status=400)
        browser.chosen = server
        return self._remember(browser, request, go_to(self._login(browser.session, server), "login"))

    def _finish(self, request: Request) -> Response:
        if any(len(values) > 1 for values in request.args.listvalues()):
            return page("The login was refused.", status=400)
        browser = self._browser(request)
        tokens = self._callback(browser.session, browser.chosen, request.args.to_dict())
        if not tokens:
            return page("The login was refused.", status=400)
        if not isinstance(tokens, dict) or not {"access_token", "token_type"} <= tokens.keys():
            return wrong_result("callback", tokens, "all the tokens or None")
        user = browser.chosen.user_of(str(tokens.get("id_token")))
        if not user:
            return page("The ID token was refused.", status=400)
        browser.session.update(user=user, tokens=tokens)
        browser.logged_in_at = browser.chosen
        return self._remember(browser, request, redirect("/", 303))

    def _leave(self, request: Request) -> Response:
        browser = self._browser(request)
        if browser.logged_in_at and browser.session.get("user"):
            self._logout(browser.session, browser.logged_in_at)
        return redirect("/", 303)

    def reply(self, request: Request) -> Response:
        """The page for a request, also if a server can't be used."""
        try:
            return super().reply(request)
        except MetadataError as error:
            return page(str(error), status=502)


def _name(server: Server) -> str:
    return server.issuer.removeprefix("https://")


def _photos(server: Server, tokens: Tokens | None) -> str:
    if not server.photos or not tokens:
        return "The shop has no access to your photos."
    address = f"{server.photos}/photos"
    reply = web.get(address, headers=bearer(tokens["access_token"]))
    if reply.status_code == 401 and "refresh_token" in tokens and (fresh := server.refresh(tokens["refresh_token"])):
        tokens.update(fresh)
        reply = web.get(address, headers=bearer(tokens["access_token"]))
    return (f"Your photos: {', '.join(reply.json()['photos'])}" if reply.ok
            else "The photo service rejected the shop's request.")
