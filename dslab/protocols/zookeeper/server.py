"""What a server does for clients. It answers pings and reads by itself, and passes all else on to the leader."""

from __future__ import annotations

from dataclasses import dataclass

from dslab.sim import message
from dslab.sim.assumptions import HONEST, STABLE_STORAGE, assumes
from dslab.sim.staging import Staging

from .client import SESSION_TIMEOUT, Closed, Reply, Request, WatchEvent
from .messages import Pong
from .tree import DataTree, Session, Transaction, Znode
from .zab import Peer


@message
class Forward:
    """{source} passes a client's request on to its leader {target}."""

    request: Request
    label = ("{request.op=enqueue?}create", "{request.op}")
    tint = "{request.session.0}"


@message
class Revalidated:
    """{source} tells {target} whether a session is still open: {is_open}."""

    session: Session
    is_open: bool
    label = ("{is_open?}still open", "expired")


@dataclass
class Connection:
    """A client's latest request, its reply once there is one, and the path that the client watches."""

    request: Request
    reply: Reply | None = None
    watch: str | None = None


@assumes(STABLE_STORAGE, HONEST)
class Server(Peer):
    """One server of an ensemble."""

    shows = ("role", "phase", "leader", "vote", "accepted_epoch", "epoch", "log", "commit_index", "zxid", "tree",
             "sessions")  # fmt: skip
    shown_as = ("znodes", "log", "zab")
    caption = (
        "{role=looking?}looking, votes {vote}",
        "{phase=broadcast?}{epoch=1?}{role}",  # epochs matter only once there has been a second leader
        "{phase=broadcast?}{role}, epoch {epoch}",
        "{phase}",
    )
    staging = Staging(picture="Cluster")
    session_timeout: float = SESSION_TIMEOUT

    def on_start(self) -> None:
        self.replica = DataTree()
        self.tree: dict[str, Znode] = {}
        self.sessions: list[str] = []  # the clients that have one
        self.connections: dict[Session, Connection] = {}
        super().on_start()

    def look_for_leader(self) -> None:
        """Without a leader, a server has no clients and ends no sessions."""
        for session in list(self.connections):
            self.disconnect(session)
        for txn in self.log:
            if txn.op == "open":
                self.cancel_timer(("expire", *txn.session))
        super().look_for_leader()

    # ---- any server

    def on_request(self, sender: str, m: Request) -> None:
        connection = self.connections.get(m.session)
        if connection and m.xid < connection.request.xid:
            return
        if self.phase != "broadcast" or m.seen > self.zxid or not (connection or m.op == "connect"):
            self.send(sender, Closed(m.xid))  # a client must never see an older tree than it has seen
        elif connection and connection.reply and m.xid == connection.request.xid:
            self.send(sender, connection.reply)
        else:
            watch = connection.watch if connection and m.op != "connect" else None
            self.connections[m.session] = Connection(m, watch=watch)
            self.touch(m.session)
            self.serve(m)

    def serve(self, m: Request) -> None:
        connection = self.connections[m.session]
        if m.op == "ping":
            self.answer(connection, connection.watch)
        elif m.op == "list":
            self.answer(connection, self.replica.children(m.path))
        elif m.op in ("get", "watch"):
            if m.op == "watch" and m.path in self.tree:
                connection.watch = m.path
            self.answer(connection, self.tree.get(m.path))
        elif self.role == "leader":
            self.on_forward(self.id, Forward(m))
        else:
            self.send(self.vote, Forward(m))

    def answer(self, connection: Connection, result: object) -> None:
        request = connection.request
        connection.reply = Reply(request.xid, request.op, self.zxid, result)
        self.send(request.session[0], connection.reply)

    def disconnect(self, session: Session) -> None:
        self.send(session[0], Closed(self.connections.pop(session).request.xid))

    def on_revalidated(self, sender: str, m: Revalidated) -> None:
        connection = self.connections.get(m.session)
        if connection is None or connection.request.op != "connect" or connection.reply:
            return
        if not m.is_open:
            self.answer(self.connections.pop(m.session), "expired")
        elif m.session in self.replica.sessions:  # or else `apply` answers, when the session is opened here
            self.answer(connection, "connected")

    def apply(self, txn: Transaction) -> None:
        result = self.replica.apply(txn, self.commit_index)
        before, self.tree = self.tree, dict(self.replica.nodes)
        self.sessions = [client for client, _ in self.replica.sessions]
        if txn.op == "close" and txn.session in self.connections:
            self.disconnect(txn.session)
        for session, connection in self.connections.items():
            if (path := connection.watch) and before.get(path) != self.tree.get(path):
                self.send(session[0], WatchEvent(path))
                connection.watch = None  # a watch fires once
            if session == txn.session and txn.op == "open":
                self.answer(connection, "connected")
            elif session == txn.session and txn.xid == connection.request.xid:
                self.answer(connection, result)

    def touch(self, session: Session) -> None:
        """Notes a sign of life. A follower reports it when it answers the leader's next ping."""
        if self.is_timer_set(("expire", *session)):
            self.renew(session)
        elif self.role == "follower" and session not in self.touched:
            self.touched.append(session)

    # ---- the leader, which alone times the sessions

    def begin_broadcast(self) -> None:
        super().begin_broadcast()
        for session in self.replica.sessions:
            self.renew(session)  # a new leader cannot know how long a client has been silent

    def renew(self, session: Session) -> None:
        self.set_timer(("expire", *session), after=self.session_timeout)

    def on_pong(self, sender: str, m: Pong) -> None:
        super().on_pong(sender, m)
        if self.leads(m.epoch):
            for session in m.touched:
                self.touch(session)

    def on_expire_timeout(self, client: str, number: int) -> None:
        self.propose((client, number), "close")

    def on_forward(self, sender: str, m: Forward) -> None:
        if self.role != "leader" or self.phase != "broadcast":
            return
        request, session = m.request, m.request.session
        self.touch(session)
        is_open = self.is_timer_set(("expire", *session))
        proposed = [txn.xid for txn in self.log if txn.session == session]
        if request.op != "connect":
            if is_open and request.xid > max(proposed):  # in the client's order, and no copy twice
                self.propose(session, request.op, request.xid, request.path, request.data)
        elif not proposed:
            self.renew(session)
            self.propose(session, "open")
        elif sender == self.id:
            self.on_revalidated(sender, Revalidated(session, is_open))
        else:
            self.send(sender, Revalidated(session, is_open))
