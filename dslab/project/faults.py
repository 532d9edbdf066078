"""The faults that a service must survive: a few published runs, and hidden ones from a seed, of the same kinds."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from random import Random
from typing import Any, NamedTuple

from dslab.sim import Simulation
from dslab.sim.case import at

Action = dict[str, Any]
SERVERS = ("n1", "n2", "n3")
CUSTOMERS, VIEWERS = ("c1", "c2", "c3"), ("c4", "c5", "c6")  # one of each lives with each server; viewers only read
CLIENTS = (*CUSTOMERS, *VIEWERS)
LATENCY, DISK = (5, 15), (1, 3)  # ms one way; ms for a write
LAST_REQUEST, LAST_READ, THE_END = 500, 2_000, 3_500  # ms after the last fault
# Before the last reads of a safety run, which then have half as long again. The later ones are for slow services.
PATIENCE_MS = (800, 3_000, 20_000, 80_000)
STALE_MS, SILENT_MS = PATIENCE_MS[-2:]  # with less patience, a stale last read or an unanswered one is excused
OVERTIME_MS = 20_000  # after the last fault of a measured run, by which a waiting customer must have its answer
WORDS = {
    "crash": "{} is down", "partition": "{} and its two clients are cut off", "pause": "{} is paused",
    "mute": "{}'s messages to the other servers are lost", "power": "all servers are down",
    "links": "messages to and from {} are lost, delayed or duplicated",
    "cluster": "the cluster replaces its crashed leader",
}


def living_with(server: str) -> tuple[str, str]:
    """A server's customer and viewer."""
    return CUSTOMERS[SERVERS.index(server)], VIEWERS[SERVERS.index(server)]


class Fault(NamedTuple):
    """One of WORDS, from one time in ms to another."""

    kind: str
    server: str
    start: int
    end: int

    def __str__(self) -> str:
        return f"from {self.start} to {self.end} ms, {WORDS[self.kind].format(self.server)}"

    def actions(self, nodes: Sequence[str]) -> Iterator[Action]:
        """What the simulator does, in a system of these nodes."""
        kind, server, start, end = self
        if kind in ("crash", "power", "pause"):
            for node in SERVERS if kind == "power" else [server]:
                yield at(start, "pause" if kind == "pause" else "crash", node=node)
                yield at(end, "resume" if kind == "pause" else "restart", node=node)
        elif kind == "partition":
            side = [server, *living_with(server)]
            yield at(start, "partition", groups=[side, [node for node in nodes if node not in side]])
        elif kind == "mute":
            yield from (at(start, "cut", source=server, target=other) for other in SERVERS if other != server)
        elif kind == "links":
            others = [node for node in nodes if node != server]
            for source, target in (pair for node in others for pair in ((server, node), (node, server))):
                yield at(start, "link", source=source, target=target, latency=[5, 60], loss=0.15, duplicate=0.15)
                yield at(end, "link", source=source, target=target, latency=list(LATENCY), loss=0, duplicate=0)
        if kind in ("partition", "mute"):
            yield at(end, "heal")


class Scenario(NamedTuple):
    """One run.

    Attributes:
        faults: one after the other.
        more: other actions, such as changes of clocks.
        rush: for measuring speed, clients do not wait between requests; the run counts as calm after so many ms.
        patience: only a safety run has it; its last reads begin so many ms after the last fault.
        haste: during the faults, clients think and retry so many times as fast.
        steer: adds faults while the simulation runs. The finished run's scenario has them in `more` instead.
        beat: during the faults, the customers ask for one key every so many ms.
    """

    name: str
    seed: int
    faults: Sequence[Fault] = ()
    more: Sequence[Action] = ()
    rush: int = 0
    patience: int = 0
    haste: int = 1
    steer: Callable[[Simulation], None] | None = None
    beat: int = 0

    @property
    def calm(self) -> int:
        """When the last fault is over, in ms."""
        ends = [*(fault.end for fault in self.faults), *(action["at"] for action in self.more)]
        return math.ceil(max([self.rush, *ends]))

    @property
    def last_read(self) -> int:
        """When the viewers begin their last reads, in ms."""
        return self.calm + (self.patience or LAST_READ)

    @property
    def end(self) -> int:
        """When the run ends, in ms."""
        return self.last_read + self.patience // 2 if self.patience else self.calm + THE_END

    def schedule(self, nodes: Sequence[str]) -> list[Action]:
        """All actions, in the order of their times."""
        actions = [*self.more, *(action for fault in self.faults for action in fault.actions(nodes))]
        return sorted(actions, key=lambda action: action["at"])


RUSH, LONG_RUSH = Scenario("rush", 1, rush=500), Scenario("rush", 1, rush=4_000)  # the second for real time
PUBLISHED = (
    Scenario("kill", 1, [Fault("crash", "n1", 1_000, 2_500)]),
    Scenario("partition", 2, [Fault("partition", "n3", 1_000, 2_500)]),
    Scenario("power", 3, [Fault("power", "", 1_000, 1_300)]),
)


def hidden(seed: str) -> list[Scenario]:
    """Eight runs of three faults. Whatever the seed, each kind of fault hits each server equally often."""
    random = Random(f"project/{seed}")
    deck = [(kind, server) for server in SERVERS
            for kind in ("crash", "crash", "partition", "partition", "pause", "mute", "links", "power")]
    random.shuffle(deck)
    scenarios = []
    for number in range(len(deck) // 3):
        faults, time = [], random.randint(600, 900)
        for kind, server in deck[3 * number : 3 * number + 3]:
            faults.append(Fault(kind, server, time, time + (300 if kind == "power" else random.randint(1_200, 1_600))))
            time = faults[-1].end + random.randint(100, 700) + 700 * (kind == "power")
        steps = [at(random.randint(0, faults[-1].end), "skew", node=server, offset=random.randint(-2_000, 2_000),
                    rate=random.choice([0.9, 1, 1.1])) for server in SERVERS]
        scenarios.append(Scenario(f"hidden {number + 1}", random.randrange(10**9), faults, steps * (number % 2)))
    return scenarios


def on_a_cluster(seed: str) -> list[Scenario]:
    """Five times the same faults, for a service on ZooKeeper or Kafka; the last one hits the cluster itself."""
    random = Random(f"project/{seed}")
    kinds = random.sample(["crash", "partition", random.choice(["pause", "links"])], 3)
    faults = [Fault(kind, server, 1_500 + 2_500 * number, 3_500 + 2_500 * number)
              for number, (kind, server) in enumerate(zip(kinds, random.sample(SERVERS, 3)))]
    faults += [Fault("power", "", 9_000, 9_300), Fault("cluster", "", 10_500, 20_000)]
    own = random.randrange(10**9)
    return [Scenario(f"run {number}", own, faults) for number in range(1, 6)]
