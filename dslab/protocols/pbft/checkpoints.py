"""PBFT's garbage collection: checkpoints, and state transfer to a replica that is behind (section 4.3 of the paper)."""

from __future__ import annotations

import json
from collections.abc import Callable
from hashlib import sha256

from dslab.sim import message

from .requests import Requests
from .view_change import Stable


@message
class Checkpoint:
    """{source} has executed everything up to {sequence}, and its state has digest {digest}."""

    sequence: int
    digest: str
    label = "Checkpoint {sequence}"
    subject = "{sequence}"


@message
class Fetch:
    """{source} asks {target} for the state at checkpoint {sequence}."""

    sequence: int


@message
class Snapshot:
    """{source} sends {target} its state at checkpoint {sequence}."""

    sequence: int
    store: dict[str, object]
    replies: dict[str, list[object]]


class Checkpoints(Requests):
    """The part of a replica that keeps its log short."""

    snapshots: dict[int, dict]                           # what it needs of Replica, in pbft/protocol.py
    checkpoints: dict[int, dict]
    execute: Callable[..., None]
    _keeps_rules = True

    @property
    def high_mark(self) -> int:
        raise NotImplementedError

    def take_checkpoint(self):
        self.snapshots[self.last_executed] = {"store": dict(self.store), "replies": dict(self.replies)}
        digest = state_digest(self.store, self.replies)
        self.broadcast(Checkpoint(self.last_executed, digest))
        self.note_checkpoint(self.id, self.last_executed, digest)

    def demand_view(self) -> None:
        """Repeats the newest checkpoint if the log is full: no view can give out a number until one is stable."""
        if self.last_executed >= self.high_mark:
            self.take_checkpoint()                       # it counts its own again, which a restart has erased
        super().demand_view()

    def on_checkpoint(self, sender, m):
        if m.sequence > self.low_mark:
            self.note_checkpoint(sender, m.sequence, m.digest)

    def note_checkpoint(self, replica, sequence, digest):
        said = self.checkpoints.setdefault(sequence, {})
        said.setdefault(replica, digest)
        if self.is_stable(said, digest):
            self.truncate(Stable(sequence, digest))
            if self.primary == self.id and not self.changing:
                self.propose()

    def is_stable(self, said, digest):
        """A quorum reached the same state: f+1 correct replicas can hand it on, so the messages may go."""
        return list(said.values()).count(digest) >= self.quorum

    def truncate(self, stable):
        """Forgets everything up to a stable checkpoint, and fetches the state if this replica is behind it."""
        if stable.sequence <= self.low_mark:
            return
        said = self.checkpoints.get(stable.sequence, {})
        self.stable = stable
        for kept in (self.slots, self.prepared, self.checkpoints):
            for sequence in [s for s in kept if s <= stable.sequence]:
                del kept[sequence]
        self.snapshots = {s: state for s, state in self.snapshots.items() if s >= stable.sequence}
        if self.last_executed < stable.sequence:
            self.fetch([replica for replica in self.peers if said.get(replica, stable.digest) == stable.digest])

    def fetch(self, replicas):
        for replica in replicas:
            self.send(replica, Fetch(self.low_mark))

    def on_fetch(self, sender, m):
        if m.sequence in self.snapshots:
            state = self.snapshots[m.sequence]
            self.send(sender, Snapshot(m.sequence, state["store"], state["replies"]))

    def on_snapshot(self, sender, m):
        if m.sequence == self.low_mark > self.last_executed and state_digest(m.store, m.replies) == self.stable.digest:
            self.store, self.last_executed = dict(m.store), m.sequence
            self.replies = {client: list(reply) for client, reply in m.replies.items()}
            self.snapshots[m.sequence] = {"store": dict(self.store), "replies": dict(self.replies)}
            self.forget_done()
            self.made_progress()
            self.execute()


def state_digest(store, replies):
    """The digest of a checkpoint."""
    return sha256(json.dumps([sorted(store.items()), sorted(replies.items())]).encode()).hexdigest()[:8]
