"""The proof about Spanner in part 3.6: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

from dslab.sim import Node, System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World
from dslab.sim.schedule import Action

from .clients import Read
from .properties import complete_snapshots, ended, externally_consistent
from .protocol import Server, database
from .questions import HASTY_PARTY, party
from .variants import NoWait


class OwnClock(Server):
    """The middle of the interval is the best guess of the time."""

    def choose_timestamp(self, prepared: list[float]) -> float:
        return max(self.true_time().latest - self.epsilon, self.highest + 1, *prepared)


class Forgetful(Server):
    """The log need not survive a crash."""

    def on_start(self) -> None:
        self.slots = {}
        super().on_start()


class NoLocks(Server):
    """Timestamps order the writes of a key, so locks are not needed."""

    def can_lock(self, writes: dict[str, str]) -> bool:
        return True


class IgnoresVotes(Server):
    """The coordinator can choose the timestamp from what its own group knows."""

    def choose_timestamp(self, prepared: list[float]) -> float:
        return super().choose_timestamp([])


class ReadsAtOnce(Server):
    """A read takes no locks, so it never has to wait for a transaction."""

    def is_safe(self, m: Read) -> bool:
        return m.timestamp <= self.highest


def _shard(world: World) -> Any:
    """The running server that this event has changed, if there is one."""
    return world.changed if hasattr(world.changed, "ledger") and world.changed.status == "up" else None


@title("Step 1")
def not_before_its_beginning(world: World) -> Violation | None:
    """A transaction's timestamp is at least the true time at which it began."""
    for one in ended(world):
        if (timestamp := one["result"]["timestamp"]) < one["invoked_us"] / 1000:
            return violation(f'"{one["command"]}" began at {one["invoked_us"] / 1000:g} ms, but has the timestamp '
                             f"{timestamp:g}", nodes=[one["client"]])
    return None


@title("Step 2")
def past_at_its_end(world: World) -> Violation | None:
    """When a write ends, the true time is above its timestamp."""
    for one in ended(world):
        if "wrote" in one["result"] and (timestamp := one["result"]["timestamp"]) >= one["completed_us"] / 1000:
            return violation(f'"{one["command"]}" has ended, but its timestamp {timestamp:g} has not yet passed',
                             nodes=[one["client"]])
    return None


@title("Step 4")
def never_falls(world: World) -> Violation | None:
    """The highest timestamp that a replica has in its log never decreases."""
    if server := _shard(world):
        before, world.memory[server.id] = world.memory.get(server.id, 0), server.highest
        if server.highest < before:
            return violation(f"h decreases from {before:g} to {server.highest:g} at {server.id}", nodes=[server.id])
    return None


@title("Step 5")
def above_highest(world: World) -> Violation | None:
    """A write's commit timestamp is above every timestamp that each of its groups used before stamping the write."""
    if server := _shard(world):
        before, world.memory[server.id] = world.memory.get(server.id, 0), server.highest
        for name, entry in server.ledger.items():
            if entry["step"] == "locked":
                continue
            had = world.memory.setdefault(("before", name), {})
            had.setdefault(server.id, before)
            for node, h in had.items():
                if entry["timestamp"] <= h and (node == server.id or entry["step"] != "prepared"):
                    return violation(f"a write's timestamp does not exceed h, which was already {h:g} at {node}",
                                     nodes=[node])
    return None


@title("Step 6")
def versions_increase(world: World) -> Violation | None:
    """Each version of a key has a higher timestamp than the one before it."""
    for key, versions in getattr(_shard(world), "versions", {}).items():
        for (earlier, _), (later, _) in pairwise(versions):
            if later <= earlier:
                return violation(f'the key "{key}" gets a version with timestamp {later:g}, although its previous '
                                 f"version has timestamp {earlier:g}",
                                 nodes=[world.changed.id])
    return None


def _system(case: Case, server: type[Node] = Server) -> System:
    return database(server, replicas=case.nodes // 2, clients=case.clients)


def _without(server: type[Node] | None, *schedule: Action, kept: Case | None = None) -> Without:
    return Without(_case(*schedule), {"server": server} if server else {}, kept, {"beside": "has"})


def _case(*schedule: Action) -> Case:
    return Case("spanner", "", list(schedule), 900, nodes=2, clients=2)


def _ahead(node: str, ms: int) -> Action:
    return at(0, "skew", node=node, offset=ms)


_BOTH = at(20, "request", command="album=private photo=party")

PROOF = Proof(
    _system,
    {"step 1": not_before_its_beginning, "step 2": past_at_its_end, "Theorem 1": externally_consistent,
     "step 4": never_falls, "step 5": above_highest, "step 6": versions_increase, "Theorem 2": complete_snapshots},
    {"M1": _without(None, _ahead("eu1", 1_000), *party(), kept=_case(_ahead("eu1", 100), *party())),
     "R6": _without(OwnClock, _ahead("eu1", 80), _ahead("us1", -80), *party()),
     "R7": _without(NoWait, *HASTY_PARTY),
     "M2": _without(Forgetful, *party(), at(300, "crash", node="eu1"), at(320, "restart", node="eu1")),
     "R5": _without(IgnoresVotes, _ahead("c2", 80), at(10, "request", command="photo", client="c2"), _BOTH),
     "R2": _without(NoLocks, _BOTH, at(40, "request", command="photo=dog", client="c2")),
     "R10": _without(ReadsAtOnce, _BOTH, at(100, "request", command="album photo", client="c2"))},
    part="3.6",
    formerly={"A1": "M1", "A2": "R6", "A3": "R7", "A4": "M2", "A5": "R5", "A6": "R2", "A7": "R10"},
)
