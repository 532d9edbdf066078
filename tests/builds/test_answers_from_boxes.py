"""An answer that follows the boxes of parts 2.3, 2.4 and 3.2, and adds no rule, passes each check of the builds."""

import pytest

from dslab import ClientReply, Harness
from dslab.protocols import kv_store, quorum, raft
from tests.notes.from_boxes import abd as abd_box
from tests.notes.from_boxes import raft as raft_box
from tests.sections import section


class Electing(raft.steps.Skeleton):
    def is_stale(self, term):
        self.adopt(term)  # R1
        return term < self.term  # R2

    def on_election_timeout(self):  # R3
        self.term += 1
        self.role, self.voted_for, self.votes = "candidate", self.id, {self.id}
        self.leader = None  # R23 names only a leader of this term
        self.reset_election_timer()
        self.broadcast(raft.RequestVote(self.term, self.last_index, self.term_at(self.last_index)))

    def on_request_vote(self, sender, m):
        is_behind = (self.term_at(self.last_index), self.last_index) > (m.last_term, m.last_index)
        refuses = self.is_stale(m.term) or self.voted_for not in (None, sender) or is_behind  # R4, R5
        if not refuses:  # R6
            self.voted_for = sender
            self.reset_election_timer()
        self.send(sender, raft.Vote(self.term, not refuses))

    def on_vote(self, sender, m):  # R7
        if not self.is_stale(m.term) and self.role == "candidate" and m.granted:
            self.votes.add(sender)
            if len(self.votes) >= self.quorum:
                self.become_leader()

    def follows(self, leader, term):  # R10
        if self.is_stale(term):
            return False
        self.role, self.leader = "follower", leader
        self.reset_election_timer()
        return True


