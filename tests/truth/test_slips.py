"""A slip that makes a node's attributes mean something else does not make its lab say anything false."""

import pytest

from dslab import at, broadcast, chandy_lamport, message, raft
from dslab.protocols import paxos, pbft, quorum
from dslab.protocols.paxos import Accepted
from dslab.protocols.raft import RequestVote
from dslab.view import read
from dslab.view.captions import node_wording
from dslab.view.narrate import narrate_with_story
from dslab.view.words import plain_text
from tests.truth.attested import play

N1_STANDS = at(10, "timeout", node="n1", timer="election")
WRITE = at(100, "request", command="x=1", to="n1")
ASKS = at(10, "request", command="v", to="p1")


def told(system, *schedule, until):
    """Return all captions, turning points and situations of a run."""
    says, draft = narrate_with_story(read(play(system, *schedule, until=until).trace), node_wording(system))
    assert draft.error is None
    sentences = [" / ".join(said) for said in [*says.values(), *draft.turns.values()]]
    situations = [situation[0] or "" for situation in draft.situations.values()]
    return plain_text("\n".join(sentences + situations))


def test_a_candidate_need_not_vote_for_itself():
    class Abstains(raft.Server):
        election_timeout = (150, 156)

        def on_election_timeout(self):
            self.role, self.term, self.voted_for, self.votes = "candidate", self.term + 1, None, {}
            self.broadcast(RequestVote(self.term, 0, 0))

    said = told(raft.cluster(3, server=Abstains), until=200)
    assert "n3 becomes leader in term 1" in said
    assert "n2 has already voted for n3" in said
    assert "voted for itself" not in said


def test_a_leader_that_resets_its_commit_index_has_still_committed():
    class Resets(raft.Server):
        def become_leader(self):
            self.commit_index = 0
            super().become_leader()

    said = told(raft.cluster(3, server=Resets), N1_STANDS, WRITE, at(300, "crash", node="n1"), until=800)
    assert "wins term 2" in said
    assert "has not committed" not in said


def test_only_a_store_shows_that_an_entry_is_applied():
    class AppliesNothing(raft.Server):
        shows = tuple(name for name in raft.Server.shows if name != "store")

        def apply(self, entry):
            pass

    said = told(raft.cluster(3, server=AppliesNothing), N1_STANDS, WRITE, until=300)
    assert "learns that entry 1 is committed" in said
    assert "applies" not in said


class KeepsNoBallot(paxos.steps.Acceptor):
    def on_accept(self, sender, m):
        self.accepted_value = m.value
        if m.ballot >= self.promised:
            self.send(sender, Accepted(m.ballot))


def test_a_promise_may_report_a_value_without_a_ballot():
    rival = at(200, "request", command="w", to="p2", client="c2")
    said = told(paxos.steps.asked(clients=2, acceptor=KeepsNoBallot), ASKS, rival, until=300)
    assert "It has accepted v, but its promise reports no ballot." in said
    assert "reports no accepted ballot." in said
    assert "p2 proposes w under ballot 1.p2 / It has promises from a1 and a3, and no ballot was reported." in said


def test_an_acceptor_that_stores_a_value_does_not_reject_it():
    rival = at(28, "request", command="w", to="p2", client="c2")
    slow = at(30, "link", source="p1", target="*", latency=90)
    said = told(paxos.steps.asked(clients=2, acceptor=KeepsNoBallot), ASKS, rival, slow, until=160)
    assert "a1 does not reply to ballot 1.p1 / It promised ballot 1.p2" in said
    assert "rejects" not in said


def test_to_accept_none_is_not_to_accept_nothing():
    class StartsAtZero(paxos.steps.Acceptor):
        durable = {"promised": [0, ""], "accepted_ballot": [0, ""], "accepted_value": None}

    said = told(paxos.steps.asked(acceptor=StartsAtZero), ASKS, until=100)
    assert "A majority has accepted None." in said
    assert "It reports None with ballot [0, '']." in said


def test_a_replica_has_a_value_under_any_version():
    class SignsItself(quorum.steps.Read):
        def keep(self, key, version, value):
            self.versions[key] = [[version[0], self.id], value]

    system = quorum.steps.reading(SignsItself, 3, latency=10, disk=0)
    slow = at(125, "link", source="*", target="n1", latency=80)
    run = play(system, WRITE, slow, until=200)
    _, draft = narrate_with_story(read(run.trace), node_wording(system))
    situations = [plain_text(situation[0]) for situation in draft.situations.values()]
    assert situations[-2:] == ["The write of x=1 is not complete: only n1 has it.", "The write of x=1 is not complete."]


def test_a_late_commit_is_no_part_of_a_quorum():
    system = pbft.steps.counting(lambda n, f: f + 1, 5, clients=2)
    said = told(system, *pbft.cases.ONE_MORE_NODE.schedule, until=70)
    assert "Its quorum of n1 and n4 shares no replica with n2's." in said


@message
class Echo:
    payload: str


def test_a_copy_may_travel_in_a_message_of_another_type():
    class Echoes(broadcast.Server):
        def on_news(self, sender, m):
            self.news = m.text
            self.broadcast(Echo(m.text))

        def on_echo(self, sender, m):
            self.copy = m.payload

    said = told(broadcast.cluster(server=Echoes), *broadcast.cases.CRASH, until=80)
    assert "Only some running servers have delivered the message." in said
    assert "have the message" not in said


@pytest.mark.parametrize(("until", "is_complete"), [(250, False), (400, True)])
def test_a_snapshot_is_complete_only_with_all_markers(until, is_complete):
    class StopsWaiting(chandy_lamport.Server):
        def record(self):
            super().record()
            self.waiting = []

    said = told(chandy_lamport.cluster(server=StopsWaiting), until=until)
    assert ("The snapshot shows" in said) == is_complete
