"""Classes declare their captions and labels. tests/js/captions.test.js fills in the same examples."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from dslab import Lab, Node, System, message, raft, simulate
from dslab.sim import Trace
from dslab.view.captions import fill_in, wording
from dslab.view.scene import read, scene_at

EXAMPLES = json.loads(Path(__file__).with_name("captions.json").read_text("utf-8"))


@pytest.mark.parametrize(("texts", "values", "filled"), EXAMPLES)
def test_the_first_text_whose_fields_have_values_is_filled_in(
    texts: list[str], values: dict[str, Any], filled: str | None
) -> None:
    assert fill_in(texts, values) == filled


@message
class Token:
    turn: int
    label = "turn {turn}"


@message
class Tag:
    label: str = "none"


class Silent(Node):
    def on_start(self) -> None:
        self.turn = int(self.id == "n1")
        if self.turn:
            self.broadcast(Token(2))
            self.broadcast(Tag("a field"))

    def on_token(self, sender: str, m: Token) -> None:
        pass

    def on_tag(self, sender: str, m: Tag) -> None:
        pass


class Holder(Silent):
    caption = ("{turn=1?}[lock] turn {turn}", "waits")


def test_a_class_of_ones_own_gets_its_words_and_the_same_trace() -> None:
    system = System(Holder, 2, name="turns")
    trace = simulate(system, seed=1, until=50)
    assert trace.to_json() == simulate(System(Silent, 2, name="turns"), seed=1, until=50).to_json()
    words, scene = wording(trace, system), scene_at(read(trace), len(trace) - 1)
    assert [words.caption(scene.nodes[node]) for node in system.servers] == [("turn 1", "lock"), ("waits", None)]
    assert [words.label(record) for record in trace.messages] == ["turn 2", "Tag"]


def test_a_field_with_the_name_of_a_declaration_declares_nothing() -> None:
    class Titled(Silent):
        shows = ("caption",)
        caption = "untitled"

    system = System(Titled, 2)
    assert wording(simulate(system, seed=1, until=50), system) == ({}, {"Token": ["turn {turn}"]})


def test_a_stored_trace_shows_types_and_roles_unless_its_system_is_known() -> None:
    system = raft.cluster(3)
    stored = Trace.from_json(simulate(system, seed=1, until=400).to_json())
    leader = scene_at(read(stored), len(stored) - 1).leaders()[0]
    assert wording(stored).caption(leader) == wording(stored, system).caption(leader) == ("leader, term 1", "crown")
    assert [wording(stored, known).label(stored.messages[0]) for known in (None, system)] == ["RequestVote", "vote?"]


def test_a_lab_knows_the_labels_of_messages_that_only_a_later_branch_sends() -> None:
    assert Lab(raft.cluster(3), until=1).spec["labels"]["RequestVote"] == ["vote?"]
