"""A server that leaves out the rule which makes Spanner's writes slow."""

from __future__ import annotations

from .protocol import Server


class NoWait(Server):
    """If all clocks keep their bound, `latest` alone puts the transactions in order. So it finishes at once."""

    catalogue = "T19"
    tint = "{versions.-1.-1.1}"  # the newest value

    def on_decided(self, name: str, timestamp: float) -> None:
        self.finish(name)
