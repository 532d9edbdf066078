"""The quorum store in the playground and in `run`. Every server is a replica, so N is the number of servers."""

from typing import Any

from dslab.sim import System, World, title
from dslab.sim.case import Case, at

from ..offers import GET, PUT, Offer, Setting, Variant
from . import protocol, sessions


class ReadsAlone(protocol.Replica):
    """Answers a read from its own copy."""

    def newest(self, answers: dict[str, Any]) -> Any:
        return answers.get(self.id)


class KeepsLastArrival(protocol.Replica):
    """Stores a value without comparing versions."""

    def keep(self, key: str, version: Any, value: Any) -> None:
        self.versions[key] = [list(version), value]


@title("Operations finish")
def operations_finish(world: World) -> bool | str:
    """Every operation ends with a result or an error, except for a write whose coordinator stays down."""
    for client in world.clients:
        stranded = "=" in str(client.command) and world.nodes[client.contact].status != "up"
        if client.status == "up" and client.command is not None and not stranded:
            return f"{client.id} has not received a reply to `{client.command}`"
    return True


def _spare_replicas(system: System) -> int:
    """How many of a key's replicas neither quorum needs."""
    server = system.classes[system.servers[0]]
    if issubclass(server, sessions.Server):
        return 0        # a client waits for a version that it has seen, and one replica may be alone in having it
    sizes = [system.options.get(name, getattr(server, name)) for name in ("N", "R", "W")]
    if not all(isinstance(size, int) for size in sizes):
        return system.tolerates     # the servers compute their quorums, as those of ABD compute majorities
    replicas, read, write = map(int, sizes)
    return max(0, min(replicas, len(system.servers)) - max(read, write))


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
    after_faults=(operations_finish,), tolerates=_spare_replicas,
)
