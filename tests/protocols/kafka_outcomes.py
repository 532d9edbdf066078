"""Reads from the nodes' states what has become of the orders."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from dslab.protocols.kafka.properties import newest_view, showing
from dslab.sim import Trace


class Outcome(NamedTuple):
    """How a run stands. Orders are given by their values.

    Attributes:
        lost: the acknowledged orders that are not in `logs`.
        leaders: of each partition, in its newest epoch; "" if it has none.
        logs: of each partition's leader, or without a leader the longest one.
        agree: whether all replicas of each partition are equal.
        shipped: the work of c1, then that of c2, and so on.
    """

    acknowledged: list[str]
    lost: list[str]
    leaders: dict[int, str]
    logs: dict[int, list[str]]
    agree: bool
    shipped: list[str]
    repeated: list[str]


def outcome_of(trace: Trace) -> Outcome:
    """Tells how a run has ended."""
    *_, world = trace.states()
    brokers = showing(world, "logs")
    leaders, logs, agree = {}, {}, True
    for partition in brokers[0].epochs:
        replicas = {broker.id: broker.logs[partition] for broker in brokers if partition in broker.logs}
        leaders[partition] = newest_view(brokers, partition).leaders.get(partition, "")
        log = replicas.get(leaders[partition], max(replicas.values(), key=len, default=[]))
        logs[partition] = [record.value for record in log]
        agree = agree and all(replica == log for replica in replicas.values())
    acked = [order for producer in showing(world, "acked") for order in producer.acked]
    lost = [value for partition, _, _, value in acked if value not in logs[partition]]
    shipped = [value for consumer in showing(world, "done") for *_, value in consumer.done]
    repeated = [value for value, count in Counter(shipped).items() if count > 1]
    return Outcome([value for *_, value in acked], lost, leaders, logs, agree, shipped, repeated)
