"""Four bugs from public reports, each with its repair, written as a student would."""

from __future__ import annotations

import logging
from collections import Counter, deque
from dataclasses import dataclass, field
from enum import Enum, IntEnum, auto
from typing import NamedTuple

from dslab import Node, System, message

log = logging.getLogger(__name__)


# 1 membership: a restarted member stays dead
class Health(IntEnum):
    ALIVE = 0
    DEAD = 1


class Rumour(NamedTuple):
    incarnation: int
    health: Health


@message
class Alive:
    incarnation: int


@message
class Accused:
    incarnation: int


class Member(Node):
    echo = False

    def __init__(self) -> None:
        super().__init__()
        self.incarnation: int = 0
        self.members: dict[str, Rumour] = {}
        self.missed: Counter[str] = Counter()

    def on_start(self):
        self.members = {peer: Rumour(0, Health.ALIVE) for peer in self.peers}
        self.set_timer("probe", between=(200, 300))

    def on_probe_timeout(self):
        self.broadcast(Alive(self.incarnation))
        self.missed.update(self.peers)
        for peer, n in self.missed.items():
            if n > 2:
                log.info("%s thinks %s dead", self.id, peer)
                self.members[peer] = self.members[peer]._replace(health=Health.DEAD)
        self.set_timer("probe", after=250)

    def on_alive(self, sender, m):
        self.missed[sender] = 0
        match self.members[sender]:
            case Rumour(known, _) if m.incarnation > known:
                self.members[sender] = Rumour(m.incarnation, Health.ALIVE)
            case Rumour(known, Health.DEAD) if m.incarnation == known or self.echo:
                self.send(sender, Accused(known))

    def on_accused(self, sender, m):
        self.incarnation = max(self.incarnation, m.incarnation + 1)


class GoodMember(Member):
    echo = True


def nobody_is_wrongly_dead(world):
    up = {s.id for s in world.servers if s.status == "up"}
    for s in world.servers:
        if s.id in up:
            for peer, rumour in s.members.items():
                if peer in up and rumour.health is Health.DEAD:
                    return f"{s.id} thinks that {peer} is dead"
    return True


def membership(cls=Member):
    return System(cls, nodes=3, after_faults=[nobody_is_wrongly_dead])


# 2 try-confirm-cancel: the cancel overtakes the try
class Stage(Enum):
    TRYING = auto()
    CONFIRMED = auto()
    CANCELLED = auto()


@dataclass
class Account:
    balance: int = 100
    reserved: dict[str, int] = field(default_factory=dict)

    @property
    def free(self) -> int:
        return self.balance - sum(self.reserved.values())


@message
class Try:
    xid: str
    amount: int


@message
class Tried:
    xid: str


@message
class Finish:
    xid: str
    stage: Stage


@message
class Finished:
    xid: str


class Manager(Node):
    durable = {"stage": Stage.TRYING}

    def on_start(self):
        self.votes: set[str] = set()
        self.done: set[str] = set()
        if self.stage is Stage.TRYING:
            self.broadcast(Try("t1", 30))
        self.set_timer("deadline", after=200)

    def on_tried(self, sender, m):
        self.votes.add(sender)
        if self.stage is Stage.TRYING and self.votes == set(self.peers):
            self.stage = Stage.CONFIRMED
            self.broadcast(Finish("t1", self.stage))

    def on_deadline_timeout(self):
        if self.stage is Stage.TRYING:
            self.stage = Stage.CANCELLED
        for peer in set(self.peers) - self.done:
            self.send(peer, Finish("t1", self.stage))
            self.set_timer("deadline", after=200)

    def on_finished(self, sender, m):
        self.done.add(sender)


