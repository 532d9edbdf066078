# Raft with one object for each role, dataclass messages, reads by ReadIndex and a fast back-up by conflict term.
from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field
from typing import ClassVar, NamedTuple

ELECTION = (150, 300)
HEARTBEAT = 60


@dataclass(frozen=True, slots=True)
class Request:
    client: str
    number: int
    command: str


@dataclass(frozen=True, slots=True)
class Entry:
    term: int
    request: Request | None = None  # None is a new leader's no-op


@dataclass(frozen=True)
class Rpc:
    term: int


@message
@dataclass(frozen=True)
class RequestVote(Rpc):
    last_term: int
    last_index: int


@message
@dataclass(frozen=True)
class Vote(Rpc):
    pass


@message
@dataclass(frozen=True)
class Append(Rpc):
    probe: int  # counts the reads of this term; an answer repeats it
    prev_index: int
    prev_term: int
    commit: int
    entries: list[Entry] = field(default_factory=list)


@message
@dataclass(frozen=True)
class Accepted(Rpc):
    probe: int
    match: int


@message
@dataclass(frozen=True)
class Refused(Rpc):
    probe: int
    conflict_index: int
    conflict_term: int | None = None


@message
@dataclass(frozen=True)
class Outdated(Rpc):
    """The only answer to a message of an older term, so no other answer can belong to an older term."""


class Session(NamedTuple):
    number: int = 0
    result: object = None


class Machine:
    """The keys and each client's last write, rebuilt from the log after a restart."""

    def __init__(self):
        self.data: dict[str, str] = {}
        self.sessions: dict[str, Session] = {}
        self.applied = 0

    def session(self, client):
        return self.sessions.get(client, Session())

    def run(self, command):
        match parse(command):
            case ("get", key, _, _):
                return self.data.get(key)
            case ("put", key, value, _):
                self.data[key] = value
                return "ok"
            case ("append", key, value, _):
                self.data[key] = self.data.get(key, "") + value
                return "ok"
            case ("cas", key, value, expected):
                if swapped := self.data.get(key) == expected:
                    self.data[key] = value
                return swapped

    def apply(self, request):
        self.applied += 1
        if request and request.number > self.session(request.client).number:
            self.sessions[request.client] = Session(request.number, self.run(request.command))


@dataclass
class Role:
    name: ClassVar[str]
    server: MyRaft
    leader: str | None = None

    def enter(self):
        pass

    def leave(self):
        pass

    def wait(self):
        self.server.set_timer("election", between=ELECTION)

    def receive(self, sender, m):
        """Takes a message of the current term."""

    def serve(self, request):
        self.server.send(request.client, ClientReply(request.number, False, leader=self.leader))


class Follower(Role):
    name = "follower"

    def receive(self, sender, m):
        s = self.server
        match m:
            case RequestVote(last_term=last_term, last_index=last_index):
                if s.voted_for in (None, sender) and (last_term, last_index) >= s.last:
                    s.voted_for = sender
                    self.wait()
                    s.send(sender, Vote(s.term))
            case Append():
                self.leader = sender
                self.wait()
                s.send(sender, self.store(m))

    def store(self, m):
        s = self.server
        if m.prev_index > len(s.log):
            return Refused(s.term, m.probe, len(s.log) + 1)
        if (mine := s.term_at(m.prev_index)) != m.prev_term:
            first = next(i for i, entry in enumerate(s.log, 1) if entry.term == mine)
            return Refused(s.term, m.probe, first, conflict_term=mine)
        for i, entry in enumerate(m.entries, m.prev_index + 1):
            if i > len(s.log) or s.term_at(i) != entry.term:
                s.log[i - 1:] = [entry]
        match = m.prev_index + len(m.entries)
        s.commit(min(m.commit, match))
        return Accepted(s.term, m.probe, match)


class Candidate(Role):
    name = "candidate"

    def enter(self):
        self.wait()
        s = self.server
        s.term += 1
        s.voted_for = s.id
        self.votes = {s.id}
        s.broadcast(RequestVote(s.term, *s.last))

    def receive(self, sender, m):
        match m:
            case Vote():
                self.votes |= {sender}
                if len(self.votes) >= self.server.majority:
                    self.server.become(Leader)
            case Append():
                self.server.become(Follower).receive(sender, m)


