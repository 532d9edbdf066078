"""A broker: it leads some partitions, and copies others from their leaders.

Sources: Kafka's Partition, Replica and AbstractFetcherThread. G1 to G3 are the guarantees in the course's notes.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any, ClassVar

from dslab.sim.commands import ANY_TEXT
from dslab.sim.staging import Staging

from .controller import HEARTBEAT, AlterPartition, Controller, Register, RegisterEmpty
from .messages import (
    ConsumerFetch,
    Diverged,
    Fetch,
    Fetched,
    Leaders,
    NotEnoughReplicas,
    Produce,
    Produced,
    Record,
    Records,
)

LONGEST_LAG = 600  # ms for which a follower may stay behind: "replica.lag.time.max.ms"
COMMANDS = ANY_TEXT


@dataclass
class Leadership:
    """What the leader of a partition remembers during one epoch."""

    start: int  # the end of its log at its election
    caught_up_at: dict[str, float]  # each follower has all that the log held at this time
    last_fetch: dict[str, tuple[float, int]] = field(default_factory=dict)  # its time, and the log's end then
    ends: dict[str, int] = field(default_factory=dict)  # of the followers' logs
    fetches: dict[str, Fetch | ConsumerFetch] = field(default_factory=dict)  # held until there is something new
    replies: dict[str, Produced] = field(default_factory=dict)  # held until the high-water mark has passed
    proposal: AlterPartition | None = None  # which the controllers may or may not have granted

    def note_fetch(self, follower: str, offset: int, log_end: int, now: float) -> None:
        """Under load, a follower never has the whole log. It is enough to have all that was there at its last fetch."""
        then, end_then = self.last_fetch.get(follower, (now, log_end))
        if offset >= end_then:
            self.caught_up_at[follower] = now if offset == log_end else then
        self.ends[follower], self.last_fetch[follower] = offset, (now, log_end)


def last_epoch(log: list[Record]) -> int:
    """Returns the epoch of the last record, or -1 for an empty log."""
    return log[-1].epoch if log else -1


def up_to_epoch(log: list[Record], epoch: int) -> list[Record]:
    """Returns the log without the records of later epochs."""
    return [record for record in log if record.epoch <= epoch]


class Broker(Controller):
    """One broker. All that it shows is its own belief, which is stale while it hears from no controller."""

    logs: dict[int, list[Record]]
    high_water: dict[int, int]
    epochs: dict[int, int]
    durable = {**Controller.durable, "logs": {}, "high_water": {}, "epochs": {}, "committed": {}}
    shows = (
        "logs",
        "high_water",
        "leads",
        "leaders",
        "epochs",
        "in_sync",
        "elected_as",
        "min_in_sync",
        "registered",
        "controller",
        "is_controller",
        "fenced",
        "members",
        "committed",
    )
    shown_as = ("broker", "kafka")
    caption: ClassVar[Any] = (
        "{epochs.1?}[crown] leads {leads}",
        "{leads?}{is_controller?}[crown] leader, controller",
        "{leads?}[crown] leader",
        "{is_controller?}controller",
        "{registered?}{logs?}follower",
        "{registered?}no replica",
        "starting",
    )
    staging = Staging(
        picture="Cluster", labels=dict.fromkeys(["AppendEntries", "Appended", "RequestPreVote", "PreVote"], "")
    )
    idempotence = True

    def on_start(self) -> None:
        super().on_start()
        if self.has_new_disk:
            self.epochs = dict.fromkeys(range(self.partitions), -1)  # Kafka's number for an unknown epoch
        self.leading: dict[int, Leadership] = {}
        self.leaders: dict[int, str] = {}
        self.in_sync: dict[int, list[str]] = {}
        self.elected_as: dict[int, str] = {}
        self.fenced: list[str] = []
        self.members: list[str] = []
        self.take_roles()
        self.set_timer("tick", after=HEARTBEAT)

    @property
    def registered(self) -> bool:
        """Whether it has caught up with the metadata since it started. Until then, it serves nobody."""
        return self.topic.starts[self.id] == self.starts

    @property
    def leads(self) -> list[int]:
        return sorted(self.leading)

    def on_tick_timeout(self) -> None:
        self.set_timer("tick", after=HEARTBEAT)
        if self.controller and (not self.registered or self.id in self.fenced):
            self.send(self.controller, RegisterEmpty(self.starts) if self.has_new_disk else Register(self.starts))
        for partition in self.logs:
            if partition in self.leading:
                self.review_in_sync(partition)
            else:
                self.fetch(partition)

    def apply(self, entry: Any) -> None:
        super().apply(entry)
        if isinstance(entry.command, RegisterEmpty):
            for lead in self.leading.values():  # or it would count as in sync for what its old disk had (G2)
                lead.ends.pop(entry.client, None)

    def metadata_changed(self) -> None:
        super().metadata_changed()
        self.take_roles()

    def take_roles(self) -> None:
        """Leads or follows each partition, as the controllers have decided."""
        if not self.registered:
            return
        self.has_new_disk = False
        self.fenced, self.members = list(self.topic.fenced), list(self.group.members)
        self.committed = dict(self.group.committed) if self.members or self.group.generation > 1 else {}
        for partition, decided in enumerate(self.topic.partitions):
            is_new_epoch = decided.epoch != self.epochs.get(partition)
            self.leaders[partition], self.epochs[partition] = decided.leader, decided.epoch
            self.in_sync[partition], self.elected_as[partition] = list(decided.in_sync), decided.elected_as
            if is_new_epoch and self.id in decided.replicas:
                self.begin_epoch(partition, decided.replicas)
            if lead := self.leading.get(partition):
                if lead.proposal and lead.proposal.version != decided.version:
                    lead.proposal = None
                self.serve(partition)

    def begin_epoch(self, partition: int, replicas: list[str]) -> None:
        log = self.logs.setdefault(partition, [])
        self.high_water.setdefault(partition, 0)
        if self.leaders[partition] == self.id:  # it keeps its whole log, also above the mark (G3)
            self.leading[partition] = Leadership(len(log), {name: self.now for name in replicas if name != self.id})
        else:
            self.leading.pop(partition, None)
            self.fetch(partition)

    # ---- producers and consumers

    def on_find_leaders(self, sender: str, m: object) -> None:
        if self.registered:
            self.send(sender, Leaders(list(self.leaders.values()), list(self.epochs.values())))

    def on_produce(self, sender: str, m: Produce) -> None:
        if m.partition not in self.leading:
            self.on_find_leaders(sender, m)
        elif m.acks == "all" and len(self.in_sync[m.partition]) < self.min_in_sync:
            self.send(sender, NotEnoughReplicas(m.value))
        else:
            reply = Produced(m.number, m.value, self.store_order(sender, m))
            if m.acks == "all":
                self.leading[m.partition].replies[sender] = reply
            else:
                self.send(sender, reply)  # although no follower has the order yet
            self.serve(m.partition)

    def store_order(self, producer: str, m: Produce) -> int:
        """Appends an order, unless it is recognised as a retry. Returns its offset."""
        log = self.logs[m.partition]
        for offset, record in enumerate(log):
            if self.idempotence and (record.producer, record.number) == (producer, m.number):
                return offset
        log.append(Record(self.epochs[m.partition], m.key, m.value, producer, m.number))
        return len(log) - 1

    def on_consumer_fetch(self, sender: str, m: ConsumerFetch) -> None:
        if m.partition in self.leading:
            self.leading[m.partition].fetches[sender] = m
            self.serve(m.partition)

    # ---- the leader

    def on_fetch(self, sender: str, m: Fetch) -> None:
        """A fetch also tells the leader how much the follower has."""
        if m.partition not in self.leading or m.epoch != self.epochs[m.partition]:
            return
        log, lead = self.logs[m.partition], self.leading[m.partition]
        shared = up_to_epoch(log, m.last_epoch)
        if last_epoch(shared) < m.last_epoch or len(shared) < m.offset:
            self.send(sender, Diverged(m, last_epoch(shared), len(shared)))
        elif m.offset >= lead.ends.get(sender, 0):
            lead.note_fetch(sender, m.offset, len(log), self.now)
            lead.fetches[sender] = m
            self.serve(m.partition)

    def replicated(self, partition: int) -> int:
        """Returns the offset up to which the high-water mark may advance (G1)."""
        lead, in_sync = self.leading[partition], self.in_sync[partition]
        if len(in_sync) < self.min_in_sync:
            return 0
        if lead.proposal:  # the controllers could elect a member of either set
            in_sync = [*in_sync, *lead.proposal.in_sync]
        ends = {**lead.ends, self.id: len(self.logs[partition])}
        return min(ends.get(name, 0) for name in in_sync)

    def serve(self, partition: int) -> None:
        """Advances the high-water mark, and answers the held requests that can now be answered."""
        log, lead = self.logs[partition], self.leading[partition]
        mark = self.high_water[partition] = max(self.high_water[partition], self.replicated(partition))
        for producer, reply in list(lead.replies.items()):
            if reply.offset < mark:
                self.send(producer, lead.replies.pop(producer))
        for reader, request in list(lead.fetches.items()):
            if isinstance(request, Fetch) and (request.offset < len(log) or request.high_water < mark):
                self.send(reader, Fetched(request, log[request.offset :], mark))
                del lead.fetches[reader]
            elif request.offset < mark:
                self.send(reader, Records(partition, request.offset, log[request.offset : mark]))
                del lead.fetches[reader]

    def review_in_sync(self, partition: int) -> None:
        """Asks the controllers to change the in-sync replicas. A leader cannot do that by itself."""
        lead, decided = self.leading[partition], self.topic.partitions[partition]
        wanted = [name for name in decided.replicas if name == self.id or self.keeps_up(partition, name)]
        if lead.proposal is None and wanted != decided.in_sync:
            lead.proposal = AlterPartition(partition, decided.version, wanted)
        if lead.proposal and self.controller:
            self.send(self.controller, lead.proposal)

    def keeps_up(self, partition: int, follower: str) -> bool:
        lead = self.leading[partition]
        end = lead.ends.get(follower, -1)
        is_recent = self.now - lead.caught_up_at[follower] <= LONGEST_LAG
        if follower in self.in_sync[partition]:
            return is_recent or end == len(self.logs[partition])
        # A new leader's mark may be behind that of the old one, so the mark alone is not enough (G2).
        return is_recent and follower not in self.fenced and end >= max(self.high_water[partition], lead.start)

    # ---- a follower

    def next_fetch(self, partition: int) -> Fetch:
        log = self.logs[partition]
        return Fetch(partition, self.epochs[partition], len(log), last_epoch(log), self.high_water[partition])

    def fetch(self, partition: int) -> None:
        if leader := self.leaders.get(partition):
            self.send(leader, self.next_fetch(partition))

    def is_current(self, request: Fetch) -> bool:
        """Whether an answer to this request still fits. One from the leader of an earlier epoch does not."""
        return self.registered and request == self.next_fetch(request.partition)

    def on_fetched(self, sender: str, m: Fetched) -> None:
        if self.is_current(m.request):
            partition = m.request.partition
            self.logs[partition].extend(m.records)
            self.high_water[partition] = m.high_water
            self.fetch(partition)

    def on_diverged(self, sender: str, m: Diverged) -> None:
        """Truncates to where that epoch ends in both logs (G3). The next fetch shows whether more must go."""
        if self.is_current(m.request):
            partition = m.request.partition
            self.logs[partition] = up_to_epoch(self.logs[partition], m.last_epoch)[: m.end]
            self.high_water[partition] = min(self.high_water[partition], len(self.logs[partition]))
            self.fetch(partition)