class Replicating(Electing):
    def on_client_request(self, sender, m):
        entry = raft.Entry(self.term, m.command, sender, m.number)
        if self.role != "leader":  # R23
            self.redirect(sender, m)
        elif entry not in self.log[self.last_applied :]:  # R24, R9
            self.log.append(entry)
            for peer in self.peers:
                self.replicate(peer)

    def replicate(self, peer):  # R8
        prev = self.next_index[peer] - 1
        self.send(peer, raft.AppendEntries(self.term, prev, self.term_at(prev), self.log[prev:], self.commit_index))

    def append(self, m):
        if m.prev_index > self.last_index or self.term_at(m.prev_index) != m.prev_term:  # R11
            return False
        for index, entry in enumerate(m.entries, m.prev_index + 1):  # R12
            if self.term_at(index) != entry.term:
                del self.log[index - 1 :]
        self.log.extend(m.entries[self.last_index - m.prev_index :])  # R13
        return True

    def on_appended(self, sender, m):
        if self.is_stale(m.term) or self.role != "leader":
            return
        if not m.success and self.next_index[sender] > self.match_index[sender] + 1:  # R15
            self.next_index[sender] = max(m.match_index, self.match_index[sender]) + 1
            self.replicate(sender)
        if m.success and m.match_index > self.match_index[sender]:  # R16
            self.match_index[sender], self.next_index[sender] = m.match_index, m.match_index + 1
        self.commit_up_to(self.committable())

    def committable(self):  # R17
        for index in range(self.last_index, self.commit_index, -1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if self.term_at(index) == self.term and copies >= self.quorum:
                return index
        return self.commit_index


class RetriesWithHeartbeat(Replicating):
    """Slower than R15, but as safe, and the released checks gave such a leader all its points."""

    def on_appended(self, sender, m):
        if m.success:
            super().on_appended(sender, m)
        elif not self.is_stale(m.term) and self.role == "leader":
            self.next_index[sender] = max(m.match_index, self.match_index[sender]) + 1


class Committing(Replicating):
    def known_committed(self, m):  # R14
        return max(self.commit_index, min(m.commit_index, m.prev_index + len(m.entries)))

    def answer(self, index, entry, result):  # R22
        if self.role == "leader":
            self.send(entry.client, ClientReply(entry.number, True, result))


class Restarting(Committing):
    durable = {"term": 0, "voted_for": None, "log": []}

    def on_start(self):  # R19
        super().on_start()
        self.sessions = {}

    def run(self, entry):  # R21
        if entry.number > self.sessions.get(entry.client, (0, None))[0]:
            self.sessions[entry.client] = (entry.number, self.execute(entry))
        return self.sessions[entry.client][1]

    def on_client_request(self, sender, m):  # R24
        number, result = self.sessions.get(sender, (0, None))
        if self.role == "leader" and number == m.number:
            self.send(sender, ClientReply(number, True, result))
        else:
            super().on_client_request(sender, m)


def run_command(store, command):
    do, key, value, expected = kv_store.parse(command)
    if do == "get":
        return store.get(key)
    if do == "cas" and store.get(key) != expected:
        return False
    store[key] = store.get(key, "") + value if do == "append" else value
    return True if do == "cas" else "ok"


class Service(kv_store.Service, Restarting):
    def execute(self, entry):
        return run_command(self.store, entry.command)


class WholeRaft(raft_box.Server):
    shows = ("role", "term", "voted_for", "log", "commit_index")

    def on_heartbeat_timeout(self):
        super().on_heartbeat_timeout()
        self.set_timer("heartbeat", after=75)  # the box leaves the time open, and the task suggests this one


class Writing(quorum.steps.Skeleton):
    def new_version(self, answers):  # R5
        if len(answers) < self.R:
            return None
        self.counter = 1 + max(self.counter, *(version[0] for version, _ in answers.values()))
        return [self.counter, self.id]

    def keep(self, key, version, value):  # R8
        if version > self.held(key)[0]:
            self.versions[key] = [version, value]

    def is_stored(self, acks):  # R9
        return len(acks) >= self.W


class Repairing(Writing):
    def newest(self, answers):  # R6
        return max(answers.values(), key=lambda held: held[0]) if len(answers) >= self.R else None

    def found(self, name):
        read = self.operation(name)
        read["acks"] = [replica for replica, held in read["answers"].items() if held[0] == read["version"]]
        if len(read["acks"]) >= self.W:  # R12
            self.finish(name)
        else:  # R13
            self.put(name)


class DurableReplica(Repairing):
    durable = {"versions": {}, "counter": 0, "requests": {}}

    def on_start(self):
        self.forget()


class WholeStore(abd_box.Server):
    def send(self, to, m):
        """The task's reply has the value without its version."""
        super().send(to, ClientReply(m.number, True, m.result[1]) if isinstance(m, ClientReply) else m)


def case(notebook, exercise, name, answer):
    return pytest.param(notebook, exercise, name, answer, id=exercise, marks=pytest.mark.notebook(notebook))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("notebook", "exercise", "name", "answer"),
    [
        case("build-raft", "steps-election", "Electing", Electing),
        case("build-raft", "steps-replication", "Replicating", Replicating),
        case("build-raft", "steps-replication", "Replicating", RetriesWithHeartbeat),
        case("build-raft", "steps-commitment", "Committing", Committing),
        case("build-raft", "steps-restart", "Restarting", Restarting),
        case("your-store", "key-value", "Store", Service),
        case("whole-raft", "whole-raft", "MyRaft", WholeRaft),
        case("quorum-store", "quorum-write", "Writing", Writing),
        case("quorum-store", "quorum-repair", "Repairing", Repairing),
        case("quorum-store", "quorum-restart", "Restarting", DurableReplica),
        case("whole-quorum", "whole-quorum", "Store", WholeStore),
    ],
)
def test_an_answer_from_the_boxes_passes(notebook, exercise, name, answer, monkeypatch, capsys):
    monkeypatch.setattr(raft_box, "run_command", run_command)
    source, names = section(notebook), {}
    exec(next(cell.text for cell in source.cells if cell.name.endswith("-setup")), names)
    exec(source.tagged("check", exercise)[0].text, names | {name: answer})
    assert "right" in capsys.readouterr().out


@pytest.mark.parametrize("durable", [{}, {"sessions": {}}])
def test_the_table_survives_a_restart_only_if_it_is_durable(durable):
    server = Harness(type("Store", (Service, raft.steps.Restarted), {"durable": Service.durable | durable}))
    server.node.sessions["c1"] = (1, "ok")
    server.timeout("election")
    server.restart()
    assert server.node.sessions == ({"c1": (1, "ok")} if durable else {})
