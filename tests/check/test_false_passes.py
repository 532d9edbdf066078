"""A search passes only what it has tried and judged."""

import json

import pytest

from dslab import Case, Client, Network, Node, System, at, check_trace, echo, explore, find_failure, minimise, simulate
from dslab.check.liveness.progress import every_request_is_answered
from dslab.check.random_search import runs
from dslab.commands.find_failure import main
from dslab.protocols import raft
from dslab.sim.assumptions import NO_CRASH, assumes
from tests.inputs.library import false_passes as wrong
from tests.inputs.library import reported_bugs as reported


def replayed(system, case):
    trace = simulate(system, seed=case.seed, schedule=json.loads(json.dumps(case.schedule)), until=case.until)
    return check_trace(trace)[0]


def anything(world):
    return True


@pytest.mark.parametrize("network", [Network(), Network(0), Network(fifo=True)])
@pytest.mark.parametrize(
    ("kind", "properties"),
    [
        ("duplicate", {"always": [wrong.paid_at_most_once]}),
        ("loss", {"after_faults": [wrong.paid]}),
        ("slow", {"always": [lambda world: world.time_us < 30_000 or wrong.paid(world)]}),
    ],
)
def test_faults_reach_the_first_messages(kind, properties, network):
    system = System(wrong.Payer, 2, network=network, **properties)
    found = find_failure(system, 50, kinds=[kind])
    assert found.result == replayed(system, found.case).status == "violated"


@pytest.mark.parametrize(("more", "fate"), [({}, "delivered"), ({"early": True}, "dropped")])
def test_only_an_early_change_of_a_link_meets_the_first_message(more, fate):
    trace = simulate(System(wrong.Payer, 2), seed=1, schedule=[at(0, "link", source="*", target="*", loss=1, **more)])
    assert trace.messages[0].fate == fate
    assert [event.kind for event in trace.events[:3]] == ["start", "start", "link"]


@pytest.mark.parametrize("kind", ["loss", "duplicate", "slow", "cut", "partition"])
def test_a_fault_is_tried_only_if_it_meets_a_message(kind):
    for server, words in ((wrong.NeverPays, "Tried: no fault"), (wrong.Payer, f"Tried: {kind}.")):
        assert words in find_failure(System(server, 2, always=[anything]), 14, until=200, kinds=[kind]).text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("model", "repair", "kinds"),
    [
        (reported.membership, reported.GoodMember, None),
        (reported.tcc, reported.GoodBank, ["slow"]),
        (reported.lease, reported.GoodStore, None),
        (reported.group, reported.GoodCoordinator, None),
    ],
)
def test_a_reported_bug_is_found_and_its_repair_passes(model, repair, kinds):
    found = find_failure(model(), 100, kinds=kinds)
    assert found.result == replayed(model(), found.case).status == "violated"
    assert find_failure(model(repair), 16, kinds=kinds, cases=[found.case]).passed


class Blinker(Node):
    """Is ready for `on` ms and not for `off` ms, until it settles."""

    on = off = 100
    settles = 10**9

    def on_start(self):
        self.on_up_timeout()

    def on_up_timeout(self):
        self.ready = True
        self.set_timer("down" if self.now < self.settles else "up", after=self.on)

    def on_down_timeout(self):
        self.ready = False
        self.set_timer("up", after=self.off)


def blinking(**options):
    return System(Blinker, 1, options=options, after_faults=[wrong.ready])


@pytest.mark.parametrize("on", [5, 950, 3_100, 7_000])
@pytest.mark.parametrize("off", [50, 950, 4_000])
def test_a_goal_that_comes_and_goes_gets_a_counterexample(on, off):
    found = find_failure(blinking(on=on, off=off), 1)
    assert found.result == "violated" and "holds only intermittently" in found.text
    assert replayed(found.system, found.case) == found.verdict


def test_a_flickering_goal_opens_where_it_is_lost_and_can_be_minimised():
    found = find_failure(System(wrong.Flapping, 1, after_faults=[wrong.ready]))
    lab = found.lab()
    assert lab.cursor["time_us"] == found.verdict.time_us and "never" not in lab.spec["title"]
    assert replayed(found.system, minimise(found.system, found.case, "ready").case).status == "violated"


def test_a_goal_may_flicker_before_it_settles():
    assert find_failure(blinking(settles=12_000), 1).passed


@pytest.mark.landing
@pytest.mark.slow
def test_a_lossy_network_excuses_only_what_its_losses_can_explain():
    lossy = Network(loss=0.2)
    assert find_failure(raft.cluster(3).replace(network=lossy), 3).passed
    assert find_failure(blinking().replace(network=lossy), 1).result == "violated"


