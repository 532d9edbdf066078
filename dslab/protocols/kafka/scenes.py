"""The labs that open the parts on Kafka, as in `Lab(**kafka.scenes.leader(acks=1))`. Keywords go to `cluster`."""

from __future__ import annotations

from typing import Any

from dslab.sim.case import at
from dslab.sim.staging import Staging

from .cases import BACKLOG, PAIRS, SIX_ORDERS, STEADY_ORDERS
from .properties import shipped_once
from .protocol import cluster


def keys(*, pairs: bool = False, **settings: Any) -> dict[str, Any]:
    """Returns a dict of `Lab` arguments for a run in which six orders go to three partitions.

    The only consumer is paused while the orders arrive. If `pairs` is True, a customer places two orders in a row.

    `settings` are passed to `kafka.cluster`.
    """
    system = cluster(**{"partitions": 3, "consumers": 1, **settings})
    system.staging = Staging(labels={"OffsetCommit": ""})  # commits are the subject of the next part
    return {
        "system": system,
        "schedule": [at(200, "pause", node="c1"), *(PAIRS if pairs else SIX_ORDERS)],
        "start": 230,
        "request": "ann=7",
        "title": "Keys and order",
    }


def group(**settings: Any) -> dict[str, Any]:
    """Returns a dict of `Lab` arguments for a run in which a group of two slow consumers processes a backlog of orders.

    `settings` are passed to `kafka.cluster`.
    """
    return {
        "system": cluster(**{"partitions": 2, "consumers": 2, "gap": 800, **settings}).expecting(shipped_once),
        "schedule": BACKLOG,
        "start": 450,
        "request": "ann=15",
        "title": "A group shares the work",
    }


def leader(**settings: Any) -> dict[str, Any]:
    """Returns a dict of `Lab` arguments for a run in which orders keep arriving at one partition, whose leader is b1.

    `settings` are passed to `kafka.cluster`.
    """
    return {
        "system": cluster(**settings),
        "schedule": STEADY_ORDERS,
        "start": 800,
        "request": "13",
        "title": "Acknowledged orders",
    }


def cut_off_leader(**settings: Any) -> dict[str, Any]:
    """Returns a dict of `Lab` arguments for a run in which the leader b1 is cut off from the other brokers at 800 ms.

    The producer uses acks=1 and can still reach b1.

    `settings` are passed to `kafka.cluster`.
    """
    cut = at(800, "partition", groups=[["b1"]])
    return leader(**{"acks": 1, **settings}) | {"schedule": [*STEADY_ORDERS, cut]}
