"""A small model of Spanner. Each shard is a Paxos group, whose log holds every step of two-phase commit.

Source: J. Corbett and others, "Spanner: Google's Globally-Distributed Database", OSDI 2012, sections 4.1 and 4.2.
The log is that of `multi_paxos`. TrueTime, the clients and their messages are in clients.py.

Left out: transactions that both read and write, aborts, more than two groups, reads at followers, and leader leases.
In place of leases, a leader proposes one record at a time, which it computes from all the records before it. So a read
may need a record too, which raises the group's highest timestamp; and applying a commit is a record of its own.
"""

from __future__ import annotations

import math
from typing import Any

from dslab.protocols import multi_paxos
from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.sim import Network, Node, System, message
from dslab.sim.assumptions import assumes
from dslab.sim.commands import Commands

from .clients import EPSILON, FIRST, Committed, Read, Timed, User, Value, Write, group_of, groups_of
from .properties import ALWAYS, error_bound, value_at

LATENCY = 10                  # ms one way
RESEND = 500                  # ms until a group repeats a message of two-phase commit


@message
class PrepareWrites:
    """{source} asks {target} to prepare its part of {writes}."""

    name: str
    writes: dict[str, str]
    label = "Prepare writes"


@message
class Prepared:
    """{source} votes yes, with the prepare timestamp {timestamp}."""

    name: str
    timestamp: float
    label = "Vote yes"


@message
class Commit:
    """{source} tells {target} to apply the transaction with timestamp {timestamp}."""

    name: str
    timestamp: float


