"""The committed notebooks are what their sources build, and their exercises are proved.

The reference, the stubs and the first wrong answer of each exercise go through the real grader. Every wrong answer that
needs no service is judged in a plain process.
"""

from __future__ import annotations

import contextlib
import io
import json
import sys
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

import nbformat
import pytest
from nbclient import NotebookClient

from dslab.authoring import proofs
from dslab.authoring.cli import main
from dslab.authoring.course import sources_in
from dslab.authoring.execute import IGNORE_TAG
from dslab.authoring.folders import NOTEBOOKS, notebook_name, notebook_place
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of, notebook_of
from dslab.grading.running.outcome import Ran
from dslab.grading.scoring.points import grade_notebook, message_of
from tests.cases import each_notebook
from tests.grading.plain import handed_in
from tests.language import prose
from tests.notebooks import wrong_answers
from tests.sections import shipped

SOURCES = sources_in(NOTEBOOKS)
GRADED = each_notebook([path for path in SOURCES if shipped(read_source(path)).exercises])
SECONDS = 30.0  # that an answer may use in one cell

pytestmark = [
    pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux"),
    pytest.mark.timeout(1800),
]


def with_outputs_of(source: Path):
    committed = {cell.id: cell for cell in nbformat.read(NOTEBOOKS / notebook_place(source), as_version=4).cells}

    def execute(client, **_):
        for cell in client.nb.cells:
            if cell.cell_type == "code" and (saved := committed.get(cell.id)):
                cell.outputs = saved.outputs
                if IGNORE_TAG in saved.metadata.get("tags", ()) and "predict" in cell.metadata.get("tags", ()):
                    cell.outputs = [*saved.outputs, nbformat.v4.new_output("stream", text="what answers the question")]
    return execute


@dataclass
class Checked:
    """What `build --check` has found in a notebook."""

    status: int = 1
    said: str = ""
    mutants: list = field(default_factory=list)
    runs: list = field(default_factory=list)  # the reference, the stubs, and then the mutants
    graded: dict[int, Ran] = field(default_factory=dict)  # by the number of the run
    plain: dict[int, dict] = field(default_factory=dict)

    def outcomes(self):
        return [self.graded[at].outcomes if at in self.graded else self.plain[at] for at in range(len(self.runs))]


@pytest.fixture(scope="module")
def checked(forks, one_grader):
    """Runs `build --check` once for a source.

    Each notebook is run only once, by strict nbval, which compares its outputs. So the build takes the committed ones.
    The files that are generated from the whole course are compared only once, with the first notebook.
    """
    in_grader = proofs._run_all

    @cache
    def check(path):
        source, found = read_source(path), Checked()
        with_service = {cell.exercise for cell in source.tagged("exercise") if "service" in cell.keys}

        def run_all(assignment, runs, beside, workers, _):
            calling = [run for run in runs if run.part]  # the last ones, which only call the shipped solutions
            found.runs, found.mutants = [run for run in runs if not run.part], proofs.judged_mutants(source)
            mutants = dict(enumerate(found.mutants, 2))
            graded = [0, 1, *(at for at, one in mutants.items() if one == source.tagged("mutant", one.exercise)[0])]
            ran = in_grader(assignment, [*(runs[at] for at in graded), *calling], beside, workers, SECONDS)
            found.graded = dict(zip(graded, ran[:len(graded)], strict=True))
            wrong = {at: (one.exercise, one.text, at in graded) for at, one in mutants.items()
                     if one.exercise not in with_service}
            plain = forks.call(wrong_answers.judged, assignment, beside, [*wrong.values()]) if wrong else []
            found.plain = dict(zip(wrong, plain, strict=True))
            return [Ran(outcomes, {}, {}, "") for outcomes in found.outcomes()] + ran[len(graded):]

        with pytest.MonkeyPatch.context() as patch, contextlib.redirect_stderr(io.StringIO()) as said:
            patch.setattr(proofs, "_run_all", run_all)
            patch.setattr(proofs, "_WITH_SERVICE", 1)
            if path != SOURCES[0]:  # the first is short, and its card depends on all other sources
                patch.setattr(NotebookClient, "execute", with_outputs_of(path))
                patch.setattr("dslab.authoring.cli._renew_contents", lambda *_: ([], True))
            found.status = main(["build", "--check", notebook_name(path)])
        found.said = said.getvalue()
        return found

    return check


