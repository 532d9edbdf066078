"""Simplifies the lanes of the lessons' labs, in which the full traffic between replicas would hide the result."""

from __future__ import annotations

from dslab.sim import System
from dslab.sim.staging import Staging

PLAIN_LANES = Staging(
    labels={
        "Held": ("has {value.*.1}", "has {value}", "has nothing"),  # the first is for a list of siblings
        "Write": ("{key}={value}", "{key}=nothing"),
    },
    # A coordinator's own ack is no news, unless it completes the quorum.
    hidden_notes=("acks 1 of 2", "acks 1 of 3", "timer: resend"),
    unlabelled=("Read",),  # a query is drawn only if it is lost
    omitted=("Read", "Held", "Stored"),
)


def with_plain_lanes(store: System, order: tuple[str, ...] | None = None) -> System:
    """Simplifies how a lab draws the lanes of the system `store`, and returns that same system.

    The lanes then hide versions, the queries to replicas, and redundant answers.

    `order` lists the node names in the order of their lanes, from left to right.
    """
    store.staging = PLAIN_LANES._replace(order=order)
    return store
