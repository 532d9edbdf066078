"""What a lab says of Paxos's proposers and acceptors is true, however a student writes them."""

import re

import pytest

from dslab import at, message
from dslab.protocols import paxos
from dslab.protocols.paxos import Accept, Accepted, Prepare, Promise, cases, steps, variants
from dslab.view.words import Basis
from tests.truth.attested import changed_by_hiding, check_tellers, false_claims, play
from tests.truth.ballot_claims import CLAIMS
from tests.truth.replica_words import told, words

TELLERS = ["sentences/ballots.py"]
ASKS = at(10, "request", command="v", to="p1")
BOTH_ASK = [ASKS, at(200, "request", command="w", to="p2", client="c2")]
OLD_PROMISE = [
    at(0, "cut", source="p1", target="a3"),
    at(0, "delay_next", source="a2", target="p1", latency=300),
    ASKS,
    at(50, "cut", source="p1", target="a2"),
]


@message
class Refusal:
    pass


class OwnAcceptor(steps.Voter):
    """It is right, has its own names, replies twice, and tells a proposer when it refuses."""

    durable = {"floor": [0, ""], "vote": [None, None]}

    def on_prepare(self, sender, m):
        if m.ballot <= self.floor:
            return self.send(sender, Refusal())
        self.floor = m.ballot
        for _ in range(2):
            self.send(sender, Promise(m.ballot, *self.vote))

    def on_accept(self, sender, m):
        if m.ballot < self.floor:
            return self.send(sender, Refusal())
        self.floor, self.vote = m.ballot, [m.ballot, m.value]
        self.send(sender, Accepted(m.ballot))


class OwnProposer(steps.Asked):
    """It is right, and shows nothing but the decision that its base class records."""

    def on_client_request(self, sender, m):
        self.waiting[sender] = m.number
        self.wanted, self.reports, self.yes, self.offer = m.command, {}, set(), None
        self.ask(Prepare([1, self.id]))

    def on_promise(self, sender, m):
        self.reports[sender] = [m.accepted_ballot, m.accepted_value]
        if len(self.reports) >= self.quorum and self.offer is None:
            self.offer = self.pick(self.reports) or self.wanted
            self.ask(Accept(m.ballot, self.offer))

    def on_accepted(self, sender, m):
        self.yes.add(sender)
        if len(self.yes) == self.quorum:
            self.learn(self.offer)


class Idle(steps.Voter):
    def on_prepare(self, sender, m):
        pass


class AnswersWithItsOwnBallot(steps.Acceptor):
    def on_accept(self, sender, m):
        self.send(sender, Accepted(self.promised))


class AcceptsUnasked(steps.Acceptor):
    def on_prepare(self, sender, m):
        super().on_prepare(sender, m)
        self.set_timer("confirm", after=30)

    def on_confirm_timeout(self):
        self.send(self.promised[1], Accepted(self.promised))


class KeepsFirstValue(steps.Acceptor):
    def on_accept(self, sender, m):
        self.accepted_ballot, self.accepted_value = m.ballot, self.accepted_value or m.value
        self.send(sender, Accepted(m.ballot))


class ReportsNewBallot(steps.Acceptor):
    def on_prepare(self, sender, m):
        self.send(sender, Promise(m.ballot, m.ballot, self.accepted_value or "x"))


class CountsItself(steps.Asked):
    """Its attribute `promises` holds the acceptors that it still waits for."""

    def on_propose_timeout(self):
        self.promises = list(self.acceptors)
        self.ask(Prepare([1, self.id]))

    def on_promise(self, sender, m):
        self.promises.remove(sender)


class OldPromises(steps.Asked):
    def on_promise(self, sender, m):
        super().on_promise(sender, Promise(self.ballot, m.accepted_ballot, m.accepted_value))


class PicksAgain(steps.Asked):
    def on_promise(self, sender, m):
        if self.phase == "accept":
            self.ask(Accept(self.ballot, "another"))
        super().on_promise(sender, m)


class DecidesElse(steps.Asked):
    def learn(self, value):
        super().learn("another")


class SkipsPhaseOne(steps.Asked):
    def on_propose_timeout(self):
        self.ask(Accept([1, self.id], self.wish))


class NeverDecides(steps.Asked):
    def on_accepted(self, sender, m):
        pass


class SavesPromises(steps.Asked):
    """Its `Accept` waits for the disk while further promises arrive."""

    durable = {"ballot": None, "picked": 0}

    def pick(self, promises):
        self.picked += 1
        return super().pick(promises)


def asked(schedule=BOTH_ASK, until=500, **classes):
    return play(steps.asked(clients=2, **classes), *schedule, until=until)


