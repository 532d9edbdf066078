"""A snapshot of banks that go on paying each other: their balances, and the money on its way.

Every link must deliver each message once and in order, and no bank may crash. A run has one snapshot, which several
banks may start. Each bank keeps its own part of it.

Source: K. M. Chandy, L. Lamport, "Distributed Snapshots: Determining Global States of Distributed Systems", ACM
Transactions on Computer Systems 3(1), 1985.
"""

from __future__ import annotations

from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, Node, System, Violation, World, message, title, violation
from dslab.sim.assumptions import FIFO, NO_CRASH, ONCE, RELIABLE, assumes

OPENING_BALANCE = 100
BOUNDS = {"timeouts": None}      # of an exploration, unless told otherwise: the payments end


@message
class Transfer:
    """{source} pays {amount} to {target}."""

    amount: int
    label = "{amount}"


@message
class Marker:
    """{source} has recorded its balance."""


class Bank(Node):
    """A bank that sends and receives money. A subclass takes the snapshot in `on_marker` and `on_transfer`.

    Attributes:
        payments: the planned payments, each as (ms, payer, receiver, amount). A bank never pays more than it has.
        starts: the banks that start the snapshot unless a marker reaches them first, each as (ms, bank).
        recorded: this bank's balance in the snapshot, or None until it has been recorded.
        channels: for each other bank, the money that the snapshot counts as in transit from that bank.
        waiting: the banks whose marker has not arrived.
    """

    shown_as = ("snapshot",)
    shows = ("balance", "recorded", "channels", "waiting")
    caption = ("has {balance}, recorded {recorded}", "has {balance}")
    payments: tuple[tuple[float, str, str, int], ...] = ((130, "n1", "n3", 10), (160, "n2", "n1", 20))
    starts: tuple[tuple[float, str], ...] = ((100, "n1"),)

    def on_start(self) -> None:
        """Sets the opening balance, clears the snapshot, and sets the timers for this bank's payments and snapshot."""
        self.balance = OPENING_BALANCE
        self.recorded: int | None = None
        self.channels = dict.fromkeys(self.peers, 0)
        self.waiting = list(self.peers)
        self.unpaid = sorted(payment for payment in self.payments if payment[1] == self.id and payment[2] in self.peers)
        if self.unpaid:
            self.set_timer("pay", after=self.unpaid[0][0])
        for ms, bank in self.starts:
            if bank == self.id:
                self.set_timer("snapshot", after=ms)

    def on_pay_timeout(self) -> None:
        """Makes the next planned payment, as far as the balance allows, and sets the timer for the one after it."""
        ms, _, receiver, amount = self.unpaid.pop(0)
        if amount := min(amount, self.balance):
            self.balance -= amount
            self.send(receiver, Transfer(amount))
        if self.unpaid:
            self.set_timer("pay", after=self.unpaid[0][0] - ms)

    def on_snapshot_timeout(self) -> None:
        if self.recorded is None:
            self.record()  # R3

    def on_transfer(self, sender: str, m: Transfer) -> None:
        """Adds the amount of the transfer `m` to this bank's balance."""
        self.balance += m.amount  # R6

    def record(self) -> None:
        """Records this bank's balance in `recorded`, and sends a marker to every other bank."""
        self.recorded = self.balance  # R1
        self.broadcast(Marker())  # R2


class Server(Bank):
    """Records its balance at the first marker, and then each link until that link's marker arrives."""

    def on_marker(self, sender: str, m: Marker) -> None:
        if self.recorded is None:
            self.record()  # R4
        self.waiting = [bank for bank in self.waiting if bank != sender]  # R5

    def on_transfer(self, sender: str, m: Transfer) -> None:
        """Adds the amount of the transfer `m` to this bank's balance.

        If the bank is recording the link from `sender`, it also counts the amount in the snapshot as money in transit.
        """
        super().on_transfer(sender, m)
        if self.records_link(sender):
            self.channels[sender] += m.amount  # R7

    def records_link(self, sender: str) -> bool:
        return self.recorded is not None and sender in self.waiting


@title("Snapshot complete")
@assumes(RELIABLE)
def snapshot_complete(world: World) -> bool:
    """Every bank has recorded its balance and has a marker from every other bank."""
    return all(getattr(bank, "recorded", None) is not None and not bank.waiting for bank in world.servers)


@title("Money adds up")
@assumes(RELIABLE, FIFO)
def money_adds_up(world: World) -> Violation | None:
    """A complete snapshot shows as much money as the banks had at the start."""
    if not snapshot_complete(world):
        return None
    shown = sum(bank.recorded + sum(bank.channels.values()) for bank in world.servers)
    total = OPENING_BALANCE * len(world.servers)
    return None if shown == total else violation(f"the snapshot shows {shown} instead of {total}")


@copyable()
def cluster(nodes: int = 3, *, server: type[Bank] = Server, latency: float | tuple[float, float] = 100,
            fifo: bool = True, **options: Any) -> System:
    """Returns a system of banks n1, n2, ..., each of which starts with a balance of 100.

    Args:
        nodes: the number of servers.
        server: the class that the servers run.
        latency: the one-way delay in ms, or a range (lowest, highest).
        fifo: whether each link delivers its messages in the order in which they were sent.
        options: `payments` lists the payments, each as (time in ms, payer, receiver, amount), and `starts` lists a pair
            (time in ms, bank) for each bank that starts the snapshot.
    """
    system = System(server, nodes, network=Network(latency=latency, fifo=fifo), options=options, always=[money_adds_up],
                    eventually=[snapshot_complete], name="banks")
    return assumes(ONCE, NO_CRASH)(system)
