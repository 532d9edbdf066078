"""Ctrl-C at the moment when a result comes back."""

from concurrent.futures import Future
from unittest.mock import Mock

import pytest

from dslab.grading.running import batch, executors

RESULT = {"json": {"name": "anna"}}


@pytest.mark.parametrize("moment", ["while it is saved", "after it is listed"])
def test_the_result_is_in_the_reports_once(moment, tmp_path, monkeypatch):
    answer, machine, journal, hand_in, told = Future(), Mock(at_once=1), Mock(), Mock(), Mock()
    answer.set_result(executors.Answer(RESULT, "", 1.0))
    hand_in.name, hand_in.read.return_value, machine.submit.return_value = "anna", b"{}", answer
    hand_in.path, hand_in.entry = tmp_path / "anna.ipynb", None
    journal.find.return_value, journal.keep.return_value = None, (RESULT, 1.0)
    (journal.keep if moment == "while it is saved" else told).side_effect = [KeyboardInterrupt, (RESULT, 1.0)]
    monkeypatch.setattr(batch, "Journal", lambda *_: journal)
    assignment = Mock(cells=(), checks=(), solutions={})
    graded = batch.grade_class(assignment, [hand_in], tmp_path, machine, timeout=1, layers=(), on_finished=told)
    assert graded.interrupted and graded.results == [RESULT] and graded.seconds == {"anna": 1.0}
