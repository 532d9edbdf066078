"""The words for replicas that repair each other: entries, tombstones, Merkle trees and rumours."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, as_written, counted, say, shorten, unaware
from .teller import SoleTeller


class Repairs(SoleTeller):
    """Tells of sites whose `store` is {key: [stamp, value, ...]}. They may be anybody's, so only facts are told."""

    needs = ("store", "useless")

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, change = node.id, _change(self.facts.state_before.get(node.id, {}).get("store"), node.state.get("store"))
        if event.message is None:
            sent = self.facts.sent_in.get(event.id, [])
            if change:
                return say(f"{me} tidies its store", change)
            if not sent:
                return None
            partners = list(dict.fromkeys(m.target for m in sent))
            why = self.facts.unreached(me, partners)
            return say((f"{me} contacts {listed(partners)}", f"{me} contacts the others"),
                       unaware(me, why) if why else f"It sends {_cargo(sent[0])}.")
        m = self.reading.messages[event.message]
        if m.source in self.scene.clients:
            return say(f"{me} runs `{shorten(as_written(m.fields.get('command')), 20)}` for {m.source}",
                       change or "Its store stays as it is.")
        if "knew" in m.fields:
            knew = m.fields["knew"]
            old = all(knew.values()) if isinstance(knew, dict) else knew
            stops = node.state.get("hot") == {} != self.facts.state_before[me].get("hot")
            return say(f"{me} hears that {m.source} {'knew it already' if old else 'did not know it'}",
                       f"{me} loses interest, and stops telling the rumour." if stops else
                       "This call was useless." if old else "This call has spread the rumour.")
        return say((f"{me} gets {_cargo(m)} from {m.source}", f"{me} gets {_cargo(m)}"),
                   change or self._reaction(event, node, m))

    def _reaction(self, event: Event, node: NodeScene, m: MessageRecord) -> str:
        if "knows" in node.state:
            knew = self.facts.state_before[node.id].get("knows")
            return "It knew it already." if knew else "It had not heard it before."
        if m.type == "Rumour":
            return "It knew it already."
        if sent := self.facts.sent_in.get(event.id):
            return self.facts.unless_stopped(node.id, sent[0].target, f"It answers with {_cargo(sent[0])}")
        return "It asks for nothing more." if m.type == "Hashes" else "No value in its store changes."


def _cargo(m: MessageRecord) -> str:
    if m.type == "Ask" and isinstance(nodes := m.fields.get("nodes"), list):
        return "a request for " + ("the root hash" if nodes == [""] else counted(len(nodes), "hash", "hashes"))
    if isinstance(hashes := m.fields.get("hashes"), dict):
        return "the root hash" if list(hashes) == [""] else counted(len(hashes), "hash", "hashes")
    if m.type in ("News", "Rumour"):
        return "the rumour"
    if isinstance(entries := m.fields.get("entries", m.fields.get("store")), dict):
        return counted(len(entries), "entry", "entries")
    return f"`{m.type}`"


def _change(before: Any, now: Any) -> tuple[str, ...]:
    """Says how a store has changed: in full, and in short."""
    if not isinstance(before, dict) or not isinstance(now, dict):
        return ()
    new = [_entry(key, now[key]) for key in now if key not in before or _core(now[key]) != _core(before[key])]
    new.sort(key=lambda entry: entry.startswith("a tombstone"))
    gone = [_entry(key, before[key]) for key in before if key not in now]
    does = [f"{verb} {listed(entries)}" for verb, entries in (("stores", new), ("erases", gone)) if entries]
    return (f"It {listed(does)}.", f"It changes {counted(len(new + gone), 'entry', 'entries')}.") if does else ()


def _core(entry: Any) -> list[Any]:
    """The stamp and the value."""
    return entry[:2] if isinstance(entry, list) and len(entry) > 1 else [None, entry]


def _entry(key: str, entry: Any) -> str:
    name, value = as_written(key), _core(entry)[1]
    return f"a tombstone for `{name}`" if value is None else f"`{name}={shorten(as_written(value), 14)}`"
