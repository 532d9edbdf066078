"""The words for a snapshot of banks: payments, markers, and what is recorded."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, say
from .teller import Teller


class Snapshots(Teller):
    """Tells of nodes that are shown as "snapshot". It says what a bank did, which a wrong class may do wrongly."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sent = node.id, node.fields, self.facts.sent_in.get(event.id, [])
        got = None if event.message is None else self.reading.messages[event.message]
        if got is not None and "amount" in got.fields:
            begun = any(bank.fields.get("recorded") is not None for bank in self.scene.nodes.values())
            return say(f"{me} receives {got.fields['amount']} from {got.source}",
                       _booked(got.source, fields, old, begun))
        markers = [m.target for m in sent if m.type == "Marker"]
        if fields.get("recorded") != old.get("recorded"):
            why = f"{got.source}'s marker has arrived." if got else f"{me} starts the snapshot."
            sends = f"{me} sends a marker to {listed(markers)}." if markers else f"{me} sends no marker now."
            if stopped := self.facts.unreached(me, markers):
                sends = f"It sends markers, but {stopped}."
            return say(f"{me} records its balance: {fields.get('recorded')}", (f"{why} {sends}", why))
        if got is not None and got.type == "Marker":
            return self._marker(node, got.source)
        if paid := next((m for m in sent if "amount" in m.fields), None):
            return say(f"{me} pays {paid.fields['amount']} to {paid.target}",
                       self.facts.unless_stopped(me, paid.target, f"{me} now has {fields.get('balance')}"))
        return say(f"{me} sends its markers", f"They go to {listed(markers)}.") if markers else None

    def _marker(self, node: NodeScene, sender: str) -> Said | None:
        banks = [self.scene.nodes[name].fields for name in self.scene.servers]
        if all(bank.get("recorded") is not None and bank.get("waiting") == [] for bank in banks):
            balances, links = (_money([bank.get(name) for bank in banks]) for name in ("recorded", "channels"))
            return say(f"The snapshot is complete and shows {balances + links}",
                       f"The banks have recorded {balances} as balances and {links} as money on its way.")
        waiting = node.fields.get("waiting")
        if not isinstance(waiting, list):
            return None
        return say(f"{node.id} receives {sender}'s marker",
                   f"{node.id} still waits for a marker from {listed(list(map(str, waiting)))}." if waiting else
                   f"{node.id} waits for no more markers.")


def _money(value: Any) -> int:
    if isinstance(value, dict | list):
        return sum(map(_money, value.values() if isinstance(value, dict) else value))
    return value if isinstance(value, int) else 0


def _booked(sender: str, fields: dict[str, Any], old: dict[str, Any], begun: bool) -> str:
    has, waiting = f"It now has {fields.get('balance')}", fields.get("waiting")
    if (more := _money(fields.get("channels")) - _money(old.get("channels"))) > 0:
        return f"{has}, and it records {more} as money on its way."
    if fields.get("checkpoints") and fields["checkpoints"] != old.get("checkpoints"):
        return f"{has}, and it saves a checkpoint."
    if not begun:
        return f"{has}."
    if fields.get("recorded") is None:
        return f"{has}, and it has not recorded its balance yet."
    if isinstance(waiting, list) and sender not in waiting:
        return f"{has}. {sender}'s marker came first, so it records nothing."
    return f"{has}, but it does not record this money."
