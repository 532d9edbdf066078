"""Turns what was observed of a cluster into a run that a lab plays. No message is added, since none was recorded."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from dslab.sim import Node, System, Trace
from dslab.sim.records import RawEvent
from dslab.view.sentences.teller import TurningPoint, turning
from dslab.view.words import Said
from dslab.widgets.live import Replay

from .moments import Groups, patch_of

States = Mapping[str, dict[str, Any]]
OBSERVED = "observed"  # the kind of every event that the simulator does not know
FAULTS = ("crash", "restart", "pause", "resume", "partition", "heal")
MOST_OF_A_KIND = 10  # turning points between two faults; later ones are told when one steps


def major(kind: str, headline: str, reason: str = "") -> TurningPoint:
    """A turning point at which play lingers."""
    return turning(Said((headline, reason)), kind, major=True, why=True, times=MOST_OF_A_KIND)


def minor(kind: str, headline: str, reason: str = "", times: int = MOST_OF_A_KIND) -> TurningPoint:
    """A turning point that may go straight into the list. Only the first of its kind gives its reason in play."""
    return turning(Said((headline, reason)), kind, times=times)


def tell_cut(groups: Groups, reason: str) -> TurningPoint:
    """Tells a partition, or its end."""
    sides = " | ".join(" ".join(group) for group in groups)
    return major("fault", f"The network splits: {sides}" if groups else "The network heals", reason)


class ReplayWriter:
    """Collects the events and the story. A node without a state is absent until it has one.

    Args:
        title: what has run.
        servers, clients: the classes that declare how each node is drawn.
        keeps_up: the lab follows the present, so its story has room only for major turns and for those of kind "work".
    """

    def __init__(
        self, title: str, servers: Mapping[str, type[Node]], clients: Mapping[str, type[Node]], keeps_up: bool
    ) -> None:
        self._system = System({**servers, **clients}, name=title)
        self._system.servers, self._system.clients = list(servers), list(clients)
        self._keeps_up = keeps_up
        self._events: list[RawEvent] = []
        self._patches: dict[int, list[list[Any]]] = {}
        self._states: dict[str, dict[str, Any]] = {}
        self._says: dict[int, Said] = {}
        self._turns: dict[int, TurningPoint] = {}
        self._situations: dict[int, str] = {}
        self._since_fault: Counter[str] = Counter()
        self._explained: set[str] = set()
        self._asked_us = 0

    def start(self, states: States, said: Said) -> None:
        """Writes the beginning."""
        for node in self._system.nodes:
            self._write(0, "start" if node in states else "absent", node, states.get(node, {}))
        self._tell(minor("start", *said))

    def add(self, moment: Any, states: States, said: Said | None, situation: str) -> None:
        """Writes an event for each node that a moment changes. Its own node comes last, and has the sentence."""
        time_us, kind = int(moment.at * 1000), moment.kind
        if kind == "ask":
            self._asked_us = time_us
        if kind == "join" and moment.node in self._states:
            kind = "restart"
        changed = [node for node, state in states.items() if state != self._states.get(node)]
        if not (changed or said or kind in (*FAULTS, "end")):
            return
        own = moment.node if moment.node in states else None
        if own is None and changed and kind not in FAULTS:
            own = changed[-1]
        for node in changed:
            if node != own:
                self._write(time_us, OBSERVED, node, states[node])
        detail = {"partition": {"groups": list(map(list, moment.groups))}, "restart": {"disk": True}}.get(kind)
        self._write(time_us, kind if kind in (*FAULTS, "join") else OBSERVED, own, states.get(own or "", {}), detail)
        if kind in FAULTS:
            self._since_fault.clear()
        if said:
            self._tell(said)
        if situation != next(reversed(self._situations.values()), ""):
            self._situations[len(self._events) - 1] = situation

    def finish(self, until_ms: float, properties: Sequence[Callable[..., Any]]) -> Replay:
        """Returns the run, in which these safety properties are judged."""
        system = self._system
        system.always = tuple(properties)
        trace = Trace(
            system=system.name, seed=0, schedule=[], until_us=int(until_ms * 1000), servers=system.servers,
            clients=system.clients, events=self._events, patches=self._patches, messages=[],
        )  # fmt: skip
        trace.shown_as = system.shown_as
        return Replay(system, trace, self._says, self._turns, self._situations, self._asked_us)

    def _write(self, time_us: int, kind: str, node: str | None, state: dict[str, Any], detail: Any = None) -> None:
        if node and state:
            old = {} if kind == "restart" else self._states.get(node, {})
            changes = [name for name in state if name not in old or old[name] != state[name]]
            self._patches[len(self._events)] = [patch_of(name, old.get(name), state[name]) for name in changes]
            self._states[node] = state
        self._events.append(RawEvent(time_us, kind, node, detail=detail or {}))

    def _tell(self, said: Said) -> None:
        event = len(self._events) - 1
        self._says[event] = said
        if not isinstance(said, TurningPoint) or (self._keeps_up and not said.major and said.kind != "work"):
            return
        self._since_fault[said.kind] += 1
        if self._keeps_up or self._since_fault[said.kind] <= said.times:
            self._turns[event] = said if said.kind in self._explained else said.retold(said)
            self._explained.add(said.kind)
