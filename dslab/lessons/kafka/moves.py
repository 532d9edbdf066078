"""Reads from a run of the model what to do to real brokers, in which order, and what to wait for in between."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

from dslab.protocols.kafka.protocol import LATENCY
from dslab.sim import Trace, World

from .partition import Belief
from .snapshot import BROKERS, Snapshot

_FAULTS, _REPAIRS = ("crash", "pause", "partition"), ("restart", "resume", "heal")
_COPIED_US = 2 * LATENCY[1] * 1000  # by then, an order has reached the leader and its followers


@dataclass
class Move:
    """A fault, a repair, an "order" or the "end". The facts `gained` and `dropped` lead up to it."""

    kind: str
    node: str
    detail: dict[str, Any]
    time_us: int
    before: Snapshot
    gained: set[str] = field(default_factory=set)
    dropped: set[str] = field(default_factory=set)


def read_moves(model: Trace) -> list[Move]:
    """List a run's moves. An order counts when its producer first sends it, which may be long after its request."""
    orders: dict[tuple[str, int], dict[str, Any]] = {}
    for message in model.messages:
        if message.type == "Produce":
            orders.setdefault((message.source, message.fields["number"]), dict(message.fields))
        elif message.type == "Produced":
            order = orders[message.target, message.fields["number"]]
            order.setdefault("acknowledged_by", message.source)
            order.setdefault("offset", message.fields["offset"])
    moves: list[Move] = []
    events = iter(model.events)
    next(events)
    for world in model.states():  # which is one event behind
        if (event := next(events, None)) is None:
            moves.append(Move("end", "", {}, model.until_us, _snapshot(world)))
            break
        node, detail = event.node or "", event.detail or {}
        if event.kind == "invoke":
            moves.append(Move("order", node, orders[node, detail["number"]], event.time_us, _snapshot(world)))
        elif event.kind in (*_FAULTS, *_REPAIRS) and "ignored" not in detail:
            moves.append(Move(event.kind, node, detail, event.time_us, _snapshot(world)))
    _order_by_effect(moves)
    _note_changes(moves)
    return moves


def _order_by_effect(moves: list[Move]) -> None:
    """Swap neighbours that take effect in the other order. Real messages are too quick to be caught on their way."""
    for place in range(len(moves) - 1):
        first, second = moves[place : place + 2]
        if first.kind == "order" and _catches(second, first):
            second.before = first.before
        elif first.kind == "heal" and second.kind == "order" and _is_taken_by_deposed_leader(second):
            taken = second.detail["partition"], second.detail["offset"], second.detail["value"]
            acknowledged = [*first.before.acknowledged, taken]
            second.before, first.before = first.before, replace(first.before, acknowledged=acknowledged)
        else:
            continue
        moves[place : place + 2] = second, first


def _catches(fault: Move, order: Move) -> bool:
    """Whether a fault comes before an order is stored. A cut also destroys the copies on their way to the followers."""
    if fault.kind not in _FAULTS or fault.node == order.node or fault.time_us > order.time_us + _COPIED_US:
        return False
    value, partition = order.detail["value"], order.detail["partition"]
    earlier = order.before.logs[partition]  # which may have an equal order already
    copies = sum(log.count(value) > earlier[name].count(value) for name, log in fault.before.logs[partition].items())
    return copies < (2 if fault.kind == "partition" else 1)


def _is_taken_by_deposed_leader(order: Move) -> bool:
    """Whether a broker acknowledged an order before it had heard of its successor."""
    partition, broker = order.detail["partition"], order.detail.get("acknowledged_by", "")
    belief = order.before.beliefs[partition].get(broker)
    return belief is not None and belief.leader == broker != order.before.newest(partition).leader


def _note_changes(moves: list[Move]) -> None:
    """Leave out a change that the model undoes by itself, because real brokers may pass through it unseen."""
    facts = [move.before.facts() for move in moves]
    lasting = facts[-1]
    for place in reversed(range(1, len(moves))):
        if moves[place].kind != "order":
            lasting = facts[place]
        moves[place].gained = (facts[place] - facts[place - 1]) & lasting
        moves[place].dropped = facts[place - 1] - facts[place] - lasting


def _snapshot(world: World) -> Snapshot:
    snapshot = Snapshot()
    for producer in world.nodes.values():
        for partition, offset, _, value in vars(producer).get("acked", ()):
            snapshot.acknowledged.append((partition, offset, value))
    for name in BROKERS:
        broker = world.nodes[name]
        for partition, epoch in broker.epochs.items():
            logs, beliefs = snapshot.logs.setdefault(partition, {}), snapshot.beliefs.setdefault(partition, {})
            if partition in broker.logs:
                logs[name] = [record.value for record in broker.logs[partition]]
            if partition in broker.leaders:
                beliefs[name] = Belief(broker.leaders[partition] or None, epoch, list(broker.in_sync[partition]))
    return snapshot
