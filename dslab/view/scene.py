"""The state of a run after each event, as plain data that views draw and describe.

Views know no protocol. They read a node's `fields`, which hold only the attributes to which the `shown_as` of its
class gives a meaning (see sim/shown_as.py), and do without those that are missing.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from typing import Any, NamedTuple

from dslab.sim import Event, MessageRecord, Trace
from dslab.sim.shown_as import attributes_of, drawing_words
from dslab.sim.topology import Topology, linked

LEADING = ("leader", "primary", "coordinator")
STANDING = ("candidate", "proposer")
ASKING = ("pre-candidate",)


class Reading(NamedTuple):
    """A trace read once into lists, for functions that look at every event. `servers` are those that are drawn."""

    trace: Trace
    events: list[Event]
    messages: list[MessageRecord]
    servers: list[str]


def read(trace: Trace) -> Reading:
    """Reads a trace. A service is drawn only if it gets a message or an action happens to it."""
    events, messages = list(trace.events), list(trace.messages)
    if idle := {server for server in services_of(trace) if "service" in trace.shown_as[server]}:
        idle -= {record.target for record in messages} | {event.node for event in events if event.kind != "start"}
    return Reading(trace, events, messages, [server for server in trace.servers if server not in idle])


def services_of(trace: Trace) -> list[str]:
    """The servers that are there for others to ask. Like clients, they have no vote and reach all sides."""
    programs = any("program" in words for words in trace.shown_as.values())
    word = "service" if programs else "shared_file"
    return [server for server in trace.servers if word in trace.shown_as[server]]


class NodeScene:
    """One node.

    Attributes:
        status: "up", "crashed", "paused" or "absent".
        traitor: whether it lies now.
        shown_as: the words of its class that change how it is drawn.
        state: every attribute that it shows; the names mean nothing.
        fields: the part of `state` to which its words give a meaning.
        timers: {name: [set, due, lowest, highest]}, microseconds.
    """

    __slots__ = ("declared", "fields", "id", "shown_as", "state", "status", "timers", "traitor")

    def __init__(self, node: str, shown_as: tuple[str, ...] = ()) -> None:
        self.id, self.status, self.traitor = node, "up", False
        self.shown_as, self.declared = drawing_words(shown_as), attributes_of(shown_as)
        self.state: dict[str, Any] = {}
        self.fields: dict[str, Any] = {}
        self.timers: dict[str, list[int]] = {}

    @property
    def role(self) -> Any:
        return self.fields.get("role")

    @property
    def term(self) -> int:
        return term_of(self.fields)

    @property
    def era(self) -> int:
        """The term, or where ballots take its place the number of the highest one that the node knows."""
        return self.term or max(map(counter_of, (self.fields.get("ballot"), self.fields.get("promised"))))

    @property
    def log(self) -> list[Any]:
        log = self.fields.get("log")
        return log if isinstance(log, list) else []

    @property
    def base(self) -> int:
        """The index behind which the log begins: 0 unless a snapshot stands for what was before."""
        return index_of(self.fields.get("snapshot_index"))

    @property
    def committed(self) -> int:
        return index_of(self.fields.get("commit_index"))

    @property
    def last_index(self) -> int:
        return self.base + len(self.log)

    def entry_at(self, index: int) -> Any:
        """The entry at an index (from 1), or None; what is in a snapshot is no entry any more."""
        log, place = self.log, index - self.base - 1
        return log[place] if 0 <= place < len(log) else None

    @property
    def leads(self) -> bool:
        return self.status in ("up", "paused") and self.role in LEADING

    @property
    def is_idle_client(self) -> bool:
        """Whether it shows that it has no request. One that it has given up stays open in the history."""
        return "command" in self.state and self.state["command"] is None

    def kept(self) -> NodeScene:
        """A copy that later events leave as it is."""
        twin = copy(self)
        twin.state = {name: value[:] if isinstance(value, list) else value for name, value in self.state.items()}
        twin.fields = {name: twin.state.get(name, value) for name, value in self.fields.items()}
        twin.timers = dict(self.timers)
        return twin


class Scene:
    """All nodes and links after an event.

    Args:
        servers, clients: node ids in order.
        shown_as: the words of each node.
        topology: the links that exist; None if all do.
        services: what `services_of` gives, drawn or not.
        in_place: lists are changed and not replaced, so an event costs the same however long a log is.
    """

    def __init__(self, servers: list[str], clients: list[str], shown_as: Mapping[str, tuple[str, ...]],
                 topology: Topology | None = None, services: Sequence[str] = (), in_place: bool = False) -> None:
        self.servers, self.clients, self.topology, self.services = servers, clients, topology, services
        self.nodes = {node: NodeScene(node, shown_as[node]) for node in [*servers, *services, *clients]}
        self._members = [server for server in servers if server not in services]
        self.groups: list[list[str]] = []
        self.cuts: dict[tuple[str, str], bool] = {}
        self._in_place, self._configured = in_place, False

    def kept(self) -> Scene:
        """A copy that later events leave as it is."""
        twin = copy(self)
        twin.nodes, twin.cuts = {name: node.kept() for name, node in self.nodes.items()}, dict(self.cuts)
        return twin

    @property
    def configuration(self) -> dict[str, Any] | None:
        """The newest configuration that a server shows: its `voters` and, while a change is under way, `outgoing`."""
        if not self._configured:
            return None
        known = [node for node in self.nodes.values() if _is_configuration(node.fields.get("configuration"))]
        newest = max(known, key=lambda node: (node.leads, node.term, node.last_index), default=None)
        return newest.fields["configuration"] if newest is not None else None

    @property
    def voters(self) -> list[str]:
        """The servers whose majority counts: all of them where nothing else is shown."""
        return self._voters_in(self.configuration)

    def voters_of(self, node: str) -> list[str]:
        """The servers among which this one needs a majority."""
        return self._voters_in(self._configuration_of(node))

    def _configuration_of(self, node: str) -> dict[str, Any] | None:
        """A candidate or a leader counts by its own configuration, even if another server has a newer one."""
        own = self.nodes[node].fields.get("configuration")
        return own if _is_configuration(own) and self.nodes[node].role in (*STANDING, *LEADING) else self.configuration

    def _voters_in(self, now: dict[str, Any] | None) -> list[str]:
        if now is None:
            return self._members
        return [server for server in self.servers if server in now["voters"] or server in now["outgoing"]]

    @property
    def majority(self) -> int:
        return len(self.voters) // 2 + 1

    def apply(self, event: Event) -> list[str]:
        """Brings the scene up to date and returns the names of the `fields` that changed."""
        kind = event.kind
        if kind in WORLD and not ignored(event):
            WORLD[kind](self, event.detail)
        if event.node is None:
            return []
        node = self.nodes[event.node]
        if kind in STATUS and not ignored(event):
            node.status = STATUS[kind]
            if kind == "crash":
                node.timers = {}
            elif kind == "restart" and "program" in node.shown_as:
                node.state.pop("exited", None)      # a trace cannot say that an attribute is gone
        if kind in ("turn_traitor", "turn_loyal"):
            node.traitor = kind == "turn_traitor"
        changed = []
        for change in event.patch:
            field = change[0]
            if field[0] == "@":
                if change[1] is None:
                    node.timers.pop(field[1:], None)
                else:
                    node.timers[field[1:]] = change[1]
                continue
            if len(change) == 2:
                value = change[1]
                node.state[field] = value[:] if self._in_place and isinstance(value, list) else value
                if field == "configuration":
                    self._configured = True
            else:
                _, start, removed, items = change
                if not self._in_place:
                    node.state[field] = node.state[field][:]
                node.state[field][start : start + removed] = items
            if field in node.declared:
                node.fields[field] = node.state[field]
                changed.append(field)
        return changed

    def is_cut(self, source: str, target: str) -> bool:
        """Whether messages from one node to another are stopped; clients in no group reach everybody."""
        if (source, target) in self.cuts:
            return True
        if not self.groups or source == target:
            return False
        here, there = self._side(source), self._side(target)
        return here is not None and there is not None and here != there

    def _side(self, node: str) -> int | None:
        for number, group in enumerate(self.groups):
            if node in group:
                return number
        return None if node in self.clients or node in self.services else -1

    def is_open(self, source: str, target: str) -> bool:
        """Whether there is a link from one node to another, and it is not cut."""
        return linked(self.topology, source, target) and not self.is_cut(source, target)

    def open_links(self) -> Topology:
        """The topology without cut links, and without the servers that have crashed or are absent."""
        there = {n: peers for n, peers in (self.topology or {}).items() if self.nodes[n].status in ("up", "paused")}
        return {a: tuple(b for b in peers if b in there and not self.is_cut(a, b)) for a, peers in there.items()}

    def reach(self, node: str) -> list[str]:
        """The servers with which a server can talk both ways, itself included; crashed ones do not count."""
        return [
            other
            for other in self.servers
            if self.nodes[other].status == "up" or other == node
            if other == node or (self.is_open(node, other) and self.is_open(other, node))
        ]

    def is_up(self, node: str) -> bool:
        """Whether a node runs: it is not crashed, paused or absent."""
        return node in self.nodes and self.nodes[node].status == "up"

    def condition(self, node: str) -> str | None:
        """Says why a node does not run, as in "n3 is down"; None if it runs, or if there is no such node."""
        if node not in self.nodes or self.nodes[node].status == "up":
            return None
        return f"{node} is {self.status_word(node)}"

    def status_word(self, node: str) -> str:
        """Returns a node's status as a sentence has it, such as "down"."""
        status = self.nodes[node].status
        return {"crashed": "down", "absent": "offline", "up": "running"}.get(status, status)

    def obstacle(self, source: str, target: str) -> str | None:
        """Says why a message that is sent now would not be handled, as in "n1 cannot reach n3"; None if it would."""
        if target in self.nodes and self.nodes[target].status in ("up", "paused") and self.is_cut(source, target):
            return f"{source} cannot reach {target}"
        return self.condition(target)

    def silence(self, asker: str, asked: str) -> str | None:
        """Says why a question that is sent now would get no answer; None if both ways are free."""
        if not self.cuts and not self.groups:
            return self.condition(asked) or self.condition(asker)
        return self.obstacle(asker, asked) or self.obstacle(asked, asker)

    def reaches_majority(self, node: str) -> bool:
        """Whether a server runs and can talk with a majority: of the old voters too, while they are being changed."""
        if node in self.services:  # it reaches all sides, but joins none of them
            return False
        reached, now = set(self.reach(node)), self._configuration_of(node)
        electorates = [now["voters"], now["outgoing"]] if now else [self._members]
        return self.is_up(node) and all(2 * len(reached & {*voters}) > len(voters) for voters in electorates if voters)

    def sides(self, with_clients: bool = False) -> list[list[str]]:
        """The groups of servers that a partition makes, the unnamed ones as one more. Absent ones are in none.

        `with_clients` adds the clients that the partition names, which may be a group by themselves.
        """
        nodes = [*self.servers, *self.clients] if with_clients else self.servers
        present = [n for n in nodes if self.nodes[n].status != "absent"]
        named = [[n for n in group if n in present] for group in self.groups]
        rest = [n for n in present if self._side(n) == -1]
        return [side for side in [*named, rest] if side]

    def leaders(self) -> list[NodeScene]:
        """The servers that lead, or believe to lead, newest term or ballot first."""
        found = [self.nodes[n] for n in self.servers if self.nodes[n].leads]
        return sorted(found, key=lambda node: -node.era)

    def running(self) -> list[str]:
        """The voters that run."""
        return [n for n in self.voters if self.nodes[n].status == "up"]

    def holders(self, index: int, entry: Any) -> list[str]:
        """The voters that have this very entry at an index (from 1), in log or snapshot, running or not."""
        nodes = (self.nodes[n] for n in self.voters)
        return [node.id for node in nodes if index <= node.base or node.entry_at(index) == entry]


