"""Variants of Kademlia: one rule taken out of each; the docstring says what people believe."""

from __future__ import annotations

from . import protocol as kademlia


class AsksOnce(kademlia.Server):
    """The first servers that one knows are close enough (instead of asking closer and closer ones)."""

    catalogue = "S14"

    def on_nodes(self, sender, m):
        if self.answered(sender, m.number) is not None:
            self.go_on(m.number)


class CountsDistance(kademlia.Server):
    """Near is what differs by a small number (instead of XOR, in which every server has its own order)."""

    catalogue = "S13"

    def closest(self, key, count):
        known = [self.id, *(name for bucket in self.buckets.values() for name in bucket)]
        return sorted(known, key=lambda name: abs(self.position_of(name) - key))[:count]
