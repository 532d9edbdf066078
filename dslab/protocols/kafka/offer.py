"""Kafka in the playground and in `run`."""

from ..offers import Offer, Request, Setting, Variant
from . import cases, properties, protocol

OFFER = Offer(
    "Kafka",
    "Send an order, crash the leader b1, and send another: an in-sync replica takes over.",
    part="the-broker-that-crashed",
    build=protocol.cluster,
    sizes=(3, 3, 5),
    requests=(Request("Send an order", lambda number: f"{cases.CUSTOMERS[(number - 1) % 3]}={number}"),),
    faults=("crash", "restart", "reboot", "pause", "partition", "heal", "loss", "duplicate", "slow"),
    variants={
        "acks-1": Variant("The leader acknowledges alone", {"acks": 1}, cases.CUT_OFF_LEADER),
        "unclean": Variant(
            "Unclean election, with two replicas",
            {"replication_factor": 2, "min_in_sync": 1, "unclean": True},
            cases.STALE_REPLICA,
        ),
    },
    settings=(Setting("partitions", "Partitions", 1, 1, 3), Setting("consumers", "Consumers", 0, 1, 3)),
    after_faults=(properties.all_catch_up,),
    answers=True,
)
