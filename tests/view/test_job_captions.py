"""A MapReduce job is drawn and told in the lesson's words, whoever wrote its coordinator."""

from dslab import Lab, Node, at
from dslab.protocols import mapreduce
from dslab.view.captions import node_wording

PAUSE = [at(1_400, "pause", node="w3"), at(7_000, "resume", node="w3")]


def captions(system, ms):
    lab = Lab(system, until=ms, start=ms)
    wording = node_wording(system)
    return {node: ", ".join(wording.parts(node, lab.state()[node])) for node in ("coordinator", "store", "w3")}


def story(schedule):
    lab = Lab(mapreduce.word_count(), schedule=schedule, until=9_000)
    description, _ = lab._runs.describe(lab._tree[lab.branch], {})
    return str(description["story"]["turns"])


def test_captions_follow_the_job():
    assert captions(mapreduce.word_count(), 1_400) == {
        "coordinator": "running: r1; waiting: r2",
        "store": "no files yet",
        "w3": "runs r1, holds m3",
    }
    assert captions(mapreduce.word_count(), 4_000) == {
        "coordinator": "all tasks complete",
        "store": "r1: bee 2, dog 3; r2: ant 1, cat 3",
        "w3": "holds m3",
    }


def test_a_students_coordinator_gets_a_caption_unless_it_has_its_own():
    class Plain(Node):
        pass

    class Captioned(Node):
        caption = "mine"

    assert node_wording(mapreduce.word_count(Plain)).parts("coordinator", {}) == ["assigns tasks"]
    assert node_wording(mapreduce.word_count(Captioned)).parts("coordinator", {}) == ["mine"]


def test_the_story_names_an_outage_only_if_there_was_one():
    assert "were reassigned while w3 was paused" in story(PAUSE)
    assert "both executions produced the same lines" in story(PAUSE)
    lost_task = story([at(0, "drop_next", source="coordinator", target="w1")])
    assert "m1 is reassigned" in lost_task and "reassigned while" not in lost_task


def test_the_counts_are_called_correct_only_if_they_are():
    right = Lab(mapreduce.word_count(lines=["one two two"]), until=4_000)
    assert "The counts are correct: `one 1, two 2`" in str(right.branches[0]["story"]["turns"])

    class Miscounting(mapreduce.Store):
        def on_write(self, sender, m):
            super().on_write(sender, m)
            self.files[m.file][-1] += "0"

    wrong = Lab(mapreduce.word_count(store=Miscounting), until=4_000, hide_properties=True)
    turns = str(wrong.branches[0]["story"]["turns"])
    assert "the job is finished" in turns and "correct" not in turns
