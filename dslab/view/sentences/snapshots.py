"""The words for a snapshot of banks: payments, markers, and what is recorded."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..words import Attested, Kind, Said, attest, with_pronoun
from .teller import Facts, Teller, turning, with_fact


class Snapshots(Teller):
    """Tells of nodes that are shown as "snapshot". It says what a bank did, which a wrong class may do wrongly."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._opening: dict[str, float] = {}
        self._saved_in: dict[str, int] = {}     # the event of each bank's record or latest checkpoint
        self._orphans: list[MessageRecord] = []
        self._marked: set[tuple[str, str]] = set()      # the channels on which a marker has arrived
        self._has_cut = True    # each record is the balance at a known moment, so a payment falls on one side of it

    def tell_event(self, event: Event) -> None:
        if event.kind == "deliver" and (m := self.reading.messages[event.message or 0]).type == "Marker":
            self._marked.add((m.source, m.target))

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, fields, sent = node.id, node.fields, self.facts.sent_by(event)
        got = None if event.message is None else self.reading.messages[event.message]
        if got is not None and "amount" in got.fields:
            reason = self._booked(got, fields, old)
            return attest(f"{me} receives {got.fields['amount']} from {got.source}", reason, Kind.ARRIVAL)
        markers = list(dict.fromkeys(m.target for m in sent if m.type == "Marker"))
        if "recorded" in changed and fields["recorded"] is not None:
            return self._record(node, got, markers)
        if got is not None and got.type == "Marker":
            return self._marker(node, got.source)
        if paid := next((m for m in sent if "amount" in m.fields), None):
            does = f"{me} now has {fields['balance']}" if "balance" in fields else "The money is sent"
            reason = self.facts.unless_stopped(me, paid.target, does)
            return attest(f"{me} pays {paid.fields['amount']} to {paid.target}", reason)
        return attest(f"{me} sends its markers", f"They go to {listed(markers)}.") if markers else None

    def _record(self, node: NodeScene, got: MessageRecord | None, markers: list[str]) -> Said:
        me, recorded, why = node.id, node.fields["recorded"], ""
        if got and got.type == "Marker":
            why = f"{got.source}'s marker has arrived."
        elif all(target != me for _, target in self._marked):
            why = "This starts the snapshot."
        sends = f"{me} sends a marker to {listed(markers)}." if markers else f"{me} does not send any markers now."
        if stopped := self.facts.unreached(me, markers):
            sends = f"It sends markers, but {with_pronoun(me, stopped)}."
        headline = f"{me} records its balance: {recorded}"
        if node.fields.get("balance", recorded) != recorded:
            headline = f"{me} records {recorded}, but it has {node.fields['balance']}"
        return attest(headline, (f"{why} {sends}".lstrip(), why))

    def _booked(self, m: MessageRecord, fields: dict[str, Any], old: dict[str, Any]) -> str:
        """Says what a bank's attributes show once a payment has arrived."""
        if "balance" not in fields:
            return ""
        has = f"It now has {fields['balance']}"
        was, now = _money(old.get("channels")), _money(fields.get("channels"))
        if now != was and now - was == m.fields["amount"]:
            return f"{has}, and it records {now - was} as money in transit."
        if now != was:
            return f"{has}, and the money in `channels` goes from {was} to {now}."
        if _saves(fields, old):
            return f"{has}, and it saves a checkpoint."
        has_begun = any(bank.fields.get("recorded") is not None for bank in self.scene.nodes.values())
        if has_begun and "recorded" in fields and fields["recorded"] is None:
            return f"{has}, and it has not recorded its balance yet."
        if fields.get("recorded") is None or "channels" not in fields or fields["channels"] != old.get("channels"):
            return f"{has}."
        if (m.source, m.target) not in self._marked:
            return f"{has}, but {self._skips(m.target, 'it', 'this money')}."
        if self.facts.is_users(m.target):
            return f"{has}. {m.source}'s marker came first, and `channels` does not change."
        return f"{has}. {m.source}'s marker came first, so this money is not recorded."

    def _skips(self, bank: str, called: str, money: str) -> str:
        """Says that a payment is not put into `channels`. A user's bank may note it elsewhere, and add it later."""
        return "`channels` does not change" if self.facts.is_users(bank) else f"{called} does not record {money}"

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, changed = str(event.node), changed_state(event)
        if me not in self.nodes:
            return None
        fields, old = self.scene.nodes[me].fields, self.facts.before.get(me, {})
        self._opening.setdefault(me, _money(fields.get("balance")))
        if event.kind == "restart":
            self._saved_in.pop(me, None)
            self._orphans.clear()
        if event.kind not in ("deliver", "timer"):
            return None
        got = None if event.message is None else self.reading.messages[event.message]
        if "recorded" in changed or _saves(fields, old):
            self._saved_in[me] = event.id
            self._orphans = [m for m in self._orphans if m.source != me]
        if "recorded" in changed and self.facts.is_users(me):
            self._has_cut &= fields["recorded"] == fields.get("balance") == old.get("balance")
        if said and got and "amount" in got.fields:
            return self._receipt(got, said, changed)
        if said and "recorded" in changed:
            if old.get("recorded") is not None:
                said = with_fact(said, f"It had already recorded {old['recorded']} and overwrites that value.")
            return turning(said, "records", event.id, major=len(self._saved_in) == 1, why=True, times=4)
        return turning(said, "pays", event.id, times=8) if said and got is None else None

    def _receipt(self, m: MessageRecord, said: Said, changed: list[str]) -> Said:
        """Tells on which side of the cut a payment was sent and received."""
        sent_inside = (m.sent_event or 0) <= self._saved_in.get(m.source, -1)
        fields, old = self.scene.nodes[m.target].fields, self.facts.before.get(m.target, {})
        if _saves(fields, old):
            if not sent_inside:
                self._orphans.append(m)
            said = attest((f"{said[0]} and saves its state", said[0]),
                          said[1] if sent_inside else f"If {m.source} rolls back now, this checkpoint is useless.",
                          said.kind)
            return turning(said, "checkpoint", m.id, why=True, times=5)
        is_users = self.facts.is_users(m.target)
        logged = _money(fields.get("channels")) - _money(old.get("channels"))
        sent_outside = m.source in self._saved_in and not sent_inside
        received_inside, is_recorded = m.target not in self._saved_in, "channels" in changed
        is_clear = self._has_cut and "channels" in fields and logged == (m.fields["amount"] if is_recorded else 0)
        headline = said[0]
        if self._saved_in and isinstance(fields.get("waiting"), list):
            headline += f" {'after' if (m.source, m.target) in self._marked else 'before'} {m.source}'s marker"
        if is_clear and sent_outside and (received_inside or is_recorded):
            outcome = "This money is counted twice."
            if received_inside and is_users:  # what it will record is not known yet
                outcome = f"{m.target} has not recorded its own."
            reason = f"{m.source} recorded its balance before paying. {outcome}"
        elif is_clear and not sent_outside and not received_inside:
            outcome = f"but {self._skips(m.target, m.target, 'it')}"
            if is_recorded:
                outcome = f"{'and' if is_users else 'so'} {m.target} logs it as in transit"
            reason = f"Neither recorded balance includes this money, {outcome}."
        else:
            return turning(said, "is paid", m.id, why=sent_outside or is_recorded)
        return turning(attest((headline, said[0]), reason, said.kind), "crosses the cut", m.id, major=True, why=True)

    def tell_situation(self) -> str | None:
        banks = {me: self.scene.nodes[me].fields for me in self.nodes}
        if not all({"balance", "recorded"} <= bank.keys() for bank in banks.values()):
            return None
        began = f"The banks started with a total of {sum(self._opening.values())}."
        if all(bank["recorded"] is None for bank in banks.values()):
            for m in self._orphans:
                return Attested(f"{m.target}'s checkpoint contains an orphan message: {m.source} has not taken a "
                                "checkpoint since paying.")
            return Attested(f"{began} No snapshot has been recorded.")
        missing = [(me, str(peer)) for me, bank in banks.items() if isinstance(bank.get("waiting"), list)
                   for peer in bank["waiting"]]
        for me, peer in missing:
            if (peer, me) not in self._marked and (why := self.scene.condition(peer) or self.scene.obstacle(peer, me)):
                return Attested(f"{me} is waiting for {peer}'s marker, but {why}.")
        if any(bank["recorded"] is None for bank in banks.values()):
            return Attested("Only some banks have recorded their balances.")
        balances, links = self._totals()
        if not self._is_complete():
            return Attested(f"{began} The recorded balances add up to {balances}.")
        excess = balances + links - sum(self._opening.values())
        verdict = f"{abs(excess)} too {'much' if excess > 0 else 'little'}" if excess else "the correct total"
        return Attested(f"The snapshot shows {balances} in balances and {links} in transit, which is {verdict}.")

    def _is_complete(self) -> bool:
        if len(self._marked) < len(self.nodes) * (len(self.nodes) - 1):  # a bank may stop waiting too soon
            return False
        banks = (self.scene.nodes[name].fields for name in self.nodes)
        return all(bank.get("recorded") is not None and bank.get("waiting") == [] and "channels" in bank
                   for bank in banks)

    def _totals(self) -> tuple[float, float]:
        """Returns the sums of the recorded balances and of the recorded money in transit."""
        banks = [self.scene.nodes[name].fields for name in self.nodes]
        return _money([bank.get("recorded") for bank in banks]), _money([bank.get("channels") for bank in banks])

    def _marker(self, node: NodeScene, sender: str) -> Said | None:
        if self._is_complete():
            balances, links = self._totals()
            said = attest(f"The snapshot is complete and totals {balances + links}",
                          f"The banks have recorded {balances} in balances and {links} in transit.")
            return turning(said, "snapshot complete", major=True)
        me, waiting = node.id, node.fields.get("waiting")
        if not isinstance(waiting, list):
            return None
        names = list(map(str, waiting))
        if arrived := [name for name in names if (name, me) in self._marked]:
            reason = f"But `waiting` still contains {listed(arrived)}."
        elif names:
            reason = f"{me} is still waiting for a marker from {listed(names)}."
        else:
            reason = f"{me} is not waiting for any more markers."
        return attest(f"{me} receives {sender}'s marker", reason, Kind.ARRIVAL)


def _saves(fields: dict[str, Any], old: dict[str, Any]) -> bool:
    return bool(fields.get("checkpoints")) and fields["checkpoints"] != old.get("checkpoints")


def _money(value: Any) -> float:
    if isinstance(value, dict | list):
        return sum(map(_money, value.values() if isinstance(value, dict) else value))
    return value if isinstance(value, int | float) else 0
