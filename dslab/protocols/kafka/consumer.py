"""A member of the consumer group. It ships an order and commits its offset in two steps, and may crash in between."""

from __future__ import annotations

from typing import Any

from dslab.sim import Node
from dslab.sim.staging import Staging

from .controller import HEARTBEAT, GroupHeartbeat, GroupState, JoinGroup, OffsetCommit
from .messages import ConsumerFetch, Record, Records
from .metadata import named

POLL = 40  # ms for which an idle consumer lets orders gather


class Consumer(Node):
    """Handles one order at a time, and waits for each commit."""

    done: list[tuple[int, int, str, str]]  # what it has shipped, which no crash undoes: partition, offset, key, value
    version: int  # of the newest GroupState, so that it never acts on an older one
    starts: int
    durable = {"done": [], "version": 0, "starts": 0}
    shows = ("group", "generation", "assigned", "positions", "step", "order", "done")
    shown_as = ("consumer", "kafka")
    caption = ("{step=joining?}joining", "reads {assigned}", "no partition")
    staging = Staging(role="consumer")
    group, commit, gap = "shop", "after", 50

    def on_start(self) -> None:
        self.starts += 1
        self.generation = 0
        self.coordinator = ""  # the broker that has answered since the last tick
        self.leaders: list[str] = []
        self.give_up_partitions()
        self.on_tick_timeout()

    def on_tick_timeout(self) -> None:
        self.set_timer("tick", after=HEARTBEAT)
        self.tell_coordinator()
        self.coordinator = ""
        for partition in self.assigned:
            self.fetch(partition)

    # ---- the group

    def tell_coordinator(self) -> None:
        request: object = GroupHeartbeat()
        if self.step == "committing":
            request = OffsetCommit(self.generation, self.order[0], self.order[1] + 1)
        elif self.step == "joining" and self.generation:
            request = JoinGroup(self.generation)
        for broker in [self.coordinator] if self.coordinator else named("b", self.peers):
            self.send(broker, request)

    def give_up_partitions(self) -> None:
        self.step = "joining"  # or "idle", "working" (between the two steps) or "committing"
        self.order: Any = None  # the one in hand, as in `done`
        self.assigned: list[int] = []
        self.positions: dict[int, int] = {}  # the next offset to handle
        self.fetched: dict[int, list[Record]] = {}  # the records from there on
        self.must_join = False
        self.cancel_timer("work")
        self.cancel_timer("poll")

    def on_group_state(self, sender: str, m: GroupState) -> None:
        if m.version < self.version:
            return
        self.version, self.coordinator, self.leaders = m.version, sender, m.leaders
        if m.generation > self.generation:
            self.begin_generation(m)
        elif self.step != "joining":
            self.must_join = m.assigned is None
            if self.step == "committing" and m.committed[self.order[0]] > self.order[1]:
                self.after_commit()
            elif self.step == "idle" and self.must_join:
                self.take_next()

    def begin_generation(self, m: GroupState) -> None:
        has_restarted = self.generation == 0 and self.starts > 1
        self.generation = m.generation
        self.give_up_partitions()
        if m.assigned is None or has_restarted:
            self.tell_coordinator()
            return
        self.step, self.assigned = "idle", list(m.assigned)
        for partition in self.assigned:  # the committed offset is all that it learns of earlier work
            self.positions[partition], self.fetched[partition] = m.committed[partition], []
            self.fetch(partition)

    # ---- reading

    def fetch_offset(self, partition: int) -> int:
        return self.positions[partition] + len(self.fetched[partition])

    def fetch(self, partition: int) -> None:
        if self.leaders[partition]:
            self.send(self.leaders[partition], ConsumerFetch(partition, self.fetch_offset(partition)))

    def on_records(self, sender: str, m: Records) -> None:
        if m.partition in self.assigned and m.offset == self.fetch_offset(m.partition):
            self.fetched[m.partition].extend(m.records)
            self.fetch(m.partition)
            if self.step == "idle" and not self.is_timer_set("poll"):
                self.set_timer("poll", after=POLL)

    def on_poll_timeout(self) -> None:
        self.take_next()

    # ---- the two steps

    def take_next(self) -> None:
        self.step, self.order = "idle", None
        if self.must_join:  # only between two orders, so a rebalance by itself repeats nothing
            self.give_up_partitions()
            self.tell_coordinator()
        elif ready := [partition for partition in self.assigned if self.fetched[partition]]:
            partition = ready[-1]  # any would do: there is no order across partitions
            record = self.fetched[partition].pop(0)
            self.order = partition, self.positions[partition], record.key, record.value
            self.positions[partition] += 1
            if self.commit == "after":
                self.done.append(self.order)
                self.begin_gap()
            else:
                self.begin_commit()

    def begin_gap(self) -> None:
        self.step = "working"
        self.set_timer("work", after=self.gap)

    def on_work_timeout(self) -> None:
        if self.commit == "after":
            self.begin_commit()
        else:
            self.done.append(self.order)
            self.take_next()

    def begin_commit(self) -> None:
        self.step = "committing"
        self.tell_coordinator()

    def after_commit(self) -> None:
        if self.commit == "after":
            self.take_next()
        else:
            self.begin_gap()
