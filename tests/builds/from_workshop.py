"""Honest answers to `whole-raft` that reuse every model answer of `build-raft`, as its students are invited to.

They are the closest that an honest student comes to the course's Raft, so they bound the threshold for a copy.
"""

import ast
import inspect
import textwrap

from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.source import read_source
from dslab.protocols import raft

MESSAGES = "\n".join(
    map(inspect.getsource, [raft.Entry, raft.RequestVote, raft.Vote, raft.AppendEntries, raft.Appended])
)

# What the skeleton did for the student, written from the algorithm boxes with the names that the workshop has taught.
_OWN_PART = """
class MyRaft(Node):
    shows = ("role", "term", "voted_for", "log", "commit_index")
    durable = {"term": 0, "voted_for": None, "log": []}
    quorum = property(lambda self: (len(self.peers) + 1) // 2 + 1)
    last_index = property(lambda self: len(self.log))

    def on_start(self):
        self.role, self.leader, self.votes = "follower", None, {}
        self.commit_index = self.last_applied = 0
        self.store, self.sessions = {}, {}
        self.reset_election_timer()

    def term_at(self, index):
        return self.log[index - 1].term if index else 0

    def reset_election_timer(self):
        self.set_timer("election", between=(150, 300))

    def adopt(self, term):
        if term > self.term:
            if self.role == "leader":
                self.cancel_timer("heartbeat")
                self.reset_election_timer()
            self.term, self.voted_for = term, None
            self.role, self.leader, self.votes = "follower", None, {}

    def become_leader(self):
        self.role, self.leader = "leader", self.id
        self.next_index = {peer: self.last_index + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.cancel_timer("election")
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        for peer in self.peers:
            self.replicate(peer)
        self.set_timer("heartbeat", after=75)

    def on_append_entries(self, sender, m):
        if not self.follows(sender, m.term):
            self.send(sender, Appended(self.term, False, 0))
        elif not self.append(m):
            self.send(sender, Appended(self.term, False, min(m.prev_index - 1, self.last_index)))
        else:
            self.commit_up_to(self.known_committed(m))
            self.send(sender, Appended(self.term, True, m.prev_index + len(m.entries)))

    def redirect(self, client, m):
        self.send(client, ClientReply(m.number, False, leader=self.leader))

    def commit_up_to(self, index):
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.log[self.last_applied - 1]
            result = self.run(entry)
            if entry.number == self.sessions[entry.client][0]:
                self.answer(self.last_applied, entry, result)

    def execute(self, entry):
        do, key, value, expected = parse(entry.command)
        if do == "get":
            return self.store.get(key)
        if do == "cas":
            matches = self.store.get(key) == expected
            if matches:
                self.store[key] = value
            return matches
        self.store[key] = value if do == "put" else self.store.get(key, "") + value
        return "ok"
"""


_CELLS = read_source(NOTEBOOKS / "source" / "workshops" / "build_raft.py").cells
_ANSWERS = [cell.text for cell in _CELLS if cell.name.startswith("steps-") and cell.name.endswith("-exercise")]


def _model_methods():
    """Return the methods of the workshop's model answers, except `on_start`, which needs the skeleton."""
    methods = [method for answer in _ANSWERS for method in ast.parse(answer).body[0].body]
    sources = [ast.unparse(method) for method in methods if getattr(method, "name", "on_start") != "on_start"]
    return textwrap.indent("\n\n".join(sources), "    ")


_ASSEMBLED = f"{MESSAGES}{_OWN_PART}\n{_model_methods()}\n"
FROM_WORKSHOP = {
    "from build-raft": _ASSEMBLED,
    "from build-raft, with the skeleton": f"{inspect.getsource(raft.steps.Skeleton)}\n{_ASSEMBLED}",
    **{f"unfinished, with {steps} of build-raft's steps": "\n".join(_ANSWERS[:steps]) for steps in range(1, 5)},
}
