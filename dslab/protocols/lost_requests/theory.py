"""The proof about deduplication in part 1.2: its steps as properties, and a run for each assumption.

In these runs no two requests add the same amount, so each change of the counter tells which request has run.
"""

from __future__ import annotations

from itertools import pairwise, product
from typing import Any

from dslab.sim import Node, System, Violation, World, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without

from .cases import ADD, NO_REPLY, SILENCES
from .protocol import START, PatientClient, Reply, Request, RetryingClient, Server, amount, cluster

SERVER = "n1"


class Deduplicating(Server):
    """Its table lists the client, the number and the result of each request that it has run."""

    durable = {"counter": START, "table": []}
    shows = ("counter", "table")
    table: list[tuple[str, int, Any]]

    def on_request(self, sender: str, m: Request) -> None:
        results = self.look_up(sender, m.number)
        if not results:
            results = [self.run(m.command)]  # R5
            self.record((sender, m.number, results[0]))
        self.send(sender, Reply(m.number, results[0]))  # R7

    def look_up(self, client: str, number: int) -> list[Any]:
        return [entry[2] for entry in self.table if entry[:2] == (client, number)]  # R4

    def record(self, entry: tuple[str, int, Any]) -> None:
        self.table.append(entry)  # R6


class NeverLooks(Deduplicating):
    """A client asks again only if its request has not run."""

    def look_up(self, client: str, number: int) -> list[Any]:
        return []


class RecordsLater(Deduplicating):
    """The counter is saved first, and the entry may follow a little later."""

    _breaks_rules = ("lost_requests R5",)

    def record(self, entry: tuple[str, int, Any]) -> None:
        self.unsaved = entry
        self.set_timer("save", after=100)

    def on_save_timeout(self) -> None:
        super().record(self.unsaved)


class Expiring(Deduplicating):
    """Half a second after the last request has run, no copy can arrive any more."""

    def record(self, entry: tuple[str, int, Any]) -> None:
        super().record(entry)
        self.set_timer("expiry", after=500)

    def on_expiry_timeout(self) -> None:
        self.table = []


class Renumbering(RetryingClient):
    """Every message gets a new number, also a retry."""

    sent = 0

    def send(self, to: str, m: Any) -> None:
        self.sent += 1
        super().send(to, Request(self.sent, m.command))

    def on_reply(self, sender: str, m: Reply) -> None:
        if m.number == self.sent:
            super().on_reply(sender, Reply(self.number, m.result))


class Forgetful(RetryingClient):
    """After a crash, a client may number its requests from the start."""

    def on_start(self) -> None:
        self.number = 0
        super().on_start()


def _runs(world: World) -> list[tuple[dict[str, Any], list[int]]]:
    """Each request so far, with the result of each time that it has run."""
    server, values = world.nodes[SERVER], world.memory.setdefault("values", [START])
    if server.status != "crashed" and server.counter != values[-1]:
        values.append(server.counter)
    return [(request, [new for old, new in pairwise(values) if new - old == amount(request["command"])])
            for request in world.history]


def _entries(world: World, request: dict[str, Any]) -> list[Any]:
    return [result for client, number, result in world.nodes[SERVER].table
            if (client, number) == (request["client"], request["number"])]


def _about(request: dict[str, Any], text: str) -> Violation:
    return violation(f'"{request["command"]}" {text}', nodes=[request["client"], SERVER])


@title("Step 1")
def stays_recorded(world: World) -> Violation | None:
    """The id of every request that has run is in the table."""
    for request, results in _runs(world):
        if results and world.nodes[SERVER].status != "crashed" and not _entries(world, request):
            return _about(request, "has run, but its id is not in the table")
    return None


@title("Step 2")
def keeps_its_id(world: World) -> Violation | None:
    """Every copy of a request that the server records has the id of that request."""
    table = [] if world.nodes[SERVER].status == "crashed" else world.nodes[SERVER].table
    for (request, results), (_, number, result) in product(_runs(world), table):
        if result in results and number != request["number"]:
            return _about(request, f"has the number {request['number']}, but one of its copies has the number {number}")
    return None


@title("Step 3")
def finds_the_id(world: World) -> Violation | None:
    """A request whose id is in the table does not run again."""
    for request, results in _runs(world):
        if len(results) > 1 and world.nodes[SERVER].status != "crashed" and results[0] in _entries(world, request):
            return _about(request, "runs although its id is in the table")
    return None


@title("At most once")
def at_most_once(world: World) -> Violation | None:
    """No request runs twice."""
    for request, results in _runs(world):
        if len(results) > 1:
            return _about(request, f"runs again, and the counter is {results[-1]}")
    return None


@title("Step 4")
def own_entry(world: World) -> Violation | None:
    """An entry with the id of a request holds a result of that request."""
    for request, results in _runs(world):
        if world.nodes[SERVER].status != "crashed" and set(_entries(world, request)) - set(results):
            return _about(request, "has the same id as an entry created by another request")
    return None


@title("Once if answered")
def once_if_answered(world: World) -> Violation | None:
    """A request with a reply has run exactly once, and the reply holds the result."""
    for request, results in _runs(world):
        if request["completed_us"] is not None and results != [request["result"]]:
            how_often = f"has run {len(results)} times" if results else "has never run"
            return _about(request, f"was answered with {request['result']}, but it {how_often}")
    return None


@title("A reply comes")
def answered(world: World) -> bool:
    """The client receives a reply to its request."""
    return bool(world.history) and all(request["completed_us"] is not None for request in world.history)


def _system(case: Case, server: type[Node] = Deduplicating, client: type[PatientClient] = RetryingClient) -> System:
    return cluster(server=server, client=client, clients=case.clients)


def _restart(node: str, ms: int) -> list[dict[str, Any]]:
    return [at(ms, "crash", node=node), at(ms + 50, "restart", node=node)]


def _without(schedule: list[dict[str, Any]], **change: Any) -> Without:
    return Without(Case("add", "", schedule, 1_200, 1), change)


PROOF = Proof(
    _system,
    {"step 1": stays_recorded, "step 2": keeps_its_id, "step 3": finds_the_id, "Theorem 1": at_most_once,
     "step 4": own_entry, "Theorem 2": once_if_answered, "Theorem 3": answered},
    {"R2": _without(NO_REPLY, client=Renumbering),
     "R1": _without([*ADD, *_restart("c1", 150), at(250, "request", command="add 1")], client=Forgetful),
     "R4": _without(NO_REPLY, server=NeverLooks),
     "R5": _without([*NO_REPLY, *_restart(SERVER, 100)], server=RecordsLater),
     "R6": _without([*ADD, at(25, "delay", message=0, by=900)], server=Expiring),
     "R3": _without(SILENCES["request lost"], client=PatientClient)},
    eventually=("Theorem 3",),
    part="1.2",
    formerly={"A1": "R2", "A2": "R1", "A3": "R4", "A4": "R5", "A5": "R6", "A6": "R3"},
)
