"""What a lab says of a snapshot is true, whatever a bank records and wherever it keeps its notes."""

import pytest

from dslab import at, chandy_lamport
from dslab.protocols.chandy_lamport import variants
from dslab.protocols.chandy_lamport.cases import busy_day
from dslab.protocols.chandy_lamport.protocol import Bank, Marker, Server
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import (
    OBSTACLE,
    arrived,
    before,
    false_of_the_courses_nodes,
    is_so,
    named,
    now,
    value_after,
)

TELLERS = ["sentences/snapshots.py"]
claims = Claims()


def marked(truth, bank=None):
    return {m.source for m in received(truth, bank or truth.event.node, "Marker")}


def of_all(truth, name):
    return [now(truth, name, bank) for bank in truth.servers]


def totals(truth):
    return sum(of_all(truth, "recorded")), sum(sum(channels.values()) for channels in of_all(truth, "channels"))


def logged(truth):
    return [sum(value(truth, "channels").values()) for value in (before, now)]


def last_change(truth, bank, name):
    events = [event for event in truth.trace.events[: truth.event.id + 1] if event.node == bank]
    changes = [event.id for event in events if event.kind != "start" and name in [change[0] for change in event.patch]]
    return max(changes, default=None)


def recorded_its_balance(truth, bank):
    step = last_change(truth, bank, "recorded")
    return step is None or now(truth, "recorded", bank) == value_after(truth, step, bank, "balance")


def paid_after(truth, payment, name):
    step = last_change(truth, payment.source, name)
    return None if step is None else payment.sent_event > step


def is_complete(truth):
    return None not in of_all(truth, "recorded") and not any(of_all(truth, "waiting"))


def saves(truth):
    return len(now(truth, "checkpoints")) > len(before(truth, "checkpoints"))


FIXED = {
    "This starts the snapshot": lambda truth: not marked(truth),
    r"\w+ does not send any markers now": lambda truth: not sent(truth, "Marker"),
    r"\w+ sends its markers": lambda truth: sent(truth, "Marker"),
    r"\w+ is not waiting for any more markers": lambda truth: not now(truth, "waiting"),
    r"\w+ has not recorded its own": lambda truth: now(truth, "recorded") is None,
    "This money is counted twice": lambda truth: (
        now(truth, "recorded") is None or logged(truth)[1] - logged(truth)[0] == got(truth).fields["amount"]
    ),
    r"\w+ recorded its balance before paying": lambda truth: (
        paid_after(truth, got(truth), "recorded") and recorded_its_balance(truth, got(truth).source)
    ),
    r"If \w+ rolls back now, this checkpoint is useless": lambda truth: (
        paid_after(truth, got(truth), "checkpoints") is not False
    ),
    "No snapshot has been recorded": lambda truth: set(of_all(truth, "recorded")) == {None},
    "Only some banks have recorded their balances": lambda truth: 0 < of_all(truth, "recorded").count(None) < 3,
}
for pattern, check in FIXED.items():
    claims.of(pattern)(check)


@claims.of(r"\w+ receives (\d+) from (\w+)(?: (before|after) \w+'s marker|( and saves its state))?")
def is_paid(truth, amount, payer, when, saves_state):
    is_placed = when in (None, "after" if payer in marked(truth) else "before") and (not saves_state or saves(truth))
    return is_placed and (got(truth).fields["amount"], got(truth).source) == (int(amount), payer)


@claims.of(r"\w+ pays (\d+) to (\w+)")
def pays(truth, amount, payee):
    return (int(amount), payee) in [(m.fields["amount"], m.target) for m in sent(truth, "Transfer")]


@claims.of(r"(?:It|\w+) now has (\d+)(?:, (?:and|but) (.+))?")
def has(truth, balance, clause):
    old, new = logged(truth)
    clauses = {
        None: lambda: True,
        f"it records {new - old} as money in transit": lambda: new - old == got(truth).fields["amount"],
        f"the money in channels goes from {old} to {new}": lambda: old != new,
        "it saves a checkpoint": lambda: saves(truth),
        "it has not recorded its balance yet": lambda: now(truth, "recorded") is None,
        "channels does not change": lambda: old == new,
        "it does not record this money": lambda: old == new,
    }
    return now(truth, "balance") == int(balance) and clauses.get(clause, lambda: is_so(truth, clause))()


@claims.of(r"(\w+)'s marker came first, (?:and channels does not change|so this money is not recorded)")
def marker_came_first(truth, payer):
    return payer in marked(truth) and before(truth, "channels") == now(truth, "channels")


@claims.of(r"Neither recorded balance includes this money, (but .+|(?:and|so) \w+ logs it as in transit)")
def crosses(truth, outcome):
    payment, (old, new) = got(truth), logged(truth)
    are_true = all(recorded_its_balance(truth, bank) for bank in (payment.source, payment.target))
    is_across = not paid_after(truth, payment, "recorded") and before(truth, "recorded") is not None
    return are_true and is_across and new - old == (0 if outcome.startswith("but") else payment.fields["amount"])


