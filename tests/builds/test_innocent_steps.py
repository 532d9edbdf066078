"""The hint "The first step that differs from a correct answer" never names a step that the task allows."""

import pytest

from dslab import CheckFailed, simulate, verify
from dslab.authoring.course import sources_in
from dslab.authoring.source import read_source
from dslab.check.exercises import answers
from dslab.check.exercises.divergence import first_divergence, limits_of_hint
from dslab.check.grading_mode import GRADING
from dslab.protocols.raft import steps, steps_cases
from tests.builds.survivors import exercises
from tests.grading.plain import run_cell

MOST_MS = 2_500  # the random runs have no faults after that
# The exercises whose visible checks can give this hint
COMPARED = sorted(
    {
        cell.exercise
        for source in map(read_source, sources_in())
        for cell in source.tagged("check")
        if "dslab.verify(" in cell.text
    }
)
# Other ways to follow a task, as edits of its model answer
ALLOWED = {
    "notes no refusals": (
        "steps-election",
        "self.votes[sender] = m.granted or self.votes.get(sender, False)",
        "if m.granted: self.votes[sender] = True",
    ),
    "keeps old votes": ("steps-election", ', self.votes = "follower", leader, {}', ' = "follower", leader'),
    "calls the ready vote": ("steps-election", "if granted:", "if granted := grant_vote(self, sender, m):"),
    "sends the rest at once": (
        "steps-replication",
        "self.next_index[sender] = m.match_index + 1\n",
        "self.next_index[sender] = m.match_index + 1\n"
        "            if m.match_index < self.last_index: self.replicate(sender)\n",
    ),
    "appends no retry": (
        "steps-replication",
        "self.log.append(",
        "if (self.term, sender, m.number) not in [(e.term, e.client, e.number) for e in self.log]: self.log.append(",
    ),
}


def blamed(monkeypatch, exercise, old="", new=""):
    """Returns the steps of the edited model answer that the hint would name, in all runs of its visible checks."""
    hints = []

    def compare(name, case, systems, maker, printed):
        until = min(case.until, MOST_MS)
        runs = [simulate(system, seed=case.seed, schedule=case.schedule, until=until) for system in systems]
        hints.append((case.name, first_divergence(*runs, *limits_of_hint(*systems))))

    monkeypatch.setenv(GRADING, "1")
    monkeypatch.setattr(answers, "_try", compare)
    for cells, model, names in exercises([exercise]):
        assert old in model
        for cell in cells:
            if not cell.hidden:
                outcome = run_cell(cell, {exercise: model.replace(old, new)}, names)
                assert outcome.what == "passed", outcome
    assert hints
    return {case: hint for case, hint in hints if hint}


@pytest.mark.slow
@pytest.mark.parametrize("exercise", COMPARED)
def test_a_model_answer_never_diverges(monkeypatch, exercise):
    assert blamed(monkeypatch, exercise) == {}


@pytest.mark.slow
@pytest.mark.parametrize("way", ALLOWED)
def test_what_the_task_allows_is_not_blamed(monkeypatch, way):
    assert blamed(monkeypatch, *ALLOWED[way]) == {}


def test_a_wrong_step_is_still_named():
    class Idle(steps.Replicated):
        def on_appended(self, sender, m):
            before = dict(self.next_index)
            super().on_appended(sender, m)
            self.next_index = before

    with pytest.raises(CheckFailed, match=r"(?s)first step that differs.*next_index\['n\d'\]` is then 1"):
        verify("idle", Idle, steps.replicating, like=steps.replicated, cases=steps_cases.REPLICATION)
