"""Flooding without its guard."""

from __future__ import annotations

from .protocol import Server, Wave


class PassesEveryWave(Server):
    """A faulty server that forwards every wave, instead of only the first one that it receives."""

    def on_wave(self, sender: str, m: Wave) -> None:
        """Passes the wave on to every neighbour except `sender`, even if this server has received a wave before."""
        self.parent = self.parent or sender
        for peer in self.peers:
            if peer != sender:
                self.send(peer, Wave())
