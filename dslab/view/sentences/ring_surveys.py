"""The situations of a ring: whether its successors and fingers are right, and where its keys are."""

from __future__ import annotations

from bisect import bisect_left

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import STATUS, WORLD, changed_state
from ..words import Attested, counted, shorten
from .replicas import MOST_SURVEYED, table_in
from .rings import distance, key_text, names_in, numbers_in, pairs_in, positions_of, stored_of
from .teller import Facts, Teller

PLACING = frozenset({"keys", "stored", "tokens"})
LINKING = frozenset({"position", "successors", "predecessor"})


class Placements(Teller):
    """Tells which keys are out of reach or have moved. Counts wait for a read, so that they do not tick."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.keys: dict[str, set[int]] = {}  # what each server held when it last ran
        self.known: set[int] = set()
        self.newcomer = ""
        self.before_join: set[int] = set()
        self.moved: set[int] = set()
        self.receivers: set[str] = set()
        self.lost: set[int] = set()
        self.situation: str | None = None

    def tell_event(self, event: Event) -> None:
        if len(self.nodes) > MOST_SURVEYED:
            return
        if event.kind == "invoke" and "=" not in str(event.detail.get("command")):
            self.situation = self._survey(with_counts=True)
        elif event.node in self.nodes and (event.kind in STATUS or PLACING.intersection(changed_state(event))):
            self._note_keys(event, event.node)
            self.situation = self._survey(with_counts=False)

    def tell_situation(self) -> str | None:
        return Attested(self.situation) if self.situation else None

    def _note_keys(self, event: Event, me: str) -> None:
        fields = self.scene.nodes[me].fields
        if event.kind == "join":
            self.newcomer, self.before_join, self.moved, self.receivers = me, set(self.known), set(), set()
        if self.scene.is_up(me):
            keys = {item[0] for item in stored_of(fields).values()}
            if "successors" not in fields:  # Chord's `keys` leave out its replicas
                keys.update(numbers_in(fields.get("keys")))
            if gained := (keys - self.keys.get(me, set())) & self.before_join:
                self.moved |= gained
                self.receivers.add(me)
            self.keys[me] = keys
            self.known |= keys
            self.lost -= keys
        if event.kind in STATUS or self.lost:
            self.lost = self.known.difference(*(keys for name, keys in self.keys.items() if self.scene.is_up(name)))

    def _survey(self, with_counts: bool) -> str | None:
        fields = self.scene.nodes[self.nodes[0]].fields
        if self.lost:
            keys = f"{len(self.lost)} keys" if len(self.lost) > 1 else f"key {key_text(min(self.lost), fields)}"
            holders = [name for name in self.keys if self.keys[name] & self.lost]
            only = f", which only {listed(holders)} held" if 0 < len(holders) <= 3 else " any more"
            return f"No running server has {keys}{only}.{self._hosts(holders)}"
        if not self.known or "lookups" in fields:
            return None
        running = [name for name in self.keys if self.scene.is_up(name)]
        if len(self.known) == 1:
            holders = [name for name in running if self.keys[name]]
            if not holders or (len(running) == len(self.keys) and not with_counts):
                return None
            if len(holders) == 1 and (placement := self._placement(holders[0], min(self.known))):
                return placement
            key = key_text(min(self.known), fields)
            return f"Key {key} is available on {listed(holders)}.{self._hosts([n for n in self.keys if self.keys[n]])}"
        points = {len(numbers_in(self.scene.nodes[name].fields.get("tokens"))) for name in running}
        each = f" Each has {counted(min(points), 'point')} on the ring." if len(points) == 1 and min(points) else ""
        if self.moved:
            count = f"{len(self.moved)} of {len(self.before_join)} " if with_counts else ""
            where = (
                f"all to {self.newcomer}"
                if self.receivers == {self.newcomer}
                else "some to servers that were already there"
            )
            ringless = " No ring is used." if points == {0} and "tokens" in fields else ""
            return f"Since {self.newcomer} joined, {count}keys have moved, {where}.{ringless}"
        if not with_counts:
            return None
        loads = [len(self.keys[name]) for name in running]
        return f"The running servers hold between {min(loads)} and {max(loads)} keys.{each}"

    def _placement(self, holder: str, position: int) -> str | None:
        """Calls the only key by its name and says why its holder has it, if the ring's rule is the reason."""
        fields = self.scene.nodes[holder].fields
        names = [str(name) for name in table_in(self.scene.nodes[holder].state.get("table"))]
        points = [(point, name) for name in self.nodes for point in positions_of(self.scene.nodes[name].fields)]
        are_all_running = all(map(self.scene.is_up, self.nodes))  # a crashed server does not show its points
        if len(names) != 1 or names[0].startswith("#") or not points or not are_all_running:
            return None
        point, owner = min(points, key=lambda pair: distance(position, pair[0], fields))
        if owner != holder:
            return None
        return (
            f"`{shorten(names[0], 12)}` belongs to {holder}. It hashes to {key_text(position, fields)}, "
            f"and the next point on the ring is {holder}'s, at {key_text(point, fields)}."
        )

    def _hosts(self, replicas: list[str]) -> str:
        """Says whether replicas can fail together, where servers share hosts."""
        hosts = {name: str(self.scene.nodes[name].fields.get("host", name)) for name in self.keys}
        if len(replicas) < 2 or len({*hosts.values()}) == len(hosts):
            return ""
        shared = max(([name for name in replicas if hosts[name] == hosts[one]] for one in replicas), key=len)
        where = f"{listed(shared)} share a host" if shared[1:] else f"{listed(replicas)} are on different hosts"
        return f" Its replicas {where}."


