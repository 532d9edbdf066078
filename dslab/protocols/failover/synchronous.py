"""Synchronous replication: the primary confirms an order only when the backup has stored it.

So a failover loses no confirmed order. In return, each order waits for a round trip to the backup, and none is
confirmed while the backup is silent.

Source: the PostgreSQL manual, "High Availability, Load Balancing, and Replication". Left out: replacing a silent
backup, and a new backup for the new primary, which confirms alone. `primary_backup` has both.
"""

from __future__ import annotations

from dslab.protocols.as_code import code_and_imports
from dslab.sim import ClientReply, ClientRequest, Network, System, message
from dslab.sim.staging import Staging

from .protocol import LATENCY, Backup, Customer, Primary, nothing_lost


@message
class Copy:
    """{source} asks {target} to store the orders {orders}."""

    orders: tuple[object, ...]
    label = "copy {orders.-1}"
    tint = "{orders.-1}"


@message
class Stored:
    """{source} tells {target} that it has stored the orders {orders}."""

    orders: tuple[object, ...]
    label = "stored {orders.-1}"
    tint = "{orders.-1}"


class WaitingPrimary(Primary):
    """Copies each order at once, and confirms it when the backup has acknowledged it."""

    shows = (*Primary.shows, "waiting")
    staging = Staging(order=("c2", "c1", "n1", "n2"))

    def on_start(self) -> None:
        self.waiting: dict[str, tuple[int, object]] = {}  # for each client, its request's number and its order
        super().on_start()

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if m.command not in self.orders:
            self.orders.append(m.command)
        if sender not in self.waiting or m.number > self.waiting[sender][0]:
            self.waiting[sender] = (m.number, m.command)
        self.broadcast(Copy(tuple(self.orders)))

    def on_stored(self, sender: str, m: Stored) -> None:
        for client, (number, order) in list(self.waiting.items()):
            if order in m.orders:  # a late answer to an earlier copy says nothing about this order
                del self.waiting[client]
                self.send(client, ClientReply(number, True, "confirmed"))

    def on_heartbeat_timeout(self) -> None:
        if self.waiting:  # the copy or its answer may have been lost
            self.broadcast(Copy(tuple(self.orders)))
        super().on_heartbeat_timeout()


class AcknowledgingBackup(Backup):
    """Acknowledges copies until it takes over. So a replaced primary can confirm no order that this server lacks."""

    def on_copy(self, sender: str, m: Copy) -> None:
        if self.role == "backup":
            self.orders += m.orders[len(self.orders) :]
            self.send(sender, Stored(tuple(self.orders)))


def cluster() -> System:
    """Returns a shop with two clients, whose primary n1 confirms an order only after the backup n2 acknowledges it."""
    code, imports = code_and_imports(__name__, "cluster()")
    return System(
        {"n1": WaitingPrimary, "n2": AcknowledgingBackup},
        clients=2,
        client=Customer,
        network=Network(LATENCY, fifo=True),
        always=(nothing_lost,),
        name="synchronous replication",
        code=code,
        imports=imports,
        replies="never",  # c2 does not ask again if the backup refuses
    )
