# Pre-vote, a leader that steps down without a majority, a no-op, read index, forwarding, pipelining and back-off by
# term. The role is an enum, and the log is a list of dataclasses behind a placeholder.
import enum
from dataclasses import dataclass


class Role(enum.Enum):
    FOLLOWER = 1
    PRE_CANDIDATE = 2
    CANDIDATE = 3
    LEADER = 4


@dataclass(frozen=True)
class Request:
    client: str
    number: int
    text: str


@dataclass
class Slot:
    term: int
    request: Request | None = None


@message
class Poll:
    term: int
    trial: bool
    last_term: int
    last_index: int


@message
class PollReply:
    term: int
    trial: bool
    asked: int
    yes: bool


@message
class Append:
    term: int
    prev: int
    prev_term: int
    slots: list
    commit: int
    round: int


@message
class AppendReply:
    term: int
    ok: bool
    position: int
    round: int


@message
class Forward:
    request: Request


class Machine:
    def __init__(self):
        self.values, self.sessions = {}, {}

    def run(self, request):
        number, result = self.sessions.get(request.client, (0, None))
        if request.number <= number:
            return result
        do, key, value, expected = parse(request.text)
        if do == "cas":
            result = self.values.get(key) == expected
            if result:
                self.values[key] = value
        else:
            self.values[key] = value if do == "put" else self.values.get(key, "") + value
            result = "ok"
        self.sessions[request.client] = (request.number, result)
        return result


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index", "leader", "next_index", "match_index")
    durable = {"term": 0, "voted_for": None, "log": [Slot(0)]}

    def on_start(self):
        self.commit_index, self.machine, self.heard = 0, Machine(), -1000
        self.next_index, self.match_index = {}, {}
        self.follow(None)

    def follow(self, leader):
        self.role, self.leader, self.reads = Role.FOLLOWER, leader, []
        self.set_timer("election", between=(200, 400))

    def see(self, term):
        if term > self.term:
            self.term, self.voted_for = term, None
            self.follow(None)

    @property
    def majority(self):
        return (len(self.peers) + 1) // 2 + 1

    def on_election_timeout(self):
        if self.role is not Role.LEADER:
            self.campaign(trial=True)
        elif len(self.active) + 1 < self.majority:
            self.follow(None)
        else:
            self.active = set()
            self.set_timer("election", after=400)

    def campaign(self, trial):
        self.role, self.leader, self.yes = Role.PRE_CANDIDATE if trial else Role.CANDIDATE, None, [self.id]
        if not trial:
            self.term, self.voted_for = self.term + 1, self.id
        self.set_timer("election", between=(200, 400))
        self.broadcast(Poll(self.term + trial, trial, self.log[-1].term, len(self.log) - 1))

    def on_poll(self, sender, m):
        recent = (m.last_term, m.last_index) >= (self.log[-1].term, len(self.log) - 1)
        if m.trial:
            yes = m.term > self.term and recent and self.role is not Role.LEADER and self.now - self.heard > 150
        else:
            self.see(m.term)
            yes = m.term == self.term and recent and self.voted_for in (None, sender)
            if yes:
                self.voted_for = sender
                self.follow(None)
        self.send(sender, PollReply(self.term, m.trial, m.term, yes))

    def on_poll_reply(self, sender, m):
        self.see(m.term)
        if m.yes and self.role is (Role.PRE_CANDIDATE if m.trial else Role.CANDIDATE):
            if m.asked != self.term + m.trial:
                return
            self.yes.append(sender)
            if len(set(self.yes)) >= self.majority:
                self.campaign(trial=False) if m.trial else self.lead()

    def lead(self):
        self.role, self.leader, self.active, self.round = Role.LEADER, self.id, set(), 0
        self.next_index = {peer: len(self.log) for peer in self.peers}
        self.match_index, self.rounds = dict.fromkeys(self.peers, 0), dict.fromkeys(self.peers, 0)
        self.log.append(Slot(self.term))
        self.set_timer("election", after=400)
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        if self.role is Role.LEADER:
            for peer in self.peers:
                self.push(peer)
            self.set_timer("heartbeat", after=70)

    def push(self, peer):
        prev = self.next_index[peer] - 1
        self.send(peer, Append(self.term, prev, self.log[prev].term, self.log[prev + 1:], self.commit_index,
                               self.round))
        self.next_index[peer] = len(self.log)

    def on_append(self, sender, m):
        self.see(m.term)
        if m.term < self.term:
            return self.send(sender, AppendReply(self.term, False, m.prev + 1, 0))
        self.follow(sender)
        self.heard = self.now
        if m.prev >= len(self.log):
            return self.send(sender, AppendReply(self.term, False, len(self.log), m.round))
        if self.log[m.prev].term != m.prev_term:
            first = [slot.term for slot in self.log].index(self.log[m.prev].term)
            del self.log[m.prev:]
            return self.send(sender, AppendReply(self.term, False, first, m.round))
        for index, slot in enumerate(m.slots, m.prev + 1):
            if index < len(self.log) and self.log[index].term != slot.term:
                del self.log[index:]
            if index == len(self.log):
                self.log.append(slot)
        self.advance(min(m.commit, m.prev + len(m.slots)))
        self.send(sender, AppendReply(self.term, True, m.prev + len(m.slots), m.round))

    def on_append_reply(self, sender, m):
        self.see(m.term)
        if self.role is not Role.LEADER or m.term != self.term:
            return
        self.active.add(sender)
        self.rounds[sender] = max(self.rounds[sender], m.round)
        if m.ok:
            self.match_index[sender] = max(self.match_index[sender], m.position)
            index = sorted(self.match_index.values())[1 - self.majority]
            if self.log[index].term == self.term:
                self.advance(index)
        elif m.position < self.next_index[sender]:
            self.next_index[sender] = max(m.position, self.match_index[sender] + 1)
            self.push(sender)
        if self.log[self.commit_index].term == self.term:
            self.serve_reads()

    def serve_reads(self):
        confirmed = sorted(self.rounds.values())[1 - self.majority]
        while self.reads and self.reads[0][0] <= confirmed:
            _, request = self.reads.pop(0)
            self.send(request.client, ClientReply(request.number, True, self.machine.values.get(request.text)))

    def advance(self, index):
        while self.commit_index < index:
            self.commit_index += 1
            if request := self.log[self.commit_index].request:
                result = self.machine.run(request)
                if self.role is Role.LEADER:
                    self.send(request.client, ClientReply(request.number, True, result))

    def on_client_request(self, sender, m):
        request = Request(sender, m.number, m.command)
        if self.role is Role.LEADER:
            self.accept(request)
        elif self.leader:
            self.send(self.leader, Forward(request))

    def on_forward(self, sender, m):
        if self.role is Role.LEADER:
            self.accept(m.request)

    def accept(self, request):
        if parse(request.text).do == "get":
            self.round += 1
            self.reads.append((self.round, request))
        else:
            self.log.append(Slot(self.term, request))
        self.on_heartbeat_timeout()
