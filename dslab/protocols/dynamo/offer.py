"""Dynamo's shopping cart in the playground and in `run`."""

from ..offers import Offer, Request, Variant
from ..quorum.offer import OFFER as QUORUM
from . import protocol, variants

OFFER = Offer(
    "Dynamo's cart", "Choose the variant in which the last writer wins, and press Find a failure: an item is lost.",
    part="carts", build=lambda nodes, **options: protocol.cluster(nodes, N=nodes, **options), sizes=(2, 3, 7),
    requests=(Request("Add an item", lambda number: f"cart+{'abcdefgh'[(number - 1) % 8]}", "put"),
              Request("Read the cart", lambda number: "cart", "get")),
    settings=QUORUM.settings, faults=QUORUM.faults, tolerates=QUORUM.tolerates, idle=True,
    variants={"last-writer-wins": Variant("The last writer wins", {"server": variants.LastWriterWins}),
              "takes-one": Variant("A client keeps only one sibling", {"client": variants.TakesOne})},
    answers=True,       # its notes assume, and do not promise, that every write reaches all replicas
)
