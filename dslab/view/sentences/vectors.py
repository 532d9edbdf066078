"""The words for a chat whose stamps are lists: how a clock moves, and which messages are held back."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Kind, Said, say
from .chats import lines_of, quoted
from .teller import Facts, Teller, TurningPoint, turning


class Vectors(Teller):
    """Tells of nodes that are shown as "stamps" or "hold_back"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._last_written: dict[str, Any] = {}
        self._relation: str | None = None
        self._found_concurrent = False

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
            if "hold_back" not in node.shown_as:
                self._compare(me, line, lines_of(old))
            return say(f"{me} writes {text}", f"The message carries the timestamp {stamp}.")
        if "hold_back" not in node.shown_as:
            said = say((f"{me} receives {text}, stamped {stamp}", f"{me} receives {text}"),
                       f"{me}'s clock goes from {old.get('clock')} to {clock}.", Kind.ARRIVAL)
            return turning(said, "merges clocks", me, text, why=True, times=4)
        if freed := [quoted(other["text"]) for other in shown if other["text"] != line["text"]]:
            said = say(f"{me} receives {text}", (f"Now the window also shows {listed(freed)}, which had to wait.",
                                                 "Now the window also shows messages that had to wait."), Kind.ARRIVAL)
            return turning(said, "releases", me, major=True, why=True, times=2)
        if any(held["text"] == line["text"] for held in lines_of(node.fields, "held")):
            reason = self._lacks(me, clock, line) or f"Its timestamp is {stamp}, and {me}'s clock is {clock}."
            return turning(say(f"{me} holds back {text}", reason), "holds back", me, major=True, why=True)
        if shown and not self._relation and _is_vector(old.get("clock")) and self._lacks(me, old["clock"], line):
            self._relation = f"{me} did not hold back {text}, whose timestamp covers a message that {me} lacked."
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if not isinstance(said, TurningPoint) or said.series != "merges clocks":
            return None
        me, stamp = str(event.node), self.reading.messages[event.message or 0].fields["stamp"]
        old, clock = self.facts.before[me].get("clock", []), self.scene.nodes[me].fields["clock"]
        if not _is_vector(old):
            return None
        merged = [max(counts) + (peer == me) for peer, *counts in zip(self.scene.servers, old, stamp)]
        rule = f": the entrywise maximum, plus 1 for {me}" if clock == merged else f", but merging gives {merged}"
        return said.retold(said.with_reason((f"The clock becomes {clock}{rule}.", said[1])))

    def tell_situation(self) -> str | None:
        for me in filter(self.scene.is_up, self.nodes):
            fields = self.scene.nodes[me].fields
            for held in lines_of(fields, "held"):
                holds, window = f"{me} holds back {quoted(held['text'])}", lines_of(fields)
                author = self.scene.nodes.get(str(held.get("author")))
                if author is None or held not in (seen := lines_of(author.fields)):
                    return f"{holds}."
                if lacking := [line for line in seen[:seen.index(held)] if line not in window]:
                    return f"{holds} while waiting for {quoted(lacking[0]['text'])}, which {author.id} had seen."
                return f"{holds}, despite having everything that {author.id} had seen."
        return self._relation

    def _compare(self, author: str, line: dict[str, Any], window: list[dict[str, Any]]) -> None:
        """Compares a new line's stamp with the one before, until two are concurrent."""
        last, self._last_written = self._last_written, line
        if not last or self._found_concurrent:
            return
        rises = {new > old for old, new in zip(last["stamp"], line["stamp"]) if new != old}
        first, second = quoted(last["text"]), quoted(line["text"])
        self._relation, self._found_concurrent = None, len(rises) == 2
        has_seen = last in window       # no line was written between the two, so nothing else can link them
        if self._found_concurrent and has_seen:
            self._relation = f"{author} wrote {second} after seeing {first}, but their timestamps are concurrent."
        elif self._found_concurrent:
            self._relation = f"{first} and {second} are concurrent: each timestamp is higher in some entry."
        elif rises == {True} and has_seen:
            self._relation = f"{first} happened before {second}: the second timestamp dominates the first."

    def _lacks(self, me: str, clock: Any, line: dict[str, Any]) -> str | None:
        for peer, counted, has in zip(self.scene.servers, line["stamp"], clock):
            if (needed := counted - (peer == line.get("author"))) > has:
                return (f"It depends on {needed} message{'s' * (needed != 1)} from {peer}, but {me} has delivered "
                        f"{has or 'none'}.")
        return None


def _is_vector(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(count, int) for count in value)
