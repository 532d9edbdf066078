"""The words for servers that ping each other, directly and through helpers."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event

from ..scene import NodeScene
from ..words import Said, say, unaware
from .teller import Teller


class Pings(Teller):
    """Tells of servers with the word "pings". They may be anybody's, so only what has happened is told."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, waited, servers = node.id, old.get("waits_for"), self.scene.servers
        if event.message is None:
            if event.detail == "period" and "suspects" in changed and waited in servers:
                return say(f"{me} suspects {waited}",
                           f"The period has ended without an ack. {self.facts.really(me, waited)}")
            if event.detail == "period" and node.fields.get("waits_for") in servers:
                return say(f"{me} pings {node.fields['waits_for']}", "A new period begins.")
            if event.detail == "ping" and waited in servers:
                why = self.scene.silence(me, waited)
                return say(f"{me} has no ack from {waited} yet",
                           unaware(me, why) if why else "The ack should have arrived by now.")
            return None
        m = self.reading.messages[event.message]
        about = m.fields.get("server")
        if m.type == "Ping":
            return say(f"{me} receives a ping from {m.source}", f"{m.source} wants to know whether {me} is running.")
        if about not in servers:
            return None
        if m.type == "PingRequest":
            if why := self.scene.silence(me, about):
                return say(f"{m.source} asks {me} to ping {about}", f"Neither knows that {why}.")
            return say(f"{m.source} asks {me} to ping {about}", f"The links between {me} and {about} may still work.")
        way = f"an ack from {about}" if about == m.source else f"{about}'s ack through {m.source}"
        if why := self.scene.condition(about):
            return say(f"{me} receives {way}", f"The ack was sent earlier. Now {why}.")
        if "suspects" in changed:
            return say(f"{me} receives {way}", f"It no longer suspects {about}.")
        return say(f"{me} receives {way}", f"The ack says that {about} is running.")
