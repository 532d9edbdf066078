"""Reads the trace of an ensemble moment by moment. It may be a student's file, so each value is checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from dslab.lessons.clusters.moments import Groups, groups_after, majority_of
from dslab.sim import Trace
from dslab.sim.errors import TraceError

ZNODES, FILE = "znodes", "file"  # the two servers of a trace that are no members
MOST_EVENTS, MOST_PARTIES, MOST_NODES, LONGEST_MS = 10_000, 20, 100, 3_600_000
_GAP = 1.0  # ms; events are drawn at least so far apart, so that the clock can stop at each


class Znode(NamedTuple):
    """`owner` is the client with whose session it vanishes, if there is one."""

    path: str
    data: str
    version: int
    owner: str


class Server(NamedTuple):
    """`status` is "up", "crashed" or "paused"; `role` is "leader", "follower", "looking", or empty if not known."""

    name: str
    status: str
    role: str
    zxid: int
    delay_ms: float


class Client(NamedTuple):
    """`session` is "open", "ended" or empty. ZooKeeper last heard of a silent client at `heard_ms`."""

    name: str
    status: str
    server: str
    session: str
    timeout_ms: float
    heard_ms: float
    watches: tuple[str, ...]
    working: bool
    state: str  # what kazoo has told it, if that was recorded

    @property
    def is_silent(self) -> bool:
        """Whether its session is running out."""
        return self.session == "open" and (self.status != "up" or not self.server)


class Line(NamedTuple):
    """A line that has reached the file."""

    client: str
    text: str
    ticket: int | None
    stored: bool


class Moment(NamedTuple):
    """An event at `at` ms and the state after it, with the first `written` lines."""

    at: float
    kind: str
    node: str
    detail: Mapping[str, Any]
    servers: tuple[Server, ...]
    clients: tuple[Client, ...]
    znodes: tuple[Znode, ...]
    written: int
    groups: Groups = ()

    @property
    def majority(self) -> list[str]:
        """The running servers that reach a majority."""
        return majority_of({server.name: server.status for server in self.servers}, self.groups)

    @property
    def leader(self) -> Server | None:
        """The running server that leads."""
        leaders = [one for one in self.servers if one.role == "leader" and one.status == "up"]
        return max(leaders, key=lambda one: one.zxid, default=None)

    def change(self, server: Server) -> int:
        """How many changes of the present leader a server has."""
        return server.zxid & 0xFFFFFFFF if server.zxid >> 32 == (self.leader or server).zxid >> 32 else 0

    def behind(self, server: Server) -> int:
        """How many it lacks. Servers are asked one after another, so only that of a slow one means something."""
        return max(0, self.change(self.leader) - self.change(server)) if self.leader and server.delay_ms else 0


class Recording(NamedTuple):
    """A run of `system` until `until` ms. One without moments has not begun, and `note` says why."""

    system: str = ""
    moments: tuple[Moment, ...] = ()
    lines: tuple[Line, ...] = ()
    until: float = 0
    note: str = ""


def read_recording(trace: Trace) -> Recording:
    """The run in a trace.

    Raises:
        TraceError: it is not that of an ensemble, or is far longer than a lab records.
    """
    try:
        if len(trace) > MOST_EVENTS or len(trace.servers) + len(trace.clients) > MOST_PARTIES:
            raise TraceError(
                f"this trace is too large for a lab, which can show up to {MOST_EVENTS:,} events and {MOST_PARTIES} "
                "servers and clients; record a shorter run"
            )
        return _read(trace)
    except (AttributeError, KeyError, TypeError, ValueError, IndexError, OverflowError):
        raise TraceError("this is not a recording of a ZooKeeper lab; open a file written by `save`") from None


def _read(trace: Trace) -> Recording:
    servers: dict[str, Server] = {}
    clients: dict[str, Client] = {}
    znodes: tuple[Znode, ...] = ()
    moments: list[Moment] = []
    groups: Groups = ()
    written, at = [], -_GAP
    for event, world in zip(trace.events, trace.states()):
        state: Any = world.nodes.get(event.node or "")
        name = _text(event.node or "")
        if name == ZNODES:
            znodes = tuple(
                Znode(_text(path, 200), _text(data), int(version), _text(owner))
                for path, data, version, owner in state.nodes[:MOST_NODES]
            )
        elif name == FILE:
            written = state.lines
        elif name in trace.clients:
            clients[name] = _client(name, state)
        elif name:
            delay_ms = _ms(1000 * int(state.delay_ms))
            if state.role == "leader" and name in servers and servers[name].role != "leader":  # timeouts start anew
                clients = {key: one._replace(heard_ms=_ms(event.time_us)) for key, one in clients.items()}
            servers[name] = Server(name, state.status, _text(state.role), int(state.zxid), delay_ms)
        if event.kind == "vanish":  # part of the end of a session
            moments[-1] = moments[-1]._replace(znodes=znodes)
            continue
        at = 0 if event.kind == "start" and at <= 0 else max(_ms(event.time_us), at + _GAP)
        groups = groups_after(event, groups, [*servers, *clients])
        detail = _detail(event.detail or {})
        moments.append(
            Moment(
                at,
                _text(event.kind),
                name,
                detail,
                tuple(servers.values()),
                tuple(clients.values()),
                znodes,
                len(written),
                groups,
            )
        )
    is_whole = len(moments) > 1 and all(one.written <= len(written) for one in moments)
    if not (is_whole and {ZNODES, FILE} < set(trace.servers)):
        raise ValueError(trace.system)
    lines = tuple(
        Line(_text(client), _text(text), None if ticket is None else int(ticket), bool(stored))
        for client, text, ticket, stored in written
    )
    until = at if moments[-1].kind == "end" else max(at, _ms(trace.until_us))  # else a step back would stay at the end
    return Recording(_text(trace.system), tuple(moments), lines, until)


def _client(name: str, state: Any) -> Client:
    watches = tuple(_text(path, 200) for path in state.watches[:MOST_NODES])
    session = _text(state.server), _text(state.session), _ms(1000 * int(state.timeout_ms)), _ms(state.heard_us)
    return Client(name, state.status, *session, watches, bool(state.working), _text(getattr(state, "state", "")))


def _detail(given: Mapping[str, Any]) -> dict[str, Any]:
    texts = {key: _text(value, 200) for key, value in given.items() if isinstance(value, str)}
    return texts | {"ephemeral": bool(given.get("ephemeral")), "gone": list(map(_text, given.get("gone", ())[:3]))}


def _text(value: object, longest: int = 80) -> str:
    return str(value)[:longest]


def _ms(time_us: int) -> float:
    return max(0, min(int(time_us) // 1000, LONGEST_MS))
