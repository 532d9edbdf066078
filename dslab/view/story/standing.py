"""The situations of any protocol: faults that last, clients that wait, and a network that has fallen silent."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord
from dslab.sim.topology import covers
from dslab.sim.verbs import NODE_VERBS, resets
from dslab.sim.wording import listed

from ..gloss import short_name
from ..scene import STATUS, ignored
from ..sentences.faults import filled, stopped_servers
from ..sentences.teller import Facts
from .general import links_named

LONG_WAIT_US = 250_000
SLOW_MS = 100  # the least latency of a link that is called slow


class Faults:
    """Says which faults are not repaired yet. `on_links` has those of its latest sentences that are about links."""

    def __init__(self, facts: Facts) -> None:
        self._scene = facts.scene
        self._links: dict[str, set[tuple[str, str]]] = {"loss": set(), "duplicate": set(), "latency": set()}
        self.on_links: list[str] = []
        self._clocks: dict[str, str] = {}  # what is wrong with each
        self._others: dict[tuple[str, str | None], str] = {}  # by the verb that ends the fault, and the node

    def follow(self, event: Event) -> tuple[str, ...]:
        """Takes a fault or a repair, and returns the sentences that hold after it."""
        if event.kind == "link":
            self._set_links(event)
        elif event.kind == "skew":
            offset = event.detail["offset"]
            error = f"{abs(offset):.10g} ms {'ahead' if offset > 0 else 'behind'}" if offset else ""
            self._clocks[str(event.node)] = error if event.detail["rate"] == 1 else "wrong"
        elif event.kind in NODE_VERBS and event.kind not in STATUS and not ignored(event):
            self._others.pop((event.kind, event.node), None)
            if (lasts := NODE_VERBS[event.kind].lasts) and not resets(event.kind, event.detail or {}):
                self._others[lasts.ended_by, event.node] = f"{filled(lasts.words, event)}."
        scene, sentences = self._scene, []
        if stopped := stopped_servers(scene):
            starts_with_name = stopped.split()[0].rstrip(",") in scene.nodes
            sentences.append(f"{stopped if starts_with_name else stopped[0].upper() + stopped[1:]}.")
        if scene.groups and len(scene.sides(with_clients=True)) > 1:
            sentences.append("The network is partitioned.")
        if traitors := [node.id for node in scene.nodes.values() if node.traitor]:
            sentences.append(f"{listed(traitors)} {'are' if traitors[1:] else 'is'} faulty.")
        self.on_links = []
        for links, one, several in (
            (sorted(scene.cuts), "is cut", "are cut"),
            (sorted(self._links["loss"]), "loses messages", "lose messages"),
            (sorted(self._links["duplicate"]), "duplicates messages", "duplicate messages"),
            (sorted(self._links["latency"]), "is slow", "are slow"),
        ):
            if len(links) == 1:
                self.on_links.append(f"The link from {links[0][0]} to {links[0][1]} {one}.")
            elif links:
                self.on_links.append(f"{links_named(links) if len(links) <= 6 else 'Several links'} {several}.")
        clocks = [f"{node}'s clock is {error}." for node, error in self._clocks.items() if error]
        return *sentences, *self.on_links, *clocks, *self._others.values()

    def _set_links(self, event: Event) -> None:
        ends = event.detail["source"], event.detail["target"]
        sources, targets = (list(self._scene.nodes) if end == "*" else [end] for end in ends)
        for setting, links in self._links.items():
            value = event.detail.get(setting)
            if setting == "latency" and value is not None:
                value = (value[0] if isinstance(value, list) else value) >= SLOW_MS
            if value:
                links.update((source, target) for source in sources for target in targets if source != target)
            elif value is not None:
                links -= {link for link in links if covers(ends, *link)}


class Waits:
    """Says which clients have waited long for a reply."""

    def __init__(self, facts: Facts) -> None:
        self._nodes = facts.scene.nodes
        self._overdue_at: dict[str, int] = {}  # in order of time
        self._overdue: list[str] = []
        self._sentence = ""

    def follow(self, event: Event) -> str:
        """Takes the next event, and returns the sentence that holds after it, or ""."""
        has_waited = event.node in self._overdue_at or event.node in self._overdue
        gives_up = has_waited and self._nodes[str(event.node)].is_idle_client
        if (gives_up or event.kind in ("invoke", "complete", "crash", "leave")) and event.node is not None:
            self._overdue_at.pop(event.node, None)
            if event.node in self._overdue:
                self._tell([client for client in self._overdue if client != event.node])
            if event.kind == "invoke":
                self._overdue_at[event.node] = event.time_us + LONG_WAIT_US
        while self._overdue_at and self._overdue_at[first := next(iter(self._overdue_at))] <= event.time_us:
            del self._overdue_at[first]
            self._tell([*self._overdue, first])
        return self._sentence

    def _tell(self, clients: list[str]) -> None:
        self._overdue = clients
        if len(clients) < 2:
            self._sentence = f"{clients[0]} still has no result." if clients else ""
        else:
            self._sentence = f"{listed(sorted(clients)) if len(clients) <= 3 else 'Many clients'} still have no result."


class Silence:
    """Says that nothing is sent any more. While timers run, the silence must outlast all earlier ones by far."""

    def __init__(self, facts: Facts) -> None:
        self._scene, self._messages = facts.scene, facts.reading.messages
        self._sent = self._ended = self._since_us = 0
        self._patience_us = LONG_WAIT_US
        self._lost: MessageRecord | None = None  # the message that ended last, if it was lost

    @property
    def has_begun(self) -> bool:
        """Whether no message is under way, and none is sent in this instant."""
        return self._sent == self._ended

    def follow(self, event: Event) -> str:
        """Takes the next event, and returns the sentence that holds after it, or ""."""
        while self._sent < len(self._messages) and self._messages[self._sent].sent_us <= event.time_us:
            if self.has_begun:
                self._patience_us = max(self._patience_us, 2 * (event.time_us - self._since_us))
            self._sent += 1
        if event.message is not None and event.kind in ("deliver", "drop"):
            self._ended, self._since_us = self._ended + 1, event.time_us
            self._lost = self._messages[event.message] if event.kind == "drop" else None
        if not self.has_begun or (event.time_us - self._since_us < self._patience_us and self._may_end()):
            return ""
        if self._lost:
            return f"Nothing has been sent since {short_name(self._lost)} to {self._lost.target} was lost."
        return "Nothing more is being sent." if self._sent else "Nothing has been sent yet."

    def _may_end(self) -> bool:
        is_between_requests = bool(self._scene.clients) and not self._lost
        return is_between_requests or any(node.timers and node.status == "up" for node in self._scene.nodes.values())
