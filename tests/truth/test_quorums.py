"""What a lab says of a quorum store's replicas is true, whichever of their methods a student has written."""

import pytest

from dslab import at
from dslab.protocols import dynamo, quorum
from dslab.protocols.quorum import cases, handoff, sessions, steps, steps_cases
from dslab.sim import ClientReply
from tests.truth.attested import changed_by_hiding, check_tellers, play
from tests.truth.quorum_claims import CLAIMS
from tests.truth.replica_words import words

TELLERS = ["sentences/quorums.py"]
WRITE_THEN_READ = [at(10, "request", command="x=1", to="n1"), at(100, "request", command="x", to="n2", client="c2")]
RETRIED = [
    at(10, "request", command="x=1", to="n1"),
    at(55, "crash", node="n1"),
    at(60, "restart", node="n1"),
]
MISSES_N3 = [at(0, "cut", source="n1", target="n3"), WRITE_THEN_READ[0], at(100, "request", command="x", to="n3")]
CARTS = [
    at(5, "partition", groups=[["n1", "n2"], ["n3"]]),
    at(10, "request", command="cart+milk", to="n1"),
    at(100, "request", command="cart+tea", to="n3", client="c2"),
    at(200, "heal"),
    *(at(ms, "request", command="cart", to=name, client="c3") for ms, name in ((210, "n2"), (300, "n3"))),
    at(400, "request", command="cart+jam", to="n3", client="c3"),
]


class FirstAnswer(steps.Written):
    def newest(self, answers):
        return next(iter(answers.values()))


class Oldest(steps.Written):
    def newest(self, answers):
        return min(answers.values(), key=lambda answer: answer[0]) if len(answers) >= self.R else None


class LastWins(steps.Read):
    def keep(self, key, version, value):
        self.versions[key] = [version, value]


class KeepsElsewhere(steps.Read):
    """It is right, but leaves `versions` empty."""

    def on_start(self):
        super().on_start()
        self.table = {}

    def held(self, key):
        return self.table.get(key, [[0, ""], None])

    def keep(self, key, version, value):
        self.table[key] = max(self.held(key), [version, value], key=lambda pair: pair[0])


class RepliesItself(steps.Read):
    """It replies without `finish`, so that its record of the read stays open."""

    def found(self, name):
        read = self.reads[name]
        self.send(read["client"], ClientReply(read["number"], True, [read["version"], read["value"]]))
        self.put(name)


class ListsNoRepairs(steps.Read):
    def found(self, name):
        self.put(name)


class CountsEveryAnswer(steps.Read):
    def found(self, name):
        self.reads[name]["acks"] = list(self.reads[name]["answers"])
        self.put(name)


def store(server, schedule, until=500):
    return play(steps.restarting(server, 3, clients=3, latency=10, disk=0), *schedule, until=until)


def carts(keep=None):
    options = {"clients": 3, "R": 1, "W": 1, "disk": 0}
    system = dynamo.variants.merging(keep, 3, **options) if keep else dynamo.cluster(3, **options)
    return play(system, *CARTS, until=600)


@pytest.mark.slow
def test_every_attested_sentence_is_true():
    writers = (steps.Restarted, LastWins)
    runs = [store(server, steps_cases.SAME_TIME.schedule) for server in writers]
    runs += [store(server, cases.HALF_WRITTEN.schedule, 800) for server in (steps.Restarted, ListsNoRepairs)]
    readers = (steps.Read, steps.Restarted, FirstAnswer, Oldest, RepliesItself, CountsEveryAnswer)
    runs += [store(server, MISSES_N3) for server in readers]
    runs += [store(server, RETRIED, 900) for server in (steps.Restarted, steps.Read)]
    runs += [
        store(steps.Restarted, [at(5, "partition", groups=[["n1"]]), *WRITE_THEN_READ]),
        play(quorum.cluster(3, R=1, W=1, disk=0), *MISSES_N3, at(105, "crash", node="n2"), until=300),
        play(quorum.cluster(3, disk=0), *MISSES_N3[:2], at(100, "request", command="x", to="n1"), until=300),
        play(steps.reading(steps.Read, 3, R=3), *WRITE_THEN_READ[:1], until=100),
        store(steps.Restarted, [at(0, "link", source="n1", target="n3", latency=150), *WRITE_THEN_READ[:1]]),
        carts(),
        carts(lambda siblings, vector, value: [[vector, value]]),
        carts(lambda siblings, vector, value: [[vector, value], *siblings][:3]),
    ]
    check_tellers(TELLERS, runs, CLAIMS)


@pytest.mark.parametrize(
    ("server", "true", "false"),
    [
        (FirstAnswer, "It does not see 1 at n1. That write was lost", "waits for two"),
        (Oldest, "It ignores 1, which n2 reported with a newer version.", "picks the newest"),
        (KeepsElsewhere, "n3 reads 1 for x", "missing"),
        (RepliesItself, "n1 completes the write x=1", "before it answers"),
        (ListsNoRepairs, "n3 finds 1 for c1 and writes it back", "After three replies"),
    ],
)
def test_a_read_is_told_by_its_messages(server, true, false):
    said = words(store(server, MISSES_N3))
    assert true in said
    assert false not in said


TRUE_WITH_LESS = [
    r"n\d stores (x=\d|\w+ for cart)|Its version is (\[\d, 'n1'\]|\{c\d=\d\})|The old value was 0",
    r"The write of x=\d is not complete(: only n1 has it)?|x is 1 at all running replicas",
    r"It holds back its reply until enough replicas have confirmed this value",
    r"Its own replica had nothing, but another had a newer version",
    r"The write quorum was n1, but the write also reached n2 in time",
    r"n3's siblings of cart become jam milk tea|The new version replaces all of them",
    r"(The link|Links) from n1 to .* (is|are) (cut|slow)|The network is partitioned|n3 is down",
]


@pytest.mark.slow
@pytest.mark.parametrize(
    "make",
    [
        lambda: store(steps.Restarted, cases.HALF_WRITTEN.schedule, 800),
        lambda: play(quorum.cluster(3), *MISSES_N3, until=300),
        carts,
        lambda: play(sessions.cluster(3), *MISSES_N3, until=500),
        lambda: play(
            handoff.cluster(4), at(5, "crash", node="n3"), *WRITE_THEN_READ[:1], at(400, "restart", node="n3")
        ),
    ],
)
def test_a_hidden_attribute_makes_no_sentence_false(make):
    assert changed_by_hiding(make(), TRUE_WITH_LESS) == []
