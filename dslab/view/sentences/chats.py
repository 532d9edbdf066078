"""The words for a chat: who writes, what arrives, and where a window puts it."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, as_written, say, shorten
from .teller import Teller


class Chats(Teller):
    """Tells of nodes that are shown as "chat"."""

    @cached_property
    def _lines_sent(self) -> dict[int | None, list[MessageRecord]]:
        sent: dict[int | None, list[MessageRecord]] = {}
        for record in self.reading.messages:
            if "text" in record.fields and record.copy_of is None:
                sent.setdefault(record.sent_event, []).append(record)
        return sent

    def tell_event(self, event: Event) -> Said | None:
        if event.id != self.facts.first_start:
            return None
        users = [name for name in self.scene.servers if "window" in self.scene.nodes[name].fields]
        if len(users) < 2:
            return None
        return say((f"{listed(users)} open the chat", "The chat opens"), "Nobody has written anything yet.")

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        window, sent = lines_of(node.fields), self._lines_sent.get(event.id)
        if event.message is None:
            if not sent:
                return None
            writes, reason = _written(node.id, sent, window)
            why = self.facts.unreached(node.id, [m.target for m in sent])
            return say(writes, f"The message is sent, but {why}." if why else reason)
        line = self.reading.messages[event.message].fields
        if "text" not in line:
            return None
        text, had = line["text"], [other["text"] for other in lines_of(old)]
        headline = (f"{node.id} receives {quoted(text)} from {self.facts.sender(event)}",
                    f"{node.id} receives {quoted(text)}")
        if sent and (why := self.facts.unreached(node.id, [m.target for m in sent])):
            return say(headline, f"It sends {quoted(sent[0].fields['text'])}, but {why}.")
        if sent:
            return say(headline, f"It sends {quoted(sent[0].fields['text'])} {_way(sent, 'position')}.")
        if text in had:
            return say(headline, "The window already has this message.")
        texts = [other["text"] for other in window]
        if text not in texts:
            return None
        if line.get("answers") not in (None, *texts):
            return say(f"{node.id} has the answer, but not the question",
                       f"{node.id}'s window shows {quoted(text)} without {quoted(line['answers'])}.")
        place = _upside_down(node.id, text, window) or _place(text, texts)
        clock = node.fields.get("clock")
        ticked = f" {node.id}'s clock is now {clock}." if "clock" in changed and isinstance(clock, int) else ""
        return say(headline, (place + ticked, place))


def lines_of(fields: dict[str, Any], name: str = "window") -> list[dict[str, Any]]:
    """The lines in an attribute of a peer, without whatever else it holds."""
    window = fields.get(name)
    return [line for line in window if isinstance(line, dict) and "text" in line] if isinstance(window, list) else []


def quoted(text: Any) -> str:
    """The text of a line, short enough for a headline."""
    return f"“{shorten(as_written(text), 16)}”"


def _way(sent: list[MessageRecord], whole: str) -> str:
    """Where a line goes and with what stamp. `whole` names a stamp that is a whole number."""
    stamp = sent[0].fields.get("stamp")
    kind = {int: whole, str: "wall-clock time"}.get(type(stamp))
    return f"to {listed([m.target for m in sent])}" + (f" with the {kind} {as_written(stamp)}" if kind else "")


def _written(author: str, sent: list[MessageRecord], window: list[dict[str, Any]]) -> Said:
    line = sent[0].fields
    is_answer = line.get("answers") and not str(line["text"]).endswith("?")     # "answers “Lunch?”" reads both ways
    return say(f"{author} {'answers' if is_answer else 'writes'} {quoted(line['text'])}",
               _upside_down(author, line["text"], window) or f"The message goes {_way(sent, 'timestamp')}.")


def _upside_down(reader: str, text: Any, window: list[dict[str, Any]]) -> str | None:
    """That this text is one half of a question and an answer in the wrong order, if it is."""
    for place, line in enumerate(window):
        question = line.get("answers")
        if text in (line["text"], question) and any(below["text"] == question for below in window[place + 1:]):
            return f"{reader}'s window shows {quoted(line['text'])} above its question {quoted(question)}."
    return None


def _place(text: Any, texts: list[Any]) -> str:
    place = texts.index(text)
    if place + 1 < len(texts):
        return f"The window puts it above {quoted(texts[place + 1])}."
    return f"The window puts it below {quoted(texts[place - 1])}." if place else "It is the first in the window."
