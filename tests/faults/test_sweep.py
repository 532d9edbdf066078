"""Every simulated lab stays true under random gestures, and the sweep would notice if one did not."""

import pytest

from dslab import Lab, at, raft
from dslab.protocols.offers import names
from dslab.view.scene import Scene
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
