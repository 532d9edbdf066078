"""The test bed for one run on a cluster: its topics, the faults of brokers, and a record. Any thread may look.

Its topics, groups and transactions get a prefix, so runs on one cluster don't meet.
"""

from __future__ import annotations

import secrets
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from typing import Any, TypeVar

from dslab.lessons.clusters.lab import LabError
from dslab.services.kafka import Brokers, Mock, ServiceError
from dslab.services.kafka.brokers import View
from dslab.sim import Trace

from .partition import Belief, Partition, as_rows
from .recording import Recorder
from .settings import checked

T = TypeVar("T")
MOST_PARTITIONS = 8
PATIENCE = 90  # seconds; a busy machine may need so long for an election
_HOPELESS = 10  # seconds without a majority, after which nothing that waits will come to an end
_ASK_AGAIN, _SHOW_AGAIN = 0.3, 0.2  # seconds
_FETCH_SECONDS = 0.8  # a follower's last question is answered within 0.5 s, with what the leader has by then
_JOIN_SECONDS = 1.6  # a follower asks for a new topic after its open question, and again a second after an error


class Stage:
    """`show` gets the trace whenever there is something new.

    Attributes:
        brokers: the real ones; None on the stand-in.
        topics: the partitions of each, by the name that students use.
        faults: "crashed" or "paused", by broker.
        views: what each broker has last said, be it outdated.
        controllers: whom each broker takes for the active controller.
        asks_all: whether every broker's view is asked for and recorded. Without a cut, one broker can speak for all.
        placement: the order in which the brokers get the replicas of a new topic.
        unfinished: the ids of the transactions whose end the record still lacks.
        lock: held while the partitions or the record change.
        closing: what ends with the run.
    """

    def __init__(self, cluster: Brokers | Mock, show: Callable[[Trace], None] | None = None) -> None:
        self.cluster, self._show = cluster, show
        self.brokers = cluster if isinstance(cluster, Brokers) else None
        self.members = self.brokers.members if self.brokers else ["b1"]
        self.prefix = f"lab{secrets.token_hex(4)}."
        self.topics: dict[str, list[Partition]] = {}
        self.faults: dict[str, str] = {}
        self.views: dict[str, View] = {}
        self.controllers: dict[str, str | None] = {}
        self.asks_all = False
        self.placement = self.members[:]
        self.unfinished: set[str] = set()
        self.listed = self.members[:]  # the brokers that the cluster counts on
        self.record, self.closing = Recorder(cluster.title, self.members), ExitStack()
        self.lock, self._asking, self._showing = self.record.lock, threading.Lock(), threading.Lock()
        self._witnesses = self.members[:]  # whoever has been with the majority longest knows most
        self._asked = self._shown = self._paused = self._created = 0.0
        self._final: Trace | None = None

    def close(self) -> None:
        """Ends the record, and then its clients."""
        with self.closing, self.lock:
            self.read_logs()
            self.record.add("end", "")
            self._final = self.trace()
            if self.brokers:
                self.brokers.heal()

    def trace(self) -> Trace:
        """What has happened so far."""
        return self._final or self.record.trace()

    @property
    def partitions(self) -> list[Partition]:
        """Those of all topics."""
        return [one for topic in list(self.topics.values()) for one in topic]

    @property
    def bootstrap(self) -> str:
        """The addresses of the running brokers."""
        if self.brokers and self.brokers.running:
            return ",".join(map(self.brokers.address, self.brokers.running))
        return self.cluster.bootstrap

    @property
    def absent(self) -> list[str]:
        """The brokers that are crashed, paused, or on the smaller side of a cut."""
        return [broker for broker in self.members if broker in self.faults
                or 2 * sum(self.reaches(broker, other) for other in self.members) <= len(self.members)]

    def reaches(self, source: str, target: str) -> bool:
        """Whether no cut lies between these brokers or clients."""
        return not self.brokers or self.brokers.wires.reaches(source, target)

    # ---- topics

    def create_topic(self, topic: str, partitions: int = 1, copies: int = 3,
                     settings: Mapping[str, Any] | None = None) -> None:
        """Partition 0 begins on b1, partition 1 on b2, and so on. A smaller cluster makes fewer replicas."""
        given = checked(topic, settings or {})
        if topic in self.topics:
            raise LabError(f"topic {topic!r} already exists; choose another name")
        if type(copies) is not int or not 1 <= copies <= 3:
            raise LabError(f"three brokers can hold 1 to 3 replicas, not {copies!r:.20}")
        self._check_room(partitions)
        wanted = copies, min(copies, int(given.get("min.insync.replicas", 1)))  # Kafka never needs more than there are
        copies, needs = (min(one, len(self.members)) for one in wanted)
        made = [self._new_partition(topic, number, copies, needs) for number in range(partitions)]
        for one in made:
            one.wanted = wanted
        if isinstance(self.cluster, Brokers):
            self.cluster.create_topic(self.real(topic, made), [one.replicas for one in made],
                                      given | {"min.insync.replicas": str(needs)})
        else:
            self.cluster.create_topic(self.real(topic, made), partitions)
        self.topics[topic], self._created = made, time.monotonic()
        self.look()

    def add_partition(self, topic: str) -> None:
        """The stand-in can't, so it gets a larger topic with the old messages."""
        old = self.topic(topic)
        self._check_room(1)
        new = self._new_partition(topic, len(old), len(old[0].replicas), old[0].needs)
        if isinstance(self.cluster, Brokers):
            self.cluster.add_partition(self.real(topic), new.replicas)
        else:
            self.cluster.create_topic(self.real(topic, [*old, new]), len(old) + 1)
            self._copy(old, self.real(topic, [*old, new]))
        with self.lock:
            old.append(new)
            self.record.add("grow", new.name, **new.fields())

    def topic(self, topic: object) -> list[Partition]:
        """Its partitions."""
        if not isinstance(topic, str) or topic not in self.topics:
            raise LabError(f"there is no topic {topic!r:.40}; create it first")
        return self.topics[topic]

    def real(self, topic: str, partitions: list[Partition] | None = None) -> str:
        """The name that a topic has in the cluster."""
        return self.prefix + topic + ("" if self.brokers else f".{len(partitions or self.topics.get(topic) or [])}")

    def find(self, topic: str, number: int) -> Partition | None:
        """A partition, if there is such a one."""
        return next((one for one in self.topics.get(topic, ()) if one.number == number), None)

    def _copy(self, partitions: list[Partition], real: str) -> None:
        from confluent_kafka import Consumer, Producer, TopicPartition

        common: dict[str, Any] = {"bootstrap.servers": self.bootstrap, "log_level": 0}
        with Consumer(common | {"group.id": "lab", "enable.auto.commit": False, "fetch.wait.max.ms": 10}) as old, (
                Producer(common | {"enable.idempotence": True})) as new:
            old.assign([TopicPartition(self.real(one.topic), one.number, 0) for one in partitions])
            for message in old.consume(sum(not entry.state for one in partitions for entry in one.entries), PATIENCE):
                new.produce(real, message.value(), message.key(), message.partition() or 0, headers=message.headers())
            new.flush(PATIENCE)

    def _new_partition(self, topic: str, number: int, copies: int, needs: int) -> Partition:
        replicas = [self.placement[(number + k) % len(self.placement)] for k in range(copies)]
        return Partition(topic, number, replicas, needs)

    def _check_room(self, more: object) -> None:
        if self.absent:
            raise LabError("a lab can create partitions only while all brokers are available; create them before the "
                           "fault")
        if type(more) is not int or not 1 <= more <= MOST_PARTITIONS - len(self.partitions):
            raise LabError(f"cannot add {more!r:.20} partitions: a lab supports {MOST_PARTITIONS} in total, and a "
                           "topic needs at least one")

    # ---- faults

    def fault(self, kind: str, broker: str) -> None:
        """A "crash", "pause", "resume" or "restart". What is on its way to the followers arrives before a pause."""
        assert self.brokers
        if kind == "pause":
            self.wait_for("the followers", lambda: all(
                one.copies[other] == len(one.entries) for one in self.partitions if one.leader not in self.faults
                for other in one.in_sync if other not in self.faults and self.reaches(other, one.leader or other)))
        self.look()
        if kind == "restart":
            self.views.pop(broker, None)
            self.controllers.pop(broker, None)
            self.read_logs()  # so that its next view is news, even if it says the same as before
            self.record.add("boot", broker)
            self.show(at_once=True)
        with self._asking:  # what follows from a fault must not come before it in the record
            if kind == "resume":
                self.record.add(kind, broker)
            getattr(self.brokers, kind)(broker)
            if kind in ("crash", "pause"):
                self.faults[broker], self._paused = {"crash": "crashed", "pause": "paused"}[kind], time.monotonic()
                self._witnesses.append(self._witnesses.pop(self._witnesses.index(broker)))
            else:
                del self.faults[broker]
            if kind != "resume":
                self.record.add(kind, broker)
        self.show(at_once=True)

    def split(self, groups: Sequence[Sequence[str]], clients: Sequence[str]) -> None:
        """Partition the network among the brokers and these clients."""
        assert self.brokers
        self.look()
        with self._asking, self.lock:
            self.brokers.partition(groups, clients)
            self._witnesses.sort(key=lambda broker: broker in self.absent)
            self.record.add("partition", "", {"groups": self.brokers.wires.groups})
        self.show(at_once=True)

    def heal(self) -> None:
        """End the partition, if there is one."""
        if self.brokers and self.brokers.wires.groups:
            self.look()
            self.record.add("heal", "")
            self.brokers.heal()
            self.show(at_once=True)

    def let_pauses_begin(self) -> None:
        """Waits until a paused follower has no open question, whose answer would still bring it the next message."""
        while "paused" in self.faults.values() and time.monotonic() < self._paused + _FETCH_SECONDS:
            self.look()
            time.sleep(0.05)

    def let_followers_join(self) -> None:
        """Waits until the followers fetch the newest topic. Before that, a write is slow without any fault."""
        if len(self.members) > 1:
            time.sleep(max(0, self._created + _JOIN_SECONDS - time.monotonic()))

    def wait_for_leaders(self) -> None:
        """Returns when the cluster has noticed every fault and every return. A partition may have no leader then."""
        self.look(ask=True)
        self.wait_for("new leaders", lambda: set(self.listed) == set(self.members) - set(self.absent)
                      and not any(one.leader in self.absent for one in self.partitions))

    # ---- looking

    def look(self, ask: bool = False) -> None:
        """Brings the partitions and the record up to date. Who leads is asked only now and then, or with `ask`."""
        if self.brokers and (ask or time.monotonic() > self._asked + _ASK_AGAIN):
            self._ask(self.brokers)
        self.read_logs()
        self.show()

    def read_logs(self) -> None:
        """The part of `look` that waits for nobody."""
        with self.lock:
            partitions = self.partitions
            for one in partitions:
                if self.brokers:  # the leader last, so that no follower seems to be ahead
                    one.compare({broker: self.brokers.log(broker, self.real(one.topic), one.number)
                                 for broker in sorted(one.replicas, key=lambda broker: broker == one.leader)})
                else:  # the ledger keeps its entries
                    one.copies = {"b1": len(one.entries)}
            for broker in self.members if self.brokers and self.asks_all else ():
                self._record_view(broker)
            for one in partitions:
                self.record.update("look", one.name, **one.fields())

    def _record_view(self, broker: str) -> None:
        leaders = [[partition.name, told.leader or "", told.in_sync, told.epoch]
                   for partition in self.partitions if (told := self.belief(broker, partition))]
        logs = [[partition.name, as_rows(partition.logs[broker])]
                for partition in self.partitions if broker in partition.logs]
        self.record.update("view", broker, leaders=leaders, logs=logs, controller=self.controllers.get(broker) or "")

    def _ask(self, brokers: Brokers) -> None:
        with self._asking:
            witnesses, partitions = [one for one in self._witnesses if one not in self.faults], self.partitions
            for broker in witnesses if self.asks_all else witnesses[:1]:
                if not (said := brokers.known_to(broker)):
                    continue
                self.views[broker], self.controllers[broker] = said, brokers.controller(broker)
                if broker == witnesses[0]:
                    self.listed = said.brokers
                for partition in partitions:
                    self._take_in(partition, broker, is_witness=broker == witnesses[0])
            self._asked = time.monotonic()

    def belief(self, broker: str, partition: Partition) -> Belief | None:
        """What a broker has last said of a partition, if anything."""
        view, topic = self.views.get(broker), self.real(partition.topic)
        if not view or partition.number >= len(view.topics.get(topic, ())):
            return None
        told = view.topics[topic][partition.number]
        return Belief(told.leader, view.epochs[topic][partition.number], sorted(told.in_sync))

    def _take_in(self, one: Partition, broker: str, is_witness: bool) -> None:
        """The newest leader epoch counts, whoever tells it. Within an epoch, only the witness does."""
        told = self.belief(broker, one)
        if not told or told.epoch < one.epoch or (told.epoch == one.epoch and not is_witness):
            return
        with self.lock:
            same_leader = one.leader == told.leader
            one.leader, one.epoch, one.in_sync = told
            if same_leader:  # news of its own, apart from what the logs bring
                self.record.update("look", one.name, **one.fields())

    def show(self, at_once: bool = False) -> None:
        """Passes the trace on, a few times a second."""
        with self._showing:
            if self._show and (at_once or time.monotonic() > self._shown + _SHOW_AGAIN):
                self._show(self.trace())
                self._shown = time.monotonic()

    def wait_for(self, what: str, ask: Callable[[], T]) -> T:
        """The first answer that is true."""
        waiting = self.waiting(what)
        while not (answer := ask()):
            waiting()
            time.sleep(0.01)
        return answer

    def waiting(self, what: str) -> Callable[[], None]:
        """A function to call while waiting. It looks, and raises ServiceError when there is no more hope."""
        start = time.monotonic()

        def meanwhile() -> None:
            self.look()
            waited = time.monotonic() - start
            stuck = (self.brokers and not self.brokers.has_majority) or any(
                one.needs > len(set(one.replicas) - set(self.absent)) or not one.leader for one in self.partitions)
            if stuck and set(self.absent) - set(self.faults) and waited > _HOPELESS:
                raise ServiceError(f"the lab would wait forever for {what}, because too few brokers can reach each "
                                   "other; call `lab.heal()` first")
            if stuck and self.faults and waited > _HOPELESS:
                raise ServiceError(f"the lab would wait forever for {what}, because too few brokers are running; "
                                   f"resume or restart {' or '.join(self.faults)} first")
            if waited > PATIENCE:
                advice = ("heal the network first" if self.brokers and self.brokers.wires.groups
                          else "close some programs")
                raise ServiceError(f"the lab timed out after waiting {PATIENCE} s for {what}; {advice}, then run it "
                                   "again")

        return meanwhile
