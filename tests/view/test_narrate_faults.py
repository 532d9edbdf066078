"""Sentences stay true under faults that no lesson asks for, and with a student's wrong code."""

import re
from functools import cache

import pytest

from dslab import Node, System, at, simulate
from dslab.protocols import quorum, raft
from dslab.protocols.rpc import protocol as rpc
from dslab.view import narrate, read
from dslab.view.words import plain_text
from tests.faults.labs import cells, open_labs

pytestmark = pytest.mark.slow


def told(system, schedule=(), seed=1, until=2_000):
    said = narrate(read(simulate(system, seed=seed, schedule=schedule, until=until)))
    return "\n".join(plain_text(" | ".join(caption)) for caption in said.values())


@cache
def lab_in(name):
    return open_labs(next(cell for cell in cells() if cell.name.endswith(f"/{name}")))[0].lab


def hit(time, verb, *nodes):
    return [at(time, verb, node=node) for node in nodes]


def split(time, *sides):
    return [at(time, "partition", groups=[side.split() for side in sides])]


@pytest.mark.parametrize(("name", "faults", "right", "wrong"), [
    ("raft-predict-restart", split(41, "n3", "n1 n2"), "It gets no replies", "n3 starts an election.*may be split"),
    ("real-predict", hit(143, "crash", "n3"), "reply to an earlier request", "did not give|without voting"),
    ("kademlia-break", split(111, "n4 n5") + hit(141, "crash", "n6"), "n4 and n6, which are down", "stops waiting"),
    ("kademlia-break", split(101, "n1 n6") + hit(101, "pause", "n5"), "ends its search", "Lookup done: n6"),
    ("ring-copies-play", [], "n1 and n2 are down", "replicas of"),
    ("rack-break", split(1, "n1 n4"), "know that it cannot reach n2 or n3", "that n4 cannot"),
    ("churn-break", [], "splits: n1 n2 | n4 n5 | Messages", "sets .*whole again"),
    ("chord-never-mends-play", hit(451, "restart", "n2"), "n2 is told that n3 is its successor", "n3 owns key 30"),
    ("cache-search", hit(61, "crash", "cache"), "arrives now | But cache is down",
     "[Ff]ill to cache.*this message next"),
    ("placement-own", [], "write key1=value1 is acknowledged", "receives the result|'s result is"),
    ("chain-own", hit(681, "crash", "n1"), "n3 is now the only server", "n3 is now the head"),
    ("lease-without", hit(1, "leave", "store"), "is sent, but store is offline", "last messages"),
    ("shards-predict", split(222, "a2 b1"), "2 groups are split", "four groups"),
    ("quorum-predict-half-written", [at(671, "request", command="x=0", to="n1", client="c3")],
     "n2 stores x=0", "repairs n2: x=0"),
])
def test_a_lab_says_what_its_faults_do(name, faults, right, wrong):
    lab = lab_in(name)
    text = told(lab._runs.system, sorted([*lab.schedule(), *faults], key=lambda a: a["at"]), lab.trace().seed)
    assert right in text and not re.search(wrong, text)


def test_actions_are_told_in_plain_words():
    text = told(raft.cluster(3), [at(1, "skew", node="n1", rate=2), at(2, "skew", node="n1", offset=-200),
                                  at(3, "timeout", node="n1", timer="heartbeat"),
                                  *hit(4, "crash", "n2"), *hit(5, "pause", "n2")], until=10)
    assert "normal speed" in text and "no heartbeat timer running" in text and "has no effect | n2 is down." in text


@pytest.mark.parametrize(("status", "reason"), [("OK", "But its page has not been printed"),
                                                ("UNKNOWN", "The stub has received no such reply")])
def test_the_server_is_not_blamed_for_a_status_that_the_stub_invents(status, reason):
    class Invents(rpc.ReadyStub):
        def on_call(self, sender, m):
            return self.finish(status) if self.number else super().on_call(sender, m)

    calls = [at(0, "request", command="print A"), at(900, "request", command="print B")]
    text = told(rpc.cluster(stub=Invents), calls)
    assert text.count("The page has been printed") == 1 and f"ends with {status} | {reason}" in text


def test_a_students_values_are_told_as_written():
    class Own(Node):
        def on_start(self):
            self.set_timer("fill", after=1)

        def on_fill_timeout(self):
            self.row, self.word = [None, ""], "None left"

    assert "row is [None, ''] and word is None left" in told(System(Own, nodes=1))
    assert "stores x=None" in told(quorum.cluster(3), [at(1, "request", command="x=None")])
