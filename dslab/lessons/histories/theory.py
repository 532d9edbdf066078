"""The proof in part 3.1 that one log for reads and writes is linearizable: its steps, and a run for each assumption."""

from __future__ import annotations

from typing import Any

from dslab.check.consistency.properties import linearizable
from dslab.protocols.local_reads import protocol
from dslab.protocols.local_reads.cases import OTHER_CLIENT
from dslab.protocols.local_reads.protocol import LEADER, Order, kind, result
from dslab.protocols.local_reads.variants import EverythingInOrder
from dslab.sim import ClientReply, ClientRequest, System, title, violation
from dslab.sim.case import Case, at
from dslab.sim.proof import Proof, Without
from dslab.sim.properties import Violation, World
from dslab.sim.schedule import Action


class OneLog(EverythingInOrder):
    """Keeps every assumption, and shows its log."""

    shows = ("logged", *EverythingInOrder.shows, "log")

    @property
    def logged(self) -> str:
        """The commands in its log."""
        return " ".join(entry[0] for entry in self.log) or "nothing"


class TwoLeaders(OneLog):
    """n3 believes that it leads, too, and appends the operations of its clients itself."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if self.id == "n3":
            self.waiting[sender] = m.number
            self.put_in_order(m.command, sender, m.number)
        else:
            super().on_client_request(sender, m)


class ConfirmsEarly(OneLog):
    """A follower confirms a write at once, and then passes it to the leader."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if self.id != LEADER and kind(m.command) == "write":
            self.send(sender, ClientReply(m.number, True, result(self.values, m.command)))
            self.send(LEADER, Order(str(m.command), sender, m.number))
        else:
            super().on_client_request(sender, m)


class ReadsAlone(OneLog):
    """The store of the lesson: a replica answers a read from its own data."""

    answers_itself = protocol.Server.answers_itself


class AppendsAgain(OneLog):
    """The leader appends every request that a follower passes on, even if it has an entry already."""

    def on_order(self, sender: str, m: Order) -> None:
        self.log.append([m.command, m.client, m.number, result(self.values, m.command)])
        self.apply()


class Forgetful(OneLog):
    """The log is only in memory."""

    durable = {}

    def on_start(self) -> None:
        self.log = []
        super().on_start()


def _log(world: World) -> list[Any]:
    """The longest log that the leader has had."""
    log = getattr(world.nodes[LEADER], "log", [])
    world.memory["log"] = max(world.memory.get("log", []), log, key=len)
    return list(world.memory["log"])


@title("Step 1")
def one_log(world: World) -> Violation | None:
    """The leader's log only grows, and every other log is a prefix of it."""
    log, server = _log(world), world.changed
    if not hasattr(server, "log") or server.status != "up":
        return None
    if server.id == LEADER and list(server.log) != log:
        return violation(f"{LEADER}'s log has lost `{log[-1][0]}`", nodes=[LEADER])
    if list(server.log) != log[:len(server.log)]:
        return violation(f"{server.id}'s log contains `{server.log[-1][0]}`, which {LEADER} did not put there",
                         nodes=[server.id])
    return None


@title("Step 2")
def one_entry(world: World) -> Violation | None:
    """No operation has two entries."""
    log = _log(world)
    if log and any(entry[1:3] == log[-1][1:3] for entry in log[:-1]):
        return violation(f"{log[-1][1]}'s `{log[-1][0]}` is appended a second time", nodes=[LEADER])
    return None


@title("Step 3")
def point_before_reply(world: World) -> Violation | None:
    """By the time a client receives its reply, the leader has appended that operation."""
    appended = [tuple(entry[1:3]) for entry in (*_log(world), *getattr(world.nodes[LEADER], "log", []))]
    for what, client, number, _ in world.recorded:
        if what == "complete" and (client, number) not in appended:
            return violation(f"{client} receives a reply, but the leader's log has no entry for its operation",
                             nodes=[client])
    return None


def _system(case: Case, server: type[OneLog] = OneLog) -> System:
    return protocol.cluster(3, server=server, clients=2, latency=10)


def _case(write_at: str, read: int, *more: Action) -> Case:
    """c1 writes x=0 at n1, and then x=1 at `write_at`. At the time `read`, c2 reads at n1."""
    schedule = [at(10, "request", command="x=0", to="n1"), at(200, "request", command="x=1", to=write_at),
                at(read, "request", client="c2", command="x", to="n1"), *more]
    return Case("write-and-read", "", sorted(schedule, key=lambda action: action["at"]), 900, clients=2)


_SLOW = at(150, "link", source="n3", target="n1", latency=500)
_LAB = {"beside": "logged"}

PROOF = Proof(
    _system,
    {"step 1": one_log, "step 2": one_entry, "step 3": point_before_reply, "the theorem": linearizable()},
    {"A1": Without(_case("n3", 300, at(150, "cut", source="n3", target="n1")), {"server": TwoLeaders}, lab=_LAB),
     "A2": Without(_case("n3", 300, _SLOW), {"server": ConfirmsEarly}, lab=_LAB),
     "A3": Without(OTHER_CLIENT, {"server": ReadsAlone}, lab=_LAB),
     "A4": Without(_case("n3", 750, _SLOW, at(600, "request", command="x=2", to="n1")), {"server": AppendsAgain},
                   lab=_LAB),
     "A5": Without(_case("n1", 300, at(240, "crash", node="n1"), at(260, "restart", node="n1")),
                   {"server": Forgetful}, lab=_LAB)},
    part="3.1",
)
