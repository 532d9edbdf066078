"""The exercise: name the guarantees that a history breaks. `judge_generated` takes SPECIFICATION and SITUATIONS.

In these histories no operations overlap, and each write has a larger number than all writes before it.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import combinations
from random import Random
from typing import Any

from dslab.sim import simulate
from dslab.sim.case import at
from dslab.sim.specification import Specification

from . import cases, protocol

History = list[tuple[str, str, str, int | None]]

LINEARIZABLE, OWN_WRITES, MONOTONIC = "linearizable", "read your writes", "monotonic reads"
RIGHT = "Your checker distinguishes a stale read from one that violates the client's session guarantees."


def situation(text: str, broken: set[str], *questions: tuple[Any, str]) -> tuple[Any, ...]:
    """A call for `judge_calls`, from a history such as "c1 writes x=1, c2 reads x=None"."""
    history: History = []
    for operation in text.split(", "):
        client, does, key, value = operation.replace("=", " ").split()
        history.append((client, does.removesuffix("s"), key, None if value == "None" else int(value)))
    return f"{text}.", (history,), broken, [*questions, (TypeError, "Does your function compare None with a number?"),
                                            (KeyError, "What do you know about a key or a client that has not appeared "
                                                       "before?")]


SITUATIONS = (
    situation("c1 writes x=1, c1 reads x=1, c2 reads x=1", set(),
              ({}, "`{}` is an empty dictionary. How do you write an empty set?")),
    situation("c1 writes x=1, c1 writes x=2, c2 reads x=1", {LINEARIZABLE},
              (set(), "x=2 had finished before the read began. What would a single server have answered?"),
              ({LINEARIZABLE, OWN_WRITES}, "Has c2 written anything itself?"),
              ({LINEARIZABLE, MONOTONIC}, "Has c2 read anything before?")),
    situation("c1 writes x=1, c1 writes x=2, c1 reads x=1", {LINEARIZABLE, OWN_WRITES},
              ({LINEARIZABLE}, "Which client wrote the value that c1 has missed?"),
              ({OWN_WRITES}, "Can one read violate several guarantees?"),
              ({LINEARIZABLE, OWN_WRITES, MONOTONIC}, "This is c1's first read. Which earlier read was newer?")),
    situation("c1 writes x=1, c1 writes x=2, c2 reads x=2, c2 reads x=1", {LINEARIZABLE, MONOTONIC},
              ({LINEARIZABLE}, "What had c2 seen before its last read?")),
    situation("c1 writes x=1, c1 writes x=2, c2 reads x=2, c3 reads x=1", {LINEARIZABLE},
              ({LINEARIZABLE, MONOTONIC}, "The two reads come from different clients. What had c3 itself seen?")),
    situation("c1 writes x=1, c2 writes x=2, c1 reads x=2", set(),
              ({OWN_WRITES}, "c1 does not read its own value, but is the value it reads older or newer?")),
    situation("c1 writes x=1, c1 writes y=2, c1 reads y=2, c1 reads x=1", set(),
              *((wrong, "x and y are different keys. Has x ever had a newer value than 1?") for wrong in (
                  {LINEARIZABLE}, {OWN_WRITES}, {MONOTONIC}, {OWN_WRITES, MONOTONIC},
                  {LINEARIZABLE, OWN_WRITES, MONOTONIC}))),
    situation("c2 reads x=None, c1 writes x=1, c1 reads x=1", set()),
    situation("c1 writes x=1, c1 reads x=1, c1 reads x=None, c1 reads x=1", {LINEARIZABLE, OWN_WRITES, MONOTONIC},
              (set(), "One read found no value at all. Is that older or newer than 1?")),
    situation("c1 writes x=1, c2 reads x=1, c1 writes x=2, c2 reads x=2, c2 reads x=1", {LINEARIZABLE, MONOTONIC},
              ({LINEARIZABLE}, "Which is the newest value that c2 had seen before its last read?")),
    situation("c1 writes x=1, c2 writes x=2, c1 reads x=None", {LINEARIZABLE, OWN_WRITES},
              ({LINEARIZABLE}, "c2 wrote last. But what had c1 itself written before its read?")),
    situation("c1 writes x=1, c2 reads x=1, c2 writes x=2, c2 reads x=None", {LINEARIZABLE, OWN_WRITES, MONOTONIC},
              ({LINEARIZABLE, OWN_WRITES}, "What had c2 read before its write? Does that read still count?")),
)


def _draw_history(random: Random) -> tuple[History]:
    clients = ("c1", "c2", "c3")[:random.randint(1, 3)]
    keys = "xy"[:random.randint(1, 2)]
    written: dict[str, list[int | None]] = {key: [None] for key in keys}
    history: History = []
    number = random.choice((0, 7))
    for _ in range(random.randint(1, 10)):
        client = random.choice(clients)
        key = random.choice(keys)
        if random.random() < 0.4:
            number += random.randint(1, 2)
            written[key].append(number)
            history.append((client, "write", key, number))
        else:
            # Many reads are fresh, because a history that violates everything would hide a missed violation.
            choices = written[key] if random.random() < 0.6 else written[key][-1:]
            history.append((client, "read", key, random.choice(choices)))
    return (history,)


def _violated(history: History) -> set[str]:
    violated = set()
    for (earlier_client, earlier_do, earlier_key, earlier_value), (client, do, key, value) in combinations(history, 2):
        goes_back = do == "read" and key == earlier_key and (value or 0) < (earlier_value or 0)
        if goes_back:
            violated.add(LINEARIZABLE)
        if goes_back and client == earlier_client:
            violated.add(OWN_WRITES if earlier_do == "write" else MONOTONIC)
    return violated


def _story(history: History) -> str:
    return ", ".join(f"{client} {do}s {key}={value}" for client, do, key, value in history) + "."


def _harm(history: History, found: set[str]) -> str:
    violated = _violated(history)
    if missed := violated - found:
        return f'Your checker would pass a store that violates "{min(missed)}".'
    if invented := (found & {LINEARIZABLE, OWN_WRITES, MONOTONIC}) - violated:
        return f'Your checker would report a violation of "{min(invented)}" that has not occurred.'
    return ""


SPECIFICATION = Specification(_draw_history, _violated, draws=200, story=_story, harm=_harm)


def recorded(writes_at: Mapping[str, Sequence[str]], reads_at: Mapping[str, Sequence[str]], seed: int) -> History:
    """Returns the history of a run with 16 random operations on x, in which the link from n1 to n3 is slow.

    The history is a list with one tuple (client, "read" or "write", key, value) per operation.

    Args:
        writes_at, reads_at: dicts that map c1 and c2 to the replicas at which that client may write, or read.
        seed: determines the random choice of operations and replicas.
    """
    random, schedule, now = Random(f"sessions/{seed}"), list(cases.FAR), 10
    for number in range(1, 17):
        client, writes = random.choice(("c1", "c2")), random.random() < 0.3
        replica = random.choice((writes_at if writes else reads_at)[client])
        schedule.append(at(now, "request", client=client, command=f"x={number}" if writes else "x", to=replica))
        now += 150 if writes and replica == "n3" else 25        # long enough for the reply
    trace = simulate(protocol.cluster(3, latency=5), seed=seed, schedule=schedule, until=now)
    return [(one["client"], "write" if "=" in one["command"] else "read", "x", one["result"] and int(one["result"]))
            for one in trace.history]
