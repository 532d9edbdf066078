"""The nemesis for programs. It aims the workload's own requests, and spares the services and the clients' links."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace
from itertools import permutations
from random import Random
from typing import Any

from dslab.check.random_search.nemesis import Nemesis
from dslab.check.random_search.styles import MOST_STEPS, Watcher, cued_phases, restart_quickly
from dslab.sim import System
from dslab.sim.records import Records
from dslab.sim.topology import covers

from ..bodies import SERVICES
from ..workloads.commands import request
from ..workloads.generators import Keys, Mix, commands
from .timers import trigger_of


def without_services(system: System) -> System:
    """Returns the part of a system that faults may hit."""
    return system.without(*(name for name in system.servers if name in SERVICES))


class Requests:
    """The requests that a nemesis adds to one run, and the reads that show what became of them."""

    def __init__(self, mix: Mix, random: Random) -> None:
        # A key that is soon left alone keeps the evidence of a lost write.
        writes = random.choice([1, min(3, mix.max_writes_per_key), mix.max_writes_per_key])
        self.mix = replace(mix, max_writes_per_key=writes, cas=mix.cas and random.random() < 0.25)
        # The judges of transactions need values that the clients do not write by themselves too.
        self.keys = Keys(self.mix, values_above=1_000 if mix.max_writes_per_key <= 1_000 else 1_000_000)
        self._commands = commands(self.mix, self.keys, random, read_share=0.1 if writes == 1 else 0.5)

    def __call__(self, random: Random, number: int) -> str:
        return next(self._commands)

    def last_reads(self) -> list[str]:
        """Returns the commands that read every key, if the workload has keys."""
        return _reads_of(self.mix.workload, self.keys.writes) or [next(self._commands)]


def reads_after(workload: str, sent: Iterable[object]) -> list[str]:
    """Returns the commands that read every key that these commands name, if the workload has keys."""
    bodies = [request(workload, command)[0] for command in sent]
    keys = [body["key"] for body in bodies if "key" in body]
    keys += [key for body in bodies for _, key, _ in body.get("txn", ())]
    return _reads_of(workload, dict.fromkeys(keys))


def _reads_of(workload: str, keys: Collection[int]) -> list[str]:
    if workload == "lin-kv":
        return [f"read {key}" for key in keys]
    if workload.startswith("txn") and keys:
        return ["txn " + ", ".join(f"r {key}" for key in keys)]
    return []


class ProgramNemesis(Nemesis):
    """Attacks only the programs and the links between them, because a client never repeats a request."""

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.system = without_services(self.system)
        self.servers = self.system.servers
        self._turns = list(self.system.clients)

    def some_client(self) -> str:
        """Takes the idle clients in turn, because one that gets no answer waits for long."""
        client = next(filter(self.is_idle, self._turns), self._turns[0])
        self._turns.remove(client)
        self._turns.append(client)
        return client

    def is_idle(self, client: str) -> bool:
        """Whether a client has no open request."""
        return "retry" not in self.sim.hosts[client].timers

    def trigger_of(self, records: Records, event: int) -> int:
        return trigger_of(records, event)

    def partition(self, group: list[str], split_clients: bool = False) -> None:
        super().partition(group)

    def link_fault(self, kind: str, source: str, target: str, length: float, early: bool = False) -> None:
        source, target = (end if end in self.servers else "*" for end in (source, target))
        for link in permutations(self.servers, 2):
            if covers((source, target), *link):
                super().link_fault(kind, *link, length, early)


def handovers(nemesis: Nemesis) -> None:
    """Lets one bare majority after another choose a leader, which is cut off before or after it gets requests.

    Only the clients' answers show a program's bug, so leaders that disagree must also have something to disagree on.
    """
    if "partition" not in nemesis.kinds:
        cued_phases(nemesis)
        return
    random, pace, watcher = nemesis.random, nemesis.pace, Watcher(nemesis)
    majority, reboots = len(nemesis.servers) // 2 + 1, random.choice([0, 0, 0.8])
    nemesis.partition(random.sample(nemesis.servers, majority))
    for _ in range(MOST_STEPS):
        leader = watcher.wait_for("turn", 3 * max(pace.timers))
        if nemesis.now >= nemesis.until:
            break
        if nemesis.chance(0.4):  # time to spread what it has inherited, and perhaps a new request
            if nemesis.chance(0.4):
                nemesis.request(leader)
            nemesis.wait(6 * pace.delay + min(pace.timers))
        else:
            for _ in range(random.choice([1, 1, 3])):
                nemesis.request(leader)
        others = [server for server in nemesis.servers if server != leader]
        nemesis.partition(random.sample(others, min(majority, len(others))))
        if nemesis.chance(reboots):
            restart_quickly(nemesis, watcher.witness)
