"""The explorer reports dead ends, reads ordinary Python rightly, and says what its verdict rests on."""

import random
from functools import partial

import pytest

from dslab import ClientReply, Network, Node, System, at, check_trace, explore, message, show_counterexample, simulate
from dslab.check.liveness.progress import every_request_is_answered
from dslab.check.steps_text import numbered_steps, trace_of
from dslab.protocols import chord, consistent_hashing
from dslab.sim import ScheduleError
from dslab.sim.verbs import VERB_TABLE
from tests.check.test_explore_levels import arrays
from tests.inputs.library import redlock, three_phase


@message
class Unlock:
    pass


@message
class Enter:
    pass


class Race(Node):
    def on_start(self):
        self.open = self.done = False
        if self.id == "n1":
            self.broadcast(Unlock())
            self.on_again_timeout()

    def on_again_timeout(self):
        self.broadcast(Enter())

    def on_unlock(self, sender, m):
        self.open = True

    def on_enter(self, sender, m):
        self.done = self.open


class Retrying(Race):
    def on_again_timeout(self):
        self.broadcast(Enter())
        self.set_timer("again", after=50)


def done(node):
    def is_done(world):
        return world.nodes[node].done

    return is_done


def all_done(world):
    return all(server.done for server in world.servers[1:] if server.status == "up") or "somebody is not done"


def replays(found):
    return found.result == check_trace(trace_of(found.system, found.case))[-1].status == "violated"


def test_eventually_passes_and_tells_of_runs_that_end_without_it():
    found = explore(System(Race, 2, eventually=[done("n2")]))
    assert found.passed and "in at least one run, but some runs end in a state where it does not hold" in found.text
    assert "in at least one run" in repr(found)
    assert "in at least one run." in explore(System(Retrying, 2, eventually=[done("n2")])).text


@pytest.mark.parametrize(
    "how",
    [
        {},
        {"search": "depth-first"},
        {"search": "random walk", "states": 200},
        {"symmetry": True},
        {"copying": "deepcopy"},
        {"duplicates": 1},
    ],
)
@pytest.mark.parametrize("wide", [1, 10**9])
def test_every_search_finds_the_dead_end_and_none_in_the_repair(how, wide):
    made = partial(System, nodes=3, after_faults=[all_done], interchangeable=[["n2", "n3"]])
    with arrays(wide):
        assert replays(explore(made(Race), **how))
        assert explore(made(Retrying), timeouts=1, **how).verdict is None


def test_a_dead_end_has_numbered_steps():
    found = explore(System(Race, 2, after_faults=[all_done]))
    assert found.text.splitlines()[1:] == [
        "   1. Enter from n1 to n2 arrives.",
        "   2. Unlock from n1 to n2 arrives.",
        "The run reaches a dead end after 2 actions: somebody is not done, and nothing more can happen.",
    ]


def test_retrying_in_vain_is_a_dead_end():
    found = explore(System(Retrying, 2, after_faults=[all_done]), losses=1)
    assert replays(found) and "no timer or message will ever change that" in found.text
    assert show_counterexample(found).trace().until_us < 1_000_000


def test_messages_that_are_kept_hide_no_dead_end_and_make_none():
    assert explore(System(Race, 2, after_faults=[all_done]), network="any number").passed
    assert replays(explore(System(Race, 2, after_faults=[done("n1")]), network="any number"))


def test_a_server_may_stay_down_only_if_the_system_tolerates_it():
    found = explore(System(Retrying, 3, after_faults=[all_done], tolerates=0), crashes=1)
    assert found.passed and "`tolerates` (0)" in found.text
    assert replays(explore(System(Retrying, 3, after_faults=[all_done], tolerates=1), crashes=1))
    assert replays(explore(System(Race, 3, after_faults=[done("n2")], network=Network(fifo=True)), crashes=1))


def test_symmetry_refuses_a_goal_that_names_one_of_a_group():
    with pytest.raises(ScheduleError, match="symmetry"):
        explore(System(Retrying, 3, after_faults=[done("n3")], interchangeable=[["n2", "n3"]]), symmetry=True)
    with pytest.raises(ScheduleError, match=r"System\(\.\.\., interchangeable="):
        explore(three_phase.system(False), symmetry=True)


class AnswersOnce(Node):
    def on_start(self):
        self.last = 0

    def on_client_request(self, sender, m):
        if m.number > self.last:
            self.last = m.number
            self.send(sender, ClientReply(m.number, True))


def test_a_lost_reply_that_is_never_repeated_is_found():
    search = partial(
        explore,
        System(AnswersOnce, 1, clients=1, after_faults=[every_request_is_answered]),
        requests=[{"command": "x=1"}, {"command": "x=2"}],
    )
    assert search().passed
    found = search(losses=1)
    assert replays(found) and "to c1 is lost" in found.text