@claims.of(r"\w+ records (?:its balance: (\d+)|(\d+), but it has (\d+))")
def records(truth, balance, recorded, other):
    return (now(truth, "recorded"), now(truth, "balance")) == (int(balance or recorded), int(balance or other))


@claims.of(r"It had already recorded (\d+) and overwrites that value")
def overwrites(truth, old):
    return before(truth, "recorded") == int(old) != now(truth, "recorded")


@claims.of(r"(?:\w+ receives )?(\w+)'s marker(?: has arrived)?")
def marker_arrives(truth, sender):
    return (got(truth).type, got(truth).source) == ("Marker", sender)


@claims.of(r"(?:\w+ sends a marker|They go) to (.+)")
def sends_markers(truth, banks):
    return named(banks) == [m.target for m in sent(truth, "Marker")]


@claims.of(r"It sends markers, but (.+)")
def sends_in_vain(truth, obstacle):
    return sent(truth, "Marker") and is_so(truth, obstacle)


@claims.of(rf"(\w+) is (?:still waiting for a marker from (.+)|waiting for (\w+)'s marker, but ({OBSTACLE}))")
def waits(truth, bank, senders, sender, obstacle):
    return marked(truth, bank).isdisjoint(named(senders or sender)) and (obstacle is None or is_so(truth, obstacle))


@claims.of(r"But waiting still contains (.+)")
def still_listed(truth, senders):
    return set(named(senders)) <= marked(truth) & set(now(truth, "waiting"))


@claims.of(r"The snapshot is complete and totals (\d+)")
def completes(truth, total):
    return is_complete(truth) and sum(totals(truth)) == int(total)


@claims.of(r"The (?:banks have recorded|snapshot shows) (\d+) in balances and (\d+) in transit(?:, which is (.+))?")
def adds_up(truth, balances, links, verdict):
    excess = sum(totals(truth)) - 100 * len(truth.servers)
    verdicts = {f"{excess} too much": excess > 0, f"{-excess} too little": excess < 0, "the correct total": not excess}
    return is_complete(truth) and totals(truth) == (int(balances), int(links)) and (not verdict or verdicts[verdict])


@claims.of(r"The banks started with a total of (\d+)")
def opening(truth, total):
    return int(total) == 100 * len(truth.servers)


@claims.of(r"The recorded balances add up to (\d+)")
def balances_add_up(truth, total):
    return totals(truth)[0] == int(total)


@claims.of(r"(\w+)'s checkpoint contains an orphan message: (\w+) has not taken a checkpoint since paying")
def orphan(truth, payee, payer):
    payments = [m for m in arrived(truth, "Transfer") if (m.source, m.target) == (payer, payee)]
    return any(paid_after(truth, m, "checkpoints") is not False for m in payments)


class AddsAtMarker(Bank):
    """It is right, but notes the money elsewhere until the channel's marker arrives."""

    def on_start(self):
        super().on_start()
        self.noted = dict.fromkeys(self.peers, 0)

    def on_transfer(self, sender, m):
        self.balance += m.amount
        self.noted[sender] += 0 if self.recorded is None else m.amount

    def on_marker(self, sender, m):
        self.on_snapshot_timeout()
        self.channels[sender] = self.noted[sender]
        self.waiting.remove(sender)


class KeepsWaiting(Server):
    def on_marker(self, sender, m):
        self.on_snapshot_timeout()


class RecordsOpening(Server):
    def record(self):
        self.recorded = 100
        self.broadcast(Marker())


class KeepsLast(Server):
    def on_transfer(self, sender, m):
        self.balance += m.amount
        self.channels[sender] = m.amount


class Saving(Bank):
    shows = (*Bank.shows, "checkpoints")

    def on_start(self):
        super().on_start()
        self.checkpoints = []

    def on_transfer(self, sender, m):
        super().on_transfer(sender, m)
        self.checkpoints.append(self.balance)


BANKS = [Server, AddsAtMarker, KeepsWaiting, RecordsOpening, KeepsLast, variants.LateMarkers, variants.RecordsAgain]


def banks(server, seed=1):
    return chandy_lamport.cluster(server=server, **busy_day(seed, payments=8))


def saving():
    return chandy_lamport.cluster(2, server=Saving, payments=((20, "n1", "n2", 10), (145, "n2", "n1", 20)), starts=())


def test_every_attested_sentence_is_true():
    runs = [play(banks(server, seed), until=900) for server in BANKS for seed in (1, 2)]
    runs += [play(banks(Server), at(150, "crash", node="n3")), play(saving())]
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.parametrize("system", [banks(Server), saving()])
def test_a_hidden_attribute_only_drops_its_clause(system):
    true = [
        "The money is sent",
        r"The banks started with a total of [23]00",
        r"The recorded balances add up to \d+",
        "No snapshot has been recorded",
        r"n\d sends its markers",
        r"They go to n\d and n\d",
        r"It now has \d+",
    ]
    assert changed_by_hiding(play(system), true) == []
