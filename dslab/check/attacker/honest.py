"""Handshakes in which nobody cheats. They must complete, and they show which forms the protocol's messages have."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import BudgetError
from dslab.sim.symbolic import written

from .sides import Deeds, Event, Runner, Side, sides_of

MOST_MESSAGES = 6


class Turn(NamedTuple):
    """One event of a run, and the news that it causes: messages sent, and a partner accepted."""

    side: Side
    other: str
    message: Any
    news: Deeds


class Run(NamedTuple):
    """Turns in order, and what is wrong at their end, if anything."""

    turns: tuple[Turn, ...]
    wrong: str = ""


def news(before: Deeds, after: Deeds) -> Deeds:
    """What one event has added."""
    return Deeds(after.sent[len(before.sent):], after.accepted if after.accepted != before.accepted else None)


def honest_run(runner: Runner, caller: str, answerer: str) -> Run:
    """One handshake on a network that delivers every message in order."""
    sides = {side.name: side for side in sides_of([caller], [answerer])}
    events: dict[str, list[Event]] = {name: [] for name in sides}
    done = dict.fromkeys(sides, Deeds())
    turns = []
    arrivals: list[tuple[str, str, Any]] = [(caller, answerer, None)]
    for name, other, m in arrivals:
        events[name].append((other, m))
        before, done[name] = done[name], runner.deeds(sides[name], events[name])
        turns.append(Turn(sides[name], other, m, news(before, done[name])))
        arrivals += [(to, name, sent) for to, sent in turns[-1].news.sent if to in sides]
        if len(done[caller].sent + done[answerer].sent) > MOST_MESSAGES:
            raise BudgetError(f"a handshake may have at most {MOST_MESSAGES} messages, but yours has more")
    for name, other in ((caller, answerer), (answerer, caller)):
        accepted, nonce = done[name].accepted, sides[other].nonce
        if accepted is None:
            return Run(tuple(turns), f"{name} never accepts {other}")
        if accepted != (other, nonce):
            return Run(tuple(turns), f"{name} accepts {accepted[0]} with the nonce {written(accepted[1])}, "
                                     f"instead of {other} with {written(nonce)}")
    return Run(tuple(turns))
