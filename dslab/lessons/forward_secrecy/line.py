"""A customer's connection to the shop, and the line under it, on which every record is kept."""

from __future__ import annotations

import functools
import socket
import ssl
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import TypeVar

from dslab.services.student.clock import TICK, Stopwatch
from dslab.services.student.old_shop import Shop
from dslab.services.student.process import HOST
from dslab.services.tls import Authority, Identity
from dslab.services.tls.records import HEADER, Record, pieces
from dslab.sim import DslabError

T = TypeVar("T")

SHOP = "shop.test"
PAYMENT = "pay 10, card 4929 3100, order 7"
RSA, ECDHE, MODERN = CUSTOMERS = "TLS 1.2 with RSA", "TLS 1.2 with ECDHE", "TLS 1.3"
RSA_CIPHER = "AES128-GCM-SHA256"
PATIENCE = 3  # seconds of a student's server for one connection
_MOST_RECORDS = 100


@functools.cache
def certificates() -> tuple[Authority, Identity]:
    """The authority, and the shop's RSA key with its certificate. They last as long as this process."""
    authority = Authority()
    return authority, authority.issue(SHOP, key="rsa")


def customer(kind: str) -> ssl.SSLContext:
    """The settings of a customer who knows only this version and key exchange."""
    if kind not in CUSTOMERS:
        raise DslabError(f"unknown connection type {kind!r}: choose from {', '.join(map(repr, CUSTOMERS))}")
    context = certificates()[0].client_context()
    context.maximum_version = context.minimum_version = ssl.TLSVersion["TLSv1_3" if kind == MODERN else "TLSv1_2"]
    context.set_ciphers(RSA_CIPHER if kind == RSA else "ECDHE:!eNULL")
    return context


def own_shop(remembers: bool = False) -> Shop:
    """A shop that serves all three customers with the same key."""
    context = certificates()[1].server_context()
    context.minimum_version, context.num_tickets = ssl.TLSVersion.TLSv1_2, 0
    context.set_ciphers(f"{RSA_CIPHER}:ECDHE-RSA-{RSA_CIPHER}")
    return Shop(context, remembers)


class Line:
    """The way between customer and shop. With the `pid` of the shop, it raises TimeoutError if that is too slow."""

    def __init__(self, connection: socket.socket, pid: int | None = None) -> None:
        self.socket, self._watch = connection, Stopwatch(pid) if pid else None
        self.records: list[Record] = []
        connection.settimeout(TICK)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def send(self, data: bytes) -> None:
        """Sends whole records to the shop."""
        self.records += [Record(True, raw) for raw in pieces(data, 3, 2)]
        if data:
            self.socket.sendall(data)

    def receive(self) -> Record:
        """The shop's next record."""
        if len(self.records) > _MOST_RECORDS:
            raise ConnectionError
        header = self.read(HEADER)
        self.records.append(Record(False, header + self.read(int.from_bytes(header[3:]))))
        return self.records[-1]

    def read(self, length: int) -> bytes:
        """So many bytes; raises ConnectionError if the shop hangs up first."""
        data = b""
        while len(data) < length:
            if self._watch and self._watch.read() > PATIENCE:
                raise TimeoutError
            with suppress(TimeoutError):
                if not (more := self.socket.recv(length - len(data))):
                    raise ConnectionError
                data += more
        return data


@contextmanager
def connected(shop: Shop) -> Iterator[Line]:
    """A TCP connection to a shop in this process. When it ends, the shop has dealt with all that was sent."""
    with socket.create_server((HOST, 0)) as listener:
        line = Line(socket.create_connection(listener.getsockname()))
        serving = threading.Thread(target=shop.serve, args=[listener.accept()[0]], daemon=True)
    serving.start()
    with line.socket:
        yield line
        with suppress(OSError):
            line.socket.shutdown(socket.SHUT_WR)
        serving.join()


def pay(line: Line, context: ssl.SSLContext, meanwhile: Callable[[], None] = lambda: None) -> bool:
    """Whether the customer reads "paid". An attacker acts `meanwhile`: after the payment, before the reply is read."""
    incoming, outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
    tls = context.wrap_bio(incoming, outgoing, server_hostname=SHOP)

    def finish(step: Callable[[], T]) -> T:
        while True:
            try:
                return step()
            except ssl.SSLWantReadError:
                line.send(outgoing.read())
                incoming.write(line.receive().raw)

    try:
        finish(tls.do_handshake)
        tls.write(f"{PAYMENT}\n".encode())
        line.send(outgoing.read())
        meanwhile()
        return finish(tls.read) == b"paid\n"
    except OSError:
        return False
