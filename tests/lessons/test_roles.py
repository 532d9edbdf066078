"""The repeat of a model is shown under the model's names, and judged by the model's properties."""

import re

import pytest

from dslab import Trace, show_recording
from dslab.lessons.clusters.roles import Roles
from dslab.lessons.kafka.recording import Recorder
from tests.lessons import replays

ROTATED = {f"{letter}{number}": f"{letter}{number % 3 + 1}" for letter in "bz" for number in (1, 2, 3)}


def words(text):
    """A sentence may list the same servers in another order."""
    return sorted(re.findall(r"\w+", text))


@pytest.mark.parametrize("name", [name for name in replays.FILES if name != "crashed_reader"])  # it has one broker
def test_a_renamed_recording_tells_the_same_story_of_the_other_names(name):
    trace, roles = replays.recording(name), Roles(ROTATED)
    assert len(set(trace.servers) & set(ROTATED)) == 3
    before, after = (replays.said(show_recording(run)) for run in (trace, roles.rename(trace)))
    expected = [re.sub(r"\b[bz][123]\b", lambda real: roles.names[real[0]], " ".join(said)) for said in before]
    assert [words(" ".join(said)) for said in after] == list(map(words, expected))


def test_an_order_that_reads_like_a_broker_stays_as_it_is():
    record = Recorder("Kafka", ["b1", "b2", "b3"])
    record.add("look", "orders 0", {"value": "b2"}, leader="b2", entries=[[0, "b2", "b2", ""]])
    event = Roles(ROTATED).rename(record.trace()).events[-1]
    assert (event.detail, event.patch) == ({"value": "b2"}, [["leader", "b1"], ["entries", [[0, "b2", "b2", ""]]]])


def test_a_swap_moves_the_later_actions_but_not_the_names():
    roles = Roles({"z1": "z3", "z2": "z2", "z3": "z1"})
    roles.swap("z3", "z1")
    assert not roles.swaps
    roles.swap("z3", "z2")
    assert (roles.real, roles.names["z2"]) == ({"z1": "z3", "z2": "z1", "z3": "z2"}, "z2")
    assert [re.findall(r"z\d", sentence) for sentence in roles.swaps] == [["z2", "z3", "z3", "z2"]]


@pytest.mark.parametrize("titles", [[], ["Jobs are not mixed"], ["Jobs are not mixed", "One holder"]])
def test_a_saved_repeat_is_judged_by_the_properties_of_its_model_only(titles):
    repeat = Roles({}).rename(replays.recording("five_clients"), judged_by=[*titles, "Total order"])
    assert [verdict.title for verdict in show_recording(Trace.from_json(repeat.to_json())).verdicts()] == titles
