"""Causal delivery with one rule changed."""

from __future__ import annotations

from .protocol import Peer


class ByAuthor(Peer):
    """Keeps each author's messages in order, and nothing more; so a stamp counts only those."""

    catalogue = "F14"

    def stamp(self) -> list[int]:
        return [count if peer == self.id else 0 for peer, count in zip(self.members, super().stamp())]


class SkipsAuthor(Peer):
    """Waits for what the author had received, but not for what the author had written."""

    def ready(self, stamp: list[int], author: int) -> bool:
        return all(needed <= self.clock[i] for i, needed in enumerate(stamp) if i != author)


class LooksOnce(Peer):
    """Goes through the held messages only once, although a later one can make an earlier one ready."""

    def release(self) -> None:
        for line in list(self.held):
            if self.ready(line.stamp, self.members.index(line.author)):
                self.held.remove(line)
                self.show(line)