class Shard(Timed, multi_paxos.Server):
    """The base class for a replica of a shard. You write `choose_timestamp` and `on_decided`.

    `choose_timestamp(prepared)` returns a transaction's commit timestamp, given a list of its prepare timestamps.
    `on_decided(name, timestamp)` runs at the leader once the decision is in the log.

    `ledger` records each transaction's progress: "locked", "decided" and "applied" in the coordinating group, or
    "prepared" and "applied" in the other group. A transaction keeps its keys locked until it is applied.
    """

    shows = ("role", "has", "highest", "versions", "ledger", "proposal", "announced",  # type: ignore[assignment]
             "waited")
    shown_as = ("shard",)  # type: ignore[assignment]
    further_votes: tuple[float, ...] = ()     # prepare timestamps of groups that are not simulated

    def choose_timestamp(self, prepared: list[float]) -> float:
        """The commit timestamp of a transaction that has all its locks, and these prepare timestamps."""
        raise NotImplementedError

    def on_decided(self, name: str, timestamp: float) -> None:
        """Runs at the leader once the log has this decision, and again at a new leader."""
        raise NotImplementedError

    def finish(self, name: str) -> None:
        """Finishes the decided transaction called `name`.

        The transaction's writes are then applied, its locks are released, and the client and the other group are told
        the outcome.
        """
        if not isinstance(name, str) or name not in self.ledger:
            raise ValueError(f"finish needs the name of a transaction, not {name!r}")
        if name not in self.waited:
            self.waited.append(name)
            self.set_timer("log", after=0)

    def on_start(self) -> None:
        """Runs at every start and restart, and starts Multi-Paxos within this replica's group.

        This method resets the stored `versions` and the `ledger` of transactions, which are then rebuilt from the log.
        """
        self.highest: float = 0                                   # these three follow from the log
        self.versions = {key: [[0, value]] for key, value in FIRST.items() if group_of(key) == self.group}
        self.ledger: dict[str, dict[str, Any]] = {}
        self.asked_writes: dict[str, dict[str, str]] = {}         # the others are lost in a crash
        self.asked_reads: list[tuple[str, Read]] = []
        self.heard: dict[str, float] = {}                         # the other group's vote or decision
        self.announced: dict[str, str] = {}                       # the last step on which this server has acted
        self.waited: list[str] = []
        self.proposal: list[Any] | None = None
        multi_paxos.Server.on_start(self)
        if not self.peers or (self.id == self.members(self.group)[0] and not self.ballot[0]):
            self.set_timer("election", after=0)

    @property
    def group(self) -> str:
        return self.id.rstrip("0123456789")

    @property
    def peers(self) -> tuple[str, ...]:
        """Paxos runs inside the group."""
        return tuple(member for member in self.members(self.group) if member != self.id)

    # ---- messages

    def on_write(self, sender: str, m: Write | PrepareWrites) -> None:
        self.asked_writes[m.name] = dict(m.writes)
        self.repeat_outcome(m.name)

    def on_prepare_writes(self, sender: str, m: PrepareWrites) -> None:
        self.on_write(sender, m)

    def on_prepared(self, sender: str, m: Prepared) -> None:
        self.heard[m.name] = m.timestamp
        self.repeat_outcome(m.name)

    def on_commit(self, sender: str, m: Commit) -> None:
        self.heard[m.name] = m.timestamp  # R8
        self.go_on()

    def on_read(self, sender: str, m: Read) -> None:
        if self.role == "leader":
            self.asked_reads.append((sender, m))
            self.go_on()

    def repeat_outcome(self, name: str) -> None:
        if self.role == "leader" and self.announced.get(name) == "applied":
            self.announce(name)  # R12
        self.go_on()

    def on_resend_timeout(self) -> None:
        for name, entry in self.ledger.items():
            if self.role == "leader" and entry["step"] in ("locked", "prepared"):
                self.announce(name)  # R12

    # ---- the leader

    def on_heartbeat_timeout(self) -> None:
        if self.peers:
            multi_paxos.Server.on_heartbeat_timeout(self)
        self.go_on()

    def go_on(self) -> None:
        """Acts on what the log holds, and only on that."""
        if self.role != "leader":
            return
        for name, entry in self.ledger.items():
            if self.announced.get(name) != entry["step"]:
                self.announced[name] = entry["step"]
                self.announce(name)
        for client, m in [asked for asked in self.asked_reads if self.is_safe(asked[1])]:
            self.asked_reads.remove((client, m))
            self.send(client, Value(m.name, m.key, value_at(self.versions.get(m.key, []), m.timestamp)))  # R10
        if not any(entry["step"] in ("locked", "prepared") for entry in self.ledger.values()):
            self.cancel_timer("resend")
        if self.next_step():
            self.set_timer("log", after=0)

    def announce(self, name: str) -> None:
        step, timestamp, writes = (self.ledger[name][field] for field in ("step", "timestamp", "writes"))
        coordinator, *others = groups_of(writes)
        if step == "locked" and others:
            self.send_to_group(others[0], PrepareWrites(name, writes))  # R3
            self.set_timer("resend", after=RESEND)
        elif step == "prepared":
            self.send_to_group(coordinator, Prepared(name, timestamp))  # R4
            self.set_timer("resend", after=RESEND)
        elif step == "decided":
            self.on_decided(name, timestamp)
        elif step == "applied" and coordinator == self.group:
            self.send(name.partition("/")[0], Committed(name, timestamp))  # R7
            for group in others:
                self.send_to_group(group, Commit(name, timestamp))

    def holders(self, key: str) -> list[dict[str, Any]]:
        """The transactions that have the lock of a key."""
        return [entry for entry in self.ledger.values() if entry["step"] != "applied" and key in entry["writes"]]

    def can_lock(self, writes: dict[str, str]) -> bool:
        return not any(self.holders(key) for key in writes if group_of(key) == self.group)

    def is_safe(self, m: Read) -> bool:
        """Whether the key can get no further version at or below the read's timestamp."""
        return m.timestamp <= self.highest and all(
            entry["step"] == "locked" or entry["timestamp"] > m.timestamp for entry in self.holders(m.key))

    def next_step(self) -> tuple[str, str] | None:
        """The step and the transaction of the next record; nothing while an earlier record is not chosen."""
        if self.role != "leader" or self.next_slot != self.known + 1:
            return None
        for name, entry in self.ledger.items():
            step = entry["step"]
            if (step == "decided" and name in self.waited) or (step == "prepared" and name in self.heard):
                return "applied", name
            if step == "locked" and (name in self.heard or len(groups_of(entry["writes"])) == 1):
                return "decided", name
        for name, writes in self.asked_writes.items():
            if name not in self.ledger and self.can_lock(writes):
                return "locked" if groups_of(writes)[0] == self.group else "prepared", name
        return next((("read", m.name) for _, m in self.asked_reads if m.timestamp > self.highest), None)

    def timestamp_of(self, step: str, name: str) -> float:
        if step == "read":
            return max(m.timestamp for _, m in self.asked_reads if m.name == name)  # R9
        if step == "applied":
            return self.heard[name] if self.ledger[name]["step"] == "prepared" else self.ledger[name]["timestamp"]
        if step == "decided":
            votes = [self.heard[name]] if name in self.heard else []
            return _number(self.choose_timestamp([*votes, *self.further_votes]))
        return self.highest + 1 if step == "prepared" else 0

    def on_log_timeout(self) -> None:
        if found := self.next_step():
            step, name = found
            writes = None
            if step in ("locked", "prepared"):
                writes = self.asked_writes[name]  # R2
            self.proposal = [step, name, self.timestamp_of(step, name)]
            self.next_slot += 1
            self.propose(self.next_slot - 1, multi_paxos.Command([*self.proposal, writes]))

    # ---- every replica

    def execute(self) -> None:
        multi_paxos.Server.execute(self)
        self.has = "; ".join(f"{found[-1][1]}, {found[-1][0]}" for found in self.versions.values())
        self.go_on()

    def run(self, slot: int) -> None:
        self.executed.append(slot)
        if (record := self.slots[slot]["value"].command) is None:
            return
        step, name, timestamp, writes = record
        self.highest = max(self.highest, timestamp)  # R11
        if step != "read":
            writes = dict(writes or self.ledger[name]["writes"])
            self.ledger[name] = {"step": step, "timestamp": timestamp, "writes": writes}
        if step == "applied":
            for key in writes:
                if group_of(key) == self.group:
                    self.versions.setdefault(key, []).append([timestamp, writes[key]])
            if self.role != "leader":
                self.announced[name] = step        # it replies only if somebody asks again


