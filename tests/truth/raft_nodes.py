"""Raft servers that are faulty or unusual, and runs with faults in which they show it."""

import random

from dslab import ClientReply, Node, System, at, message, raft, violation
from dslab.protocols import ring
from dslab.protocols.raft import Appended, RequestVote, Vote
from tests.truth.attested import play


class ForgetsVote(raft.Server):
    def on_request_vote(self, sender, m):
        self.adopt(m.term)
        self.reset_election_timer()
        self.send(sender, Vote(self.term, m.term == self.term))


class VotesForAll(raft.Server):
    def grants(self, candidate, m):
        return True


class RefusesAll(raft.Server):
    def grants(self, candidate, m):
        return False


class RecordsButRefuses(raft.Server):
    def on_request_vote(self, sender, m):
        self.adopt(m.term)
        self.voted_for = sender
        self.send(sender, Vote(self.term, False))


class RepliesTwice(raft.Server):
    """It keeps the votes in a list, which counts each copy and each refusal."""

    def on_election_timeout(self):
        super().on_election_timeout()
        self.votes = [self.id]

    def on_request_vote(self, sender, m):
        super().on_request_vote(sender, m)
        self.send(sender, Vote(self.term, self.voted_for == sender))

    def on_vote(self, sender, m):
        self.adopt(m.term)
        if self.role == "candidate":
            self.votes = [*self.votes, sender]
            if len(self.votes) >= self.quorum:
                self.become_leader()


class CountsOldVotes(raft.Server):
    election_timeout = (30, 60)

    def on_vote(self, sender, m):
        super().on_vote(sender, Vote(max(self.term, m.term), m.granted))


class NeedsAll(raft.Server):
    quorum = 5


class NeedsOne(raft.Server):
    quorum = 1


class MisstatesLog(raft.Server):
    def broadcast(self, m):
        super().broadcast(RequestVote(m.term, 0, 0))


class AsksNobody(raft.Server):
    def broadcast(self, m):
        pass


class GivesUpAtARefusal(raft.Server):
    election_timeout = (150, 160)

    def on_vote(self, sender, m):
        super().on_vote(sender, m)
        if not m.granted and self.role == "candidate":
            self.role = "follower"
            self.leader = sender if self.term % 2 else None


class KeepsItsTimer(raft.Server):
    def reset_election_timer(self):
        if self.role == "candidate" or not self.term:
            super().reset_election_timer()


class NeverStepsDown(raft.Server):
    def adopt(self, term):
        if self.role != "leader":
            super().adopt(term)


class Resigns(raft.Server):
    def on_appended(self, sender, m):
        super().on_appended(sender, m)
        if self.role == "leader" and self.commit_index == self.term:
            self.role = "follower"
            self.cancel_timer("heartbeat")
            self.reset_election_timer()


class AcceptsAll(raft.variants.Pipelining):
    def on_append_entries(self, sender, m):
        self.adopt(m.term)
        self.reset_election_timer()
        self.log.extend(m.entries)
        self.send(sender, Appended(self.term, True, 0))


class HeartbeatsAreEmpty(raft.variants.CommitsOwnLength):
    on_append_entries = raft.Server.on_append_entries


class StoresNothing(raft.Server):
    def append(self, m):
        pass


class NeverCommits(raft.Server):
    def commit_up_to(self, index):
        if self.role == "leader":
            super().commit_up_to(index)


class CommitsAtOnce(raft.Server):
    def commit_up_to(self, index):
        super().commit_up_to(self.last_index)


class CountsRejections(raft.Server):
    def on_appended(self, sender, m):
        super().on_appended(sender, Appended(m.term, True, self.last_index))


class AnswersAlone(raft.Server):
    def on_client_request(self, sender, m):
        self.send(sender, ClientReply(m.number, True))


class OwnStore(raft.Server):
    def apply(self, entry):
        super().apply(entry)
        self.store["by"] = self.id


class SavesNothing(raft.Server):
    def on_start(self):
        self.term, self.voted_for, self.log = 0, None, []
        super().on_start()


class OpensItsTerm(raft.Server):
    def become_leader(self):
        self.log.append(raft.Entry(self.term, None))
        super().become_leader()


@message
class Canvass:
    epoch_number: int


@message
class Verdict:
    epoch_number: int
    denied: bool


class OwnMessages(Node):
    """It only elects leaders, with messages of its own, and moves its vote to whoever asks."""

    shown_as = ("election", "log")
    shows = ("role", "term", "voted_for", "log", "commit_index")

    def on_start(self):
        self.role, self.term, self.voted_for, self.commit_index = "follower", 0, None, 0
        self.log = [(1, "x=1")] if self.id == "n2" else []
        self.set_timer("silence", between=(150, 170))

    def on_silence_timeout(self):
        self.role, self.term, self.voted_for = "candidate", self.term + 1, self.id
        self.broadcast(Canvass(self.term))
        self.set_timer("silence", between=(150, 170))

    def on_canvass(self, sender, m):
        if m.epoch_number > self.term:
            self.role, self.term, self.voted_for = "follower", m.epoch_number, None
        if self.role == "follower" and not self.log:
            self.voted_for = sender
        self.send(sender, Verdict(self.term, self.voted_for != sender))

    def on_verdict(self, sender, m):
        if self.role == "candidate" and not m.denied:
            self.role = "leader"

    def on_client_request(self, sender, m):
        pass


@message
class Install:
    log: list


class Overwritten(Node):
    """Its entries are pairs, and it has no `commit_index`. n1 replaces the entry that n2 has committed."""

    shown_as = ("log",)
    shows = ("log", "commit")

    def on_start(self):
        self.log, self.commit = ([(0, "x=1")], 0) if self.id == "n1" else ([(1, "x=3")], 1)
        if self.id == "n1":
            self.broadcast(Install(self.log))

    def on_install(self, sender, m):
        self.log = list(m.log)


def commits_last(world):
    if world.nodes["n2"].log and world.nodes["n2"].log[0][1] != "x=3":
        return violation("n2 replaces the committed x=3 by x=1", nodes=["n2"], index=1)
    return None


OVERWRITTEN = System(Overwritten, nodes=2, always=[commits_last])


class InventsNumbers(ring.Server):
    def pass_on(self, received):
        return min(received + 1, 3)


def case_of(server, case):
    """Return the run of one of the checks' cases."""
    system = raft.cluster(case.nodes, server=server, clients=case.clients)
    return play(system, *case.schedule, seed=case.seed, until=min(case.until, 900))


def troubled(system, seed, until=1100):
    """Return a run with requests, a crash and a partition, on a network that loses and reorders messages."""
    draw = random.Random(seed)
    schedule = [at(0, "link", source="*", target="*", loss=0.05, duplicate=0.05, latency=[2, 45])]
    for number, client in enumerate(system.clients * 3):
        schedule.append(at(draw.randrange(200, 700), "request", command=f"x={number}", client=client))
    server, start = draw.choice(system.servers), draw.randrange(300, 700)
    schedule += [at(start, "crash", node=server), at(start + draw.randrange(1, 300), "restart", node=server)]
    side = draw.sample(system.servers, len(system.servers) // 2)
    schedule += [at(draw.randrange(300, 450), "partition", groups=[side]), at(draw.randrange(700, 900), "heal")]
    return play(system, *sorted(schedule, key=lambda action: action["at"]), seed=seed, until=until)


def run_of(server, seed, nodes=3):
    """Return a troubled run of a cluster of this class."""
    return troubled(raft.cluster(nodes, server=server, clients=2), seed)