class Bank(Node):
    fence = False
    durable = {"account": Account(), "branches": {}}

    def on_try(self, sender, m):
        if m.xid not in self.branches:
            self.branches[m.xid] = Stage.TRYING
            self.account.reserved[m.xid] = m.amount
        self.send(sender, Tried(m.xid))

    def on_finish(self, sender, m):
        if m.xid in self.branches or self.fence:
            self.branches[m.xid] = m.stage
        else:
            print("empty rollback", m.xid)
        amount = self.account.reserved.pop(m.xid, 0)
        if m.stage is Stage.CONFIRMED:
            self.account.balance -= amount
        self.send(sender, Finished(m.xid))


class GoodBank(Bank):
    fence = True


def nothing_stays_reserved(world):
    return all(s.account.free == s.account.balance for s in world.servers if s.id != "tm")


def tcc(cls=Bank):
    return System({"tm": Manager, "alice": cls, "bob": cls}, after_faults=[nothing_stays_reserved])


# 3 lease: a candidate judges the lease by its own duration
@dataclass(frozen=True)
class Record:
    holder: str | None = None
    since: float = 0
    duration: int = 0


@message
class Acquire:
    duration: int
    asked: float


@message
class Granted:
    until: float


class Store(Node):
    holders_duration = False
    durable = {"record": Record()}

    def on_acquire(self, sender, m):
        r = self.record
        if r.holder in (None, sender) or self.now > r.since + (r.duration if self.holders_duration else m.duration):
            self.record = Record(sender, self.now, m.duration)
            self.send(sender, Granted(m.asked + m.duration))


class GoodStore(Store):
    holders_duration = True


class Candidate(Node):
    def on_start(self):
        self.until = 0.0
        self.set_timer("renew", between=(10, 100))

    def on_renew_timeout(self):
        self.send("api", Acquire({"a": 900, "b": 300}[self.id], self.now))
        self.set_timer("renew", after=100)

    def on_granted(self, sender, m):
        self.until = max(self.until, m.until)


def one_leader(world):
    leaders = [s.id for s in world.servers if s.id != "api" and s.status == "up" and s.until > world.time_us / 1000]
    assert len(leaders) < 2, f"{leaders} both lead"


def lease(cls=Store):
    return System({"api": cls, "a": Candidate, "b": Candidate}, always=[one_leader])


# 4 consumer group: after a coordinator's restart, rebalancing never ends
@message
class JoinGroup:
    pass


@message
class Assigned:
    generation: int


@message
class Heartbeat:
    generation: int


@message
class Rejoin:
    pass


class Coordinator(Node):
    careful = False
    durable = {"generation": 0}

    def on_start(self):
        self.members: set[str] = set()
        self.history = deque(maxlen=3)

    def on_join_group(self, sender, m):
        if sender not in self.members:
            self.members.add(sender)
            self.generation += 1
            for member in self.members:
                self.send(member, Assigned(self.generation))
        else:
            self.generation += not self.careful
            self.send(sender, Assigned(self.generation))
        self.history.append(sender)

    def on_heartbeat(self, sender, m):
        if m.generation != self.generation or sender not in self.members:
            self.send(sender, Rejoin())


class GoodCoordinator(Coordinator):
    careful = True


class State(Enum):
    JOINING = "joining"
    STABLE = "stable"


class Consumer(Node):
    def on_start(self):
        self.state, self.generation = State.JOINING, 0
        self.set_timer("beat", between=(10, 300))

    def on_beat_timeout(self):
        self.send("broker", Heartbeat(self.generation) if self.state is State.STABLE else JoinGroup())
        self.set_timer("beat", after=300)

    def on_assigned(self, sender, m):
        self.state, self.generation = State.STABLE, max(self.generation, m.generation)

    def on_rejoin(self, sender, m):
        self.state = State.JOINING
        self.send(sender, JoinGroup())


def group_is_stable(world):
    return all(s.state is State.STABLE for s in world.servers if s.id != "broker")


def group(cls=Coordinator):
    return System({"broker": cls, "x": Consumer, "y": Consumer}, after_faults=[group_is_stable], tolerates=0)