class Successors(Teller):
    """Tells what is wrong with a Chord ring, and that it has been repaired."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.ring: list[tuple[int, str]] = []  # the running servers, by position
        self.flaw: str | None = None
        self.had_flaw = False
        self.past_flaws: set[str | None] = set()  # that have ended since the last fault
        self.wrong_fingers: dict[str, bool] = {}

    def tell_event(self, event: Event) -> None:
        if len(self.nodes) > MOST_SURVEYED or event.id < self.facts.first_start:
            return
        changed = changed_state(event)
        if event.kind in STATUS or "position" in changed:
            nodes = [self.scene.nodes[name] for name in self.nodes if self.scene.is_up(name)]
            self.ring = sorted(
                (at, node.id) for node in nodes if "successors" in node.fields for at in positions_of(node.fields)[:1]
            )
            self.wrong_fingers = {name: self._has_wrong_finger(name) for _, name in self.ring}
        elif "fingers" in changed and event.node in self.wrong_fingers:
            self.wrong_fingers[event.node] = self._has_wrong_finger(event.node)
        if event.kind in STATUS or event.kind in WORLD:
            self.flaw, self.past_flaws = self._find_flaw(), set()
        elif LINKING.intersection(changed) and (flaw := self._find_flaw()) != self.flaw:
            self.past_flaws.add(self.flaw)
            if flaw in self.past_flaws:  # flaws that come and go are told by their lasting cause
                flaw = self._stale_predecessor() or flaw
            self.flaw = flaw
        self.had_flaw |= bool(self.flaw)

    def tell_situation(self) -> str | None:
        if self.flaw or len(self.ring) < 2:
            return self.flaw
        if any(self.wrong_fingers.values()):
            return "All successors are correct. Some fingers are wrong, which can cost extra hops."
        return "Every running server has the correct successor." if self.had_flaw else None

    def _has_wrong_finger(self, name: str) -> bool:
        return any(
            finger != self.ring[bisect_left(self.ring, (start, "")) % len(self.ring)][1]
            for start, finger in pairs_in(self.scene.nodes[name].fields.get("fingers"))
            if isinstance(start, int) and finger
        )

    def _stale_predecessor(self) -> str | None:
        for _, name in self.ring:
            before = str(self.scene.nodes[name].fields.get("predecessor"))
            if why := self.scene.condition(before):
                return f"The ring is not yet repaired: {name} still has {before} as its predecessor, but {why}."
        return None

    def _find_flaw(self) -> str | None:
        order = [name for _, name in self.ring]
        following = {name: [*names_in(self.scene.nodes[name].fields["successors"]), name][0] for name in order}
        for name, after in following.items():
            if why := self.scene.silence(name, after):
                return f"The ring is broken: {name}'s successor is {after}, but {why}."
        right = dict(zip(order, order[1:] + order[:1], strict=True))
        wrong = [name for name in order if following[name] != right[name]]
        if not wrong:
            return self._stale_predecessor()
        if alone := [name for name in wrong if following[name] == name]:
            before = str(self.scene.nodes[alone[0]].fields.get("predecessor"))
            if why := self.scene.condition(before):
                return f"{alone[0]} has no successor and still lists {before} as its predecessor, but {why}."
            return f"{alone[0]} has no successor, so it is not in a ring with the others."
        if (rings := _count_cycles(following)) > 1:
            whole = "" if self.scene.groups or self.scene.cuts else ", although the network is connected"
            return f"The successors form {rings} separate rings{whole}."
        if wrong[1:]:
            return "Several servers have the wrong successor, so lookups can go wrong."
        return f"{wrong[0]}'s successor is {following[wrong[0]]}, so the ring skips {right[wrong[0]]}."


def _count_cycles(following: dict[str, str]) -> int:
    reached_from: dict[str, str] = {}
    cycles = 0
    for start in following:
        name = start
        while name in following and name not in reached_from:
            reached_from[name] = start
            name = following[name]
        cycles += reached_from.get(name) == start
    return cycles
