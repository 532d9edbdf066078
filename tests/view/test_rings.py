"""The words and the picture for rings of keys, on runs of Chord and on fields that are not what they should be."""

import re

import pytest

from dslab import Node, System, at
from dslab.protocols import chord
from dslab.sim import simulate
from dslab.view import narrate, read, storyboard
from dslab.view.scene import scene_at
from dslab.view.sentences.rings import bits_of, distance, key_text, lookups_of, positions_of
from dslab.view.still.ringpicture import ring
from dslab.view.words import Kind, plain_text, say

SCHEDULE = [
    *({"at": 100 + 30 * i, "do": "request", "command": f"k{i}={i}"} for i in range(8)),
    {"at": 700, "do": "request", "command": "#300"},
    {"at": 900, "do": "join", "node": "n12"},
    {"at": 2000, "do": "crash", "node": "n3"},
    {"at": 4000, "do": "leave", "node": "n5"},
]


@pytest.fixture(scope="module")
def reading():
    system = chord.cluster(12, bits=10, absent=("n12",))
    return read(simulate(system, seed=1, schedule=SCHEDULE, until=6000))


@pytest.fixture(scope="module")
def says(reading):
    return {event: say(*map(plain_text, said), said.kind) for event, said in narrate(reading).items()}


def test_each_hop_is_told_with_what_is_left(reading, says):
    """The numbers are counted once more from the places of the nodes."""
    told = 0
    for event, (headline, reason) in says.items():
        asks = re.fullmatch(r"(n\d+) asks (n\d+) for key (\d+)", headline)
        left = re.search(r"(?:(n\d+) suggested it|own table|hashes to \d+)\. "
                         r"The distance to the key falls from (\d+) to (\d+)\.", reason)
        if not asks or not left:
            continue
        nodes = scene_at(reading, event).nodes
        for name, number in ((asks[2], left[3]), (left[1] or asks[1], left[2])):
            assert (int(asks[3]) - nodes[name].fields["position"]) % 1024 == int(number)
        assert int(left[3]) < int(left[2])
        told += 1
    assert told >= 3


def test_a_hop_is_told_with_its_rule():
    """Walking back from the key, the asked server is the first that the chooser knows."""
    schedule = [at(100 + key, "request", command=f"#{key}") for key in range(0, 1024, 128)]
    reading = read(simulate(chord.cluster(20, bits=10), seed=1, schedule=schedule, until=1_300))
    told = 0
    for event, (headline, reason) in narrate(reading).items():
        rule = re.fullmatch(r"Of the servers that (n\d+) knows, (n\d+) is the last before the key\.", reason)
        if not rule:
            continue
        nodes = scene_at(reading, event).nodes
        chooser = nodes[rule[1]].fields
        names = [*chooser["successors"], *(name for _, name in chooser["fingers"] if name)]
        known = {nodes[name].fields["position"]: name for name in names}
        key = int(headline.split()[-1])
        backwards = ((key - step) % 1024 for step in range(1, 1024))
        assert next(known[position] for position in backwards if position in known) == rule[2]
        told += 1
    assert told >= 3


def test_who_is_found_is_the_owner(reading, says):
    found = [(event, *re.fullmatch(r"Lookup done: (n\d+) owns key (\d+)", said[0]).groups())
             for event, said in says.items() if said.kind == Kind.LOOKUP]
    assert len(found) >= 5
    for event, owner, key in found:
        scene = scene_at(reading, event)
        up = {n: node.fields["position"] for n, node in scene.nodes.items()
              if n in scene.servers and node.status == "up" and node.fields["successors"]}
        assert min(up, key=lambda n: (up[n] - int(key)) % 1024) == owner


def test_members_come_and_go_in_words(says):
    headlines = [headline for headline, _ in says.values()]
    for words in ("n12 joins through n1", "n12 joins the ring", "n3 crashes", "n5 leaves"):
        assert any(words in headline for headline in headlines), words
    reasons = [reason for headline, reason in says.values() if "'s successor is now" in headline]
    assert any("n3 is down" in reason for reason in reasons)
    assert any("n5 has left" in reason for reason in reasons)


@pytest.mark.slow
def test_moved_keys_are_those_that_somebody_else_had(reading, says):
    moved = [(event, re.search(r"moves? from (n\d+) to (n\d+)", said[0]))
             for event, said in says.items() if said.kind == Kind.HANDOVER]
    assert moved
    for event, match in moved:
        earlier = [scene_at(reading, e).nodes[match[1]].fields.get("keys") for e in range(0, event, 7)]
        now = scene_at(reading, event).nodes[match[2]].fields["keys"]
        assert any(set(keys or []) & set(now) for keys in earlier)


def test_upkeep_that_changes_nothing_is_not_told(says):
    assert not [said for said in says.values() if said.kind == Kind.ARRIVAL]


