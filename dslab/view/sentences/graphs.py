"""The words for runs on a topology: what a fault does to the network, and how a spanning tree grows."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.topology import components, hops
from dslab.sim.wording import listed

from ..scene import NodeScene, changed_state
from ..words import Kind, Said, number_word, say
from .teller import Facts, Teller, turning
from .waits import few


class Graphs(Teller):
    """Tells of servers that reach each other only through their neighbours."""

    knows_protocol = False

    def tell_event(self, event: Event) -> Said | None:
        """A fault or its end on a topology, where a message may find another way; None for all other events."""
        scene, kind = self.scene, event.kind
        if kind == "crash" and event.node in self.nodes:
            return say(f"{event.node} crashes", self._connection())
        if kind == "heal":
            return say("All cut links are restored", self._connection())
        if kind == "partition" and len(scene.sides()) > 1:
            return say("The links across the partition are cut", self._connection())
        if kind in ("cut", "mend"):
            source, target = event.detail["source"], event.detail["target"]
            now = "is cut" if kind == "cut" else "stays cut" if scene.is_cut(source, target) else "works again"
            return say(f"The link from {source} to {target} {now}", self._connection())
        return None

    def _connection(self) -> str | tuple[str, ...]:
        links = self.scene.open_links()
        if len(links) < 2:
            return "Only one server is left." if links else "No server is left."
        groups = components(links)
        parts = components(self.scene.topology or {})       # apart by design, as the groups of shards are
        if len(parts) > 1 and len(groups) == sum(not links.keys().isdisjoint(part) for part in parts):
            running = sum(map(self.scene.is_up, links))
            return f"{running} of {len(self.scene.servers)} servers are still running, and no group is split."
        if len(parts) > 1:
            pieces = ([" ".join(group) for group in groups if group[0] in part] for part in parts)
            splits = [" | ".join(sides) for sides in pieces if len(sides) > 1]
            some = "One group is split" if len(splits) == 1 else f"{len(splits)} groups are split"
            return f"{some}: {', and '.join(splits)}.", f"{some}."
        if len(groups) > 1:
            split = f"The network is split into {number_word(len(groups))} groups of servers."
            smallest = min(groups[::-1], key=len)
            cut_off = f"{listed(smallest)} {_are(smallest)} cut off from the other servers."
            return (cut_off, split) if len(groups) == 2 else split
        first = groups[0][0]
        back: dict[str, tuple[str, ...]] = dict.fromkeys(links, ())
        for name, others in links.items():
            back.update({other: (*back[other], name) for other in others})
        there, here = hops(links, first), hops(back, first)
        for name in links:
            if name not in there or name not in here:
                source, target = (name, first) if name in there else (first, name)
                return f"There is no path from {source} to {target}, not even through other servers."
        if why := next(filter(None, map(self.scene.condition, links)), None):
            return f"The links still connect all remaining servers, but {why}."
        return "All running servers are connected, directly or through others."


class Trees(Teller):
    """Tells changes of `parent` and `done`."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._sent = self._ended = 0
        self._repeats = False
        self._heard: dict[str, set[str]] = {}       # from whom each server has had a message
        self._reached: dict[str, set[str]] = {}     # by each root, until the next fault

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        servers, parent = self.scene.servers, node.fields.get("parent")
        outside = [name for name in servers if self.scene.nodes[name].fields.get("parent") is None]
        inside = len(servers) - len(outside)
        share = "all" if inside == len(servers) > 2 else f"{inside} of the"
        count = f"The tree contains {share} {len(servers)} servers."
        if why := next(filter(None, (self.scene.condition(name) for name in servers if name not in outside)), None):
            count = f"The tree contains {share} {len(servers)} servers, but {why}."
        if "done" in changed and node.fields["done"] and parent == node.id:
            said = say(f"{node.id} declares the tree complete",
                       (f"But {listed(outside)} {_are(outside)} not in the tree.", count) if outside else count)
            return turning(said, "tree complete", major=True, why=True)
        if "parent" in changed and parent in servers and parent != node.id:
            was = old.get("parent")
            said = say(f"{node.id} adopts {parent} as its parent", count if was is None else f"Its parent was {was}.")
            return turning(said, "parent" if was is None else "new parent", parent, why=was is not None)
        if event.message is not None and not event.patch and parent is not None:
            record = self.reading.messages[event.message]
            return say(f"{node.id} receives `{record.type}` from {record.source}",
                       f"{node.id} is already in the tree.", Kind.ARRIVAL)
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, sent = str(event.node), self.facts.sent_in.get(event.id, [])
        self._sent += len(sent)
        self._ended += event.kind in ("deliver", "drop")
        if event.kind not in ("deliver", "timer", "drop"):
            self._reached.clear()
        if event.kind != "deliver" or "done" in changed_state(event):
            return None
        sender, heard = str(self.facts.sender(event)), self._heard.setdefault(me, set())
        heard.add(sender)
        if "parent" in changed_state(event):
            reason = f"The wave first reached it from {sender}."
            if targets := [m.target for m in sent if m.type == "Wave"]:
                reason += f" It forwards the wave to {few(targets)}."
            return turning(said.with_reason(reason), "parent", sender, why=True) if said and len(heard) == 1 else None
        if sent and sent[0].type == "Echo":
            silent = [peer for peer in (self.scene.topology or {}).get(me, self.nodes) if peer not in (me, *heard)]
            reason = f"It has not heard from {few(silent)}." if silent else "It has heard from all its neighbours."
            return turning(say(f"{me} sends an echo back to {sent[0].target}", reason), "echo", not silent, why=True)
        if self._sent == self._ended:
            return turning(say(f"The network is quiet after {self._sent} messages", ""), "quiet", major=True)
        if self.facts.before.get(me, {}).get("parent") and self.reading.messages[event.message or 0].type == "Wave":
            relays = any(m.type == "Wave" for m in sent)
            if relays and self._repeats:
                said = say(f"The waves continue: {self._sent} messages so far", f"{me} forwards yet another wave.")
                return turning(said, "waves go on", self._sent.bit_length(), times=6)
            self._repeats |= relays
            reason = ("It is already in the tree, "
                      f"{'but forwards the wave anyway' if relays else 'so it does not forward the wave'}.")
            return turning(say(f"Another wave reaches {me}", reason), "second wave", relays, major=True, why=True)
        return None

    def tell_situation(self) -> str | None:
        parents = {me: self.scene.nodes[me].fields.get("parent") for me in self.nodes if self.scene.is_up(me)}
        root = next((me for me in parents if parents[me] == me), None)
        if root is None:
            return None
        if self._repeats:
            return "Waves have been forwarded by servers that were already in the tree."
        outside = [me for me in parents if parents[me] is None]
        if not outside:
            return "The wave has reached every running server, and each has a parent."
        if root not in self._reached:
            self._reached[root] = set(hops(self.scene.open_links(), root) if self.scene.topology else self.nodes)
        if apart := [me for me in outside if me not in self._reached[root]]:
            names = listed(apart) if len(apart) <= 6 else few(apart)
            return f"{names} {_are(apart)} unreachable from {root}, and therefore not in the tree."
        return f"Some running servers have not joined the tree rooted at {root}."


def _are(names: list[str]) -> str:
    return "is" if len(names) == 1 else "are"
