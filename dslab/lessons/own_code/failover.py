"""The messages and the base class of a student's primary and backup, and the observer that follows both."""

from __future__ import annotations

from typing import Any

from dslab.protocols.failover.protocol import Server, in_short
from dslab.protocols.failover.synchronous import Copy, Stored
from dslab.sim import ClientReply, ClientRequest, Node, message
from dslab.sim.observer import Observer

EARLIEST = 200  # ms of silence before which the backup must not take over
LATEST = 500  # ms of silence by which it must have done so
SLACK = 1  # ms, so that rounding cannot fail an answer that is exactly on a limit


@message
class Heartbeat:
    """{source} tells {target} that it is running."""

    label = "heartbeat"


class Replica(Node):
    """One of the shop's two servers. Its `orders` are a list of names, which is initially empty."""

    durable = {"orders": [], "has_taken_over": False}

    @property
    def is_primary(self) -> bool:
        """Whether this server believes that it is the primary: n1 always does, and n2 once it has taken over."""
        return self.id == "n1" or self.has_taken_over

    def take_over(self) -> None:
        """Make the backup a primary, for the rest of the run."""
        self.has_taken_over = True


class ReplicaObserver(Observer):
    """Notes what a server confirms and when it takes over, and judges the rules that concern one server alone."""

    appearance = {
        "shown_as": Server.shown_as,
        "caption": Server.caption,
        "tint": Server.tint,
        "staging": Server.staging._replace(
            order=("c2", "c1", "n1", "n2"),
            labels={"ClientRequest": "order {command}", "ClientReply": ("{ok?}confirmed", "rejected")},
        ),
    }
    unlisted = ("has_taken_over",)

    def __init__(self) -> None:
        super().__init__()
        self._role = "backup"
        self._orders: list[Any] = []
        self._requests: dict[str, list[ClientRequest]] = {}
        self._waiting: dict[str, tuple[int, object]] = {}  # as the course's synchronous primary keeps it
        self._history: list[tuple[str, str, Any]] = []
        self._heartbeat_ms = 0.0  # when the last one arrived
        self._sign_of_life_ms = 0.0  # when n1 last sent a heartbeat, or n2 last got any message from n1

    def received(self, sender: str, message: Any) -> None:
        if isinstance(message, ClientRequest):
            self._requests.setdefault(sender, []).append(message)
            if self.node.id == "n1" and ("n1", "confirms", message.command) not in self._history:
                self._waiting[sender] = (message.number, message.command)
            self._judge_storing(message.command)
        elif sender == "n1":
            self._sign_of_life_ms = self.now_ms
            if isinstance(message, Heartbeat):
                self._heartbeat_ms = self.now_ms

    def sent(self, target: str, message: Any) -> None:
        self._read_state()
        if isinstance(message, Heartbeat) and self.node.id == "n1":
            self._sign_of_life_ms = self.now_ms
        elif isinstance(message, ClientReply) and message.ok:
            self._note_confirmation(target, message.number)
        elif isinstance(message, Copy | Stored):
            mistake = f"sends a {type(message).__name__} with {message.orders!r:.40}, which is not a list of orders"
            self.require(_listed(message.orders) is not None, "orders", mistake)
        if isinstance(message, Stored):
            self.require(self._role == "backup", "replies", "sends a Stored although it is a primary")
            for order in _listed(message.orders) or ():
                self.require(order in self._orders, "replies", f"acknowledges {order!r}, but does not have it")

    def derived(self) -> dict[str, Any]:
        self._read_state()
        shown = {"role": self._role, "orders": self._orders, "has": in_short(self._orders), "waiting": self._waiting}
        return {**shown, "history": self._history, "sign_of_life_ms": self._sign_of_life_ms}

    def _judge_storing(self, order: Any) -> None:
        was_missing = order not in self._orders
        self._read_state()
        if was_missing and order in self._orders:
            mistake = f"stores {order!r} at a client's request although it is the backup"
            self.require(self._role == "primary", "replies", mistake)

    def _note_confirmation(self, client: str, number: Any) -> None:
        orders = [request.command for request in self._requests.get(client, ()) if request.number == number]
        self.require(orders, "replies", f"confirms request {number!r:.20} although {client} has not sent it")
        for order in orders[:1]:
            self.require(self._role == "primary", "replies", f"confirms {order!r} although it is the backup")
            self.require(order in self._orders, "replies", f"confirms {order!r}, but does not have it")
            self._history.append((self.node.id, "confirms", order))
            if self._waiting.get(client) == (number, order):
                del self._waiting[client]

    def _read_state(self) -> None:
        attributes = vars(self.node)
        orders = _listed(attributes.get("orders"))
        self.require(orders is not None, "orders", "has no list in `self.orders`")
        orders = orders or []
        for order in self._orders:
            self.require(order in orders, "orders", f"had stored {order!r}, but no longer has it")
        for order in orders:
            self.require(orders.count(order) == 1, "orders", f"has stored {order!r} more than once")
        self._orders = orders
        if self.node.id == "n1":
            self._role = "primary"
        elif self._role == "backup" and attributes.get("has_taken_over"):
            self._role = "primary"
            self._history.append((self.node.id, "takes over", orders))
            silence_ms = self.now_ms - self._heartbeat_ms
            mistake = f"takes over after only {silence_ms:.0f} ms without a heartbeat"
            self.require(silence_ms >= EARLIEST - SLACK, "timing", mistake)


def _listed(orders: object) -> list[Any] | None:
    """Return a collection of orders as a new list, or None if it is something else."""
    if isinstance(orders, set | frozenset):
        return sorted(orders, key=repr)
    return list(orders) if isinstance(orders, list | tuple) else None
