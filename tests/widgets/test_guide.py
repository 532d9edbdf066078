"""A guide is checked when its lab is made, and the lab opens where the first step is true."""

import json
import re

import pytest

from dslab import Lab, Prediction
from dslab.protocols import raft
from dslab.widgets.guide import GuideError

END = {"says": "That is all.", "task": "Go on."}
STEP = {"says": "Here are {servers} servers.", "task": "Click n2.", "until": "chosen is n2"}


def guided(guide=raft.guides.FIRST_MINUTE, **more):
    return Lab(raft.cluster(3), **{"until": 1500, "guide": guide, **more})


@pytest.mark.parametrize("seed", range(12))
def test_it_opens_with_a_leader_that_has_led_long_enough_to_go_back(seed):
    lab = guided(seed=seed)
    roles = [lab.state()[server]["role"] for server in lab.spec["servers"]]
    assert sorted(roles) == ["follower", "follower", "leader"]
    lab.seek(lab.cursor["time_us"] // 2000)
    assert lab.state()[f"n{roles.index('leader') + 1}"]["role"] == "leader"


def test_the_saved_picture_is_the_first_step_whatever_follows():
    lab = guided(json.loads(json.dumps(raft.guides.FIRST_MINUTE)))
    lab.crash("n1", at=900)
    data, _ = lab._repr_mimebundle_()
    says, _, rest = "|".join(re.findall(r">([^<]+)</text>", data["image/svg+xml"])).partition("|Step 1 of ")
    words = "Three servers store the same data. One is leader. Click the leader."
    assert data["text/plain"] == says.replace("|", " ") == words
    assert set(rest.split("|")[1:]) == {"n1", "n2", "n3", "leader, term 1", "follower, term 1"}


def test_only_a_guided_lab_carries_the_program_of_guides():
    assert "guide" in guided()._parts and "guide" not in guided(None)._parts


@pytest.mark.parametrize(("guide", "words"), [
    (raft.guides, "a list of two or more steps"),
    (["Click.", END], "step 1 of the guide must be a dict"),
    ([END, END], "step 1 of the guide has no 'until'"),
    ([STEP, STEP], "step 2 of the guide is the last one"),
    ([STEP | {"say": ""}, END], "unknown key 'say'; choose from says"),
    ([STEP | {"shows": "play"}, END], "'shows' in step 1 of the guide must be a list"),
    ([STEP | {"shows": ["clock"]}, END], "cannot show 'clock'; choose from play"),
    ([STEP | {"loop": "75"}, END], "'loop' in step 1 of the guide must be a number"),
    ([STEP | {"verb": "kill"}, END], "the verb 'kill'; choose from crash"),
    ([STEP | {"hint": "boss"}, END], "the word 'boss'; choose from leader"),
    ([STEP | {"until": "chosen == n2"}, END], "write 'A', 'no A'"),
    ([STEP | {"until": "chosen is n4"}, END], "the name 'n4'; choose from leader"),
    ([STEP | {"says": "{boss} leads."}, END], "'says' in step 1 of the guide cannot use the name 'boss'"),
    ([STEP | {"otherwise": [END]}, END], "item 1 of 'otherwise' in step 1 of the guide has no 'when'"),
    ([STEP | {"when": "down"}, END], "never applies in this run"),
])
def test_a_mistake_names_its_step_and_what_to_write(guide, words):
    with pytest.raises(GuideError, match=words):
        guided(guide, until=10)


def test_a_guide_must_fit_the_other_arguments():
    assert guided(start=700).cursor["time_us"] == 700_000
    question = Prediction("Who?", [("a", "n1", ""), ("b", "n2", "")], "a", 100)
    cases = {"not apply at 5 ms": {"start": 5}, "has none": {"verbs": []}, "create two labs": {"predict": question}}
    for words, more in cases.items():
        with pytest.raises(GuideError, match=words):
            guided(**more)
