"""A replicated counter in the playground and in `run`."""

from dataclasses import replace
from functools import partial
from itertools import permutations

from dslab.sim import System, World, title

from ..offers import Offer, Request, Setting, Variant, up_to_double
from . import protocol, variants


@title("Every update arrives")
def updates_arrive(world: World) -> bool | str:
    """If one running replica has an update, all running replicas have it."""
    running = [replica for replica in world.servers if replica.status == "up"]
    for replica, other in permutations(running, 2):
        for author, count in other.seen.items():
            if replica.seen.get(author, 0) < count:
                return f"{replica.id} is missing {author}'s update {count}, which {other.id} has"
    return True


def _command(operation: str, number: int) -> str:
    """The n-th request for an operation. There are few elements and places, so that updates conflict."""
    arguments = {"give": f"1 n{number % 2 + 1}", "insert": f"{number % 2} {number}", "delete": 0, "write": number}
    return f"{operation} {arguments.get(operation, number % 2 + 1)}"


def _for_data_type(system: System) -> Offer | None:
    """The offer with the requests that the system's data type knows."""
    replica = system.classes[system.servers[0]]
    if not issubclass(replica, protocol.Requested):
        return None
    operations = system.options.get("payload", replica.payload).operations
    if operations == ("inc",):
        return OFFER
    updates = [Request(operation, partial(_command, operation), "put") for operation in operations]
    return replace(OFFER, requests=(*updates, OFFER.requests[-1]))


OFFER = Offer(
    "CRDT counter", "Split the network, add 1 a few times, and heal it: all replicas reach the same sum.",
    part="crdts", build=partial(protocol.cluster, crdt="g-counter"), sizes=(2, 3, 6), beside="value",
    requests=(Request("Add 1", lambda number: "inc 1", "put"), Request("Read", lambda number: "read", "get")),
    faults=("crash", "restart", "partition", "heal", "loss", "duplicate"),
    variants={"adds-up": Variant("Merging adds the counts", {"server": variants.AddsUp}),
              "single-total": Variant("One total for all replicas", {"server": variants.SingleTotal})},
    settings=(Setting("gossip", "Shortest time between gossip", 50, 150, 1000, "ms", up_to_double),),
    after_faults=(updates_arrive,), answers=True, adapt=_for_data_type,
    tolerates=lambda system: 0,     # a client stays with its replica
)
