"""The words for servers that ping each other, directly and through helpers."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene, Scene
from ..words import Kind, Said, counted, say, unaware
from .teller import Teller, TurningPoint, turning


class Pings(Teller):
    """Tells of servers with the word "pings". They may be anybody's, so only what has happened is told."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, waited, servers = node.id, old.get("waits_for"), self.scene.servers
        if event.message is None:
            if event.detail == "period" and "suspects" in changed and waited in servers:
                stopped = "" if self.scene.is_up(waited) else f" {self.facts.really(me, waited)}"
                said = say(f"{me} suspects {waited}", f"No ack arrived in time.{stopped}")
                return turning(said, "suspects", waited, major=True, why=True, times=2)
            if event.detail == "period" and (target := str(node.fields.get("waits_for"))) in servers:
                return turning(say(f"{me} pings {target}", "A new period begins."), "pings", self.scene.is_up(target))
            if event.detail == "ping" and waited in servers:
                why = self.scene.silence(me, waited)
                said = say(f"{me} has no ack from {waited} yet",
                           unaware(me, why) if why else "The ack should have arrived by now.")
                return turning(said, "no ack", me, waited, why=True)
            return None
        m = self.reading.messages[event.message]
        about = m.fields.get("server")
        if m.type == "Ping":
            return say(f"{me} receives a ping from {m.source}",
                       f"{m.source} wants to know whether {me} is running.", Kind.ARRIVAL)
        if about not in servers:
            return None
        if m.type == "PingRequest":
            why = self.scene.silence(me, about)
            reason = f"Neither knows that {why}." if why else f"The links between {me} and {about} may still work."
            return turning(say(f"{m.source} asks {me} to ping {about}", reason), "helper", about, why=bool(why))
        way = f"an ack from {about}" if about == m.source else f"{about}'s ack via {m.source}"
        said = say(f"{me} receives {way}", f"The ack shows that {about} is running.", Kind.ARRIVAL)
        if why := self.scene.condition(about):
            return said.with_reason(f"The ack was sent earlier, and {why} now.")
        if "suspects" in changed:
            return turning(said.with_reason(f"It no longer suspects {about}."), "trusts", why=True)
        return turning(said, "helped", me, about, major=True, why=True) if about == waited != m.source else said

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if not isinstance(said, TurningPoint) or said.series not in ("no ack", "helped"):
            return None
        me = str(event.node)
        waited = self.facts.before[me]["waits_for"]
        if said.series == "no ack":
            helpers = {m.target for m in self.facts.sent_in.get(event.id, ()) if m.type == "PingRequest"}
            asks = f"and asks {counted(len(helpers), 'helper')}" if helpers else "yet"
            return said.retold(say(f"{me} has no ack from {waited} {asks}", said[1]))
        if self.scene.nodes[me].fields.get("waits_for") == waited:
            return None
        return said.retold(said.with_reason(f"An ack on any path counts, so there is no reason to suspect {waited}."))

    def tell_situation(self) -> str | None:
        for me in filter(self.scene.is_up, self.nodes):
            suspects = self.scene.nodes[me].fields.get("suspects")
            if not isinstance(suspects, list):
                return None
            if suspects:
                return suspicion(self.scene, me, suspects[0])
        return no_suspicion(self.scene)


def suspicion(scene: Scene, watcher: str, suspect: Any) -> str | None:
    """Tells whether a suspicion is right."""
    if suspect not in scene.servers:
        return None
    if scene.nodes[suspect].status in ("crashed", "absent"):
        return f"{watcher} correctly suspects {suspect}, which is {scene.status_word(suspect)}."
    why = scene.silence(watcher, suspect)
    if why in (None, scene.condition(suspect)):
        return f"{watcher} wrongly suspects {suspect}, which is {scene.status_word(suspect)}."
    return f"{watcher} wrongly suspects {suspect}: {why}."


def no_suspicion(scene: Scene) -> str:
    """Tells that no running server has a suspect, and whom they overlook."""
    why = next(filter(None, map(scene.condition, scene.servers)), None)
    return f"No server is suspected, although {why}." if why else "No server is suspected."
