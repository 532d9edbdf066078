"""Follows the requests and values of a failed run of a quorum store, to find where they go astray.

It knows no name of a message or an attribute. It gives hints: no mark depends on it.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.debug.recording import Recording
from dslab.debug.symptoms import Symptom, deliveries, safety_symptoms, stall_symptoms
from dslab.programs.workloads import NO_ANSWER
from dslab.sim import Trace
from dslab.sim.trace import MessageRecord
from dslab.sim.wording import listed

from .findings import server_of


def monitor(recording: Recording, event: int | None) -> list[Symptom]:
    """The symptoms of a wrong result in this event, or with None, of a request without a result."""
    if event is None:
        return _stall(recording)
    for completed, sentence in alarms(recording.trace):
        if completed <= event:
            reply = safety_symptoms(recording, completed)[0]
            return [reply._replace(sentence=sentence)]
    return _wrong_read(recording, event)


def alarms(trace: Trace) -> Iterator[tuple[int, str]]:
    """The events in which a client gets a result that no majority took part in, each with a sentence."""
    delivered = deliveries(trace)
    for request in trace.history:
        if request["completed"] is not None and request["result"] != NO_ANSWER:
            heard = _heard(trace, delivered, request).get(request["client"], set())
            if heard and 2 * len(heard) <= len(trace.servers):
                yield request["completed"], (f"{request['client']} receives a result for `{request['command']}`, "
                                             f"although only {listed(sorted(heard))} took part, which is not a "
                                             "majority.")


def _heard(trace: Trace, delivered: dict[int, MessageRecord], request: dict[str, Any]) -> dict[str, set[str]]:
    """For each node, the servers from which a chain of messages has reached it during a request."""
    heard = {server: {server} for server in trace.servers}
    after: dict[int | None, dict[str, set[str]]] = {}
    for event in range(request["invoked"], request["completed"] or len(trace)):
        if (m := delivered.get(event)) and m.sent_event in after and m.source in trace.servers:
            heard = heard | {m.target: heard.get(m.target, set()) | after[m.sent_event][m.source]}
        after[event] = heard
    return heard


def _stall(recording: Recording) -> list[Symptom]:
    trace = recording.trace
    waiting = [request for request in trace.history if request["result"] == NO_ANSWER]
    if not waiting:
        return []
    request = max(waiting, key=lambda request: request["completed"])
    if trace.events[trace.events[request["completed"]].cause or 0].kind == "deliver":       # it was refused
        return safety_symptoms(recording, request["completed"])
    server, heard = server_of(trace, request), _heard(trace, deliveries(trace), request)
    if 2 * len(heard[server]) > len(trace.servers):
        stage = f"the result. {server} hears from a majority but does not return a result for `{request['command']}`."
    else:
        stage = f"a first quorum. {server} does not hear from a majority while `{request['command']}` is pending."
    first = stall_symptoms(recording, request["invoked"])[0]
    return [first._replace(sentence=f"Stage not reached: {stage} {first.sentence}".strip())]


def _wrong_read(recording: Recording, event: int) -> list[Symptom]:
    """Finds the event in which the reading server gets the value that it should have returned, or else its reply."""
    trace, reply = recording.trace, safety_symptoms(recording, event)
    done = [request for request in trace.history if request["completed"] is not None and request["completed"] <= event
            and request["result"] != NO_ANSWER]
    read = max(done, key=lambda request: request["completed"], default=None)
    if read is None:
        return reply
    earlier = [request for request in done if request["command"].partition("=")[0] == read["command"]
               and _value(request) not in (None, read["result"])]
    if not earlier:
        return reply
    missed = max(earlier, key=lambda request: request["completed"])
    value, delivered = repr(_value(missed)), deliveries(trace)
    carrying = [number for number, m in delivered.items() if m.target in trace.servers and value in repr(m.fields)]
    reader = server_of(trace, read)
    if seen := [number for number in carrying
                if read["invoked"] < number <= reply[0].event and delivered[number].target == reader]:
        return [Symptom(seen[0], f"{reader} receives the value {value} during the read but returns a different one.")]
    return reply


def _value(request: dict[str, Any]) -> Any:
    """The value that a request has written or read."""
    return request["command"].partition("=")[2] or request["result"]
