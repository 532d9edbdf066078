"""Tells when the faults of a run have ended, and whether the run has gone on for long enough to judge its progress."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.sim import Network, Node, System, Trace
from dslab.sim.network import Exponential, LogNormal, latency_range_us
from dslab.sim.records import records_of
from dslab.sim.schedule import Action, to_us
from dslab.sim.topology import covers
from dslab.sim.verbs import VERB_TABLE, resets
from dslab.sim.wording import listed

LASTING = {verb.lasts.ended_by: verb.lasts.words for verb in VERB_TABLE.values() if verb.lasts}


def repairs(schedule: Sequence[Action], system: System) -> list[Action]:
    """Returns the actions, without times, that end the lasting faults of a schedule, except crashes and treason."""
    needed: dict[tuple[Any, ...], Action] = {}
    for action in schedule:
        verb = action["do"]
        place: Action = {name: action[name] for name in ("node", "source", "target", "message") if name in action}
        undone = {"crash": "resume", "deliver": "release", "drop": "release", "delay": "release"}.get(verb, verb)
        needed.pop((undone, *place.values()), None)
        if (lasts := VERB_TABLE[verb].lasts) and verb != "link" and not resets(verb, action):
            needed[lasts.ended_by, *place.values()] = {"do": lasts.ended_by, **place}
        elif verb == "heal":
            needed = {key: kept for key, kept in needed.items() if key[0] != "mend"}
    return [*needed.values(), *_link_repairs(schedule, system)]


def _link_repairs(schedule: Sequence[Action], system: System) -> list[Action]:
    worse: dict[tuple[str, str], dict[str, Any]] = {}  # for each link, the usual values of what is worse now
    for action in schedule:
        if action["do"] != "link":
            continue
        ends = action["source"], action["target"]
        network = system.network if set(ends).isdisjoint(system.clients) else system.client_network or system.network
        for name, usual in _link_arguments(network).items():
            if action.get(name) is None:
                continue
            for link in worse if "*" in ends else worse.keys() & {ends}:
                if link == ends or covers(ends, *link):
                    worse[link].pop(name, None)
            if _badness(name, action[name]) > _badness(name, usual):
                worse.setdefault(ends, {})[name] = usual
    return [
        {"do": "link", "source": source, "target": target, **usual}
        for (source, target), usual in worse.items()
        if usual
    ]


def _link_arguments(network: Network) -> dict[str, Any]:
    latency: Any = network.latency
    if isinstance(latency, Exponential):  # a schedule cannot name a distribution
        latency = [latency.minimum, latency.minimum + 2 * latency.mean]
    elif isinstance(latency, LogNormal):
        latency = [latency.median / 2, latency.median * 1.5]
    elif isinstance(latency, tuple):
        latency = list(latency)
    return {"latency": latency, "loss": network.loss, "duplicate": network.duplicate, "fifo": network.fifo}


def _badness(name: str, value: Any) -> float:
    if name == "latency":
        return sum(latency_range_us(value, "link"))
    return float(not value if name == "fifo" else value)


class Calm:
    """The part of a run after its last action.

    Attributes:
        from_us: when it begins. Requests count as actions, because they need time too.
        down: the servers that are down at the end.
        faulty: the servers that are down at the end, or have been traitors.
        obstacle: the fault that has not ended, in words, or None.
        losses: how many messages the network loses in it by chance.
        final: whether nothing can happen any more, because no message, timer, write or action is left.
    """

    def __init__(self, trace: Trace) -> None:
        system = trace.source or System(dict.fromkeys(trace.servers, Node), topology=trace.topology)
        actions = [action for action in trace.schedule if to_us(action["at"]) <= trace.until_us]
        actions.sort(key=lambda action: action["at"])  # `Simulation.plan` takes them in any order
        self.patience_us = to_us(system.patience)
        self.from_us = max((to_us(action["at"]) for action in actions), default=0)
        down: set[str] = set()
        traitors: set[str] = set()
        records = records_of(trace)
        for time_us, kind, node, detail in records.select_events("time_us", "kind", "node", "detail"):
            if kind in ("crash", "restart") and "ignored" not in (detail or ()):
                self.from_us = max(self.from_us, time_us)  # `crash_after` strikes later than its action
                down ^= {node}
            elif kind == "turn_traitor":
                traitors.add(node)
        self.down = [server for server in trace.servers if server in down]
        self.faulty = [server for server in trace.servers if server in down or server in traitors]
        self.obstacle = next((LASTING[repair["do"]].format(**repair) for repair in repairs(actions, system)), None)
        if len(self.faulty) > system.tolerates:
            self.obstacle = f"{self.faulty_text}, but the system has tolerates={system.tolerates}"
        is_lossy = system.network.loss or (system.client_network or system.network).loss
        self.losses = sum(
            kind == "drop" and detail == "loss" and time_us > self.from_us
            for time_us, kind, detail in (records.select_events("time_us", "kind", "detail") if is_lossy else ())
        )
        self._waits, waiting = _waits(trace)
        idle_us = trace.until_us - trace.events[-1].time_us if len(trace) else 0
        saved = system.by_hand or idle_us > sum(latency_range_us(system.disk, "disk"))
        self.final = bool(trace.source) and saved and not waiting and len(actions) == len(trace.schedule)

    @property
    def faulty_text(self) -> str:
        """Names the faulty servers."""
        return f"{listed(self.faulty)} {'stays' if len(self.faulty) == 1 else 'stay'} down or faulty"

    def deadline_us(self, since_us: int) -> int:
        """Returns until when to wait for a goal that has been false since a time; slow timers get their turn."""
        deadline, half = since_us + self.patience_us, self.patience_us // 2
        slow = [due + half for begun, due in self._waits if begun <= deadline and due - begun > half]
        return max([deadline, *slow])


def _waits(trace: Trace) -> tuple[list[tuple[int, int]], bool]:
    """Returns the start and due time of each timer and message that was not called off, and whether any is left."""
    records = records_of(trace)
    messages = records.select_messages("sent_us", "due_us", "fate")
    waits = [(sent, due) for sent, due, fate in messages if fate != "dropped"]
    timers: dict[tuple[str, str], Any] = {}
    for patch, (time_us, kind, node, detail) in records.select_patches("time_us", "kind", "node", "detail"):
        if kind == "timer" and (timer := timers.get((node, f"@{detail}"))):
            waits.append((timer[0], min(timer[1], time_us)))
        for change in patch:
            if change[0][0] == "@":
                timers[node, change[0]] = change[1]
    running = [(timer[0], timer[1]) for timer in timers.values() if timer]
    flying = not {"in flight", "held"}.isdisjoint(records.select_messages("fate"))
    return waits + running, flying or bool(running)
