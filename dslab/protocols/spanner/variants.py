"""A server that leaves out the rule which makes Spanner's writes slow."""

from __future__ import annotations

from .protocol import Server


class NoWait(Server):
    """A faulty server that finishes a transaction as soon as it is decided, without the commit wait."""

    catalogue = "T19"
    tint = "{versions.-1.-1.1}"  # the newest value

    def on_decided(self, name: str, timestamp: float) -> None:
        self.finish(name)
