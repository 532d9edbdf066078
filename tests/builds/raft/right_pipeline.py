# A pure core with one step(message), as in etcd: ticks, pre-vote, check-quorum, pipelined batches, forwarding.
from collections import deque
from dataclasses import dataclass, field, replace
from enum import Enum, auto

TICK_MS = 20
HEARTBEAT_TICKS, ELECTION_TICKS = 4, 8
MAX_BATCH, MAX_INFLIGHT = 4, 3


class Role(Enum):
    FOLLOWER = auto()
    PRE_CANDIDATE = auto()
    CANDIDATE = auto()
    LEADER = auto()


class Kind(Enum):
    TICK = auto()
    PROPOSE = auto()
    PRE_VOTE = auto()
    PRE_VOTE_RESP = auto()
    VOTE = auto()
    VOTE_RESP = auto()
    APPEND = auto()
    APPEND_RESP = auto()
    HEARTBEAT = auto()
    HEARTBEAT_RESP = auto()


@dataclass(frozen=True)
class Request:
    client: str
    number: int
    command: str

    @property
    def is_read(self):
        return parse(self.command)[0] == "get"


@dataclass(frozen=True, slots=True)
class Entry:
    term: int
    index: int
    request: Request | None = None


@dataclass(frozen=True)
class HardState:
    term: int = 0
    vote: str | None = None
    commit: int = 0


@message
class Msg:
    """{source} sends {kind} in term {term}."""

    kind: Kind
    frm: str = ""
    to: str = ""
    term: int = 0
    log_index: int = 0
    log_term: int = 0
    entries: tuple = ()
    commit: int = 0
    reject: bool = False
    hint: int = 0
    context: int = 0
    request: Request | None = None


@dataclass
class Progress:
    """What a leader knows of one follower. It probes until the logs match, and then sends ahead."""

    next: int
    match: int = 0
    probing: bool = True
    probe_sent: bool = False
    active: bool = False
    context: int = 0
    due: int = 0  # the log's end at the last heartbeat; newer entries may still be under way
    inflight: deque = field(default_factory=deque)

    @property
    def paused(self):
        return self.probe_sent if self.probing else len(self.inflight) >= MAX_INFLIGHT


@dataclass
class Ready:
    """What the node must save, send and run after a step."""

    entries: list = field(default_factory=list)
    messages: list = field(default_factory=list)
    reads: list = field(default_factory=list)


