"""Flooding without its guard."""

from __future__ import annotations

from .protocol import Server, Wave


class PassesEveryWave(Server):
    """Passes on every wave, not only the first. In a network with a cycle, the waves never stop."""

    def on_wave(self, sender: str, m: Wave) -> None:
        """Passes the wave on to every neighbour except `sender`, even if it is not the first."""
        self.parent = self.parent or sender
        for peer in self.peers:
            if peer != sender:
                self.send(peer, Wave())
