"""Lets a template drive the course's servers without the simulator."""

from collections.abc import Mapping, Sequence
from typing import Any

from dslab.sim import Node
from dslab.sim.timers import Timer

Mail = list[tuple[str, str, Any]]  # source, target, message


class ByHand(Node):
    """A server without timers. It puts what it sends into the list `mail`."""

    mail: Mail

    def send(self, to: str, m: object) -> None:
        self.mail.append((self.id, to, m))

    def set_timer(self, name: Timer, after: float | None = None, **when: Any) -> None:
        """The question says who times out."""

    def cancel_timer(self, name: Timer) -> None:
        """No timer runs."""


def start_by_hand(server: type[Node], names: Sequence[str], mail: Mail) -> dict[str, Any]:
    """Start a server of this class for each name. All of them send into `mail`."""
    driven = type(server.__name__, (ByHand, server), {"mail": mail})
    servers = {name: driven() for name in names}
    for name, node in servers.items():
        node.id, node.peers = name, [peer for peer in names if peer != name]
        node.on_start()
    return servers


def hand_over(servers: Mapping[str, Any], mail: Mail) -> None:
    """Give each message to its target's handler, until `mail` is empty."""
    while mail:
        source, target, m = mail.pop(0)
        getattr(servers[target], f"on_{type(m).__name__.lower()}")(source, m)
