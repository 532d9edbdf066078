"""The proof of the CAP theorem in part 4.3: its steps as properties, and a run for each assumption.

No store meets all that CAP demands. So its lemma says what follows from the other demands: a read gets no answer.
Raft keeps every assumption, and each other store gives up one.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from dslab.protocols.quorum import protocol as quorum
from dslab.protocols.raft import protocol as raft
from dslab.sim import System, title, violation
from dslab.sim.case import Case
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from .cases import cut_off, request

COMMANDS = Commands(*WRITE_AND_READ)  # its stores are registers, not shops
WRITE, READ = "x=1", "x"
CONNECTED = Case("connected", "", [request(500, "c1", WRITE), request(800, "c3", READ)], 1_600, 3, 3)
PARTITIONED = CONNECTED._replace(name="partitioned", schedule=[cut_off(0, "n3"), *CONNECTED.schedule])


class OnlyAtN3(quorum.Replica):
    """n3 has the only replica, and the other servers pass their requests on to it."""

    N, R, W = 1, 1, 1
    tries = None

    def home(self, key: str) -> list[str]:
        return ["n3"]


def majority() -> System:
    """Raft, with reads and writes in its log."""
    return raft.cluster(3, clients=3)


def one_replica() -> System:
    """A store that is linearizable because a single server runs all operations."""
    return quorum.cluster(3, clients=3, server=OnlyAtN3)


def local() -> System:
    """Replicas that reply without waiting for each other."""
    return quorum.cluster(3, clients=3, R=1, W=1)


def _answered(world: World, command: str) -> dict[str, Any] | None:
    return next((one for one in world.history if one["command"] == command and one["completed_us"] is not None), None)


@title("Step 1")
def write_comes_first(world: World) -> Violation | None:
    """When the read begins, the write has been answered."""
    if any(one["command"] == READ for one in world.history) and not _answered(world, WRITE):
        return violation("the read begins before the write has been answered", nodes=["c1"])
    return None


@title("Step 2")
def learns_nothing(world: World) -> Violation | None:
    """Nothing about the write reaches n3."""
    n3 = world.nodes["n3"]
    if getattr(n3, "versions", None) or any(entry.command == WRITE for entry in getattr(n3, "log", ())):
        return violation(f"`{WRITE}` has reached n3, so n3 can tell the two runs apart", nodes=["n3"])
    return None


@title("Step 4")
def not_the_new_value(world: World) -> Violation | None:
    """If the read is answered, it finds the register empty."""
    if (read := _answered(world, READ)) and read["result"] is not None:
        return violation(f"the read returns {read['result']}", nodes=["c3"])
    return None


@title("Step 5")
def not_stale(world: World) -> Violation | None:
    """If the read is answered, it returns 1."""
    if (read := _answered(world, READ)) and read["result"] is None:
        return violation("the read finds the register empty", nodes=["c3"])
    return None


@title("No answer")
def no_answer(world: World) -> Violation | None:
    """The read is never answered."""
    return violation("c3 gets an answer to its read", nodes=["c3"]) if _answered(world, READ) else None


def _system(case: Case, store: Callable[[], System] = majority) -> System:
    return store()


PROOF = Proof(
    _system,
    {"step 1": write_comes_first, "step 2": learns_nothing, "step 4": not_the_new_value, "step 5": not_stale,
     "the lemma": no_answer},
    {"A1": Without(CONNECTED, {}, kept=PARTITIONED),
     "A2": Without(PARTITIONED, {"store": one_replica}),
     "A3": Without(PARTITIONED, {"store": local})},
    part="4.3",
)
