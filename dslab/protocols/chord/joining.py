"""A ring that three servers join while nobody updates the fingers, and a ring that a network partition cuts in two."""

from __future__ import annotations

from typing import Any

from dslab.sim import System
from dslab.sim.case import at

from . import protocol, steps


class KeepsOldFingers(protocol.Server):
    """Repairs its successors and its predecessor, but never updates a finger."""

    def on_fix_fingers_timeout(self) -> None:
        """Leaves the fingers as they are."""


def with_old_fingers() -> System:
    """Returns a ring of five servers on 64 positions, which n2, n3 and n4 can join between n1 (at 6) and n5 (at 36)."""
    return protocol.cluster(8, server=KeepsOldFingers, positions=steps.POSITIONS[8], bits=steps.BITS, list_length=2,
                            absent=steps.ABSENT[8], latency=10)


def three_join(lookup_at: float) -> list[dict[str, Any]]:
    """Returns a schedule in which n2, n3 and n4 join at 300 ms, and a client looks up 25 at n7 at `lookup_at` ms."""
    joins = [at(300, "join", node=node, to="n6") for node in steps.ABSENT[8]]
    return sorted([*joins, at(lookup_at, "request", command="#25", to="n7")], key=lambda action: action["at"])


def cut_in_two(ms: float) -> list[dict[str, Any]]:
    """Returns a schedule that separates n1 and n2 from n4 and n5 for `ms` ms, starting at 300 ms.

    It is meant for a ring of only these four servers.
    """
    return [at(300, "partition", groups=[["n1", "n2"], ["n4", "n5"]]), at(300 + ms, "heal")]