def first_scene(reading: Reading, in_place: bool = False) -> Scene:
    """The scene before the first event."""
    trace = reading.trace
    return Scene(reading.servers, trace.clients, trace.shown_as, trace.topology, services_of(trace), in_place)


def scenes(reading: Reading, in_place: bool = False) -> Iterator[tuple[Event, Scene, list[str]]]:
    """Each event with the scene after it (one object, brought up to date) and the fields it changed."""
    scene = first_scene(reading, in_place)
    for event in reading.events:
        yield event, scene, scene.apply(event)


def scenes_at(reading: Reading, events: Sequence[int]) -> Iterator[Scene]:
    """The scenes after these events, which are in order."""
    scene, done = first_scene(reading, in_place=True), 0
    for event in events:
        for item in reading.events[done : event + 1]:
            scene.apply(item)
        done = event + 1
        yield scene.kept()


def scene_at(reading: Reading, event: int) -> Scene:
    """The scene after an event; -1 for before the first."""
    return next(scenes_at(reading, [event]))


def changed_state(event: Event) -> list[str]:
    """The names of all attributes that an event changed, declared or not."""
    names = []
    for change in event.patch:
        if change[0][0] != "@":
            names.append(change[0])
    return names


def ignored(event: Event) -> str | None:
    """Why an action had no effect, or None."""
    return event.detail.get("ignored") if isinstance(event.detail, dict) else None


