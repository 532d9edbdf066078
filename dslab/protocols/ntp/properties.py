"""What an interval is for. The true time is that of the run."""

from __future__ import annotations

from functools import partial

from dslab.sim import Event, Trace, title, violation
from dslab.sim.assumptions import Assumption
from dslab.sim.properties import Violation, World

CLIENT, SERVER = "client", "server"


def _server_is_right(trace: Trace, skews: list[Event]) -> bool:
    return all(skew.node != SERVER or skew.detail == {"offset": 0, "rate": 1} for skew in skews)


def _only_drifts(drift: float, trace: Trace, skews: list[Event]) -> bool:
    ahead, since, rate = 0.0, 0, 1.0
    for skew in trace.events[:skews[-1].id + 1]:
        if skew.kind != "skew" or skew.node != CLIENT:
            continue
        jump = skew.detail["offset"] - ahead - (skew.time_us - since) / 1000 * (rate - 1)
        ahead, since, rate = skew.detail["offset"], skew.time_us, skew.detail["rate"]
        if skew in skews and (abs(jump) > 0.01 or abs(rate - 1) > drift + 1e-9):
            return False
    return True


def good_clocks(drift: float) -> tuple[Assumption, Assumption]:
    """Returns what an interval assumes about the two clocks."""
    return (Assumption("the server's clock shows the true time", ("skew",), _server_is_right),
            Assumption("the client's clock stays within its drift bound and never jumps", ("skew",),
                       partial(_only_drifts, drift)))


def is_new(world: World, node: str, field: str) -> bool:
    """Whether this event has given a node's field a new value other than None."""
    value = getattr(world.nodes[node], field, None)
    before, world.memory[node, field] = world.memory.get((node, field)), repr(value)
    return value is not None and before != repr(value)


@title("Contains the true time")
def holds_true_time(world: World) -> Violation | None:
    """Each new interval contains the true time at which the client computes it."""
    if is_new(world, CLIENT, "display"):
        (earliest, latest), time = world.nodes[CLIENT].display, world.time_us / 1000
        if not earliest <= time <= latest:
            return violation(f"the interval is [{earliest}, {latest}], but the true time is {time:.1f}", nodes=[CLIENT])
    return None
