"""The words for a chat: who writes, what arrives, and where a window puts it."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord
from dslab.sim.wording import listed

from ..scene import NodeScene
from ..words import Attested, Basis, Kind, Said, any_of, as_written, attest, say, shorten
from .teller import Facts, Teller, TurningPoint, turning, with_fact

LOST = "was lost in transit"


class Chats(Teller):
    """Tells of nodes that are shown as "chat"."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._flaws: dict[str, str] = {}                # what is wrong with each window, the oldest first
        self._fates: dict[tuple[str, str], str] = {}    # by receiver and text, of the lines that are missing
        self._written: set[str] = set()

    def _lines_sent(self, event: Event) -> list[MessageRecord]:
        return [m for m in self.facts.sent_in.get(event.id, ()) if "text" in m.fields and m.copy_of is None]

    def _is_new(self, sent: list[MessageRecord]) -> bool:
        """Whether these are the copies of one line that their sender has just written, and not a relay or a retry."""
        line = sent[0].fields
        is_own = line.get("author") == sent[0].source and str(line["text"]) not in self._written
        return is_own and all(m.fields == line for m in sent)

    def tell_event(self, event: Event) -> Said | None:
        if event.id != self.facts.first_start:
            return None
        users = [name for name in self.scene.servers if "window" in self.scene.nodes[name].fields]
        if len(users) < 2:
            return None
        is_quiet = not any(start in self.facts.sent_in for start in range(event.id + 1))
        return attest((f"{listed(users)} open the chat", "The chat opens"),
                      "Nobody has written anything yet." if is_quiet else "")

    def tell_change(self, event: Event, node: NodeScene, old: dict[str, Any], changed: list[str]) -> Said | None:
        window, sent = lines_of(node.fields), self._lines_sent(event)
        if event.message is None:
            if not sent or not self._is_new(sent):
                return None
            writes, reason = _written(node.id, sent, window, self.facts.is_users(node.id))
            why = self.facts.unreached(node.id, [m.target for m in sent])
            return attest(writes, f"The message is sent, but {why}." if why else reason)
        line = self.reading.messages[event.message].fields
        if "text" not in line:
            return None
        text, had = line["text"], [other["text"] for other in lines_of(old)]
        headline = (f"{node.id} receives {quoted(text)} from {self.facts.sender(event)}",
                    f"{node.id} receives {quoted(text)}")
        if sent and (why := self.facts.unreached(node.id, [m.target for m in sent])):
            return say(headline, f"It sends {quoted(sent[0].fields['text'])}, but {why}.", Kind.ARRIVAL)
        if sent:
            return say(headline, f"It sends {quoted(sent[0].fields['text'])} {_way(sent, 'position')}.", Kind.ARRIVAL)
        if text in had:
            return attest(headline, "The window already shows this message.", Kind.ARRIVAL)
        texts = [other["text"] for other in window]
        if text not in texts:
            return None
        if line.get("answers") not in (None, *texts):
            reason = f"{node.id}'s window shows {quoted(text)} without {quoted(line['answers'])}."
            return turning(attest(headline, reason, Kind.ARRIVAL), "early answer", node.id, major=True)
        place = _upside_down(node.id, text, window) or _place(text, texts)
        clock = node.fields.get("clock")
        ticked = f" {node.id}'s clock is now {clock}." if "clock" in changed and isinstance(clock, int) else ""
        return attest(headline, (place + ticked, place), Kind.ARRIVAL)

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        me, got = str(event.node), None if event.message is None else self.reading.messages[event.message]
        line, sent = got.fields if got and "text" in got.fields else {}, self._lines_sent(event)
        self._fates.update({(m.target, str(m.fields["text"])): "is still in transit" for m in sent})
        if me not in self.nodes:
            return None
        window, turn = lines_of(self.scene.nodes[me].fields), None
        if line and event.kind == "drop":
            self._fates[me, str(line["text"])] = LOST
        elif line and event.kind == "deliver":
            self._fates.pop((me, str(line["text"])), None)
            turn = self._arrival(me, got, said) if got and said else None
        if flaw := self._flaw(me, window):
            if line and event.kind == "drop" and said is None and flaw != self._flaws.get(me):
                turn = turning(attest(f"{quoted(line['text'])} is lost on its way to {me}", ""),
                               "lost line", me, line["text"])
            self._flaws[me] = flaw
        else:
            self._flaws.pop(me, None)
        if said and sent and event.kind in ("deliver", "timer"):
            turn = self._forwarding(sent, line, said) if line else self._writing(sent, said)
        self._written.update(str(m.fields["text"]) for m in sent)
        return turn

    def _arrival(self, me: str, got: MessageRecord, said: Said) -> Said | None:
        line = got.fields
        old = self.facts.before.get(me, {})
        clock: Any = self.scene.nodes[me].fields.get("clock")
        stamp = line.get("stamp")
        had = lines_of(old)
        if isinstance(said, TurningPoint) or any(other["text"] == line["text"] for other in had):
            return None
        held = lines_of(old, "held")
        if any(other.get("answers") == line["text"] for other in had + held):
            if stamp is None and got.source == line.get("author") and got.copy_of is None:
                took = ((got.end_us or 0) - got.sent_us) / 1000
                said = with_fact(said, f"It was written first, but took {took:.0f} ms to arrive.")
            # If the window is in order again, how things stand is the greater news.
            is_mended = not held and not self._flaw(me, lines_of(self.scene.nodes[me].fields))
            return turning(said, "late question", major=not is_mended, why=True)
        if all(isinstance(count, int) for count in (old.get("clock"), clock, stamp)):
            past = f", above the message's timestamp of {stamp}" if clock > stamp else ""
            reason = f"{me}'s clock {_moves(old['clock'], clock)}{past}."
            return turning(with_fact(said, reason), "moves clock", clock > stamp, why=True)
        if stamp is None and line.get("answers"):
            return turning(said, "answer arrives", me)
        if stamp is None and had and had[-1].get("author") == me:
            if lines_of(self.scene.nodes[me].fields)[:-1] == had:
                said = said.with_reason(
                    f"Messages appear in arrival order, so it goes below {me}'s own {quoted(had[-1]['text'])}.")
            return turning(said, "follows own line", me, why=True, times=2)
        return None

    def _forwarding(self, sent: list[MessageRecord], received: dict[str, Any], said: Said) -> Said:
        me, text, stamp = sent[0].source, quoted(sent[0].fields["text"]), sent[0].fields.get("stamp")
        if stamp == received.get("stamp"):
            return turning(say(f"{me} relays {text}", said[1]), "relays", why=True)
        reason = f"It numbers each message and forwards it to {listed([m.target for m in sent])}."
        return turning(say(f"{me} assigns position {as_written(stamp)} to {text}", reason), "orders", text,
                       why=stamp == 1)

    def _writing(self, sent: list[MessageRecord], said: Said) -> Said:
        me, line = sent[0].source, sent[0].fields
        stamp, question = line.get("stamp"), line.get("answers")
        fields, clock = self.scene.nodes[me].fields, self.facts.before.get(me, {}).get("clock")
        shown = {str(other["text"]) for other in lines_of(fields)}
        reason = f"{me} has read {quoted(question)}." if question and str(question) in shown else ""
        unseen = sorted(self._written - shown - {str(line["text"])})
        if unseen and not question and has_window(fields):
            reason = f"{me} has not yet seen {any_of([quoted(other) for other in unseen[:3]])}."
        if why := self.facts.unreached(me, [m.target for m in sent]):
            reason = f"The message is sent, but {why}."
        elif not self._written and isinstance(stamp, list) and len(stamp) == len(self.scene.servers):
            reason = f"A timestamp has one counter each for {listed(self.scene.servers)}."
        elif not self._written and isinstance(stamp, str) and not self.facts.is_users(me):
            reason = "The timestamp comes from the author's own wall clock."
        elif all(isinstance(count, int) for count in (clock, fields.get("clock"), stamp)):
            reason = f"{reason} {me}'s clock {_moves(clock, fields['clock'])}.".lstrip()
        headline = said[0] if stamp is None else (f"{said[0]}, stamped {as_written(stamp)}", said[0])
        told = attest(headline, reason) if said.basis is Basis.ATTESTED else say(headline, reason)
        return turning(told, "writes", quoted(line["text"]), major=bool(question), why=True, times=4)

    def _flaw(self, reader: str, window: list[dict[str, Any]]) -> str | None:
        """Tells of the first answer in a window that does not have its question above it."""
        places = {str(line["text"]): place for place, line in enumerate(window)}
        for place, line in enumerate(window):
            question = line.get("answers")
            asked, why = places.get(str(question)), None
            if question is None or (asked is not None and asked <= place):
                continue
            if asked is None:
                why = self._fates.get((reader, str(question)))
            else:
                own, other = line.get("stamp", []), window[asked].get("stamp", [])
                if {type(own), type(other)} in ({int}, {str}) and own <= other:
                    why = "has a later timestamp" if own < other else "has the same timestamp"
            where, clause = "without" if asked is None else "above", f", which {why}" if why else ""
            return f"{reader} sees {quoted(line['text'])} {where} {_antecedent(question)}{clause}."
        return None

    def tell_situation(self) -> str | None:
        if flaw := next((flaw for peer, flaw in self._flaws.items() if self.scene.is_up(peer)), None):
            return Attested(flaw)
        peers = [node for node in self.scene.nodes.values() if has_window(node.fields)]
        if not peers:
            return None
        windows = {peer.id: [str(line["text"]) for line in lines_of(peer.fields)] for peer in peers}
        if outage := self._outage(peers, windows):
            return outage
        for (me, text), fate in self._fates.items():
            if fate == LOST and me in windows and text not in windows[me]:
                return Attested(f"{me} does not see {quoted(text)}, which {LOST}.")
        if any(peer.timers or peer.status != "up" for peer in peers):
            return None
        if not self._written or any(sorted(texts) != sorted(self._written) for texts in windows.values()):
            return None
        for me, texts in windows.items():
            for first, second in zip(windows[peers[0].id], texts):
                if first != second:
                    return Attested(f"{peers[0].id} and {me} see {quoted(first)} and {quoted(second)} in different "
                                    "orders, but no answer is above its question.")
        stamps = [line.get("stamp", "") for line in lines_of(peers[0].fields)]
        is_sorted = set(map(type, stamps)) in ({int}, {str}) and all(stamps) and stamps == sorted(stamps)
        key = "position" if len(peers) < len(self.nodes) else "timestamp"
        reason = f"The messages are sorted by {key}." if is_sorted else "No answer is above its question."
        return Attested(f"All windows show the same order. {reason}")

    def _outage(self, peers: list[NodeScene], windows: dict[str, list[str]]) -> str | None:
        """Tells who can chat despite a crash, once the running peers have nothing left to write or receive."""
        crashed = [name for name in self.nodes if self.scene.nodes[name].status == "crashed"]
        running = [peer.id for peer in peers if peer.status == "up"]
        is_awaited = any(fate != LOST and self.scene.is_up(me) for (me, _), fate in self._fates.items())
        if not crashed or is_awaited or any(self.scene.nodes[me].timers for me in running):
            return None
        if "Server" in crashed:
            return "Nobody can chat. Every message needs the server, which is down."
        if "Server" in self.nodes or len(running) < 2 or self.scene.cuts or self.scene.groups:
            return None
        if all(windows[me] and set(windows[me]) == set(windows[running[0]]) for me in running):
            return f"{listed(running)} can still chat. They send directly to each other."
        return None


