"""The proof about reliable broadcast in part 1.5: its steps as properties, and a run for each assumption."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.sim import Node, System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from .cases import sender_faults
from .protocol import NEWS, News, Server, cluster, working


class Eager(Server):
    """Treats its first copy as a broadcast of its own. It notes its deliveries, whom it has told, and who told it."""

    shows = ("news", "told", "deliveries", "heard")
    caption = ("has “{news}”, deliveries: {deliveries}", "no news")

    def on_start(self) -> None:
        super().on_start()
        self.deliveries = 0
        self.told: list[str] = []
        self.heard: list[str] = []

    def announce(self, text: str) -> None:
        self.news, self.deliveries, self.told = text, self.deliveries + 1, list(self.targets())
        for target in self.told:
            self.send(target, News(text))

    def on_news(self, sender: str, m: News) -> None:
        self.heard = sorted({*self.heard, sender})
        if self.is_done():
            return  # R3
        self.announce(m.text)  # R2

    def targets(self) -> Sequence[str]:
        return self.peers

    def is_done(self) -> bool:
        return self.deliveries > 0


class TellsOne(Eager):
    """The sender needs to tell only one server, since that one relays the message."""

    def targets(self) -> Sequence[str]:
        return self.peers[:1] if self.id == self.announcer else self.peers


class NeverRelays(Eager):
    """The sender tells everybody, so nobody else has to."""

    def targets(self) -> Sequence[str]:
        return self.peers if self.id == self.announcer else ()


class NeverDone(Eager):
    """Every copy is delivered and relayed."""

    def is_done(self) -> bool:
        return False


def _first(servers: list[Any], text: str) -> Violation | None:
    return violation(f"{servers[0].id} {text}", nodes=[servers[0].id]) if servers else None


@title("Step 1")
def only_what_was_broadcast(world: World) -> Violation | None:
    """A server delivers nothing but the message that was broadcast."""
    misled = [server for server in working(world) if server.news not in (None, NEWS)]
    return _first(misled, f'delivers "{misled[0].news}" instead of "{NEWS}"') if misled else None


@title("Step 2")
def delivers_once(world: World) -> Violation | None:
    """No server delivers the message twice."""
    return _first([server for server in working(world) if server.deliveries > 1], "delivers the message again")


@title("Step 3")
def tells_everybody(world: World) -> Violation | None:
    """A correct server that delivers the message sends it to every other server."""
    return _first([server for server in working(world)
                   if server.deliveries and len(server.told) < len(world.servers) - 1],
                  "does not send the message to all others")


@title("Step 4")
def copies_arrive(world: World) -> bool:
    """Every other correct server receives a copy from each correct server that delivers."""
    correct = working(world)
    senders = {server.id for server in correct if server.deliveries}
    return bool(senders) and all(senders <= {server.id, *server.heard} for server in correct)


@title("All deliver")
def all_deliver(world: World) -> bool:
    """All correct servers deliver the message, since one of them does."""
    return {server.news for server in working(world)} == {NEWS}


def _system(case: Case, server: type[Node] = Eager) -> System:
    return cluster(case.nodes, server=server)


def _case(*faults: dict[str, Any]) -> Case:
    return Case("three-servers", "", list(faults), 45, clients=0)


PROOF = Proof(
    _system,
    {"step 1": only_what_was_broadcast, "step 2": delivers_once, "step 3": tells_everybody, "step 4": copies_arrive,
     "the theorem": all_deliver},
    {"R1": Without(_case(at(5, "crash", node="n2")), {"server": TellsOne}),
     "R2": Without(_case(*sender_faults(crash_after=1)), {"server": NeverRelays}),
     "R3": Without(_case(), {"server": NeverDone}),
     "M2": Without(_case(*(at(0, "drop_next", source=source, target="n3") for source in ("n1", "n2"))), {},
                   kept=_case(*(at(0, "delay_next", source=source, target="n3", latency=20)
                                for source in ("n1", "n2")))),
     "M3": Without(_case(*sender_faults(lie_to=["n3"])), {}, kept=_case(*sender_faults(crash_after=1)))},
    eventually=("step 4", "the theorem"),
    part="1.5",
    formerly={"A1": "R1", "A2": "R2", "A3": "R3", "A4": "M2", "A5": "M3"},
)
