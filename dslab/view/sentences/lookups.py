"""The words for requests to a distributed hash table: who is asked, who is silent, and whether the result is true."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import STATUS, NodeScene
from ..words import Kind, Said, attest, counted, say, shorten, unaware
from .rings import Rings, distance_text, key_text, lookups_of, names_in, numbers_in, positions_of, stored_of
from .teller import Facts, turning

MOST_DETOURS = 4    # in a chapter; a lookup in a partition can meet a silent server at every hop


@dataclass
class Search:
    """What a lookup has done so far."""

    command: str                    # of the client; empty if the server asks for itself
    joins: bool
    hops: set[str] = field(default_factory=set)
    silent: list[str] = field(default_factory=list)     # the servers that it has given up on
    missed: bool = False            # the owner had no value, so the replicas are asked

    @property
    def reads(self) -> bool:
        return bool(self.command) and "=" not in self.command and not self.command.startswith("#")


class Lookups(Rings):
    """Tells changes of `lookups` {number: {"key", "path", "asking", "owner", "state"}}, and what clients get."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.searches: dict[tuple[str, str], Search] = {}
        self.keys_of_commands: dict[str, int] = {}
        self.ownership: str | None = None   # who really owns the key that was last found for a client
        self.ring_commands = {(event.node, event.detail.get("number")): str(event.detail.get("command"))
                              for event in (self.reading.events if self.on_ring else ()) if event.kind == "invoke"}

    def tell_event(self, event: Event) -> Said | None:
        if event.kind in STATUS:
            self.ownership = None
        return self._ring_reply(event) if event.kind == "complete" else super().tell_event(event)

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        told = self._lookup(event, node, old) if "lookups" in changed else None
        return told or super().tell_change(event, node, old, changed) or self._passed_on(event, node)

    def tell_situation(self) -> str | None:
        return self.ownership

    def _command_in(self, event: Event) -> str:
        record = None if event.message is None else self.reading.messages[event.message]
        return str(record.fields.get("command")) if record and record.type == "ClientRequest" else ""

    def _passed_on(self, event: Event, node: NodeScene) -> Said | None:
        """Tells a request to a server that knows the whole ring."""
        command = self._command_in(event)
        if not command or "copies" not in node.fields:
            return None
        names = (command, command.partition("=")[0])
        targets = [record.target for record in self.facts.sent_in.get(event.id, ())
                   if record.target in self.scene.servers and any(value in names for value in record.fields.values())]
        if not targets:
            return None
        silence = self.facts.unanswered(node.id, targets)
        whom = listed(["itself" if target == node.id else target for target in targets])
        what = f"`{shorten(command, 16)}`"
        does = f"handles {what} itself" if targets == [node.id] else f"forwards {what} to {whom}"
        reason = unaware(node.id, silence) if silence else "The key's hash tells it where the key belongs."
        if self.facts.is_users(node.id):
            reason = f"But {silence}." if silence else "A key's hash determines where the key belongs."
        said = attest((f"{node.id} {does}", f"{node.id} forwards the request"), reason)
        return turning(said, "passes on", bool(silence), major=bool(silence), why=True, times=1)

    def _lookup(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before, told = lookups_of(old), None
        for number, lookup in lookups_of(node.fields).items():
            if lookup == before.get(number):
                continue
            was = before.get(number, {})
            earlier = self.searches.get((node.id, number))
            command = self._command_in(event)
            enters = old.get("successors") == [] and [lookup["key"]] == positions_of(node.fields)
            joins = self._is_joining(node) or (enters and earlier is None and not command)
            if not was or earlier is None or (joins and not earlier.joins):
                self.searches[node.id, number] = Search(command, joins)
                self.keys_of_commands[command] = lookup["key"]
            search = self.searches[node.id, number]
            search.hops.update(names_in(lookup.get("path"))[1:])
            told = self._lookup_step(event, node, search, lookup, was) or told
        return told

    def _lookup_step(self, event: Event, node: NodeScene, search: Search, lookup: dict[str, Any],
                     was: dict[str, Any]) -> Said | None:
        me, key, owner = node.id, key_text(lookup["key"], node.fields), lookup.get("owner")
        waited, waiting = names_in(was.get("asking")), names_in(lookup.get("asking"))
        silent = [name for name in waited if name not in waiting] if event.kind == "timer" else []
        why = self._why_silent(me, silent) if silent else ()
        search.silent += silent
        if lookup.get("state") == "failed":
            said = say(f"{me} fails to join the ring" if search.joins else f"{me} gives up on key {key}",
                       why or "The replies have led it round in a circle.")
            return turning(said, "lookup fails", key, major=True, why=True, times=2)
        if lookup.get("state") == "refused":
            said = say(f"{owner} refuses to store key {key}", "It is not sure that it owns the key.")
            return turning(said, "refuses", key, why=True, times=1)
        asked = [name for name in waiting if name not in waited]
        if asked and search.reads and self.facts.sender(event) == was.get("owner") is not None:
            search.missed = True
        if search.missed:
            if not asked:
                return None
            said = say(f"{me} tries {asked[0]} for a replica of key {key}", why or "It has not found a value yet.")
            return turning(said, "tries replica", asked, why=True, times=2)
        ends = node.fields.get("metric") == "xor" and lookup.get("state") == "found" != was.get("state")
        has_value = event.message is not None and "value" in self.reading.messages[event.message].fields
        lacks_key = ends and "keys" in node.fields and owner not in self._holders(lookup["key"])
        if lacks_key and search.reads and not has_value:
            said = say(f"{me} ends its search for key {key}", why or "No server has returned a value.")
            return turning(said, "lookup fails", key, major=True, why=True, times=2)
        if isinstance(owner, str) and owner != was.get("owner"):
            said = self._owner_named(node, search, lookup["key"], owner)
            if search.command:
                self.ownership = self._ownership(node, lookup["key"])
                self.reasons[event.id] = self._why_found(event, node, search, lookup, silent)
                return turning(said, "finds owner", key, owner, major=True, why=True, times=2)
            if search.joins and node.fields.get("successors") == [owner]:
                self.reasons[event.id] = f"It joins the ring immediately, with only {owner} in its successor list."
            return turning(said, "finds successor", times=1) if search.joins else said
        return self._next_hop(event, node, search, lookup, was, silent)

    def _next_hop(self, event: Event, node: NodeScene, search: Search, lookup: dict[str, Any], was: dict[str, Any],
                  silent: list[str]) -> Said | None:
        """Tells whom a lookup asks next, or that it stops waiting for the `silent` servers."""
        me, key = node.id, key_text(lookup["key"], node.fields)
        waited, waiting = names_in(was.get("asking")), names_in(lookup.get("asking"))
        why = self._why_silent(me, silent) if silent else ()
        asked = [name for name in waiting if name not in waited]
        path = names_in(was.get("path"))
        asked = asked or [name for name in names_in(lookup.get("path"))[1:] if name not in [*path, *waited]]
        sender = self.facts.sender(event)
        teller = sender if sender != me and sender in [*search.hops, *waiting] else None
        if asked and silent and asked[0] in search.hops and node.fields.get("metric") != "xor":
            reasons = tuple(f"{reason} {me} asks {asked[0]} to choose again." for reason in why)
            said = say(f"{me} goes back to {asked[0]}", (*reasons, *why))
            return turning(said, "detour", silent, major=True, why=True, times=MOST_DETOURS) if search.command else said
        if asked:
            others = f"{asked[0]} and {len(asked) - 1} others" if len(asked) > 2 else " and ".join(asked)
            source = self._source(event, teller, asked) if teller else "It uses its own table."
            if not teller and search.joins:
                return say(f"{me} asks {others} for key {key}", why or "It looks up its own position in order to join.")
            if event.kind == "timer" and waited and not why:
                why = ("An earlier query timed out.",)
            if search.command and not was and not search.command.startswith("#"):
                source = f"`{shorten(search.command.partition('=')[0], 16)}` hashes to {key}."
            left = self._distance_left(teller or me, lookup["key"], asked)
            reasons = f"{source} {left}".strip(), source
            if teller or (not was and search.command.startswith("#")):
                reasons = *self._rule_of_hop(teller or me, asked[0], lookup["key"], search.silent), *reasons
            said = say(f"{me} asks {others} for key {key}", why or reasons)
            if not search.command:
                return said
            if why or not was:
                kind, times = ("detour", MOST_DETOURS) if why else ("first hop", 2)
                return turning(said, kind, silent, major=True, why=True, times=times)
            return turning(said, "hop", key, asked, why=True, times=4)
        if teller and node.fields.get("metric") == "xor" and lookup.get("state") != "found":
            return say(f"{teller} replies to {me} about key {key}", f"{me} does not query any more servers for now.")
        if not silent:
            return None
        said = say(f"{me} stops waiting for {listed(silent)}", why)
        return turning(said, "detour", silent, major=True, why=True, times=MOST_DETOURS) if search.command else said

    def _source(self, event: Event, teller: str, asked: list[str]) -> str:
        """A Kademlia lookup also uses a reply as the occasion to ask servers that it had heard of before."""
        fields = self.reading.messages[event.message or 0].fields
        buckets = self.facts.before.get(event.node or "", {}).get("buckets")
        known: set[str] = set()
        if isinstance(buckets, dict):
            known = {name for bucket in buckets.values() for name in names_in(bucket)}
        newly_named = set(names_in(fields.get("names"))) - known
        if "names" in fields and not newly_named.issuperset(asked):
            return f"{teller} has replied."
        return f"{teller} suggested {'them' if len(asked) > 1 else 'it'}."

    def _why_found(self, event: Event, node: NodeScene, search: Search, lookup: dict[str, Any],
                   silent: list[str]) -> str:
        """Says by which rule a lookup has ended; nothing if its caption says more."""
        key, owner, last = lookup["key"], lookup["owner"], self.facts.sender(event)
        is_right = not self._doubt(node.id, owner, key)
        if node.fields.get("metric") == "xor":
            if silent:
                return f"It stops waiting for {listed(silent)}, and {owner} is the nearest to have replied."
            return ""
        namer = str(last) if last in search.hops else node.id
        successors = names_in(self.scene.nodes[namer].fields.get("successors"))
        if owner not in successors:
            return ""
        skipped = successors[:successors.index(owner)]
        if is_right and not skipped:
            between = f"The key lies between {namer} and its successor {owner}."
            return f"{between} The lookup took {counted(len(search.hops), 'hop')}." if search.hops else between
        if is_right and set(skipped) <= set(search.silent):
            return f"With {listed(skipped)} silent, the key lies between {namer} and its next successor, {owner}."
        true_owner = self._true_owner(key)
        if not skipped and last in search.hops and true_owner not in (None, owner):
            if silence := self.scene.silence(namer, str(true_owner)):
                return f"{namer}'s successor is {owner}. The key belongs to {true_owner}, but {silence}."
            return f"{namer} still has {owner} as its successor, but the key belongs to {true_owner}."
        return ""

    def _ownership(self, node: NodeScene, key: int) -> str | None:
        if len(self._members()) < sum(map(self.scene.is_up, self.on_ring)) or not (owner := self._true_owner(key)):
            return None
        text, at = (key_text(place, node.fields) for place in (key, positions_of(self.scene.nodes[owner].fields)[0]))
        if node.fields.get("metric") == "xor":
            return f"By XOR distance, {owner} (position {at}) is the nearest running server to key {text}."
        return f"On the ring, {owner} (position {at}) is the first running server at or after key {text}."

    def _why_silent(self, me: str, names: list[str]) -> tuple[str, ...]:
        silence, fact = self.facts.unanswered(me, names), f"No reply came from {listed(names)}"
        if not silence:
            return (f"{fact} in time.",)
        if len(names) == 1:
            return f"{fact}, {self.facts.why_silent(me, names[0], me)}.", f"{fact}."
        if len(names) <= 3 and all(self.scene.nodes[name].status == "crashed" for name in names):
            return (f"{fact}, which are down.",)
        return f"{fact}: {silence}.", f"{fact}."

    def _distance_left(self, teller: str, key: int, asked: list[str]) -> str:
        """Says how far from the key the nearest of those is that are asked, and how far it was before."""
        far = [way for name in asked if (way := self._far(name, key)) is not None]
        before = self._far(teller, key)
        if not far or before is None:
            return ""
        left, was = distance_text(min(far)), distance_text(before)
        if min(far) >= before and self.scene.nodes[teller].fields.get("metric") == "xor":
            return "A lookup asks several of the nearest servers."
        if min(far) >= before:
            return f"The distance to the key is {left}, which is no smaller."
        return f"The distance to the key falls from {was} to {left}."

    def _owner_named(self, node: NodeScene, search: Search, key: int, owner: str) -> Said:
        me, text, xor = node.id, key_text(key, node.fields), node.fields.get("metric") == "xor"
        doubt = self._doubt(me, owner, key)
        if search.joins and node.fields.get("successors"):
            return say(f"{me} is told that {owner} is its successor",
                       self.facts.unless_stopped(me, owner, f"It adopts {owner} as its successor", as_it=True))
        if search.joins:
            return say(f"{me} is told that {owner} is its successor", doubt or
                       f"It joins the ring once {owner} has replied.")
        if xor and search.reads and owner in self._holders(key):
            return say(f"{me} finds key {text} at {owner}", "A read ends at the first server that has the value.")
        if doubt or self._true_owner(key) is None:
            return say(f"{me} believes that {'it' if owner == me else owner} owns key {text}", doubt or "")
        if owner == me:
            return say(f"{me} owns key {text} itself",
                       "No running server is nearer." if xor else "It is the first running server at or after the key.")
        far = self._far(owner, key)
        reason = f"{owner} is the first running server at or after the key."
        if xor and far is not None:
            reason = f"Its XOR distance to the key is {distance_text(far)}, and no running server is nearer."
        return say(f"Lookup done: {owner} owns key {text}", reason, Kind.LOOKUP)

    def _holders(self, key: int) -> list[str]:
        return [name for name in self.on_ring
                if self.scene.is_up(name) and key in numbers_in(self.scene.nodes[name].fields.get("keys"))]

    def _ring_reply(self, event: Event) -> Said | None:
        """Tells the reply to a put or a get, or one that names a wrong owner; None for any other."""
        command = self.ring_commands.get((event.node, event.detail["number"]))
        result = event.detail["result"]
        if command is None:
            return None
        shown = shorten(command, 16)
        named = Kind.NAMED_RESULT if shown == command else ""
        if "=" in command:
            if str(result) != command.partition("=")[2]:
                return None
            return attest(f"{event.node}'s write `{shown}` is acknowledged", "The operation is complete.", named)
        key = self.keys_of_commands.get(command)
        if command.startswith("#") and key is not None and isinstance(result, str):
            server = self.facts.sender(self.reading.events[event.cause or 0])
            doubt = self._doubt(server or result, result, key)
            return say(f"{event.node} receives the result `{result}`", doubt, Kind.RESULT) if doubt else None
        if command.startswith("#") and result in self.on_ring:     # the name of an owner, and not a value
            return None
        if result is not None:
            return attest(f"{event.node} reads the value `{shorten(str(result), 12)}` for `{shown}`",
                          "The operation is complete.", named)
        holders = [name for name in self._members() if command in stored_of(self.scene.nodes[name].fields)]
        why = "The read has ended without finding a value."
        if holders:
            why = f"But {holders[0]} has a value, which the lookup did not find."
        elif key is not None and (near := self._holders(key)) and "stored" not in self.scene.nodes[near[0]].fields:
            why = f"It hashes to {key}. {near[0]} holds key {key}, but the read has found no value."
        elif key is not None:
            why = f"It hashes to {key}. {why}"
        said = attest(f"{event.node} finds no value for `{shorten(command, 16)}`", why)
        return turning(said, "no value", command, major=True, why=bool(holders))
