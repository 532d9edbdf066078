"""A Kafka cluster for the length of a `with` statement: where clients find it, and who leads each partition."""

from __future__ import annotations

import importlib.util
import json
import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from typing import Any, NamedTuple

from dslab import extras
from dslab.live.keeper import ServiceError
from dslab.services.cluster import START_SECONDS, Cluster, member_names, require_room
from dslab.services.java import jars
from dslab.services.java.installed import GET_EXTRA
from dslab.services.java.processes import ready_to_start
from dslab.services.ports import HOST

from .disk import Entry, read_log
from .memory import BROKER_BYTES, room_for_brokers
from .processes import Processes

_ANSWER_SECONDS = 1
_METADATA_VERSION = 7  # the first with leader epochs
_QUIET: dict[str, Any] = {"log_level": 0, "error_cb": lambda _: None}  # else it prints twice a second of a dead broker


class Partition(NamedTuple):
    """What a broker knows of a partition. `leader` is None while it has none."""

    leader: str | None
    replicas: tuple[str, ...]
    in_sync: tuple[str, ...]


class View(NamedTuple):
    """The brokers that take clients, the partitions of each topic, and the leader epoch of each partition."""

    brokers: list[str]
    topics: dict[str, list[Partition]]
    epochs: dict[str, list[int]]


class Brokers(Cluster):
    """Brokers b1, b2, ... of a cluster; made by `kafka`. Leaders change only while a majority is connected.

    Attributes:
        version: of Kafka.
    """

    def __init__(self, processes: Processes, version: str) -> None:
        super().__init__(f"Kafka {version}", processes)
        self.version, self._folder, self._has_relays = version, processes.folder, processes.has_relays
        self._wait_until_ready()

    @property
    def bootstrap(self) -> str:
        """The addresses of all brokers, for a client's setting "bootstrap.servers"."""
        return ",".join(map(self.address, self.members))

    def partition(self, groups: Sequence[Sequence[str]], clients: Sequence[str] = ()) -> None:
        if not self._has_relays:
            raise ServiceError("brokers that were started for grading cannot be cut off; crash or pause one instead")
        super().partition(groups, clients)

    def create_topic(self, topic: str, partitions: int | Sequence[Sequence[str]] = 1,
                     settings: Mapping[str, str] | None = None) -> None:
        """Creates a topic, and returns when each partition has a leader.

        Args:
            partitions: how many, each with up to three copies; or the brokers of each, its leader first.
            settings: of the topic, such as {"min.insync.replicas": "1"}.

        Raises:
            ServiceError: Kafka refuses, and the text says why.
        """
        from confluent_kafka.admin import NewTopic

        self._wait_until_ready()
        count = partitions if isinstance(partitions, int) else len(partitions)
        placed: dict[str, Any] = {} if isinstance(partitions, int) else {
            "replica_assignment": [[self._number(name) for name in brokers] for brokers in partitions]}
        self._change(f"create the topic {topic!r}", lambda admin: admin.create_topics(
            [NewTopic(topic, count, config=dict(settings or {}), **placed)], request_timeout=START_SECONDS))
        self._wait_for_leaders(topic, count)

    def add_partition(self, topic: str, brokers: Sequence[str]) -> None:
        """Gives a topic one more partition, on these brokers with its leader first.

        Raises:
            ServiceError: there is no such topic, or Kafka refuses.
        """
        from confluent_kafka.admin import NewPartitions

        count, numbers = len(self.partitions(topic)) + 1, list(map(self._number, brokers))
        self._change(f"add a partition to {topic!r}", lambda admin: admin.create_partitions(
            [NewPartitions(topic, count, [numbers])], request_timeout=START_SECONDS))
        self._wait_for_leaders(topic, count)

    def delete_topics(self, topics: Sequence[str]) -> None:
        """Deletes them with their messages.

        Raises:
            ServiceError: one of them does not exist.
        """
        self._change(f"delete {', '.join(topics)}",
                     lambda admin: admin.delete_topics(list(topics), request_timeout=START_SECONDS))

    def known_to(self, member: str) -> View | None:
        """What one broker says now, be it outdated; None if it does not answer within a second."""
        if (said := self._ask(member)) is None:
            return None
        view = View(sorted(f"b{broker.node_id}" for broker in said.brokers), {}, {})
        for topic in said.topics:
            partitions = sorted(topic.partitions, key=lambda partition: partition.partition_index)
            view.topics[topic.name] = [_partition(partition) for partition in partitions]
            view.epochs[topic.name] = [partition.leader_epoch for partition in partitions]
        return view

    def controller(self, member: str) -> str | None:
        """The active controller, as this broker has last noted it on its disk; None if it knows of none."""
        state = self._folder / self._known(member) / "__cluster_metadata-0" / "quorum-state"
        with suppress(OSError, ValueError):
            if (number := json.loads(state.read_bytes())["leaderId"]) > 0:
                return f"b{number}"
        return None

    def log(self, member: str, topic: str, partition: int = 0) -> list[Entry]:
        """What this broker has on its disk, whether it runs or not."""
        return read_log(self._folder / self._known(member) / f"{topic}-{partition}")

    def wait_until_in_sync(self) -> None:
        """Returns when the majority's brokers are in sync for all their partitions, as some time after a restart.

        Raises:
            ServiceError: no majority runs, or they don't get there.
        """
        def in_sync() -> bool | None:
            views = [self.known_to(member) for member in self.majority]
            return all(view and view == views[0] and set(self.majority) <= set(view.brokers) and all(
                one.leader and set(one.replicas) & set(self.majority) <= set(one.in_sync)
                for topic in view.topics.values() for one in topic) for view in views) or None

        self._wait_for("cluster with all replicas in sync", in_sync, START_SECONDS)

    def partitions(self, topic: str) -> list[Partition]:
        """A topic's partitions, once all brokers of the majority say the same about them.

        Raises:
            ServiceError: there is no such topic, or no majority runs.
        """
        found = self._wait_for(f"answer about {topic!r}", lambda: self._agreed(topic, unknown=[]), START_SECONDS)
        if not found:
            raise ServiceError(f"there is no topic {topic!r}; create it with `create_topic`")
        return found

    def leader(self, topic: str, partition: int = 0, seconds: float = START_SECONDS) -> str:
        """The running broker that leads a partition. After a crash, a pause or a cut, it waits for the next one.

        Raises:
            ServiceError: there is no such partition, no majority runs, or no broker that may lead it.
        """
        if partition not in range(count := len(self.partitions(topic))):
            raise ServiceError(f"the topic {topic!r} has partitions 0 to {count - 1}, not {partition!r}")

        def running_leader() -> str | None:
            found = self._agreed(topic)
            return found[partition].leader if found and found[partition].leader in self.majority else None

        return self._wait_for(f"leader of partition {partition} of {topic!r}", running_leader, seconds)

    def _change(self, what: str, ask: Callable[[Any], dict[str, Any]]) -> None:
        from confluent_kafka import KafkaException

        try:
            with self._admin(self.majority or self.running) as admin:
                for future in ask(admin).values():
                    future.result()
        except (KafkaException, ValueError, TypeError) as error:
            why = error.args[0].str() if isinstance(error, KafkaException) else error
            raise ServiceError(f"Kafka could not {what}: {why}") from None

    def _wait_for_leaders(self, topic: str, count: int) -> None:
        def all_led() -> bool | None:
            found = self._agreed(topic) or []
            return len(found) == count and all(one.leader in self.majority for one in found) or None

        self._wait_for(f"leader for each partition of {topic!r}", all_led, START_SECONDS)

    def _wait_until_ready(self) -> None:
        """A broker is listed when it takes clients."""
        def all_listed() -> bool | None:
            wanted = set(self.majority)
            return all((said := self.known_to(member)) and wanted <= set(said.brokers) for member in wanted) or None

        self._wait_for("working cluster", all_listed, START_SECONDS)

    def _agreed(self, topic: str, unknown: list[Partition] | None = None) -> list[Partition] | None:
        """None while the majority's brokers differ; `unknown` if none of them has the topic."""
        views = []
        for member in self.majority:
            if (said := self.known_to(member)) is None:
                return None
            views.append(said.topics.get(topic, []))
        return (views[0] or unknown) if all(view == views[0] for view in views) else None

    def _ask(self, member: str) -> Any:
        """A broker's own metadata. A client of the library might ask another broker, even across a cut."""
        from kafka.protocol.metadata import MetadataRequest, MetadataResponse

        request = MetadataRequest(version=_METADATA_VERSION, topics=None, allow_auto_topic_creation=False)
        request.with_header(client_id="lab")
        address = HOST, self.ports[self._known(member)]
        with suppress(OSError), socket.create_connection(address, _ANSWER_SECONDS) as connection:
            connection.sendall(request.encode(header=True, framed=True))
            with connection.makefile("rb") as stream:
                length = int.from_bytes(stream.read(4))
                if length and len(reply := stream.read(length)) == length:
                    return MetadataResponse.decode(reply, _METADATA_VERSION, True)
        return None

    def _admin(self, members: list[str]) -> Any:
        from confluent_kafka.admin import AdminClient

        return AdminClient({"bootstrap.servers": ",".join(map(self.address, members)), **_QUIET})

    def _number(self, member: str) -> int:
        return self.members.index(self._known(member)) + 1


