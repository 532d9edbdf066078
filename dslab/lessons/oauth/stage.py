"""The test bed for one scene: its sites and people, in a small web of their own, with keys made for the scene."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, urlencode, urlsplit

from dslab.services.oauth.logins import Logins
from dslab.services.oauth.photos import PhotoAPI
from dslab.services.oauth.records import Client, Defences
from dslab.services.oauth.server import AuthorizationServer
from dslab.services.web import Exchange, Visitor, Web
from dslab.services.web.browser import Browser
from dslab.sim.conversation import Note

SHOP, LOGIN, SECOND, PHOTOS = "prints.test", "login.test", "second.test", "photos.test"
MALLORYS, NEIGHBOUR, QUIZ = "mallory.test", "prints.test.mallory.test", "quiz.test"  # all three belong to Mallory
HOME, CALLBACK = f"https://{SHOP}/", f"https://{SHOP}/callback"
ALBUMS = {"Ann": ("beach.jpg", "cat.jpg"), "Ben": ("bike.jpg",), "Mallory": ("mask.jpg",)}
DEFENCES = ("PKCE", "state", "issuer", "exact address", "single use", "strict PKCE", "secret")


class Outcome(NamedTuple):
    """How a scene ended."""

    harm: bool
    headline: str


def query_of(address: str) -> dict[str, str]:
    """The values after the question mark."""
    return dict(parse_qsl(urlsplit(address).query))


def changed(address: str, **values: str | None) -> str:
    """The address with other values; None removes one."""
    query = {name: value for name, value in (query_of(address) | values).items() if value is not None}
    return f"{address.partition('?')[0]}?{urlencode(query)}"


def without_challenge(address: str) -> str:
    """A request for a code, as if the application did not use PKCE."""
    return changed(address, code_challenge=None, code_challenge_method=None)


class Stage:
    """The print shop, two honest authorization servers, the photo service, and their visitors.

    Args:
        without: the `DEFENCES` that are switched off. Without "PKCE", the server also ignores a student's challenge.
        shop: shop(servers=…) makes a student's application, in place of the ready one.
        browser: a real browser for Ann. The others always use an HTTP client.
        albums: each user's photos.
    """

    def __init__(self, without: Collection[str] = (), shop: Callable[..., Any] | None = None,
                 browser: Browser | None = None, albums: Mapping[str, Sequence[str]] = ALBUMS) -> None:
        self._without, self.albums, self._browser = without, albums, browser
        self.notes: list[tuple[int, Note]] = []  # each after so many exchanges
        self.passwords = {name: secrets.token_urlsafe() for name in albums}
        self.secrets = {host: None if "secret" in without else secrets.token_urlsafe()
                        for host in (LOGIN, SECOND, MALLORYS)}
        self.server = self._server(LOGIN)
        self.api = PhotoAPI(f"https://{PHOTOS}", self.server.issuer, self.server.jwks,
                            photos={name: list(album) for name, album in albums.items()})
        shop = shop or Logins("PKCE" not in without, "state" not in without, "issuer" not in without).shop
        self.web = Web({LOGIN: self.server, SECOND: self._server(SECOND), PHOTOS: self.api,
                        SHOP: shop(servers=list(map(self.registration, self.secrets)))})
        self.ben, self.mallory = self.web.visitor("Ben"), self.web.visitor("Mallory")
        if "PKCE" in without:
            self.ignore_pkce()

    @cached_property
    def ann(self) -> Visitor:
        """The browser of Ann, the user whom Mallory attacks."""
        return self._browser.visitor(self.web, "Ann") if self._browser else self.web.visitor("Ann")

    def registration(self, host: str = LOGIN) -> dict[str, Any]:
        """What the shop knows about an authorization server."""
        return {"issuer": f"https://{host}", "client_id": "prints", "secret": self.secrets[host],
                "redirect_uri": CALLBACK, "photos": f"https://{PHOTOS}" if host == LOGIN else ""}

    def _server(self, host: str) -> AuthorizationServer:
        """It leaves PKCE to the application, or else nobody could see what happens to a shop without it."""
        defences = Defences(exact_redirect="exact address" not in self._without,
                            single_use="single use" not in self._without, pkce_required=False,
                            refuse_downgrade="strict PKCE" not in self._without)
        clients = [Client("prints", "Print Shop", (CALLBACK,), secret=self.secrets[host], refresh_tokens=True),
                   Client("quiz", "Photo Quiz", (f"https://{QUIZ}/callback",), secret=None)]
        return AuthorizationServer(f"https://{host}", clients=clients, users=self.passwords,
                                   audience=f"https://{PHOTOS}", defences=defences)

    def ignore_pkce(self) -> None:
        """From now on, the authorization server takes no notice of challenges and verifiers."""
        def ignoring(environ: dict[str, Any], start_response: Any) -> Any:
            query = without_challenge(f"?{environ['QUERY_STRING']}").removeprefix("?")
            return self.server(environ | {"QUERY_STRING": query}, start_response)

        self.server.defences = replace(self.server.defences, refuse_downgrade=False)
        self.web.sites[LOGIN] = ignoring

    def begin(self, visitor: Visitor, host: str = LOGIN) -> None:
        """Follows the shop's link to an authorization server."""
        visitor.open(f"{HOME}login?server={host}")

    def link_for(self, visitor: Visitor) -> str:
        """Begins a login, but only notes where the shop wants to send the visitor."""
        visitor.open(f"{HOME}login?server={LOGIN}", stop_at=f"https://{LOGIN}/")
        return visitor.address

    def consent(self, visitor: Visitor, button: str = "Allow", stop_at: str | None = None) -> str:
        """Fills in the pages of an authorization server, as far as they come, and returns where that leads."""
        if "Log in" in visitor.controls:
            visitor.fill("username", visitor.name)
            visitor.fill("password", self.passwords[visitor.name])
            visitor.click("Log in")
        if button in visitor.controls:
            visitor.click(button, stop_at=stop_at)
        return visitor.address

    def log_in(self, visitor: Visitor, host: str = LOGIN, stop_at: str | None = None) -> str:
        """Logs a user in to the shop through the authorization server `host`, and returns the browser's last address.

        `visitor` is the user's browser, such as `sites.ann`. If you pass an address as `stop_at`, the browser stops
        when it is redirected there, without opening the page.
        """
        self.begin(visitor, host)
        return self.consent(visitor, stop_at=stop_at)

    def tell(self, lane: str, text: str, headline: str, *learns: str) -> None:
        """Records something that happens outside the web."""
        self.notes.append((len(self.web.exchanges), Note(lane, text, learns=learns, headline=headline)))

    def requests(self, host: str, path: str) -> list[Exchange]:
        """What has reached an address so far."""
        return [one for one in self.web.exchanges if (one.receiver, one.path) == (host, path)]


def logged_in(visitor: Visitor, user: str) -> bool:
    """Whether the visitor's page is that of the user's account."""
    return f"You are logged in as {user} " in visitor.text
