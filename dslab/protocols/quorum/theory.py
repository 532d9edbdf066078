"""The proof in part 3.2 that quorum reads are not stale: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from itertools import product
from typing import Any

from dslab.sim import System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World
from dslab.sim.schedule import Action

from . import abd, cases, handoff, properties, protocol, variants


class StoresWhatComes(protocol.Replica):
    """A replica stores every write that arrives, even if it holds a higher version."""

    keep = variants.StoresWhatComes.keep


class Volatile(protocol.Replica):
    """A replica holds its value only in memory."""

    durable = variants.Volatile.durable

    def on_start(self) -> None:
        self.versions = {}
        super().on_start()


class TakesTheFirst(protocol.Replica):
    """A read waits for R answers, but returns the one that came first."""

    def newest(self, answers: dict[str, list[Any]]) -> list[Any] | None:
        return next(iter(answers.values())) if super().newest(answers) else None


class WallClock(protocol.Replica):
    """A version is the wall-clock time of the write's coordinator."""

    new_version = variants.WallClock.new_version


class Abd(abd.Server):
    """A server that shows its algorithm, since step 9 is only about ABD."""

    algorithm, shows = "ABD", (*abd.Server.shows, "algorithm")


class NoWriteBack(Abd, variants.NeverRepairs):
    """A read replies as soon as it has its result."""


@title("Step 1")
def never_falls(world: World) -> Violation | None:
    """The version that a replica holds never decreases."""
    server = world.changed
    if not hasattr(server, "versions") or server.status != "up":
        return None
    before, world.memory[server.id] = world.memory.get(server.id, {}), server.versions
    for key, (version, _) in before.items():
        if (now := list(server.versions.get(key, [[0, ""]])[0])) < list(version):
            return violation(f"the version at {server.id} decreases from {list(version)} to {now}", nodes=[server.id])
    return None


@title("Step 2")
def on_enough_replicas(world: World) -> Violation | None:
    """Once a write is finished, at least W of the N replicas hold its version or a higher one."""
    return properties.what_is_acknowledged_is_stored(world)


@title("Step 3")
def quorums_meet(world: World) -> Violation | None:
    """The quorum of a read shares a replica with the quorum of a finished write."""
    writes = [one for server in world.servers for one in getattr(server, "writes", {}).values()]
    for read, write in product(getattr(world.changed, "reads", {}).values(), writes):
        answered, stored = list(read["answers"])[:read["need"]], write["acks"][:write["need"]]
        complete = write["state"] == "done" and len(answered) == read["need"]
        if complete and read["key"] == write["key"] and not set(answered) & set(stored):
            return violation(f"the read quorum ({', '.join(answered)}) and the write quorum ({', '.join(stored)}) "
                             "share no replica", nodes=[*answered, *stored])
    return None


@title("Step 4")
def one_answer_is_new(world: World) -> Violation | None:
    """Any R answers to a read include the version of each write that finished before it, or a higher one."""
    memory = world.memory
    for what, client, number, _ in world.recorded:
        if what == "invoke":
            memory[f"{client}/{number}"] = memory.get("finished", {})
        elif (told := world.nodes[client].told)[2] == "write":
            finished = memory.get("finished", {})
            memory["finished"] = {**finished, told[1]: max(list(told[3]), finished.get(told[1], []))}
    for name, read in getattr(world.changed, "reads", {}).items():
        wanted, answers = memory[name].get(read["key"], []), read["answers"]
        if len(answers) >= read["need"] and all(list(version) < wanted for version, _ in answers.values()):
            return violation(f"no answer from the read quorum ({', '.join(answers)}) has version {wanted} or higher",
                             nodes=answers)
    return None


@title("Step 5")
def read_is_new(world: World) -> Violation | None:
    """A read returns at least the version of each write that finished before it began."""
    return properties.reads_are_fresh(world)


@title("Step 6")
def write_is_newer(world: World) -> Violation | None:
    """A write gets a higher version than each write that finished before it began."""
    return properties.writes_are_newer(world)


@title("Step 9")
def read_is_stored(world: World) -> Violation | None:
    """In ABD, once a read is finished, at least W replicas hold its version or a higher one."""
    return properties.stored_when_done(world, "reads", "returned") if hasattr(world.changed, "algorithm") else None


def _system(case: Case, **change: Any) -> System:
    """Disks take no time, so the version that a replica shows is the one on its disk."""
    server = Abd if case.name == "write-back" else protocol.Replica
    return protocol.cluster(case.nodes, clients=case.clients, **{"disk": 0, "server": server, **change})


def _case(read: int, read_at: str, *faults: Action) -> Case:
    """c1 writes x=3 and then x=5 at n1, and the second write does not reach n3 in time. Then c2 reads."""
    schedule = [at(5, "request", command="x=3", to="n1"), at(150, "link", source="n1", target="n3", latency=600),
                at(200, "request", command="x=5", to="n1"), at(read, "request", client="c2", command="x", to=read_at)]
    return Case("missed-write", "", sorted([*schedule, *faults], key=lambda action: action["at"]), 600, clients=2)


PROOF = Proof(
    _system,
    {"step 1": never_falls, "step 2": on_enough_replicas, "step 3": quorums_meet, "step 4": one_answer_is_new,
     "step 5": read_is_new, "step 6": write_is_newer, "step 9": read_is_stored},
    {"M1": Without(_case(300, "n3"), {"R": 1}),
     "R9": Without(cases.HOMES_CUT_OFF, {"server": handoff.Sloppy}),
     "R8": Without(_case(350, "n3", at(30, "delay_next", source="n1", target="n2", latency=280)),
                   {"server": StoresWhatComes}),
     "M2": Without(_case(350, "n3", at(280, "crash", node="n2"), at(300, "restart", node="n2")), {"server": Volatile}),
     "R6": Without(_case(300, "n3"), {"server": TakesTheFirst}),
     "R5": Without(cases.SLOW_CLOCK, {"server": WallClock}),
     "R13": Without(cases.HALF_WRITTEN._replace(name="write-back"), {"server": NoWriteBack})},
    part="3.2",
    formerly={"A1": "M1", "A2": "R9", "A3": "R8", "A4": "M2", "A5": "R6", "A6": "R5"},
)