def test_a_client_that_keeps_asking_is_no_failure():
    class Eager(Client):
        def on_start(self):
            super().on_start()
            self.set_timer("again", after=30)

        def on_again_timeout(self):
            self.invoke("x", "n1")
            self.set_timer("again", after=40)

    system = System(echo.Server, 1, clients=1, client=Eager, after_faults=[every_request_is_answered], patience=300)
    assert find_failure(system, 9, until=100, kinds=[]).passed


def test_a_goal_behind_a_very_slow_timer_is_undecided():
    system = blinking(off=100_000, settles=1)
    found = find_failure(system, 1)
    assert found.result == "undecided" and "patience" in found.text and found.lab().verdicts()[0].status == "not yet"
    assert find_failure(system.recovering(patience=100_000), 1).passed


def test_one_storm_leaves_a_search_undecided(monkeypatch):
    monkeypatch.setattr(runs, "LEAST_BUDGET", 1_000)
    found = find_failure(System(wrong.Storm, 3, after_faults=[wrong.one_epoch], tolerates=0), 12)
    assert not found and found.result == "undecided" and found.cut_short < 6
    assert found.case.schedule and 500 < len(found.lab().trace()) < 1_500
    assert find_failure(found.system, 0, cases=[found.case], events=2_000).result == "undecided"


def test_a_storm_outside_the_assumptions_is_excused(monkeypatch):
    monkeypatch.setattr(runs, "LEAST_BUDGET", 1_000)
    goal = assumes(NO_CRASH)(lambda world: wrong.one_epoch(world))
    found = find_failure(System(wrong.Storm, 3, after_faults=[goal], tolerates=0), 12)
    assert found.passed and found.excused


def test_the_command_saves_an_undecided_run(tmp_path):
    source, saved = tmp_path / "slow.py", tmp_path / "case.json"
    source.write_text(f"from {__name__} import blinking\nsystem = blinking(off=100_000)\n", encoding="utf-8")
    assert main([str(source), "--runs", "1", "--case", str(saved)]) == 1
    assert json.loads(saved.read_text(encoding="utf-8"))["result"] == "undecided"


def test_an_excused_run_tries_nothing():
    stays_up = assumes(NO_CRASH)(lambda world: world.servers[0].status == "up")
    system = System(wrong.NeverPays, 1, always=[stays_up])
    assert "Tried: no fault" in find_failure(system, 9, kinds=["crash"]).text
    assert not find_failure(system, 0, cases=[Case("crash", "", [at(5, "crash", node="n1")], 10)])


@pytest.mark.parametrize(
    ("server", "wait", "until", "status"),
    [
        (wrong.NeverPays, 0, 1_000, "held"),
        (wrong.NeverPays, 0, 1_001, "violated"),
        (wrong.Payer, 980, 10**9, "held"),
        (wrong.Payer, 2_000, 3_000, "violated"),
    ],
)
def test_a_deadline_runs_out_while_nothing_happens(server, wait, until, status):
    system = System(server, 2, options={"wait": wait}, always=[wrong.paid_within_a_second])
    assert replayed(system, Case("", "", [], until)).status == status


def test_a_missed_deadline_replays():
    found = find_failure(System(wrong.NeverPays, 2, always=[wrong.paid_within_a_second]))
    assert found.lab().verdicts() == [found.verdict] and 1e6 < found.verdict.time_us < 1.1e6


def test_ticks_disturb_no_property_of_events():
    asked = []
    properties = [
        lambda world: asked.append(world.event),
        lambda world: world.time_us == 0 or world.changed.id != "n1",
        lambda world: world.time_us == 0 or world.servers[0].misspelt,
    ]
    verdicts = check_trace(simulate(System(wrong.NeverPays, 1), seed=1), properties)
    assert asked == [0] and [verdict.status for verdict in verdicts] == ["held", "held", "not evaluable"]


@pytest.mark.parametrize("slip", [lambda unset: unset > 0, lambda unset: unset.time])
def test_a_deadline_that_fails_on_a_none_of_its_own_has_not_held(slip):
    trace = simulate(System(wrong.NeverPays, 1), seed=1)
    assert check_trace(trace, [lambda world: world.time_us < 1e6 or slip(None)])[0].status == "not evaluable"


def test_the_explorer_does_not_pass_leases_that_overlap():
    system = System(wrong.Holder, 2, always=[wrong.one_holder])
    assert list(explore(system, timeouts=2).not_evaluable) == ["one_holder"]
    assert find_failure(system).result == "violated"


def test_the_explorer_does_not_pass_a_dead_end_that_it_cannot_rule_out():
    class Counting(wrong.Payer):
        ticks = 0

        def on_start(self):
            super().on_start()
            self.on_tick_timeout()

        def on_tick_timeout(self):
            self.ticks += 1
            self.set_timer("tick", after=10)

    found = explore(System(Counting, 2, after_faults=[wrong.paid]), losses=1)
    assert not found.passed and "cannot tell" in found.text
