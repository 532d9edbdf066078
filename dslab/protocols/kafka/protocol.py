"""A model of Kafka 4: one topic, whose partitions are logs that followers copy from a leader.

Read broker.py first. metadata.py has the rules for elections and rebalances, and controller.py agrees on them.
The clients are in producer.py and consumer.py.

Sources: Apache Kafka's classes Partition, AbstractFetcherThread and PartitionChangeBuilder, which implement leader
epochs (KIP-101) and eligible leader replicas (KIP-966).

Left out: transactions, retention, compaction, batches, acks=0, new partitions, the return to a preferred leader, disks
that lose the end of a log, and a consumer's reset when its partition has become shorter.
Different: the controllers run our Raft in place of KRaft. The active one also coordinates the group, whose offsets
Kafka keeps in a topic. A restarted node need not wait for its old session to end. Sessions last a fifth as long as
on the course's real brokers. If no replica is eligible, the last leader leads again, as in Kafka. But Kafka reports
that election as unclean, because a real disk may have lost orders. A broker's disk also holds its controller's log and
vote, so a lost disk together with a partition can break Raft, and then lose orders.
"""

from __future__ import annotations

from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, ScheduleError, System

from . import properties
from .broker import Broker
from .consumer import Consumer
from .producer import Producer

LATENCY = (8, 16)  # ms one way


@copyable(last="clients")
def cluster(
    nodes: int = 3,
    *,
    server: type[Broker] = Broker,
    partitions: int = 1,
    replication_factor: int | None = None,
    min_in_sync: int | None = None,
    unclean: bool = False,
    acks: int | str = "all",
    idempotence: bool | None = None,
    partitioner: str = "key",
    consumers: int = 0,
    commit: str = "after",
    gap: int = 50,
    clients: int = 1,
) -> System:
    """Brokers b1, b2, ..., producers p1, ... and consumers c1, ... A request "ann=4" sends order 4 with the key ann.

    Args:
        nodes, partitions, consumers, clients: how many brokers, partitions, consumers and producers.
        server: the class of the brokers.
        replication_factor: how many replicas each partition has; by default up to three.
        min_in_sync: the topic's "min.insync.replicas"; by default up to two.
        unclean: whether any replica may lead if no eligible one is left.
        acks: 1 or "all".
        idempotence: whether a leader recognises a retry; by default only with acks="all".
        partitioner: "key", or "round robin", which ignores keys.
        commit: whether a consumer commits "after" it ships an order, or "before".
        gap: ms between these two steps.

    Raises:
        ScheduleError: a setting is out of range.
    """
    _checked("nodes", nodes, range(1, 10))
    replicas = min(3, nodes) if replication_factor is None else replication_factor
    _checked("replication_factor", replicas, range(1, nodes + 1))
    minimum = min(2, replicas) if min_in_sync is None else min_in_sync
    options = {
        "partitions": _checked("partitions", partitions, range(1, 10)),
        "replication_factor": replicas,
        "min_in_sync": _checked("min_in_sync", minimum, range(1, replicas + 1)),
        "unclean": _checked("unclean", unclean, (False, True)),
        "acks": _checked("acks", acks, (1, "all")),
        "idempotence": acks == "all" if idempotence is None else _checked("idempotence", idempotence, (False, True)),
        "partitioner": _checked("partitioner", partitioner, ("key", "round robin")),
        "consumers": _checked("consumers", consumers, range(10)),
        "commit": _checked("commit", commit, ("after", "before")),
        "gap": _checked("gap", gap, range(1, 10_001)),
    }
    return _system(nodes, server, clients, options)


def _system(nodes: int, server: type[Broker], clients: int, options: dict[str, Any]) -> System:
    consumers = options["consumers"]
    always = [properties.acknowledged_are_kept]
    if not options["unclean"]:  # or it would report the same loss a second time
        always.append(properties.readable_orders_stay)
    if consumers:
        always += [properties.none_is_skipped, properties.keys_stay_in_order]
    system = System(
        {**dict.fromkeys(_names("b", nodes), server), **dict.fromkeys(_names("c", consumers), Consumer)},
        network=Network(latency=LATENCY),
        always=always,
        eventually=[properties.acknowledges],
        tolerates=0,  # a broker that stays down may be the last one that is eligible
        name="kafka",
    )
    system.clients = _names("p", clients)
    system.classes.update(dict.fromkeys(system.clients, Producer))
    system.options = options
    return system


def _names(letter: str, count: int) -> list[str]:
    return [f"{letter}{number}" for number in range(1, count + 1)]


def _checked(name: str, value: Any, allowed: range | tuple[object, ...]) -> Any:
    if isinstance(allowed, range):
        if type(value) is not int or value not in allowed:
            raise ScheduleError(f"{name} must be a whole number from {allowed[0]} to {allowed[-1]}, not {value!r}")
    elif value not in allowed:
        raise ScheduleError(f"{name} must be {' or '.join(map(repr, allowed))}, not {value!r}")
    return value
