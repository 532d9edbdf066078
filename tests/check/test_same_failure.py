"""The search, `minimise` and the lab all keep the failure that they were given."""

import pytest

from dslab import Case, Lab, Node, System, at, find_failure, minimise, simulate
from dslab.check.invariants import first_violation
from dslab.protocols import offers
from dslab.sim import NodeError
from dslab.sim.assumptions import Assumption, assumes

NEEDLESS = [at(1, "partition", groups=[["n1"]]), at(2, "heal")]


def run(system, case):
    return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)


def by_search(system, case, name):
    return find_failure(system, 0, cases=[case], progress=False).case.schedule


def by_minimise(system, case, name):
    return minimise(system, case, name).case.schedule


def by_lab(system, case, name):
    lab = Lab(system, seed=case.seed, schedule=case.schedule, until=case.until)
    lab.minimise(name)
    return lab.schedule()


def verbs(schedule):
    return [action["do"] for action in schedule]


@assumes(Assumption("no server pauses", ("pause",)))
def n1_is_up(world):
    return None if world.nodes["n1"].status == "up" else "n1 has stopped"


@pytest.mark.parametrize("shorten", [by_minimise, by_lab])
def test_a_failure_that_is_excused_from_the_start_is_shortened(shorten):
    case = Case("paused", "", [*NEEDLESS, at(10, "pause", node="n1")], 100)
    assert verbs(shorten(System(Node, 2, always=[n1_is_up]), case, "n1_is_up")) == ["pause"]


@pytest.mark.slow
def test_the_smaller_pbft_still_tolerates_its_traitor():
    offer = offers.offer("pbft")
    case = offer.variants["believes-first"].case
    wrong, right = (offer.system(case.nodes, variant, clients=case.clients) for variant in ("believes-first", None))
    small = minimise(wrong, case, "answers_are_true", change_system=True)
    assert small.system.servers == right.servers
    assert first_violation(run(right.replace(network=small.system.network), small.case), right.always) is None
    lab = Lab(wrong, seed=case.seed, schedule=case.schedule, until=case.until)
    assert "instead of 4" not in lab.minimise("answers_are_true")


class TwoErrors(Node):
    durable = {"starts": 0}

    def on_start(self):
        self.starts += 1
        self.set_timer("fail", after=50)

    def on_fail_timeout(self):
        if self.starts > 1:
            raise ValueError("after a restart")
        raise ValueError("without a restart")


@pytest.mark.parametrize("shorten", [by_search, by_minimise])
def test_an_error_does_not_become_that_of_another_line(shorten):
    system = System(TwoErrors, 1)
    case = Case("restart", "", [*NEEDLESS, at(10, "crash", node="n1"), at(20, "restart", node="n1")], 200)
    schedule = shorten(system, case, "no_handler_fails")
    assert verbs(schedule) == ["crash", "restart"]
    with pytest.raises(NodeError, match="after a restart"):
        run(system, case._replace(schedule=schedule))


@pytest.mark.parametrize("shorten", [by_search, by_minimise])
def test_an_error_before_the_first_event_needs_no_action(shorten):
    class NeverStarts(Node):
        def on_start(self):
            raise ValueError("at once")

    assert shorten(System(NeverStarts, 1), Case("start", "", NEEDLESS, 100), "no_handler_fails") == []


def test_a_lab_shortens_a_stall_that_a_longer_run_would_end():
    class Slow(Node):
        def on_start(self):
            self.ticks = 0
            self.on_tick_timeout()

        def on_tick_timeout(self):
            self.ticks += 1
            self.set_timer("tick", after=10)

    def is_ready(world):
        return world.nodes["n1"].ticks > 25

    system = System(Slow, 1, after_faults=[is_ready], patience=100)
    assert by_lab(system, Case("slow", "", NEEDLESS, 200), "is_ready") == []
