"""The controller inside each broker. Raft elects the active one, and puts all changes of the metadata in order.

So no leader, in-sync set or group changes without a majority of the brokers. In this file, `role`, `leader` and `log`
are Raft's, and Raft's heartbeats keep the brokers' sessions alive.
"""

from __future__ import annotations

from math import ceil
from typing import Any

from dslab.sim import message

from ..raft import prevote
from ..raft.protocol import Appended, Entry
from .metadata import Group, Partition, Topic, named, replicas_of

HEARTBEAT = 150  # ms; a request without an answer is repeated as often
SESSION = 600  # ms of silence after which a broker is fenced, or a consumer expelled
ELECTION_TIMEOUT = (400, 600)  # ms


@message
class Register:
    """{source} asks the controller {target} to admit it as a broker."""

    starts: int
    label = "register"


@message
class RegisterEmpty:
    """{source} has lost its disk, and asks the controller {target} to admit it as a broker."""

    starts: int
    label = "register, new disk"


@message
class AlterPartition:
    """{source} asks the controller {target} to list {in_sync} as in sync for partition {partition}."""

    partition: int
    version: int
    in_sync: list[str]
    label = "in sync: {in_sync}?"


@message
class GroupHeartbeat:
    """{source} tells {target} that it is alive."""

    label = ""


@message
class JoinGroup:
    """{source} asks {target} for a share of the partitions after generation {generation}."""

    generation: int
    label = "join"


@message
class OffsetCommit:
    """{source} asks {target} to commit offset {offset} of partition {partition}."""

    generation: int
    partition: int
    offset: int
    label = "commit {offset}"


@message
class GroupState:
    """{source} tells {target} its partitions in generation {generation}, their leaders and the committed offsets."""

    version: int
    generation: int
    assigned: list[int] | None
    committed: list[int]
    leaders: list[str]
    label = ""


class Controller(prevote.Server):
    """One of the controllers. A run begins with a working cluster, whose last broker has the active one."""

    starts: int
    durable = {**prevote.Server.durable, "starts": 0, "has_new_disk": False}
    election_timeout, heartbeat, at_rest_after = ELECTION_TIMEOUT, HEARTBEAT, 2 * SESSION
    partitions, replication_factor, min_in_sync, unclean = 1, 3, 2, False

    def on_start(self) -> None:
        if not self.starts and self.now > 0:  # the count is lost, and the time is above every earlier count
            self.starts, self.has_new_disk = ceil(self.now), True
        self.starts += 1
        self.group = Group(named("c", self.peers), dict.fromkeys(range(self.partitions), 0))
        self.peers = tuple(named("b", self.peers))
        brokers = sorted([self.id, *self.peers])
        self.topic = Topic([], self.min_in_sync, self.unclean, dict.fromkeys(brokers, 1))
        for number in range(self.partitions):
            replicas = replicas_of(number, brokers)[: self.replication_factor]
            self.topic.partitions.append(Partition(replicas, list(replicas), replicas[0], replicas[0]))
        self.heard_at: dict[str, float] = {}
        super().on_start()
        if self.starts == 1:
            self.term, self.voted_for, self.leader = 1, brokers[-1], brokers[-1]
            if self.leader == self.id:
                super().become_leader()

    @property
    def is_controller(self) -> bool:
        """Whether it takes itself for the active controller."""
        return bool(self.role == "leader")

    @property
    def controller(self) -> str:
        return self.leader or ""

    # ---- agreeing on changes

    def become_leader(self) -> None:
        self.heard_at = {}  # everybody gets a fresh session
        super().become_leader()
        self.propose(self.id, "takes over")  # commits what earlier controllers have left

    def propose(self, node: str, change: object) -> None:
        """Appends a change that concerns this node, unless it is under way already."""
        entry = Entry(self.term, change, node)
        if self.is_controller and entry not in self.after(self.commit_index):
            self.log.append(entry)
            for peer in self.peers:
                self.replicate(peer)
            self.commit_up_to(self.committable())

    on_register = on_alter_partition = propose

    def on_register_empty(self, sender: str, m: RegisterEmpty) -> None:
        if self.is_controller:
            self.match_index[sender] = 0  # Raft would never again send what this broker has once confirmed
        self.propose(sender, m)

    def apply(self, entry: Any) -> None:
        node, change = entry.client, entry.command
        match change:
            case "fence":
                self.topic.fence(node)
            case Register() | RegisterEmpty():
                self.topic.register(node, change.starts)
            case AlterPartition():
                self.topic.alter(change.partition, change.version, change.in_sync)
            case "expel":
                self.group.expel(node)
            case JoinGroup():
                self.group.join(node, change.generation)
            case OffsetCommit():
                self.group.commit(node, change.generation, change.partition, change.offset)

    def commit_up_to(self, index: int) -> None:
        if index > self.commit_index:
            super().commit_up_to(index)
            self.metadata_changed()

    def metadata_changed(self) -> None:
        """The active controller spreads the news at once."""
        if self.is_controller:
            for peer in self.peers:
                self.replicate(peer)
            for member in self.group.members:
                self.describe_group(member)

    # ---- sessions

    def on_appended(self, sender: str, m: Appended) -> None:
        self.heard_at[sender] = self.now
        super().on_appended(sender, m)

    def silence_of(self, node: str) -> float:
        return self.now - self.heard_at.setdefault(node, self.now)

    def hears_majority(self, within: float) -> bool:
        return bool(1 + sum(self.silence_of(peer) <= within for peer in self.peers) >= self.quorum)

    def on_heartbeat_timeout(self) -> None:
        if not self.hears_majority(within=SESSION):
            self.role, self.leader = "follower", None
            self.reset_election_timer()
            return
        super().on_heartbeat_timeout()
        if self.hears_majority(within=2 * HEARTBEAT):  # or else the fault may be its own
            for node in [*self.peers, *self.group.members]:
                if self.silence_of(node) > SESSION and node not in self.topic.fenced:
                    self.propose(node, "fence" if node in self.peers else "expel")

    # ---- the consumer group

    def on_group_heartbeat(self, sender: str, m: object) -> None:
        if self.is_controller:
            self.heard_at[sender] = self.now
            self.describe_group(sender)

    def on_join_group(self, sender: str, m: JoinGroup) -> None:
        self.on_group_heartbeat(sender, m)
        has_joined = self.group.awaited and sender in self.group.members and sender not in self.group.awaited
        if m.generation == self.group.generation and not has_joined:
            self.propose(sender, m)

    def on_offset_commit(self, sender: str, m: OffsetCommit) -> None:
        self.on_group_heartbeat(sender, m)
        self.propose(sender, m)

    def describe_group(self, consumer: str) -> None:
        share, committed = self.group.share_of(consumer), list(self.group.committed.values())
        leaders = [partition.leader for partition in self.topic.partitions]
        self.send(consumer, GroupState(self.last_applied, self.group.generation, share, committed, leaders))
