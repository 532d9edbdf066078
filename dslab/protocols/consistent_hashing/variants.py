"""Variants of consistent hashing: one rule taken out of each; the docstring states the mistake or the belief."""

from __future__ import annotations

from ..identifiers import identifier
from . import placement
from . import protocol as consistent_hashing


class Modulo(consistent_hashing.Server):
    """A server that places each key by its hash modulo the number of servers, instead of using a ring."""

    catalogue = "S11"

    def ring(self, members):
        return members

    def points_of(self, ring):
        return []

    def keepers(self, ring, key):
        at = identifier(key, consistent_hashing.BITS)
        return list(dict.fromkeys(placement.modulo(ring, at + i) for i in range(self.copies)))


class OnePoint(consistent_hashing.Server):
    """A server with only one point on the ring, instead of many."""

    catalogue = "S12"
    each = 1
