"""Labs tell what a broken node did, and not what a correct one would have done."""

import pytest

from dslab import Lab, at, raft
from dslab.protocols import paxos, pbft

from .broken import broken_cells, false_sentences, runs_of, sentences
from .sweep import judge


@pytest.mark.slow
@pytest.mark.timeout(900)  # on a shared core, it can exceed the default limit
def test_every_variant_and_mutant_is_told_truly():
    found = [(cell.name, false_sentences(cell, *run)) for cell in broken_cells() for run in runs_of(cell, rounds=1)]
    assert len(found) > 1_000
    assert [(name, texts[0]) for name, texts in found if texts] == []


def whole_report(promises, wish):
    return max((promise for promise in promises if promise[0] is not None), default=wish)


def without(proof, label):
    case, change = proof.without[label][:2]
    return Lab(proof.watched(case, **change), seed=case.seed, schedule=case.schedule, until=case.until)


def answered_by(answer):
    schedule = [at(10, "request", command="v", to="p1"), at(200, "request", command="w", to="p2", client="c2")]
    cuts = [at(0, "cut", source="p1", target="p2")]
    return Lab(paxos.steps.proposing(answer, clients=2), schedule=[*cuts, *schedule], until=400)


def retried_elsewhere():
    schedule = [at(400, "partition", groups=[["n1"]]), at(410, "request", command="z=3", to="n1"), at(2_500, "heal")]
    return Lab(raft.cluster(5), seed=7, schedule=schedule, until=3_000)


def one_liar():
    return Lab(pbft.cases.four_servers(), schedule=pbft.cases.lies_of(["n1"]), until=400)


@pytest.mark.parametrize(
    ("open_lab", "words"),
    [
        (lambda: without(paxos.theory.PROOF, "R5"), "a2 reported v with the highest ballot"),
        (lambda: without(paxos.theory.PROOF, "R3"), "but its promise reports no value"),
        (lambda: answered_by(whole_report), "reported v with the highest ballot"),
        (lambda: without(pbft.theory.PROOF, "R13"), "was prepared for x=1, but did not report it"),
        (lambda: without(pbft.theory.PROOF, "R17"), "although that leaves out the reported x=1"),
        (lambda: without(pbft.theory.PROOF, "R9"), "Prepare, although that is for"),
        (retried_elsewhere, "n1 discards its z=3 from term 1"),
        (one_liar, "n4 is stuck at sequence number 1"),
    ],
)
def test_a_departure_is_told_and_nothing_false_is(open_lab, words):
    lab = open_lab()
    branch = lab._tree[lab.branch]
    assert [text for kind, text in judge("test/broken", lab, branch, weak=True) if kind == "false claim"] == []
    assert any(words in text for text in sentences(lab, branch))
