"""The workshops' labs say only what is true in the runs that their texts ask for, including the broken variants."""

import pytest

from dslab.view.sentences.teller import Facts

from .broken import false_sentences, sentences
from .labs import Cell, edited, open_labs
from .workshop_edits import EDITS, HEAD_CRASHES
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


def test_the_oracle_notices_a_rule_that_the_run_breaks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Facts, "new_leaders", {})
    cell = cell_named("members-predict")
    [(lab, _)] = open_labs(cell)
    faults = false_sentences(cell, lab, lab._tree[lab.branch])
    assert any("not so: every later leader must keep it" in text for text in faults)
