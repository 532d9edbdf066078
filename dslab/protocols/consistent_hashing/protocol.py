"""Consistent hashing: servers that all know each other spread keys over a ring on which each has several points.

Sources: D. Karger and others, "Consistent Hashing and Random Trees", STOC 1997; membership that an administrator
changes, points per server and replicas on distinct hosts as in G. DeCandia and others, "Dynamo", SOSP 2007, sections
4.2, 4.3 and 4.8. Here: who keeps a key, and what moves when somebody joins or leaves. The arithmetic of the ring is in
placement.py, joining in membership.py, requests in front_end.py, versions and deliveries in store.py.

Left out: failure detection (a silent keeper is passed over for one request only), reads that are linearizable, and
repair: a replica that a keeper misses, or loses in a crash, is not replaced. See anti_entropy for that.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import FrozenDict, FrozenList, Network, NodeError, System
from dslab.sim.commands import WRITE_AND_READ, Commands

from ..identifiers import identifier
from . import placement
from .front_end import Answer, Pass  # noqa: F401
from .membership import PATIENCE, Enter, Members  # noqa: F401
from .properties import ALWAYS, EVENTUALLY
from .store import BITS, Keep, Keeper, Kept  # noqa: F401

LATENCY = (5, 15)       # ms one way
COMMANDS = Commands(*WRITE_AND_READ)


class Server(Keeper):
    """A front end for clients and a keeper of keys."""

    shows = ("tokens", "bits", "metric", "host", "copies", "members", "epoch", "keys", "got")
    shown_as = ("hash_ring",)
    each = 16             # points of every server
    copies = 2
    hosts = None          # {server: host}; None if every server is one

    def begin(self):
        self.bits, self.metric = BITS, "clockwise"
        self.host = self.hosts[self.id] if self.hosts else self.id
        self.contact = None
        self.epoch, self.members, self.before = 0, [], []
        self.store = {}                                  # key -> [[epoch, number], value]
        self.keys, self.tokens, self.got = [], [], 0     # `got`: how many keys were handed over to it
        self.number = 0
        self.asked = {}                                  # number -> what a client wants, as a front end
        self.given = {}                                  # number -> a delivery without a receipt

    # ---- where keys go

    def ring(self, members):
        return placement.points(members, self.each, BITS)

    def points_of(self, ring):
        return [position for position, name in ring if name == self.id]

    def keepers(self, ring, key):
        """Who keeps a key, in order."""
        return placement.keepers(ring, identifier(key, BITS), self.copies, self.hosts)

    # ---- what moves when the members change

    def change(self, epoch, members, before):
        """Adopts a new list of servers, and sends copies of keys to the servers that must store them from now on.

        Args:
            epoch: the version number of the new list.
            members, before: the names of the servers after the change and before it.
        """
        self.epoch, self.members, self.before = epoch, members, before
        now, old = self.ring(members), self.ring(before or members)
        self.new_ring, self.old_ring = now, old
        self.tokens = self.points_of(now)
        moving: dict[str, dict] = {}
        for key in self.store:
            were = [name for name in self.keepers(old, key) if name in members]
            if self.id in (*were[:1], *([] if were else [self.id])):
                for name in self.keepers(now, key):
                    if name not in were:
                        moving.setdefault(name, {})[key] = self.store[key]
        for name, items in moving.items():
            self.give(name, items)
        self.tidy()

    def tidy(self):
        """Forgets what others keep, once they have it."""
        on_their_way = [key for _, items, _ in self.given.values() for key in items]
        self.store = {key: item for key, item in self.store.items()
                      if key in on_their_way or self.id in self.keepers(self.new_ring, key)}
        self.keys = sorted(identifier(key, BITS) for key in self.store)

    def on_leave(self):
        others = [name for name in self.members if name != self.id]
        ring = self.ring(others)
        for name in others:
            items = {key: item for key, item in self.store.items() if name in self.keepers(ring, key)}
            self.send(name, Members(self.epoch + 1, others, self.members))
            if items:
                self.send(name, Keep(0, items))


@copyable(last="clients")
def cluster(nodes=5, *, absent=(), hosts=None, server=Server, clients=1, latency=LATENCY, disk=0, **options):
    """Servers n1 to nN that spread keys over a ring.

    Args:
        nodes, clients: how many of each, those included that are absent.
        absent: names of servers that join later.
        hosts: on which host n1, n2, ... stand, in this order, such as ("a", "a", "b"); None for one each.
        server: the class to run, Server or a variant of it.
        latency, disk: ms one way and ms per durable write: a number or a pair (lowest, highest).
        options: attributes of the server class, such as each=1 (points per server) or copies=3.

    Raises:
        NodeError: there are more or fewer hosts than servers.
    """
    names = [f"n{i}" for i in range(1, nodes + 1)]
    if hosts is not None and len(hosts) != nodes:
        raise NodeError(f"hosts must have one entry per server: expected {nodes}, got {len(hosts)}")
    inside: dict[str, object] = {"first_members": FrozenList(name for name in names if name not in absent)}
    if hosts:
        inside["hosts"] = FrozenDict(zip(names, hosts, strict=True))
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=disk,
                  options={**inside, **options}, absent=absent, always=ALWAYS, eventually=EVENTUALLY,
                  name="consistent_hashing")
