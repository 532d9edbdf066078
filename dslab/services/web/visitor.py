"""Somebody who opens pages, fills in forms and clicks."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from http.cookiejar import CookieJar
from typing import Any, Protocol

import requests

from .client import connected
from .messages import Reply, Request, VisitError, joined, location, short
from .page import Control, Page

MAX_REDIRECTS = 12  # in one step; fewer than browsers allow, so that every kind of visitor gives up alike
BLANK = Reply(200, [("content-type", "text/html")], b"")


class Sites(Protocol):
    """What a visitor needs of a `Web`."""

    def site_of(self, url: str) -> str | None: ...
    def deliver(self, sender: str, request: Request) -> Reply: ...


class Visitor(ABC):
    """Its steps raise VisitError if it can't go on, and any exception that a site lets out.

    Attributes:
        address, status, html: of the page that it got last.
    """

    def __init__(self, web: Sites, name: str) -> None:
        self.web, self.name = web, name
        self.address, self.status, self.html = "", 0, ""
        self._page = Page("")
        self._stop_at: str | None = None
        self._redirects = 0
        self._failure: Exception | None = None

    @property
    def text(self) -> str:
        """The page's words, with one space between them."""
        return self._page.text

    @property
    def controls(self) -> list[str]:
        """The texts of the page's links and buttons."""
        return [control.text for control in self._page.controls]

    def open(self, address: str, *, stop_at: str | None = None) -> None:
        """Goes to an address and follows redirects.

        Args:
            stop_at: a request whose address begins like this is not delivered. It becomes `address`, with a blank page.
        """
        self._step(address, stop_at, lambda: self._open(address))

    def click(self, text: str, *, stop_at: str | None = None) -> None:
        """Clicks the first link or button with this text; `stop_at` is as in `open`."""
        if text not in self.controls:
            raise VisitError(f'{self.name} cannot find the link or button "{text}" at {short(self.address)}.')
        control = self._page.controls[self.controls.index(text)]
        self._step(joined(self.address, control.address), stop_at, lambda: self._click(control))

    def fill(self, field: str, value: str) -> None:
        """Types into the first field with this name."""
        if not any(field in form.typed for form in self._page.forms):
            raise VisitError(f'{self.name} cannot find the field "{field}" at {short(self.address)}.')
        self._fill(field, value)

    def _step(self, address: str, stop_at: str | None, act: Callable[[], None]) -> None:
        self._stop_at, self._redirects, self._failure = stop_at, 0, None
        self._check(address)
        act()
        self._page = Page(self.html)
        if self._failure is not None:
            raise self._failure

    def _check(self, address: str) -> None:
        if self.web.site_of(address) is None:
            raise VisitError(f"{self.name} is sent to {short(address)}, but there is no such site.")

    def _load(self, request: Request) -> Reply:
        """The reply to a request for a page. After a failure it is blank, so that the step ends."""
        reply = BLANK
        try:
            if self._stop_at is None or not request.url.startswith(self._stop_at):
                reply = self.web.deliver(self.name, request)
            if target := location(request.url, reply):
                self._check(target)
                self._redirects += 1
                if self._redirects > MAX_REDIRECTS:
                    raise VisitError(f"{self.name} gives up after {MAX_REDIRECTS} redirects, at {short(request.url)}.")
        except Exception as error:
            reply, self._failure = BLANK, error
        self.address, self.status, self.html = request.url, reply.status, reply.body.decode(errors="replace")
        return reply

    def _stuck(self) -> VisitError:
        return VisitError(f"{self.name}'s browser cannot use the page at {short(self.address)}.")

    @abstractmethod
    def cookies(self, site: str) -> dict[str, str]:
        """The cookies that it keeps for a site."""

    @abstractmethod
    def set_cookies(self, site: str, cookies: Mapping[str, str]) -> None:
        """Keeps these cookies as if the site had set them."""

    @abstractmethod
    def _open(self, address: str) -> None: ...

    @abstractmethod
    def _click(self, control: Control) -> None: ...

    @abstractmethod
    def _fill(self, field: str, value: str) -> None: ...


class HttpVisitor(Visitor):
    """Takes a browser's steps with `requests`. It sends no Referer, and does not know SameSite."""

    def __init__(self, web: Sites, name: str) -> None:
        super().__init__(web, name)
        self._session = connected(self._load)

    def cookies(self, site: str) -> dict[str, str]:
        jar = self._session.cookies
        return {one.name: one.value or "" for one in CookieJar.__iter__(jar) if one.domain.lstrip(".") == site}

    def set_cookies(self, site: str, cookies: Mapping[str, str]) -> None:
        for name, value in cookies.items():
            self._session.cookies.set(name, value, domain=site)

    def _request(self, method: str, address: str, **options: Any) -> None:
        try:
            self._session.request(method, address, **options)
        except (requests.RequestException, ValueError):
            raise self._stuck() from None

    def _open(self, address: str) -> None:
        self._request("GET", address)

    def _click(self, control: Control) -> None:
        address = joined(self.address, control.address)
        if control.form is None:
            self._open(address)
        elif control.form.method == "POST":
            self._request("POST", address, data=control.form.values | control.values)
        else:
            self._request("GET", address.partition("?")[0], params=control.form.values | control.values)

    def _fill(self, field: str, value: str) -> None:
        next(form for form in self._page.forms if field in form.typed).values[field] = value
