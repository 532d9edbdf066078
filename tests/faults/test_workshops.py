"""The workshops' labs say only what is true in the runs that their texts ask for, including the broken variants."""

import pytest

from dslab import check_trace, linearizable, simulate
from dslab.protocols import quorum
from dslab.view.sentences.teller import Facts
from dslab.widgets.history import trace_chart

from .broken import false_sentences, sentences
from .labs import Cell, edited, open_labs
from .stories import story_lines
from .workshop_edits import EDITS, HEAD_CRASHES, LOSES_AN_ENTRY, LOST_REPLY
from .workshops import readings_of, workshop_cells

pytestmark = pytest.mark.slow
ROUNDS = 2


def cell_named(name: str) -> Cell:
    [cell] = workshop_cells(f"/{name}$")
    return cell


def test_no_workshop_lab_says_anything_false() -> None:
    faults = []
    runs = 0
    for cell in workshop_cells():
        for description, lab, branch in readings_of(cell, ROUNDS):
            runs += 1
            faults += [(cell.name, description, text) for text in false_sentences(cell, lab, branch)[:1]]
    assert faults == []
    assert runs > 500


def test_every_suggested_edit_belongs_to_a_lab() -> None:
    assert set(EDITS) <= {cell.name for cell in workshop_cells()}


@pytest.mark.parametrize(
    ("name", "edits", "words"),
    [
        ("snapshots-break", ['["store", "sessions"] => ["store"]'], "n3 skips x=1 as a retry"),
        ("snapshots-behind", [], "n3 ignores n1's snapshot up to entry 4"),
        ("members-predict", [], "It counts votes among n1 n2 n3, by its own configuration"),
        ("members-joint", [], "All three voters hold it"),
        ("chain-break", HEAD_CRASHES, "It passes the update down the chain and replies without waiting"),
        ("chain-break", HEAD_CRASHES, "It lacks x=2, which has already been confirmed to c1"),
        ("merging-predict-total", [], "but n2's state does not change"),
    ],
)
def test_a_departure_from_the_usual_protocol_is_told(name: str, edits: list[str], words: str) -> None:
    [(lab, _)] = open_labs(edited(cell_named(name), edits))
    assert any(words in text for text in sentences(lab, lab._tree[lab.branch]))


@pytest.mark.parametrize(
    ("name", "edit", "true", "false"),
    [
        ("primary-retry", LOST_REPLY, "n3 runs c1's x=1 a second time", "so the store does not change"),
        ("primary-retry", f"{LOST_REPLY}; server=shortcuts.CopiesOnlyData,  => ", "n3's store does not", "second time"),
        ("deleted-break", "away = 500 => away = 1_500", "n1 had erased it too, but got it back", "n1 still had it"),
        ("returns-play", "", "n3 tries again / It cannot reach", "n3 tries again in term 3"),
        ("copy-break", "return super() => return not m.entries or super()", "despite a mismatch", "both believe they"),
        ("raft-break-it-lab", f"seed=7 => seed=7, until=500, schedule={LOSES_AN_ENTRY}", "committed so far", "never"),
    ],
)
def test_a_turning_point_does_not_mislead(name: str, edit: str, true: str, false: str) -> None:
    edits = edit.split("; ") if edit else []
    [(lab, _)] = open_labs(edited(cell_named(name), edits))
    story = "\n".join(story_lines(lab, lab._tree[lab.branch]))
    assert true in story
    assert false not in story


def test_a_leader_that_lost_its_log_in_a_crash_is_not_said_to_have_changed_it() -> None:
    [cell] = workshop_cells("build_raft/restart-break$")
    [(lab, _)] = open_labs(edited(cell, ['["n3"] => ["n1", "n2"]']))
    texts = [verdict.violation.text for verdict in check_trace(lab.trace()) if verdict.violation]
    assert "n1 no longer has what it held at index 1 as leader in term 1" in texts
    assert any("It lacks the committed entry 1" in line for line in story_lines(lab, lab._tree[lab.branch]))


def test_an_operation_that_is_answered_after_a_violation_is_not_called_never_answered() -> None:
    case = quorum.cases.HALF_WRITTEN
    system = quorum.cluster(3, clients=3).expecting(linearizable())
    trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    [verdict] = [verdict for verdict in check_trace(trace) if verdict.name == "linearizable"]
    chart = trace_chart(trace, "register", "linearizable", verdict.event)
    assert all(operation["completed"] is not None for operation in chart["operations"])
    assert "`c1 write x 1: unanswered at that time`" in chart["why"]


def test_the_oracle_notices_a_rule_that_the_run_breaks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Facts, "new_leaders", {})
    cell = cell_named("members-predict")
    [(lab, _)] = open_labs(cell)
    faults = false_sentences(cell, lab, lab._tree[lab.branch])
    assert any("not so: every later leader must keep it" in text for text in faults)
