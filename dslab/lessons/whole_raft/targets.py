"""Measures timers, messages and latency on five servers, in runs whose only fault is the one that a target names."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from itertools import pairwise
from math import inf
from typing import NamedTuple

from dslab.protocols.kv_store.any_raft import texts_in

from .steering import Run

WRITES, EVERY_MS = 20, 100
MOST_MESSAGES = 400


class Target(NamedTuple):
    """A number that must not exceed `most`, in the median of one run for each seed."""

    kind: str
    what: str
    most: int
    measure: Callable[[Run], float]
    seeds: tuple[int, ...]
    question: str
    details: Callable[[Run], str] = lambda _: ""
    story: str = "A client writes to the leader while we take measurements."


def _settled(run: Run) -> str:
    """The leader, some time after a first write."""
    run.call("c1", "x=#", run.leader())
    run.wait(200)
    return run.leader()


def _silence_ms(run: Run) -> float:
    followers = {*run.others(_settled(run))}
    run.split(*([server] for server in run.servers))
    start = run.now
    run.wait(20)        # for replies to what was on its way
    first = len(run.recorder.messages)
    run.reach(lambda: followers <= {*run.recorder.select_messages("source", start=first)})
    return run.now - start


def _heartbeat_ms(run: Run) -> float:
    leader = _settled(run)
    start, first = run.now, len(run.recorder.messages)
    term = run[leader].term
    run.wait(400)
    if any(run[server].term > term for server in run.servers):
        # Earlier leaders may have been interrupted too, and the card may quote any of them, so this names none.
        run.disturbance = "a new election interrupts the leader's term, although nothing has failed."
    fresh = list(run.recorder.select_messages("source", "target", "sent_us", start=first))
    sent = {follower: [sent_us / 1000 for source, target, sent_us in fresh if (source, target) == (leader, follower)]
            for follower in run.others(leader)}
    return max(after - before for times in sent.values() for before, after in pairwise([start, *times, run.now]))


def _steady(run: Run, most_messages: float = inf) -> None:
    """A client writes to the leader at a steady pace. It stops early once the servers have sent too many messages."""
    _settled(run)
    for written in range(1, WRITES + 1):
        run.ask("c1", "x=#", run.leader())
        run.wait(EVERY_MS)
        if most_messages < len(run.recorder.messages) and most_messages < len(_sent(run)):
            run.disturbance = f"your servers send over {most_messages} messages by write {written}, so we stopped."
            break
    run.answered("c1")


def _sent(run: Run) -> list[object]:
    """The messages between servers during the steady writes."""
    start = run.simulation.history[1]["invoked_us"]
    return [m for source, target, m, sent_us in run.recorder.select_messages("source", "target", "body", "sent_us")
            if {source, target} <= {*run.servers} and 0 <= sent_us - start < 1000 * WRITES * EVERY_MS]


def _most_sent(run: Run) -> str:
    """By class, and by the field that tells kinds apart if there is one."""
    def kind(m: object) -> str:
        field = getattr(m, "kind", getattr(m, "type", ""))
        return f"{type(m).__name__} {getattr(field, 'name', field)}".strip()

    return ", ".join(f"{number} {name}" for name, number in Counter(map(kind, _sent(run))).most_common(4))


def _messages(run: Run) -> float:
    _steady(run, 2 * MOST_MESSAGES)
    return len(_sent(run))


def _copies(run: Run) -> float:
    _steady(run)
    commands = {one["command"] for one in run.simulation.history}
    return sum(text in commands for m in _sent(run) for text in texts_in(m))


def _write_ms(run: Run) -> float:
    _steady(run)
    return float(sum(one["completed_us"] - one["invoked_us"] for one in run.simulation.history[1:])) / WRITES / 1000


def _failover_ms(run: Run) -> float:
    run.do("crash", node=(leader := _settled(run)))
    start = run.now
    run.call("c1", "x=#", leader)
    return run.now - start


# The scenarios wait for elections and heartbeats only so long, so slower timers would slip past their faults.
TIMERS = (
    Target("election", "ms until every isolated follower requests votes", 750, _silence_ms, (1,),
           "Is your election timeout at most 600 ms, and is its timer always running on a follower?",
           story="A client writes. Then we cut all links between servers, purely to measure the election timeouts."),
    Target("heartbeat", "ms between consecutive messages from an idle leader to a follower", 150, _heartbeat_ms, (1,),
           "Does your leader send a heartbeat at least every 100 ms, and does each restart the election timer?"))
_STEADY = f"during {WRITES} writes in {WRITES * EVERY_MS:,} ms"
TARGETS = {
    "few messages": (
        Target("messages", f"messages between servers {_STEADY}", MOST_MESSAGES, _messages, (1,),
               "Are heartbeats at least 75 ms apart? Which messages tell their receiver nothing new?", _most_sent),
        Target("messages", f"copies of commands in messages between servers {_STEADY}", 160, _copies, (1,),
               "Which entries does a follower receive even though it already has them?")),
    "low latency": (
        Target("latency", "ms per write, on average", 50, _write_ms, (1,),
               "What does your leader wait for before it sends a new entry, or before it replies once the entry is "
               "committed?"),
        Target("election", "ms for a write sent just as the leader crashes (median of five runs)", 700,
               _failover_ms, (1, 2, 3, 4, 5),
               "How long does the election take, and how does the client find the winner?")),
}
