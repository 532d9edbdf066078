"""The words for a chat whose stamps are lists: how a clock moves, and which messages are held back."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, say
from .chats import lines_of, quoted
from .teller import Teller


class Vectors(Teller):
    """Tells of nodes that are shown as "stamps" or "hold_back"."""

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, clock = node.id, node.fields.get("clock")
        if not _is_vector(clock):
            return None
        shown = [line for line in lines_of(node.fields) if line not in lines_of(old)]
        received = {} if event.message is None else self.reading.messages[event.message].fields
        line = received if "text" in received else next(iter(shown), {})
        if "text" not in line or not _is_vector(line.get("stamp")):
            return None
        text, stamp = quoted(line["text"]), line["stamp"]
        if "text" not in received:
            return say(f"{me} writes {text}", f"The message carries the stamp {stamp}.")
        if "hold_back" not in node.shown_as:
            return say((f"{me} receives {text} with {stamp}", f"{me} receives {text}"),
                       f"{me}'s clock goes from {old.get('clock')} to {clock}.")
        if freed := [quoted(other["text"]) for other in shown if other["text"] != line["text"]]:
            return say(f"{me} receives {text}", (f"Now the window also shows {listed(freed)}, which had to wait.",
                                                 "Now the window also shows messages that had to wait."))
        if any(held["text"] == line["text"] for held in lines_of(node.fields, "held")):
            return say(f"{me} holds back {text}", self._lacks(me, clock, line))
        return None

    def _lacks(self, me: str, clock: Any, line: dict[str, Any]) -> str:
        for peer, counted, has in zip(self.scene.servers, line["stamp"], clock):
            if (needed := counted - (peer == line.get("author"))) > has:
                return f"It comes after {needed} message{'s' * (needed != 1)} from {peer}, and {me}'s window has {has}."
        return f"Its stamp is {line['stamp']}, and {me}'s clock is {clock}."


def _is_vector(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(count, int) for count in value)