class Server(Shard):
    """Follows the paper's two rules, Start and Commit Wait."""

    def choose_timestamp(self, prepared: list[float]) -> float:
        bounds = sorted([self.highest + 1, *prepared])  # R5
        return bounds[-1] if bounds[-1] > (now := self.true_time()).latest else now.latest  # R6

    def on_decided(self, name: str, timestamp: float) -> None:
        self.on_wait_timeout()

    def on_wait_timeout(self) -> None:
        """Finishes each decided transaction whose timestamp has certainly passed, and keeps waiting for the others."""
        decided = sorted((one["timestamp"], name) for name, one in self.ledger.items() if one["step"] == "decided")
        for timestamp, name in decided:
            if (ahead := timestamp - self.true_time().earliest) >= 0:
                self.set_timer("wait", after=ahead + 1)
                break
            self.finish(name)  # R7


def _number(timestamp: object) -> float:
    if isinstance(timestamp, bool) or not isinstance(timestamp, (int, float)) or not math.isfinite(timestamp):
        raise TypeError(f"choose_timestamp must return a number, not {timestamp!r}")
    return timestamp


@checks_arguments
def database(server: type[Node] = Server, *, replicas: int = 1, clients: int = 2, epsilon: float = EPSILON,
             **options: Any) -> System:
    """Returns a Spanner-like database in which the group "eu" stores the key "album" and "us" stores "photo".

    Args:
        server: the class that all replicas run.
        replicas: the number of replicas in each group. They are called eu1, eu2 and so on.
        clients: the number of clients. "album=private photo=party" writes both keys, and "album photo" reads them.
        epsilon: the bound in ms that TrueTime claims for the error of every clock.
        options: attributes to set on the server class. For example, further_votes=(700,) adds the prepare timestamp 700
            to each commit, as if a third group had voted.
    """
    given = keywords({"server": server, "replicas": replicas, "clients": clients, "epsilon": epsilon, **options},
                     {"server": Server, "replicas": 1, "clients": 2, "epsilon": EPSILON})
    code, imports = code_and_imports(__name__, f"database({given.removeprefix(', ')})")
    servers = {f"{group}{number}": server for group in ("eu", "us") for number in range(1, replicas + 1)}
    system = System(servers, clients=clients, client=User, network=Network(LATENCY), always=ALWAYS, name="spanner",
                    options={"replicas": replicas, "epsilon": epsilon, **options}, code=code, imports=imports)
    return assumes(error_bound(epsilon))(system)


COMMANDS = Commands("<key album>=<word private>", "<writes album=private photo=party>", "<keys album photo>",
                    stubs=[Shard])
