"""Generated inputs for an acceptor: a few messages and restarts, to which it must reply as the ready-made one does."""

from __future__ import annotations

from functools import partial
from random import Random
from typing import Any

from dslab.sim import System
from dslab.sim.harness import Harness
from dslab.sim.specification import Specification

from .protocol import Accept, Acceptor, Prepare, Proposer

RESTART = None


def _draw(random: Random) -> tuple[list[Any]]:
    first = random.choice([1, 8])  # 10 follows 9 as a number, but not as a text
    ballots = [(counter, proposer) for counter in range(first, first + 3) for proposer in ("p1", "p2")]
    values = {ballot: random.choice(["x", "y", "", 0]) for ballot in ballots}
    used: list[tuple[int, str]] = []
    events: list[Any] = []
    for ballot in random.choices(ballots, k=random.randint(1, 5)):
        if events and random.random() < 0.25:
            events.append(RESTART)
        # The task leaves open whether a promise is repeated, so no Prepare has the ballot that is already promised.
        is_promised = ballot == max(used, default=None)
        is_accept = is_promised or random.random() < 0.5
        events.append(Accept(list(ballot), values[ballot]) if is_accept else Prepare(list(ballot)))
        used.append(ballot)
    if random.random() < 0.5:
        events.append(Prepare([first + 3, "p1"]))  # its promise reveals what was accepted
    return (events,)


def _last_replies(acceptor: type, events: list[Any]) -> list[Any]:
    harness = Harness(System({"a1": acceptor, "p1": Proposer, "p2": Proposer}), name="a1")
    for m in events:
        effects = harness.restart() if m is RESTART else harness.deliver(m.ballot[1], m)
    return effects.replies


def _story(events: list[Any]) -> str:
    told = ["restarts" if m is RESTART else f"receives `{m!r}`" for m in events]
    return f"A new acceptor {', then '.join(told)}. The check compares its replies to the last message."


SPECIFICATION = Specification(_draw, partial(_last_replies, Acceptor), draws=100, story=_story, through=_last_replies)
