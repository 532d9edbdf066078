"""The small web's connections: real TLS, whose bytes travel through memory."""

from __future__ import annotations

import json
import ssl
from contextlib import suppress
from datetime import UTC, date, datetime
from functools import lru_cache
from typing import Any

from dslab.common.certificates import Authority, Identity

from .messages import Reply, Request


class Trust:
    """An authority, and the settings of those who rely on it. Clients trust no other authority."""

    def __init__(self) -> None:
        self.authority = Authority()
        self.client = self.authority.client_context()
        self._servers: dict[str, ssl.SSLContext] = {}

    def server(self, site: str) -> ssl.SSLContext:
        """The settings of a site that has a right certificate."""
        if site not in self._servers:
            self._servers[site] = self.authority.issue(site).server_context()
        return self._servers[site]


@lru_cache(maxsize=1)
def _trust_on(_day: date) -> Trust:
    return Trust()


def todays_trust() -> Trust:
    """Webs share their certificates, which take time to make. A kernel may run for longer than they are valid."""
    return _trust_on(datetime.now(UTC).date())


class Connection:
    """Both ends of a connection to a site, which shows `identity` or else its right certificate.

    Raises:
        ssl.SSLCertVerificationError: the certificate has another authority or another name, or has expired.
    """

    def __init__(self, trust: Trust, site: str, identity: Identity | None) -> None:
        there, back = ssl.MemoryBIO(), ssl.MemoryBIO()
        server = identity.server_context() if identity else trust.server(site)
        self._client = trust.client.wrap_bio(back, there, server_hostname=site)
        self._server = server.wrap_bio(there, back, server_side=True)
        for end in [self._client, self._server] * 3:  # the third round is for a server that asks for a second hello
            with suppress(ssl.SSLWantReadError):
                end.do_handshake()

    def to_site(self, request: Request) -> Request:
        """The request as the site decrypts it."""
        return Request(*_carried(request, self._client, self._server))

    def from_site(self, reply: Reply) -> Reply:
        """The reply as the client decrypts it."""
        status, headers, body = _carried(reply, self._server, self._client)
        return Reply(status, [(name, value) for name, value in headers], body)


def _carried(message: Request | Reply, sender: ssl.SSLObject, receiver: ssl.SSLObject) -> list[Any]:
    """A message travels as a line of JSON and then its body."""
    data, sent, arrived = memoryview(json.dumps(message[:-1]).encode() + b"\n" + message.body), 0, bytearray()
    while sent < len(data):
        sent += sender.write(data[sent:])
    while len(arrived) < sent:
        arrived += receiver.read(sent - len(arrived))
    head, _, body = bytes(arrived).partition(b"\n")
    return [*json.loads(head), body]
