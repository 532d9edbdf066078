"""Raft, and quorum replication with R = W = 1, for clients that soon give up; and which of their reads are stale."""

from __future__ import annotations

from typing import Any

from dslab.protocols.quorum import protocol as quorum
from dslab.protocols.raft import protocol as raft
from dslab.sim import Client, ClientRequest, Network, System

from .cases import request
from .protocol import LATENCY

KEY = "price"
PATIENCE = 200       # ms until a client gives up
EVERY = 250          # ms between the requests of one client
ROUNDS = 20

# c1 raises the price, and the others read it when the write has had time to reach every server.
REQUESTS = [request(EVERY * turn + later, client, command) for turn in range(1, ROUNDS + 1)
            for client, later, command in (("c1", 0, f"{KEY}={turn}"), ("c2", 100, KEY), ("c3", 100, KEY))]


class Visitor(Client):
    """Follows a server's hint to the leader, but gives up in time. Its request then stays open in the history."""

    def invoke(self, command: Any, to: str | None) -> None:
        super().invoke(command, to)
        self.set_timer("retry", after=PATIENCE)

    def _ask(self) -> None:
        self.send(self.contact, ClientRequest(self.number, self.command))

    def on_retry_timeout(self) -> None:
        self._open, self.command = False, None


class QuorumVisitor(Visitor):
    """A replica replies with a version and a value, and this client keeps the value."""

    def complete(self, result: Any) -> None:
        super().complete(result[1])


def never_old() -> System:
    """Raft, with reads and writes in its log."""
    return System(raft.Server, 3, clients=3, client=Visitor, network=Network(latency=LATENCY), name="raft")


def always_answers() -> System:
    """Replicas that reply without waiting for each other."""
    return System(quorum.Replica, 3, clients=3, client=QuorumVisitor, network=Network(latency=LATENCY),
                  options={"R": 1, "W": 1}, name="quorum")


def is_old(operation: dict[str, Any], history: list[dict[str, Any]]) -> bool:
    """Whether a newer price had been written and acknowledged before this answered operation began. Prices rise."""
    writes = [other for other in history if "=" in other["command"]]
    return any(int(other["result"] or 0) > int(operation["result"] or 0) for other in writes
               if other["completed"] is not None and other["completed"] < operation["invoked"])
