"""Writes a run down as a trace, in the format of simulated runs. `dslab.lessons.kafka.replay` reads it.

Beside the brokers, each partition is a server of the trace, with a name such as "orders 0".
"""

from __future__ import annotations

import threading
import time
from collections.abc import Sequence
from typing import Any

from dslab.lessons.clusters.moments import patch_of
from dslab.lessons.kafka.replay.moments import MOST_EVENTS
from dslab.sim import Trace
from dslab.sim.records import RawEvent


class Recorder:
    """`system` names what runs."""

    def __init__(self, system: str, brokers: Sequence[str]) -> None:
        self._system, self._start = system, time.monotonic_ns()
        self.lock = threading.RLock()
        self._state: dict[str, dict[str, Any]] = {}
        self._servers: list[str] = []
        self._clients: list[str] = []
        self._events: list[RawEvent] = []
        self._patches: dict[int, list[list[Any]]] = {}
        for broker in brokers:
            self.add("start", broker)

    def join(self, client: str) -> None:
        """A client starts, for the first time or again."""
        kind = "restart" if client in self._clients else "join"
        self._clients += [client] * (kind == "join")
        self.add(kind, client, group="", partitions=[], places=[])

    def add(self, kind: str, node: str, detail: dict[str, Any] | None = None, **fields: Any) -> None:
        """An event, and the fields of this node after it. A list is not changed in place afterwards."""
        with self.lock:
            if len(self._events) >= MOST_EVENTS:
                return
            if node and node not in self._state and node not in self._clients:
                self._servers.append(node)
            state = self._state.setdefault(node, {})
            self._patches[len(self._events)] = [patch_of(name, state.get(name), new) for name, new in fields.items()
                                                if state.get(name, ...) != new]
            self._events.append(RawEvent(self._now_us(), kind, node or None, detail=detail or {}))
            state |= fields

    def update(self, kind: str, node: str, **fields: Any) -> None:
        """As `add`, if a field has changed."""
        if any(self._state.get(node, {}).get(name, ...) != new for name, new in fields.items()):
            self.add(kind, node, **fields)

    def trace(self) -> Trace:
        """The run so far."""
        with self.lock:
            return Trace(system=self._system, seed=0, schedule=[], until_us=self._now_us(), servers=self._servers[:],
                         clients=self._clients[:], events=self._events[:], patches=dict(self._patches), messages=[])

    def _now_us(self) -> int:
        return (time.monotonic_ns() - self._start) // 1000
