"""Paxos with flexible quorums: a proposer may wait for different numbers of acceptors in its two phases.

Source: H. Howard, D. Malkhi, A. Spiegelman, "Flexible Paxos: Quorum Intersection Revisited", 2016.
"""

from __future__ import annotations

from dslab.sim import DslabError, simulate
from dslab.sim.case import at
from dslab.sim.wording import listed

from . import cases
from . import protocol as paxos

ACCEPTORS = ("a1", "a2", "a3", "a4", "a5")


class FlexibleProposer(paxos.Proposer):
    """Waits for `promises_needed` acceptors in phase 1, and for `accepts_needed` in phase 2."""

    promises_needed = 3
    accepts_needed = 3

    @property
    def quorum(self) -> int:
        return self.promises_needed if self.phase == "prepare" else self.accepts_needed


def worst_run(promises: int, accepts: int) -> str:
    """Runs two proposers with the given quorum sizes, and returns a text that says which values are chosen.

    p1 gets its value accepted first. The acceptors that hold this value are then the slowest to answer p2.

    Args:
        promises, accepts: how many of the five acceptors must answer a proposer in phase 1 and in phase 2.

    Raises:
        DslabError: one of the two is not a whole number from 1 to 5.
    """
    for name, size in ("promises", promises), ("accepts", accepts):
        if size not in range(1, len(ACCEPTORS) + 1):
            raise DslabError(f"`{name}` must be a whole number from 1 to {len(ACCEPTORS)}, but it is {size!r}.")
    promises, accepts = int(promises), int(accepts)
    schedule = [
        at(10, "timeout", node="p1", timer="propose"),
        *(at(25, "cut", source="p1", target=name) for name in ACCEPTORS[accepts:]),
        *(at(90, "link", source=name, target="p2", latency=20 - place) for place, name in enumerate(ACCEPTORS)),
        at(100, "timeout", node="p2", timer="propose"),
    ]
    system = cases.stage(len(ACCEPTORS), proposer=FlexibleProposer, promises_needed=promises, accepts_needed=accepts)
    trace = simulate(system, seed=1, schedule=schedule, until=200)
    final = trace.state_at(len(trace) - 1)
    first, second = final["p1"]["chosen"], final["p2"]["chosen"]
    return "\n".join([
        f"p1 gets {first} accepted by {listed(ACCEPTORS[:accepts])}, so {first} is chosen.",
        f"p2 proceeds after hearing from {listed(ACCEPTORS[-promises:])}, and gets {second} chosen.",
        "The proposers agree." if first == second else "Two different values are chosen.",
    ])
