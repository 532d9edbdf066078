"""Every simulated lab stays true under random gestures, and the sweep would notice if one did not."""

import pytest

from dslab import Lab, System, at, echo, raft
from dslab.protocols.offers import names
from dslab.view.scene import WORLD, Scene
from tests.faults.labs import cells
from tests.faults.playground import faults_of
from tests.faults.sweep import judge, lab_of, sweep
from tests.sections import python_of, shipped_sources

ROUNDS = 4


@pytest.mark.slow
def test_every_lab_stays_true_under_random_gestures():
    runs = list(sweep(range(ROUNDS * len(cells())), seed=1))
    assert [faults[0] for faults in runs if faults] == []
    assert len(runs) > 200 * ROUNDS
    with_labs = {source.path.stem for source in shipped_sources() if "\nLab(" in python_of(source)}
    assert with_labs - {cell.name.split("/")[0] for cell in cells()} == {"any_language"}     # it starts processes
    assert lab_of(0).schedule() == lab_of(0).schedule() != lab_of(0, seed=2).schedule()


@pytest.mark.slow
def test_every_lab_on_lanes_stays_true_under_random_edits():
    runs = list(sweep(range(len(cells())), seed=1, edits=True))
    assert [faults[0] for faults in runs if faults] == []
    assert len(runs) > 60


@pytest.mark.slow
@pytest.mark.parametrize("name", names())
def test_every_protocol_of_the_playground_stays_true_at_its_smallest_and_largest_size(name):
    assert [fault for turn in (0, 1, 3, 4) for fault in faults_of(name, turn, seed=1)] == []


def test_the_oracle_notices_a_narrator_that_overlooks_crashes(monkeypatch):
    def faults():
        schedule = [at(500, "crash", node="n2"), at(500, "crash", node="n3"),
                    at(510, "partition", groups=[["n4", "n5"]])]
        lab = Lab(raft.cluster(5), seed=7, schedule=schedule, until=520)
        return list(judge("test/two-sides", lab, lab._tree[lab.branch]))

    assert faults() == []
    monkeypatch.setattr(Scene, "reach", lambda scene, me: [n for n in scene.servers if not scene.is_cut(me, n)])
    assert any("can still reach a majority" in text for _, text in faults())


def split(groups):
    """Returns the headlines and the faults of a run in which c1 asks n1 after this partition."""
    schedule = [at(10, "partition", groups=groups), at(20, "request", command="x=1", to="n1")]
    lab = Lab(System(echo.Server, nodes=3, clients=2), schedule=schedule, until=100)
    faults = list(judge("debugging/sides", lab, lab._tree[lab.branch]))
    return [headline for headline, _ in lab._run(None).says.values()], faults


@pytest.mark.parametrize(("groups", "headline"), [
    ([["c1"]], "c1 is cut off from the servers"),
    ([["c1"], ["c2"]], "c1 and c2 are cut off from the servers"),
    ([["n1"], ["c1"]], "The network splits: n1 | c1 | n2 n3"),
    ([["n2", "c1"]], "The network splits: n2 c1 | n1 n3"),
])
def test_a_partition_is_told_with_its_clients(groups, headline):
    headlines, faults = split(groups)
    assert headline in headlines and faults == []


@pytest.mark.parametrize(("groups", "claim"), [
    ([["c1"]], "All current servers"),
    ([["n1"], ["c1"]], "The network splits"),
    ([["n2", "c1"]], "Now c1 waits"),
])
def test_the_oracle_notices_a_narrator_that_overlooks_the_sides_of_clients(monkeypatch, groups, claim):
    def without_clients(scene, detail):
        scene.groups = [[name for name in group if name in scene.servers] for group in detail["groups"]]

    monkeypatch.setitem(WORLD, "partition", without_clients)
    assert any(f"not so: {claim}" in text for _, text in split(groups)[1])
