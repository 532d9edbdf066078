"""The words for replicas that repair each other: entries, tombstones, Merkle trees and rumours."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import STATUS, WORLD, NodeScene, changed_state
from ..words import Kind, Said, as_written, attest, counted, say, shorten, unaware
from .replicas import MOST_SURVEYED, is_below, separation, values_at
from .teller import SILENT, Facts, SoleTeller, turning


class Repairs(SoleTeller):
    """Tells of sites whose `store` is {key: [stamp, value, ...]}. They may be anybody's, so only facts are told."""

    needs = ("store", "useless")

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.erased: set[tuple[str, str]] = set()       # (site, entry) that it has had, and has no more
        self.disputed: str | None = None                # the key in which alone the sites have last differed
        self.quiet: set[str] = set()                    # peers that knew the rumour, and let their last round pass
        self.situation: str | None = None
        self.informed: dict[int | None, bool] = {}      # by event, whether the peer knew the rumour before it
        self.wasted: dict[str, int] = {}                # each peer's last calls in a row to peers that knew

    def tell_step(self, event: Event, node: NodeScene) -> Said | None:
        me, change = node.id, _change(self.facts.state_before.get(node.id, {}).get("store"), node.state.get("store"))
        if event.message is None:
            sent = self.facts.sent_in.get(event.id, [])
            if change:
                return say(f"{me} cleans up its store", change)
            if not sent:
                return None
            partners = list(dict.fromkeys(m.target for m in sent))
            why = self.facts.unreached(me, partners)
            return say((f"{me} contacts {listed(partners)}", f"{me} contacts the others"),
                       unaware(me, why) if why else f"It sends {_cargo(sent[0])}.")
        m = self.reading.messages[event.message]
        if m.source in self.scene.clients:
            return say(f"{me} handles {m.source}'s request `{shorten(as_written(m.fields.get('command')), 20)}`",
                       change or "Its store does not change.")
        if "knows" in node.state:
            self.informed[event.id] = bool(self.facts.state_before[me].get("knows"))
        if "knew" in m.fields:
            knew = m.fields["knew"]
            old = all(knew.values()) if isinstance(knew, dict) else bool(knew)
            really = self.informed.get(m.sent_event, old)
            self.wasted[me] = self.wasted.get(me, 0) + 1 if really else 0
            if really != old:
                return attest(f"{m.source} tells {me} that it {'already knew' if old else 'did not know'} the rumour",
                              f"But {m.source} had {'not' if old else 'already'} heard it before this call.")
            stops = node.state.get("hot") == {} != self.facts.state_before[me].get("hot")
            return say(f"{me} learns that {m.source} {'already knew' if old else 'did not know'} the rumour",
                       f"{me} loses interest and stops spreading the rumour." if stops else
                       "This call was wasted." if old else "This call has spread the rumour.")
        return say((f"{me} gets {_cargo(m)} from {m.source}", f"{me} gets {_cargo(m)}"),
                   change or self._reaction(event, node, m))

    def _reaction(self, event: Event, node: NodeScene, m: MessageRecord) -> str:
        if "knows" in node.state:
            knew = self.facts.state_before[node.id].get("knows")
            return "It already knew the rumour." if knew else "It had not heard the rumour before."
        if m.type == "Rumour":
            return "It already knew the rumour."
        if sent := self.facts.sent_in.get(event.id):
            return self.facts.unless_stopped(node.id, sent[0].target, f"It replies with {_cargo(sent[0])}", as_it=True)
        return "It does not ask for anything else." if m.type == "Hashes" else "No value in its store changes."

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        changed = changed_state(event)
        if event.kind in STATUS or event.kind in WORLD or not {"store", "hot", "knows"}.isdisjoint(changed):
            self.situation = None
        if event.kind == "complete" and event.detail["result"] == "ok":
            return SILENT       # the change itself has been told
        if event.kind not in ("deliver", "timer") or event.node not in self.nodes:
            return None
        me, state, old = event.node, self.scene.nodes[event.node].state, self.facts.state_before.get(event.node, {})
        if event.kind == "timer" and state.get("knows") and (said is None) != (me in self.quiet):
            self.quiet ^= {me}
            self.situation = None
            if said is None:
                wasted = self.wasted.get(me, 0)
                said = say(f"{me} stops spreading the rumour",
                           f"In {counted(wasted, 'call')}, it reached a peer that already knew the rumour." if wasted
                           else "But its last call was not wasted.")
                return turning(said, "loses interest", major=True, why=me in self.wasted)
        if said is None:
            return None
        if "hot" in changed and not state["hot"]:
            return turning(said, "loses interest", major=True, why=True)
        if "knows" in changed or ("hot" in state and "store" in changed):
            return turning(said, "spreads", me)
        if "store" in changed and (change := _change(old.get("store"), state["store"])):
            return self._store_turn(event, me, said, change)
        hashes = None if event.message is None else self.reading.messages[event.message].fields.get("hashes")
        if isinstance(hashes, dict) and hashes:
            return self._hashes_turn(event, me, said, hashes)
        return None

    def _hashes_turn(self, event: Event, me: str, said: Said, hashes: dict[str, Any]) -> Said | None:
        """Explains a step down a Merkle tree, whose nodes are named by their paths."""
        answer = next((m.fields for m in self.facts.sent_in.get(event.id, ())), {})
        level, sender = len(str(next(iter(hashes)))), str(self.facts.sender(event))
        if level:
            said = say(f"{me} receives {counted(len(hashes), 'hash', 'hashes')} at level {level} from {sender}", "",
                       Kind.ARRIVAL)
        followed = {str(child)[:-1] for child in answer.get("nodes", ())}
        is_about_messages = not followed or not followed <= hashes.keys()
        if not followed <= hashes.keys():
            reason = f"It asks for {counted(len(answer['nodes']), 'hash', 'hashes')} elsewhere in the tree."
        elif followed:
            which = counted(len(followed), "tree node") if level else "the root"
            are_equal = self.scene.nodes[me].state["store"] == self.scene.nodes[sender].state.get("store")
            reason = (f"The stores {'are equal, yet' if are_equal else 'differ, so'} it asks for the children of "
                      f"{which}.")
        elif leaves := answer.get("leaves"):
            reason = f"It sends only the entries in the {counted(len(leaves), 'leaf', 'leaves')} marked as different."
        elif not level and self.scene.nodes[me].state["store"] == self.scene.nodes[sender].state.get("store"):
            reason = "The stores are equal, so this one hash ends the comparison."
        else:
            return None
        said = attest(said[0], reason, said.kind) if answer and is_about_messages else said.with_reason(reason)
        return turning(said, "descends" if answer else "equal roots", level, why=True, times=5)

    def _store_turn(self, event: Event, me: str, said: Said, change: tuple[str, ...]) -> Said:
        old, store = self.facts.state_before[me]["store"], self.scene.nodes[me].state["store"]
        before, now = ({_entry(key, entry) for key, entry in entries.items() if _core(entry)[1] is not None}
                       for entries in (old, store))
        self.erased.update((me, entry) for entry in before - now)
        sender = self.facts.sender(event)
        if sender not in self.nodes:
            headlines = tuple(me + text.removeprefix("It").removesuffix(".") for text in change)
            holders = [name for key in old if key not in store for name in self.nodes
                       if _core(self.scene.nodes[name].state.get("store", {}).get(key))[1] is not None]
            danger = f", and {holders[0]} still has the value" if holders else ""
            said = say(headlines, f"It keeps no record of the delete{danger}.")
            return turning(said, "changes" if sender else "tidies", change, major=not sender, why=len(store) < len(old))
        if back := sorted(entry for entry in now - before if (me, entry) in self.erased):
            has_regained = (sender, back[0]) in self.erased
            reason = f"{sender} had erased it too, but got it back." if has_regained else f"{sender} still had it."
            said = say(f"{me} copies {back[0]} back from {sender}", reason)
            return turning(said, "comes back", back, major=True, why=True)
        replaced = [key for key in store if key in old and _core(old[key]) != _core(store[key])]
        if replaced and all(is_below(_core(old[key])[0], _core(store[key])[0]) for key in replaced):
            said = said.with_reason((f"{said[1]} The newer version wins.", said[1]))
        return turning(said, "repairs", change, major=True, why=True, times=2)

    def tell_situation(self) -> str | None:
        if self.situation is None and len(self.nodes) <= MOST_SURVEYED:
            states = {name: self.scene.nodes[name].state for name in self.nodes if self.scene.is_up(name)}
            gossips = any("hot" in state or "knows" in state for state in states.values())
            self.situation = _spread(states, self.quiet) if gossips else self._differences(states)
        return self.situation

    def _differences(self, states: dict[str, dict[str, Any]]) -> str:
        if len(states) < 2 or not all(isinstance(state.get("store"), dict) for state in states.values()):
            return ""
        stores = {name: {key: _core(entry)[1] for key, entry in state["store"].items()}
                  for name, state in states.items()}
        first, *others = stores.values()
        keys = {key for store in others if store != first for key in first | store
                if key not in first or key not in store or first[key] != store[key]}
        if keys:
            self.disputed = min(keys) if len(keys) == 1 else None
        if self.disputed is not None:
            values = {name: _value_in(store, self.disputed) for name, store in stores.items()}
            text = f"The entry for `{shorten(self.disputed, 14)}` is {values_at(values)}."
        else:
            text = f"The running replicas {'differ in several keys' if keys else 'agree on every key'}."
        return f"{text} {separation(self.scene, self.nodes)}".strip()


