"""Kademlia in the playground and in `run`."""

from ..chord.offer import OFFER as CHORD
from ..offers import Offer, Setting, Variant
from ..overlay import spread_evenly
from . import protocol, variants

OFFER = Offer(
    "Kademlia", "Write x, crash the server nearest to it, and read x. Then try the same with k = 1.",
    part="chord_and_kademlia", sizes=(3, 12, 16), faults=CHORD.faults, requests=CHORD.requests,
    build=lambda nodes, **options: protocol.cluster(nodes, **spread_evenly(nodes), **options),
    variants={"asks-once": Variant("A lookup asks no closer servers", {"server": variants.AsksOnce}),
              "counts-distance": Variant("Distance is a difference, not XOR", {"server": variants.CountsDistance})},
    settings=(Setting("k", "Bucket size and replicas k", 1, 2, 5), Setting("alpha", "Parallel queries α", 1, 2, 5)),
    answers=True,
)
