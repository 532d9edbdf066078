"""The numbers and runs in the notes of part 3.3."""

from itertools import product
from random import Random

import pytest

from dslab import at, random_schedule, simulate
from dslab.protocols import dynamo
from dslab.sim.case import Case
from tests.notes.played import broken, broken_without

PROOF = dynamo.theory.PROOF


def held(*writes):
    """What a replica of the protocol holds after these [vector, value] have arrived."""
    replica, siblings = object.__new__(dynamo.Replica), []
    for vector, value in writes:
        siblings = replica.merged(siblings, vector, value)
    return sorted(siblings, key=lambda write: write[1])


def values(*writes):
    return [value for _, value in held(*writes)]


@pytest.mark.parametrize("seed", range(1, 30))
def test_the_safety_lines_hold_under_random_faults(seed):
    random = Random(seed)
    faults = random_schedule(dynamo.cluster(3), seed, 1_000, ("reboot", "partition", "heal", "slow", "duplicate"))
    requests = [at(50 * i, "request", client=f"c{random.randint(1, 3)}", to=f"n{random.randint(1, 3)}",
                   command=f"cart+i{i}") for i in range(1, 13)]
    case = Case("busy", "", sorted(faults + requests, key=lambda action: action["at"]), 2_000, seed=seed)
    assert set(broken(PROOF, case)) <= {"the corollary"}


def test_keeping_one_sibling_loses_a_write_but_only_sums_make_replicas_differ():
    assert broken_without(PROOF, "R5") == ["Lemma 2", "Theorem 1"]
    assert broken_without(PROOF, "R3") == ["Lemma 2", "Theorem 1", "Theorem 2"]


def test_the_run_without_a5_loses_the_milk():
    run = PROOF.without["R5"]
    trace = simulate(PROOF.system(run.case, **run.change), seed=1, schedule=run.case.schedule, until=run.case.until)
    assert trace.history[-1]["result"] == "bread eggs"


def test_a_first_counter_of_0_would_lose_a_write():
    assert values([{"c1": 0}, "milk"], [{"c2": 0}, "bread"]) == ["milk"]


def test_arrivals_in_problem_1():
    a, b, c, d = [{"c1": 1}, "A"], [{"c2": 1}, "B"], [{"c1": 1, "c3": 1}, "C"], [{"c1": 2}, "D"]
    assert values(a, b, c) == ["B", "C"] and values(a, b, c, a, d) == ["B", "C", "D"]
    vector = {**dynamo.joined(vector for vector, _ in held(a, b, c, a, d)), "c2": 2}
    assert vector == {"c1": 2, "c2": 2, "c3": 1} and values(a, b, c, a, d, [vector, "E"]) == ["E"]


def test_the_laws_of_merging_in_problem_3():
    writes, random = [[{"c1": i, "c2": j}, f"{i}{j}"] for i, j in product(range(3), repeat=2)], Random(1)
    for _ in range(50):
        s, t, u = (random.sample(writes, 3) for _ in range(3))
        x, y, z = held(*s), held(*t), held(*u)
        assert held(*x, *t) == held(*s, *t) == held(*y, *x) and held(*x, *x) == x
        assert held(*held(*x, *y), *z) == held(*x, *held(*y, *z))


def test_the_shortened_vector_in_problem_4():
    eggs = [{"c1": 1, "c3": 1}, "eggs milk"]
    assert values([{"c1": 1, "c2": 1}, "bread milk"], eggs) == ["bread milk", "eggs milk"]
    assert values([{"c1": 1}, "bread milk"], eggs) == ["eggs milk"]


def test_likes_in_problem_2():
    likes = values([{"c3": 5}, 5], [{"c1": 1, "c3": 5}, 6], [{"c2": 1, "c3": 5}, 6])
    assert (likes, max(likes), sum(likes)) == ([6, 6], 6, 12)
    assert sum(dynamo.joined([{"c1": 1, "c3": 5}, {"c2": 1, "c3": 5}]).values()) == 7
