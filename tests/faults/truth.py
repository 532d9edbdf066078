"""The oracle's own account of a run. It reads only the trace, and shares no code with dslab.view."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import Any

from dslab.sim import Event, Trace, World


class ListedTrace(Trace):
    """A trace that makes its events and messages once, since checks go through them after every event."""

    def __init__(self, trace: Trace) -> None:
        vars(self).update(vars(trace))

    @cached_property
    def events(self):
        return list(super().events)

    @cached_property
    def messages(self):
        return list(super().messages)


class Truth:
    """What is so after an event.

    Attributes:
        nodes: {name: node}, with `status` and the shown attributes, as a property sees them.
        members: the servers without a shared file, which has no vote and reaches all sides.
        waiting: the clients that have begun an operation, and have not finished it, given it up or crashed.
        traitors: the nodes that lie.
        clocks: the offset and the rate of those that were skewed.
        link_settings: the arguments of each action "link" so far.
        memory: notes of the checks, empty when the run starts.
        verdicts: what the checker found, by title, if the caller has put that here.
    """

    event: Event
    nodes: dict[str, Any]

    def __init__(self, trace: Trace) -> None:
        self.trace, self.servers = ListedTrace(trace), trace.servers
        self.members = [name for name in self.servers if "shared_file" not in trace.shown_as[name]]
        self.memory: dict[str, Any] = {}
        self.waiting: set[str | None] = set()
        self.traitors: set[str | None] = set()
        self.clocks: dict[str | None, tuple[float, float]] = {}
        self.link_settings: list[dict[str, Any]] = []
        self._sides: dict[str, int] = {}
        self._cuts: set[tuple[str, str]] = set()

    def follow(self) -> Iterator[Event]:
        """Goes through the run, and yields each event once it has taken effect."""
        worlds = self.trace.replay(World(self.servers, self.trace.clients))
        for event, world in zip(self.trace.events, worlds, strict=True):
            self.event, self.nodes = event, world.nodes
            if event.kind == "partition":
                self._sides = dict.fromkeys(self.members, -1)
                self._sides |= {name: side for side, group in enumerate(event.detail["groups"]) for name in group}
            elif event.kind == "heal":
                self._sides, self._cuts = {}, set()
            elif event.kind == "cut":
                self._cuts.add((event.detail["source"], event.detail["target"]))
            elif event.kind == "mend":
                self._cuts.discard((event.detail["source"], event.detail["target"]))
            elif event.kind == "invoke":
                self.waiting.add(event.node)
            elif event.kind in ("complete", "crash"):
                self.waiting.discard(event.node)
            elif event.kind == "skew":
                self.clocks[event.node] = event.detail["offset"], event.detail["rate"]
            elif event.kind == "link":
                self.link_settings.append(event.detail)
            elif event.kind == "turn_traitor":
                self.traitors.add(event.node)
            elif event.kind == "turn_loyal":
                self.traitors.discard(event.node)
            if event.node in self.waiting and vars(self.nodes[event.node]).get("command", "unknown") is None:
                self.waiting.remove(event.node)
            yield event

    def get(self, name: str, attribute: str) -> Any:
        return vars(self.nodes[name]).get(attribute)

    def up(self, name: str) -> bool:
        return self.nodes[name].status == "up"

    def running(self) -> list[str]:
        return [name for name in self.servers if self.up(name)]

    def cut(self, source: str, target: str) -> bool:
        sides = {self._sides[name] for name in (source, target) if name in self._sides}
        return len(sides) == 2 or (source, target) in self._cuts

    def sides(self) -> set[frozenset[str]]:
        """The sides of the partition, with the clients that it names, and without absent servers."""
        present = [name for name in self._sides if self.nodes[name].status != "absent"]
        return {frozenset(other for other in present if self._sides[other] == self._sides[name]) for name in present}

    def delivers(self, source: str, target: str) -> bool:
        return self.up(source) and self.up(target) and not self.cut(source, target)

    def reach(self, name: str) -> list[str]:
        """The servers with which a node can talk both ways, itself included."""
        return [other for other in self.servers if self.delivers(name, other) and self.delivers(other, name)]