@pytest.mark.parametrize(("fault", "sentence"), [
    (at(0, "crash", node="n7"), "n2 asks n5 for key 54 / No reply came from n7, which is down."),
    (at(0, "crash", node="n9"), "Lookup done: n10 owns key 54 / n10 is the first running server at or after the key."),
    (at(0, "crash", node="n9"), "n2 goes back to n7 / No reply came from n9, which is down. n2 asks n7 to choose"),
    (at(0, "crash", node="n9"), "n2 asks n8 for key 54 / With n9 silent, n8 is the last server before the key"),
    (at(0, "crash", node="n10"), "c1 receives the result n10 / The lookup did not detect that n10 is down"),
    (at(0, "partition", groups=[["n2"]]), "n2 believes that it owns key 54 / But position 54 belongs to n10"),
])
def test_a_lookup_under_a_fault_tells_belief_from_truth(fault, sentence):
    trace = simulate(chord.steps.routed(10), seed=1, schedule=[fault, *chord.steps.FAR.schedule], until=2_000)
    assert any(plain_text(" / ".join(said)).startswith(sentence) for said in narrate(read(trace)).values())


def test_sentences_fit(says):
    assert all(len(headline) <= 45 and len(reason) <= 75 for headline, reason in says.values())


def test_the_storyboard_draws_the_ring(reading):
    board = storyboard(reading)
    assert "key " in board.svg and " owns" in board.svg
    assert "Lookup done" in board.text
    assert storyboard(reading) == board


ODD = [None, 1, -1, "x", True, [], {}, [None], [[]], {"1": None}, {"1": {"key": "x"}},
       {"1": {"key": 3, "path": "a", "asking": [1], "owner": 4, "state": []}}, {"a": ["n1", 3]}, [[1, 2]], 2**70]


@pytest.mark.parametrize("field", ["position", "tokens", "bits", "metric", "predecessor", "successors", "fingers",
                                   "buckets", "keys", "lookups"])
def test_fields_of_another_shape_are_left_out(field):
    """Nothing throws, in words or picture; what cannot be read is not talked about."""

    class Odd(Node):
        shows = ("position", "bits", "metric", "predecessor", "successors", "fingers", "buckets", "keys", "lookups",
                 "tokens")
        shown_as = ("hash_ring",)
        field, values = "", ()

        def on_start(self):
            self.position, self.bits, self.metric, self.predecessor = 3, 5, "clockwise", None
            self.successors, self.fingers, self.buckets, self.keys = ["n2"], [[4, "n2"]], {"1": ["n2"]}, [1]
            self.lookups, self.tokens, self.at = {"1": {"key": 4, "path": ["n1"], "asking": ["n2"]}}, [], 0
            self.set_timer("next", after=5)

        def on_next_timeout(self):
            setattr(self, self.field, self.values[self.at])
            self.at += 1
            if self.at < len(self.values):
                self.set_timer("next", after=5)

    system = System(Odd, nodes=2, options={"field": field, "values": tuple(map(frozen, ODD))})
    trace = simulate(system, seed=1, until=200)
    narrate(read(trace))
    storyboard(read(trace))


def frozen(value):
    """A value that all nodes may share."""
    from dslab.sim import FrozenDict, FrozenList

    if isinstance(value, dict):
        return FrozenDict({name: frozen(item) for name, item in value.items()})
    return FrozenList([frozen(item) for item in value]) if isinstance(value, list) else value


def test_numbers_of_a_ring():
    ring = {"bits": 10, "position": 971}
    assert (bits_of(ring), positions_of(ring), distance(971, 733, ring)) == (10, [971], 786)
    assert distance(12, 10, {"bits": 4, "position": 12, "metric": "xor"}) == 6
    assert key_text(2**159, {"bits": 160, "position": 1}) == "800000…"
    for fields in ({"bits": True, "position": 1}, {"bits": 0, "position": 1}, {"bits": 4}, {}):
        assert bits_of(fields) is None
    assert lookups_of({"lookups": [1]}) == {} and lookups_of({}) == {}


def test_a_saved_lookup_shows_the_chosen_finger_and_those_that_overshoot_unless_a_prediction_is_open():
    """On the paper's ring, 42 has fingers at 48, 51, 1 and 14. The last two lie past key 54."""
    case = chord.steps.FAR
    run = read(simulate(chord.steps.routed(10, period=500), seed=case.seed, schedule=case.schedule, until=200))
    scenes = (scene_at(run, event.id) for event in run.events)
    scene = next(scene for scene in scenes
                 if any(lookup["asking"] == ["n9"] for lookup in lookups_of(scene.nodes["n2"].fields).values()))
    for asking, expected in (False, (1, 2)), (True, (0, 0)):
        picture = ring(scene, "n2", asking)
        assert (picture.count('stroke-width="3.5"'), picture.count('stroke-dasharray="2 2"')) == expected
