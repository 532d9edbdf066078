"""Vector clocks with one rule changed."""

from __future__ import annotations

from .protocol import Peer, Vector


class CountsAlone(Peer):
    """Counts its own events, and learns nothing from a stamp."""

    def ticked(self, stamp: Vector) -> Vector:
        return super().ticked(self.clock)
