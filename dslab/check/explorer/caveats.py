"""Writes the sentences that say what a verdict rests on: the bounds, and what the search never tried."""

from __future__ import annotations

from collections.abc import Mapping

from dslab.sim.timers import split_timer
from dslab.sim.wording import count, listed

from .bounds import CRASH, DUPLICATE, LOSS, RESTART
from .judge import Judge
from .queues import Queues
from .space import Space

PLURALS = {CRASH: "crashes", RESTART: "restarts", LOSS: "losses", DUPLICATE: "duplicates"}


def bounds_text(space: Space) -> str:
    """Returns what was allowed, and which faults were not."""
    bounds = space.bounds
    numbers = {"request": len(bounds.requests), "join": len(bounds.joins), "Byzantine server": len(bounds.traitors)}
    if isinstance(bounds.timeouts, Mapping):
        numbers |= {f"`{name}` timeout": number for name, number in bounds.timeouts.items()}
    elif bounds.timeouts:
        numbers["timeout"] = bounds.timeouts
    allowed = [count(number, what) for what, number in numbers.items() if number]
    if bounds.timeouts is None:
        allowed.append("any number of timeouts")
    untried = ["requests"] if space.system.clients and not bounds.requests else []
    for kind, plural in PLURALS.items():
        number = _allowed(space, kind)
        if number == 0:
            untried.append(plural)
        else:
            allowed.append(f"1 {kind}" if number == 1 else f"{number or 'any number of'} {plural}")
    text = f"The bounds allow {listed(allowed) or 'only the delivery of messages'}."
    return f"{text} {listed(untried).capitalize()} were not tried." if untried else text


def _allowed(space: Space, kind: str) -> int | None:
    """Returns how many faults of a kind may happen; None for any number."""
    if kind == DUPLICATE and space.bounds.kept:
        return None
    if kind == LOSS and isinstance(space.flights, Queues) and space.system.network.loss:
        return None
    if kind == LOSS and space.bounds.kept:
        return 0  # a message that is kept can only be late
    return space.ledger.limits[kind]


def idle_timers(space: Space) -> list[str]:
    """Returns the names of the timers that were set and never ran out."""
    started = {split_timer(timer)[0] for locals_ in space.locals for local in locals_ for timer in local.timers}
    fired = {split_timer(kind[1])[0] for kind in space.kinds_taken if kind[0] == "timeout"}
    return sorted(started - fired)


def unanswered_request(space: Space) -> str:
    """Names a request that no step of the search has answered. Returns "" if there is none."""
    for client, answers in space.handlers.answers.items():
        # A client makes its requests in order, so the answered ones come first.
        if unanswered := space.ledger.by_client.get(client, [])[len(answers) :]:
            return f"{client}'s request `{space.bounds.requests[unanswered[0]]['command']}`"
    return ""


def omissions(space: Space) -> list[str]:
    """Returns a sentence for each thing that the system does by itself and the search did not."""
    lines = []
    if idle := [f"`{name}`" for name in idle_timers(space)]:
        timers = "timer" if len(idle) == 1 else "timers"
        lines.append(f"The {timers} {listed(idle)} never expired; use `timeouts` to let timers expire.")
    for kind, does in ((LOSS, "loses"), (DUPLICATE, "duplicates")):
        if getattr(space.system.network, kind) and _allowed(space, kind) == 0:
            remedy = 'losses=1 with network="once"' if space.bounds.kept else f"{PLURALS[kind]}=1"
            lines.append(f"The system's network {does} messages, but the search did not; pass {remedy} to allow that.")
    return lines


def clock_caveats(judge: Judge) -> list[str]:
    """Returns the sentence about the properties that are marked `needs_clock`, if there are any."""
    if not judge.left_out:
        return []
    return [f"This search has no clock, so it says nothing about {listed(judge.left_out)}; try find_failure."]
