"""What a lab says of a storage and its tokens is true, whatever the storage remembers and whenever it replies."""

import pytest

from dslab import Node, System, at, leases
from dslab.protocols.bully import epochs
from dslab.protocols.leases.cases import UNTIL, with_pause
from dslab.protocols.leases.protocol import AnnouncingLock, Outcome
from dslab.view.sentences.leases import Epochs, Leases
from tests.truth.attested import Claims, changed_by_hiding, check_tellers, got, play, received, sent
from tests.truth.course_of_run import (
    OBSTACLE,
    STOPPED,
    arrived,
    ask_only,
    before,
    false_of_the_courses_nodes,
    is_so,
    now,
    sent_so_far,
    value_after,
)

TELLERS = ["sentences/leases.py"]
claims = Claims()


def tokens(truth, until):
    seen = [*received(truth, "store", "Write"), *received(truth, "store", "Announce")]
    return [m.fields["ticket"] for m in seen if m.end_event <= until]


def verdicts(truth, write):
    replies = [m for m in truth.trace.messages if m.type == "Outcome" and m.sent_event == write.end_event]
    own = [m for m in replies if (m.target, m.fields["number"]) == (write.source, write.fields["number"])]
    return {"accept" if m.fields["accepted"] else "reject" for m in own}


@claims.of(r"\w+ wants to write (\w+)")
def wants(truth, value):
    return truth.event.detail["command"] == value


@claims.of(rf"It (?:has no lease, so it )?asks for the lock(?:, but ({OBSTACLE}))?")
def asks(truth, obstacle):
    return sent(truth, "Acquire") and (obstacle is None or is_so(truth, obstacle))


@claims.of(r"By its own clock, its lease is still valid")
def trusts(truth):
    return now(truth, "ticket") and not sent(truth, "Acquire")


@claims.of(r"The storage (?:has )?(accept|reject)(?:s|ed) (?:(\w+) with )?token (\d+)")
def decides(truth, verb, value, token):
    write = got(truth)
    return (
        verdicts(truth, write) == {verb}
        and write.fields["ticket"] == int(token)
        and value in (None, write.fields["value"])
    )


@claims.of(r"The storage (?:sees|receives (\w+) with) token (\d+)")
def receives(truth, value, token):
    return (got(truth).fields.get("value"), got(truth).fields["ticket"]) == (value, int(token))


@claims.of(r"The lock service has announced it")
def announced(truth):
    return (got(truth).type, got(truth).source) == ("Announce", "lock")


@claims.of(r"It does not reply yet")
def is_silent(truth):
    return all(m.target != got(truth).source for m in sent(truth))


@claims.of(r"(?:Its value is (now|still)|The storage sets its value to) (\w+)")
def value_is(truth, adverb, value):
    return str(now(truth, "value")) == value and (adverb == "still") == (before(truth, "value") == now(truth, "value"))


@claims.of(r"No write has arrived in this step")
def no_write(truth):
    return truth.event.kind == "timer"


@claims.of(r"(?:But it|It) (?:had already seen token (\d+)|has not seen a higher token)")
def has_seen(truth, token):
    own, highest = got(truth).fields["ticket"], max(tokens(truth, truth.event.id))
    return own < highest == int(token) if token else own == highest


@claims.of(r"The storage (accept|reject)ed (\w+)'s token (\d+) after (?:it had seen token (\d+)|the lease expired, .+)")
def late_write(truth, verb, writer, token, higher):
    write = max((m for m in arrived(truth, "Write") if verdicts(truth, m)), key=lambda m: m.end_event)
    if (write.source, write.fields["ticket"], verdicts(truth, write)) != (writer, int(token), {verb}):
        return False
    has_expired = value_after(truth, write.end_event, "lock", "holder") != writer
    return max(tokens(truth, write.end_event)) == int(higher or token) and (higher or has_expired)


@claims.of(r"(\w+) still believes it holds the lock, but its lease has expired")
def still_believes(truth, writer):
    return now(truth, "ticket", writer) and now(truth, "holder", "lock") != writer


