"""Copies of the reference design with one mistake each, which the safety runs must catch."""

from __future__ import annotations

from dslab.project.briefs import READ
from dslab.project.reference import Reference
from dslab.protocols.raft import protocol as raft
from dslab.sim import ClientReply, ClientRequest


def reads_alone(server: Reference, sender: str, m: ClientRequest) -> bool:
    """Answers a read from the leader's own state, once an entry of its term is committed. Returns whether it did."""
    if server.role != "leader" or m.command != READ or server.term_at(server.commit_index) != server.term:
        return False
    server.send(sender, ClientReply(m.number, True, server.brief.run(server.store, sender, READ)))
    return True


class ForgetsItsVote(Reference):
    """The vote is only in memory."""

    durable = {"term": 0, "log": []}

    def on_start(self) -> None:
        super().on_start()
        self.voted_for = None


class FreesItsVote(Reference):
    """A server clears its vote whenever it hears the leader, also within a term."""

    def on_append_entries(self, sender: str, m: raft.AppendEntries) -> None:
        super().on_append_entries(sender, m)
        if m.term == self.term:
            self.voted_for = None


class CountsOldVotes(Reference):
    """A candidate also counts a vote from an earlier term."""

    def on_vote(self, sender: str, m: raft.Vote) -> None:
        super().on_vote(sender, raft.Vote(max(m.term, self.term), m.granted))


class StaysLeader(Reference):
    """A leader that is asked for its vote takes the newer term, and goes on leading."""

    def on_request_vote(self, sender: str, m: raft.RequestVote) -> None:
        if self.role == "leader":
            self.term = max(self.term, m.term)
        else:
            super().on_request_vote(sender, m)


class ComparesWhatIsCommitted(Reference):
    """A voter compares the candidate's log only with the entries that it knows to be committed."""

    def up_to_date(self, m: raft.RequestVote) -> bool:
        return (m.last_term, m.last_index) >= (self.term_at(self.commit_index), self.commit_index)


class KeepsConflicts(Reference):
    """A follower appends what lies beyond its log, and never replaces an entry."""

    def append(self, m: raft.AppendEntries) -> None:
        self.log += m.entries[self.last_index - m.prev_index :]


class CommitsOldTerms(Reference):
    """A leader commits what a majority holds, even if the last such entry is of an earlier term."""

    def committable(self) -> int:
        return int(sorted([self.last_index, *self.match_index.values()])[-self.quorum])


class ReplyCountsForAll(Reference):
    """A leader takes a follower's yes for all that it has sent by now, and not for the message that was answered."""

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        super().on_appended(sender, m)
        if self.role == "leader" and m.success and m.term == self.term == self.term_at(self.last_index):
            self.commit_up_to(self.last_index)


class ReportsItsWholeLog(Reference):
    """A follower's yes names the end of its own log, and not the end of what the leader has sent."""

    def send(self, to: str, m: object) -> None:
        if isinstance(m, raft.Appended) and m.success:
            m = raft.Appended(m.term, True, self.last_index)
        super().send(to, m)


class ForgetsItsTerm(Reference):
    """After a restart, a server takes its term from the last entry of its log."""

    def on_start(self) -> None:
        super().on_start()
        self.term = self.term_at(self.last_index)


class OnlyAppendsToItsDisk(Reference):
    """An entry is replaced only in memory, so that the old one is back after a restart."""

    durable = {**Reference.durable, "old": []}
    old: list[tuple[int, raft.Entry]]  # where the disk differs from the memory

    def on_start(self) -> None:
        super().on_start()
        while self.old:
            place, entry = self.old.pop()
            self.log[place : place + 1] = [entry]

    def append(self, m: raft.AppendEntries) -> None:
        before = list(self.log)
        super().append(m)
        self.old += [(place, one) for place, (one, new) in enumerate(zip(before, self.log)) if one.term != new.term]


class RewritesItsLog(Reference):
    """A starting server empties its log file, and has written it anew only 100 ms later."""

    durable = {**Reference.durable, "rewriting": False}
    rewriting: bool

    def on_start(self) -> None:
        super().on_start()
        if self.rewriting:
            self.log = []
        if self.log:
            self.rewriting = True
        self.set_timer("rewritten", after=100)

    def on_rewritten_timeout(self) -> None:
        self.rewriting = False


class LeaseFromArrival(Reference):
    """The leader answers reads alone for 100 ms after a follower's reply arrives, however long that was on its way."""

    def on_start(self) -> None:
        super().on_start()
        self.leased = False

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        super().on_appended(sender, m)
        if m.term == self.term:
            self.leased = True
            self.set_timer("lease", after=100)

    def on_lease_timeout(self) -> None:
        self.leased = False

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if not (self.leased and reads_alone(self, sender, m)):
            super().on_client_request(sender, m)


class WaitsForTheOldEntry(Reference):
    """A leader drops a retry if the request is in its log, even as an entry of an earlier term."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        waiting = [(entry.client, entry.number) for entry in self.after(self.last_applied)]
        if self.role != "leader" or (sender, m.number) not in waiting:
            super().on_client_request(sender, m)


class RemembersLostRequests(Reference):
    """A leader drops a retry of a request that it once appended, even if that entry has been replaced since."""

    def on_start(self) -> None:
        super().on_start()
        self.taken: set[tuple[str, int]] = set()

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        request = sender, m.number
        if self.role == "leader":
            if request in self.taken and request not in [(entry.client, entry.number) for entry in self.log]:
                return
            self.taken.add(request)
        super().on_client_request(sender, m)


class TrustsItsLease(Reference):
    """The leader answers reads alone for 100 ms after a follower's reply, by a clock that can be set back."""

    def on_start(self) -> None:
        super().on_start()
        self.heard = float("-inf")

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        self.heard = self.now
        super().on_appended(sender, m)

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if not (self.now < self.heard + 100 and reads_alone(self, sender, m)):
            super().on_client_request(sender, m)


class GoesOnAlone(Reference):
    """A leader that has heard no follower for two seconds commits by itself."""

    def on_appended(self, sender: str, m: raft.Appended) -> None:
        self.set_timer("alone", after=2_000)
        super().on_appended(sender, m)

    def on_alone_timeout(self) -> None:
        if self.role == "leader":
            self.commit_up_to(self.last_index)
            self.set_timer("alone", after=50)


class ForgetsItsLog(Reference):
    """The log is only in memory."""

    durable = {"term": 0, "voted_for": None}

    def on_start(self) -> None:
        super().on_start()
        self.log = []


class VotesForAnyLog(Reference):
    """A voter does not compare logs."""

    def up_to_date(self, m: raft.RequestVote) -> bool:
        return True


class ElectedByItself(Reference):
    """A server that has lost eight elections in a row takes over without votes."""

    def on_start(self) -> None:
        super().on_start()
        self.attempts = 0

    def on_election_timeout(self) -> None:
        self.attempts = self.attempts + 1 if self.role == "candidate" else 1
        super().on_election_timeout()
        if self.attempts > 8:
            self.become_leader()


BUGS = (
    FreesItsVote,
    CountsOldVotes,
    StaysLeader,
    ComparesWhatIsCommitted,
    KeepsConflicts,
    OnlyAppendsToItsDisk,
    CommitsOldTerms,
    ReplyCountsForAll,
    ReportsItsWholeLog,
    ForgetsItsVote,
    ForgetsItsTerm,
    RewritesItsLog,
    LeaseFromArrival,
    WaitsForTheOldEntry,
    RemembersLostRequests,
    ForgetsItsLog,
    VotesForAnyLog,
    GoesOnAlone,
    ElectedByItself,
    TrustsItsLease,
)
