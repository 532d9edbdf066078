"""Variants of consistent hashing, in each of which one rule is replaced by a mistake or by a student's function."""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import System

from ..identifiers import identifier
from . import cases, placement
from . import protocol as consistent_hashing


class Modulo(consistent_hashing.Server):
    """A server that places each key by its hash modulo the number of servers, instead of using a ring."""

    catalogue = "S11"

    def ring(self, members):
        return members

    def points_of(self, ring):
        return []

    def keepers(self, ring, key):
        at = identifier(key, consistent_hashing.BITS)
        return list(dict.fromkeys(placement.modulo(ring, at + i) for i in range(self.copies)))


class OnePoint(consistent_hashing.Server):
    """A server with only one point on the ring, instead of many."""

    catalogue = "S12"
    each = 1


Points = list[tuple[int, str]]


def _renumbered(points: Points, position: int) -> tuple[Points, int]:
    """Returns the points and the position in the same order, but numbered 0, 1, 2 and so on.

    The exercise promises positions up to 255, whereas this cluster's ring is much larger. Only the order decides who
    owns a key.
    """
    taken = sorted({position, *(point for point, _ in points)})
    ranks = {point: rank for rank, point in enumerate(taken)}
    return [(ranks[point], name) for point, name in points], ranks[position]


def placing(answer: Callable[[Points, int], str]) -> System:
    """Returns the six servers of `cases.ONE_MORE`, which call your function to place both replicas of each key.

    Args:
        answer: called as answer(points, position), and must return the name of the server that owns the position. To
            place the second replica, it is called again without the owner's points.
    """

    class Placer(consistent_hashing.Server):
        """A server that asks your function where a key belongs."""

        def keepers(self, ring: Points, key: str) -> list[str]:
            points, position = _renumbered(ring, identifier(key, consistent_hashing.BITS))
            found: list[str] = []
            while points and len(found) < self.copies:
                owner = answer(list(points), position)
                if owner not in [name for _, name in points]:
                    raise TypeError(f"{answer.__name__} must return the name of a server in `points`, not {owner!r}")
                found.append(owner)
                points = [(point, name) for point, name in points if name != owner]
            return found

    system = cases.stage(6, server=Placer, clients=4)
    return system.replace(code=f"consistent_hashing.variants.placing({answer.__name__})")
