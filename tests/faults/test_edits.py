"""Seeded sequences of edits in every lab of the course that opens on lanes.

python -m tests.faults.test_edits 10     # so many sequences in each lab, with the counts
"""

import sys
from collections import Counter
from random import Random

import pytest

from dslab.widgets import edits
from tests.cases import landing_case

from .edits import draw_edit, send
from .labs import cells, open_labs

EDITS = 4
REFUSALS = ("cannot be moved", "is not part of this exercise")


def hits(lab):
    """The verb and the message of each action that names a message of the run."""
    messages = lab._run(None).trace.messages
    named = [action for action in lab.schedule() if action.get("message", len(messages)) < len(messages)]
    return [(action["do"], messages[action["message"]]) for action in named]


def kind_of(message):
    return message.source, message.target, message.type, message.copy_of is None


def is_same_message(new, old):
    return kind_of(new) == kind_of(old) and (new.fields == old.fields or new.sent_us == old.sent_us)


def check_edit(lab, edit):
    """Makes an edit, and checks what became of the other actions. Returns whether the run has changed."""
    before, schedule, digest = hits(lab), lab.schedule(), lab.trace().digest()
    targets = [edit.get("arrive"), edit.get("on_time"), *(args.get("message") for _, args in edit.get("add", ()))]
    reply = send(lab, "edit", **edit)
    if not reply["ok"]:
        assert any(words in reply["error"] for words in REFUSALS), (edit, reply)
        assert lab.trace().digest() == digest
        return False
    others = [(verb, message) for verb, message in hits(lab) if message.id not in targets]
    for verb, message in others:
        assert any(verb == was and is_same_message(message, old) for was, old in before), (edit, verb, message)
    # An action on another message is followed or reported, and never just lost.
    removed = [schedule[place] for place in edit.get("remove", ())]
    expected = sum(old.id not in targets for _, old in before) - sum("message" in action for action in removed)
    assert len(others) + reply["text"].count("no longer sends") >= expected, (edit, reply)
    assert all(action in lab.schedule() for action in schedule if "node" in action and action not in removed)
    return lab.schedule() != schedule


def what_happened(lab):
    """Less than a digest, since a proof's lab shows more state than its script, which also writes 1.0 as 1."""
    trace = lab.trace()
    return [(event.time_us, event.kind, event.node) for event in trace.events], list(trace.messages)


def run_script(lab):
    """Returns what happens in the lab that *Script* makes. It asks for the names that no module defines."""
    system = lab._runs.system
    names = {cls.__name__: cls for cls in system.classes.values()} | vars(sys.modules["notebook_cell"])
    names["system"] = system
    exec(lab.code(), names)
    happened = what_happened(names["lab"])
    names["lab"].close()
    return happened


def check_sequence(lab, random):
    """Returns the number of edits that have changed the run."""
    digests = [lab.trace().digest()]
    for _ in range(EDITS):
        edit = draw_edit(lab, random)
        if edit and check_edit(lab, edit):
            digests.append(lab.trace().digest())
    assert run_script(lab) == what_happened(lab)
    for digest in reversed(digests[:-1]):
        assert send(lab, "undo")["ok"]
        assert lab.trace().digest() == digest
    return len(digests) - 1


def check_cell(cell, seeds):
    counts = Counter()
    for lab, _ in open_labs(cell):
        if lab.spec["picture"] == "Lanes":
            counts["labs"] += 1
            counts["edits"] += sum(check_sequence(lab, Random(f"{seed}/{cell.name}")) for seed in seeds)
        lab.close()
    return counts


@pytest.mark.slow
@pytest.mark.parametrize(
    "cell", [landing_case(cell) if cell.name.startswith("0") else cell for cell in cells()], ids=lambda cell: cell.name
)
def test_edits_keep_other_actions_and_can_be_undone_and_scripted(cell):
    check_cell(cell, [0])


@pytest.mark.slow
def test_most_drawn_edits_change_a_run():
    counts = sum((check_cell(cell, [0]) for cell in cells() if cell.name.startswith("02_consensus/paxos")), Counter())
    assert counts["edits"] > counts["labs"] * EDITS / 2 > 0


@pytest.mark.slow
def test_an_editor_that_keeps_the_numbers_is_found_out(monkeypatch):
    monkeypatch.setattr(edits, "_may_lose_its_message", lambda action, old, since_us: False)
    paxos = [cell for cell in cells() if "paxos" in cell.name]
    with pytest.raises(AssertionError):
        for cell in paxos:
            check_cell(cell, range(10))


if __name__ == "__main__":
    print(dict(sum((check_cell(cell, range(int(sys.argv[1]))) for cell in cells()), Counter())))
