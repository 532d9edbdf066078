"""The state of a topic in the same terms for the model and for real brokers, so that the two can be compared."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

from dslab.lessons.clusters.twin import Outcome

from .partition import Belief

BROKERS = ["b1", "b2", "b3"]


@dataclass
class Snapshot:
    """Brokers have the model's names, and an order is identified by its offset and its value."""

    acknowledged: list[tuple[int, int, str]] = field(default_factory=list)  # partition, offset and value
    logs: dict[int, dict[str, list[str]]] = field(default_factory=dict)  # by partition and broker
    beliefs: dict[int, dict[str, Belief]] = field(default_factory=dict)  # a broker that is starting has none

    def newest(self, partition: int) -> Belief:
        """Return a belief of the highest epoch."""
        return max(self.beliefs[partition].values(), key=lambda belief: belief.epoch, default=Belief(None, 0, []))

    def facts(self) -> set[str]:
        """List what a repeat can wait for. Epochs, offsets and retries are left out, because timing decides them."""
        acknowledged = Counter(order for _, _, order in self.acknowledged)
        facts = {f"{order} is acknowledged" for order in _name_apart(acknowledged)}
        for partition, logs in self.logs.items():
            where = f" of partition {partition}" if len(self.logs) > 1 else ""
            for broker, log in logs.items():  # a further copy is a retry, unless it was acknowledged too
                stored = {order: min(log.count(order), acknowledged[order] or 1) for order in log}
                facts |= {f"{broker} has {order}" for order in _name_apart(stored)}
            for broker, belief in self.beliefs[partition].items():
                facts.add(f"{broker} regards {belief.leader or 'no broker'} as the leader{where}")
                if belief.leader == broker:
                    followers = set(belief.in_sync) - {broker}
                    facts |= {f"{broker} counts {follower} as an in-sync replica{where}" for follower in followers}
        return facts

    def outcome(self) -> Outcome:
        """Answer the questions of the comparison. Without a leader, the longest log counts."""
        kept, leaders = {}, []
        for partition, logs in self.logs.items():
            leader = self.newest(partition).leader
            kept[partition] = logs[leader] if leader else max(logs.values(), key=len)
            leaders.append(leader or "nobody")
        agree = all(log == kept[partition] for partition, logs in self.logs.items() for log in logs.values())
        stored = [(partition, offset, order) for partition, log in kept.items() for offset, order in enumerate(log)]
        lost = Counter(self.acknowledged) - Counter(stored)  # two leaders may acknowledge equal orders at one offset
        return {
            "Which orders were acknowledged?": _list_orders(self.acknowledged),
            "Which of them are lost?": _list_orders(lost.elements()),
            "Who is leader at the end?": ", ".join(leaders),
            "Are the replicas identical?": "yes" if agree else "no",
        }


def _name_apart(counts: Mapping[str, int]) -> Iterator[str]:
    for order, count in counts.items():
        yield f"order {order}"
        yield from (f"order {order} (sent {times} times)" for times in range(2, count + 1))


def _list_orders(orders: Iterable[tuple[int, int, str]]) -> str:
    values = [value for _, _, value in orders]
    return ", ".join(sorted(values, key=lambda value: (len(value), value))) or "none"
