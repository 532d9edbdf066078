"""ZAB, ZooKeeper's atomic broadcast. After each election, it goes through three phases.

Discovery: a majority accepts a new epoch, and so stops following older leaders.
Synchronisation: a majority takes over the leader's whole log, which is thereby committed.
Broadcast: the leader proposes transactions, and commits each when a majority has saved it.
"""

from __future__ import annotations

from typing import Any, ClassVar

from .election import Notification, Vote, Voter
from .messages import (
    Ack,
    AckEpoch,
    AckNewLeader,
    Commit,
    FollowerInfo,
    LeaderInfo,
    NewLeader,
    Ping,
    Pong,
    Proposal,
    UpToDate,
)
from .tree import NO_ZXID, Session, Transaction, Zxid

SYNC_LIMIT = 500  # ms; until the broadcast begins, servers wait twice as long (initLimit)
PING = 50  # ms between a leader's pings, and between a follower's attempts to join


class Peer(Voter):
    """The part of a server that replicates the log."""

    accepted_epoch: int
    accepted_from: str | None
    epoch: int  # of the leader whose log it has taken over (currentEpoch)
    log: list[Transaction]
    durable: ClassVar[dict[str, Any]] = {"round": 0, "accepted_epoch": 0, "accepted_from": None, "epoch": 0, "log": []}
    sync_limit: float = SYNC_LIMIT

    def apply(self, txn: Transaction) -> None:
        """Runs for each committed transaction, in order."""
        raise NotImplementedError

    def on_start(self) -> None:
        self.commit_index, self.zxid = 0, NO_ZXID  # how many transactions it has applied, and the last of them
        super().on_start()

    @property
    def last_zxid(self) -> Zxid:
        return self.log[-1].zxid if self.log else NO_ZXID

    def own_vote(self) -> Vote:
        return self.epoch, self.last_zxid, self.id

    def leads(self, epoch: int) -> bool:
        return self.role == "leader" and epoch == self.new_epoch

    def follows(self, leader: str, epoch: int) -> bool:
        return leader == self.leader and epoch == self.new_epoch

    # ---- giving up

    def look_for_leader(self) -> None:
        for timer in "silence", "ping", "register":
            self.cancel_timer(timer)
        for peer in self.others:
            self.cancel_timer(("follower", peer))
        self.new_epoch: int | None = None  # of its present leader, once that is known
        self.applicants: dict[str, int] = {}  # server -> its accepted epoch
        self.epoch_acks: dict[str, AckEpoch] = {}
        self.followers: dict[str, Zxid] = {}  # synchronised follower -> what it has acknowledged
        self.touched: list[Session] = []  # heard from since the last ping
        super().look_for_leader()

    def on_silence_timeout(self) -> None:
        self.look_for_leader()

    def on_follower_timeout(self, follower: str) -> None:
        self.cancel_timer(("follower", follower))
        del self.followers[follower]
        if 1 + len(self.followers) < self.quorum:
            self.look_for_leader()

    def on_notification(self, sender: str, m: Notification) -> None:
        """A real server learns from a closed connection that the other end has moved on."""
        has_moved_on = m.round > self.round or (m.round == self.round and m.vote > self.best)
        if sender == self.leader and (has_moved_on or m.role == "follower"):
            self.look_for_leader()
        elif sender in self.followers and m.round > self.round:
            self.on_follower_timeout(sender)
        super().on_notification(sender, m)

    # ---- discovery

    def begin_discovery(self) -> None:
        self.set_timer("silence", after=2 * self.sync_limit)
        if self.role == "leader":
            self.choose_epoch()
        else:
            self.register(FollowerInfo(self.accepted_epoch))

    def register(self, step: FollowerInfo | AckEpoch | AckNewLeader) -> None:
        """Sends a step of joining to the leader, until the leader answers it."""
        self.step = step
        self.send(self.vote, step)
        self.set_timer("register", after=PING)

    def on_register_timeout(self) -> None:
        self.register(self.step)

    def on_follower_info(self, sender: str, m: FollowerInfo) -> None:
        if self.role == "follower":
            self.notify(sender)
        elif self.new_epoch is None:
            self.applicants[sender] = m.accepted_epoch
            self.choose_epoch()
        elif m.accepted_epoch > self.new_epoch:
            self.look_for_leader()  # that server could never join this epoch
        else:
            self.send(sender, LeaderInfo(self.new_epoch))

    def choose_epoch(self) -> None:
        if self.role == "leader" and 1 + len(self.applicants) >= self.quorum:
            self.new_epoch = 1 + max([self.accepted_epoch, *self.applicants.values()])
            self.accepted_epoch, self.accepted_from = self.new_epoch, self.id
            for peer in self.applicants:
                self.send(peer, LeaderInfo(self.new_epoch))
            self.count_epoch_acks()

    def on_leader_info(self, sender: str, m: LeaderInfo) -> None:
        if sender != self.leader or self.phase != "discovery" or m.epoch < self.accepted_epoch:
            return
        if m.epoch > self.accepted_epoch:
            self.accepted_epoch, self.accepted_from = m.epoch, sender
        self.new_epoch = m.epoch
        self.register(AckEpoch(m.epoch, self.epoch, self.last_zxid, counts=self.accepted_from == sender))

    def on_ack_epoch(self, sender: str, m: AckEpoch) -> None:
        if not self.leads(m.epoch):
            self.notify(sender)
        elif self.phase != "discovery":
            self.synchronise(sender, m.zxid)
        elif self.is_behind(m):
            self.look_for_leader()  # its log may lack a committed transaction
        else:
            self.epoch_acks[sender] = m
            self.count_epoch_acks()

    def is_behind(self, m: AckEpoch) -> bool:
        return (self.epoch, self.last_zxid) < (m.current_epoch, m.zxid)

    def count_epoch_acks(self) -> None:
        if 1 + sum(ack.counts for ack in self.epoch_acks.values()) >= self.quorum:
            self.phase, self.epoch = "synchronisation", self.accepted_epoch
            for peer, ack in self.epoch_acks.items():
                self.synchronise(peer, ack.zxid)
            self.count_followers()

    # ---- synchronisation

    def synchronise(self, follower: str, zxid: Zxid) -> None:
        shared = sum(txn.zxid <= zxid for txn in self.log)
        self.send(follower, NewLeader(self.epoch, shared, self.log[shared:]))

    def on_new_leader(self, sender: str, m: NewLeader) -> None:
        if self.follows(sender, m.epoch) and self.phase == "discovery":
            self.take_over(m)
            self.phase, self.epoch = "synchronisation", m.epoch  # saved together with the log
            self.register(AckNewLeader(m.epoch, self.last_zxid))

    def take_over(self, m: NewLeader) -> None:
        """Within an epoch a log only grows, so that a late copy of the message deletes nothing."""
        if m.epoch > self.epoch or m.keep + len(m.diff) > len(self.log):
            self.log[m.keep :] = m.diff

    def on_ack_new_leader(self, sender: str, m: AckNewLeader) -> None:
        if not self.leads(m.epoch):
            self.notify(sender)
            return
        self.followers[sender] = m.zxid
        self.set_timer(("follower", sender), after=self.sync_limit)
        if self.phase == "broadcast":
            self.send_proposals(sender, after=m.zxid)
            self.send(sender, UpToDate(self.epoch, self.zxid))
        else:
            self.count_followers()

    def count_followers(self) -> None:
        if 1 + len(self.followers) >= self.quorum:
            self.begin_broadcast()

    def begin_broadcast(self) -> None:
        self.phase = "broadcast"
        self.commit_up_to(self.last_zxid)
        self.tell_followers(UpToDate(self.epoch, self.zxid))
        self.cancel_timer("silence")
        self.set_timer("ping", after=PING)

    def on_up_to_date(self, sender: str, m: UpToDate) -> None:
        if self.follows(sender, m.epoch) and self.phase == "synchronisation":
            self.phase = "broadcast"
            self.commit_up_to(m.committed)
            self.cancel_timer("register")
            self.set_timer("silence", after=self.sync_limit)

    # ---- broadcast

    def tell_followers(self, m: object) -> None:
        for follower in self.followers:
            self.send(follower, m)

    def propose(self, session: Session, op: str, xid: int = 0, path: str = "", data: str = "") -> None:
        epoch, counter = previous = self.last_zxid
        zxid = (self.epoch, counter + 1 if epoch == self.epoch else 1)
        command = f"{path[1:]}={data}" if op == "set" else f"{op.replace('enqueue', 'create')} {session[0]}"
        self.log.append(Transaction(self.epoch, command, zxid, session, xid, op, path, data))
        self.tell_followers(Proposal(self.epoch, previous, self.log[-1]))
        self.try_to_commit()  # an ensemble of one is its own majority

    def send_proposals(self, follower: str, after: Zxid) -> None:
        for txn in self.log:
            if txn.zxid > after:
                self.send(follower, Proposal(self.epoch, after, txn))
                after = txn.zxid

    def on_proposal(self, sender: str, m: Proposal) -> None:
        if self.follows(sender, m.epoch) and self.phase != "discovery" and m.previous == self.last_zxid:
            self.log.append(m.txn)
            self.send(sender, Ack(m.epoch, self.last_zxid))

    def on_ack(self, sender: str, m: Ack | Pong) -> None:
        if self.leads(m.epoch) and sender in self.followers:
            self.followers[sender] = max(m.zxid, self.followers[sender])
            self.try_to_commit()

    def try_to_commit(self) -> None:
        saved = sorted([self.last_zxid, *self.followers.values()], reverse=True)
        if self.phase == "broadcast" and (zxid := saved[self.quorum - 1]) > self.zxid:
            self.tell_followers(Commit(self.epoch, zxid))
            self.commit_up_to(zxid)

    def on_commit(self, sender: str, m: Commit) -> None:
        if self.follows(sender, m.epoch) and self.phase == "broadcast":
            self.commit_up_to(m.committed)

    def commit_up_to(self, zxid: Zxid) -> None:
        for txn in self.log[self.commit_index :]:
            if txn.zxid <= zxid:
                self.commit_index += 1
                self.zxid = txn.zxid
                self.apply(txn)

    # ---- pings, which also make up for lost messages

    def on_ping_timeout(self) -> None:
        self.tell_followers(Ping(self.epoch, self.last_zxid, self.zxid))
        self.set_timer("ping", after=PING)

    def on_ping(self, sender: str, m: Ping) -> None:
        if self.follows(sender, m.epoch) and self.phase == "broadcast":
            self.set_timer("silence", after=self.sync_limit)
            self.commit_up_to(m.committed)
            self.send(sender, Pong(m.epoch, self.last_zxid, self.last_zxid < m.proposed, self.touched))
            self.touched = []

    def on_pong(self, sender: str, m: Pong) -> None:
        if self.leads(m.epoch) and sender in self.followers:
            self.set_timer(("follower", sender), after=self.sync_limit)
            self.on_ack(sender, m)
            if m.is_behind:
                self.send_proposals(sender, after=m.zxid)
