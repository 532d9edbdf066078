"""Sentences and classes of messages in the course's labs, after faults that no lesson asks for."""

import pytest

from dslab import Lab, at
from dslab.sim.schedule import Action
from dslab.view import narrate, read
from dslab.view.gloss import reply_types
from dslab.view.scene import Reading

from .labs import cells, open_labs

pytestmark = pytest.mark.slow


def read_after(name: str, *faults: Action) -> Reading:
    lab, options = open_labs(next(cell for cell in cells() if cell.name == name))[0]
    schedule = sorted([*lab.schedule(), *faults], key=lambda action: action["at"])
    return read(Lab(lab._runs.system, **options | {"schedule": schedule, "until": 2_000}).trace())


def test_an_answer_after_a_wait_is_a_reply() -> None:
    replies = reply_types(read_after("03_storage/spanner-break"))
    assert "Committed" in replies and "Write" not in replies


@pytest.mark.parametrize(("name", "faults", "words"), [
    ("detectors/swim-break", [at(401, "crash", node="n1")], "n1 has since crashed"),
    ("detectors/swim-break", [at(5, "link", source="n2", target="n1", loss=0.5, latency=7)], "takes 7 ms. For now, n2"),
    ("04_fault_tolerance/job-own", [at(1, "request", command="x=1", to="w2")], "c1 does not send a request"),
    ("03_storage/siblings-own", [at(1, "cut", source="n1", target="n2")], "that may lack that version"),
    ("03_storage/sessions-play", [at(220, "pause", node="n1")], "The message was sent before n1 paused"),
    ("03_storage/chord-dht", [at(100, "pause", node="n7")], "There is also a replica on n7 (paused)"),
    ("01_introduction/rpc-without", [at(1, "leave", node="printer")], "will try to print"),
    ("chain/primary-play", [], "once the primary has confirmed this view"),
    ("chord_and_kademlia/chord-never-mends-play", [], "n1 drops 5 fingers"),
    ("chord_and_kademlia/chord-churn-play", [at(962, "crash", node="n5"), at(992, "partition", groups=[["n6"]])],
     "n6 sets finger 5 to itself"),
    ("your_own_protocol/cache-search", [at(1, "cut", source="store", target="cache")], "due to be dropped"),
])
def test_a_sentence_keeps_its_condition(name: str, faults: list[Action], words: str) -> None:
    assert any(words in " / ".join(said) for said in narrate(read_after(name, *faults)).values())