class Core:
    def __init__(self, me, peers, hard, entries, rng):
        self.me, self.peers, self.rng = me, tuple(peers), rng
        self.quorum = (len(self.peers) + 1) // 2 + 1
        self.term, self.vote, self.commit = hard.term, hard.vote, hard.commit
        self.entries = [Entry(0, 0), *entries]
        self.ready = Ready()
        self.held = {}  # the newest request of each client that has asked this server
        self.reset(Role.FOLLOWER, self.term)

    @property
    def last(self):
        return self.entries[-1]

    def take_ready(self):
        ready, self.ready = self.ready, Ready()
        return ready

    def send(self, to, kind, **fields):
        self.ready.messages.append(Msg(kind, self.me, to, **{"term": self.term, **fields}))

    def reset(self, role, term):
        if term != self.term:
            self.term, self.vote = term, None
        self.role, self.lead = role, None
        self.elapsed = self.since_beat = self.context = 0
        self.timeout = self.rng.randint(ELECTION_TICKS, 2 * ELECTION_TICKS)
        self.votes, self.progress, self.reads = set(), {}, {}

    def step(self, m):
        if m.kind not in (Kind.TICK, Kind.PROPOSE) and not self.admit(m):
            return
        match m.kind, self.role:
            case Kind.TICK, _:
                self.tick()
            case Kind.PROPOSE, Role.LEADER:
                self.propose(m.request)
            case Kind.PROPOSE, _ if m.frm == m.request.client:
                self.hold(m.request)
            case Kind.PRE_VOTE | Kind.VOTE, _:
                self.answer_vote(m)
            case Kind.PRE_VOTE_RESP, Role.PRE_CANDIDATE if m.term == self.term + 1:
                self.poll(m)
            case Kind.VOTE_RESP, Role.CANDIDATE:
                self.poll(m)
            case Kind.APPEND, _:
                self.follow(m.frm)
                self.accept(m)
            case Kind.HEARTBEAT, _:
                self.follow(m.frm)
                self.commit = max(self.commit, m.commit)
                self.send(m.frm, Kind.HEARTBEAT_RESP, context=m.context)
            case Kind.APPEND_RESP, Role.LEADER:
                self.appended(m, self.progress[m.frm])
            case Kind.HEARTBEAT_RESP, Role.LEADER:
                self.heard(m, self.progress[m.frm])

    def admit(self, m):
        """Applies the rules for terms, and says whether the message still matters."""
        if m.term > self.term:
            if m.kind in (Kind.PRE_VOTE, Kind.VOTE) and self.lead and self.elapsed < ELECTION_TICKS:
                return False
            if not (m.kind is Kind.PRE_VOTE or m.kind is Kind.PRE_VOTE_RESP and not m.reject):
                self.reset(Role.FOLLOWER, m.term)
        elif m.term < self.term:
            if m.kind in (Kind.APPEND, Kind.HEARTBEAT):
                self.send(m.frm, Kind.APPEND_RESP)
            elif m.kind is Kind.PRE_VOTE:
                self.send(m.frm, Kind.PRE_VOTE_RESP, reject=True)
            return False
        return True

    def tick(self):
        self.elapsed += 1
        if self.role is not Role.LEADER:
            if self.elapsed >= self.timeout:
                self.campaign(Role.PRE_CANDIDATE)
            return
        if self.elapsed >= ELECTION_TICKS:
            self.elapsed = 0
            if 1 + sum(p.active for p in self.progress.values()) < self.quorum:
                self.reset(Role.FOLLOWER, self.term)
                return
            for p in self.progress.values():
                p.active = False
        self.since_beat += 1
        if self.since_beat >= HEARTBEAT_TICKS:
            self.beat()

    # Elections

    def campaign(self, role):
        term, real = self.term + 1, role is Role.CANDIDATE
        self.reset(role, term if real else self.term)
        if real:
            self.vote = self.me
        self.votes = {self.me}
        for peer in self.peers:
            self.send(peer, Kind.VOTE if real else Kind.PRE_VOTE, term=term,
                      log_index=self.last.index, log_term=self.last.term)

    def answer_vote(self, m):
        real = m.kind is Kind.VOTE
        free = self.vote == m.frm or (self.vote is None and self.lead is None) or m.term > self.term
        grant = free and (m.log_term, m.log_index) >= (self.last.term, self.last.index)
        if grant and real:
            self.vote, self.elapsed = m.frm, 0
        self.send(m.frm, Kind.VOTE_RESP if real else Kind.PRE_VOTE_RESP,
                  term=m.term if grant else self.term, reject=not grant)

    def poll(self, m):
        if not m.reject:
            self.votes.add(m.frm)
        if len(self.votes) < self.quorum:
            return
        if self.role is Role.PRE_CANDIDATE:
            self.campaign(Role.CANDIDATE)
            return
        self.reset(Role.LEADER, self.term)
        self.lead = self.me
        self.progress = {peer: Progress(self.last.index + 1) for peer in self.peers}
        self.append(None)
        while self.held:
            self.propose(self.held.popitem()[1])

    # Followers

    def hold(self, request):
        if request.number >= self.held.get(request.client, request).number:
            self.held[request.client] = request
        if self.lead:
            self.send(self.lead, Kind.PROPOSE, request=request)

    def follow(self, leader):
        if self.lead != leader:
            self.reset(Role.FOLLOWER, self.term)
            self.lead = leader
            while self.held:
                self.send(leader, Kind.PROPOSE, request=self.held.popitem()[1])
        self.elapsed = 0

    def store(self, entry):
        self.entries[entry.index:] = [entry]
        self.ready.entries.append(entry)

    def has(self, index, term):
        return index <= self.last.index and self.entries[index].term == term

    def accept(self, m):
        if m.log_index < self.commit:
            self.send(m.frm, Kind.APPEND_RESP, log_index=self.commit)
        elif self.has(m.log_index, m.log_term):
            for entry in m.entries:
                if not self.has(entry.index, entry.term):
                    self.store(entry)
            end = m.log_index + len(m.entries)
            self.commit = max(self.commit, min(m.commit, end))
            self.send(m.frm, Kind.APPEND_RESP, log_index=end)
        else:
            hint = max(e.index for e in self.entries[:m.log_index] if e.term <= m.log_term)
            self.send(m.frm, Kind.APPEND_RESP, log_index=m.log_index, reject=True, hint=hint)

    # Leaders

    def propose(self, request):
        if request.is_read:
            self.context += 1
            self.reads[self.context] = request
            self.beat()
        elif not any(e.request == request for e in self.entries[self.commit + 1:]):
            self.append(request)

    def append(self, request):
        self.store(Entry(self.term, self.last.index + 1, request))
        for peer in self.peers:
            self.pump(peer)

    def pump(self, peer):
        p = self.progress[peer]
        while not p.paused and p.next <= self.last.index:
            self.send_append(peer, p)

    def send_append(self, peer, p):
        before = self.entries[p.next - 1]
        batch = () if p.paused else tuple(self.entries[p.next:p.next + MAX_BATCH])
        self.send(peer, Kind.APPEND, log_index=before.index, log_term=before.term, entries=batch, commit=self.commit)
        if p.probing:
            p.probe_sent = True
        elif batch:
            p.next = batch[-1].index + 1
            p.inflight.append(batch[-1].index)

    def beat(self):
        self.since_beat = 0
        for peer, p in self.progress.items():
            p.due = self.last.index
            self.send(peer, Kind.HEARTBEAT, commit=min(p.match, self.commit), context=self.context)

    def appended(self, m, p):
        p.active = True
        if m.reject:
            if m.log_index <= p.match or p.probing and m.log_index != p.next - 1:
                return
            p.next = max(p.match, m.hint) + 1 if p.probing else p.match + 1
            p.probing, p.probe_sent = True, False
            p.inflight.clear()
        elif m.log_index > p.match:
            p.match, p.probing = m.log_index, False
            p.next = max(p.next, p.match + 1)
            while p.inflight and p.inflight[0] <= p.match:
                p.inflight.popleft()
            stored = self.agreed(self.last.index, lambda each: each.match)
            if stored > self.commit and self.entries[stored].term == self.term:
                self.commit = stored
                self.release_reads()
        self.pump(m.frm)

    def heard(self, m, p):
        p.active, p.probe_sent = True, False
        p.context = max(p.context, m.context)
        if p.match < p.due:
            self.send_append(m.frm, p)
        self.release_reads()

    def agreed(self, own, of):
        """The highest number that a majority has reached."""
        return sorted([own, *map(of, self.progress.values())])[-self.quorum]

    def release_reads(self):
        if self.entries[self.commit].term == self.term:
            confirmed = self.agreed(self.context, lambda each: each.context)
            self.ready.reads += [self.reads.pop(n) for n in list(self.reads) if n <= confirmed]


