"""What Kafka guarantees with safe settings, and `shipped_once`, which it does not. The titles are not standard."""

from __future__ import annotations

from typing import Any

from dslab.sim import Violation, World, title, violation


def showing(world: World, attribute: str) -> list[Any]:
    """Returns the brokers ("logs"), producers ("acked") or consumers ("done") that have started."""
    return [node for node in world.nodes.values() if attribute in vars(node)]


def newest_view(brokers: list[Any], partition: int) -> Any:
    """Returns a broker that knows the partition's newest epoch: its leader, if that one knows."""
    return max(brokers, key=lambda broker: (broker.epochs[partition], partition in broker.leads, broker.registered))


def _has_changed(world: World, *attributes: str) -> bool:
    """Whether the last event has changed one of these attributes of its node."""
    if world.changed is None:
        return False
    values = list(map(vars(world.changed).get, attributes))
    before = world.memory.get(world.changed.id, [None] * len(values))
    world.memory[world.changed.id] = values
    return bool(values != before)


def _just_shipped(world: World) -> Any:
    return world.changed.done[-1] if _has_changed(world, "done") and world.changed.done else None


def _shipped(world: World) -> set[tuple[int, int]]:
    return {(partition, offset) for consumer in showing(world, "done") for partition, offset, _, _ in consumer.done}


@title("Acknowledged orders are kept")
def acknowledged_are_kept(world: World) -> Violation | None:
    """A partition's newest leader has every acknowledged order, at the offset that the producer was told."""
    if not _has_changed(world, "acked", "epochs", "logs"):
        return None
    brokers = showing(world, "logs")
    views = {partition: newest_view(brokers, partition) for partition in brokers[0].epochs}
    for producer in showing(world, "acked"):
        for partition, offset, key, value in producer.acked:
            leader = views[partition]
            if partition in leader.leads:
                held = [(record.key, record.value) for record in leader.logs[partition][offset : offset + 1]]
                if held != [(key, value)]:
                    text = f"the leader {leader.id} is missing order {value}, which was acknowledged at offset {offset}"
                    return violation(text, nodes=[leader.id])
    return None


@title("Readable orders stay")
def readable_orders_stay(world: World) -> Violation | None:
    """Below their high-water marks, all replicas have the same orders at all times."""
    if not _has_changed(world, "logs", "high_water"):
        return None
    broker = world.changed
    for partition, log in broker.logs.items():
        for offset, record in enumerate(log[: broker.high_water[partition]]):
            first = world.memory.setdefault((partition, offset), record)
            if first != record:
                text = (
                    f"{broker.id} has order {record.value} at offset {offset}, where order {first.value} was readable "
                    "earlier"
                )
                return violation(text, nodes=[broker.id])
    return None


@title("No order is skipped")
def none_is_skipped(world: World) -> Violation | None:
    """An order is shipped only after the one before it in its partition."""
    if order := _just_shipped(world):
        partition, offset, _, value = order
        if offset and (partition, offset - 1) not in _shipped(world):
            text = (
                f"{world.changed.id} shipped order {value}, but the previous order in its partition has not been "
                "shipped"
            )
            return violation(text, nodes=[world.changed.id])
    return None


@title("Each key stays in order")
def keys_stay_in_order(world: World) -> Violation | None:
    """A producer's orders with the same key are first shipped in the order in which they were sent."""
    order = _just_shipped(world)
    if not order or not order[2]:
        return None
    _, _, key, value = order
    shipped = world.memory.setdefault(("shipped", key), [])
    if value not in [earlier[3] for earlier in shipped]:
        for producer in showing(world, "acked"):
            sent_later = producer.acked[producer.acked.index(order) + 1 :] if order in producer.acked else []
            if ahead := [later[3] for later in sent_later if later in shipped]:
                return violation(f"{key}'s order {value} was shipped after order {ahead[0]}", nodes=[world.changed.id])
    shipped.append(order)
    return None


@title("No order is shipped twice")
def shipped_once(world: World) -> Violation | None:
    """The group ships each stored order at most once."""
    if order := _just_shipped(world):
        shipper = world.changed.id
        if first := world.memory.get(tuple(order)):
            text = (
                f"{shipper} shipped order {order[3]}, which {'it' if first == shipper else first} had already shipped"
            )
            return violation(text, nodes=sorted({first, shipper}))
        world.memory[tuple(order)] = shipper
    return None


@title("An order is acknowledged")
def acknowledges(world: World) -> bool:
    """A producer receives an acknowledgement."""
    return any(producer.acked for producer in showing(world, "acked"))


@title("Replicas and consumers catch up")
def all_catch_up(world: World) -> bool | str:
    """Each partition has a leader, its running replicas are equal and in sync, and the group has committed it all."""
    brokers = [broker for broker in showing(world, "logs") if broker.status == "up"]
    has_readers = any(consumer.status == "up" for consumer in showing(world, "done"))
    for partition in brokers[0].epochs if brokers else ():
        leader = newest_view(brokers, partition)
        if partition not in leader.leads:
            return f"partition {partition} has no leader"
        log, in_sync = leader.logs[partition], leader.in_sync[partition]
        for broker in brokers:
            if partition in broker.logs and (broker.logs[partition] != log or broker.id not in in_sync):
                return f"{broker.id} has not caught up with partition {partition}"
        if has_readers and leader.committed[partition] < len(log):
            return f"the group has not finished partition {partition}"
    return True


for _added in (shipped_once, all_catch_up):  # for "copy as code"
    vars(_added)["code"] = f"kafka.properties.{_added.__name__}"
