"""Runs a simulation in stretches, and says when it is worth judging before its end.

It counts work and never measures time, so a run always stops at the same event.
"""

from __future__ import annotations

import argparse
from collections.abc import Callable, Iterator
from typing import Any

from dslab.sim.simulation import Simulation

from ..node import Notices
from ..workloads.commands import NO_ANSWER, NOT_DONE
from .progress import STORM_MESSAGES, storm

STRETCH_MS = 1_000
EARLY_SHARES = (1 / 25, 1 / 5)          # of the time limit; judging there costs a quarter of judging at the end
MESSAGES_AN_ENTRY = 20                  # so many new messages for each entry of the history pay for a further judgement
CHEAP_ENTRIES = 500                     # a shorter history is judged whenever it has doubled


class Monitor:
    """One run in progress, in which clients ask for `ms`.

    Attributes:
        storm: describes the first storm of messages, which `warn` is told at once.
    """

    def __init__(self, simulation: Simulation, flags: argparse.Namespace, ms: int,
                 warn: Callable[[str], None] | None) -> None:
        assert simulation.recorder is not None
        self.simulation, self.flags, self.ms, self.warn = simulation, flags, ms, warn
        self.storm = ""
        self._recorder = simulation.recorder
        self._window = self._judged = (0, 0)               # how many messages and requests there were then
        self._early_ms = [share * ms for share in EARLY_SHARES]
        self._open: list[dict[str, Any]] = []
        self._seen = 0
        self._ids: set[str] = set()

    @property
    def notices(self) -> Notices:
        node = self.simulation.nodes.get("n0")
        return Notices() if node is None else Notices.of(node)

    def status(self) -> str:
        """Returns the simulated time and the count of messages."""
        return f"{self.simulation.now_us / 10**6:,.1f} s simulated, {len(self._recorder.messages):,} messages"

    def checkpoints(self, until_ms: float) -> Iterator[None]:
        """Runs to the end, or until a program has exited. Yields where the history should be judged."""
        simulation, ms = self.simulation, 0.0
        while ms < until_ms and not self.notices.exits:
            target = min(until_ms, ms + STRETCH_MS)
            if self._advance(target):
                ms = target
            if ms < self.ms and self._is_due(ms):
                self._judged = len(self._recorder.messages), len(simulation.history)
                yield

    def _advance(self, ms: float) -> bool:
        """Runs until that time and returns True, unless it pauses earlier to look for a storm."""
        simulation, recorder, (sent, asked) = self.simulation, self._recorder, self._window
        most = sent + STORM_MESSAGES
        simulation.run(ms, lambda _: len(recorder.messages) >= most)
        if len(recorder.messages) < most:
            return True
        self._window = len(recorder.messages), len(simulation.history)
        if not self.storm:
            self.storm = storm(simulation.trace(), len(recorder.messages) - sent, len(simulation.history) - asked,
                               self.flags.node_count)
            if self.storm and self.warn:
                self.warn(self.storm)
        return False

    def _is_due(self, ms: float) -> bool:
        workload, entries, (sent, judged) = self.flags.workload, len(self.simulation.history), self._judged
        by_answer = workload in ("echo", "unique-ids")
        if (by_answer or self.flags.availability == 1) and self._has_wrong_answer():
            return True
        if by_answer or workload.endswith("counter") or entries == judged:      # counters have only their last reads
            return False
        if self._early_ms and ms >= self._early_ms[0]:
            self._early_ms = [later for later in self._early_ms if later > ms]
            return True
        fresh = len(self._recorder.messages) - sent
        return 2 * judged <= entries <= CHEAP_ENTRIES or fresh >= MESSAGES_AN_ENTRY * entries

    def _has_wrong_answer(self) -> bool:
        """Looks once at each new answer, for the mistakes that need no search. The judge has the last word."""
        history, workload, wrong = self.simulation.history, self.flags.workload, False
        entries, self._open, self._seen = self._open + history[self._seen:], [], len(history)
        for entry in entries:
            result = entry["result"]
            if entry["completed_us"] is None:
                self._open.append(entry)
            elif result in (NO_ANSWER, NOT_DONE):
                wrong |= self.flags.availability == 1
            elif workload == "echo":
                wrong |= result != entry["command"].removeprefix("echo ")
            elif workload == "unique-ids":
                wrong |= (text := repr(result)) in self._ids
                self._ids.add(text)
        return wrong
