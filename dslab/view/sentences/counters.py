"""Clients that add to a counter: requests, retries and replies. The server may be anybody's, so only facts are told."""

from __future__ import annotations

from dslab.sim import Event, MessageRecord

from ..scene import changed_state
from ..words import Said, as_written, say, shorten
from .teller import Facts, Teller


class Counters(Teller):
    """Tells what clients with the word "counter_client" send and receive."""

    def __init__(self, facts: Facts, nodes: list[str]) -> None:
        super().__init__(facts, nodes)
        self.requests_seen: set[tuple[str, str, str]] = set()

    def tell_event(self, event: Event) -> Said | None:
        me = event.node or ""
        if event.kind in ("deliver", "drop") and event.message is not None:
            m = self.reading.messages[event.message]
            if m.source not in self.nodes and m.target not in self.nodes:
                return None
            if event.kind == "drop":
                what = f"request of {m.source}" if m.source in self.nodes else f"reply to {m.target}"
                if event.detail not in ("action", "loss") and (why := self.scene.obstacle(m.source, m.target)):
                    return say(f"The {what} is lost", f"{why}, and {m.source} is not told.")
                return say(f"The {what} is lost", f"The network tells neither {m.source} nor {m.target}.")
            return self._counter_reply(m) if me in self.nodes else self._counter_request(event, m)
        if event.kind == "timer" and event.detail == "expiry" and "table" in changed_state(event):
            return say(f"{me} forgets a reply", "Its timer has run out. A late retry would look like a new request.")
        if me not in self.nodes:
            return None
        if event.kind == "invoke":
            return say(f"{me} sends {_code(event.detail['command'])} to {event.detail['to']}",
                       f"This is its request {event.detail['number']}. Now it waits for the reply.")
        if event.kind == "timer" and event.detail == "retry":
            state = self.scene.nodes[me].state
            return say(f"{me} sends {_code(state.get('command'))} again",
                       f"No reply came in time. The retry is still request {state.get('number')}.")
        if event.kind == "complete":
            return say(f"{me} has its reply: {_code(event.detail['result'])}",
                       f"It no longer waits for request {event.detail['number']}.")
        return None

    def _counter_request(self, event: Event, m: MessageRecord) -> Said:
        number = as_written(m.fields.get("number"))
        again = " again" if (m.source, m.target, number) in self.requests_seen else ""
        self.requests_seen.add((m.source, m.target, number))
        value = _code(self.scene.nodes[m.target].state.get("counter"))
        return say(f"{m.target} receives request {number} of {m.source}{again}",
                   f"The counter {'is now' if 'counter' in changed_state(event) else 'stays at'} {value}.")

    def _counter_reply(self, m: MessageRecord) -> Said:
        number, result = shorten(as_written(m.fields.get("number")), 16), _code(m.fields.get("result"))
        waited = self.facts.before.get(m.target, {})
        if waited.get("command") is not None and waited.get("number") == m.fields.get("number"):
            return say(f"{m.target} receives the reply {result}", f"It belongs to request {number}.")
        return say(f"{m.target} ignores the reply {result}", f"It is not waiting for a reply to request {number}.")


def _code(value: object) -> str:
    return f"`{shorten(as_written(value), 16)}`"
