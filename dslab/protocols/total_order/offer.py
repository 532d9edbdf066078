"""Total order from timestamps in the playground and in `run`."""

from functools import partial

from dslab.sim import World, title
from dslab.sim.assumptions import NO_CRASH, assumes

from ..offers import Offer, Request, Variant
from . import cases, protocol, variants


@assumes(NO_CRASH)
@title("Every update is delivered")
def all_delivered(world: World) -> bool | str:
    """Every running server has delivered every update."""
    servers = protocol.running(world)
    updates = {tuple(entry) for server in servers for entry in (*server.delivered, *server.queue)}
    for server in servers:
        if missing := updates - set(map(tuple, server.delivered)):
            _, sender, text = min(missing)
            return f"{server.id} has not delivered the update {text} from {sender}"
    return True


OFFER = Offer(
    "Total order by timestamps", "Crash one server and broadcast an update: it stays in every queue.",
    part="total-order", build=partial(protocol.cluster, clients=1), sizes=(3, 3, 6), faults=("slow", "pause"),
    requests=(Request("Broadcast an update", lambda number: f"+{number}"),),
    variants={
        "majority": Variant("Waits only for a majority", {"server": variants.MajorityIsEnough}, cases.SLOW),
        "ties-by-arrival": Variant("Breaks ties by arrival", {"server": variants.TiesByArrival}, cases.CALM),
    },
    after_faults=(all_delivered,), answers=True,
)
