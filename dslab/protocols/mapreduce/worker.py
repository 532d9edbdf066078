"""A worker runs one task at a time. It keeps the pairs of its map tasks, and loses them in a crash."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim import Node

from . import job
from .messages import Done, Fetch, Idle, Missing, Pairs, Ping, Pong, Rename, Renamed, Run, Write, Written

COORDINATOR, STORE = "coordinator", "store"
MAP_MS, REDUCE_MS = 1_000, 600       # of computing
IDLE_MS = 500                        # between two messages `Idle`
RETRY_MS, FETCHES = 300, 3           # a reduce task asks so often for pairs before it gives up


class Worker(Node):
    """Runs tasks in the order of their arrival. A reduce task fetches, computes, writes a file and renames it."""

    durable = {"executions": 0}
    shows: tuple[str, ...] = ("task", "holds")
    caption = ("{task=none?}holds {holds}", "{task=none?}idle", "runs {task}, holds {holds}", "runs {task}")
    # Only a busy worker has a colour, that of its task. A task that runs twice thus shows twice.
    tint = ("{task=none?}", "{task}")
    job_lines: Sequence[str] = ()
    job_reduces = 1
    executions: int

    def on_start(self) -> None:
        """Starts with no tasks and no map output, and sets the timer for telling the coordinator that it is idle."""
        self.queue: list[Run] = []                       # the first one is running
        self.outputs: dict[str, list[job.Pair]] = {}
        self._clear()
        self.set_timer("idle", after=10)

    def _clear(self) -> None:
        self.execution = ""                              # a name that no other execution has
        self.fetched: dict[str, list[job.Pair]] = {}
        self.result: list[str] | None = None
        self.fetches = self.place = 0

    @property
    def task(self) -> str:
        """The name of the task that this worker is running, or "none" if the worker is idle."""
        return self.queue[0].task if self.queue else "none"

    @property
    def holds(self) -> list[str]:
        """The map tasks whose pairs it has."""
        return list(self.outputs)

    def on_idle_timeout(self) -> None:
        self.send(COORDINATOR, Idle())  # R7
        self.set_timer("idle", after=IDLE_MS)

    def on_ping(self, sender: str, m: Ping) -> None:
        self.send(sender, Pong())

    def on_run(self, sender: str, m: Run) -> None:
        if m not in self.queue:
            self.queue.append(m)  # R7
            if len(self.queue) == 1:
                self._begin()

    def _begin(self) -> None:
        self.cancel_timer("idle")
        self.executions += 1
        self.execution = f"{self.task}-{self.id}-{self.executions}"
        if self.task.startswith("m"):
            self.set_timer("map", after=MAP_MS)
        else:
            self.fetched = self._pairs(self.task, self._needed().get(self.id, []))
            self.on_fetch_timeout()

    def end(self, *reports: object) -> None:
        """Reports on the running task, once, and goes on to the next."""
        for report in reports:
            self.send(COORDINATOR, report)
        self.cancel_timer("write")
        self.queue.pop(0)
        self._clear()
        if self.queue:
            self._begin()
        else:
            self.on_idle_timeout()

    def mapped(self) -> list[job.Pair]:
        """The pairs of the running map task."""
        return job.map_words(self.job_lines[int(self.task[1:]) - 1])

    def on_map_timeout(self) -> None:
        self.outputs[self.task] = self.mapped()  # R8
        self.end(Done(self.task))

    def _pairs(self, task: str, maps: list[str]) -> dict[str, list[job.Pair]]:
        return {name: job.share(self.outputs[name], task, self.job_reduces) for name in maps if name in self.outputs}

    def on_fetch(self, sender: str, m: Fetch) -> None:
        if pairs := self._pairs(m.task, m.maps):
            self.send(sender, Pairs(m.execution, pairs))  # R8

    def _needed(self) -> dict[str, list[str]]:
        """{worker: the map tasks whose pairs have not come from it yet}"""
        needed: dict[str, list[str]] = {}
        for name, worker in (self.queue[0].sources or {}).items():
            if name not in self.fetched:
                needed.setdefault(worker, []).append(name)
        return needed

    def on_fetch_timeout(self) -> None:
        needed = self._needed()
        if not needed:
            self.set_timer("reduce", after=REDUCE_MS)
        elif self.fetches == FETCHES or self.id in needed:
            self.end(*(Missing(self.task, worker) for worker in needed if self.fetches or worker == self.id))  # R9
        else:
            self.fetches += 1
            for worker, maps in needed.items():
                self.send(worker, Fetch(self.execution, self.task, maps))  # R9
            self.set_timer("fetch", after=RETRY_MS)

    def on_pairs(self, sender: str, m: Pairs) -> None:
        if m.execution == self.execution and self._needed():
            self.fetched = {**m.pairs, **self.fetched}  # R9
            if not self._needed():
                self.cancel_timer("fetch")
                self.set_timer("reduce", after=REDUCE_MS)

    def on_reduce_timeout(self) -> None:
        self.result = job.reduce_counts(pair for name in sorted(self.fetched) for pair in self.fetched[name])
        self.on_write_timeout()

    @property
    def file(self) -> str:
        """The file that the running reduce task writes."""
        return self.execution

    def on_write_timeout(self) -> None:
        """Sends the next line, or the rename after the last one; and again until the store replies."""
        left = (self.result or [])[self.place:]
        self.send(STORE, Write(self.file, self.place, left[0]) if left else Rename(self.file, self.task))  # R10
        self.set_timer("write", after=RETRY_MS)

    def on_written(self, sender: str, m: Written) -> None:
        if self.result is not None and (m.file, m.place) == (self.file, self.place):
            self.place += 1
            self.on_write_timeout()

    def on_renamed(self, sender: str, m: Renamed) -> None:
        if m.file == self.file:
            self.end(Done(self.task))  # R11
