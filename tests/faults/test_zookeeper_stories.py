"""The labs of the model of ZooKeeper tell their point, and nothing false after random gestures."""

import re
from contextlib import closing
from random import Random

import pytest

from dslab import Lab
from dslab.protocols.zookeeper import scenes
from dslab.view.sentences.lock_holders import LockHolders

from .stories import story_lines
from .sweep import judge, with_gestures

pytestmark = pytest.mark.slow
STORIES = {
    scenes.crashed_holder: ["c1 crashes", "still belongs to c1", "ends the session of c1", "c2 takes the lock"],
    scenes.herd: ["woke four clients", "woke three clients", "woke two clients", "woke one client", "The lock is free"],
    scenes.cut_off_follower: ["ends the session of c1", "c1 has not heard", "c2 takes the lock", "c1 is SUSPENDED"],
    scenes.cut_off_leader: ["c1 is SUSPENDED", "z2 leads epoch 2", "ends the session of c1", "c2 takes the lock"],
}


@pytest.mark.parametrize("scene", STORIES)
def test_a_scene_tells_its_story_and_stays_true(scene):
    with closing(Lab(**scene())) as lab:
        assert re.search(".*".join(STORIES[scene]), " ".join(story_lines(lab, lab._tree[lab.branch])))
        for seed in range(2):
            assert not list(judge("zookeeper/scene", lab, with_gestures(lab, Random(seed))[0]))


@pytest.mark.parametrize("lie", ["The lock belongs to c2.", "c1 has not heard that its session has ended."])
def test_the_oracle_notices_a_false_situation(lie, monkeypatch):
    monkeypatch.setattr(
        LockHolders, "tell_situation", lambda self: lie if self.scene.nodes["c1"].state["holding"] else ""
    )
    with closing(Lab(**scenes.holder())) as lab:
        assert next(judge("zookeeper/scene", lab, lab._tree[lab.branch]))[0] == "false claim"
