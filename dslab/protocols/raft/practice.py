"""Raft's extensions with one piece left to a student: when to answer a read, who may decide, how to take a snapshot.

The workshop raft-in-practice runs these. Sources: see raft.reads, raft.membership and raft.snapshots.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import Network, Node, System, Violation, simulate, title, violation

from ..returned import small_inputs, specified_by
from . import membership, practice_cases, reads, snapshots, snapshots_specification
from . import protocol as raft
from .configuration import Configuration, joint_vote
from .properties import start, tell


def _named(system: System, maker: str, answer: Any, nodes: int, options: dict[str, Any]) -> System:
    """The system, with the call that makes it again."""
    system.code = f"raft.practice.{maker}({answer.__name__}, {nodes}{keywords(options)})"
    return system


# ---- reads


def ready_may_answer(term: int, applied_term: int, asked: int, confirmed: dict[str, int], size: int) -> bool:
    """Returns whether a leader may now answer a pending read from its own store. This is the ready-made rule.

    Args:
        term: the leader's term.
        applied_term: the term of the last entry that the leader has applied, or 0 if there is none.
        asked: the number of the confirmation round that this read started.
        confirmed: maps each follower that has replied to the highest round that it has confirmed.
        size: the number of servers, including the leader.
    """
    behind = size - 1 - len([last for last in confirmed.values() if last >= asked])
    return applied_term == term and 2 * behind < size


def reading(may_answer: Callable[..., bool], nodes: int = 3, **options: Any) -> System:
    """Returns a Raft cluster whose leader answers a read as soon as your function allows it.

    Args:
        may_answer: called as may_answer(term, applied_term, asked, confirmed, size), and must return True or False.
            `term` is the leader's term, and `applied_term` is the term of its last applied entry. `asked` is the number
            of the confirmation round that the read started, and `confirmed` maps each follower to the highest round
            that it has confirmed. `size` is the number of servers.
        nodes: the number of servers.
        options: other arguments of `raft.reads.cluster`, such as clients=2.
    """

    class Server(reads.Server):
        """A Raft server that asks a given function before it answers a read."""

        def serve(self) -> None:
            for client, (number, key, _, asked) in list(self.reads.items()):
                if may_answer(self.term, self.term_at(self.last_applied), asked, dict(self.confirmed),
                              len(self.peers) + 1):
                    del self.reads[client]
                    self.answer(client, number, key)

    return _named(reads.cluster(nodes, server=Server, **options), "reading", may_answer, nodes, options)


# ---- membership


def ready_may_decide(agreed: list[str], old: list[str], new: list[str]) -> bool:
    """Returns whether the servers in `agreed` are enough to elect a leader or commit an entry.

    This is the ready-made rule. `old` and `new` list the members before and after a membership change.
    """
    return bool(joint_vote(Configuration(new, old), dict.fromkeys(agreed, True)) == "won")


def changing(may_decide: Callable[..., bool], nodes: int = 5, **options: Any) -> System:
    """Returns a Raft cluster whose servers call your function to decide whether an election or a commit has a quorum.

    Args:
        may_decide: called as may_decide(agreed, old, new) with three lists of names: the servers that agree, the
            members before a membership change, and the members after it. Your function must return whether enough
            servers agree.
        nodes: the number of servers, including those that may join later.
        options: other arguments of `raft.membership.cluster`, such as clients=2.
    """

    class Server(membership.Server):
        """A Raft server that asks a given function whether enough servers agree."""

        def is_quorum(self, servers: Iterable[str]) -> bool:
            new = self.configuration.voters
            return may_decide(list(servers), list(self.configuration.outgoing or new), list(new))

        def committable(self) -> int:
            held = {self.id: self.last_index, **self.match_index}
            for index in range(self.last_index, self.commit_index, -1):
                if self.term_at(index) == self.term and self.is_quorum(one for one in held if held[one] >= index):
                    return index
            return int(self.commit_index)

    return _named(membership.cluster(nodes, server=Server, **options), "changing", may_decide, nodes, options)


# ---- snapshots


class Follower(snapshots.Server):
    """The base class for your server that installs snapshots. You write `on_install_snapshot`.

    The base class is a Raft server that can already take snapshots and send them.
    """

    def follow(self, sender: str, m: snapshots.InstallSnapshot) -> bool:
        """Checks the term of the `InstallSnapshot` message `m`, and returns whether `sender` is accepted as leader.

        If the term is stale, this server sends a refusal and returns False. Otherwise it becomes a follower of
        `sender`, restarts its election timer and returns True.
        """
        self.adopt(m.term)
        if m.term < self.term:
            self.send(sender, raft.Appended(self.term, False, 0))
            return False
        self.role, self.leader, self.votes = "follower", sender, {}
        self.reset_election_timer()
        return True

    def on_install_snapshot(self, sender: str, m: snapshots.InstallSnapshot) -> None:
        raise NotImplementedError("implement on_install_snapshot")


def _written(world: Any) -> dict[tuple[int, int], Any]:
    """(term, index) -> the entry that the leader of this term has had there, with those of the last event."""
    written: dict[tuple[int, int], Any] = world.memory.setdefault("written", {})
    server = world.changed
    if getattr(server, "role", None) == "leader":
        written.update(((server.term, index), entry) for index, entry in enumerate(server.log, start(server) + 1))
    return written


@title("Followers keep the leader's entries")
def keeps_entries(world: Any) -> Violation | None:
    """If the leader also has an entry, a server keeps that entry until its own snapshot includes it."""
    server, written = world.changed, _written(world)
    if server is None:
        return None
    base, log = world.memory.pop(server.id, (0, []))
    if server.status == "crashed" or not hasattr(server, "log"):
        return None                                      # a crash may undo a write that has not finished
    world.memory[server.id] = start(server), server.log
    index = start(server) + len(server.log) + 1          # the first that it lacks
    if index > base + len(log) or (index > base and written.get((server.term, index)) != log[index - base - 1]):
        return None
    return violation(f"{server.id} had everything up to index {base + len(log)}, but its log now ends at index "
                     f"{index - 1}",
                     nodes=[server.id], index=index, found="nothing",
                     expected=tell(log, index - base) if index > base else "an entry, or a snapshot that includes it")


@title("The log continues the snapshot")
def continues_snapshot(world: Any) -> Violation | None:
    """The first entry of a log is one that a leader wrote directly after the last entry of the snapshot."""
    server, written = world.changed, _written(world)
    if server is None or not hasattr(server, "log"):
        return None
    base = start(server)
    for index, entry in enumerate(server.log[:max(0, server.commit_index - base)], base + 1):
        world.memory.setdefault(("committed", index), entry)
    last = world.memory.get(("committed", base))
    if last is None or not server.log:
        return None
    first = server.log[0]
    # its leader lacks the entry before it only if that is in a snapshot, and so committed
    if written.get((first.term, base + 1)) == first and written.get((first.term, base), last) == last:
        return None
    return violation(f"{server.id}'s snapshot ends at index {base} with {tell([last], 1)}, but its log continues with "
                     f"{tell([first], 1)}", nodes=[server.id])


@title("The store includes the snapshot")
def includes_snapshot(world: Any) -> Violation | None:
    """A server has applied at least what its snapshot includes."""
    server = world.changed
    if not hasattr(server, "last_applied") or server.last_applied >= start(server):
        return None
    return violation(f"{server.id} has a snapshot up to index {start(server)}, but its store is at index "
                     f"{server.last_applied}", nodes=[server.id])


def _after_snapshot(server: type, follower: dict[str, Any], snapshot: dict[str, int]) -> dict[str, int]:
    """Hands a follower its log, and then a snapshot. Returns where the log ends, and whether the store fell back."""
    entries = [raft.Entry(term, "x=1") for term in follower["terms"]]
    state: dict[str, object] = {"store": {"x": "1"}, "sessions": {}}

    class Leader(Node):
        def on_start(self) -> None:
            self.send("n2", raft.AppendEntries(3, 0, 0, entries, follower["commit_index"]))
            self.set_timer("snapshot", after=50)

        def on_snapshot_timeout(self) -> None:
            self.send("n2", snapshots.InstallSnapshot(3, snapshot["last_index"], snapshot["last_term"], state))

        def on_appended(self, sender: str, m: raft.Appended) -> None:
            pass

    trace = simulate(System({"n1": Leader, "n2": server}, network=Network(latency=5)), seed=1, until=100)
    shown = trace.state_at(len(trace) - 1)["n2"]
    return {"last index": shown["snapshot_index"] + len(shown["log"]),
            "store falls back": shown["last_applied"] < follower["commit_index"]}


# Runs hardly reach these states, because our leaders always send all entries that a follower lacks.
@specified_by(snapshots_specification.SPECIFICATION)
@small_inputs(lambda: practice_cases.LOGS_AND_SNAPSHOTS, through=_after_snapshot)
def installing(server: type, nodes: int = 3, **options: Any) -> System:
    """Returns a cluster of your `server` class, with properties that check how it installs a snapshot.

    Args:
        server: a class derived from Follower or from raft.snapshots.Server.
        nodes: the number of servers.
        options: other arguments of `raft.snapshots.cluster`. For example, snapshot_after=4 takes a snapshot every four
            entries.
    """
    system = snapshots.cluster(nodes, server=server, **options)
    system.always = (keeps_entries, continues_snapshot, includes_snapshot, *system.always)
    return _named(system, "installing", server, nodes, options)


class Installed(snapshots.Server):
    """A ready-made Raft server that takes snapshots, sends them, and installs those that it receives."""

    # Correct answers differ in what they keep, so a check does not compare their steps with this server's.
    named_in_task = ()


def installed(nodes: int = 3, **options: Any) -> System:
    """Returns a Raft cluster of `nodes` ready-made servers, with properties that check how they install snapshots.

    `options` are passed to `raft.snapshots.cluster`. For example, snapshot_after=4 takes a snapshot every four entries.
    """
    return installing(Installed, nodes, **options)
