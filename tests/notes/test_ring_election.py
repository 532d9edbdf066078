"""The numbers and runs in the notes of part 2.1."""

from itertools import permutations, product

import pytest

import dslab
from dslab.check.random_faults import random_schedule
from dslab.protocols import highest_id, ring
from dslab.sim.case import Case, at
from tests.notes.played import broken

PROOF = ring.theory.PROOF


def run(numbers, starters=None):
    system = ring.cluster(len(numbers), numbers=numbers, starters=starters, latency=10, clients=0)
    return dslab.simulate(system, seed=1, until=400)


def leaders(trace):
    """Each set of servers that lead together at some moment."""
    return {frozenset(one.id for one in world.servers if getattr(one, "role", None) == "leader")
            for world in trace.states()} - {frozenset()}


@pytest.mark.parametrize("seed", range(5))
def test_the_lines_hold_under_random_faults(seed):
    case = Case("random", "", [], 3_000, 5, 2, seed)
    ask = [at(1, "request", command="?", to="n2")]
    slow = random_schedule(PROOF.system(case), seed, 600, ("request", "pause", "slow"))
    assert not broken(PROOF, case._replace(schedule=ask + slow))
    lossy = random_schedule(PROOF.system(case), seed, 600, ("request", "crash", "loss", "partition", "heal"))
    assert set(broken(PROOF, case._replace(schedule=ask + lossy, until=900))) <= set(PROOF.eventually)


def test_equal_identifiers_give_two_leaders():
    without = PROOF.without["M2"]
    system = PROOF.system(without.case, **without.change)
    trace = dslab.simulate(system, seed=1, schedule=without.case.schedule, until=90)
    assert {"n2", "n4"} in leaders(trace)


def test_the_bounds_on_messages_are_exact():
    rings = [(4, *rest) for rest in permutations((1, 2, 3))]
    all_start = {numbers: len(run(numbers).messages) for numbers in rings}
    assert max(all_start.values()) == all_start[4, 3, 2, 1] == 4 * 5 // 2 + 4
    for numbers in rings:
        assert [len(run(numbers, (f"n{i}",)).messages) for i in (1, 2, 3, 4)] == [8, 3 * 4 - 1, 10, 9]


def test_an_identifier_after_the_announcement_starts_another_election():
    schedule = [at(0, "delay_next", source="n3", target="n1", latency=200), at(1, "request", command="?", to="n3"),
                at(5, "request", command="?", to="n1", client="c2")]
    system = ring.cluster(3, numbers=(3, 2, 1), starters=(), latency=10, clients=2)
    trace = dslab.simulate(system, seed=1, schedule=schedule, until=400)
    assert [m.fields["leader"] for m in trace.messages if m.type == "Elected"] == ["n1"] * 6


def test_problem_1():
    sent = [m.fields["number"] for m in run((3, 5, 1, 4, 2)).messages if m.type == "Election"]
    assert [sent.count(number) for number in (3, 5, 1, 4, 2)] == [1, 5, 1, 3, 1]
    assert len(run((3, 5, 1, 4, 2)).messages) == 16
    assert [m.fields["number"] for m in run((3, 5, 1, 4, 2), ("n3",)).messages] == [1, 4, 4, 4] + [5] * 10


def test_problem_3():
    assert round(1 - 100 * 99 * 98 * 97 / 101**4, 3) == 0.096
    assert leaders(run((2, 2, 9, 1, 3), ("n1",))) == {frozenset({"n2"})}
    assert {"n2", "n3"} <= set().union(*leaders(run((2, 2, 9, 1, 3), ("n1", "n3"))))


def test_problem_5():
    def elected(timeout, starter, latency=10, schedule=()):
        system = highest_id.cluster(3, latency=latency, clients=0, timeout=timeout, starters=(starter,))
        return set().union(*leaders(dslab.simulate(system, seed=1, schedule=list(schedule), until=100)))

    assert all(elected(20.5, *how) == {"n3"} for how in product(("n1", "n2", "n3"), (10, (1, 10))))
    assert "n2" in elected(15, "n2")
    assert "n2" in elected(40, "n2", schedule=[at(5, "pause", node="n3"), at(60, "resume", node="n3")])


def test_a_pause_gives_two_leaders_although_every_message_is_on_time():
    faults = [at(100, "pause", node="n3"), at(110, "request", command="who", to="n1"), at(2_000, "resume", node="n3")]
    trace = dslab.simulate(highest_id.cluster(3, latency=10), seed=1, schedule=faults, until=2_100)
    assert {"n2", "n3"} in leaders(trace)


@pytest.mark.slow
@pytest.mark.parametrize(("proof", "label"), [(PROOF, "R4"), (dslab.paxos.theory.PROOF, "R5"),
                                              (dslab.raft.machine_theory.PROOF, "R19"),
                                              (dslab.pbft.theory.PROOF, "R9")], ids=["2.1", "2.2", "2.3", "2.5"])
@pytest.mark.parametrize("keep", [False, True])
def test_a_run_with_watched_servers_can_be_copied_as_code(proof, label, keep):
    exec(dslab.show_without(proof, label, keep=keep).code(), {})
