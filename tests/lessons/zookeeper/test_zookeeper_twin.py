"""A lab's faults are repeated on the real ZooKeeper, or refused before anything starts."""

import psutil
import pytest

from dslab import DslabError, Lab, ZooKeeperLab, raft, repeat_for_real, simulate
from dslab.lessons.clusters import repeat
from dslab.lessons.clusters.twin import Comparison
from dslab.lessons.zookeeper.observations import Observation
from dslab.lessons.zookeeper.twin import outcomes, run
from dslab.protocols import zookeeper
from dslab.sim.schedule import action
from tests.lessons import replays

QUEUE = [action("request", "lock", at=100), action("request", "lock", client="c2", at=200)]
PAUSE = action("pause", "c1", at=300)


def lab_with(*actions, **settings):
    return Lab(zookeeper.cluster(**settings), schedule=[*QUEUE, *actions], until=400)


@pytest.fixture
def nothing_starts(monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    monkeypatch.setattr(run, "shared_ensemble", lambda: pytest.fail("an ensemble was started"))


@pytest.mark.parametrize(
    ("actions", "settings", "words"),
    [
        ([PAUSE, action("drop_next", "z1", "z3", at=310)], {}, 'drop_next("z1", "z3", at=310)'),
        ([action("cut", "z1", "z3", at=310)], {}, "both directions"),
        ([action("crash", "file", at=310)], {}, "the real file never fails"),
        ([action("request", "unlock", client="c2", at=290)], {}, "cannot stop waiting"),
        ([PAUSE], {"nodes": 5}, "three servers"),
        ([], {}, "no faults in the lab yet"),
        ([PAUSE], {}, "needs the real ZooKeeper"),
    ],
)
def test_it_says_why_it_does_not_start(nothing_starts, capsys, actions, settings, words):
    repeat_for_real(lab_with(*actions, **settings))
    assert words in capsys.readouterr().out


@pytest.mark.parametrize("sign", ["is_grading", "notebook_shell"])
def test_it_does_nothing_in_grading_or_when_a_program_runs_the_notebook(nothing_starts, monkeypatch, capsys, sign):
    monkeypatch.setattr(repeat, sign, lambda: True)
    repeat_for_real(lab_with(PAUSE))
    assert not capsys.readouterr().out


def test_another_lab_is_refused():
    with pytest.raises(DslabError, match="ZooKeeper or Kafka model"):
        repeat_for_real(Lab(raft.cluster(3), until=10))


def test_a_difference_is_said_and_marked(monkeypatch, capsys):
    comparison = Comparison({"A?": "yes", "B?": "no"}, {"A?": "no", "B?": "no"}, None, ["It left the way."])
    monkeypatch.setattr(run, "why_standin", str)
    monkeypatch.setattr(run.ZooKeeperTwin, "compare", lambda *_: comparison)
    repeat_for_real(lab_with(PAUSE))
    verdict, _, first, second = capsys.readouterr().out.splitlines()
    assert "had different outcomes" in verdict and "It left the way." in verdict
    assert first.split() == ["A?", "yes", "no", "differs"] and second.split() == ["B?", "no", "no"]


def test_a_swap_of_roles_is_said_although_the_outcomes_are_equal(monkeypatch, capsys):
    comparison = Comparison({"A?": "yes"}, {"A?": "yes"}, None, ["It left the way."], ["They swapped."])
    monkeypatch.setattr(run, "why_standin", str)
    monkeypatch.setattr(run.ZooKeeperTwin, "compare", lambda *_: comparison)
    repeat_for_real(lab_with(PAUSE))
    assert "It left the way. They swapped." in capsys.readouterr().out


@pytest.mark.parametrize(
    ("kind", "detail", "two"),
    [("told", {}, "yes"), ("state", {"state": "SUSPENDED"}, "no"), ("pause", {}, "no"), ("done", {}, "no")],
)
def test_only_a_running_and_connected_client_counts_as_a_holder(kind, detail, two):
    def holds(client):
        return [("join", client, {}), ("state", client, {"state": "CONNECTED"}), ("work", client, {})]

    seen = [Observation(0, *row) for row in [*holds("c1"), (kind, "c1", detail), *holds("c2")]]
    assert outcomes.observed_outcome(seen, [], {})[outcomes.TWO_HOLDERS] == two


@pytest.mark.slow
def test_a_partition_holds_a_request_up_and_the_next_lab_has_no_cut(monkeypatch):
    monkeypatch.setenv("DSLAB_ZOOKEEPER", "none")
    with ZooKeeperLab(chart=False) as lab:
        c1, c2 = lab.connect("c1"), lab.connect("c2")
        lab.partition([["c1"]])
        held = c1.create_async("/late")
        c2.create("/early")
        assert not c2.exists("/late")
        lab.heal()
        assert held.get(timeout=60) == "/late"
        lab.cut_off("z1")
        lab.cut_off("z2")
        assert not lab.stage.ensemble.has_majority
    with ZooKeeperLab(chart=False) as lab:
        assert len(lab.followers()) == 2


@pytest.mark.slow
@pytest.mark.needs("zookeeper")
def test_a_paused_holder_mixes_the_real_file_too_after_an_interrupted_run(monkeypatch):
    """The outcome rests on no race, and the long session outlasts the stalls of a busy machine."""
    monkeypatch.setattr(run, "SLACK_SECONDS", 60)
    system = zookeeper.cluster(lines=None, session_timeout=800)
    faults = [PAUSE, action("partition", [["z1"]], at=310), action("heal", at=1500), action("resume", "c1", at=1700)]
    twin = run.ZooKeeperTwin(system, simulate(system, seed=1, schedule=[*QUEUE, *faults], until=2200))

    def interrupt(words):
        if "partition" in words:
            raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        twin.compare(interrupt)
    assert not any(psutil.pid_exists(client.pid) for client in twin._clients.values())
    comparison = twin.compare()
    assert comparison.real[outcomes.EXPIRED] == "c1"
    assert not comparison.differences and not comparison.departures
    judges = replays.broken_by_judge(twin, comparison)
    assert judges == {judge: {"Jobs are not mixed"} for judge in judges}


@pytest.mark.slow
@pytest.mark.needs("zookeeper")
def test_with_fencing_no_judge_sees_a_failure_and_the_faults_hit_the_names_of_the_model(monkeypatch):
    monkeypatch.setattr(run, "SLACK_SECONDS", 60)
    system = zookeeper.cluster(lines=None, session_timeout=800, fencing=True)
    faults = [PAUSE, action("partition", [["z1"]], at=310), action("heal", at=1500), action("resume", "c1", at=1700)]
    twin = run.ZooKeeperTwin(system, simulate(system, seed=1, schedule=[*QUEUE, *faults], until=2200))
    comparison = twin.compare()
    assert comparison.real[outcomes.REFUSED] == "yes"
    assert not any(replays.broken_by_judge(twin, comparison).values())
    assert replays.faults(comparison.trace) == replays.faults(twin.model)
