"""The quorum store in the playground and in `run`. Every server is a replica, so N is the number of servers."""

from typing import Any

from dslab.sim.case import Case, at

from ..offers import GET, PUT, Offer, Setting, Variant
from . import protocol


class ReadsAlone(protocol.Replica):
    """Answers a read from its own copy."""

    def newest(self, answers: dict[str, Any]) -> Any:
        return answers.get(self.id)


class KeepsLastArrival(protocol.Replica):
    """Stores a value without comparing versions."""

    def keep(self, key: str, version: Any, value: Any) -> None:
        self.versions[key] = [list(version), value]


OVERTAKEN = Case("overtaken", "An old write reaches n3 after a newer one.", [
    at(0, "link", source="n1", target="n3", latency=300), at(10, "request", command="x=1", to="n1"),
    at(100, "crash", node="n1"), at(110, "request", command="x=2", to="n2")], until=1_000)
QUORUMS = (Setting("R", "Read quorum R", 1, lambda nodes: nodes // 2 + 1, lambda nodes: nodes),
           Setting("W", "Write quorum W", 1, lambda nodes: nodes // 2 + 1, lambda nodes: nodes))

OFFER = Offer(
    "Quorum store", "Under Settings, set R and W to 1. Press Find a failure: a request misses an earlier write.",
    part="quorum", build=lambda nodes, **options: protocol.cluster(nodes, N=nodes, **options), sizes=(2, 3, 9),
    requests=(PUT, GET), settings=QUORUMS, idle=True,
    faults=("crash", "restart", "reboot", "partition", "heal", "loss", "duplicate", "slow"),
    variants={
        "reads-alone": Variant("A replica answers reads alone", {"server": ReadsAlone}),
        "last-arrival-wins": Variant("The last write to arrive wins", {"server": KeepsLastArrival}, OVERTAKEN),
    },
    answers=True,
)
