"""The words for rings of keys: who stands beside whom, which keys move, and whether the ring is whole."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Kind, Said, attest, counted, say, shorten, with_pronoun
from .replicas import MOST_SURVEYED, table_in
from .teller import SILENT, Facts, Teller, TurningPoint, is_routine, turning

WHOLE = "The ring is whole again"
APART = "separate rings"
HEX_FROM_BITS = 24


class Rings(Teller):
    """Tells changes of `keys`, `stored` {name: [position, version, value]}, `members`, `successors`, `predecessor`,
    `fingers` [[start, node], ...] and `buckets` {prefix length: nodes} of nodes that show `bits`.
    """

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.held: dict[int, str] = {}      # key -> who showed it last
        self.stranded: dict[str, Any] = {}  # a member without successors -> the lookups that it showed then
        self.misled: set[tuple[str, str]] = set()   # who has taken which stopped server as its successor
        self.on_ring = [name for name in self.reading.servers if name in nodes]
        self.reasons: dict[int, str] = {}   # by event: the rule behind a turning point, which its caption lacks
        self.shapes: dict[int, str | None] = {}     # by event: the shape of the ring that its caption announces
        self.newcomer: str | None = None    # has joined since the ring was last whole
        self.written = ""                   # the key of the latest write

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "join":
            self.newcomer = event.node
        elif event.kind == "invoke" and "=" in (command := str(event.detail.get("command"))):
            self.written = command.partition("=")[0]
        shape = self.shapes.pop(event.id, None)
        if isinstance(said, TurningPoint) and shape == WHOLE:
            return self._taken_over() or said.retold(say(WHOLE, f"{said[0]}, so all neighbours agree."))
        if isinstance(said, TurningPoint) and shape and (owners := self._owners_apart()):
            return owners
        if isinstance(said, TurningPoint) and (reason := self.reasons.pop(event.id, None)):
            return said.retold(said.with_reason((reason, said[1])))
        if said is None and event.kind == "deliver" and self.reading.messages[event.message or 0].type == "Notify":
            return self._refusal(event)
        return None

    def _taken_over(self) -> Said | None:
        """Tells, once the ring is whole after a join, which of the stored keys the new server owns."""
        newcomer, self.newcomer = self.newcomer, None
        if newcomer is None:
            return None
        keys = [f"`{shorten(name, 16)}`" for name, item in stored_of(self.scene.nodes[newcomer].fields).items()
                if self._true_owner(item[0]) == newcomer]
        if not keys:
            return None
        said = say((f"{newcomer} is the new owner of {listed(keys)}", f"{newcomer} now owns {len(keys)} keys"),
                   f"{WHOLE}, and {newcomer} comes first after {'these keys' if keys[1:] else 'this key'}.")
        return turning(said, "new owner", newcomer, major=True, why=True)

    def _owners_apart(self) -> Said | None:
        """Tells which server of each separate ring owns the key that a client has written last."""
        fields = {name: self.scene.nodes[name].fields for name in self.on_ring}
        item = next(filter(None, (stored_of(shown).get(self.written) for shown in fields.values())), None)
        if item is None:
            return None
        owners = [min(ring, key=lambda name: distance(item[0], positions_of(fields[name])[0], fields[name]))
                  for ring in self._closed_rings()]
        has = f"`{shorten(self.written, 16)}` has {counted(len(owners), 'owner')}"
        said = say((f"{has}: {listed(owners)}", has),
                   f"The servers form {len(owners)} {APART}, and each ring has its own owner.")
        return turning(said, "several owners", owners, major=True, why=True)

    def _refusal(self, event: Event) -> Said | None:
        """Tells that a predecessor that no longer runs keeps a new one out."""
        sender, kept = self.facts.sender(event), self.scene.nodes[str(event.node)].fields.get("predecessor")
        if kept == sender or not (why := self.scene.condition(str(kept))):
            return None
        said = say(f"{event.node} does not accept {sender} as its predecessor",
                   f"It keeps {kept} as its predecessor and has not noticed that {why}.")
        return turning(said, "refuses predecessor", major=True, why=True, times=1)

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        if bits_of(node.fields) is None and "members" not in node.fields:
            return None
        if "successors" in changed and not node.fields["successors"]:
            self.stranded[node.id] = node.fields.get("lookups")
        tellers = {"members": self._membership, "keys": self._keys, "successors": self._successors,
                   "predecessor": self._predecessor, "buckets": self._buckets, "fingers": self._fingers}
        if "stored" in node.fields:         # the lesson is where the values are, so fingers are routine
            tellers = {"successors": self._successors, "predecessor": self._predecessor, "stored": self._stored}
        elif "predecessor" in changed:      # no key has moved: it only claims others of those that it holds
            self._keys(event, node, old)
            del tellers["keys"]
        for field, tell in tellers.items():
            if field in changed and (told := tell(event, node, old)):
                return told
        return None

    def tell_rest(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        """Silences upkeep. All that matters about a server of a hash table has its own sentence."""
        if "lookups" in node.fields or "copies" in node.fields:
            return SILENT
        return SILENT if bits_of(node.fields) and is_routine(event, node) else None

    def tell_event(self, event: Event) -> Said | None:
        """Tells whom and which keys a crash concerns."""
        if event.kind != "crash" or event.node not in self.on_ring:
            return None
        me, others = event.node, {name: self.scene.nodes[name].fields for name in self._members()}
        before = [name for name, fields in others.items() if names_in(fields.get("successors"))[:1] == [me]]
        if before:
            return say(f"{me} crashes", f"{before[0]} has not noticed and still has {me} as its successor.")
        fields = self.facts.before.get(me, {})
        keys = numbers_in(fields.get("keys"))
        if not others or not keys or "successors" in fields:
            return None
        held = {key for shown in others.values() for key in numbers_in(shown.get("keys"))}
        lost, had = sum(key not in held for key in keys), f"It held {counted(len(keys), 'key')}"
        if not lost:
            fate = f"and {'each' if keys[1:] else 'that key'} has a replica on a running server"
        elif lost == len(keys):
            fate = "which no running server has now"
        else:
            fate = f"including {counted(lost, 'key')} that no running server has now"
        return attest(f"{me} crashes", f"{had}, {fate}.")

    # ---- what is true

    def _is_joining(self, node: NodeScene) -> bool:
        """Whether a server knows no neighbour, and has last looked up its own position."""
        fields = node.fields
        if fields.get("successors") != [] or any(name for _, name in pairs_in(fields.get("fingers"))):
            return False
        if node.id in self.stranded and self.stranded[node.id] is fields.get("lookups"):
            return False
        return [lookup["key"] for lookup in lookups_of(fields).values()][-1:] == positions_of(fields)

    def _members(self) -> list[str]:
        nodes = (self.scene.nodes[name] for name in self.on_ring)
        return [node.id for node in nodes
                if node.status == "up" and bits_of(node.fields) and not self._is_joining(node)]

    def _true_owner(self, key: int) -> str | None:
        fields = {name: self.scene.nodes[name].fields for name in self._members()}
        ways = [(distance(key, at, shown), name) for name, shown in fields.items() if _shows_distances(shown)
                for at in positions_of(shown)]
        return min(ways)[1] if ways else None

    def _doubt(self, asker: str, named: str, key: int) -> str | None:
        """Says what is wrong with a server's belief that `named` owns a key; None if it is right."""
        if silence := self.scene.silence(asker, named):
            return f"The lookup did not detect that {silence}."
        owner = self._true_owner(key)
        if owner is None or owner == named:
            return None
        fields = self.scene.nodes[owner].fields
        if silence := self.scene.silence(asker, owner):
            return f"But position {key_text(key, fields)} belongs to {owner}, and {silence}."
        rule = "nearest running server to" if fields.get("metric") == "xor" else "first running server at or after"
        return f"In fact, {owner} is the {rule} position {key_text(key, fields)}."

    def _closed_rings(self) -> list[list[str]]:
        """Returns the rings that the servers form; none unless all agree with their neighbours and reach them."""
        if len(self.on_ring) > MOST_SURVEYED:
            return []
        fields = {name: self.scene.nodes[name].fields for name in self._members()}
        following = {name: [*names_in(shown.get("successors")), name][0] for name, shown in fields.items()}
        for name, after in following.items():
            if after not in fields or self.scene.silence(name, after):
                return []
            if (fields[after].get("predecessor") or after) != name:
                return []
        rings: list[list[str]] = []
        for name in sorted(fields, key=lambda name: positions_of(fields[name])):
            ring = next((ring for ring in rings if following[ring[-1]] == name), None)
            if ring is None:
                rings.append(ring := [])
            ring.append(name)
        return rings if all(following[ring[-1]] == ring[0] for ring in rings) else []

    def _ring_shape(self) -> str | None:
        """Says that the repair is over, or None."""
        rings = self._closed_rings()
        if len(rings) > 1:
            return f"The servers form {len(rings)} {APART}"
        running = sum(map(self.scene.is_up, self.on_ring))
        return WHOLE if rings and 1 < len(rings[0]) == running else None

    def _far(self, name: str, key: int) -> int | None:
        scene = self.scene.nodes.get(name)
        if scene is None or not _shows_distances(scene.fields):
            return None
        return min(distance(at, key, scene.fields) for at in positions_of(scene.fields))

    # ---- keys

    def _rule_of_hop(self, chooser: str, asked: str, key: int, silent: list[str]) -> tuple[str, ...]:
        """Gives Chord's rule for a hop if the chooser's tables bear it out, and otherwise nothing."""
        fields = self.scene.nodes[chooser].fields
        fingers = names_in([name for _, name in pairs_in(fields.get("fingers"))])
        known = dict.fromkeys([*fingers, *names_in(fields.get("successors"))])
        ways = {name: far for name in known if (far := self._far(name, key))}
        if asked not in ways or ways[asked] >= (self._far(chooser, key) or 0):
            return ()
        nearer = [name for name in ways if ways[name] < ways[asked]]
        if not nearer:
            return (f"Of the servers that {chooser} knows, {asked} is the last before the key.",)
        if set(nearer) <= set(silent):
            return (f"With {listed(nearer)} silent, {asked} is the last server before the key that {chooser} knows.",)
        return ()

    def _membership(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        self.held.update(dict.fromkeys(numbers_in(old.get("keys")), node.id))
        if node.fields.get("tokens"):
            self.reasons[event.id] = "Each key belongs to the server with the next point on the ring."
        elif "tokens" in node.fields and node.id in names_in(node.fields["members"]):
            self.reasons[event.id] = "Without a ring, each key's owner depends on the number of servers."
        reason = "It uses this list to recompute where each key belongs."
        if self.facts.is_users(node.id):
            reason = self.reasons.get(event.id, "")
        said = attest(f"{node.id} now knows of {counted(len(names_in(node.fields['members'])), 'server')}", reason)
        return turning(said, "learns members", why=True, times=1)

    def _stored(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, sender, was, now = node.id, self.facts.sender(event), stored_of(old), stored_of(node.fields)
        new = [name for name in now if now[name] != was.get(name)]
        own = [name for name in new if self._true_owner(now[name][0]) == me]
        name = next(iter(own or new or [name for name in was if name not in now]), None)
        if name is None:
            return None
        holders = [other for other in self._members() if name in stored_of(self.scene.nodes[other].fields)]
        what = f"`{shorten(name, 16)}`"
        where = f"The key is now on {self._listed(holders)}." if holders else "No running server has it now."
        if paused := [other.id for other in self.scene.nodes.values()
                      if other.status == "paused" and name in stored_of(other.fields)]:
            where += f" There is also a replica on {self._listed(paused)} (paused)."
        if not new:
            return say(f"{me} drops its spare replica of {what}", where)
        if event.message is not None and "value" in self.reading.messages[event.message].fields:
            said = say(f"{me} stores `{shorten(f'{name}={now[name][2]}', 24)}`", self._stuck_replica(event) or where)
            return turning(said, "stores", name, now[name][2], times=2)
        if name in was:
            said = say(f"{me} replaces its value of {what}",
                       f"It had `{shorten(str(was[name][2]), 16)}`, and now has `{shorten(str(now[name][2]), 16)}`.")
            return turning(said, "replaces value", name, major=True, why=True, times=1)
        headline = f"{what} moves from {sender} to {me}" if own else f"{me} gets a replica of {what}"
        said = say(headline, where, Kind.HANDOVER if own else "")
        return turning(said, "hands over", bool(own), name, major=bool(own), why=True, times=2)

    def _stuck_replica(self, event: Event) -> str | None:
        for record in self.facts.sent_in.get(event.id, ()):
            if "items" in record.fields and (silence := self.scene.obstacle(record.source, record.target)):
                return f"It sends a replica to {record.target}, but {with_pronoun(record.source, silence)}."
        return None

    def _keys(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        before, now = numbers_in(old.get("keys")), numbers_in(node.fields.get("keys"))
        new, lost = sorted({*now} - {*before}), sorted({*before} - {*now})
        me, source = node.id, self._holder(new[0], node.id) if new else None
        self.held.update(dict.fromkeys([*now, *lost], me))
        keys, has = new or lost, f"{me} now has {counted(len(now), 'key')}."
        if not keys:
            return None
        what = f"key {key_text(keys[0], node.fields)}" if len(keys) == 1 else counted(len(keys), "key")
        if not new:
            return attest(f"{me} drops {what}", has)
        stuck, sender = self._stuck_replica(event), self.facts.sender(event)
        handed = event.message is not None and "items" in self.reading.messages[event.message].fields
        if stuck or not source or not sender or not handed:
            if isinstance(k := node.state.get("k"), int):
                self.reasons[event.id] = f"A key is stored on the nearest {counted(k, 'server')} that a lookup finds."
            return turning(attest(f"{me} stores {what}", stuck or has), "keeps key", me)
        if self.scene.is_up(sender) and new[0] in numbers_in(self.scene.nodes[sender].fields.get("keys")):
            return turning(attest(f"{me} gets {what} from {sender}", has), "hands over", sender, me, times=2)
        said = attest(f"{what.capitalize()} {'moves' if len(new) == 1 else 'move'} from {sender} to {me}", has,
                      Kind.HANDOVER)
        return turning(said, "hands over", sender, me, times=2)

    def _holder(self, key: int, me: str) -> str | None:
        """Another node that had a key."""
        last = self.held.get(key)
        if last is None:
            others = (n for n, fields in self.facts.before.items() if key in numbers_in(fields.get("keys")))
            last = next(others, None)
        return last if last != me else None

    # ---- neighbours and tables

    def _successors(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        me, was, now = node.id, names_in(old.get("successors")), names_in(node.fields.get("successors"))
        if was[:1] == now[:1]:
            if was == now or "stored" in node.fields or self._ring_shape():
                return None
            return say(f"{me} updates its successor list", f"The list is now {self._listed(now)}.")
        shape = self._ring_shape()
        if not now:
            said = say(f"{me} no longer has a successor", f"{shape or 'It acts as a ring of its own'}.")
            if len(was) == 1:
                self.reasons[event.id] = f"It has given up on {was[0]}, and its successor list has no other server."
            return turning(said, "loses successors", me, major=True, why=True)
        silence = self.scene.silence(me, now[0])
        if not was:
            returns = old.get("predecessor") or any(name for _, name in pairs_in(old.get("fingers")))
            does = "falls back on" if returns else "joins the ring with successor"
            said = say(f"{me} {does} {now[0]}",
                       f"But {silence}." if silence else f"{shape or 'It now knows a successor'}.")
            self.shapes[event.id] = None if silence else shape
            if now[0] == old.get("predecessor") and not silence:
                self.reasons[event.id] = f"It had no successor, so it uses its predecessor {now[0]} instead."
            elif not returns and not silence:
                self.reasons[event.id] = f"Its successor list contains {'' if now[1:] else 'only '}{listed(now)}."
            return turning(said, "enters ring", me, major=True)
        why = self.scene.silence(me, was[0]) or (
            f"{was[0]} did not reply in time" if event.kind == "timer" else f"Its old successor was {was[0]}")
        if self._nearer(node, now[0], was[0]):
            why = f"{now[0]} is nearer than {was[0]}"
        elif was[0] in self.scene.nodes and self.scene.nodes[was[0]].status == "absent":
            why = f"{was[0]} has left"
        outcome = f" {shape}." if shape else ""
        if silence:
            outcome = f" {me} does not know yet that {with_pronoun(me, silence)}."
        elif shape != WHOLE:    # here the new successor is the greater news
            self.shapes[event.id] = shape
        said = say(f"{me}'s successor is now {now[0]}", f"{why}.{outcome}")
        self.reasons[event.id] = self._why_successor(event, node, was, now[0])
        if self.scene.condition(now[0]) and (sender := self.facts.sender(event)) not in (None, now[0]):
            if (me, now[0]) in self.misled:
                self.reasons[event.id] = f"{me} adopts {now[0]} again, because {sender} still lists it as a neighbour."
                return turning(said, "goes back to successor", major=True, why=True, times=1)
            self.misled.add((me, now[0]))
        return turning(said, "changes successor", me, now[0], major=True, why=True, times=4)

    def _why_successor(self, event: Event, node: NodeScene, was: list[str], new: str) -> str:
        """Says how a server has come by its new successor, where the run shows that."""
        if event.message is None:
            return f"{was[0]} has not replied, and {new} is next in the successor list." if was[1:2] == [new] else ""
        record = self.reading.messages[event.message]
        if record.type != "PredecessorIs" or not self._nearer(node, new, was[0]):
            return ""
        if record.source != new and (why := self.scene.condition(new)):
            return f"{record.source} reports {new} as its predecessor. {why}, but {node.id} does not check."
        return f"It asked for its successor's predecessor, and {new} is nearer than {was[0]}."

    def _nearer(self, node: NodeScene, one: str, other: str) -> bool:
        here = positions_of(node.fields)
        places = [positions_of(self.scene.nodes[n].fields) if n in self.scene.nodes else [] for n in (one, other)]
        if not here or not all(places):
            return False
        return distance(here[0], places[0][0], node.fields) < distance(here[0], places[1][0], node.fields)

    def _listed(self, names: list[str]) -> str:
        return ", ".join(names[:8]) + " and more" if len(names) > 8 else listed(names)

    def _predecessor(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        was, now = old.get("predecessor"), node.fields.get("predecessor")
        shape = self._ring_shape()
        if isinstance(now, str):
            fact = f"{node.id}'s predecessor is now {now}"
            if silence := self.scene.silence(node.id, now):
                return say(fact,
                           f"{node.id} claims the keys after {now}'s position, but {with_pronoun(node.id, silence)}.")
            said = say(fact, f"{shape}." if shape else
                       f"{node.id} claims the keys after {now}'s position, up to its own.")
            self.shapes[event.id] = shape
            if not shape and event.message is not None and self.reading.messages[event.message].type == "Notify":
                instead = f" and replaced {was}" if was else ", which had no predecessor"
                self.reasons[event.id] = f"{now} has notified {node.id}{instead}."
            return turning(said, "closes ring" if shape else "changes predecessor", why=bool(shape), times=1)
        if isinstance(was, str):
            why = self.scene.silence(node.id, was) or f"{was} has not replied"
            outlook = shape or f"{node.id} waits for a new predecessor"
            said = say(f"{node.id} drops its predecessor {was}", f"{why}. {outlook}.")
            if event.kind == "timer":
                self.reasons[event.id] = f"{was} did not reply to a check. Another server can now take its place."
            return turning(said, "drops predecessor", why=True, times=1)
        return None

    def _fingers(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        was, now = pairs_in(old.get("fingers")), pairs_in(node.fields.get("fingers"))
        new = [i for i, pair in enumerate(now) if i >= len(was) or pair != was[i]]
        if not new:
            return None
        start, name = now[new[-1]]
        if name is None:
            dropped = sum(not isinstance(now[i][1], str) for i in new)
            what, they = ("a finger", "it") if dropped == 1 else (f"{dropped} fingers", "they")
            return say(f"{node.id} drops {what}", f"The server that {they} pointed to did not reply in time."
                       if event.kind == "timer" else
                       f"It has just received a message from {self.facts.sender(event)}.")
        new = [i for i in new if now[i][1] == name]
        what = f"finger {new[-1]}"
        if len(new) > 1:
            together = new[-1] - new[0] + 1 == len(new)
            what = f"fingers {new[0]} to {new[-1]}" if together else f"{len(new)} fingers"
        if not isinstance(start, int) or not isinstance(name, str):
            return None
        right, shape = (f"That is the first running server at or after position {key_text(start, node.fields)}.",
                        self._ring_shape())
        starts = [now[i][0] for i in reversed(new) if isinstance(now[i][0], int)]
        why = next(filter(None, (self._doubt(node.id, name, key) for key in starts)), right)
        said = say((f"{node.id} sets {what} to {'itself' if name == node.id else name}", f"{node.id} changes {what}"),
                   (f"{why} {shape}.", why) if shape and shape != WHOLE else why)
        self.reasons[event.id] = "Fingers are shortcuts for lookups. Each server refreshes its own in turn."
        return turning(said, "changes finger", why=True, times=1) if why == right else said

    def _buckets(self, event: Event, node: NodeScene, old: dict[str, Any]) -> Said | None:
        was, now = _buckets_of(old), _buckets_of(node.fields)
        for shared, names in now.items():
            new = [n for n in names if n not in was.get(shared, [])]
            if new:
                alike = f"{shared} leading bit{'s' * (shared != '1')}"
                return say(f"{node.id} puts {new[0]} into bucket {shared}",
                           self.facts.unless_stopped(node.id, new[0], f"Their positions share {alike}"))
            gone = [n for n in was.get(shared, []) if n not in names]
            if gone:
                said = say(f"{node.id} drops {gone[0]} from bucket {shared}", "That server has not replied.")
                return turning(said, "drops contact", gone[0], why=True, times=2)
        return None


def bits_of(fields: dict[str, Any]) -> int | None:
    """How many bits a key has, where a node shows that and its place."""
    bits = fields.get("bits")
    fits = isinstance(bits, int) and not isinstance(bits, bool) and 0 < bits <= 512
    return bits if fits and positions_of(fields) else None


def _shows_distances(fields: dict[str, Any]) -> bool:
    """Whether a node shows enough for `distance`. One with buckets has to name its metric."""
    return bits_of(fields) is not None and ("metric" in fields or "buckets" not in fields)


def positions_of(fields: dict[str, Any]) -> list[int]:
    """Where a node stands on the ring: its tokens, or its position."""
    tokens = numbers_in(fields.get("tokens"))
    return tokens or numbers_in([fields.get("position")])


def distance(start: int, key: int, fields: dict[str, Any]) -> int:
    """How far it is from a place to a key: clockwise, or the exclusive or of both."""
    return start ^ key if fields.get("metric") == "xor" else (key - start) % (1 << (bits_of(fields) or 1))


def key_text(key: Any, fields: dict[str, Any]) -> str:
    """A key as it is while it is short, else its first digits in base 16."""
    bits = bits_of(fields) or 0
    return str(key) if bits <= HEX_FROM_BITS else f"{key:0{-(-bits // 4)}x}"[:6] + "…"


def distance_text(value: int) -> str:
    """A distance, exact while it is short, else the power of two below it."""
    return str(value) if value < 10**6 else f"2^{value.bit_length() - 1}"


def lookups_of(fields: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """The lookups that a node shows; those of another shape are left out."""
    found = table_in(fields.get("lookups")).items()
    return {str(n): item for n, item in found if isinstance(item, dict) and numbers_in([item.get("key")])}


def stored_of(fields: dict[str, Any]) -> dict[str, list[Any]]:
    """The values that a node shows, {name: [position, version, value]}; those of another shape are left out."""
    return {str(name): item for name, item in table_in(fields.get("stored")).items()
            if isinstance(item, list) and len(item) == 3 and numbers_in(item[:1])}


def names_in(value: Any) -> list[str]:
    """The texts in a list; none if it is no list."""
    return [item for item in value if isinstance(item, str)] if isinstance(value, list) else []


def numbers_in(value: Any) -> list[int]:
    """The whole numbers from 0 on in a list; none if it is no list."""
    found = value if isinstance(value, list) else []
    return [item for item in found if isinstance(item, int) and not isinstance(item, bool) and item >= 0]


def pairs_in(value: Any) -> list[list[Any]]:
    """The lists of two items in a list; none if it is no list."""
    return [item for item in value if isinstance(item, list) and len(item) == 2] if isinstance(value, list) else []


def _buckets_of(fields: dict[str, Any]) -> dict[str, list[str]]:
    return {str(n): names_in(names) for n, names in table_in(fields.get("buckets")).items()}
