"""Clients that add to a counter: requests, retries and replies. The server may be anybody's, so only facts are told."""

from __future__ import annotations

import re
from collections import Counter

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from ..words import Attested, Kind, Said, as_written, attest, say, shorten
from .teller import STEPS, Facts, Teller, turning, with_fact


class Counters(Teller):
    """Tells what clients with the word "counter_client" send and receive."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._arrivals: Counter[tuple[str, str, str]] = Counter()       # by client, server and number
        self._effects: Counter[tuple[str, str, str]] = Counter()
        self._latest: tuple[str, str, str] | None = None
        self._before_restart: set[tuple[str, str, str]] = set()         # arrived before their server last restarted
        self._runs_later = False        # a counter has changed in a step in which no request arrived
        self._completing = {event.cause for event in self.reading.events if event.kind == "complete"}
        self._numbers: dict[str, object] = {}       # with which each client first sent its present request

    def tell_event(self, event: Event) -> Said | None:
        me = event.node or ""
        m = None if event.message is None else self.reading.messages[event.message]
        is_request = m is not None and m.type == "Request" and m.source in self.nodes
        if event.kind in STEPS and not is_request and "counter" in changed_state(event):
            self._runs_later = True
        if m and event.kind in ("deliver", "drop"):
            if not is_request and (m.type != "Reply" or m.target not in self.nodes):
                return None
            if event.kind == "drop":
                what = f"request from {m.source}" if is_request else f"reply to {m.target}"
                if event.detail not in ("action", "loss") and (why := self.scene.obstacle(m.source, m.target)):
                    return attest(f"The {what} is lost", f"{why}, and {m.source} is not told.")
                return attest(f"The {what} is lost", f"The network tells neither {m.source} nor {m.target}.")
            return self._counter_request(event, m) if is_request else self._counter_reply(event, m)
        if event.kind == "timer" and event.detail == "expiry" and "table" in changed_state(event):
            said = say(f"{me} forgets a reply", "Its timer has expired. A late retry would look like a new request.")
            return turning(said, "forgets", major=True)
        return self._client(event, me) if me in self.nodes else None

    def _client(self, event: Event, me: str) -> Said | None:
        if event.kind == "complete":
            return attest(f"{me}'s request returns {as_code(event.detail['result'])}",
                          f"It is no longer waiting for a reply to request {event.detail['number']}.")
        request = next(iter(self.facts.sent_by(event, "Request")), None)
        if request is None:
            return None
        command, number = as_code(request.fields.get("command")), request.fields.get("number")
        if event.kind == "invoke":
            self._numbers[me] = number
            return attest(f"{me} sends {command} to {request.target}",
                          f"This is request {as_written(number)}. The client now waits for the reply.")
        if event.kind == "timer" and event.detail == "retry":
            keeps = "is still request" if number == self._numbers.get(me) else "has the new number"
            return say(f"{me} sends {command} again", f"No reply arrived in time. The retry {keeps} {number}.")
        return None

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        sent = self.facts.sent_by(event, "Request") if event.node in self.nodes else []
        if event.kind == "restart":
            self._before_restart.update(request for request in self._arrivals if request[1] == event.node)
        if event.kind in ("invoke", "timer") and sent:
            self._latest = sent[0].source, sent[0].target, as_written(sent[0].fields.get("number"))
            if said and event.kind == "timer":
                headline = f"{said[0]}, as request {self._latest[2]}"
                return turning(say((headline, said[0]), "No reply arrived in time."), "retries", self._latest, why=True)
        if not said or not self._latest or event.kind != "deliver" or self.facts.sender(event) not in self.nodes:
            return None
        request = self.reading.messages[event.message or 0]
        if "counter" in self.scene.nodes[request.target].state:
            said = with_fact(said, self._effect(event, request, self._latest, said[1]))
        is_known = self._arrivals[self._latest] > 1
        return turning(said, "counts", self._latest, is_known, major=True, why=True, times=4)

    def _effect(self, event: Event, m: MessageRecord, request: tuple[str, str, str], counter_is: str) -> str:
        """Compares what has happened to a server's counter with what a request asks for."""
        command, is_known = as_code(m.fields.get("command")), self._arrivals[request] > 1
        adds = re.fullmatch(r"add (-?[1-9]\d*)", str(m.fields.get("command")))
        old, new = self.facts.state_before.get(m.target, {}).get("counter"), self.scene.nodes[m.target].state["counter"]
        if "counter" in changed_state(event):
            if not (adds and isinstance(old, int) and new == old + int(adds[1])):
                return counter_is
            if request in self._before_restart:
                return f"After its restart, it runs {command} as a new request. {counter_is}"
            return f"It runs {command}{' as a new request' if is_known else ''}. {counter_is}"
        if all(reply.target != m.source for reply in self.facts.sent_by(event, "Reply")):
            return counter_is
        # A user's server may have run the command on a copy of the counter, or may run it later.
        is_users = self.facts.is_users(m.target)
        without = "without changing the counter" if is_users else f"without running {command}"
        if is_known:
            return f"It has seen this id before, {'and' if is_users else 'so it'} replies {without}."
        return f"This request is new, yet it replies {without}." if adds else counter_is

    def tell_situation(self) -> str | None:
        if self._latest is None:
            return None
        client, server, number = self._latest
        if arrivals := self._arrivals[self._latest]:
            effects = self._effects[self._latest]
            effect = f" and changed the counter {how_often(effects)}" if effects else " and left the counter unchanged"
            if self._runs_later or "counter" not in self.scene.nodes[server].state:
                effect = ""
            return Attested(f"Request {number} from {client} has arrived {how_often(arrivals)}{effect}.")
        why = self.scene.obstacle(client, server)
        return Attested(f"Request {number} from {client} has not arrived{f', and {why}' if why else ''}.")

    def _counter_request(self, event: Event, m: MessageRecord) -> Said:
        number = as_written(m.fields.get("number"))
        request = self._latest = m.source, m.target, number
        again = " again" if self._arrivals[request] else ""
        self._arrivals[request] += 1
        self._effects[request] += "counter" in changed_state(event)
        state, reason = self.scene.nodes[m.target].state, ""
        if "counter" in state:
            verb = "is now" if "counter" in changed_state(event) else "stays at"
            reason = f"The counter {verb} {as_code(state['counter'])}."
        return attest(f"{m.target} receives request {number} from {m.source}{again}", reason, Kind.ARRIVAL)

    def _counter_reply(self, event: Event, m: MessageRecord) -> Said:
        number, result = shorten(as_written(m.fields.get("number")), 16), as_code(m.fields.get("result"))
        if event.id in self._completing or changed_state(event):
            return say(f"{m.target} receives the reply {result}",
                       f"This is the reply to request {number}.", Kind.ARRIVAL)
        return say(f"{m.target} ignores the reply {result}", f"It is not waiting for a reply to request {number}.")


def how_often(count: int) -> str:
    """Words for a count of at least one, which are the same from three on."""
    return {1: "once", 2: "twice"}.get(count, "several times")


def as_code(value: object) -> str:
    """A short value in the markup of code."""
    return f"`{shorten(as_written(value), 16)}`"
