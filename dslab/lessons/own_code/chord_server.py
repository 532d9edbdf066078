"""The base class for a student's Chord lookup. It has correct tables, never repairs them, and talks to the client."""

from __future__ import annotations

from typing import Any

from dslab.protocols.chord.steps import BITS, POSITIONS
from dslab.protocols.identifiers import between, way
from dslab.sim import Client, ClientReply, ClientRequest, Node, NodeError
from dslab.sim.commands import Commands

PLACES = {size: {f"n{index + 1}": at for index, at in enumerate(ring)} for size, ring in POSITIONS.items()}


def clockwise(ring_size: int, start: int) -> list[str]:
    """Return the names of all servers, beginning with the first at or after a position."""
    places = PLACES[ring_size]
    return sorted(places, key=lambda name: way(start, places[name], BITS))


def tables_of(ring_size: int, name: str) -> dict[str, Any]:
    """Return a server's tables, under the names that the ring's picture reads."""
    position = PLACES[ring_size][name]
    others = clockwise(ring_size, position)[1:]
    starts = [(position + 2**power) % 2**BITS for power in range(BITS)]
    fingers = [[start, clockwise(ring_size, start)[0]] for start in starts]
    return {"position": position, "bits": BITS, "predecessor": others[-1], "successors": others[:3], "fingers": fingers}


def key_of(request: ClientRequest) -> int:
    """Return the position in a request such as "#54"."""
    return int(str(request.command).removeprefix("#")) % 2**BITS


class Server(Node):
    """A Chord server that is given its `position`, `predecessor`, `successors` and `fingers`."""

    look_up: Any  # the answer defines it
    ring_size = 10
    _newest_request = 0
    _waiting_client: str | None = None
    _sent_to_itself = 0
    # These are properties, so that an answer need not call `super()`, and cannot change the tables.
    position = property(lambda self: self.position_of(self.id))
    predecessor = property(lambda self: tables_of(self.ring_size, self.id)["predecessor"])
    successors = property(lambda self: tables_of(self.ring_size, self.id)["successors"])
    fingers = property(lambda self: tables_of(self.ring_size, self.id)["fingers"])

    def position_of(self, name: str) -> int:
        """Return the position of a server."""
        if not isinstance(name, str) or name not in PLACES[self.ring_size]:
            raise NodeError(f"{name!r} is not the name of a server, such as {self.id!r}")
        return PLACES[self.ring_size][name]

    def between(self, x: int, low: int, high: int) -> bool:
        """Tell whether you pass `x` when you go clockwise from `low` to `high`. Both ends are excluded."""
        return bool(between(x, low, high, BITS))

    def send(self, to: str, m: object) -> None:
        """Send a message. One to this server itself takes no time, so a loop of them would stop the run's clock."""
        if to == self.id:
            self._sent_to_itself += 1
        if self._sent_to_itself > 100:
            raise NodeError(f"{self.id} keeps sending messages to itself, and its lookup does not end")
        super().send(to, m)

    def finish(self, owner: str) -> None:
        """End the lookup, and tell the client the name of the key's owner."""
        self.position_of(owner)  # refuses anything but a name
        if self._waiting_client is None:
            raise NodeError("`finish` was called, but no lookup is in progress: ignore replies once a lookup has ended")
        self.send(self._waiting_client, ClientReply(self._newest_request, ok=True, result=owner))
        self._waiting_client = None

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if m.number > self._newest_request:
            self._newest_request = m.number
            self._waiting_client = sender
            self._sent_to_itself = 0
            self.look_up(key_of(m))


COMMANDS = Commands("#<number 54>", stubs=[Server])


class WaitingClient(Client):
    """A client that never asks another server, since that would hide a lookup that is stuck."""

    def _ask(self) -> None:
        self.send(self.contact, ClientRequest(self.number, self.command))
