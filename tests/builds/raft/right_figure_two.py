# Figure 2 to the letter: a sentinel at log[0], next_index steps back by one, gets in the log, no no-op, slow timers.
from collections import namedtuple

FOLLOWER, CANDIDATE, LEADER = "follower", "candidate", "leader"
ELECTION_TIMEOUT = (500, 600)
HEARTBEAT = 100

LogEntry = namedtuple("LogEntry", "term command client number", defaults=(None, None, None))


@message
class RequestVote:
    term: int
    last_log_index: int
    last_log_term: int


@message
class RequestVoteReply:
    term: int
    vote_granted: bool


@message
class AppendEntries:
    term: int
    prev_log_index: int
    prev_log_term: int
    entries: list
    leader_commit: int


@message
class AppendEntriesReply:
    term: int
    success: bool
    args: AppendEntries  # the caller of an RPC still has its arguments


class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index", "next_index", "match_index")
    durable = {"term": 0, "voted_for": None, "log": [LogEntry(0)]}

    def on_start(self):
        self.role = FOLLOWER
        self.leader_id = None
        self.commit_index = 0
        self.last_applied = 0
        self.next_index = {}
        self.match_index = {}
        self.votes = set()
        self.data = {}
        self.last_reply = {}  # client: (number, result)
        self.waiting = set()  # (client, number)
        self.reset_election_timer()

    # All servers

    def reset_election_timer(self):
        self.set_timer("election", between=ELECTION_TIMEOUT)

    def is_majority(self, n):
        return 2 * n > len(self.peers) + 1

    def check_term(self, term):
        if term > self.term:
            self.term = term
            self.voted_for = None
            self.leader_id = None
            self.role = FOLLOWER

    def apply_committed(self):
        while self.commit_index > self.last_applied:
            self.last_applied += 1
            _, command, client, number = self.log[self.last_applied]
            if number > self.last_reply.get(client, (0, None))[0]:
                self.last_reply[client] = (number, self.execute(command))
            if (client, number) in self.waiting:
                self.waiting.remove((client, number))
                latest, result = self.last_reply[client]
                if latest == number:
                    self.send(client, ClientReply(number, True, result))

    def execute(self, command):
        op, key, value, expected = parse(command)
        match op:
            case "get":
                return self.data.get(key)
            case "put":
                self.data[key] = value
            case "append":
                self.data[key] = self.data.get(key, "") + value
            case "cas":
                if self.data.get(key) != expected:
                    return False
                self.data[key] = value
                return True
        return "ok"

    # Elections

    def on_election_timeout(self):
        self.reset_election_timer()
        if self.role == LEADER:
            return
        self.role = CANDIDATE
        self.term += 1
        self.voted_for = self.id
        self.leader_id = None
        self.votes = {self.id}
        self.broadcast(RequestVote(self.term, len(self.log) - 1, self.log[-1].term))

    def on_request_vote(self, sender, m):
        self.check_term(m.term)
        up_to_date = (m.last_log_term, m.last_log_index) >= (self.log[-1].term, len(self.log) - 1)
        granted = m.term == self.term and self.voted_for in (None, sender) and up_to_date
        if granted:
            self.voted_for = sender
            self.reset_election_timer()
        self.send(sender, RequestVoteReply(self.term, granted))

    def on_request_vote_reply(self, sender, m):
        self.check_term(m.term)
        if self.role != CANDIDATE or m.term != self.term or not m.vote_granted:
            return
        self.votes.add(sender)
        if self.is_majority(len(self.votes)):
            self.role = LEADER
            self.leader_id = self.id
            self.next_index = {peer: len(self.log) for peer in self.peers}
            self.match_index = {peer: 0 for peer in self.peers}
            self.on_heartbeat_timeout()

    # Replication

    def on_client_request(self, sender, m):
        if self.role != LEADER:
            self.send(sender, ClientReply(m.number, False, leader=self.leader_id))
            return
        # A retry is appended again: its new entry is what commits the entries of older terms.
        self.log.append(LogEntry(self.term, m.command, sender, m.number))
        self.waiting.add((sender, m.number))
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        if self.role == LEADER:
            for peer in self.peers:
                self.send_append_entries(peer)
            self.set_timer("heartbeat", after=HEARTBEAT)

    def send_append_entries(self, peer):
        prev = self.next_index[peer] - 1
        self.send(peer, AppendEntries(self.term, prev, self.log[prev].term, self.log[prev + 1:], self.commit_index))

    def on_append_entries(self, sender, m):
        self.check_term(m.term)
        if m.term < self.term:
            self.send(sender, AppendEntriesReply(self.term, False, m))
            return
        self.role = FOLLOWER
        self.leader_id = sender
        self.reset_election_timer()
        if m.prev_log_index >= len(self.log) or self.log[m.prev_log_index].term != m.prev_log_term:
            self.send(sender, AppendEntriesReply(self.term, False, m))
            return
        for i, entry in enumerate(m.entries, m.prev_log_index + 1):
            if i < len(self.log) and self.log[i].term != entry.term:
                del self.log[i:]
            if i == len(self.log):
                self.log.append(entry)
        if m.leader_commit > self.commit_index:
            self.commit_index = min(m.leader_commit, m.prev_log_index + len(m.entries))
            self.apply_committed()
        self.send(sender, AppendEntriesReply(self.term, True, m))

    def on_append_entries_reply(self, sender, m):
        self.check_term(m.term)
        if self.role != LEADER or m.args.term != self.term:
            return
        if m.success:
            self.match_index[sender] = max(self.match_index[sender], m.args.prev_log_index + len(m.args.entries))
            self.next_index[sender] = self.match_index[sender] + 1
            self.advance_commit_index()
        elif m.args.prev_log_index == self.next_index[sender] - 1 > self.match_index[sender]:
            self.next_index[sender] -= 1
            self.send_append_entries(sender)

    def advance_commit_index(self):
        for n in range(len(self.log) - 1, self.commit_index, -1):
            copies = 1 + sum(index >= n for index in self.match_index.values())
            if self.log[n].term == self.term and self.is_majority(copies):
                self.commit_index = n
                self.apply_committed()
                return
