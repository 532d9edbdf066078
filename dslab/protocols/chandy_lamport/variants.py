"""The snapshot with one rule changed."""

from __future__ import annotations

from .protocol import Marker, Server


class BalancesOnly(Server):
    """A faulty bank that records its balance, but not the money in transit."""

    catalogue = "F16"

    def records_link(self, sender: str) -> bool:
        return False


class LateMarkers(Server):
    """Starts the snapshot, but sends its markers a little later, and may pay in between."""

    catalogue = "F16"
    _breaks_rules = ("chandy_lamport R2",)

    def on_snapshot_timeout(self) -> None:
        if self.recorded is None:
            self.recorded = self.balance
            self.set_timer("markers", after=50)

    def on_markers_timeout(self) -> None:
        self.broadcast(Marker())


class RecordsUntilLastMarker(Server):
    """Goes on recording all links until it has every marker."""

    _breaks_rules = ("chandy_lamport R5",)

    def records_link(self, sender: str) -> bool:
        return self.recorded is not None and bool(self.waiting)


class RecordsAgain(Server):
    """Records its balance again at every marker."""

    def on_marker(self, sender: str, m: Marker) -> None:
        super().on_marker(sender, m)
        self.recorded = self.balance
