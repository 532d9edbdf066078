"""The proofs in part 3.4, about a join on the ring and about Chord's lookup, with a run for each assumption."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise
from typing import Any

from dslab.sim import System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from .. import consistent_hashing
from ..consistent_hashing.cases import ABSENT, ONE_MORE
from ..identifiers import way
from . import protocol, steps, variants
from .properties import owner_of, running

_JUST_JOINED = steps.FAR._replace(name="just-joined", schedule=[at(1, "join", node="n10", to="n1"),
                                                                at(200, "request", command="#54", to="n2")])


class NearFingers(protocol.Server):
    """Every finger names the server's successor, however far ahead it should look."""

    def set_finger(self, number: int, name: str) -> None:
        super().set_finger(number, self.successor)


@title("Step 1")
def only_to_the_new_server(world: World) -> Violation | None:
    """When a server joins, no key moves between two old servers."""
    server = world.changed
    if getattr(server, "got", 0) and server.id not in ABSENT[ONE_MORE.nodes]:
        return violation(f"the old server {server.id} receives keys from another old server", nodes=[server.id])
    return None


def _lookups(world: World) -> list[Any]:
    """Those of a client, at the server that has just changed."""
    server = world.changed
    return [one for one in getattr(server, "lookups", {}).values() if one["key"] != server.position]


def _distance(one: Any, other: Any) -> int:
    return int(way(one.position, other.position, one.bits))


def _hops(world: World) -> Iterator[tuple[Any, Any, Any, int]]:
    """For each hop: its two servers, the key's predecessor, and the number i of the finger that step 4 chooses."""
    for lookup in _lookups(world):
        last = min(running(world), key=lambda server: way(server.position, lookup["key"] - 1, server.bits))
        for one, other in pairwise(world.nodes[name] for name in lookup["path"]):
            yield one, other, last, _distance(one, last).bit_length() - 1


@title("Step 4")
def finger_fits(world: World) -> Violation | None:
    """The longest finger that fits reaches as far as it should, and not beyond the key's predecessor."""
    for one, _, last, i in _hops(world):
        finger = world.nodes.get(one.fingers[i][1])     # a restart since the hop has emptied the table
        if finger is not None and not 2 ** i <= _distance(one, finger) <= _distance(one, last):
            return violation(f"one of {one.id}'s fingers should be {2 ** i} to {_distance(one, last)} positions ahead, "
                             f"but it points to {finger.id}, which is {_distance(one, finger)} "
                             "ahead", nodes=[one.id, finger.id])
    return None


@title("Step 5")
def hop_reaches_the_finger(world: World) -> Violation | None:
    """A hop goes at least as far as that finger, and not beyond the key's predecessor."""
    for one, other, last, i in _hops(world):
        finger = world.nodes.get(one.fingers[i][1])
        if finger is not None and not _distance(one, finger) <= _distance(one, other) <= _distance(one, last):
            return violation(f"the hop from {one.id} goes to {other.id}, which is not between its finger {finger.id} "
                             f"and {last.id}", nodes=[one.id, other.id])
    return None


@title("Step 6")
def distance_halves(world: World) -> Violation | None:
    """Each hop leaves less than half of the distance to the key's predecessor."""
    for one, other, last, _ in _hops(world):
        before, after = _distance(one, last), _distance(other, last)
        if 2 * after >= before:
            return violation(f"the hop from {one.id} to {other.id} shortens the distance to {last.id} only from "
                             f"{before} to {after}", nodes=[one.id, other.id])
    return None


@title("Step 8")
def names_the_owner(world: World) -> Violation | None:
    """A lookup returns the owner of its key."""
    for lookup in _lookups(world):
        if lookup["owner"] not in (None, owner := owner_of(lookup["key"], running(world)).id):
            return violation(f"the lookup of {lookup['key']} returns {lookup['owner']}, but the owner is {owner}",
                             nodes=[lookup["owner"], owner])
    return None


def _system(case: Case, **change: Any) -> System:
    if case.name == ONE_MORE.name:
        return consistent_hashing.cases.stage(case.nodes, clients=case.clients, copies=1, **change)
    return steps.routed(case.nodes, absent=("n10",) if case.name == _JUST_JOINED.name else (), **change)


_LOOKUP = {"tab": "Lookup", "tabs": ["Lookup"]}

PROOF = Proof(
    _system,
    {"step 1": only_to_the_new_server, "step 4": finger_fits, "step 5": hop_reaches_the_finger,
     "step 6": distance_halves, "step 8": names_the_owner},
    {"M1": Without(ONE_MORE, {"server": consistent_hashing.variants.Modulo}, lab={"tab": "Churn"}),
     "M2": Without(_JUST_JOINED, {}, kept=steps.FAR, lab=_LOOKUP),
     "M3": Without(steps.FAR, {"server": NearFingers}, lab=_LOOKUP),
     "R4": Without(steps.FAR, {"server": variants.NearestFinger}, lab=_LOOKUP)},
    part="3.4",
    formerly={"A1": "M1", "A2": "M2", "A3": "M3", "A4": "R4"},
)
