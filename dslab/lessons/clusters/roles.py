"""Maps the servers of a model to real ones, and shows the real run under the model's names."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from dslab.sim import Trace
from dslab.sim.records import RawEvent, records_of

# The fields and details of a recording that name servers. Others may hold a user's text, such as the order "b1".
_NAMING = ("groups", "server", "leader", "leaders", "replicas", "in_sync", "controller")


class Roles:
    """Says which real server plays each server of the model.

    Attributes:
        real: the real server that takes the actions on each of the model's.
        names: what the student sees as the name of each real server. It stays when roles are swapped.
        swaps: a sentence for each swap.
    """

    def __init__(self, real: Mapping[str, str]) -> None:
        self.real = dict(real)
        self.names = {server: name for name, server in real.items()}
        self.swaps: list[str] = []

    def swap(self, role: str, winner: str) -> None:
        """Give the role of the model's leader to the real server that has won the election."""
        other = next(name for name, server in self.real.items() if server == winner)
        if other != role:
            self.real[role], self.real[other] = winner, self.real[role]
            self.swaps.append(
                f"{self.names[winner]} won an election in the real run. From then on, it played the role of the "
                f"model's {role}, and {self.names[self.real[other]]} played {other}."
            )

    def rename(self, trace: Trace, **first_detail: Any) -> Trace:
        """Return a recording under the names that the student sees, with this detail in its first event."""
        records = records_of(trace)
        events: list[RawEvent] = []
        for number, (kind, node, detail) in enumerate(records.select_events("kind", "node", "detail")):
            shown = node if kind == "start" else self._rename(node)  # all start alike, and their order is the picture's
            renamed = {key: self._rename(value) if key in _NAMING else value for key, value in detail.items()}
            events.append(records.event_at(number)._replace(node=shown, detail=renamed if events else first_detail))
        patches = {
            event: [self._rename(change) if change[0] in _NAMING else change for change in patch]
            for event, patch in records.patches.items()
        }
        return Trace(
            system=trace.system, seed=0, schedule=[], until_us=trace.until_us, servers=trace.servers,
            clients=trace.clients, events=events, patches=patches, messages=[],
        )  # fmt: skip

    def _rename(self, value: Any) -> Any:
        if isinstance(value, list | tuple):
            return [self._rename(item) for item in value]
        return self.names.get(value, value)
