"""The controllers' state machine: who leads each partition, who is in sync, and which consumer reads what.

Each broker applies the same changes in the same order to its own copy. Source: Kafka's PartitionChangeBuilder.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field


def named(letter: str, nodes: Iterable[str]) -> list[str]:
    """Picks the brokers ("b") or the consumers ("c") among these nodes."""
    return sorted(node for node in nodes if node.startswith(letter))


def replicas_of(partition: int, brokers: list[str]) -> list[str]:
    """Lists the brokers in the order in which a partition prefers them."""
    first = partition % len(brokers)
    return brokers[first:] + brokers[:first]


@dataclass
class Partition:
    """What the controllers have decided about one partition."""

    replicas: list[str]
    in_sync: list[str]
    leader: str  # "" while it has none
    last_leader: str
    eligible: list[str] = field(default_factory=list)  # out of sync, but with everything below the high-water mark
    elected_as: str = "in sync"  # or "eligible" or "unclean"
    epoch: int = 0  # grows with each change of leader
    version: int = 0  # grows with every change


@dataclass
class Topic:
    """The partitions, and what is known of their brokers."""

    partitions: list[Partition]
    min_in_sync: int
    unclean: bool
    starts: dict[str, int]  # how often each broker had started when it last registered
    fenced: list[str] = field(default_factory=list)  # brokers whose session has run out

    def fence(self, broker: str, restarted: bool = False) -> None:
        """Takes a broker out of sync, and gives its partitions to others."""
        self.fenced = sorted({*self.fenced, broker})
        for partition in self.partitions:
            self.set_in_sync(partition, partition.in_sync)
            if restarted and broker in partition.eligible:
                partition.eligible.remove(broker)  # Kafka does not trust a disk after a crash
            self.elect(partition)

    def register(self, broker: str, starts: int) -> None:
        """Admits a broker that was fenced or has restarted."""
        if starts < self.starts[broker]:
            return
        if starts > self.starts[broker]:
            self.starts[broker] = starts
            self.fence(broker, restarted=True)
        self.fenced = [name for name in self.fenced if name != broker]
        for partition in self.partitions:
            self.elect(partition)

    def alter(self, number: int, version: int, in_sync: list[str]) -> None:
        """Grants a leader's request, unless the partition has changed since. So a deposed leader changes nothing."""
        if version == self.partitions[number].version:
            self.set_in_sync(self.partitions[number], in_sync)

    def set_in_sync(self, partition: Partition, wanted: list[str]) -> None:
        complete = [*partition.in_sync, *partition.eligible]
        partition.in_sync = [name for name in partition.replicas if name in wanted and name not in self.fenced]
        partition.version += 1
        partition.eligible = []
        if len(partition.in_sync) < self.min_in_sync:  # the mark stops, so whoever drops out now misses nothing
            partition.eligible = [name for name in complete if name not in partition.in_sync]

    def elect(self, partition: Partition) -> None:
        """Finds a leader if the partition needs one. Unlike Raft, this compares no logs."""
        if partition.leader in partition.in_sync:
            return
        alive = [name for name in partition.replicas if name not in self.fenced]
        complete = partition.in_sync or partition.eligible or [partition.last_leader]
        leader = next((name for name in alive if name in complete), "")
        partition.elected_as = "in sync" if partition.in_sync else "eligible"
        if not leader and alive and self.unclean:
            leader, partition.eligible, partition.elected_as = alive[0], [], "unclean"
        if leader != partition.leader:
            partition.leader = leader
            partition.epoch += 1
        if leader:
            partition.last_leader = leader
            self.set_in_sync(partition, partition.in_sync or [leader])


@dataclass
class Group:
    """A consumer group. In a rebalance, all members give up their partitions and join again."""

    members: list[str]
    committed: dict[int, int]  # for each partition, the next offset to read
    generation: int = 1
    awaited: list[str] = field(default_factory=list)  # during a rebalance, those that have not joined again

    def join(self, consumer: str, generation: int) -> None:
        if generation == self.generation:
            self.members = sorted({*self.members, consumer})
            self.rebalance(settled=consumer)

    def expel(self, consumer: str) -> None:
        if consumer in self.members:
            self.members.remove(consumer)
            self.rebalance(settled=consumer)

    def rebalance(self, settled: str) -> None:
        """Begins or continues a rebalance, which no longer waits for this consumer."""
        self.awaited = [name for name in self.awaited or self.members if name != settled]
        if not self.awaited:
            self.generation += 1

    def commit(self, consumer: str, generation: int, partition: int, offset: int) -> None:
        if generation == self.generation and consumer in self.members:  # the generation is a fencing token
            self.committed[partition] = max(offset, self.committed[partition])

    def share_of(self, consumer: str) -> list[int] | None:
        """Deals the partitions out in turn. Returns None if this consumer must join first."""
        if self.awaited or consumer not in self.members:
            return None
        return list(self.committed)[self.members.index(consumer) :: len(self.members)]
