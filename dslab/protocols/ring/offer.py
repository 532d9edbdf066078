"""The ring election in the playground and in `run`."""

from ..offers import Offer, Request, Setting, Variant
from . import protocol, variants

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
    after_faults=protocol.EVENTUALLY, answers=True,
)
