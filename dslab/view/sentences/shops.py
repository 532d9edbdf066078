"""Servers of a shop reply alone, ask a majority, or refuse. Any function may decide, so only facts are told."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Kind, Said, in_words, say, shorten
from .teller import Facts, Teller, TurningPoint, turning

HOW = {"at once": "It did not ask any other server.", "waited": "No majority replied in time.",
       "majority": "The request is committed, so a majority has it."}


class Shops(Teller):
    """Tells what servers with the word "shop" do for their clients."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._commands: dict[str, object] = {}  # each client's latest
        self._answered_at_once: dict[tuple[str, str], object] = {}  # the latest such command, by server and client

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        for client, (_, result, how) in _new(node, old, "replied"):
            refuses = result == "refuse"
            if how == "at once" and not refuses and client in self._commands:
                self._answered_at_once[node.id, client] = self._commands[client]
            does = "rejects the request from" if refuses else f"replies `{shorten(in_words(result), 20)}` to"
            said = say(f"{node.id} {does} {client}", HOW.get(str(how), ""))
            return turning(said, "replies", node.id, how, refuses, major=how != "majority", why=True, times=4)
        for client, (_, command, tries) in _new(node, old, "asking"):
            leader = node.fields.get("leader")
            way = ("" if "leader" not in node.fields else
                   "It does not know of a leader, so it will try again." if not leader else
                   "The request is in its log, but not yet committed." if leader == node.id else
                   self.facts.unless_stopped(node.id, leader, f"It forwards {client}'s request to {leader}",
                                             as_it=True))
            does = "is waiting" if tries == 1 else "is still waiting"
            said = say(f"{node.id} {does} to run `{command}`", way)
            return said if tries != 1 or self.scene.reaches_majority(node.id) else turning(said, "waits", command)
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "invoke":
            self._commands[str(event.node)] = event.detail["command"]
        if event.kind == "complete" and event.detail["result"] == "refuse" and event.cause is not None:
            return self._refusal(event, self.facts.sender(self.reading.events[event.cause]))
        if not isinstance(said, TurningPoint) or said.series != "replies" or not said.major:
            return None
        replica = self._replica(str(event.node))
        return said.retold(said.with_reason((f"{said[1]} Its replica {replica}.", said[1]))) if replica else None

    def _refusal(self, event: Event, server: str | None) -> Said | None:
        """Ends the story of a request that a server without a majority has refused."""
        if server is None or not self.scene.is_up(server) or self.scene.reaches_majority(server):
            return None
        client = str(event.node)
        replica = self._replica(server)
        reason = f"{server} cannot reach a majority{f', and its replica {replica}' if replica else ''}."
        said = say(f"{client} receives a refusal from {server}", reason, Kind.ARRIVAL)
        answered = self._answered_at_once.get((server, client))
        refused = self._commands.get(client)
        if answered and answered != refused:
            said = say((f"{server} answered `{answered}` at once, but not `{refused}`", said[0]), reason)
        return turning(said, "refused", event.id, major=True, why=True)

    def _replica(self, server: str) -> str | None:
        """Says which sales a server knows of, and which it has missed."""
        if any("store" not in self.scene.nodes[name].fields for name in self.nodes):
            return None
        sold = self.scene.nodes[server].fields["store"]
        missed = sorted({seat for name in self.nodes for seat in self.scene.nodes[name].fields["store"]} - {*sold})
        replica = f"shows {listed(list(sold)) or 'no seat'} as sold"
        if missed:
            replica = f"{replica}, but not {listed(missed)}" if sold else f"lacks the sale of {listed(missed)}"
        return replica


def _new(node: NodeScene, old: dict[str, Any], field: str) -> list[tuple[str, Any]]:
    now, before = (table if isinstance(table, dict) else {} for table in (node.fields.get(field), old.get(field)))
    return [(client, entry) for client, entry in now.items()
            if isinstance(entry, list | tuple) and len(entry) == 3 and entry != before.get(client)]
