"""Recognises a run whose faults tested too little. A search repeats such a run with better faults."""

from __future__ import annotations

from dslab.check.liveness.end_of_faults import Calm
from dslab.sim import System, Trace
from dslab.sim.case import Case
from dslab.sim.records import records_of

from .nemesis import Nemesis
from .styles import FAULTS

SHORT = 1 / 4  # a protocol is short if it is over within this share of a run


def busy_period(control: Trace, until: float) -> tuple[float, float] | None:
    """Returns when a short protocol sends its first message and receives its last, in ms. None for other protocols."""
    records = records_of(control)
    sent = [sent_us / 1000 for sent_us in records.select_messages("sent_us")]
    last = max((due_us / 1000 for due_us in records.select_messages("due_us")), default=until)
    return (min(sent), last) if last < SHORT * until else None


def comes_too_late(case: Case, end: float, until: float) -> bool:
    """Whether at most half of a run's faults come before the protocol's end. Those at `until` are repairs."""
    times = [action["at"] for action in case.schedule if action["at"] < until]
    return 2 * sum(time <= end for time in times) <= len(times)


def early_faults(period: tuple[float, float], nemesis: Nemesis) -> None:
    """Injects a few faults while a short protocol is still running."""
    random, pace, (start, end) = nemesis.random, nemesis.pace, period
    lengths = [2 * pace.delay, end - start, *pace.timers]
    for kind in nemesis.allowed("loss", "duplicate", "slow"):
        if nemesis.chance(0.5):
            nemesis.link_fault(kind, "*", "*", end + random.choice(lengths), early=True)
    # The links above often stretch the protocol, so some runs spread their faults further.
    end += random.choice([0, 0, random.choice(lengths)])
    kinds = nemesis.allowed(*FAULTS)
    for time in sorted(random.uniform(start, end) for _ in range(random.choice([1, 2, 4, 8]) if kinds else 0)):
        nemesis.wait(time - nemesis.now)
        nemesis.fault(
            random.choice(kinds), random.choice(nemesis.servers), random.uniform(0, 2 * random.choice(lengths))
        )


def with_fewer_crashes(system: System, case: Case, trace: Trace) -> Case | None:
    """Returns the case with only as many lasting crashes as the system tolerates, or None if it has no more."""
    down = Calm(trace).faulty
    lasting: dict[str, list[int]] = {}  # for each server, in the order of their crashes, the places of these
    for place, action in enumerate(case.schedule):
        if action["do"] == "restart":
            lasting.pop(action["node"], None)
        elif action["do"] == "crash" and action["node"] in down:
            lasting.setdefault(action["node"], []).append(place)
    excess = {place for places in list(lasting.values())[system.tolerates :] for place in places}
    schedule = [action for place, action in enumerate(case.schedule) if place not in excess]
    return case._replace(schedule=schedule) if excess else None
