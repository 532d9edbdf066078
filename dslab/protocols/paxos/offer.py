"""Paxos in the playground and in `run`. Every server plays all roles."""

from ..offers import Offer, Request, Setting, Variant, up_to_double
from . import protocol, variants

OFFER = Offer(
    "Paxos", "Play until a value is chosen. Crash n1 and propose another value: the first stays chosen.",
    part="paxos", build=protocol.cluster, sizes=(3, 3, 7), idle=True,
    requests=(Request("Propose a value", lambda number: f"v{number}"),),
    faults=("crash", "restart", "reboot", "partition", "heal", "loss", "duplicate", "timeout"),
    variants={
        "own-value": Variant("Always proposes its own value", {"server": variants.OwnValue}),
        "half-is-enough": Variant("Needs no majority", {"server": variants.HalfIsEnough}),
    },
    settings=(Setting("retry", "Shortest wait for a new ballot", 20, 100, 1000, "ms", up_to_double),),
    answers=True,       # a server that has missed the decision learns it only when a client asks
)
