"""The words for a snapshot of banks: payments, markers, and what is recorded."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..words import Kind, Said, say, with_pronoun
from .teller import Facts, Teller, turning


class Snapshots(Teller):
    """Tells of nodes that are shown as "snapshot". It says what a bank did, which a wrong class may do wrongly."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._opening: dict[str, int] = {}
        self._saved_in: dict[str, int] = {}     # the event of each bank's record or latest checkpoint
        self._orphans: list[MessageRecord] = []
        self._marked: set[tuple[str, str]] = set()      # the channels on which a marker has arrived

    def tell_event(self, event: Event) -> None:
        if event.kind == "deliver" and (m := self.reading.messages[event.message or 0]).type == "Marker":
            self._marked.add((m.source, m.target))

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sent = node.id, node.fields, self.facts.sent_in.get(event.id, [])
        got = None if event.message is None else self.reading.messages[event.message]
        if got is not None and "amount" in got.fields:
            begun = any(bank.fields.get("recorded") is not None for bank in self.scene.nodes.values())
            return say(f"{me} receives {got.fields['amount']} from {got.source}",
                       _booked(got.source, fields, old, begun, (got.source, me) in self._marked), Kind.ARRIVAL)
        markers = [m.target for m in sent if m.type == "Marker"]
        if fields.get("recorded") != old.get("recorded"):
            why = f"{got.source}'s marker has arrived." if got else "This starts the snapshot."
            sends = f"{me} sends a marker to {listed(markers)}." if markers else f"{me} does not send any markers now."
            if stopped := self.facts.unreached(me, markers):
                sends = f"It sends markers, but {with_pronoun(me, stopped)}."
            return say(f"{me} records its balance: {fields.get('recorded')}", (f"{why} {sends}", why))
        if got is not None and got.type == "Marker":
            return self._marker(node, got.source)
        if paid := next((m for m in sent if "amount" in m.fields), None):
            return say(f"{me} pays {paid.fields['amount']} to {paid.target}",
                       self.facts.unless_stopped(me, paid.target, f"{me} now has {fields.get('balance')}"))
        return say(f"{me} sends its markers", f"They go to {listed(markers)}.") if markers else None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, changed = str(event.node), changed_state(event)
        if me not in self.nodes:
            return None
        self._opening.setdefault(me, _money(self.scene.nodes[me].fields.get("balance")))
        if event.kind == "restart":
            self._saved_in.pop(me, None)
            self._orphans.clear()
        if event.kind not in ("deliver", "timer"):
            return None
        got = None if event.message is None else self.reading.messages[event.message]
        if "recorded" in changed or "checkpoints" in changed:
            self._saved_in[me] = event.id
            self._orphans = [m for m in self._orphans if m.source != me]
        if said and got and "amount" in got.fields:
            return self._receipt(got, said, changed)
        if said and "recorded" in changed:
            if (old := self.facts.before.get(me, {}).get("recorded")) is not None:
                said = said.with_reason(f"It had already recorded {old} and overwrites that value.")
            return turning(said, "records", event.id, major=len(self._saved_in) == 1, why=True, times=4)
        return turning(said, "pays", event.id, times=8) if said and got is None else None

    def _receipt(self, m: MessageRecord, said: Said, changed: list[str]) -> Said:
        """Tells on which side of the cut a payment was sent and received."""
        sent_inside = (m.sent_event or 0) <= self._saved_in.get(m.source, -1)
        if "checkpoints" in changed:
            if not sent_inside:
                self._orphans.append(m)
            said = say((f"{said[0]} and saves its state", said[0]),
                       said[1] if sent_inside else f"If {m.source} rolls back now, this checkpoint is useless.",
                       said.kind)
            return turning(said, "checkpoint", m.id, why=True, times=5)
        sent_outside = m.source in self._saved_in and not sent_inside
        received_inside, is_recorded = m.target not in self._saved_in, "channels" in changed
        headline, waiting = said[0], self.scene.nodes[m.target].fields.get("waiting")
        if self._saved_in and isinstance(waiting, list):
            headline += f" {'after' if (m.source, m.target) in self._marked else 'before'} {m.source}'s marker"
        if sent_outside and (received_inside or is_recorded):
            reason = f"{m.source} recorded its balance before paying. This money is counted twice."
        elif is_recorded and not received_inside:
            reason = f"Neither recorded balance includes this money, so {m.target} logs it as in transit."
        elif not sent_outside and not received_inside:
            reason = f"Neither recorded balance includes this money, but {m.target} does not record it."
        else:
            return turning(said, "is paid", m.id, why=sent_outside or is_recorded)
        return turning(say((headline, said[0]), reason, said.kind), "crosses the cut", m.id, major=True, why=True)

    def tell_situation(self) -> str | None:
        banks = {me: self.scene.nodes[me].fields for me in self.nodes}
        began = f"The banks started with a total of {sum(self._opening.values())}."
        if all(bank.get("recorded") is None for bank in banks.values()):
            for m in self._orphans:
                return (f"{m.target}'s checkpoint contains an orphan message: {m.source} has not taken a checkpoint "
                        "since paying.")
            return f"{began} No snapshot has been recorded."
        missing = [(me, str(peer)) for me, bank in banks.items() if isinstance(bank.get("waiting"), list)
                   for peer in bank["waiting"]]
        for me, peer in missing:
            if why := self.scene.condition(peer) or self.scene.obstacle(peer, me):
                return f"{me} is waiting for {peer}'s marker, but {why}."
        if any(bank.get("recorded") is None for bank in banks.values()):
            return "Only some banks have recorded their balances."
        balances, links = (_money([bank.get(name) for bank in banks.values()]) for name in ("recorded", "channels"))
        if missing:
            return f"{began} The recorded balances add up to {balances}."
        excess = balances + links - sum(self._opening.values())
        verdict = f"{abs(excess)} too {'much' if excess > 0 else 'little'}" if excess else "the correct total"
        return f"The snapshot shows {balances} in balances and {links} in transit, which is {verdict}."

    def _marker(self, node: NodeScene, sender: str) -> Said | None:
        banks = [self.scene.nodes[name].fields for name in self.scene.servers]
        if all(bank.get("recorded") is not None and bank.get("waiting") == [] for bank in banks):
            balances, links = (_money([bank.get(name) for bank in banks]) for name in ("recorded", "channels"))
            said = say(f"The snapshot is complete and totals {balances + links}",
                       f"The banks have recorded {balances} in balances and {links} in transit.")
            return turning(said, "snapshot complete", major=True)
        waiting = node.fields.get("waiting")
        if not isinstance(waiting, list):
            return None
        return say(f"{node.id} receives {sender}'s marker",
                   f"{node.id} is still waiting for a marker from {listed(list(map(str, waiting)))}." if waiting else
                   f"{node.id} is not waiting for any more markers.", Kind.ARRIVAL)


def _money(value: Any) -> int:
    if isinstance(value, dict | list):
        return sum(map(_money, value.values() if isinstance(value, dict) else value))
    return value if isinstance(value, int) else 0


def _booked(sender: str, fields: dict[str, Any], old: dict[str, Any], begun: bool, after_marker: bool) -> str:
    has = f"It now has {fields.get('balance')}"
    if (more := _money(fields.get("channels")) - _money(old.get("channels"))) > 0:
        return f"{has}, and it records {more} as money in transit."
    if fields.get("checkpoints") and fields["checkpoints"] != old.get("checkpoints"):
        return f"{has}, and it saves a checkpoint."
    if not begun:
        return f"{has}."
    if fields.get("recorded") is None:
        return f"{has}, and it has not recorded its balance yet."
    if after_marker:
        return f"{has}. {sender}'s marker came first, so this money is not recorded."
    return f"{has}, but it does not record this money."
