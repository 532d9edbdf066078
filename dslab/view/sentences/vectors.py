"""The words for a chat whose stamps are lists: how a clock moves, and which messages are held back."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Attested, Kind, Said, attest
from .chats import has_window, lines_of, quoted
from .teller import Facts, Teller, TurningPoint, turning, with_fact


class Vectors(Teller):
    """Tells of nodes that are shown as "stamps" or "hold_back"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._last_written: dict[str, Any] = {}
        self._relation: str | None = None
        self._found_concurrent = False
        self._known: set[tuple[str, str]] = set()       # each peer with each text that it has written or received

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        me, is_arrival = node.id, event.message is not None and "text" in self.reading.messages[event.message].fields
        if is_arrival:
            line = self.reading.messages[event.message or 0].fields
        else:
            line = next((m.fields for m in self.facts.sent_by(event) if m.fields.get("author") == me), {})
        if "text" not in line or not _is_vector(line.get("stamp")):
            return None
        is_new = (me, str(line["text"])) not in self._known
        self._known.add((me, str(line["text"])))
        text, stamp, clock = quoted(line["text"]), line["stamp"], node.fields.get("clock")
        if not is_arrival:
            if is_new and "hold_back" not in node.shown_as:
                self._compare(me, line)
            return attest(f"{me} writes {text}", f"The message carries the timestamp {stamp}.") if is_new else None
        if "hold_back" in node.shown_as:
            return self._hold_or_show(node, old, line)
        if not (_is_vector(clock) and _is_vector(old.get("clock"))):
            return None
        said = attest((f"{me} receives {text}, stamped {stamp}", f"{me} receives {text}"),
                      f"{me}'s clock goes from {old['clock']} to {clock}.", Kind.ARRIVAL)
        return turning(said, "merges clocks", me, text, why=True, times=4)

    def _hold_or_show(self, node: NodeScene, old: dict[str, Any], line: dict[str, Any]) -> Said | None:
        me, text = node.id, quoted(line["text"])
        shown = [other["text"] for other in lines_of(node.fields) if other not in lines_of(old)]
        if freed := [quoted(other) for other in shown if other != line["text"] and (me, str(other)) in self._known]:
            reasons = (f"Now the window also shows {listed(freed)}, which had to wait.",
                       "Now the window also shows messages that had to wait.")
            said = attest(f"{me} receives {text}", reasons, Kind.ARRIVAL)
            return turning(said, "releases", me, major=True, why=True, times=2)
        if any(held["text"] == line["text"] for held in _held(node.fields)):
            clock = f", and {me}'s clock is {node.fields['clock']}" if _is_vector(node.fields.get("clock")) else ""
            reason = self._lacks(me, node.fields, line) or f"Its timestamp is {line['stamp']}{clock}."
            return turning(attest(f"{me} holds back {text}", reason), "holds back", me, major=True, why=True)
        if line["text"] in shown and not self._relation and self._lacks(me, old, line):
            self._relation = f"{me} did not hold back {text}, whose timestamp covers a message that {me} lacked."
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if not isinstance(said, TurningPoint) or said.series != "merges clocks":
            return None
        me, stamp = str(event.node), self.reading.messages[event.message or 0].fields["stamp"]
        old, clock = self.facts.before[me]["clock"], self.scene.nodes[me].fields["clock"]
        if not len(old) == len(stamp) == len(self.scene.servers):
            return None
        merged = [max(counts) + (peer == me) for peer, *counts in zip(self.scene.servers, old, stamp)]
        rule = f": the entrywise maximum, plus 1 for {me}" if clock == merged else f", but merging gives {merged}"
        return said.retold(with_fact(said, (f"The clock becomes {clock}{rule}.", said[1])))

    def tell_situation(self) -> str | None:
        for me in filter(self.scene.is_up, self.nodes):
            fields = self.scene.nodes[me].fields
            for held in _held(fields):
                holds, window = f"{me} holds back {quoted(held['text'])}", lines_of(fields)
                author = self.scene.nodes.get(str(held.get("author")))
                if author is None or held not in (seen := lines_of(author.fields)):
                    return Attested(f"{holds}.")
                if lacking := [line for line in seen[:seen.index(held)] if line not in window]:
                    awaited = quoted(lacking[0]["text"])
                    return Attested(f"{holds} while waiting for {awaited}, which {author.id} had seen.")
                return Attested(f"{holds}, despite having everything that {author.id} had seen.")
        return Attested(self._relation) if self._relation else None

    def _compare(self, author: str, line: dict[str, Any]) -> None:
        """Compares a new line's stamp with the one before, until two are concurrent."""
        last, self._last_written = self._last_written, line
        if not last or self._found_concurrent:
            return
        rises = {new > old for old, new in zip(last["stamp"], line["stamp"]) if new != old}
        first, second = quoted(last["text"]), quoted(line["text"])
        self._relation, self._found_concurrent = None, len(rises) == 2
        # No line was written between the two, so nothing else can link them.
        has_seen = (author, str(last["text"])) in self._known
        if self._found_concurrent and has_seen:
            self._relation = f"{author} wrote {second} after seeing {first}, but their timestamps are concurrent."
        elif self._found_concurrent:
            self._relation = f"{first} and {second} are concurrent: each timestamp is higher in some entry."
        elif rises == {True} and has_seen:
            self._relation = f"{first} happened before {second}: the second timestamp dominates the first."

    def _lacks(self, me: str, fields: dict[str, Any], line: dict[str, Any]) -> str | None:
        """Compares a line's stamp with the lines in a window, which a wrong clock may have miscounted."""
        if not has_window(fields):
            return None
        authors = [other.get("author") for other in fields["window"]]
        for peer, counted in zip(self.scene.servers, line["stamp"]):
            if (needed := counted - (peer == line.get("author"))) > (has := authors.count(peer)):
                return (f"It depends on {needed} message{'s' * (needed != 1)} from {peer}, but {me} has delivered "
                        f"{has or 'none'}.")
        return None


def _held(fields: dict[str, Any]) -> list[dict[str, Any]]:
    """The lines that a peer holds back. One that its window shows is not among them, even if it is still in `held`."""
    return [line for line in lines_of(fields, "held") if line not in lines_of(fields)]


def _is_vector(value: Any) -> bool:
    return isinstance(value, list) and all(isinstance(count, int) for count in value)
