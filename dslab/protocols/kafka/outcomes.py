"""Reads from the nodes' states what has become of the orders."""

from __future__ import annotations

from collections import Counter
from itertools import islice
from typing import Any, NamedTuple

from dslab.sim import Trace, World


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


def showing(world: World, attribute: str) -> list[Any]:
    """Returns the brokers ("logs"), producers ("acked") or consumers ("done") that have started."""
    return [node for node in world.nodes.values() if attribute in vars(node)]


def newest_view(brokers: list[Any], partition: int) -> Any:
    """Returns a broker that knows the partition's newest epoch: its leader, if that one knows."""
    return max(brokers, key=lambda broker: (broker.epochs[partition], partition in broker.leads, broker.registered))


def outcome(trace: Trace, event: int | None = None) -> Outcome:
    """Tells how a run stands after an event, by default the last."""
    *_, world = islice(trace.states(), None if event is None else event + 1)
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
