"""Gives the brokers and clients of a recorded cluster the fields that a lab's views read."""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise
from typing import Any

from dslab.lessons.clusters.replay import ReplayWriter, States
from dslab.sim import Node
from dslab.sim.properties import Violation, World, title, violation
from dslab.sim.wording import count
from dslab.view.words import Said
from dslab.widgets.live import Replay

from .moments import Client, Moment, Recording
from .sentences import tell_moment, tell_situation

SHOP = "shop"  # stands for the world outside Kafka, since `lab.ship` names no client
_NOT_BEGUN = Moment(0, "start", "", {}, dict.fromkeys(("b1", "b2", "b3"), "up"), {}, {}, {}, (), (), {})


class ObservedBroker(Node):
    """Declares how a broker is drawn."""

    shown_as = ("broker",)
    caption = (
        "{leads?}{is_controller?}[crown] leader, controller",
        "{leads?}[crown] leader",
        "{is_controller?}controller",
        "{logs?}follower",
    )


class ObservedProducer(Node):
    """Declares how a client that reads nothing is drawn."""

    shown_as = ("producer",)


class ObservedConsumer(Node):
    """Declares how a client that only reads is drawn."""

    shown_as = ("consumer",)


class ObservedApplication(Node):
    """Declares how a client that reads and writes is drawn."""

    shown_as = ("producer", "consumer")


def no_acknowledged_message_lost(world: World) -> Violation | None:
    """A partition's leader has every message that was acknowledged."""
    for broker in world.servers:
        for partition, lost in getattr(broker, "lost", {}).items():
            if lost:
                text = f"The leader of {partition} is missing {count(len(lost), 'acknowledged message')}."
                return violation(text, nodes=[broker.newest_leaders[partition] or broker.id])
    return None


@title("Acknowledged orders are kept")
def acknowledged_are_kept(world: World) -> Violation | None:
    """A partition's newest leader has every acknowledged order, at the offset reported to the producer."""
    return no_acknowledged_message_lost(world)


def each_order_once(world: World) -> str | None:
    """No order is shipped twice."""
    done = getattr(world.nodes[SHOP], "done", [])
    return "A customer receives the same order twice." if done and done[-1] in done[:-1] else None


def no_order_lost(world: World) -> str | None:
    """No consumer leaves an order unshipped behind its committed offset."""
    for partition, offset in getattr(world.nodes[SHOP], "skipped", []):
        return f"The group has committed past offset {offset} of {partition}, but that order has not been shipped."
    return None


def replay_cluster(recording: Recording, keeps_up: bool = False) -> Replay:
    """Returns the run as a lab plays it."""
    moments = recording.moments or (_NOT_BEGUN,)
    last = moments[-1]
    clients = {name: _class_of(client) for name, client in last.clients.items()}
    properties: list[Callable[..., Any]] = [each_order_once, no_order_lost] if last.shipped else []
    if any(now.groups or set(now.brokers.values()) != {"up"} for now in moments):
        properties.append(no_acknowledged_message_lost)
    if has_shop := bool(last.shipped or last.database):
        clients[SHOP] = ObservedConsumer
    writer = ReplayWriter(recording.system or "Kafka", dict.fromkeys(last.brokers, ObservedBroker), clients, keeps_up)

    def states(now: Moment) -> States:
        found = {broker: _broker(now, broker) for broker in now.brokers}
        found |= {name: _client(client) for name, client in now.clients.items()}
        if has_shop:
            skipped = list(map(list, now.skipped)) if last.shipped else []
            found[SHOP] = {"done": list(map(list, now.shipped)), "skipped": skipped, "database": dict(now.database)}
        return found

    started = len(last.brokers) - 1 if recording.moments else 0
    running = "The brokers are running" if len(last.brokers) > 1 else "One broker is running"
    opening = (running, "") if recording.moments else ("Three brokers", recording.note)
    writer.start(states(moments[started]), Said(opening))
    for before, now in pairwise(moments[started:]):
        writer.add(now, states(now), tell_moment(before, now, moments), tell_situation(now))
    return writer.finish(recording.until, properties)


def _class_of(client: Client) -> type[Node]:
    if not (client.group or client.places):
        return ObservedProducer
    return ObservedApplication if client.acked else ObservedConsumer


def _broker(now: Moment, broker: str) -> dict[str, Any]:
    """The high-water mark is worked out from the logs. b1 also carries what is known of the cluster as a whole."""
    beliefs = {name: now.belief(broker, name) for name in now.partitions}
    led = [partition for partition in now.partitions.values() if partition.leader == broker]
    state: dict[str, Any] = {
        "logs": {name: list(map(list, log)) for (owner, name), log in now.logs.items() if owner == broker},
        "leaders": {name: belief.leader for name, belief in beliefs.items()},
        "epochs": {name: belief.epoch for name, belief in beliefs.items() if belief.epoch is not None},
        "in_sync": {name: list(belief.in_sync) for name, belief in beliefs.items()},
        "leads": any(belief.leader == broker for belief in beliefs.values()),
        "is_controller": now.controllers.get(broker) == broker,
        "high_water": {own.name: own.readable for own in led if len(own.in_sync) >= own.needs},
        "min_in_sync": {name: partition.needs for name, partition in now.partitions.items()},
    }
    if broker == "b1":
        state["lost"] = {name: list(map(list, partition.lost)) for name, partition in now.partitions.items()}
        state["newest_leaders"] = {name: partition.leader for name, partition in now.partitions.items()}
        state["committed"] = {}
        for name, partition in now.partitions.items():
            for group, offset in partition.saved.items():
                state["committed"].setdefault(group, {})[name] = offset
    return state


def _client(client: Client) -> dict[str, Any]:
    return {
        "acked": list(map(list, client.acked)),
        "group": client.group,
        "assigned": list(client.partitions),
        "positions": dict(client.places),
    }
