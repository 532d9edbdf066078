"""PBFT in the playground and in `run`."""

from ..offers import GET, PUT, Offer, Setting, Variant
from . import cases, protocol, variants

OFFER = Offer(
    "PBFT", "Crash the primary n1, then write x: the backups change the view and reply.",
    part="liars", build=protocol.cluster, sizes=(4, 4, 7), requests=(PUT, GET), idle=True, answers=True,
    faults=("crash", "restart", "partition", "heal", "loss", "duplicate"),
    variants={
        "majority-quorum": Variant("A majority is a quorum", {"server": variants.MajorityQuorum}, cases.ONE_MORE_NODE),
        "fresh-views": Variant("A new view starts empty", {"server": variants.FreshViews}, cases.PRIMARY_CRASHES),
        "believes-first": Variant("Clients trust one reply", {"client": variants.BelievesFirst}, cases.FALSE_ANSWER),
    },
    settings=(Setting("view_change_timeout", "View change timeout", 50, protocol.VIEW_CHANGE_TIMEOUT, 1000, "ms"),
              Setting("checkpoint_every", "Requests per checkpoint", 2, protocol.CHECKPOINT_EVERY, 8)),
)
