"""The ring election in the playground and in `run`."""

from dslab.sim import World, title
from dslab.sim.assumptions import NO_CRASH, RELIABLE, assumes

from ..election_properties import all_agree
from ..offers import Offer, Request, Setting, Variant
from . import protocol, variants


@assumes(NO_CRASH, RELIABLE)
@title("The election ends")
def election_ends(world: World) -> bool | str:
    """All servers follow the one with the highest number, and every client that asked has received a reply."""
    if not all_agree(world):
        return "not all servers follow the one with the highest number"
    for client in world.clients:
        if client.status == "up" and client.command is not None:
            return f"{client.id} has not received a reply to `{client.command}`"
    return True


OFFER = Offer(
    "Ring election", "Crash a server before the highest number has reached it: no leader is elected.",
    part="elections", build=protocol.cluster, sizes=(3, 5, 8), faults=("slow", "pause"),
    requests=(Request("Ask who leads", lambda number: "who leads?"),),
    variants={
        "forwards-all": Variant("Passes every number on", {"server": variants.ForwardsAll}),
        "beats-neighbour": Variant("Wins on hearing a lower number", {"server": variants.BeatsNeighbour}),
    },
    settings=(Setting("starters", "Servers that start", 1, lambda nodes: nodes, lambda nodes: nodes,
                      convert=lambda count: tuple(f"n{i}" for i in range(1, count + 1))),),
    after_faults=(election_ends,),
)
