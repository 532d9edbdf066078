"""A client's session, as kazoo keeps it: one server at a time, pings, and the states CONNECTED, SUSPENDED and LOST."""

from __future__ import annotations

from typing import Any, ClassVar

from dslab.sim import Client, message

from .shared_file import FILE
from .tree import NO_ZXID, Session, Zxid

SESSION_TIMEOUT = 300  # ms
PING_SHARE = 0.27  # of the session timeout; kazoo pings a little before a third of it has passed
BACK_OFF = 30  # ms after a server has refused a connection


@message
class Request:
    """{source} sends its {op} request to its server {target}."""

    session: Session
    xid: int
    seen: Zxid
    op: str
    path: str = ""
    data: str = ""
    label = ("{op=ping?}", "{op=enqueue?}create", "{op}")
    tint = "{path?}{session.0}"


@message
class Reply:
    """{source} replies to {target}'s {op} request."""

    xid: int
    op: str
    zxid: Zxid
    result: Any
    label = ("{op=ping?}", "{op=connect?}{result}", "{op=list?}{#result} in line", "{result.owner} has it",
             "{result.data}", "{op=enqueue?}created", "{op=delete?}deleted", "no node")  # fmt: skip


@message
class Closed:
    """{source} closes or refuses {target}'s connection."""

    xid: int
    label = "closed"


@message
class WatchEvent:
    """{source} tells {target} that {path} has changed."""

    path: str
    label = "wake up"


class SessionClient(Client):
    """Makes one call after another, and repeats a call whose connection was lost, as kazoo's `retry` does."""

    session_number: int
    durable: ClassVar[dict[str, Any]] = {"session_number": 0}
    session_timeout: float = SESSION_TIMEOUT

    def returned(self, request: Request, result: Any) -> None:
        """Runs when a call has its result."""
        raise NotImplementedError

    def wake_up(self) -> None:
        """Runs when the watch has fired, or is gone with the connection."""
        raise NotImplementedError

    def change_state(self, state: str) -> None:
        """Runs where kazoo would call a state listener."""
        self.state = state

    def on_start(self) -> None:
        super().on_start()
        self.hosts = [peer for peer in self.peers if peer != FILE]
        self.state = self.server = ""
        self.timeout_ms = self.session_timeout
        self.session_number += 1
        self.xid = self.first_xid = self.session_number << 20  # so that no reply from before a crash fits
        self.seen = NO_ZXID
        self.calls: list[tuple[str, str, str]] = []
        self.pending: Request | None = None
        self.is_overdue = False
        self.watches: list[str] = []
        self.wakeups = 0

    # ---- calls

    def call(self, op: str, path: str, data: str = "") -> None:
        self.calls.append((op, path, data))
        self.send_next_call()

    def send_next_call(self) -> None:
        if self.state == "CONNECTED" and self.calls and not self.pending:
            self.send_request(*self.calls[0])

    def send_request(self, op: str, path: str = "", data: str = "") -> None:
        self.xid += 1
        self.pending = Request((self.id, self.session_number), self.xid, self.seen, op, path, data)
        self.is_overdue = op == "ping"
        self.send(self.server, self.pending)
        if op != "connect":
            self.ping_later()

    def on_reply(self, sender: str, m: Reply) -> None:
        request = self.pending
        if request is None or m.xid != request.xid:
            return
        self.pending, self.seen = None, m.zxid
        if m.op == "connect":
            self.finish_connecting(m.result)
        elif m.op != "ping":
            del self.calls[0]
            if m.op == "watch" and m.result:
                self.watches = [request.path]
            self.returned(request, m.result)
        elif self.watches and m.result is None:  # the watch has fired, and its event was lost
            self.on_watch_event(sender, WatchEvent(self.watches[0]))
        self.send_next_call()

    def on_watch_event(self, sender: str, m: WatchEvent) -> None:
        if sender == self.server and m.path in self.watches:
            self.watches = []
            self.wakeups += 1
            self.wake_up()

    # ---- the connection

    def connect(self, server: str) -> None:
        self.server = server
        self.send_request("connect")
        self.first_xid = self.xid
        self.set_timer("connect", after=self.session_timeout / len(self.hosts))

    def on_connect_timeout(self) -> None:
        self.connect(self.hosts[(self.hosts.index(self.server) + 1) % len(self.hosts)])

    def finish_connecting(self, result: str) -> None:
        if result == "expired":  # only a server can tell, so a client that is cut off stays SUSPENDED
            self.session_number += 1
            self.change_state("LOST")
            self.connect(self.server)
        else:
            self.cancel_timer("connect")
            self.ping_later()
            self.change_state("CONNECTED")

    def ping_later(self) -> None:
        self.set_timer("ping", after=PING_SHARE * self.session_timeout)

    def on_ping_timeout(self) -> None:
        if not self.pending:
            self.send_request("ping")
        elif self.is_overdue:
            self.suspend()
        else:  # a server answers in order, so a ping would only wait behind this request
            self.is_overdue = True
            self.send(self.server, self.pending)
            self.ping_later()

    def on_closed(self, sender: str, m: Closed) -> None:
        if sender != self.server or m.xid < self.first_xid:
            return
        if self.state == "CONNECTED":
            self.suspend()
        else:
            self.pending = None
            self.set_timer("connect", after=BACK_OFF)

    def suspend(self) -> None:
        self.cancel_timer("ping")
        self.change_state("SUSPENDED")
        self.on_connect_timeout()
        if self.watches:
            self.watches = []
            self.wake_up()
