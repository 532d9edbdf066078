"""Clients that add to a counter: requests, retries and replies. The server may be anybody's, so only facts are told."""

from __future__ import annotations

import re
from collections import Counter

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from ..words import Kind, Said, as_written, say, shorten
from .teller import Facts, Teller, turning


class Counters(Teller):
    """Tells what clients with the word "counter_client" send and receive."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._arrivals: Counter[tuple[str, str, str]] = Counter()       # by client, server and number
        self._effects: Counter[tuple[str, str, str]] = Counter()
        self._latest: tuple[str, str, str] | None = None
        self._before_restart: set[tuple[str, str, str]] = set()         # arrived before their server last restarted

    def tell_event(self, event: Event) -> Said | None:
        me = event.node or ""
        if event.kind in ("deliver", "drop") and event.message is not None:
            m = self.reading.messages[event.message]
            if m.source not in self.nodes and m.target not in self.nodes:
                return None
            if event.kind == "drop":
                what = f"request from {m.source}" if m.source in self.nodes else f"reply to {m.target}"
                if event.detail not in ("action", "loss") and (why := self.scene.obstacle(m.source, m.target)):
                    return say(f"The {what} is lost", f"{why}, and {m.source} is not told.")
                return say(f"The {what} is lost", f"The network tells neither {m.source} nor {m.target}.")
            return self._counter_reply(event, m) if me in self.nodes else self._counter_request(event, m)
        if event.kind == "timer" and event.detail == "expiry" and "table" in changed_state(event):
            said = say(f"{me} forgets a reply", "Its timer has expired. A late retry would look like a new request.")
            return turning(said, "forgets", major=True)
        if me not in self.nodes:
            return None
        if event.kind == "invoke":
            return say(f"{me} sends {as_code(event.detail['command'])} to {event.detail['to']}",
                       f"This is request {event.detail['number']}. The client now waits for the reply.")
        if event.kind == "timer" and event.detail == "retry":
            state = self.scene.nodes[me].state
            number = next((m.fields.get("number") for m in self.facts.sent_in.get(event.id, ())), state.get("number"))
            keeps = "is still request" if number == state.get("number") else "has the new number"
            return say(f"{me} sends {as_code(state.get('command'))} again",
                       f"No reply arrived in time. The retry {keeps} {number}.")
        if event.kind == "complete":
            return say(f"{me}'s request returns {as_code(event.detail['result'])}",
                       f"It is no longer waiting for a reply to request {event.detail['number']}.")
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        sent = self.facts.sent_in.get(event.id, [])
        if event.kind == "restart":
            self._before_restart.update(request for request in self._arrivals if request[1] == event.node)
        if event.node in self.nodes and event.kind in ("invoke", "timer") and sent:
            self._latest = sent[0].source, sent[0].target, as_written(sent[0].fields.get("number"))
            if said and event.kind == "timer":
                headline = f"{said[0]}, as request {self._latest[2]}"
                return turning(say((headline, said[0]), "No reply arrived in time."), "retries", self._latest, why=True)
        if not said or not self._latest or event.kind != "deliver" or self.facts.sender(event) not in self.nodes:
            return None
        command = as_code(self.reading.messages[event.message or 0].fields.get("command"))
        is_known, reason = self._arrivals[self._latest] > 1, said[1]
        if "counter" in changed_state(event) and self._latest in self._before_restart:
            reason = f"After its restart, it runs {command} as a new request. {reason}"
        elif "counter" in changed_state(event):
            reason = f"It runs {command}{' as a new request' if is_known else ''}. {reason}"
        elif is_known and sent:
            reason = f"It has seen this id before, so it replies without running {command}."
        elif sent and re.fullmatch(r"`add -?[1-9]\d*`", command):
            reason = f"This request is new, yet it replies without running {command}."
        return turning(said.with_reason(reason), "counts", self._latest, is_known, major=True, why=True, times=4)

    def tell_situation(self) -> str | None:
        if self._latest is None:
            return None
        client, server, number = self._latest
        if arrivals := self._arrivals[self._latest]:
            effects = self._effects[self._latest]
            effect = f"changed the counter {how_often(effects)}" if effects else "left the counter unchanged"
            return f"Request {number} from {client} has arrived {how_often(arrivals)} and {effect}."
        why = self.scene.obstacle(client, server)
        return f"Request {number} from {client} has not arrived{f', and {why}' if why else ''}."

    def _counter_request(self, event: Event, m: MessageRecord) -> Said:
        number = as_written(m.fields.get("number"))
        request = self._latest = m.source, m.target, number
        again = " again" if self._arrivals[request] else ""
        self._arrivals[request] += 1
        self._effects[request] += "counter" in changed_state(event)
        value = as_code(self.scene.nodes[m.target].state.get("counter"))
        reason = f"The counter {'is now' if 'counter' in changed_state(event) else 'stays at'} {value}."
        return say(f"{m.target} receives request {number} from {m.source}{again}", reason, Kind.ARRIVAL)

    def _counter_reply(self, event: Event, m: MessageRecord) -> Said:
        number, result = shorten(as_written(m.fields.get("number")), 16), as_code(m.fields.get("result"))
        if changed_state(event):
            return say(f"{m.target} receives the reply {result}",
                       f"This is the reply to request {number}.", Kind.ARRIVAL)
        return say(f"{m.target} ignores the reply {result}", f"It is not waiting for a reply to request {number}.")


def how_often(count: int) -> str:
    """Words for a count of at least one, which are the same from three on."""
    return {1: "once", 2: "twice"}.get(count, "several times")


def as_code(value: object) -> str:
    """A short value in the markup of code."""
    return f"`{shorten(as_written(value), 16)}`"
