"""Runs in which clients read and write all the time while links slow down, fail and heal and servers crash and restart.

All from one seed. Every fault ends, so whoever asks has an answer before the run does.
"""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import Any

from dslab.sim.case import Case, at
from dslab.sim.verbs import VerbName

STORM, CALM = 900, 2_100         # ms of faults, and of none
PAUSE = (1, 16)                  # ms between two actions
RESTARTS = ("ambush", "ambush", "slow", "loss", "cut", "part", "reboot", "crash")
NO_RESTARTS = ("ambush", "ambush", "slow", "loss", "cut", "part")
EVERYTHING = (*RESTARTS, "pause", "twice", "skew", "deaf")


def storm(seed, nodes=3, clients=4, faults=RESTARTS, latency=(10, 10), outside=()):
    """Returns a case with 900 ms of random requests and faults, after which the network and the servers recover.

    Args:
        seed: the integer that determines the random choices.
        nodes, clients: the numbers of servers and clients.
        faults: the kinds of fault to draw from. Repeating a kind makes it more likely. "slow", "loss" and "cut" affect
            links, "part" partitions the network, and "reboot" is a "crash" with an immediate restart. "ambush" delays a
            write halfway while other clients read.
        latency: the range (lowest, highest) of a healthy link's delay, in ms.
        outside: the names of nodes that are neither servers nor clients. They never crash, but if `faults` contains
            "deaf", messages between them and a server may be lost.
    """
    weather = _Storm(Random(f"storm/{seed}"), nodes, clients, outside)
    weather.rage(faults)
    weather.calm_down(latency, duplicates="twice" in faults)
    return Case(f"storm-{seed}", "", weather.schedule, STORM + CALM, nodes=nodes, clients=clients, seed=seed)


class _Storm:
    """A schedule while it is drawn, and the faults in it that have not ended yet."""

    def __init__(self, random: Random, nodes: int, clients: int, outside: Sequence[str]) -> None:
        self.random, self.outside = random, outside
        self.now, self.written = 1, 0
        self.servers = [f"n{i}" for i in range(1, nodes + 1)]
        self.asked = {f"c{i}": 0 for i in range(1, clients + 1)}     # when each client may ask again
        self.writes = random.choice([0.15, 0.3, 0.5])                # how many of the requests
        self.links = {(a, b): random.choice([1, 5, 10, 30]) for a in self.servers for b in self.others(a)}
        self.schedule = [_link(1, *ends, latency=[ms, ms]) for ends, ms in self.links.items()]
        self.cuts: set[tuple[str, str]] = set()
        self.lossy: dict[tuple[str, str], None] = {}                 # dicts, because their order enters the schedule
        self.down: dict[str, None] = {}
        self.skewed: dict[str, None] = {}

    def others(self, node: str) -> list[str]:
        return [server for server in self.servers if server != node]

    def add(self, do: VerbName, after: int = 0, **arguments: Any) -> None:
        self.schedule.append(at(self.now + after, do, **arguments))

    def rage(self, faults: Sequence[str]) -> None:
        """Draws requests and faults until the storm is over."""
        while (now := self.now + self.random.randint(*PAUSE)) < STORM:
            self.now = now
            if self.random.random() < 0.8:
                self.request()
            else:
                self.fault(self.random.choice(faults), *self.random.sample(self.servers, 2))
        self.schedule.sort(key=lambda act: act["at"])

    def request(self) -> None:
        client = self.random.choice(list(self.asked))
        if self.asked[client] <= self.now:
            self.asked[client] = self.now + self.random.randint(10, 60)
            self.written += 1
            key = self.random.choice("xxxxxy")
            command = f"{key}={self.written}" if self.random.random() < self.writes else key
            self.add("request", command=command, to=self.random.choice(self.servers), client=client)

    def fault(self, kind: str, node: str, other: str) -> None:
        choice = self.random.choice
        if kind == "ambush":
            self.ambush(node)
        elif kind == "slow":
            delay = choice([1, 10, 30, 80, 200])
            self.add("link", source=node, target=other, latency=[delay, delay])
        elif kind == "loss":
            part = choice([0, 0.5, 0.9])
            for target in self.others(node):
                self.lose(node, target, part)
        elif kind == "cut":
            self.add("mend" if (node, other) in self.cuts else "cut", source=node, target=other)
            self.cuts ^= {(node, other)}
        elif kind == "part":
            self.part_or_heal(node)
        elif kind == "pause":
            self.add("pause", node=node)
            self.add("resume", after=choice([20, 100, 300]), node=node)
        elif kind == "twice":
            self.add("link", source=node, target=other, duplicate=choice([0.3, 0.9]))
        elif kind == "skew":
            self.skewed[node] = None
            self.add("skew", node=node, rate=choice([0.5, 0.8, 1.25, 2]))
        elif kind == "deaf":                             # who is outside is not heard by a server, or does not hear it
            source, target = self.random.sample([node, choice([*self.asked, *self.outside])], 2)
            self.lose(source, target, choice([0.5, 1]))
        else:
            self.crash_or_restart(node, reboot=kind == "reboot")

    def ambush(self, node: str) -> None:
        """A write gets stuck half-way, and others read."""
        random, others = self.random, self.others(node)
        self.written += 1
        writer, *readers = random.sample(list(self.asked), min(len(self.asked), 4))
        self.asked.update(dict.fromkeys([writer, *readers], self.now + 400))
        self.add("request", command=f"x={self.written}", to=node, client=writer)
        stuck = random.randint(12, 45)
        for target in random.sample(others, random.randint(len(others) - 1, len(others))):
            self.add("link", after=stuck, source=node, target=target, latency=[400, 400])
            self.add("link", after=stuck + random.randint(5, 30), source=node, target=target, latency=[5, 15])
        for reader in readers:
            stuck += random.randint(5, 60)
            self.add("request", after=stuck, command="x", to=random.choice(self.servers), client=reader)

    def lose(self, source: str, target: str, part: float) -> None:
        self.lossy[source, target] = None
        self.add("link", source=source, target=target, loss=part)

    def part_or_heal(self, node: str) -> None:
        if self.random.choice(["heal", "partition"]) == "heal":
            self.cuts.clear()
            self.add("heal")
        else:
            self.add("partition", groups=[[node]])

    def crash_or_restart(self, node: str, reboot: bool) -> None:
        if node in self.down:
            del self.down[node]
            self.add("restart", node=node)
        elif reboot:
            self.add("crash", node=node)
            self.add("restart", after=self.random.choice([0, 1, 10]), node=node)
        else:
            self.down[node] = None
            self.add("crash", node=node)

    def calm_down(self, latency: Sequence[float], duplicates: bool) -> None:
        """Ends every fault; then each client reads once more."""
        end = STORM + 20
        self.schedule += [
            at(end, "heal"),
            *[at(end, "restart", node=node) for node in self.down],
            *[_link(end, *ends, latency=list(latency), loss=0) for ends in self.links],
            *[_link(end, *ends, duplicate=0) for ends in self.links if duplicates],
            *[_link(end, *ends, loss=0) for ends in self.lossy if ends not in self.links],
            *[at(end, "skew", node=node) for node in self.skewed],
            *[at(end + 600 + 50 * i, "request", command="x", client=client) for i, client in enumerate(self.asked)],
        ]


def _link(ms: float, source: str, target: str, **change: Any) -> dict[str, Any]:
    return at(ms, "link", source=source, target=target, **change)