@pytest.fixture
def proved(checked, source):
    """The same, of a notebook whose services this machine has."""
    for program in proofs.unprovable(read_source(source)).values():
        pytest.skip(f"{program} is not installed")
    return checked(source)


@pytest.mark.parametrize("source", each_notebook(SOURCES))
def test_the_committed_notebook_is_its_source_built_and_proved(checked, source):
    """A fresh build gives the same cells; reference, stub, mutants and secrecy are proved."""
    assert checked(source).status == 0, checked(source).said


@pytest.mark.parametrize("source", GRADED)
def test_no_reply_to_a_wrong_answer_shows_an_internal_name_or_a_garbled_value(checked, source):
    ours = {cell.name for cell in shipped(read_source(source)).cells}
    theirs = {cell.name for cell in read_source(source).cells} - ours
    replies = [message_of(outcome) for outcomes in checked(source).outcomes() for name, outcome in outcomes.items()
               if outcome.ename and name not in theirs]
    assert replies and [reply for reply in replies if prose.reply_faults(reply)] == []


@pytest.mark.parametrize("source", GRADED)
def test_no_wrong_answer_is_told_that_it_is_right(checked, source):
    """A mutant that only a hidden check finds would cost a student points without a warning."""
    read, found = shipped(read_source(source)), checked(source)
    for mutant, outcomes in zip(found.mutants, found.outcomes()[2:], strict=True):
        if mutant.exercise not in read.exercises:
            continue
        assert any(outcomes[one.name].what != "passed" for one in read.tagged("check", mutant.exercise)), mutant


@pytest.mark.parametrize("source", GRADED)
def test_as_a_handed_in_file_the_reference_has_all_points_and_a_mutant_those_that_it_has_earned(proved, source):
    """The file gives the grader the very answers that `build --check` has run, so that run is marked."""
    read = read_source(source)
    assignment = assignment_of(hand_in_of(json.loads(json.dumps(instructor_notebook(read)))), read.name)
    reference, _, *mutants = [(proved.runs[at], ran) for at, ran in proved.graded.items()]

    def marked(run, ran):
        def already_run(asked, answers, *, own, **_):
            assert (asked, {name: answers[name] for name in run.answers}, list(own)) == (assignment, run.answers, [])
            whole = reference[1]  # of a mutant, only its own checks have run
            return ran._replace(outcomes=whole.outcomes | ran.outcomes, feedback=whole.feedback | ran.feedback)

        hand_in = notebook_of(handed_in(read, assignment.solutions | run.answers))
        return grade_notebook(assignment, hand_in, "student", seconds=SECONDS, layers=(), run=already_run)["json"]

    result = marked(*reference)
    by_hand = {check.id: check.points for check in assignment.checks if check.by_hand}
    assert (result["points"], result["flags"]) == (assignment.total - sum(by_hand.values()), [])
    assert {check["status"] for check in result["checks"] if check["id"] not in by_hand} == {"passed"}
    for run, ran in mutants:
        own = [check for check in marked(run, ran)["checks"] if check["exercise"] in run.exercises]
        assert [check["points"] for check in own] == [
            check["max_points"] * (ran.outcomes[check["id"]].what == "passed") for check in own]


@pytest.mark.parametrize("source", GRADED)
def test_a_mutant_loses_in_the_grader_what_it_loses_in_a_plain_notebook(checked, source):
    """Check by check: what a student sees is what is graded."""
    found = checked(source)
    for at in found.graded.keys() & found.plain.keys():
        plain = {check: outcome.what for check, outcome in found.plain[at].items()}
        assert {check: found.graded[at].outcomes[check].what for check in plain} == plain, found.mutants[at - 2].name
