"""How a Kademlia server starts: with empty buckets and a contact, or with the buckets of a network in long use."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable

from dslab.sim import Node

from ..identifiers import identifier

REFRESH = 5_000         # ms between two refreshes; the paper has an hour


class Startup(Node):
    """The state of a server, and how it begins."""

    bits = 16
    positions = None      # {name: identifier}; None for the hash of the name
    members, places = (), ()      # who is there at first and where, in the order of identifiers
    joined = True         # whether those begin with filled buckets
    founder = None        # whom the others ask if not
    refresh = REFRESH

    k: int                # what this class and those built on it need of Server, in kademlia/protocol.py
    join: Callable[..., None]
    seen: Callable[..., None]
    closest: Callable[..., list[str]]
    find: Callable[..., None]
    answered: Callable[..., dict | None]

    def on_start(self):
        self.begin()
        if self.joined and self.id in self.members:
            self.fill_buckets()
        elif self.id != self.founder:
            self.join(self.founder)

    def on_join(self, contact):
        self.begin()
        if contact is not None:
            self.join(contact)

    def begin(self):
        self.position, self.metric = self.position_of(self.id), "xor"
        self.buckets = {}                                # "length of the shared prefix" -> names, longest unseen first
        self.store, self.keys = {}, []                   # name -> [version, value]; the identifiers of these names
        self.numbers, self.searches, self.lookups = 0, {}, {}
        self.doubted = {}                                # "length" -> [the one that is pinged, who wants its place]
        self.looked_into = {}                            # "length" -> True, since the last refresh
        if self.refresh is not None:
            self.set_timer("refresh", between=(self.refresh / 2, 3 * self.refresh / 2))

    def position_of(self, name):
        """Returns the identifier of the server `name`, which is its assigned position or else the hash of its name."""
        return self.positions[name] if self.positions else identifier(name, self.bits)

    def fill_buckets(self):
        """Up to k servers in each bucket, as long use would have filled them; neighbours begin at different ones."""
        for length in range(self.bits):
            width = self.bits - length - 1
            first = (self.position >> width ^ 1) << width         # the identifiers that differ in this bit first
            low, high = bisect_left(self.places, first), bisect_left(self.places, first + (1 << width))
            size = high - low
            if size:
                self.buckets[str(length)] = [self.members[low + (self.position + i) % size]
                                             for i in range(min(self.k, size))]
