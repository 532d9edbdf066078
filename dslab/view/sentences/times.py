"""A client asks a time server. The client may be anybody's, so only what it sends and shows is told."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, MessageRecord

from ..words import Attested, Kind, Said, as_written, attest, say, shorten
from .teller import SILENT, Facts, Teller, turning


class Times(Teller):
    """Tells a run whose server has the word "time_server". The client has no word, so that its values are drawn."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self._queries: dict[str, MessageRecord | None] = {}     # that have arrived, by t1; None if one came twice
        self._width: int | None = None
        self._situation: str | None = None
        self._mistake: str | None = None
        self._replies = 0
        self._has_news = False                  # a reply has come since the last interval
        self._server_error_ms = 0               # of its clock, in the last reply that arrived
        self._excesses_us: list[int] = []       # by which each query took longer than its reply

    def tell_event(self, event: Event) -> Said | None:
        if event.kind == "link" and not event.time_us:
            return SILENT     # it belongs to the set-up, which the lesson describes
        if event.kind not in ("start", "timer", "deliver"):
            return None
        state = self._state(event)
        if event.node in self.nodes:
            if event.kind == "start":
                return attest("The client and the time server start", "The lab's own time is the true time.")
            does, name = ("receives a query", "t2") if event.kind == "deliver" else ("replies", "t3")
            clock, time = state.get("clock"), event.time_us / 1000
            wrong = isinstance(clock, int | float) and abs(clock - time) >= 1
            truth = f", but the true time is {time:.0f}" if wrong else ""
            reason = "" if clock is None else f"Its clock shows {name} = {_ms(clock)}{truth}."
            said = say(f"The server {does}", reason, Kind.ARRIVAL if event.kind == "deliver" else "")
            return turning(said, "wrong server", why=True) if wrong else said
        if event.kind == "deliver":
            reply = self.reading.messages[event.message or 0]
            if reply.source not in self.nodes:
                return None
            if isinstance(t3 := reply.fields.get("t3"), int | float):
                self._server_error_ms = round(t3 - reply.sent_us / 1000)
            return self._time_reply(event, state)
        if event.kind == "start":
            return None
        if event.detail == "display" and "display" in state:
            return _interval(state["display"], event.time_us / 1000)
        if queries := [m for m in self.facts.sent_by(event) if m.target in self.nodes and "t1" in m.fields]:
            t1, silence = _ms(queries[-1].fields["t1"]), self._why_no_reply(queries[-1])
            return attest("The client asks for the time", f"The query carries t1 = {t1}{silence}.")
        if {"waiting", "wall", "monotonic"} <= set(state):
            return say("The client checks its clocks" if state["waiting"] else "The client gives up",
                       f"Its wall clock has advanced {state['wall']} ms and its monotonic clock {state['monotonic']} "
                       "ms.")
        return None

    def _state(self, event: Event) -> dict[str, Any]:
        """Returns the attributes whose meaning is known. Of a user's client, the task fixes only `display`."""
        state = self.scene.nodes[event.node or ""].state
        if self.facts.is_users(event.node) and event.node not in self.nodes:
            return {"display": state["display"]} if "display" in state else {}
        return state

    def tell_turn(self, event: Event, said: Said | None) -> Said | None:
        if event.kind == "restart" and "average" in self._state(event):
            self._replies, self._excesses_us, self._situation = 0, [], None
        if said is None or event.kind not in ("timer", "deliver"):
            return None
        state = self._state(event)
        if event.message is not None:
            m = self.reading.messages[event.message]
            return None if m.source == m.target else self._measure(m, state, said)
        if event.node in self.nodes:
            return None
        if event.detail == "display":
            return self._interval_turn(event, said, state.get("display"))
        if "waiting" in state and all(isinstance(state.get(clock), int) for clock in ("wall", "monotonic")):
            ahead, waits = state["wall"] - state["monotonic"], state.get("waiting")
            counted = "as much as" if abs(ahead) <= 1 else "more than" if ahead > 0 else "less than"
            self._situation = f"At the last check, the wall clock had advanced {counted} the monotonic clock."
            if not waits:
                said = say(f"The client gives up after {state['monotonic']} ms",
                           f"Its wall clock has counted {state['wall']} ms.")
            elif abs(ahead) > 1:
                said = say(f"The wall clock has {'gained' if ahead > 0 else 'lost'} {abs(ahead)} ms",
                           "The client measures its timeout with this clock.")
            return turning(said, "checks clock", counted, waits, major=not waits, why=True)
        return turning(said, "query")

    def tell_situation(self) -> str | None:
        server, situation = self.nodes[0], self._mistake or self._situation
        if not situation or not self.scene.condition(server):
            return situation
        with_server = f"The server is {self.scene.status_word(server)}. {situation}"
        return Attested(with_server) if isinstance(situation, Attested) else with_server

    def _measure(self, m: MessageRecord, state: dict[str, Any], said: Said) -> Said | None:
        """Takes a message that has arrived, and compares the times that a reply and its query took."""
        t1 = as_written(m.fields.get("t1"))
        if m.target in self.nodes:
            self._queries[t1] = m if t1 not in self._queries and m.copy_of is None else None
            return None
        self._replies, self._has_news = self._replies + 1, True
        if "clock" in state and isinstance(state.get("sample"), list) and state["sample"][:1] != [m.fields.get("t1")]:
            self._mistake = "The client has matched a reply to the wrong query."
        if "estimate" in state:
            self._situation = None
        if (query := self._queries.get(t1)) is None or m.copy_of is not None:
            return turning(said, "copied reply")
        there, back = (round(((way.end_us or 0) - way.sent_us) / 1000) for way in (query, m))
        took = f"The query took {there} ms and the reply {back} ms"
        if "estimate" not in state:
            said = attest(f"The query sent at {query.sent_us // 1000} ms gets its reply", f"{took}.")
            # If the server's clock is wrong, the delays would distract from the cause of a miss.
            return turning(said, "reply", m.id, why=not self._server_error_ms, times=2)
        effect = f"makes NTP's estimate {abs(back - there) / 2:g} ms too {'low' if back > there else 'high'}"
        self._situation = f"{took}, which {'adds no error' if back == there else effect}."
        self._excesses_us.append((query.end_us or 0) - query.sent_us - (m.end_us or 0) + m.sent_us)
        if self._replies == 1:
            reason = ("NTP assumes that the query and the reply took the same time." if back == there
                      else f"The slower {'reply' if back > there else 'query'} {effect}.")
            said = say(f"Sample 1 puts the clock offset at {state['estimate']} ms", reason)
            return turning(said, "first sample", major=True, why=True)
        if len(self._excesses_us) == self._replies and (excess := sum(self._excesses_us)):
            slower, way = ("queries", "high") if excess > 0 else ("replies", "low")
            self._situation = f"The {slower} were slower overall, so even the average estimate is too {way}."
        if "average" in state:
            said = say(f"After {self._replies} samples, the average is {state['average']} ms", f"{took}.")
        return turning(said, "sample", m.id, why=self._replies == 2, times=15)

    def _interval_turn(self, event: Event, said: Said, display: Any) -> Said:
        time = event.time_us / 1000
        if not _is_interval(display):
            self._width = None
            return SILENT
        before, width, holds = self._width, display[1] - display[0], display[0] <= time <= display[1]
        drift = ", and the clock may have drifted" if before is not None and width > before else ""
        reason = "A new reply has arrived." if self._has_news else f"No new reply has arrived{drift}."
        self._width, self._has_news = width, False
        self._situation = Attested(f"The client's last interval {'contained' if holds else 'missed'} the true time.")
        # The server explains a miss only if its error is in the same direction, and large enough.
        error = self._server_error_ms
        if 0 < display[0] - time <= error or error <= display[1] - time < 0:
            effect = "The client trusted its reply."
            if self.facts.is_users(event.node):
                effect = "The interval misses the true time on the same side."
            said = attest(f"The server's clock was {abs(error)} ms {'ahead' if error > 0 else 'behind'}", effect)
        if before is None or not holds:
            return turning(said, "interval", holds, major=True, why=True)
        does = "widens to" if width > before else "narrows to" if width < before else "keeps its width of"
        said = attest(f"The interval {does} {width} ms", reason)
        return turning(said, f"interval {does}", width.bit_length(), why=True)

    def _why_no_reply(self, query: MessageRecord) -> str:
        if self.scene.condition(query.target):
            return f", but the server is {self.scene.status_word(query.target)}"
        return ", but the link is cut" if self.scene.is_cut(query.source, query.target) else ""

    def _time_reply(self, event: Event, state: dict[str, Any]) -> Said:
        if {"round_trip", "estimate", "average"} <= set(state):
            return say(f"This sample gives an estimate of {state['estimate']} ms",
                       f"Its round-trip delay is {state['round_trip']} ms. The average estimate is "
                       f"{state['average']} ms.")
        fields = self.reading.messages[event.message or 0].fields
        readings = ", ".join(f"{name} = {_ms(value)}" for name, value in fields.items())
        return attest("The client receives a reply", f"It carries {readings}.", Kind.ARRIVAL)


def _is_interval(display: Any) -> bool:
    return isinstance(display, list) and len(display) == 2 and all(type(end) is int for end in display)


def _interval(display: Any, time: float) -> Said | None:
    if display is None:
        return attest("The client has no interval", f"It tried to compute one at true time {time:.0f} ms.")
    if not _is_interval(display):
        return None
    earliest, latest = display
    width = f"The interval is {latest - earliest} ms wide" if earliest <= latest else "The interval is empty"
    return attest((f"The interval at {time:.0f} ms is [{earliest}, {latest}]", "The client computes its interval"),
                  f"{width}. The true time lies {'inside' if earliest <= time <= latest else 'outside'} it.")


def _ms(value: object) -> str:
    return f"{value:.0f}" if isinstance(value, float) else shorten(as_written(value), 12)