def _spread(states: dict[str, dict[str, Any]], quiet: set[str]) -> str:
    """Says how far a single rumour has come among the running peers."""
    news = {name: state.get("knows", state.get("store")) for name, state in states.items()}
    known = [item for item in news.values() if item]
    if not known or any(item != known[0] for item in known):
        return ""
    missed = [name for name in news if not news[name]]
    if not missed:
        return "The rumour has reached every running peer."
    if all(states[name].get("hot") == {} or name in quiet for name in news if news[name]):
        return f"No running peer is spreading the rumour any more, and {counted(len(missed), 'peer')} never heard it."
    share = "most running peers, but not all" if len(known) > len(missed) else "at most half of the running peers"
    return f"The rumour has reached {share}."


def _value_in(values: dict[str, Any], key: str) -> str:
    if key not in values:
        return "missing"
    return "a tombstone" if values[key] is None else f"`{shorten(as_written(values[key]), 14)}`"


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
    changed = [key for key in now if key not in before or _core(now[key]) != _core(before[key])]
    tombstones_last = sorted(changed, key=lambda key: _core(now[key])[1] is None)
    new = [_entry(key, now[key]) for key in tombstones_last]
    gone = [_entry(key, before[key]) for key in before if key not in now]
    does = [f"{verb} {listed(entries)}" for verb, entries in (("stores", new), ("erases", gone)) if entries]
    return (f"It {listed(does)}.", f"It changes {counted(len(new + gone), 'entry', 'entries')}.") if does else ()


def _core(entry: Any) -> list[Any]:
    """The stamp and the value."""
    return entry[:2] if isinstance(entry, list) and len(entry) > 1 else [None, entry]


def _entry(key: str, entry: Any) -> str:
    name, value = as_written(key), _core(entry)[1]
    return f"a tombstone for `{name}`" if value is None else f"`{name}={shorten(as_written(value), 14)}`"