class Machine:
    def __init__(self):
        self.data, self.sessions, self.applied = {}, {}, 0

    def done(self, request):
        return request.number <= self.sessions.get(request.client, (0, None))[0]

    def run(self, command):
        operation, key, value, expected = parse(command)
        old = self.data.get(key)
        if operation == "get":
            return old
        if operation == "cas" and old != expected:
            return False
        self.data[key] = (old or "") + value if operation == "append" else value
        return True if operation == "cas" else "ok"


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index", "next_index", "match_index")
    durable = {"hard": HardState(), "disk": {}}

    role = property(lambda self: self.core.role)
    term = property(lambda self: self.core.term)
    voted_for = property(lambda self: self.core.vote)
    log = property(lambda self: self.core.entries[1:])
    commit_index = property(lambda self: self.core.commit)
    next_index = property(lambda self: {peer: p.next for peer, p in self.core.progress.items()})
    match_index = property(lambda self: {peer: p.match for peer, p in self.core.progress.items()})

    def on_start(self):
        self.core = Core(self.id, self.peers, self.hard, [self.disk[i] for i in sorted(self.disk)], self.random)
        self.machine = Machine()
        self.apply()
        self.set_timer("tick", between=(TICK_MS // 2, TICK_MS))

    def on_tick_timeout(self):
        self.set_timer("tick", after=TICK_MS)
        self.drive(Msg(Kind.TICK))

    def on_client_request(self, sender, m):
        self.drive(Msg(Kind.PROPOSE, sender, request=Request(sender, m.number, m.command)))

    def on_msg(self, sender, m):
        self.drive(m)

    def drive(self, m):
        if m.kind is Kind.PROPOSE and self.machine.done(m.request):
            self.answer(m.request.client)
            return
        core = self.core
        core.step(m)
        ready = core.take_ready()
        self.hard = replace(self.hard, term=core.term, vote=core.vote, commit=core.commit)
        for entry in ready.entries:
            for index in range(entry.index, len(self.disk) + 1):
                del self.disk[index]
            self.disk[entry.index] = entry
        for each in ready.messages:
            self.send(each.to, each)
        self.apply()
        for read in ready.reads:
            self.send(read.client, ClientReply(read.number, True, self.machine.run(read.command)))

    def apply(self):
        machine = self.machine
        while machine.applied < self.core.commit:
            machine.applied += 1
            request = self.disk[machine.applied].request
            if request and not machine.done(request):
                machine.sessions[request.client] = request.number, machine.run(request.command)
                if self.role is Role.LEADER:
                    self.answer(request.client)

    def answer(self, client):
        number, result = self.machine.sessions[client]
        self.send(client, ClientReply(number, True, result))