@dataclass
class Progress:
    next: int
    match: int = 0
    probe: int = 0


class Leader(Role):
    name = "leader"

    def enter(self):
        s = self.server
        s.cancel_timer("election")
        self.followers = {peer: Progress(len(s.log) + 1) for peer in s.peers}
        self.probe = 0
        self.reads = deque()
        s.log.append(Entry(s.term))
        self.no_op = len(s.log)
        self.replicate()

    def leave(self):
        self.server.cancel_timer("heartbeat")
        self.wait()

    def replicate(self):
        for peer in self.followers:
            self.send_to(peer)
        self.server.set_timer("heartbeat", after=HEARTBEAT)

    def send_to(self, peer):
        s, progress = self.server, self.followers[peer]
        prev = progress.next - 1
        s.send(peer, Append(s.term, self.probe, prev, s.term_at(prev), s.commit_index, s.log[prev:]))
        progress.next = len(s.log) + 1  # if these entries are lost, the next Append is refused

    def serve(self, request):
        s = self.server
        if parse(request.command)[0] == "get":
            self.probe += 1
            self.reads.append((self.probe, max(s.commit_index, self.no_op), request))
            self.replicate()
        elif request.number <= s.machine.session(request.client).number:
            self.answer(request)
        elif all(entry.request != request for entry in s.log[s.commit_index:]):
            s.log.append(Entry(s.term, request))
            self.replicate()

    def answer(self, request):
        number, result = self.server.machine.session(request.client)
        if number == request.number:
            self.server.send(request.client, ClientReply(number, True, result))

    def receive(self, sender, m):
        if not isinstance(m, Accepted | Refused):
            return
        s, progress = self.server, self.followers[sender]
        progress.probe = max(progress.probe, m.probe)
        if isinstance(m, Accepted):
            progress.match = max(progress.match, m.match)
        else:
            same = [i for i, entry in enumerate(s.log, 1) if entry.term == m.conflict_term]
            progress.next = max(progress.match + 1, same[-1] + 1 if same else m.conflict_index)
            if progress.next <= len(s.log):
                self.send_to(sender)
        self.advance()

    def reached(self, what):
        """The highest value that a majority has reached, of which the leader is one."""
        return sorted((getattr(p, what) for p in self.followers.values()), reverse=True)[self.server.majority - 2]

    def advance(self):
        s = self.server
        if s.term_at(stored := self.reached("match")) == s.term:
            for request in s.commit(stored):
                self.answer(request)
        while self.reads and self.reads[0][0] <= self.reached("probe") and self.reads[0][1] <= s.machine.applied:
            *_, request = self.reads.popleft()
            s.send(request.client, ClientReply(request.number, True, s.machine.run(request.command)))


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    durable = {"term": 0, "voted_for": None, "log": []}

    def on_start(self):
        self.commit_index = 0
        self.machine = Machine()
        self.state = Follower(self)
        self.state.wait()

    @property
    def role(self):
        return self.state.name

    @property
    def majority(self):
        return (len(self.peers) + 1) // 2 + 1

    @property
    def last(self):
        return self.term_at(len(self.log)), len(self.log)

    def term_at(self, index):
        return self.log[index - 1].term if index else 0

    def become(self, role):
        self.state.leave()
        self.state = role(self)
        self.state.enter()
        return self.state

    def commit(self, index):
        """Applies the entries up to index, and returns their requests."""
        requests = [entry.request for entry in self.log[self.commit_index:index]]
        self.commit_index = max(self.commit_index, index)
        for request in requests:
            self.machine.apply(request)
        return filter(None, requests)

    def dispatch(self, sender, m):
        if m.term > self.term:
            self.term, self.voted_for = m.term, None
            self.become(Follower)
        if m.term == self.term:
            self.state.receive(sender, m)
        elif isinstance(m, RequestVote | Append):
            self.send(sender, Outdated(self.term))

    on_request_vote = on_vote = on_append = on_accepted = on_refused = on_outdated = dispatch

    def on_client_request(self, sender, m):
        self.state.serve(Request(sender, m.number, m.command))

    def on_election_timeout(self):
        self.become(Candidate)

    def on_heartbeat_timeout(self):
        self.state.replicate()