def staged(case, **classes):
    return play(cases.stage(case.nodes, **classes), *case.schedule, until=case.until)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    runs = [staged(case) for case in (*cases.CASES, cases.duel(3))]
    runs += [staged(case, acceptor=OwnAcceptor) for case in (cases.LATE_ACCEPT, cases.RESTARTED_ACCEPTOR)]
    runs += [
        staged(cases.OWN_MIND, **variants.roles(variants.OwnValue)),
        staged(cases.OWN_MIND, **variants.roles(variants.Silent)),
        staged(cases.COMMONEST, proposer=variants.CommonestValueProposer),
        staged(cases.LATE_ACCEPT, **variants.roles(variants.Hasty)),
        staged(cases.LATE_ACCEPT, acceptor=AnswersWithItsOwnBallot),
        staged(cases.RESTARTED_ACCEPTOR, **variants.roles(variants.Forgetful)),
        staged(cases.TWO_HALVES, **variants.roles(variants.HalfIsEnough)),
        staged(cases.SPLIT, acceptor=KeepsFirstValue),
        asked(proposer=OwnProposer, acceptor=OwnAcceptor),
        asked(acceptor=Idle),
        staged(cases.PATIENCE._replace(until=70), acceptor=AcceptsUnasked),
        asked(acceptor=ReportsNewBallot),
        asked(OLD_PROMISE, 700, proposer=OldPromises),
        play(steps.asked(proposer=SavesPromises).replace(disk=20), ASKS, until=300),
    ]
    runs += [asked(proposer=cls) for cls in (CountsItself, PicksAgain, DecidesElse, SkipsPhaseOne, NeverDecides)]
    check_tellers(TELLERS, runs, CLAIMS)


def test_nodes_with_their_own_names_are_explained_like_the_courses():
    run = asked(proposer=OwnProposer, acceptor=OwnAcceptor)
    assert re.search(r"p2 proposes v under ballot 1.p2 / a\d reported v, which may already have been", words(run))
    assert "p1 learns that v is chosen / v was accepted by" in words(run)
    assert [text for text, basis in told(run) if basis is Basis.BARE] == []


@pytest.mark.parametrize(
    ("proposer", "schedule", "true", "false"),
    [
        (OwnProposer, [ASKS], "p1 has one promise for ballot 1.p1", "ignores"),
        (CountsItself, [ASKS], "p1 has two promises for ballot 1.p1", r"ballot nothing|c\d reports"),
        (PicksAgain, [ASKS], "It has also proposed v under this ballot.", "ignores"),
        (DecidesElse, [ASKS], "p1 treats another as chosen / No majority", "accepted this value|another was accepted"),
        (NeverDecides, [ASKS], "A majority has already accepted its previous ballot.", "succeed"),
    ],
)
def test_a_proposer_is_told_by_its_messages(proposer, schedule, true, false):
    said = words(asked(schedule, 350, proposer=proposer))
    assert true in said
    assert not re.search(false, said)


def test_a_promise_for_an_old_ballot_does_not_count():
    """The client later turns to p2, whose promises are all for its current ballot."""
    run = play(steps.asked(proposer=OldPromises), *OLD_PROMISE, until=700)
    said = words(run).splitlines()
    assert any(re.match("p1 proposes .* It has only one promise, but proposes", text) for text in said)
    enough = {text for text in said if re.search("enough promises|two promises for", text)}
    assert enough == {"p2 proposes v under ballot 1.p2 / It has enough promises and proposes its own value."}

    proposal = next(m for m in run.trace.messages if (m.type, m.source) == ("Accept", "p2"))
    promises = [m for m in run.trace.messages if (m.type, m.target, m.fate) == ("Promise", "p2", "delivered")]
    in_time = [m for m in promises if m.end_event <= proposal.sent_event]
    assert len({m.source for m in in_time}) == 2  # of three acceptors
    assert all(m.fields["ballot"] == proposal.fields["ballot"] == [1, "p2"] for m in in_time)
    assert all(m.fields["accepted_ballot"] is None for m in in_time)
    assert false_claims(run, CLAIMS) == []


def test_an_acceptor_that_forgets_its_promise_is_still_held_to_it():
    class Forgets(OwnAcceptor):
        def on_start(self):
            super().on_start()
            self.floor = [0, ""]

    said = words(staged(cases.RESTARTED_ACCEPTOR, acceptor=Forgets))
    assert "a2 accepts p1's v despite its promise / It promised ballot 1.p2" in said


TWO_CLIENTS = [at(300, "request", command="v", to="n1"), at(400, "request", command="w", to="n2", client="c2")]


TRUE_WITH_LESS = [
    r"A majority has accepted \w|From now on, no other value may be chosen",
    r"So far, it has (counted|received) two acceptances for ballot 1\.p\d",
    r"\w+ learns that (a\d accepted \w|v is chosen)",
    r"It has enough promises and proposes a value",
    r"a2 reported v with the highest ballot|v was accepted by a2 and a3, which form a majority",
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "make",
    [
        lambda: staged(cases.RESTARTED_ACCEPTOR),
        lambda: staged(cases.OWN_MIND),
        lambda: play(paxos.cluster(3, clients=2), *TWO_CLIENTS, until=600),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_false(make):
    assert changed_by_hiding(make(), TRUE_WITH_LESS) == []


@pytest.mark.parametrize(
    ("delivery", "headline"),
    [("ClientRequest", "n1 starts ballot 1.n1"), ("Promise", "n1 proposes v"), ("Accept", "accepts v under ballot")],
)
def test_a_step_is_told_while_its_messages_still_wait_for_the_disk(delivery, headline):
    system = paxos.cluster(3).replace(disk=20)
    whole = play(system, TWO_CLIENTS[0], until=600).trace
    arrival = min(m.end_event for m in whole.messages if m.type == delivery)
    cut = play(system, TWO_CLIENTS[0], until=whole.events[arrival].time_us // 1000 + 1)
    assert headline in words(cut)
