"""The web itself: it hands each request to the site that it names, and records it. It opens no socket."""

from __future__ import annotations

import itertools
import re
import ssl
import threading
from collections.abc import Mapping
from functools import partial

import requests

from dslab.common.certificates import Identity

from . import wsgi
from .client import connected
from .messages import MAX_BODY, Exchange, Reply, Request, VisitError, short
from .tls import Connection, todays_trust
from .visitor import HttpVisitor, Visitor

MAX_OWN_REQUESTS = 20  # that sites may send because of one request
_ADDRESS = re.compile(r"https://([a-z0-9.-]+)(?::443)?(?:[/?#].*)?", re.IGNORECASE | re.ASCII)


class Web:
    """Sites that reach each other over TLS, and nothing else. It handles one request at a time.

    Args:
        sites: WSGI applications by name. The address of "app.test" is https://app.test/.

    Attributes:
        exchanges: every request that reached a site, in the order in which they were sent.
        trust: has the authority that signs the sites' certificates.
        identities: by a site's name, what it shows to new connections in place of its right certificate.
    """

    def __init__(self, sites: Mapping[str, wsgi.Application]) -> None:
        if others := [name for name in sites if not name.endswith(".test")]:
            raise ValueError(f"site names must end in .test, but {others[0]!r} does not")
        self.sites = dict(sites)
        self.exchanges: list[Exchange] = []
        self.trust = todays_trust()
        self.identities: dict[str, Identity] = {}
        self._connections: dict[tuple[str, str], Connection] = {}
        self._places, self._lock = itertools.count(), threading.Lock()

    def visitor(self, name: str) -> Visitor:
        """An HTTP client with its own cookies."""
        return HttpVisitor(self, name)

    def session(self, sender: str) -> requests.Session:
        """A session for requests that no page leads to."""
        return connected(partial(self.deliver, sender))

    def site_of(self, url: str) -> str | None:
        """The name of the site at this address, if there is one."""
        found = _ADDRESS.fullmatch(url)
        return found[1].lower() if found and found[1].lower() in self.sites else None

    def deliver(self, sender: str, request: Request) -> Reply:
        """The site's reply. An exception that the site lets out is raised here.

        Raises:
            VisitError: there is no such site, its certificate is wrong, or it sends too much.
        """
        with self._lock:
            return self._deliver(len(self.exchanges), sender, request)

    def _deliver(self, first: int, sender: str, request: Request) -> Reply:
        if (site := self.site_of(request.url)) is None:
            raise VisitError(f"{sender} sends a request to {short(request.url)}, but there is no such site.")
        if len(request.body) > MAX_BODY:
            raise wsgi.too_large(sender)
        if len(self.exchanges) - first > MAX_OWN_REQUESTS:
            raise VisitError(f"{sender} sends more than {MAX_OWN_REQUESTS} requests for one page.")
        connection = self._connection(sender, site)
        request = connection.to_site(request)
        exchange = Exchange(sender, site, *request, Reply(500, [], b""), next(self._places))
        self.exchanges.append(exchange)
        try:
            reply = wsgi.call(self.sites[site], request, partial(self._deliver, first, site))
            exchange.reply = connection.from_site(wsgi.checked(site, reply))
        finally:
            exchange.replied = next(self._places)
        return exchange.reply

    def _connection(self, sender: str, site: str) -> Connection:
        if (sender, site) not in self._connections:
            try:
                self._connections[sender, site] = Connection(self.trust, site, self.identities.get(site))
            except ssl.SSLCertVerificationError:
                raise VisitError(f"{sender} does not send anything to {site}, because that site presents an invalid "
                                 "certificate.") from None
        return self._connections[sender, site]
