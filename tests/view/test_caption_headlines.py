"""The captions of a class without a topic become the story's headlines and the words under its lane's head."""

import json

from dslab import Lab, Node, System, at, message


@message
class Token:
    pass


class Holder(Node):
    caption = ("{inside?}[lock] inside", "outside")

    def on_start(self):
        self.inside = False
        if self.id == "n1":
            self.send("n2", Token())

    def on_token(self, sender, m):
        self.inside = True
        self.set_timer("work", after=50)

    def on_work_timeout(self):
        self.inside = False
        self.send(self.peers[0], Token())


def branch_of(caption=Holder.caption, until=1000, **options):
    system = System(type("Own", (Holder,), {"caption": caption}), 2)
    return Lab(system, until=until, picture="Lanes", **options).branches[0]


def test_a_changed_caption_is_the_headline_and_is_not_repeated():
    turns = branch_of()["story"]["turns"][1:]
    assert [turn["headline"] for turn in turns] == ["n2: inside", "n2: outside", "n1: inside", "n1: outside"]
    assert turns[1]["reason"] == "n2's work timer expires. It sends `Token` to n1."


def test_an_unchanged_caption_is_no_headline():
    assert branch_of("worker")["story"] == branch_of(None)["story"]


def test_a_head_forgets_an_emptied_caption_and_a_fault_that_is_over():
    branch = branch_of("{inside?}inside", until=100, schedule=[at(30, "pause", "n2"), at(40, "resume", "n2")])
    heads = [item["lines"] for item in json.loads(branch["lanes"]["json"])["recalls"] if item["node"] == "n2"]
    assert heads == [["inside"], ["paused", "inside"], ["inside"], []]
