"""The proofs about the ring election in part 2.1: their steps as properties, and a run for each assumption."""

from __future__ import annotations

from typing import Any

from dslab.sim import System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from ..election_properties import all_agree, highest_leads
from . import cases, protocol, variants


class Watched(protocol.Server):
    """Shows the identifiers that it has received and sent, because the proofs speak of them."""

    shows = (*protocol.Server.shows, "received", "sent")
    _keeps_rules = True

    def on_start(self) -> None:
        self.received: list[int] = []
        self.sent: list[int] = []
        super().on_start()

    def on_election(self, sender: str, m: protocol.Election) -> None:
        self.received.append(m.number)
        super().on_election(sender, m)

    def send(self, to: str, m: Any) -> None:
        if isinstance(m, protocol.Election):
            self.sent.append(m.number)
        super().send(to, m)


def _leader(world: World) -> Any:
    """The server that has just changed, if it leads."""
    return world.changed if getattr(world.changed, "role", None) == "leader" else None


@title("Step 1")
def came_back(world: World) -> Violation | None:
    """A leader has received its own identifier."""
    if (leader := _leader(world)) and leader.number not in leader.received:
        return violation(f"{leader.id} is leader, but its identifier {leader.number} has not come back",
                         nodes=[leader.id])
    return None


@title("Step 2")
def went_round(world: World) -> Violation | None:
    """Every server has sent the identifier of a leader."""
    if leader := _leader(world):
        for server in world.servers:
            if leader.number not in server.sent:
                return violation(f"{server.id} has not passed on the winning identifier {leader.number}",
                                 nodes=[leader.id, server.id])
    return None


@title("Step 3")
def nothing_lower(world: World) -> Violation | None:
    """No server sends an identifier that is lower than its own."""
    server = world.changed
    if lower := [number for number in getattr(server, "sent", ()) if number < server.number]:
        return violation(f"{server.id} passes on {lower[0]}, although its own identifier is {server.number}",
                         nodes=[server.id])
    return None


@title("Step 4")
def all_send(world: World) -> bool:
    """Every server sends an identifier."""
    return all(getattr(server, "sent", ()) for server in world.servers)


@title("Step 6")
def highest_returns(world: World) -> bool:
    """The highest identifier comes back to its server."""
    highest = max(world.servers, key=lambda server: getattr(server, "number", 0))
    return all_send(world) and highest.number in highest.received


@title("Step 7")
def all_told(world: World) -> bool:
    """The announcement of the highest server reaches every server."""
    highest = max(world.servers, key=lambda server: getattr(server, "number", 0))
    return all(getattr(server, "leader", None) == highest.id for server in world.servers)


def _system(case: Case, server: type[protocol.Server] = protocol.Server, **options: Any) -> System:
    """The class keeps its name and module, so that "Copy as code" names one that can be imported."""
    watched = type(server.__name__, (Watched, server), {"__module__": server.__module__})
    return cases.stage(case.nodes, clients=case.clients, server=watched, latency=10, **options)


def _with(*faults: dict[str, Any]) -> Case:
    """n5 starts at 20 ms. Its identifier is back at 70 ms, and its announcement leaves n2 at 90 ms."""
    return cases.HIGHEST_STARTS._replace(schedule=[*cases.HIGHEST_STARTS.schedule, *faults])


PROOF = Proof(
    _system,
    {"step 1": came_back, "step 2": went_round, "step 3": nothing_lower, "Theorem 1": highest_leads,
     "step 4": all_send, "step 6": highest_returns, "step 7": all_told, "Theorem 2": all_agree},
    {"M2": Without(cases.TWO_STARTERS, {"numbers": (1, 6, 3, 6, 5, 2)}),
     "R2": Without(cases.LOWEST_STARTS, {"server": variants.BeatsNeighbour}),
     "R4": Without(cases.TWO_STARTERS, {"server": variants.ForwardsAll}),
     "R3": Without(cases.HIGHEST_STARTS, {"server": variants.AlwaysOwn}),
     "R5": Without(cases.LOWEST_STARTS, {"server": variants.KeepsQuiet}),
     "M3": Without(_with(at(25, "crash", node="n3")), {},
                   kept=_with(at(25, "pause", node="n3"), at(150, "resume", node="n3"))),
     "M4": Without(_with(at(75, "drop_next", source="n2", target="n3")), {},
                   kept=_with(at(75, "delay_next", source="n2", target="n3", latency=100)))},
    eventually=("step 4", "step 6", "step 7", "Theorem 2"),
    part="2.1",
    formerly={"A1": "M2", "A2": "R2", "A3": "R4", "A4": "R3", "A5": "R5", "A6": "M3", "A7": "M4"},
)
