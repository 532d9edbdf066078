"""In a notebook, an answer that runs the package's solution fails as it does in the grader, and no other one does."""

from functools import partial

import pytest

pytest.importorskip("resource")  # each model answer is tried in a fork

from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

import dslab
from dslab import CheckFailed, paxos, ring
from dslab.check.exercises.solution_places import SOLUTIONS
from dslab.protocols.paxos import protocol
from dslab.widgets.checks import report
from tests.benchmarks import pointing

SOURCES = [*pointing.LESSONS, *sorted(pointing.SOURCE.glob("00*.py")), *sorted(pointing.SOURCE.glob("workshops/*.py"))]
EXERCISES = [
    exercise
    for path in SOURCES
    for exercise in (pointing.exercises([path]) if '"check"' in path.read_text("utf-8") else ())
    if exercise["name"] in SOLUTIONS and not exercise["service"]
]


@pytest.fixture(autouse=True)
def _in_notebook(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(report, "notebook_shell", object)
    monkeypatch.setattr(report, "open_failure", lambda *arguments: None)


def check_ring(answer):
    dslab.verify("ring-pass", answer, ring.steps.passing, like=ring.steps.right, cases=ring.steps.RING)


def check_acceptor(answer):
    cases = paxos.steps_cases.ACCEPTOR[:1]
    dslab.verify("paxos-acceptor", answer, paxos.steps.accepting, like=paxos.steps.asked, cases=cases)


def test_a_function_that_calls_the_solution_is_refused():
    class Fake:
        def __init__(self, number, marked):
            self.number = number
            self.marked = marked

    def pass_on(own, received, marked):
        return ring.Server.pass_on(Fake(own, marked), received)

    with pytest.raises(CheckFailed, match=r"(?s)ready-made solution .*Server\.pass_on"):
        check_ring(pass_on)


def test_a_class_that_inherits_the_solution_is_refused():
    class MyAcceptor(paxos.steps.Acceptor):
        pass

    with pytest.raises(CheckFailed, match="ready-made solution"):
        check_acceptor(MyAcceptor)


def test_the_solution_under_another_name_is_refused():
    from dslab.protocols.pbft.protocol import byzantine_quorum

    with pytest.raises(CheckFailed, match="ready-made solution"):
        dslab.judge_calls("byzantine-quorum", byzantine_quorum, [("Four servers.", (4, 1), 3)])


def test_a_wrong_answer_keeps_its_own_feedback_and_the_solution_its_code():
    code = protocol.Acceptor.on_accept.__code__

    class MyAcceptor(paxos.steps.Acceptor):
        def on_accept(self, sender, m):
            pass

    with pytest.raises(CheckFailed, match="Requests are answered"):
        check_acceptor(MyAcceptor)
    assert protocol.Acceptor.on_accept.__code__ is code


def verdicts_on_model_answer(exercise):
    shell = InteractiveShell.instance(config=Config(HistoryManager={"enabled": False}))
    for cell in ["import dslab", *exercise["before"]]:
        pointing.run_cell(shell, cell)
    pointing.run_cell(shell, exercise["code"])
    return [pointing.run_cell(shell, check) for check in exercise["checks"]]


@pytest.mark.slow
@pytest.mark.parametrize("exercise", EXERCISES, ids=lambda exercise: exercise["name"])
def test_no_model_answer_is_refused(exercise):
    verdicts = pointing.forked(partial(verdicts_on_model_answer, exercise), pointing.EXERCISE_SECONDS)
    assert verdicts
    assert [text for passed, text in verdicts if not passed] == []
