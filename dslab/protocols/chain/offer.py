"""Chain replication in the playground and in `run`."""

from ..offers import GET, PUT, Offer, Setting, Variant
from ..primary_backup import variants
from . import protocol

OFFER = Offer(
    "Chain replication", "Write x, crash the tail, and read x: the master m appoints a new tail, which answers.",
    part="chain", build=protocol.cluster, linearizable=True,
    sizes=(2, 3, 7), requests=(PUT, GET), faults=("crash", "restart", "partition", "heal", "loss", "duplicate"),
    variants={"head-answers": Variant("The head answers writes", {"server": variants.HeadAnswers}),
              "anyone-reads": Variant("Every server answers reads", {"server": variants.AnyoneReads})},
    settings=(Setting("ping", "Time between pings", 25, 50, 500, "ms"),
              Setting("dead", "Missed pings until removal", 1, 4, 10)),
    answers=True,
)
