"""The numbers and runs in the notes of part 4.3."""

from itertools import product

import pytest

import dslab
from dslab import ClientReply, at
from dslab.protocols import quorum, raft
from dslab.protocols.shop import theory
from dslab.protocols.shop.cases import ELECT, cut_off, request
from dslab.protocols.shop.theory import PARTITIONED, PROOF, READ, WRITE
from tests.notes.played import broken, broken_without


def results(system, schedule, until=2_000):
    history = dslab.simulate(system, seed=1, schedule=schedule, until=until).history
    return [one["result"] if one["completed"] is not None else "no answer" for one in history]


@pytest.mark.parametrize("label", PROOF.without)
def test_without_any_assumption_the_read_is_answered(label):
    assert broken_without(PROOF, label)[-1] == "the lemma"


@pytest.mark.parametrize("seed", range(2, 7))
def test_raft_keeps_every_line(seed):
    schedule = [cut_off(0, "n3"), request(500, "c1", WRITE), request(2_000, "c3", READ)]
    assert not broken(PROOF, PARTITIONED._replace(seed=seed, schedule=schedule, until=3_000))


@pytest.mark.parametrize("store", [theory.majority, theory.one_replica, theory.local])
def test_the_second_group_sees_the_same_in_both_runs(store):
    def seen(schedule):
        trace = dslab.simulate(store(), seed=1, schedule=schedule, until=PARTITIONED.until)
        return [(m.source, m.target, m.type, m.fields, m.sent_us) for m in trace.messages if m.source in ("n3", "c3")]

    no_write = [one for one in PARTITIONED.schedule if one.get("command") != WRITE]
    assert seen(PARTITIONED.schedule) == seen(no_write) != []


def test_a_read_that_waits_is_answered_after_the_partition():
    assert results(theory.majority(), [*PARTITIONED.schedule, at(1_500, "heal")], 4_000)[1] == "1"


def test_slow_messages_look_like_a_partition():
    slow = [at(0, "link", source=one, target="n3", latency=1_000) for one in ("n1", "n2")]
    assert results(theory.local(), [*slow, request(500, "c1", WRITE), request(800, "c3", READ)]) == ["1", None]


@pytest.mark.parametrize(("size", "smaller_side"), [(3, ["no answer", "no answer"]), (2, [None, "2"])])
def test_problem_1(size, smaller_side):
    schedule = [at(0, "partition", groups=[["n1", "n2", "n3", "c1"], ["n4", "n5", "c2", "c3"]]),
                at(10, "request", client="c1", command="x=1", to="n1"),
                at(200, "request", client="c1", command="x", to="n1"),
                at(400, "request", client="c2", command="x", to="n4"),
                at(600, "request", client="c3", command="x=2", to="n4")]
    assert results(quorum.cluster(5, clients=3, N=5, R=size, W=size), schedule) == ["1", "1", *smaller_side]
    assert round(100 * (1 - 1 / (30 * 24)), 2) == 99.86


@pytest.mark.parametrize(("begins", "result"), [(1, None), (39, None), (41, "1")])
def test_problem_3_a_fast_store_is_stale_until_a_message_can_arrive(begins, result):
    schedule = [at(0, "link", source=a, target=b, latency=40) for a, b in (("n1", "n2"), ("n2", "n1"))]
    schedule += [request(0, "c1", WRITE), request(begins, "c2", READ)]
    assert results(quorum.cluster(2, clients=2, latency=0, disk=0, N=2, R=1, W=1), schedule) == ["1", result]


class Trusting(raft.Server):
    heard = -1_000

    def on_append_entries(self, sender, m):
        self.heard = self.now
        super().on_append_entries(sender, m)

    def on_client_request(self, sender, m):
        if self.role == "leader" or "=" in m.command:
            super().on_client_request(sender, m)
        else:
            fresh = self.now - self.heard < 1_000
            self.send(sender, ClientReply(m.number, True, self.store.get(m.command) if fresh else "refused"))


def test_problem_2():
    schedule = [ELECT, cut_off(400, "n3"), request(500, "c1", WRITE), request(800, "c3", READ),
                request(1_600, "c3", READ)]
    assert results(raft.cluster(3, clients=3, server=Trusting), schedule) == ["1", None, "refused"]


def test_problem_4_no_pair_of_answers_keeps_both_rules():
    """Cut off from the other, each server has one answer for its customer, whoever else asks."""
    def faults(answers):
        return {"sold twice" if len(asking) == 2 else "sold out too early" for asking in ([0], [1], [0, 1])
                if [answers[one] for one in asking] in (["yours", "yours"], ["sold out"])}

    assert all(map(faults, product(("yours", "sold out"), repeat=2)))
    assert faults(("yours", "sold out")) == {"sold out too early"}
