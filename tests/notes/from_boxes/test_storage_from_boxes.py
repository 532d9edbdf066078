"""The boxes of ABD and two-phase commit say enough: nodes written from them alone are safe and make progress."""

import hashlib
import inspect
import re
from types import SimpleNamespace

import pytest

from dslab.protocols import quorum, transfer
from tests.fixtures import quorum_cases
from tests.notes.from_boxes.storage_runs import NODES, broken, random_case
from tests.notes.test_notes import PARTS
from tests.notes.test_quorum_overlap import repeated_read

pytestmark = pytest.mark.slow

STEPS = quorum.steps_cases
CASES = {("abd", case.name): case for case in [*quorum_cases.REGISTER, *STEPS.WRITE, *STEPS.READ, *STEPS.REPAIR,
                                               *STEPS.RESTART, repeated_read()]}
CASES |= {("two_phase_commit", case.name): case for case in transfer.steps.CASES}
CASES |= {(name, f"without-{label}"): run.kept or run.case
          for name, protocol in [("abd", quorum), ("two_phase_commit", transfer)]
          for label, run in protocol.theory.PROOF.without.items()}

# protocol, rule: the case or random seed that catches it, the node's text, and what replaces that
WEAKENED = {
    ("abd", "M1"): ("behind", "// 2 + 1", "// 2"),
    ("abd", "M2"): ("all-restart", "self.latest, self.records =", "self.versions, self.latest, self.records = {},"),
    ("abd", "R2"): ("asked-again", "sender in self.requests", "False"),
    ("abd", "R5"): (35, "max(self.counter, *", "max(0, *"),
    ("abd", "R6"): ("late-replica", "max(answers.values()", "min(answers.values()"),
    ("abd", "R8"): ("asked-again", "m.version > self", "m.version != self"),
    ("abd", "R9"): ("repeated-read", 'record["version"] == m.version', 'record["version"]'),
    ("abd", "R11"): ("stuck", 'not record["done"]', "False"),
    ("abd", "R12"): ("half-written", 'answers[replica][0] == record', 'answers[replica][0] <= record'),
    ("abd", "R13"): ("half-written", "self.store(record)  # R13", "self.reply(record)"),
    ("two_phase_commit", "R2"): ("prepare-late", "self.agreed == set(self.changes)", "True"),
    ("two_phase_commit", "R3"): ("prepare-late", "self.decide(False)  # R3", "self.decide(True)"),
    ("two_phase_commit", "R5"): ("prepare-late", 'self.state in ("committed", "aborted")', "True"),
    ("two_phase_commit", "R6"): ("seed-8", 'elif self.state == "asking"', "else"),
    ("two_phase_commit", "R7"): ("prepare-late", 'self.state == "new":  # R7', "True:"),
    ("two_phase_commit", "R8"): ("too-much", 'Vote(self.state != "aborted")', "Vote(True)"),
    ("two_phase_commit", "R9"): ("twice", 'self.state in ("new", "prepared")', "True"),
    ("two_phase_commit", "R10"): ("decision-lost", 'self.send("n1", Ask())', 'self.state = "aborted"'),
}


def weakened(name, old, new):
    source, names = inspect.getsource(NODES[name]), {"__name__": __name__}
    assert source.count(old) == 1
    exec(source.replace(old, new), names)
    return SimpleNamespace(**names)


@pytest.mark.parametrize("name", NODES)
def test_the_node_was_compared_with_this_wording(name):
    boxes = {cell.name: cell.text for cells in PARTS.values() for cell in cells if cell.name in NODES[name].DIGESTS}
    now = {box: hashlib.sha256(" ".join(text.split()).encode()).hexdigest()[:12] for box, text in boxes.items()}
    assert now == NODES[name].DIGESTS, f"make from_boxes/{name}.py do what the box says now, then set DIGESTS = {now}"
    marked = re.findall(r"# (R\d+)$", inspect.getsource(NODES[name]), re.MULTILINE)
    replaced = {"R10"} if name == "abd" else set()
    assert set(marked) == set(re.findall(r"\*\*(R\d+)\.\*\*", " ".join(boxes.values()))) - replaced


@pytest.mark.parametrize(("name", "case"), CASES)
def test_the_cases_of_the_course(name, case):
    assert not broken(name, CASES[name, case])


@pytest.mark.parametrize("seed", range(12, 15))
@pytest.mark.parametrize("name", NODES)
def test_random_faults(name, seed):
    assert not broken(name, random_case(name, seed))


@pytest.mark.parametrize(("name", "rule"), WEAKENED)
def test_a_weakened_rule_is_caught(name, rule):
    run, old, new = WEAKENED[name, rule]
    case = random_case(name, run) if isinstance(run, int) else CASES[name, run]
    assert not broken(name, case)
    found = broken(name, case, weakened(name, old, new))
    assert found and (found == ["Progress"]) == ((name, rule) == ("abd", "R11"))
