"""Asks the servers of a system how many replies they wait for, so that a lab need not assume a majority."""

from __future__ import annotations

from contextlib import suppress

from dslab.check.exercises.printed import Printed, captured
from dslab.sim import DslabError, Node, System
from dslab.sim.shown_as import drawing_words
from dslab.sim.simulation import Simulation


def quorums_of(system: System, seed: int) -> dict[str, int]:
    """The `quorum` of each server of a declared protocol, asked once it has started.

    It may be a student's code, so it runs under the simulator's guards and in a run of its own. If it fails, the lab
    shows no quorum, and the real run reports the error.
    """
    asked = [server for server in system.servers if _declares_quorum(system.classes[server])]
    found: dict[str, int] = {}

    def ask(simulation: Simulation) -> bool:
        for node in asked:
            host = simulation.hosts[node]
            if node not in found and host.status == "up":
                found[node] = _fixed_quorum(host.node)
        return len(found) == len(asked)

    if asked:
        with (
            suppress(DslabError),
            captured(Printed()),
            Simulation(system, seed, record=False, budget=len(system.nodes)) as simulation,
        ):
            simulation.run(0, ask)
    return {node: size for node, size in found.items() if type(size) is int and size > 0}


def _declares_quorum(cls: type[Node]) -> bool:
    if "broker" in cls.shown_as:  # only its controller needs a majority
        return False
    return bool(drawing_words(cls.shown_as)) and hasattr(cls, "quorum")


def _fixed_quorum(node: Node) -> int:
    """Returns a node's `quorum`, or 0 if the two phases of Paxos have different ones."""
    if "phase" not in vars(node) or "ballots" not in node.shown_as:
        return getattr(node, "quorum", 0)
    sizes = []
    for phase in ("prepare", "accept"):
        vars(node)["phase"] = phase
        sizes.append(getattr(node, "quorum", 0))
    return sizes[0] if sizes[0] == sizes[1] else 0
