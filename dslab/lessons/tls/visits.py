"""A student's client meets a shop and three impostors, on real sockets. The servers note what they receive."""

from __future__ import annotations

import contextlib
import json
import selectors
import socket
from collections.abc import Callable, Sequence
from typing import Any

from dslab.services.student.clients import Client, Clients, TooSlowError
from dslab.services.student.customer import LONGEST_RESULT, run_client
from dslab.services.student.launch import LaunchError, launch
from dslab.services.student.process import HOST, Log
from dslab.services.tls import Authority
from dslab.services.tls.ends import End
from dslab.sim.wording import listed

SERVERS = TRUE, FORGED, OTHER, EXPIRED = "the true shop", "forged certificate", "another name", "expired certificate"
_STORIES = {
    TRUE: "the real shop answers.",
    FORGED: "an impostor answers. It has signed a certificate for {names} itself.",
    OTHER: "an impostor answers. It has a genuine certificate for {names}.",
    EXPIRED: "an impostor answers. It has found the shop's old key, whose certificate expired yesterday.",
}
_MAX_BYTES = 65_536
_SYSTEM_SECONDS = 10  # for connecting and sending, which the operating system does without the client


class Visit:
    """One call of the client: it wants to send `order` to the shop `name`, and `server`, one of `SERVERS`, answers.

    `other_names` replaces the usual names in the server's certificate.

    Attributes:
        names: the names in the server's certificate.
        end: the server's end of TLS.
        arrived: the client's bytes, as they crossed the network.
        result: what the client says that it has returned; "" if it has not.
    """

    def __init__(self, server: str, authority: Authority, name: str, order: bytes, reply: bytes,
                 other_names: Sequence[str] = ()) -> None:
        self.server, self.authority, self.name, self.order, self.reply = server, authority, name, order, reply
        signer = Authority(authority.name) if server == FORGED else authority
        usual_names = (f"my{name}", f"{name}.evil.test") if server == OTHER else (name,)
        self.names = names = other_names or usual_names
        self.identity = signer.issue(*names, expired=server == EXPIRED)
        self.story = (f"Your client wants {name} as its server, and "
                      + _STORIES[server].format(names=" and ".join(names)))
        if server == TRUE and other_names:
            self.story += f" Its certificate is for {listed(names)}."
        self.end = End(self.identity.server_context())
        self.arrived, self.result, self.replied = b"", "", False

    @property
    def unencrypted(self) -> bool:
        """Whether the client began with something other than a handshake, or sent the order past TLS."""
        return self.arrived[:1] not in (b"", b"\x16") or self.order in self.arrived

    def answer(self, arrived: bytes) -> bytes:
        """What the server sends back. An impostor replies to an order just as the shop does."""
        self.arrived += arrived
        leaving = self.end.take(arrived)
        if len(self.end.received) >= len(self.order) and not self.replied and not self.end.error:
            self.replied = True
            leaving += self.end.encrypt(self.reply) + self.end.goodbye()
        return leaving


class _Line:
    """The server's socket during one visit."""

    def __init__(self, visit: Visit, clients: Clients) -> None:
        self._visit, self._selector, self.closed = visit, clients.selector, False
        self._socket = clients.server.new_socket()
        self._socket.settimeout(_SYSTEM_SECONDS)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._selector.register(self._socket, selectors.EVENT_READ, self)
        if self._socket.connect_ex((HOST, clients.server.port)):
            self.close()

    def receive(self) -> None:
        arrived = b""
        with contextlib.suppress(OSError):
            arrived = self._socket.recv(4096)
            self._socket.sendall(self._visit.answer(arrived))
            if self._visit.replied or self._visit.end.error:
                self._socket.shutdown(socket.SHUT_WR)
        if not arrived or len(self._visit.arrived) > _MAX_BYTES:
            self.close()

    def close(self) -> None:
        if not self.closed:
            self.closed = True
            self._selector.unregister(self._socket)
            self._socket.close()


def make_visits(client: Callable[..., Any], visits: Sequence[Visit]) -> Log:
    """Runs the client in a process of its own, up to the first visit from which it does not return.

    Raises:
        LaunchError: it can't be started.
    """
    try:
        process = launch(client, through=run_client)
    except LaunchError as error:
        if not isinstance(error.__context__, TypeError):
            raise
        raise LaunchError("Your client runs in a separate process, and a context, key or socket cannot be copied "
                          "there. Which variable does it take from outside the function?") from None
    with contextlib.closing(Clients(process)) as clients:
        try:
            control = clients.connect("control")
            for visit in visits:
                _make(visit, clients, control)
                if not visit.result:
                    break
        finally:
            log = process.stop()
    return log


def _make(visit: Visit, clients: Clients, control: Client) -> None:
    control.send(json.dumps([visit.name, visit.authority.pem, visit.order.decode("latin-1")]).encode() + b"\n")
    with contextlib.closing(_Line(visit, clients)) as line, contextlib.suppress(TooSlowError):
        if clients.wait(lambda: line.closed and control.has_reply()):
            visit.result = "".join(filter(str.isprintable, control.reply().decode(errors="replace")))[:LONGEST_RESULT]
