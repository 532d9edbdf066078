"""A flood is judged, and stopped, long before it has used up its budget. Other runs do not notice."""

from math import inf
from types import SimpleNamespace

import pytest
from networkx import cycle_graph

from dslab import Case, CheckFailed, Lab, Node, System, find_failure, message, raft, simulate, verify
from dslab.check import floods
from dslab.check.exercises.runs import judge_runs
from dslab.check.random_search import runs
from dslab.sim.assumptions import NO_CRASH, assumes


@message
class Rumour:
    """{source} passes on the rumour."""


class Repeating(Node):
    """It forwards every rumour, which is the commonest mistake in flooding."""

    shows = ("told",)

    def on_start(self):
        self.told = 0
        if self.id == "n1":
            self.tell_all()

    def tell_all(self):
        self.told += 1
        self.broadcast(Rumour())

    def on_rumour(self, sender, m):
        self.tell_all()


class Forgetful(Node):
    """It has an event every 10 ms, and a restart makes it lose count."""

    shows = ("ticks",)

    def on_start(self):
        self.ticks = 0
        self.set_timer("tick", after=10)

    def on_tick_timeout(self):
        self.ticks += 1
        self.set_timer("tick", after=10)


def tells_once(world):
    return next((f"{server.id} tells its neighbours twice" for server in world.servers if server.told > 1), None)


@assumes(NO_CRASH)
def keeps_count(world):
    if world.changed.ticks < world.memory.get(world.changed.id, 0):
        return f"{world.changed.id} has lost count"
    world.memory[world.changed.id] = world.changed.ticks


def ring():
    return System(Repeating, topology=cycle_graph(range(1, 6)), always=[tells_once])


def with_first_look(monkeypatch, first_look, system, **options):
    """Returns what a search finds if each run is looked at after `first_look` events, however long the first run is."""
    monkeypatch.setattr(runs, "LONG_RUN", first_look)
    monkeypatch.setattr(runs, "LONGER", 0)
    return find_failure(system, progress=False, **options)


def test_a_flood_gets_the_message_of_its_property_after_a_few_thousand_events():
    found = find_failure(ring(), runs=5, kinds=["slow", "duplicate"], progress=False)
    assert "At 22 ms: n1 tells its neighbours twice." in found.text
    assert found.events < 10_000


def test_a_run_that_is_judged_early_fails_as_the_whole_run_does(monkeypatch):
    monkeypatch.setattr(runs, "FIRST_BUDGET", 3_000)
    early, whole = (with_first_look(monkeypatch, events, ring(), runs=5) for events in (100, inf))
    assert (early.text, early.case) == (whole.text, whole.case)
    assert early.events < whole.events


@pytest.mark.parametrize(
    ("system", "kinds", "is_excused"),
    [(raft.cluster(3), None, False), (System(Forgetful, nodes=3, always=[keeps_count]), ["reboot"], True)],
)
def test_looking_at_its_runs_does_not_change_a_search_that_passes(monkeypatch, system, kinds, is_excused):
    early, whole = (with_first_look(monkeypatch, events, system, runs=4, kinds=kinds) for events in (50, inf))
    assert whole.passed and bool(whole.excused) == is_excused
    assert (early.text, early.events, early.excused) == (whole.text, whole.events, whole.excused)


def test_a_lab_stops_a_flood_by_its_messages_in_transit(monkeypatch):
    monkeypatch.setattr(floods, "MOST_IN_TRANSIT", 300)
    lab = Lab(ring(), until=1_000)
    assert "keep repeating" in lab.branches[0]["truncated"]
    assert sum(record.fate == "in flight" for record in lab.trace().messages) > 300 and len(lab.trace()) < 1_000


def test_a_check_stops_a_flood_that_breaks_no_property(monkeypatch):
    monkeypatch.setattr(floods, "MOST_IN_TRANSIT", 300)
    case = Case("calm", "", [], until=1_000, nodes=3, clients=0)
    with pytest.raises(CheckFailed, match="stopped after 384 events"):
        verify("rumour", Repeating, lambda server, nodes, clients: System(server, nodes), cases=[case])


def test_timers_that_were_restarted_are_not_a_flood(monkeypatch):
    class Postponing(Forgetful):
        def on_tick_timeout(self):
            super().on_tick_timeout()
            self.set_timer("idle", after=60_000)

        def on_idle_timeout(self):
            pass

    monkeypatch.setattr(floods, "MOST_IN_TRANSIT", 0)
    lab = Lab(System(Postponing, nodes=3), until=2_000)
    assert len(lab.trace()) > 600 and not lab.branches[0]["truncated"]


def failure_of_runs(server):
    """Returns the failure of an exercise whose only rule is that nobody tells its neighbours twice."""
    exercise = SimpleNamespace(
        CASES=[Case("calm", "", [], until=1_000, nodes=3, clients=0)],
        RIGHT="",
        system=lambda answer, case: System(answer, case.nodes),
        random_case=None,
        judge=lambda case, trace: ["Somebody tells it twice."] if len(trace.messages) > 6 else [],
    )
    with pytest.raises(CheckFailed, match="tells it twice") as caught:
        judge_runs("rumour", server, exercise)
    return caught.value


def test_the_lab_of_a_storm_shows_only_its_start():
    failed = failure_of_runs(Repeating)
    trace = simulate(failed.system, seed=failed.case.seed, until=failed.case.until)
    assert len(trace.messages) > 6 and len(trace) < 400


def test_a_storm_in_which_time_stands_still_gets_no_lab():
    class Muttering(Repeating):
        def tell_all(self):
            self.send(self.id, Rumour())

    assert failure_of_runs(Muttering).case is None
