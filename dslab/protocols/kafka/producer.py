"""A producer: it chooses a partition for each order, and sends the order until that partition's leader has it."""

from __future__ import annotations

from zlib import crc32

from dslab.sim import Client
from dslab.sim.staging import Staging

from .messages import FindLeaders, Leaders, NotEnoughReplicas, Produce, Produced
from .metadata import named, replicas_of

REQUEST_TIMEOUT = 500  # ms


def partition_of(key: str, partitions: int) -> int:
    """Hashes a key as confluent-kafka does by default. The Java client uses another function."""
    return crc32(key.encode()) % partitions


class Producer(Client):
    """Sends one order at a time. The command "ann=4" is order 4 with the key ann, and "4" has no key."""

    acked: list[tuple[int, int, str, str]]  # partition, offset, key and value
    durable = {"acked": [], "number": 0}
    shows = ("number", "command", "contact", "acked")
    shown_as = ("producer", "kafka")
    caption = "{#acked} acked"
    staging = Staging(role="producer")
    chooses_server = True  # so generated requests name no server
    acks: int | str = "all"
    partitions, partitioner = 1, "key"

    def on_start(self) -> None:
        super().on_start()
        self.brokers = named("b", self.peers)
        self.leaders = [replicas_of(partition, self.brokers)[0] for partition in range(self.partitions)]
        self.epochs = [0] * self.partitions

    def request_for(self, command: object, number: int) -> Produce:
        key, _, value = str(command).rpartition("=")
        if key and self.partitioner == "key":
            return Produce(number, partition_of(key, self.partitions), key, value, self.acks)
        return Produce(number, (number - 1) % self.partitions, key, value, self.acks)

    def invoke(self, command: object, to: str | None) -> None:
        """The partition decides which broker is asked, whatever `to` says."""
        super().invoke(command, self.leaders[self.request_for(command, self.number + 1).partition])

    def _ask(self) -> None:
        self.request = self.request_for(self.command, self.number)
        self.contact = self.leaders[self.request.partition]
        self.send(self.contact, self.request)
        self.set_timer("retry", after=REQUEST_TIMEOUT)

    def on_produced(self, sender: str, m: Produced) -> None:
        if self._open and m.number == self.number:
            self.acked.append((self.request.partition, m.offset, self.request.key, m.value))
            self.complete(f"offset {m.offset}")

    def on_not_enough_replicas(self, sender: str, m: NotEnoughReplicas) -> None:
        """It tries again when its timer runs out."""

    def on_retry_timeout(self) -> None:
        for broker in self.brokers:  # only now: it stays with a deposed leader for as long as that one acknowledges
            self.send(broker, FindLeaders())
        self._ask()

    def on_leaders(self, sender: str, m: Leaders) -> None:
        for partition, (leader, epoch) in enumerate(zip(m.leaders, m.epochs, strict=True)):
            if leader and epoch > self.epochs[partition]:
                self.leaders[partition], self.epochs[partition] = leader, epoch
        if self._open and self.contact != self.leaders[self.request.partition]:
            self._ask()
