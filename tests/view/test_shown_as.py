"""Sentences and pictures follow what a class declares, never the names of its attributes."""

import importlib
import json
import pickle
import runpy
import sys
from pathlib import Path
from xml.etree import ElementTree

import pytest

from dslab import Node, System, Trace, explore, show_counterexample, simulate
from dslab.grading.student_process.session import Session
from dslab.live import start
from dslab.protocols import bully, paxos, raft
from dslab.sim import Client, NodeError
from dslab.sim.shown_as import attributes_of
from dslab.view import narrate, pack, read, storyboard, survey

OWN = runpy.run_path(str(Path(__file__).with_name("undeclared.py")))
Worker = OWN["Worker"]


def run(kind, spell=str):
    return read(simulate(OWN["system"](kind, spell), seed=1, schedule=OWN["FAULTS"], until=150))


def said(system, until=100):
    return list(narrate(read(simulate(system, seed=1, until=until))).values())


def texts(reading):
    return ["".join(one.itertext()) for one in ElementTree.fromstring(storyboard(reading).svg).findall(".//{*}text")]


def test_a_list_called_log_is_just_a_list():
    told = said(System(Worker, 3))
    assert ("n1's load timer expires", "Now `ready` is `True` and `log` is `[loaded]`.") in told
    assert ("n1 receives `Go` from n2", "Now `log` includes `go from n2`.") in told
    drawn = texts(read(simulate(System(Worker, 3), seed=1, until=100)))
    assert {"ready: False", "ready: True", "log: []", "log: [loaded]"} <= set(drawn)


@pytest.mark.slow
@pytest.mark.parametrize("kind", OWN["KINDS"])
def test_other_names_change_nothing_but_the_names(kind):
    """The oracle is the same class in capitals, which no view knows."""
    one, other = run(kind), run(kind, str.upper)
    assert pack(one, narrate(one)).lower() == pack(other, narrate(other)).lower()
    assert storyboard(one).svg.lower() == storyboard(other).svg.lower()
    assert survey(one) == survey(other)


@pytest.mark.slow
@pytest.mark.parametrize("word", OWN["WORDS"])
def test_a_declared_attribute_of_another_type_does_not_stop_the_story(word):
    system = OWN["system"]("Everything")
    system.classes["n1"].shown_as = (word,)
    crash = "n1, the leader, crashes" if "role" in attributes_of((word,)) else "n1 crashes"
    assert crash in storyboard(read(simulate(system, seed=1, schedule=OWN["FAULTS"], until=150))).text


def test_a_refusal_is_not_put_down_to_a_missing_leader():
    told = str(narrate(run("Diary")))
    assert "c1 receives `ClientReply` from n1" in told and "lead" not in told


def test_a_clients_own_timer_is_no_retry():
    class Napper(Client):
        def on_start(self):
            super().on_start()
            self.set_timer("nap", after=5)

        def on_nap_timeout(self):
            pass

    assert [headline for headline, _ in said(System(Worker, 1, clients=1, client=Napper), 10)] == ["One server starts"]


def test_text_stays_text_and_long_values_are_cut():
    assert {"line: <b>'x'</b>", "line: " + "W" * 10 + "…", "a_very_long_n…: 7"} <= set(texts(run("Poet")))
    assert "{term:4}" not in str(narrate(run("Poet")))


def test_a_subclass_inherits_the_words_and_its_own_attributes_mean_nothing():
    class Mine(bully.Server):
        shows = (*bully.Server.shows, "log")

        @property
        def log(self):
            return [self.role]

    told = said(bully.cluster(3, server=Mine), 500)
    assert told == said(bully.cluster(3), 500) and "n3 is leader" in str(told)


def test_a_subclass_may_take_the_words_back():
    class Mine(raft.Server):
        shown_as = ()

    trace = simulate(raft.cluster(3, server=Mine), seed=1, until=400)
    assert survey(read(Trace.from_json(trace.to_json())))["leaders"] == []
    assert list(trace.events) == list(simulate(raft.cluster(3), seed=1, until=400).events)


@pytest.mark.parametrize(("words", "sentence"), [
    (("logs",), "contains the unknown word 'logs'; remove it or choose from election, log, "),
    ((["log"],), "contains the unknown word ['log']"),
    ("log", "must be a tuple of words, such as ('log',), not 'log'"),
    (None, "must be a tuple of words"),
])
def test_a_wrong_declaration_is_refused(words, sentence):
    with pytest.raises(NodeError) as error:
        System(type("Mine", (Node,), {"shown_as": words}))
    assert str(error.value).startswith(f"Mine.shown_as {sentence}")


def test_the_words_are_stored_with_a_trace_but_are_no_part_of_its_digest():
    trace = simulate(System(type("Worker", (Worker,), {"shown_as": ("log",)}), 2), seed=1, until=10)
    for back in (Trace.from_json(trace.to_json()), pickle.loads(pickle.dumps(trace))):
        assert back.shown_as == {"n1": ("log",), "n2": ("log",)}
        assert back.digest() == simulate(System(Worker, 2), seed=1, until=10).digest()


@pytest.mark.skipif(sys.platform == "win32", reason="the grader's processes need fork")
def test_the_graders_proxy_keeps_the_words():
    session = Session()
    try:
        session.open(imports=["import dslab.sim"], seconds=60)
        session.answer("cell", "from dslab.protocols import bully\nclass Mine(bully.Server): pass", names=("Mine",))
        session.check("check")
        assert simulate(System(session.names["Mine"], 1), seed=1, until=1).shown_as == {"n1": ("election",)}
    finally:
        session.end()


@pytest.mark.skipif(sys.platform == "win32", reason="real processes need Linux, macOS or WSL")
def test_real_processes_keep_the_words():
    class Mine(Node):
        shown_as = ("election",)

        def on_start(self):
            self.role = "leader"

    with start(System(Mine, 1), seed=1) as running:
        running.wait(lambda states: hasattr(states["n1"], "role"), 60)
    assert "One server starts with n1 as leader" in str(narrate(read(running.trace())))


def test_a_counterexample_keeps_the_words():
    def no_promise(world):
        return "promised" if any(getattr(node, "promised", None) for node in world.nodes.values()) else None

    lab = show_counterexample(explore(paxos.cluster(proposers=1, acceptors=2).expecting(no_promise), timeouts=1))
    assert "promises ballot" in str(narrate(read(lab.trace())))


STORED = ("anti_entropy ben_or bully bully.epochs chain chord consistent_hashing crdt dynamo echo generals hash_table "
          "highest_id kademlia local_reads multi_paxos paxos pbft primary_backup quorum raft raft.membership ring "
          "two_phase_commit")


@pytest.mark.parametrize("name", STORED.split())
def test_a_file_that_names_no_words_is_recognised(name):
    trace = simulate(importlib.import_module(f"dslab.protocols.{name}").cluster(), seed=1, until=1)
    assert "shown_as" not in json.loads(trace.to_json())
    back = Trace.from_json(trace.to_json())
    assert all(back.shown_as[e.node] == trace.shown_as[e.node] != () for e in trace.events if e.kind == "start")
