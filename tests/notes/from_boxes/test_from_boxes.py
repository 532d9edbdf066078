"""The boxes of Paxos, Raft and PBFT say enough: nodes that were written from them alone are safe and make progress."""

import hashlib
import inspect
import re
from types import SimpleNamespace

import pytest

import dslab
from tests.fixtures import paxos_cases, pbft_cases, raft_cases
from tests.notes.from_boxes.runs import NODES, broken, random_case
from tests.notes.test_notes import PARTS

pytestmark = pytest.mark.slow

FIXTURES = {"paxos": paxos_cases, "pbft": pbft_cases, "raft": raft_cases}
CASES = {(name, case.name): case for name in NODES for module in (getattr(dslab, name).cases, FIXTURES[name])
         for case in vars(module).values() if isinstance(case, dslab.Case)}
CASES |= {(name, f"without {label}"): run.case for name in NODES
          for label, run in getattr(dslab, name).theory.PROOF.without.items()}
CASES["paxos", "two-halves"] = CASES["paxos", "two-halves"]._replace(progress=False)    # nobody reaches a majority
CASES["raft", "prefixes"] = CASES["raft", "without R14"]._replace(seed=4)     # with an even seed, R8 sends prefixes
del CASES["paxos", "two-at-once"]       # has clients, and the box has none
del CASES["pbft", "without M1"]         # the same as the next
TWO_LIARS = CASES.pop(("pbft", "two-liars"))

# protocol, rule: the case or random seed that catches it, the node's text, and what replaces that
WEAKENED = {
    ("paxos", "R2"): (27, "self.promised = m.ballot", "pass"),
    ("paxos", "R3"): ("own-mind", "self.accepted_ballot, self.accepted_value", "None, None"),
    ("paxos", "R4"): ("without R4", "self.is_majority(self.promises)", "True"),
    ("paxos", "R5"): ("commonest", "max(reported)", "min(reported)"),
    ("paxos", "R7"): ("late-accept", "m.ballot < self.promised", "False"),
    ("paxos", "R8"): ("commonest", "self.is_majority(self.accepts)", "True"),
    ("raft", "R2"): ("late-leader", "m.term < self.term", "False"),
    ("raft", "R4"): ("two-candidates", "self.voted_for not in (None, sender)", "False"),
    ("raft", "R5"): ("long-log", "(m.last_term, m.last_index)", "(self.term_at(len(self.log)), m.last_index)"),
    ("raft", "R7"): ("half", "2 * count >", "2 * count >="),
    ("raft", "R11"): ("long-log", "self.term_at(p) != m.prev_term", "p > len(self.log)"),
    ("raft", "R12"): ("without R12", "del self.log[index - 1:]", "self.log[index - 1] = entry"),
    ("raft", "R13"): ("older-append", "self.log.extend(m.entries[len(self.log) - p:])", "self.log[p:] = m.entries"),
    ("raft", "R14"): ("prefixes", "min(m.commit_index, k)", "min(m.commit_index, len(self.log))"),
    ("raft", "R17"): ("figure-8", "self.term_at(index) == self.term", "True"),
    ("raft", "R21"): (18, "entry.number > self.sessions.get(entry.client, (0, None))[0]", "True"),
    ("pbft", "M2"): ("one-more-node", "(len(self.servers) + self.f) // 2", "len(self.servers) // 2"),
    ("pbft", "R2"): ("false-answer", ">= f + 1", ">= 1"),
    ("pbft", "R7"): ("stolen-numbers", "sender == self.primary and", ""),
    ("pbft", "R9"): ("two-stories", '[*slot["Prepare"].values()].count(slot["digest"])', 'len(slot["Prepare"])'),
    ("pbft", "R10"): ("hasty", ">= self.q:  # R10", ">= 1:"),
    ("pbft", "R13"): ("without R13", "list(self.prepared.values())", "[]"),
    ("pbft", "R17"): ("without R17", "list(m.proposals) == self.proposals(m.proofs)", "True"),
}


def weakened(name, old, new):
    source, names = inspect.getsource(NODES[name]), {"__name__": __name__}
    assert source.count(old) == 1
    exec(source.replace(old, new), names)
    return SimpleNamespace(**names)


def digest(text):
    return hashlib.sha256(" ".join(text.split()).encode()).hexdigest()[:12]


@pytest.mark.parametrize("name", NODES)
def test_the_node_was_compared_with_this_wording(name):
    boxes = {cell.name: cell.text for cells in PARTS.values() for cell in cells if cell.name in NODES[name].DIGESTS}
    now = {box: digest(text) for box, text in boxes.items()}
    assert now == NODES[name].DIGESTS, f"make from_boxes/{name}.py do what the box says now, then set DIGESTS = {now}"
    marked = re.findall(r"# (R\d+)$", inspect.getsource(NODES[name]), re.MULTILINE)
    assert set(marked) == set(re.findall(r"\*\*(R\d+)\.\*\*", "".join(boxes.values())))


@pytest.mark.parametrize(("name", "case"), CASES)
def test_the_cases_of_the_course(name, case):
    assert not broken(name, CASES[name, case])


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("name", NODES)
def test_random_faults(name, seed):
    assert not broken(name, random_case(name, seed))


def test_two_liars_of_four_are_too_many():
    assert "One request per number" in broken("pbft", TWO_LIARS)


@pytest.mark.parametrize(("name", "rule"), WEAKENED)
def test_a_weakened_rule_breaks_safety(name, rule):
    run, old, new = WEAKENED[name, rule]
    case = random_case(name, run) if isinstance(run, int) else CASES[name, run]
    assert not broken(name, case)
    assert set(broken(name, case, weakened(name, old, new))) - {"Progress"}