class Walker(Node):
    edges = ()

    def on_start(self):
        self.go(0)

    def go(self, place):
        self.place = place
        if self.edges[place]:
            self.set_timer("step", after=10)

    def on_step_timeout(self):
        self.go(self.random.choice(self.edges[self.place]))


@pytest.mark.parametrize("seed", range(25))
def test_dead_ends_agree_with_reachability_in_a_graph(seed):
    draw = random.Random(seed)
    edges = tuple(tuple(draw.sample(range(6), draw.choice([0, 1, 2, 2, 3]))) for _ in range(6))

    def within(steps, places):
        return within(steps - 1, places.union(*(edges[place] for place in places))) if steps else places

    system = System(Walker, 1, options={"edges": edges}, after_faults=[lambda world: world.servers[0].place == 5])
    stuck = any(5 not in within(6, {place}) for place in within(2, {0}))
    assert (explore(system, timeouts=2).result == "violated") == stuck


@pytest.mark.slow
def test_a_goal_beyond_the_bounds_neither_fails_nor_passes():
    edges = tuple((place + 1,) for place in range(400))
    found = explore(System(Walker, 1, options={"edges": edges}, after_faults=[lambda w: w.servers[0].place > 390]))
    assert found.verdict is None and not found.passed and "raise the bounds" in found.text


class Replica(Race):
    def on_start(self):
        super().on_start()
        self.status = "normal"

    def on_unlock(self, sender, m):
        self.status = "changing"


def test_a_status_of_its_own_is_kept_apart():
    search = partial(explore, System(Replica, 2), crashes=1, restarts=1)
    found = search(always=[lambda world: sum(server.status == "up" for server in world.servers) < 2])
    assert not found.passed and "ambiguous" in found.text
    assert search(always=[lambda world: world.own("n2", "status") == "normal"]).result == "violated"
    assert search(goals=[lambda world: world.status_of("n2") == "crashed"]).passed
    with pytest.warns(UserWarning, match="ambiguous"):
        assert search(always=[lambda world: world.nodes["n2"].status != "changing"]).result == "violated"


def test_a_status_that_is_not_shown_does_not_pass_in_silence():
    class Hiding(Replica):
        shows = ("done",)

    with pytest.warns(UserWarning, match="ambiguous"):
        explore(System(Hiding, 2, always=[lambda world: world.nodes["n2"].status != "changing"]))


def test_a_search_in_stages_finds_a_dead_end():
    system = System(Retrying, 2, after_faults=[all_done])
    first = explore(system, goals=[lambda world: True])
    found = explore(system, start=first.where("<lambda>"), losses=1, timeouts=1)
    assert first.passed and replays(found) and "is lost" in found.text


def test_ordinary_python_gets_true_verdicts():
    def never_open(world):
        assert not world.nodes["n2"].open, "n2 is open"

    race = System(Race, 2)
    assert explore(race, always=[never_open]).verdict.violation.text == "n2 is open"
    assert not explore(System(Race, 2, eventually=[done("n1"), done("n2")])).passed
    assert not explore(race, goals=[lambda world: "not done yet"]).passed
    assert explore(race, always=[partial(lambda limit, world: None, 1)]).passed
    assert "make the nodes record them" in explore(race, always=[lambda world: len(world.messages) < 9]).text


def test_a_deadline_cannot_be_judged_but_a_sentence_may_name_the_time():
    found = explore(System(Race, 2, always=[lambda w: w.time_us < 100_000 or w.nodes["n2"].done]))
    assert not found.passed and "no clock" in found.text
    found = explore(System(Race, 2, always=[lambda w: not w.nodes["n2"].done or f"done at {w.time_us}"]))
    assert found.result == "violated" and not found.not_evaluable


def test_no_property_that_reads_the_time_passes():
    def notes(world):
        if world.nodes["n2"].open:
            world.memory.setdefault("opened", world.time_us)

    def is_quick(world):
        notes(world)
        return world.time_us - world.memory.get("opened", world.time_us) < 60e6

    found = explore(System(Race, 2, always=[notes]))
    assert not found.passed and "could not judge notes" in found.text
    assert list(explore(System(Race, 2, always=[notes, is_quick])).not_evaluable) == ["is_quick", "notes"]
    assert not explore(System(Race, 2, after_faults=[lambda w: w.nodes["n2"].done or f"not at {w.time_us}"])).passed
    found = explore(System(Race, 2, after_faults=[lambda w: w.nodes["n2"].done or w.time_us > 0]))
    assert found.verdict is None and found.not_evaluable


