"""One member of the stand-in: its copy of the tree, the changes on their way to it, and its clients' watches."""

from __future__ import annotations

import asyncio
import struct
from collections import deque
from collections.abc import Callable
from typing import NamedTuple

from dslab.services.background import Writer

from ..packets import CHILDREN, DELETED, NO_NODE, NOTIFICATION, Request, buffer
from .tree import Change, RefusedError, Tree

_CONNECTED = 3  # the state in a notification


class Arrival(NamedTuple):
    """A change that the leader has sent; without one, the mark for a `sync`. The client at `asker` gets the reply."""

    sent: float
    change: Change | None
    asker: Writer | None
    reply: Callable[[int, bytes], None]


class Member:
    """Its methods are for the event loop.

    Attributes:
        role: as in `Status`; a paused member keeps its role until the others give it up.
        cut_off: a partition separates it from the leader.
        clients: {connection: its session}.
    """

    def __init__(self) -> None:
        self.cut_off = False
        self.role, self.paused, self.delay = "down", False, 0.0
        self.tree = Tree()
        self.clients: dict[Writer, int] = {}
        self.arrivals: deque[Arrival] = deque()
        self._watches: dict[tuple[bool, str], dict[Writer, None]] = {}  # by whether it is on children, and path

    @property
    def serves(self) -> bool:
        """Whether it takes clients."""
        return self.role in ("leader", "follower")

    @property
    def in_touch(self) -> bool:
        """Whether it is neither paused nor cut off."""
        return not self.paused and not self.cut_off

    def stop_serving(self, role: str) -> None:
        """Drops its clients. Their watches go with the connections."""
        self.role, self._watches = role, {}
        self.arrivals.clear()
        for connection in self.clients:
            connection.close()

    def read(self, request: Request, connection: Writer) -> tuple[int, bytes]:
        """The error code and the reply, from its own copy."""
        try:
            code, reply = 0, self.tree.read(request)
        except RefusedError as refused:
            code, reply = refused.args[0], b""
        if request.watch and (code != NO_NODE or request.operation == "exists"):
            self._watches.setdefault((request.operation.startswith("children"), request.path), {})[connection] = None
        return code, reply

    def catch_up(self) -> None:
        """Applies the changes that are due."""
        now, delay = asyncio.get_running_loop().time(), self.delay * (self.role == "follower")
        while self.arrivals and self.in_touch and self.arrivals[0].sent + delay <= now:
            _, change, asker, reply = self.arrivals.popleft()
            code, body = self._apply(change, asker) if change else (0, b"")
            if asker in self.clients:
                reply(code, body)

    def _apply(self, change: Change, asker: Writer | None) -> tuple[int, bytes]:
        try:
            body = self.tree.apply(change)
        except RefusedError as refused:
            return refused.args[0], b""
        for kind, path in self.tree.events:
            told: dict[Writer, None] = {}
            for on_children in (False, True) if kind == DELETED else (kind == CHILDREN,):
                told |= self._watches.pop((on_children, path), {})
            packet = buffer(struct.pack("!iqiii", NOTIFICATION, -1, 0, kind, _CONNECTED) + buffer(path.encode()))
            for connection in told:
                if not connection.is_closing():
                    connection.write(packet)
        if change.request.operation == "close":
            for connection, session in self.clients.items():
                if session == change.session and connection is not asker:
                    connection.close()
        return 0, body
