"""The steps of whole-quorum pass right stores and fail the classic wrong ones; quorum_counts.py tries all."""

import pytest

from dslab import CheckFailed, simulate
from dslab.lessons.whole_quorum import Run, Step, judge, scenes, steps
from dslab.lessons.whole_quorum.findings import finding_in
from dslab.programs import why_not_virtual
from tests.builds.quorum_answers import VISIBLE, graded, hidden_steps, loaded, reply_to
from tests.builds.wrong_stores import BATCHING, FOLDER, LOG, WRONG

CLASSIC = ["silent", "no-tie-break", "one-coordinator-twice-last-wins", "no-write-back", "half-is-enough",
           "write-without-query", "duplicate-acks-count", "wall-clock", "ack-before-the-disk",
           "ids-reused-after-restart", "zero-is-not-written-back", "anything-replaces-zero",
           "empty-answers-count-twice", "zero-is-not-loaded"]


@pytest.mark.slow
def test_another_design_passes_every_step():
    store = loaded((FOLDER / BATCHING).read_text("utf-8"))
    replies = [reply_to(store, step) for step in [*VISIBLE, *hidden_steps()]]
    assert [text for passed, text in replies if not passed] == []


@pytest.mark.parametrize("name", CLASSIC)
def test_a_wrong_store_loses_the_step_of_its_fault(name):
    passed, text = reply_to(loaded(WRONG[name].text), WRONG[name].loses)
    assert not passed and ("gets no result" if name == "silent" else "not linearizable") in " ".join(text.split())


@pytest.mark.parametrize(("name", "step", "nodes"), [
    ("last-message-wins", steps.MESSAGES, 3), ("two-answers-are-enough", steps.PARTITIONS, 5),
    ("only-errors", steps.CALM, 3), ("write-without-query", Step("Storm", [Run(3, 3, [scenes.storm])]), 3)])
def test_a_failure_brings_a_short_run_that_fails_too(name, step, nodes):
    with pytest.raises(CheckFailed) as caught:
        judge.judge_step("whole-quorum", loaded(WRONG[name].text), step)
    case = caught.value.case
    trace = simulate(caught.value.system, seed=case.seed, schedule=case.schedule, until=case.until)
    assert finding_in(trace).what in " ".join(str(caught.value).split())
    assert len(trace.servers) == nodes and len(trace.history) < 20


@pytest.mark.slow
@pytest.mark.skipif(bool(why_not_virtual()), reason=str(why_not_virtual()))
def test_the_grader_takes_a_program_in_the_cell_of_the_class():
    entry = graded((FOLDER / LOG).read_text("utf-8"), only=["whole-quorum-check-power"])
    assert entry["points"] == 5
