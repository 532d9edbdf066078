"""The lesson's sites for a client that is written with Authlib."""

from __future__ import annotations

from typing import Any

import requests
from flask import Flask

from dslab.services.web.client import OUTGOING, connected
from dslab.services.web.messages import Reply, Request

from .stage import CALLBACK, LOGIN, SHOP, Stage


class LocalSites(Stage):
    """The lesson's sites login.test and photos.test, which run inside this process instead of on a network.

    To reach them with a `requests.Session`, pass the session to `connect`.

    Attributes:
        secret: the shop's client secret at login.test.
    """

    def __init__(self) -> None:
        super().__init__()
        self.secret = self.secrets[LOGIN]

    def connect(self, session: requests.Session) -> requests.Session:
        """Routes all requests of `session` to these sites instead of the network, and returns the session."""
        def send(request: Request) -> Reply:
            during_a_visit = OUTGOING.get(None)
            return during_a_visit(request) if during_a_visit else self.web.deliver(SHOP, request)

        return connected(send, session)

    def host(self, app: Flask, provider: Any) -> None:
        """Serves your Flask application `app` as the shop, prints.test.

        `provider` is the shop's Authlib client, whose requests then go to these local sites instead of the network.
        """
        session = provider.client_cls
        provider.client_cls = lambda **settings: self.connect(session(**settings))
        self.web.sites[SHOP] = app

    def allow(self, address: str, user: str, password: str | None = None) -> str | None:
        """Opens `address` in a new browser, logs in as `user` (with the right password by default) and allows access.

        Returns:
            The callback address, which the browser has not opened yet, or None if the login did not get that far.
        """
        browser = self.web.visitor(user)
        browser.open(address, stop_at=CALLBACK)
        if "Log in" in browser.controls:
            browser.fill("username", user)
            browser.fill("password", self.passwords[user] if password is None else password)
            browser.click("Log in", stop_at=CALLBACK)
        if "Allow" in browser.controls:
            browser.click("Allow", stop_at=CALLBACK)
        return browser.address if browser.address.startswith(CALLBACK) else None
