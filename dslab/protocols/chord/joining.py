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
    """Returns a Chord ring of five servers that repair their successors and predecessors, but never their fingers.

    The ring has 64 positions. Three more servers, n2, n3 and n4, can join between n1 (at position 6) and n5 (at 36).
    """
    return protocol.cluster(8, server=KeepsOldFingers, positions=steps.POSITIONS[8], bits=steps.BITS, list_length=2,
                            absent=steps.ABSENT[8], latency=10)


def three_join(lookup_at: float) -> list[dict[str, Any]]:
    """Returns a schedule in which n2, n3 and n4 join the ring at 300 ms, and a client starts one lookup.

    At time `lookup_at` (in ms), the client asks n7 to find the owner of position 25.
    """
    joins = [at(300, "join", node=node, to="n6") for node in steps.ABSENT[8]]
    return sorted([*joins, at(lookup_at, "request", command="#25", to="n7")], key=lambda action: action["at"])


def cut_in_two(ms: float) -> list[dict[str, Any]]:
    """Returns a schedule that separates n1 and n2 from n4 and n5 for `ms` ms, starting at 300 ms.

    It is meant for a ring of only these four servers.
    """
    return [at(300, "partition", groups=[["n1", "n2"], ["n4", "n5"]]), at(300 + ms, "heal")]
