"""What a lab says of the accounts in a transfer is true, however a student writes them."""

import pytest

from dslab import at
from dslab.protocols import transfer, two_phase_commit
from dslab.protocols.transfer.protocol import Patient
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.replica_words import NAMES, before, is_obstacle, me, names, sent_so_far, targets, words

TELLERS = ["sentences/transfers.py"]
ACCOUNTS = ("n2", "n3")
CLAIMS = Claims()
claim = CLAIMS.of


def is_in_doubt(t, name):
    return any(m.fields["yes"] for m in sent_so_far(t, "Vote", name)) and not received(t, name, "Decision")


@claim(r"\w+ votes (yes|no)")
def _(t, vote):
    return sent(t, "Vote")[0].fields["yes"] == (vote == "yes")


@claim(r"It is (\w+) and (?:sends its vote to n1(?:, but (.*))?|keeps waiting|cannot get a reply while (.*))")
def _(t, state, *obstacles):
    return t.get(me(t), "state") == state and all(is_obstacle(t, why, me(t)) for why in obstacles if why)


@claim(r"It had already (\w+) the transfer, but is prepared again")
def _(t, state):
    return (before(t, me(t), "state"), t.get(me(t), "state")) == (state, "prepared")


@claim(r"(?:But its|Its) balance (?:of \d+ )?is too low to pay (\d+)")
def _(t, price):
    return before(t, me(t), "balance") < int(price) == -got(t).fields["change"]


@claim(r"\w+ (stops waiting and )?(commit|abort)s (?:the transfer|on its own)")
def _(t, is_alone, verb):
    is_new = t.get(me(t), "state").startswith(verb) and not before(t, me(t), "state").startswith(verb)
    return is_new and (not is_alone or t.event.kind == "timer")


@claim(r"It has heard from (\w+)|Its timer has expired")
def _(t, source):
    return got(t).source == source if source else t.event.kind == "timer"


@claim(r"Its balance (is now|stays at) (-?\d+)|\w+ changes its balance")
def _(t, verb, balance):
    is_same = t.get(me(t), "balance") == before(t, me(t), "balance")
    return is_same == (verb == "stays at") and (not verb or t.get(me(t), "balance") == int(balance))


@claim(rf"It sends (?:Commit|Abort) to {NAMES}(?:, but (.*))?")
def _(t, who, why):
    return targets(t, "Decision") == names(who) and (not why or is_obstacle(t, why, me(t)))


@claim(r"\w+ asks n1 for the decision")
def _(t):
    return sent(t, "Ask")


@claim(r"(?:It has already|Its state is still|Its state was (\w+) and is now) (\w+)")
def _(t, was, state):
    return t.get(me(t), "state") == state and was in (None, before(t, me(t), "state"))


@claim(r"\w+ restarts( and has forgotten its decision)?")
def _(t, forgets):
    return t.event.kind == "restart" and (not forgets or before(t, me(t), "state") in ("committed", "aborted"))


@claim("It voted yes and does not know the decision")
def _(t):
    return is_in_doubt(t, me(t))


@claim(r"The accounts (?:total|hold (\d+) \+ (\d+) =) (\d+) euros")
def _(t, payer, payee, total):
    balances = [t.get(name, "balance") for name in ACCOUNTS]
    return sum(balances) == int(total) and (not payer or balances == [int(payer), int(payee)])


@claim("Participants that voted yes must wait for the decision|(Both) accounts are blocked")
def _(t, both):
    return (all if both else any)(is_in_doubt(t, name) for name in ACCOUNTS)


@claim(rf"{NAMES} voted yes and must wait for the decision, but (.*)")
def _(t, who, why):
    return all(is_in_doubt(t, name) for name in names(who)) and is_obstacle(t, why)


@claim(r"All participants have (\w+)(?:, so none has to wait for n1)?")
def _(t, state):
    return all(t.get(name, "state") == state for name in ACCOUNTS)


@claim(r"(\w+) has committed, but (\w+) has aborted")
def _(t, first, second):
    return (t.get(first, "state"), t.get(second, "state")) == ("committed", "aborted")


class GivesUp(Patient):
    def on_wait_timeout(self):
        self.state = "aborted"


class NeverVotes(GivesUp):
    def vote(self, yes):
        self.set_timer("wait", after=100)


class IgnoresTheDecision(GivesUp):
    def on_decision(self, sender, m):
        self.balance += self.held


class AlwaysYes(Patient):
    def on_prepare(self, sender, m):
        self.state = "prepared"
        self.vote(True)


class Forgets(Patient):
    def on_start(self):
        self.state = "new"


class SavesBeforeVoting(Patient):
    def on_prepare(self, sender, m):
        self.state = "aborted"
        self.set_timer("vote", after=1)

    def on_vote_timeout(self):
        self.vote(False)


CRASH = at(35, "crash", node="n1")
RESTARTS = [at(100, "crash", node="n2"), at(110, "restart", node="n2")]


def bank(account, *schedule, **options):
    return play(transfer.bank(account, **options), *schedule, until=400)


def test_every_attested_sentence_is_true():
    accounts = (Patient, GivesUp, NeverVotes, IgnoresTheDecision, AlwaysYes, Forgets, SavesBeforeVoting)
    schedules = ([], [CRASH, at(300, "restart", node="n1")], RESTARTS, [at(35, "cut", source="n1", target="n3")])
    runs = [bank(account, *schedule) for account in accounts for schedule in schedules]
    runs += [bank(account, amount=130) for account in (Patient, AlwaysYes)]
    runs.append(play(transfer.bank().replace(disk=2), until=400))
    check_tellers(TELLERS, runs, CLAIMS)


@pytest.mark.parametrize(
    ("account", "schedule", "is_in_doubt"),
    [(GivesUp, [CRASH], True), (NeverVotes, [CRASH], False), (IgnoresTheDecision, [], False)],
)
def test_an_account_is_in_doubt_only_between_its_yes_and_the_decision(account, schedule, is_in_doubt):
    assert ("It voted yes and does not know the decision." in words(bank(account, *schedule))) == is_in_doubt


TRUE_WITH_LESS = [
    r"n1 is down|n1 and n2 are down",
]


@pytest.mark.parametrize(
    "make",
    [
        lambda: bank(Patient, CRASH, *RESTARTS, at(300, "restart", node="n1")),
        lambda: bank(Patient, amount=130),
        lambda: bank(GivesUp, CRASH),
        lambda: play(two_phase_commit.cluster(), until=300),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_false(make):
    assert changed_by_hiding(make(), TRUE_WITH_LESS, also=["state"]) == []
