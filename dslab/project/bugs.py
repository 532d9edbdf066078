"""The planted bugs of marking 2: copies of the reference design with one mistake each, of which a seed draws some.

A docstring is the sentence that a team reads. A new bug needs a witness in tests/project/witnesses.toml.
"""

from __future__ import annotations

from random import Random

from dslab.project.reference import Reference
from dslab.protocols.raft import protocol as raft
from dslab.sim import ClientRequest

DRAWN_OF_A_FAMILY = 2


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
        self.log += m.entries[self.last_index - m.prev_index:]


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
            self.log[place:place + 1] = [entry]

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
        if not (self.leased and self.reads_alone(sender, m)):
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


FAMILIES: dict[str, tuple[type[Reference], ...]] = {
    "Elections": (FreesItsVote, CountsOldVotes, StaysLeader),
    "Logs": (ComparesWhatIsCommitted, KeepsConflicts, OnlyAppendsToItsDisk),
    "Commitment": (CommitsOldTerms, ReplyCountsForAll, ReportsItsWholeLog),
    "Restarts": (ForgetsItsVote, ForgetsItsTerm, RewritesItsLog),
    "Clients": (LeaseFromArrival, WaitsForTheOldEntry, RemembersLostRequests),
}
GRADED = tuple(bug for family in FAMILIES.values() for bug in family)


def drawn(seed: str) -> tuple[type[Reference], ...]:
    """The bugs that earn points: equally many of each family, so that no draw favours one kind of test."""
    random = Random(f"project/bugs/{seed}")
    chosen = {bug for family in FAMILIES.values()
              for bug in sorted(family, key=lambda _: random.random())[:DRAWN_OF_A_FAMILY]}
    return tuple(bug for bug in GRADED if bug in chosen)