def lines_of(fields: dict[str, Any], name: str = "window") -> list[dict[str, Any]]:
    """The lines in an attribute of a peer, without whatever else it holds."""
    window = fields.get(name)
    return [line for line in window if isinstance(line, dict) and "text" in line] if isinstance(window, list) else []


def has_window(fields: dict[str, Any]) -> bool:
    """Whether a peer shows a window of lines, so that what is not among them is really missing."""
    return isinstance(fields.get("window"), list) and len(fields["window"]) == len(lines_of(fields))


def _moves(old: object, new: object) -> str:
    return f"stays at {old}" if old == new else f"goes from {old} to {new}"


def quoted(text: Any) -> str:
    """The text of a line, short enough for a headline."""
    return f"“{shorten(as_written(text), 16)}”"


def _way(sent: list[MessageRecord], whole: str, text: str = "wall-clock time") -> str:
    """Where a line goes and with what stamp. `whole` names a stamp that is a whole number, and `text` a string."""
    stamp = sent[0].fields.get("stamp")
    kind = {int: whole, str: text}.get(type(stamp))
    return f"to {listed([m.target for m in sent])}" + (f" with the {kind} {as_written(stamp)}" if kind else "")


def _written(author: str, sent: list[MessageRecord], window: list[dict[str, Any]], is_users: bool) -> Said:
    line = sent[0].fields
    way = _way(sent, "timestamp", "timestamp") if is_users else _way(sent, "timestamp")
    is_answer = line.get("answers") and not str(line["text"]).endswith("?")     # "answers “Lunch?”" reads both ways
    return say(f"{author} {'answers' if is_answer else 'writes'} {quoted(line['text'])}",
               _upside_down(author, line["text"], window) or f"The message goes {way}.")


def _upside_down(reader: str, text: Any, window: list[dict[str, Any]]) -> str | None:
    """That this text is one half of a question and an answer in the wrong order, if it is."""
    for place, line in enumerate(window):
        question = line.get("answers")
        if text in (line["text"], question) and any(below["text"] == question for below in window[place + 1:]):
            return f"{reader}'s window shows {quoted(line['text'])} above {_antecedent(question)}."
    return None


def _antecedent(text: object) -> str:
    """Names the line that another one answers, which need not be a question."""
    return f"{'its question' if str(text).endswith('?') else 'the earlier message'} {quoted(text)}"


def _place(text: Any, texts: list[Any]) -> str:
    place = texts.index(text)
    if place + 1 < len(texts):
        return f"It appears above {quoted(texts[place + 1])}."
    return f"It appears below {quoted(texts[place - 1])}." if place else "It is the first message in the window."