def _partition(said: Any) -> Partition:
    replicas, in_sync = (tuple(f"b{number}" for number in numbers) for numbers in (said.replica_nodes, said.isr_nodes))
    return Partition(f"b{said.leader_id}" if said.leader_id > 0 else None, replicas, in_sync)


def require_client() -> None:
    """Installs Kafka's client at its first use. Raises ServiceError if it stays missing, or kafka-python is."""
    if reason := extras.provide("kafka-client"):
        raise ServiceError(reason)
    if importlib.util.find_spec("kafka") is None:
        raise ServiceError(f"Kafka's clients need kafka-python, which is not installed; {GET_EXTRA}")


@contextmanager
def kafka(brokers: int | None = None, *, progress: jars.Progress = jars.bar_in_terminal) -> Iterator[Brokers]:
    """A real Kafka cluster that takes clients. The first one on a machine fetches 42 MB.

    Args:
        brokers: how many, 1 to 5. By default three, or one where memory is short.
        progress: shows that download.

    Raises:
        ServiceError: Java, Kafka or its client is missing, or the brokers do not fit into memory or do not start.
    """
    names = member_names("b", room_for_brokers() if brokers is None else brokers, most=5)
    require_client()
    installed = ready_to_start("kafka", progress)
    require_room("This Kafka cluster", len(names) * BROKER_BYTES * 2 // 3)
    with ExitStack() as stack:
        yield Brokers(Processes(stack, installed, names), installed.version)
