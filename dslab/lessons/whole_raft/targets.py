"""Measures messages and latency on five servers, in runs whose only fault is the crash that a target names."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from .cluster import texts_in
from .steering import Run

WRITES, EVERY_MS = 20, 100


class Target(NamedTuple):
    """A number that must not exceed `most`, in the median of one run for each seed."""

    what: str
    most: int
    measure: Callable[[Run], float]
    seeds: tuple[int, ...]
    question: str


def _steady(run: Run) -> list[object]:
    """A client writes to the leader at a steady pace; the messages between servers in that time."""
    run.call("c1", "x=#", run.leader())
    run.wait(200)
    first = len(run.recorder.messages)
    for _ in range(WRITES):
        run.ask("c1", "x=#", run.leader())
        run.wait(EVERY_MS)
    sent = [m for source, target, m, *_ in run.recorder.messages[first:] if {source, target} <= {*run.servers}]
    run.answered("c1")
    return sent


def _messages(run: Run) -> float:
    return len(_steady(run))


def _copies(run: Run) -> float:
    sent = _steady(run)
    commands = {one["command"] for one in run.simulation.history}
    return sum(text in commands for m in sent for text in texts_in(m))


def _write_ms(run: Run) -> float:
    _steady(run)
    return float(sum(one["completed_us"] - one["invoked_us"] for one in run.simulation.history[1:])) / WRITES / 1000


def _failover_ms(run: Run) -> float:
    run.call("c1", "x=#", run.leader())
    run.wait(200)
    run.do("crash", node=(leader := run.leader()))
    start = run.ms
    run.call("c1", "x=#", leader)
    return run.ms - start


_STEADY = f"during {WRITES} writes in {WRITES * EVERY_MS} ms"
TARGETS = {
    "few messages": (
        Target(f"messages between servers {_STEADY}", 400, _messages, (1,),
               "Which of these messages tell their receiver nothing new?"),
        Target(f"copies of commands in messages between servers {_STEADY}", 160, _copies, (1,),
               "Which entries does a follower get although it has them already?")),
    "low latency": (
        Target("ms for a write, on average", 50, _write_ms, (1,),
               "What does a new entry wait for before it is sent, and a committed one before it is answered?"),
        Target("ms for a write that is sent as the leader crashes, in the median of five runs", 700, _failover_ms,
               (1, 2, 3, 4, 5), "How long does the election take, and how does the client find the winner?")),
}
