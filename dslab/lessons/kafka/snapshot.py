"""The state of a topic in the same terms for the model and for real brokers, so that the two can be compared."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from dslab.lessons.clusters.twin import Outcome
from dslab.protocols.kafka.metadata import replicas_of

from .partition import Belief

BROKERS = ["b1", "b2", "b3"]


@dataclass
class Snapshot:
    """Brokers have the model's names, and an order is given by its value."""

    acknowledged: list[tuple[int, str]] = field(default_factory=list)  # partition and order
    logs: dict[int, dict[str, list[str]]] = field(default_factory=dict)  # by partition and broker
    beliefs: dict[int, dict[str, Belief]] = field(default_factory=dict)  # a broker that is starting has none

    def newest(self, partition: int) -> Belief:
        """Return a belief of the highest epoch."""
        return max(self.beliefs[partition].values(), key=lambda belief: belief.epoch, default=Belief(None, 0, []))

    def facts(self) -> set[str]:
        """List what a repeat can wait for. Epochs, offsets and retries are left out, because timing decides them."""
        facts = {f"order {order} is acknowledged" for _, order in self.acknowledged}
        for partition, logs in self.logs.items():
            where = f" of partition {partition}" if len(self.logs) > 1 else ""
            facts |= {f"{broker} has order {order}" for broker, log in logs.items() for order in log}
            for broker, belief in self.beliefs[partition].items():
                facts.add(f"{broker} takes {belief.leader or 'nobody'} for the leader{where}")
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
            if leader == replicas_of(partition, BROKERS)[0]:
                leaders.append("the first leader")
            else:
                leaders.append("another broker" if leader else "nobody")
        agree = all(log == kept[partition] for partition, logs in self.logs.items() for log in logs.values())
        lost = [order for partition, order in self.acknowledged if order not in kept[partition]]
        return {
            "Which orders were acknowledged?": _list_orders(order for _, order in self.acknowledged),
            "Which of them are lost?": _list_orders(lost),
            "Who leads at the end?": ", ".join(leaders),
            "Are the replicas equal?": "yes" if agree else "no",
        }


def _list_orders(orders: Iterable[str]) -> str:
    return ", ".join(sorted(orders, key=lambda order: (len(order), order))) or "none"