@claims.of(rf"The lock is leased to (\w+)(?:, but ({STOPPED}))?")
def is_leased(truth, writer, stopped):
    return sent_so_far(truth, "Grant")[-1].target == writer and (stopped is None or is_so(truth, stopped))


@claims.of(r"store (accepts|rejects) (\S+) from (the old leader )?(\w+)")
def store_decides(truth, verb, command, is_old, leader):
    write = got(truth)
    if is_old and write.fields["epoch"] >= max(m.fields["epoch"] for m in arrived(truth, "Write")):
        return False
    is_named = (write.fields["command"], write.source) == (command, leader)
    return is_named and sent(truth, "Written" if verb == "accepts" else "Refused")


@claims.of(r"The write carries epoch (\d+), and the newest seen so far is epoch (\d+)")
def epochs_differ(truth, own, newest):
    return (got(truth).fields["epoch"], sent_so_far(truth, "Epoch")[-1].fields["epoch"]) == (int(own), int(newest))


@claims.of(r"This replaces (\S+), which came from the newer leader (\w+)")
def replaces(truth, command, leader):
    previous = sorted(arrived(truth, "Write"), key=lambda m: m.end_event)[-2]
    return (previous.fields["command"], previous.source) == (command, leader)


class KeepsTokens(leases.Storage):
    durable = {"value": None, "writing": []}

    def accepts(self, token):
        self.writing = sorted({*self.writing, token})
        return token == self.writing[-1]


class HidesValue(KeepsTokens):
    shows = ("writing",)


class WritesLater(leases.Storage):
    def on_write(self, sender, m):
        self.pending = [sender, m.number, m.value]
        self.set_timer("work", after=50)

    def on_work_timeout(self):
        writer, number, self.value = self.pending
        self.send(writer, Outcome(number, True))


class Wavers(leases.Storage):
    def on_write(self, sender, m):
        self.send(sender, Outcome(m.number + 7, True))


class Leader(Node):
    """It registers with the store, and writes later. The first to register is the last to write."""

    def on_start(self):
        self.set_timer("register", after=10 if self.id == "n1" else 100)

    def on_register_timeout(self):
        self.send("store", epochs.Register())

    def on_epoch(self, sender, m):
        self.epoch = m.epoch
        self.set_timer("write", after=300 if self.id == "n1" else 10)

    def on_write_timeout(self):
        self.send("store", epochs.Write(self.epoch, f"x={self.epoch}", "c1", 1))

    def on_written(self, sender, m):
        pass

    on_refused = on_written


def two_leaders(store):
    return System({"n1": Leader, "n2": Leader, "store": store})


STORAGES = [leases.Storage, KeepsTokens, HidesValue, WritesLater, Wavers]
ALONE = [action for action in with_pause() if action.get("client") != "c2"]


def test_every_attested_sentence_is_true(monkeypatch):
    ask_only(monkeypatch, Leases, Epochs)
    runs = [play(leases.cluster(storage=storage), *with_pause(), until=UNTIL) for storage in STORAGES]
    runs.append(play(leases.cluster(storage=KeepsTokens, lock=AnnouncingLock), *with_pause(), until=UNTIL))
    runs.append(play(leases.cluster(), *ALONE, at(15_000, "crash", node="lock"), until=UNTIL))
    runs += [play(two_leaders(store)) for store in (epochs.Store, epochs.CarelessStore)]
    check_tellers(TELLERS, runs, claims)
    assert false_of_the_courses_nodes(runs, claims) == []


@pytest.mark.parametrize(
    ("system", "faults", "read"),
    [
        (leases.cluster(storage=KeepsTokens, lock=AnnouncingLock), with_pause(), ["value", "command"]),
        (leases.cluster(), with_pause(), ["value"]),
        (two_leaders(epochs.CarelessStore), [], ["written"]),
    ],
)
def test_a_hidden_attribute_only_drops_its_clause(monkeypatch, system, faults, read):
    ask_only(monkeypatch, Leases, Epochs)
    true = [
        "The lock is leased to c2",
        "store accepts x=1 from n1",
        "The write carries epoch 1, and the newest seen so far is epoch 2",
    ]
    assert changed_by_hiding(play(system, *faults, until=UNTIL), true, also=read) == []
