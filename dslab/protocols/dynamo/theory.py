"""The proof about siblings in part 3.3: its lemmas and theorems as properties, and a run for each assumption.

In these runs, each write adds a new item to a cart. So a write has seen another exactly if it has all its items.
"""

from __future__ import annotations

from itertools import combinations, filterfalse, permutations
from typing import Any

from dslab.sim import System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World

from ..quorum import cases
from . import protocol, variants
from .protocol import descends


class Listing(protocol.Replica):
    """Also lists every write that it has received, which only the proof needs."""

    received: list[list[Any]]
    durable = {**protocol.Replica.durable, "received": []}
    shows = (*protocol.Replica.shows, "received")
    _keeps_rules = True

    def keep(self, key: str, version: dict[str, int], value: list[str]) -> None:
        if [version, value] not in self.received:
            self.received.append([dict(version), value])
        super().keep(key, version, value)


class CountsByServer(Listing, variants.CountsByServer):
    """A vector counts the writes of each server."""

    durable = {**variants.CountsByServer.durable, "received": []}


class ComparesSums(Listing, variants.ComparesSums):
    """Vectors are compared by their sums."""


class KeepsOne(Listing):
    """Of two conflicting writes, only one is kept. The names of their clients decide which."""

    def merged(self, siblings: list[list[Any]], vector: dict[str, int], value: list[str]) -> list[list[Any]]:
        return [max(super().merged(siblings, vector, value), key=lambda one: sorted(one[0]))]


class NeverLate(Listing):
    """A write that arrives is always added, even if a sibling has seen it."""

    def merged(self, siblings: list[list[Any]], vector: dict[str, int], value: list[str]) -> list[list[Any]]:
        return [*filterfalse(lambda one: self.newer(vector, one[0]), siblings), [vector, value]]


def _carts(writes: list[list[Any]]) -> str:
    return " and ".join(sorted(f"[{', '.join(cart)}]" for _, cart in writes)) or "nothing"


def _held(server: Any) -> list[list[Any]]:
    return list(getattr(server, "siblings", {}).get("cart", []))


def _running(world: World) -> list[Any]:
    """The replicas, if one of them has just changed."""
    return [server for server in world.servers if server.status == "up"] if hasattr(world.changed, "received") else []


@title("Lemma 3.3.1")
def vectors_tell(world: World) -> Violation | None:
    """If one write's vector covers another's, the first write has seen the second."""
    writes = {" ".join(cart): vector for server in _running(world) for vector, cart in server.received}
    for one, other in permutations(writes, 2):
        if descends(writes[one], writes[other]) and not set(one.split()) >= set(other.split()):
            return violation(f'the vector {dict(writes[one])} of "{one}" covers {dict(writes[other])}, but the write '
                             f'of "{one}" has not seen "{other}"', nodes=[world.changed.id])
    return None


@title("Lemma 3.3.2")
def holds_the_maximal(world: World) -> Violation | None:
    """A replica holds exactly those received writes that no other received write covers."""
    for server in _running(world):
        maximal = [one for one in server.received
                   if not any(other != one and descends(other[0], one[0]) for other in server.received)]
        if _carts(_held(server)) != _carts(maximal):
            return violation(f"{server.id} holds {_carts(_held(server))}, but should hold {_carts(maximal)}",
                             nodes=[server.id])
    return None


@title("Theorem 3.3.1")
def nothing_lost(world: World) -> Violation | None:
    """For each write that a replica has received, it holds that write or one that has seen it."""
    for server in _running(world):
        for _, cart in server.received:
            if not any(set(held) >= set(cart) for _, held in _held(server)):
                return violation(f'{server.id} has dropped "{" ".join(cart)}", and holds no write that has seen it',
                                 nodes=[server.id])
    return None


@title("Theorem 3.3.2")
def same_writes_same_state(world: World) -> Violation | None:
    """Two replicas that have received the same writes hold the same siblings."""
    for one, other in combinations(_running(world), 2):
        if _carts(one.received) == _carts(other.received) and _carts(_held(one)) != _carts(_held(other)):
            return violation(f"{one.id} and {other.id} have received the same writes, but hold different siblings",
                             nodes=[one.id, other.id])
    return None


@title("Corollary 3.3.1")
def replicas_converge(world: World) -> bool:
    """All replicas hold the same non-empty set of writes."""
    return bool(_held(world.servers[0])) and len({_carts(_held(server)) for server in world.servers}) == 1


def _system(case: Case, server: type[Listing] = Listing, **quorums: int) -> System:
    return protocol.cluster(3, clients=3, server=server, **quorums)


def _apart(*requests: tuple[int, str, str]) -> Case:
    """c1 adds milk at n1 while n3 is cut off. Then the network works again, and c1 makes these requests."""
    return Case("apart", "", [at(5, "partition", groups=[["n3"]]), at(10, "request", command="cart+milk", to="n1"),
                              at(200, "heal"), *(at(ms, "request", command=command, to=to)
                                                 for ms, command, to in requests)], 600, clients=3)


PROOF = Proof(
    _system,
    {"Lemma 1": vectors_tell, "Lemma 2": holds_the_maximal, "Theorem 1": nothing_lost,
     "Theorem 2": same_writes_same_state, "the corollary": replicas_converge},
    {"R2": Without(cases.SAME_DOOR, {"server": CountsByServer}),
     "M3": Without(_apart((300, "cart+bread", "n3")), {"R": 1}),
     "R3": Without(cases.TWO_CARTS, {"server": ComparesSums}),
     "R4": Without(cases.COMES_LATE, {"server": NeverLate}),
     "R5": Without(cases.TWO_CARTS, {"server": KeepsOne}),
     "M4": Without(_apart(), {}, kept=_apart((300, "cart", "n3")))},
    eventually=("the corollary",),
    part="3.3",
    formerly={"A1": "R2", "A2": "M3", "A3": "R3", "A4": "R4", "A5": "R5", "A6": "M4"},
)
