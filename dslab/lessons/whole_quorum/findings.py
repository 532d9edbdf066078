"""What is wrong with a run, by the task's rules. It reads only the trace, so it judges any schedule."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, permutations
from typing import Any, NamedTuple

from dslab.check.consistency.history import VIOLATION, check_history
from dslab.programs.workloads import NO_ANSWER
from dslab.sim import Trace
from dslab.sim.trace import Event
from dslab.sim.wording import listed

from .director import Pair

TIMELY_MS = 20                               # a link on which a message may take longer counts as broken
MOST_LISTED = 8                              # requests
VERDICTS = {"linearizable": "the history is not linearizable.",
            "answers": "a request that must be answered does not receive a result.",
            "keeps running": "a server stops or violates the protocol.", "events": "a run has too many events.",
            "messages": "your store misses a target.", "latency": "your store misses a target."}


class Finding(NamedTuple):
    """One broken rule. Without a question of its own, that of the scene is asked. Its lab opens at `since_ms`."""

    rule: str
    ms: float
    what: str
    lines: tuple[str, ...] = ()
    question: str = ""
    since_ms: float | None = None
    error: Exception | None = None


def finding_in(trace: Trace) -> Finding | None:
    """The first thing that goes wrong."""
    history = trace.history
    found = [one for one in (_ended(trace), _unanswered(trace, history), _wrong(trace, history)) if one]
    return min(found, key=lambda one: one.ms, default=None)


def server_of(trace: Trace, entry: dict[str, Any]) -> str:
    """The server to which a request of the history went."""
    return str(trace.events[entry["invoked"]].detail["to"])


def told(trace: Trace, entry: dict[str, Any]) -> str:
    """A request of the history and its result, in a sentence."""
    key, _, value = entry["command"].partition("=")
    asks = f"writes {key}={value}" if value else f"reads {key}"
    begun = f"At {entry['invoked_us'] / 1000:g} ms, {entry['client']} {asks} through {server_of(trace, entry)}"
    if entry["completed_us"] is None or entry["result"] == NO_ANSWER:
        return f"{begun} but gets no result."
    result = "an acknowledgement" if value else '"no value"' if entry["result"] is None else f"{entry['result']:.40}"
    return f"{begun} and receives {result} at {entry['completed_us'] / 1000:g} ms."


def _wrong(trace: Trace, history: list[dict[str, Any]]) -> Finding | None:
    """Each key is judged alone, so that the earliest mistake is found."""
    keys: dict[str, list[dict[str, Any]]] = {}
    for entry in history:
        keys.setdefault(entry["command"].partition("=")[0], []).append(entry)
    found = []
    for entries in keys.values():
        if (verdict := check_history(entries)).verdict == VIOLATION:
            part = [entries[i] for i in verdict.smallest] or entries
            stuck = entries[verdict.stuck] if verdict.stuck is not None else part[-1]
            found.append(Finding("linearizable", stuck["completed_us"] / 1000,
                                 "No ordering of the requests explains these results:",
                                 tuple(told(trace, entry) for entry in part[-MOST_LISTED:]),
                                 since_ms=min(entry["invoked_us"] for entry in part[-MOST_LISTED:]) / 1000))
    return min(found, key=lambda one: one.ms, default=None)


def _ended(trace: Trace) -> Finding | None:
    if not any("program" in words for words in trace.shown_as.values()):
        return None
    for event in trace.events:
        for change in event.patch:
            if change[0] == "exited" and change[1]:
                what, *lines = f"On {event.node}, {change[1]}".splitlines()
                return Finding("keeps running", event.time_us / 1000, what, tuple(lines),
                               "What was the last input to your program, and what did it do next?")
    return None


class _Faults:
    """The servers that are down and the links that are broken, as the events of a trace pass."""

    def __init__(self, trace: Trace) -> None:
        self.trace = trace
        self.down: set[str] = set()
        self.split: set[Pair] = set()
        self.cut: set[Pair] = set()
        self.slow: set[Pair] = set()
        self.lossy: set[Pair] = set()

    def take(self, event: Event) -> set[Pair]:
        """Notes an event. It returns a link that fails for this moment only, if there is one."""
        kind, detail = event.kind, event.detail or {}
        if "ignored" in detail:
            return set()
        link = detail.get("source", ""), detail.get("target", "")
        if kind in ("crash", "restart"):
            (self.down.add if kind == "crash" else self.down.discard)(str(event.node))
        elif kind == "partition":
            side = {node: i for i, group in enumerate(detail["groups"]) for node in group}
            self.split = {(a, b) for a, b in permutations(self.trace.servers, 2) if side.get(a) != side.get(b)}
        elif kind == "heal":
            self.split, self.cut = set(), set()
        elif kind == "cut":
            self.cut.add(link)
        elif kind == "link":
            if (latency := detail["latency"]) is not None:
                longest = latency[1] if isinstance(latency, list) else latency
                (self.slow.add if longest > TIMELY_MS else self.slow.discard)(link)
            if detail["loss"] is not None:
                (self.lossy.add if detail["loss"] else self.lossy.discard)(link)
        elif kind == "hold":
            held = self.trace.messages[detail["message"]]
            return {(held.source, held.target)}
        return set()

    def spare(self, group: tuple[str, ...], also: set[Pair]) -> bool:
        """Whether these servers run and reach each other."""
        broken = self.split | self.cut | self.slow | self.lossy | also
        return self.down.isdisjoint(group) and broken.isdisjoint(permutations(group, 2))


def _owed(trace: Trace, lacking: dict[int, dict[str, Any]]) -> Iterator[tuple[dict[str, Any], tuple[str, ...]]]:
    """Those requests during all of which one majority with their server has worked, each with that majority."""
    faults, majorities = _Faults(trace), list(combinations(trace.servers, len(trace.servers) // 2 + 1))
    working: dict[int, list[tuple[str, ...]]] = {}
    for event in trace.events:
        if event.kind in ("crash", "restart", "partition", "heal", "cut", "link", "hold"):
            also = faults.take(event)
            working = {begun: [one for one in groups if faults.spare(one, also)] for begun, groups in working.items()}
        elif event.id in lacking:
            working[event.id] = [one for one in majorities if event.detail["to"] in one and faults.spare(one, set())]
        elif event.kind == "complete":
            for begun in [begun for begun in working if lacking[begun]["completed"] == event.id]:
                if groups := working.pop(begun):
                    yield lacking[begun], groups[0]


def _unanswered(trace: Trace, history: list[dict[str, Any]]) -> Finding | None:
    """A client that has gone on to its next command has not waited long enough to complain."""
    def ended_by(entry: dict[str, Any]) -> str:
        return trace.events[trace.events[entry["completed"]].cause or 0].kind

    lacking = {entry["invoked"]: entry for entry in history
               if entry["result"] == NO_ANSWER and ended_by(entry) != "request"}
    for entry, group in _owed(trace, lacking) if lacking else ():
        how, question = (("The server replies with an error", "Why is it rejected?")
                         if ended_by(entry) == "deliver" else
                         ("The client waits a full second", f"What is {server_of(trace, entry)} still waiting for?"))
        return Finding("answers", entry["completed_us"] / 1000, told(trace, entry),
                       (f"{how}, although {listed(list(group))} are running and can reach each other throughout.",),
                       f"Follow this request in the lab. {question}", entry["invoked_us"] / 1000)
    return None