def _partition(scene: Scene, detail: dict[str, Any]) -> None:
    scene.groups = detail["groups"]


def _heal(scene: Scene, detail: Any) -> None:
    scene.groups, scene.cuts = [], {}


def _cut(scene: Scene, detail: dict[str, Any]) -> None:
    scene.cuts[detail["source"], detail["target"]] = True


def _mend(scene: Scene, detail: dict[str, Any]) -> None:
    scene.cuts.pop((detail["source"], detail["target"]), None)


WORLD = {"partition": _partition, "heal": _heal, "cut": _cut, "mend": _mend}
STATUS = {"start": "up", "restart": "up", "crash": "crashed", "pause": "paused", "resume": "up",
          "absent": "absent", "join": "up", "leave": "absent"}


def term_of(fields: Any) -> int:
    """The term (view, epoch) among a node's or message's fields, 0 if there is none."""
    if isinstance(fields, dict):
        for name in ("term", "view", "epoch"):
            if name in fields and type(value := fields[name]) is int:  # `isinstance` would accept True
                return value
    return 0


def index_of(value: Any) -> int:
    """An index of a log; 0 for what is no whole number."""
    return value if isinstance(value, int) else 0


def _is_configuration(value: Any) -> bool:
    return isinstance(value, dict) and "voters" in value and "outgoing" in value


def counter_of(ballot: Any) -> int:
    """The number of a ballot, which is [number, proposer] or a number; 0 if there is none."""
    number = ballot[0] if isinstance(ballot, (list, tuple)) and ballot else ballot
    return number if isinstance(number, int) and not isinstance(number, bool) else 0


def granted(votes: Any) -> int:
    """How many granted a vote; votes may be {voter: True or False}, a list of those who did, or a number."""
    if isinstance(votes, dict):
        return sum(1 for vote in votes.values() if vote is True)
    if isinstance(votes, list):
        return len(votes)
    return votes if isinstance(votes, int) else 0
