"""The brokers of a cluster: one Java process each, which is also one of the controllers that elect leaders.

Source: Apache Kafka 4, "Broker Configs" and "KRaft".
"""

from __future__ import annotations

import base64
import re
import secrets
import shutil
import time
from contextlib import ExitStack, closing

from dslab.check.grading_mode import is_in_grader
from dslab.live.keeper import ServiceError
from dslab.services.background import Background, Reader
from dslab.services.cluster import START_SECONDS
from dslab.services.java.installed import Installed
from dslab.services.java.processes import JavaProcesses
from dslab.services.ports import HOST, Ports
from dslab.services.wires import Wires

SILENCE_MS = 3000  # after which a broker loses its partitions, and a follower its place in the in-sync set
_SETTINGS = {
    "process.roles": "broker,controller",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PEERS:PLAINTEXT",
    "controller.listener.names": "CONTROLLER",
    "auto.create.topics.enable": "false",
    "auto.leader.rebalance.enable": "false",  # or every five minutes, a lead would move without any fault
    "broker.heartbeat.interval.ms": 500,
    "broker.session.timeout.ms": SILENCE_MS,
    # A controller without a majority resigns after about 1.5 times this. That should be before a session ends, or else
    # it may fence the silent brokers, which takes effect when they are back.
    "controller.quorum.fetch.timeout.ms": SILENCE_MS // 2,
    "initial.broker.registration.timeout.ms": 1000 * START_SECONDS,  # else a broker gives up after a minute
    "replica.lag.time.max.ms": SILENCE_MS,
    "group.initial.rebalance.delay.ms": 0,
    "group.min.session.timeout.ms": 1000,
    "group.consumer.min.session.timeout.ms": 1000,  # these four are for the new protocol, where the broker decides
    "group.consumer.session.timeout.ms": SILENCE_MS,
    "group.consumer.min.heartbeat.interval.ms": 500,
    "group.consumer.heartbeat.interval.ms": 500,
    "offsets.topic.num.partitions": 3,  # the usual 50 take long to create
    "transaction.state.log.num.partitions": 3,
    "share.coordinator.state.topic.num.partitions": 3,
    "log.cleaner.dedupe.buffer.size": 10 << 20,  # the usual 128 MiB don't fit into the heap
    "num.network.threads": 2,
    "num.io.threads": 2,
}
_COPIES = ("default.replication.factor", "offsets.topic.replication.factor", "transaction.state.log.replication.factor",
           "share.coordinator.state.topic.replication.factor")
_IN_SYNC = ("min.insync.replicas", "transaction.state.log.min.isr", "share.coordinator.state.topic.min.isr")


class Processes(JavaProcesses):
    """Configures the brokers and formats their disks. They reach each other only through `wires`.

    No check cuts the network, so the grader saves the relays, which cost a tenth more CPU time.

    Raises:
        ServiceError: that does not work.
    """

    def __init__(self, stack: ExitStack, installed: Installed, names: list[str]) -> None:
        numbers = iter(stack.enter_context(closing(Ports(3 * len(names)))).numbers)
        self.ports, controllers, peers = ({name: next(numbers) for name in names} for _ in range(3))
        self.wires = Wires(stack.enter_context(closing(Background())), names)
        listening = advertised = {"PLAINTEXT": self.ports, "CONTROLLER": controllers}
        self.has_relays = not is_in_grader()
        if self.has_relays:
            listening = listening | {"PEERS": peers}
            advertised = advertised | {"CONTROLLER": self._relay(controllers), "PEERS": self._relay(peers)}
        super().__init__(stack, installed, "kafka.Kafka", heap_mb=96)
        copies = min(3, len(names))
        shared = _SETTINGS | dict.fromkeys(_COPIES, copies) | dict.fromkeys(_IN_SYNC, copies // 2 + 1)
        voters = ",".join(f"{number}@{HOST}:{port}" for number, port in enumerate(advertised["CONTROLLER"].values(), 1))
        for number, name in enumerate(names, 1):
            self.configure(name, shared | {
                "node.id": number, "log.dirs": f"./{name}", "controller.quorum.voters": voters,
                "listeners": _addresses(listening, name), "advertised.listeners": _addresses(advertised, name),
                "inter.broker.listener.name": "PEERS" if self.has_relays else "PLAINTEXT",
            })
        self._format(*names)

    def _relay(self, ports: dict[str, int]) -> dict[str, int]:
        return {name: self.wires.door(_read_caller, name, port) for name, port in ports.items()}

    def _format(self, first: str, *others: str) -> None:
        """Kafka's tool takes seconds, so it formats one disk, and the others are copies with their own ids."""
        tool = [*self._java, "kafka.tools.StorageTool", "format", "-t", _new_id(), "-c", f"./{first}.properties"]
        self._keeper.start("format", tool)
        end, disk = time.monotonic() + START_SECONDS, self._keeper.folder / first
        while self._keeper.alive("format") and time.monotonic() < end:
            time.sleep(0.03)
        if self._keeper.alive("format") or not (disk / "meta.properties").is_file():
            raise ServiceError("Kafka could not prepare its disks, so check for free disk space and memory; its last "
                               "output was:\n"
                               f"{self._printed('format')}")
        for number, name in enumerate(others, 2):
            meta = shutil.copytree(disk, disk.with_name(name)) / "meta.properties"
            text = re.sub(r"(?m)^node\.id=.*", f"node.id={number}", meta.read_text())
            meta.write_text(re.sub(r"(?m)^directory\.id=.*", f"directory.id={_new_id()}", text))


def _addresses(listeners: dict[str, dict[str, int]], broker: str) -> str:
    return ",".join(f"{listener}://{HOST}:{ports[broker]}" for listener, ports in listeners.items())


async def _read_caller(reader: Reader) -> tuple[str, bytes]:
    """Return the broker that has opened a connection, and the bytes that were read to find out.

    A broker advertises one address to all peers. The first number in a client id, such as "broker-2-fetcher-0", tells
    them apart.
    """
    header = await reader.readexactly(14)  # length, kind, version, number, and the length of the client id
    client_id = await reader.readexactly(max(0, int.from_bytes(header[12:], signed=True)))
    if not (number := re.search(rb"\d+", client_id)):
        raise ConnectionError(f"no broker has the client id {client_id!r}")
    return f"b{number[0].decode()}", header + client_id


def _new_id() -> str:
    """Sixteen bytes as Kafka writes them. The first keeps the text from beginning with a hyphen, like an option."""
    return base64.urlsafe_b64encode(b"d" + secrets.token_bytes(15)).decode().rstrip("=")