@pytest.mark.parametrize("protocol", [chord, consistent_hashing])
def test_the_deadlines_of_the_course_are_left_out_and_named(protocol):
    found = explore(protocol.cluster(2), requests=[{"command": "x=1"}], goals=[])
    assert found.passed and "says nothing about" in found.text and "Skipped" in repr(found)


def test_a_namesake_hides_no_dead_end():
    system = System(Race, 2, after_faults=[lambda world: world.nodes["n2"].done])
    assert replays(explore(system, always=[lambda world: world.nodes["n2"].misspelt]))


def test_a_dead_end_without_requests_says_so():
    system = System(AnswersOnce, 1, clients=1, after_faults=[lambda world: world.servers[0].last > 0])
    assert "No client made a request" in explore(system).text


def test_a_result_is_true_only_if_it_has_passed():
    assert explore(three_phase.system(False))
    violated, undecided = explore(three_phase.system(True), timeouts=2), explore(three_phase.system(False), states=2)
    assert (violated.result, undecided.result) == ("violated", "budget spent")
    assert not violated and not undecided and violated.verdict


def test_the_text_names_what_was_not_tried():
    text = explore(three_phase.system(True)).text
    assert "timer `alone` never expired" in text and "Crashes, restarts, losses and duplicates were not tried" in text
    text = explore(three_phase.system(False), timeouts=1, crashes=1).text
    assert "allow 1 timeout and 1 crash" in text and "never expired" not in text
    doubling = System(Race, 2, network=Network(duplicate=0.5))
    assert "no property" in explore(doubling).text and "network duplicates" in explore(doubling).text
    assert "network duplicates" not in explore(doubling, duplicates=1).text


class TwoTimers(Node):
    first = (10, 10)

    def on_start(self):
        self.ticks, self.rang = 0, None
        self.set_timer("tick", between=self.first)
        self.set_timer("bell", after=100)

    def on_tick_timeout(self):
        self.ticks += 1

    def on_bell_timeout(self):
        self.rang = self.ticks


@pytest.mark.parametrize(
    ("first", "wrong", "flagged"),
    [((10, 99), [0], True), ((10, 100), [0], False), ((10, 10), [0, 1], False), ((101, 200), [1], True)],
)
def test_only_a_timer_that_matters_contradicts_a_run(first, wrong, flagged):
    system = System(TwoTimers, 1, options={"first": first}, always=[lambda world: world.servers[0].rang not in wrong])
    found = explore(system, timeouts=2)
    assert found.result == "violated" and ("is inconsistent" in found.text) == flagged


@message
class Ticks:
    number: int


class Metronome(TwoTimers):
    period = 10

    def on_tick_timeout(self):
        self.ticks += 1
        self.set_timer("tick", after=self.period)

    def on_bell_timeout(self):
        self.send(self.id, Ticks(self.ticks))

    def on_ticks(self, sender, m):
        self.rang = m.number


@pytest.mark.parametrize(("period", "fewest"), [(10, 3), (10, 9), (10, 11), (200, 1), (200, 2)])
def test_a_run_with_a_periodic_timer_is_flagged_only_if_the_simulator_does_not_fail(period, fewest):
    system = System(Metronome, 1, options={"period": period}, always=[lambda w: w.servers[0].rang not in range(fewest)])
    (verdict,) = check_trace(simulate(system, seed=1, until=200))
    assert ("is inconsistent" in explore(system, timeouts=1).text) == (verdict.status == "held")


def test_a_run_too_long_for_the_check_of_timers_says_so():
    system = System(Metronome, 1, always=[lambda world: world.servers[0].ticks < 210])
    assert "too long to check against" in explore(system, timeouts={"tick": 210}).text


def test_repaired_redlock_is_flagged_and_real_bugs_are_not():
    assert "is inconsistent" in explore(redlock.system(False), timeouts={"try": 2, "expiry": 4}).text
    for found in (
        explore(redlock.system(True), timeouts={"try": 2}, crashes=1, restarts=1),
        explore(three_phase.system(True), timeouts=2),
    ):
        assert found.result == "violated" and "is inconsistent" not in found.text


def test_every_verb_has_a_sentence_and_the_trace_supplies_names():
    assert all(verb.happens for verb in VERB_TABLE.values())
    schedule = [at(1, "timeout", node="n1"), at(1200, "partition", groups=[["n2"]])]
    assert numbered_steps(schedule, simulate(System(Retrying, 3), seed=1, schedule=schedule, until=2)) == [
        "   1. At 1 ms, n1's `again` timer expires.",
        "   2. At 1,200 ms, the network splits into {n2} and {n1, n3}.",
    ]
