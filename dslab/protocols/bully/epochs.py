"""Bully with epochs: two servers may believe that they lead, but only the one elected last gets anything written.

Source: the election is that of bully/protocol.py. The store numbers the leaders that register with it and refuses what
comes from an earlier one, like the sequencers of a lock service (M. Burrows, "The Chubby Lock Service for
Loosely-Coupled Distributed Systems", OSDI 2006, section 2.4). Nothing here relies on time for safety.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Network, Node, System, message, title, violation

from ..election_properties import all_agree, nobody_follows_lower
from . import protocol as bully

LATENCY, DISK = bully.LATENCY, (1, 3)        # ms one way; ms per durable write


@message
class Register:
    """{source} tells the store that it is now leader."""


@message
class Epoch:
    """The store assigns epoch {epoch} to {target}."""

    epoch: int
    label = "epoch {epoch}"


@message
class Write:
    """{source}, leader of epoch {epoch}, writes {command}."""

    epoch: int
    command: object
    client: str
    number: int
    label = "{command}, epoch {epoch}"


@message
class Written:
    """The store has written {client}'s request {number}."""

    client: str
    number: int


@message
class Refused:
    """The store rejects {target}'s epoch {epoch}, because a later epoch has begun."""

    epoch: int


class Store(Node):
    """Where leaders write; not a server of the election."""

    epoch: int
    written: list[list]
    durable = {"epoch": 0, "written": []}
    shows = ("epoch", "written")
    shown_as = ("election",)

    def on_register(self, sender, m):
        self.epoch += 1
        self.send(sender, Epoch(self.epoch))

    def on_write(self, sender, m):
        if self.valid(m.epoch):
            self.written.append([m.epoch, m.command, sender])
            self.send(sender, Written(m.client, m.number))
        else:
            self.send(sender, Refused(m.epoch))

    def valid(self, epoch):
        return epoch == self.epoch                       # a leader cannot know that it is deposed, but the store does

    def on_coordinator(self, sender, m):
        """The store hears of leaders when they register."""

    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, False))


class CarelessStore(Store):
    """Who leads may write, and it knows best whether it leads (instead of the store comparing epochs)."""

    catalogue = "C1"

    def valid(self, epoch):
        return True


class Server(bully.Server):
    """A server whose clients' commands go to the store while it leads."""

    shows = (*bully.Server.shows, "epoch")
    tint = ""                                            # its colour is that of its epoch

    def on_start(self):
        self.epoch = None                                # of this server's leadership
        super().on_start()

    def win(self):
        super().win()
        self.epoch = None
        self.send("store", Register())

    def on_epoch(self, sender, m):
        self.epoch = m.epoch

    def on_client_request(self, sender, m):
        if self.role != "leader":
            super().on_client_request(sender, m)
        elif self.epoch is None:
            self.send("store", Register())               # again: the first may be lost
        else:
            self.send("store", Write(self.epoch, m.command, sender, m.number))

    def on_written(self, sender, m):
        self.send(m.client, ClientReply(m.number, True, "written"))

    def on_refused(self, sender, m):
        if self.role == "leader" and m.epoch == self.epoch:
            self.elect()                                 # somebody else has led since


MUTANTS = (CarelessStore,)


@title("The last leader writes")
def epochs_grow(world):
    """Once a leader has registered with the store, no earlier leader writes to it."""
    store = world.changed
    if store is None or not getattr(store, "written", None):
        return None
    already = world.memory.get("written", 0)
    world.memory["written"] = len(store.written)
    for epoch, command, leader in store.written[already:]:
        if epoch != store.epoch:
            text = f"the old leader {leader} wrote {command} after epoch {store.epoch} had begun"
            if epoch > store.epoch:                      # the store has lost its disk
                text = f"{leader}, leader of epoch {epoch}, wrote {command} in epoch {store.epoch}"
            return violation(text, nodes=[store.id, leader], expected=f"writes from epoch {store.epoch}",
                             found=f"epoch {epoch}")
    return None


ALWAYS = (epochs_grow, nobody_follows_lower)
EVENTUALLY = (all_agree,)


@copyable(last="clients", starters=("n1",))
def cluster(nodes=5, *, server=Server, store=Store, clients=1, latency=LATENCY, disk=DISK, **options):
    """Servers that elect a leader, and a store that only the last leader can write to.

    Args:
        nodes, clients: how many servers and clients; the store comes on top.
        server, store: the classes to run, or variants of them.
        latency, disk: ms one way and ms per durable write: a number or a pair (lowest, highest).
        options: attributes of the server class, such as answer=40, or starters=("n1",), which is the default.
    """
    options = {"starters": ("n1",), **options}
    classes = {**{f"n{i}": server for i in range(1, nodes + 1)}, "store": store}
    return System(classes, clients=clients, network=Network(latency=latency), disk=disk, options=options, always=ALWAYS,
                  eventually=EVENTUALLY, name="bully with epochs")
