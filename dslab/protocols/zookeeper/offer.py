"""The model of ZooKeeper in the playground and in `run`."""

from functools import partial

from ..offers import GET, PUT, Offer, Request, Setting, Variant
from . import cases, properties, protocol

OFFER = Offer(
    "ZooKeeper",
    "Pause the client that holds the lock, and watch its session expire.",
    part="the-lock-service-loses-its-leader",
    build=partial(protocol.cluster, fencing=True),
    sizes=(3, 3, 5),
    requests=(Request("Take the lock", lambda number: "lock"), PUT, GET),
    idle=True,
    faults=("crash", "restart", "reboot", "pause", "partition", "heal", "cut", "loss", "duplicate", "slow", "timeout"),
    variants={"no-fencing": Variant("Lines carry no fencing token", {"fencing": False}, cases.PAUSED_HOLDER)},
    settings=(
        Setting("session_timeout", "Session timeout", 200, 300, 1000, "ms"),
        Setting("sync_limit", "Timeout between servers", 150, 500, 1000, "ms"),
    ),
    after_faults=properties.AFTER_FAULTS,
    answers=True,
)
