"""The words for a chat: who writes, what arrives, and where a window puts it."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Said, as_written, say, shorten
from .teller import Facts, Teller, turning


class Chats(Teller):
    """Tells of nodes that are shown as "chat"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._flaws: dict[str, str | None] = {}     # what is wrong with each window
        self._lost: dict[str, Any] = {}             # the last text that did not reach each peer
        self._written: set[str] = set()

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
            return turning(say(f"{node.id} has the answer, but not the question",
                               f"{node.id}'s window shows {quoted(text)} without {quoted(line['answers'])}."),
                           "early answer", node.id, major=True)
        place = _upside_down(node.id, text, window) or _place(text, texts)
        clock = node.fields.get("clock")
        ticked = f" {node.id}'s clock is now {clock}." if "clock" in changed and isinstance(clock, int) else ""
        said = say(headline, (place + ticked, place))
        if any(other.get("answers") == text for other in window):
            return turning(said, "late question", major=True, why=True)
        return said

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, got = str(event.node), None if event.message is None else self.reading.messages[event.message]
        if event.kind == "drop" and got and "text" in got.fields:
            self._lost[got.target] = got.fields["text"]
        if me not in self.nodes:
            return None
        self._flaws[me] = _flaw(me, lines_of(self.scene.nodes[me].fields))
        if not said or event.kind not in ("deliver", "timer") or event.id not in self._lines_sent:
            return None
        line = self._lines_sent[event.id][0].fields
        text, stamp = quoted(line["text"]), line.get("stamp")
        self._written.add(str(line["text"]))
        if got is None or "text" not in got.fields:
            headline = said[0] if stamp is None else (f"{said[0]}, stamped {as_written(stamp)}", said[0])
            return turning(say(headline, said[1]), "writes", text, major=bool(line.get("answers")), times=4)
        if stamp != got.fields.get("stamp"):
            return turning(say(f"{me} gives {text} position {as_written(stamp)}", said[1]), "orders", text)
        return turning(say(f"{me} relays {text}", said[1]), "relays")

    def tell_situation(self) -> str | None:
        if flaw := next((flaw for peer, flaw in self._flaws.items() if flaw and self.scene.is_up(peer)), None):
            return flaw
        peers = [node for node in self.scene.nodes.values() if "window" in node.fields]
        for peer in peers:
            if peer.id in self._lost and all(line["text"] != self._lost[peer.id] for line in lines_of(peer.fields)):
                return f"{peer.id} does not see {quoted(self._lost[peer.id])}, which was lost on its way."
        if not peers or any(peer.timers or peer.status != "up" for peer in peers):
            return None
        first, *others = ([str(line["text"]) for line in lines_of(peer.fields)] for peer in peers)
        if not first or any(set(texts) != self._written for texts in (first, *others)):
            return None
        if any(other != first for other in others):
            return "The windows differ in order, but no answer is above its question."
        stamps = [line.get("stamp", "") for line in lines_of(peers[0].fields)]
        is_sorted = set(map(type, stamps)) in ({int}, {str}) and all(stamps) and stamps == sorted(stamps)
        order = "the order of the stamps" if is_sorted else "the same order"
        return f"All windows show {order}, and no answer is above its question."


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


def _flaw(reader: str, window: list[dict[str, Any]]) -> str | None:
    """Tells of the first answer in a window that does not have its question above it."""
    places = {str(line["text"]): place for place, line in enumerate(window)}
    for place, line in enumerate(window):
        if line.get("answers") is None:
            continue
        asked = places.get(str(line["answers"]))
        if asked is None:
            return f"{reader} sees {quoted(line['text'])} without its question."
        if asked > place:
            own, other = line.get("stamp", ""), window[asked].get("stamp", "")
            is_later = {type(own), type(other)} in ({int}, {str}) and own < other
            why = ", which has a later stamp" if is_later else ""
            return f"{reader} sees {quoted(line['text'])} above its question{why}."
    return None
