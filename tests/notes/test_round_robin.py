"""The numbers and runs in the notes of part 4.4."""

from itertools import accumulate, cycle, pairwise

import pytest
from pytest import approx

import dslab
from dslab import at
from dslab.protocols.balancing import Server, Users, service, theory
from dslab.protocols.balancing.policies import first, least_loaded
from dslab.protocols.balancing.runs import run
from dslab.protocols.balancing.theory import PROOF, Counting, Steady
from dslab.protocols.balancing.variants import InTurn
from dslab.sim.case import Case
from dslab.sim.simulation import Simulation
from tests.notes.played import broken, broken_without


def after(seconds, work, rate, policy=first):
    system = service(work, policy, balancer=InTurn, server=Counting, users=Steady, rate=rate, equal_sizes=True)
    nodes = Simulation(system, 1, [], record=False).run(1000 * seconds).nodes
    return [nodes[f"s{number}"] for number in (1, 2, 3)]


@pytest.mark.parametrize("label", PROOF.without)
def test_without_any_assumption_the_queue_stays_short(label):
    assert broken_without(PROOF, label)[-1] == "the theorem"
    without = PROOF.without[label]
    trace = dslab.simulate(PROOF.watched(without.case, **without.change), seed=1, until=2_000)
    assert max(getattr(world.nodes["s3"], "load", 0) for world in trace.states()) <= 5


@pytest.mark.parametrize("seed", range(3))
def test_the_counting_steps_hold_for_random_arrivals_and_pauses(seed):
    schedule = [at(300 * seed, "pause", node="s3"), at(1_000, "resume", node="s3")] if seed else []
    false = broken(PROOF, Case("random", "", schedule, 2_000, seed=seed), users=Users)
    assert not {"step 2", "step 3"} & set(false) and (seed or "step 1" not in false)


def test_the_queue_of_the_lesson_grows_by_ten_a_second():
    assert sum(1000 / ms for ms in (10, 10, 50)) == 220
    assert after(5, (10, 10, 50), 90)[2].load == approx(50, abs=2)


def test_littles_law_in_a_run_that_begins_and_ends_empty():
    trace = dslab.simulate(service([20], latency=0, rate=40, duration=2_000), seed=1, until=4_000)
    curve = [(world.time_us / 1000, getattr(world.nodes["s1"], "load", 0)) for world in trace.states()]
    area = sum((end - start) * load for (start, load), (end, _) in pairwise(curve))
    one = run(service([20], latency=0, rate=40, duration=2_000))
    assert area == approx(len(one.requests) * one.mean(), rel=1e-3)


@pytest.mark.parametrize(("load", "factor"), [(0.5, 2), pytest.param(0.9, 10, marks=pytest.mark.slow)])
def test_the_formula_of_the_random_model(load, factor):
    assert theory.measured_time(first, load, servers=1, requests=400 * factor**2) == approx(factor, rel=0.2)


def test_problem_1():
    s1, s2, s3 = after(10, (10, 20, 40), 120)
    assert [one.total_finished * one.own_work for one in (s1, s2, s3)] == approx([4_000, 8_000, 10_000], rel=0.01)
    assert s3.load == approx(150, abs=2) and s3.load * 40 == approx(6_000, abs=100)
    assert after(5, (10, 20, 40), 74)[2].load <= 1 < after(5, (10, 20, 40), 78)[2].load
    turns = cycle(["s1", "s2", "s1", "s3", "s1", "s2", "s1"])
    weighted = after(5, (10, 20, 40), 120, lambda loads, order: next(turns))
    assert [one.total_finished * one.own_work / 5_000 for one in weighted] == approx([0.69] * 3, abs=0.015)


@pytest.mark.parametrize("seed", range(3))
def test_problem_3(seed):
    system = service((10, 10, 10), least_loaded, rate=120, duration=1_500)
    trace = dslab.simulate(system, seed=seed, schedule=[at(100, "pause", node="s3")], until=3_000)
    counts = [world.nodes["b1"].unfinished for world in trace.states() if hasattr(world.nodes["b1"], "unfinished")]
    most = accumulate((one["s1"] for one in counts), max)
    assert all(max(one.values()) <= m + 1 for one, m in zip(counts, most))
    assert counts[-1]["s3"] > 0


class Failing(Server):
    def succeeds(self, request):
        return self.id != "s3"


def test_problem_2():
    healthy, failing = (run(service((50, 50, ms), least_loaded, server=server, rate=36, duration=30_000,
                                    equal_sizes=True)) for ms, server in ((50, Server), (1, Failing)))
    assert failing.failed() / len(failing.requests) == approx(0.5, abs=0.05)
    assert failing.mean() < 0.6 * healthy.mean()


def test_problem_4():
    assert 30 / (200 * 0.75) == approx(0.2) == 0.98 * 0.05 + 0.02 * 7.55
    assert round(100 * (1 - 0.99**50)) == 39
