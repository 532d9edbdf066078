"""The proofs about a sample and the interval in part 1.7: their steps as properties, and a run for each assumption."""

from __future__ import annotations

import math

from dslab.sim import Node, System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World
from dslab.sim.schedule import Action

from . import protocol
from .cases import latencies, speeds
from .properties import CLIENT, SERVER, holds_true_time, is_new
from .protocol import Query, Reply

SLACK = 0.01     # ms, for the rounding of floats


class Bounding(protocol.IntervalClient):
    """Each end of the interval is a straight line over the client's clock, so one number for each is enough."""

    shows = ("drift", "clock", "sample", "display")

    def on_start(self) -> None:
        super().on_start()
        self.slopes = 1 / (1 + self.drift), 1 / (1 - self.drift)
        self.heights = -math.inf, math.inf
        self.sample: list[float] | None = None
        self.on_poll_timeout()

    def read(self) -> float:
        """Reads the clock, and lets the lines of the proof see the reading."""
        self.clock = round(self.now, 3)
        return self.clock

    def on_poll_timeout(self) -> None:
        self.send(SERVER, Query(self.read()))  # R1
        self.set_timer("poll", after=500)

    def on_reply(self, sender: str, m: Reply) -> None:
        self.sample = [m.t1, m.t2, m.t3, self.read()]  # R4
        self.heights = (max(self.heights[0], m.t3 - self.slopes[0] * self.clock),
                        min(self.heights[1], m.t2 - self.slopes[1] * m.t1))

    def interval(self) -> list[float]:
        return [height + slope * self.read() for height, slope in zip(self.heights, self.slopes, strict=True)]  # R5


class NewestQuery(Bounding):
    """A reply answers the query that was sent last."""

    def on_poll_timeout(self) -> None:
        super().on_poll_timeout()
        self.newest = self.clock

    def on_reply(self, sender: str, m: Reply) -> None:
        super().on_reply(sender, Reply(self.newest, m.t2, m.t3))


class NeverWidens(Bounding):
    """Once the clock offset is known, it stays the same."""

    _breaks_rules = ("ntp R5",)

    def on_start(self) -> None:
        super().on_start()
        self.slopes = 1, 1


def _true_times(world: World) -> list[float] | None:
    """If this event has made a sample: when its four readings were taken."""
    taken = world.memory.setdefault("taken", {})
    for node in (CLIENT, SERVER):
        if is_new(world, node, "clock"):
            taken[node, world.nodes[node].clock] = world.time_us / 1000
    if not is_new(world, CLIENT, "sample"):
        return None
    readings = zip((CLIENT, SERVER, SERVER, CLIENT), world.nodes[CLIENT].sample, strict=True)
    return [taken[reading] for reading in readings]


@title("Step 1")
def in_order(world: World) -> Violation | None:
    """The readings of a sample are taken in the order t1, t2, t3, t4."""
    if (times := _true_times(world)) and times != sorted(times):
        return violation("t1 to t4 were read at the true times " + ", ".join(f"{time:.0f}" for time in times),
                         nodes=[CLIENT])
    return None


@title("Step 2")
def server_is_right(world: World) -> Violation | None:
    """Each reading of the server's clock is the true time."""
    if is_new(world, SERVER, "clock") and abs(world.nodes[SERVER].clock - world.time_us / 1000) > SLACK:
        return violation(f"the server's clock reads {world.nodes[SERVER].clock:.0f} when the true time is "
                         f"{world.time_us / 1000:.0f}", nodes=[SERVER])
    return None


@title("Step 3")
def within_drift(world: World) -> Violation | None:
    """Between two readings, the client's clock advances by the true duration, give or take the drift bound."""
    if not is_new(world, CLIENT, "clock"):
        return None
    client, time = world.nodes[CLIENT], world.time_us / 1000
    clock_before, time_before = world.memory.get("before", (client.clock, time))
    world.memory["before"] = client.clock, time
    moved, passed = client.clock - clock_before, time - time_before
    if abs(moved - passed) > client.drift * passed + SLACK:
        return violation(f"the client's clock moves by {moved:.0f} ms in {passed:.0f} ms of true time", nodes=[CLIENT])
    return None


@title("Half the round trip")
def half_round_trip(world: World) -> Violation | None:
    """If the drift bound is 0, the estimate is off by at most half the round-trip delay."""
    if not is_new(world, CLIENT, "sample") or world.nodes[CLIENT].drift:
        return None
    t1, t2, t3, t4 = world.nodes[CLIENT].sample
    error, delay = abs((t2 - t1 + t3 - t4) / 2 - (world.time_us / 1000 - t4)), t4 - t1 - (t3 - t2)
    if error > delay / 2 + SLACK:
        return violation(f"the estimate is off by {error:.0f} ms, although the round-trip delay is {delay:.0f} ms",
                         nodes=[CLIENT])
    return None


def _system(case: Case, client: type[Node] = Bounding) -> System:
    """Only Theorem 1.7.2 allows drift."""
    return protocol.bounding(client, drift=0.1 if case.name == "drifting" else 0, clock_at_start=7_000)


def _case(*schedule: Action, name: str = "exact") -> Case:
    return Case(name, "", list(schedule), 2_000, 2, 0)


def _slow(rate: float) -> Case:
    return _case(*speeds((0, rate)), at(300, "crash", node=SERVER), name="drifting")


PROOF = Proof(
    _system,
    {"step 1": in_order, "step 2": server_is_right, "step 3": within_drift, "Theorem 1": half_round_trip,
     "Theorem 2": holds_true_time},
    {"R4": Without(_case(*latencies(0, 50, 600)), {"client": NewestQuery}),
     "M2": Without(_case(at(300, "skew", node=SERVER, offset=-400)), {}, kept=_case()),
     "M3": Without(_case(at(550, "skew", node=CLIENT, offset=-400)), {}, kept=_case()),
     "M4": Without(_slow(0.7), {}, kept=_slow(0.9)),
     "R5": Without(_slow(0.9), {"client": NeverWidens})},
    part="1.7",
    formerly={"A1": "R4", "A2": "M2", "A3": "M3", "A4": "M4", "A5": "R5"},
)
