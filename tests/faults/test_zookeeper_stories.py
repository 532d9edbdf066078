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
    scenes.crashed_holder: [
        "c1 crashes",
        "c1 is down, but still holds the lock",
        "ends c1's session",
        "c2 acquires the lock",
    ],
    scenes.herd: [
        "Four clients were woken",
        "Three clients were woken",
        "Two clients were woken",
        "One client was woken",
        "The lock is free",
    ],
    scenes.cut_off_follower: ["ends c1's session", "c1 does not know", "c2 acquires the lock", "c1 is SUSPENDED"],
    scenes.cut_off_leader: [
        "c1 is SUSPENDED",
        "z2 becomes leader in epoch 2",
        "ends c1's session",
        "c2 acquires the lock",
    ],
}


@pytest.mark.parametrize("scene", STORIES)
def test_a_scene_tells_its_story_and_stays_true(scene):
    with closing(Lab(**scene())) as lab:
        assert re.search(".*".join(STORIES[scene]), " ".join(story_lines(lab, lab._tree[lab.branch])))
        for seed in range(2):
            assert not list(judge("zookeeper/scene", lab, with_gestures(lab, Random(seed))[0]))


@pytest.mark.parametrize("lie", ["c2 holds the lock.", "c1 does not know that its session has ended."])
def test_the_oracle_notices_a_false_situation(lie, monkeypatch):
    monkeypatch.setattr(
        LockHolders, "tell_situation", lambda self: lie if self.scene.nodes["c1"].state["holding"] else ""
    )
    with closing(Lab(**scenes.holder())) as lab:
        assert next(judge("zookeeper/scene", lab, lab._tree[lab.branch]))[0] == "false claim"


@pytest.mark.parametrize(
    ("scene", "told"),
    [
        (scenes.cut_off_follower(), "It cannot know that c1's session has expired."),
        (scenes.cut_off_follower(fencing=True), "The file rejected its token 0, having already seen token 1."),
    ],
)
def test_a_late_write_is_told_with_its_cause(scene, told):
    with closing(Lab(**scene)) as lab:
        assert told in [reason for _, reason in lab._run(None).says.values()]
        assert not list(judge("zookeeper/scene", lab, lab._tree[lab.branch]))
