"""Only a class's declaration chooses its captions: no title, and no node's name."""

import json
import zipfile
from pathlib import Path

import pytest

from dslab import Lab, Node, System, Trace, at, message, simulate
from dslab.protocols import gfs, leases, mapreduce, ntp, rpc, transfer
from dslab.sim.shown_as import WORDS, topic_words
from dslab.sim.stored_words import IMPLIED_TOPICS
from dslab.view import narrate, read
from dslab.view.narrate import Narrator
from dslab.view.sentences.topics import TOPICS
from tests.places import INPUTS


@message
class Vote:
    commit: bool


class Voter(Node):
    shows: tuple[str, ...] = ("state",)

    def on_start(self):
        for name in self.shows:
            setattr(self, name, "working")
        self.broadcast(Vote(commit=True))

    def on_vote(self, sender, m):
        for name in self.shows:
            setattr(self, name, "committed")


def captions(trace):
    return narrate(read(trace))


def lookalike_run(title, classes, words=()):
    """Runs a user's own servers, two for each of these lists of attributes."""
    servers = {}
    for number, attributes in enumerate(classes * 2):
        servers[f"n{number}"] = type("Mine", (Voter,), {"shows": tuple(attributes.split()), "shown_as": words})
    return simulate(System(servers, name=title), seed=1, until=100)


@pytest.mark.parametrize("title", IMPLIED_TOPICS)
def test_a_word_chooses_captions_and_a_title_does_not(title):
    word, classes = IMPLIED_TOPICS[title]
    plain = captions(lookalike_run("mine", classes))
    titled, declared = lookalike_run(title, classes), lookalike_run("mine", classes, (word,))
    assert captions(titled) == plain != captions(declared)
    for trace in (titled, declared):
        assert Trace.from_json(trace.to_json()).shown_as == trace.shown_as


@pytest.mark.parametrize("title", IMPLIED_TOPICS)
def test_a_title_alone_gives_an_earlier_file_no_word(title):
    stored = json.loads(lookalike_run(title, ["state"]).to_json())
    assert "topics" not in stored
    assert not any(Trace.from_json(json.dumps(stored)).shown_as.values())


def test_an_earlier_file_of_a_subclass_that_shows_more_is_recognised():
    text = lookalike_run("fast reads", ["logged applied values log"], ("local_reads",)).to_json()
    assert "topics" not in json.loads(text)
    assert set(Trace.from_json(text).shown_as.values()) == {("local_reads",)}


@pytest.mark.parametrize("release", ["d183a06", "d2fec56", "38b0abc", "d98dc54"])
def test_a_released_trace_keeps_its_captions_and_digest(release):
    """Each release wrote its archive's traces. After rewording a sentence, correct released_captions.json."""
    expected = json.loads(Path(__file__).with_name("released_captions.json").read_text("utf-8"))
    with zipfile.ZipFile(INPUTS / "released" / release / "traces.zip") as archive:
        for name in archive.namelist():
            trace = Trace.from_json(archive.read(name).decode())
            assert json.loads(json.dumps(captions(trace))) == expected[f"{name} {trace.digest()}"], name


@pytest.mark.parametrize(
    ("build", "victim"),
    [
        (leases.cluster, "store"),
        (leases.cluster, "lock"),
        (rpc.cluster, "stub"),
        (mapreduce.word_count, "coordinator"),
        (gfs.one_chunk, "c1"),
        (ntp.estimating, "server"),
    ],
)
@pytest.mark.parametrize("crash_at", [1, 2_500])
def test_other_names_of_nodes_change_nothing_but_the_names(build, victim, crash_at):
    """The oracle is the same run with its nodes' names in capitals."""
    system, schedule = build(), [at(crash_at, "crash", node=victim)]
    if system.clients:
        schedule.append(at(10, "request", command="print a"))
    trace = simulate(system, seed=1, schedule=schedule, until=3_000)
    text = trace.to_json()
    for node in system.nodes:
        text = text.replace(f'"{node}"', f'"{node.upper()}"')
    original, renamed = Trace.from_json(trace.to_json()), Trace.from_json(text)
    assert str(captions(renamed)).lower() == str(captions(original)).lower()


def test_a_word_without_attributes_leaves_the_drawing_alone():
    declared = type("Voter", (Voter,), {"shown_as": topic_words(tuple(WORDS)), "quorum": 2})
    plain_spec, declared_spec = Lab(System(Voter, 2)).spec, Lab(System(declared, 2)).spec
    for key in ("shown_as", "words", "fields", "quorums"):
        assert declared_spec[key] == plain_spec[key]


def test_a_students_subclass_inherits_the_captions():
    class Account(transfer.Patient):
        pass

    assert "n2 votes yes" in str(captions(simulate(transfer.bank(Account), seed=1, until=500)))


def test_topics_are_independent_and_have_known_words():
    assert Narrator.__bases__ == (object,)
    for topic, words in TOPICS.items():
        assert TOPICS.keys().isdisjoint(topic.__mro__[1:])
        assert words <= WORDS.keys()
