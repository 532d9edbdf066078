"""A part builds on the student's earlier class or on a ready one, and the grader chooses as a plain notebook does."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest

from dslab import CheckFailed, yours_or
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.authoring.source import read_source
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.lessons.raft import raft_methods
from dslab.sandbox import confinement
from tests.grading.plain import handed_in, plainly
from tests.sections import section, shipped

SOURCE = shipped(section("build-raft"))
ASSIGNMENT = assignment_of(hand_in_of(json.loads(json.dumps(instructor_notebook(SOURCE)))), SOURCE.name)
RIGHT = ASSIGNMENT.solutions
STUB = 'raise NotImplementedError("write your answer here")'


@pytest.mark.parametrize(("cell", "ready", "is_own"), [
    ("", dict, False),
    ("Answer = 3", dict, False),
    ("def Answer(): return 1", dict, False),
    (f"class Answer:\n def a(self): return 1\n def b(self): {STUB}", dict, False),
    (f"class Answer:\n def a(self):\n  if self: return 1\n  {STUB}", dict, False),
    (f"class Answer:\n def a(self):\n  return 1\n  {STUB}", dict, True),
    ("class Answer:\n size = 3\n def a(self): return 1", dict, True),
    (f"def Answer(): {STUB}", len, False),
    ("def Answer(): return 1", len, True),
])
def test_only_a_complete_answer_is_used(cell: str, ready: Any, is_own: bool) -> None:
    names: dict[str, Any] = {"yours_or": yours_or, "ready": ready}
    exec(f"{cell}\nchosen = yours_or('Answer', ready)", names)
    assert names["chosen"] is (names["Answer"] if is_own else ready)


def changed(exercise: str, old: str, new: str) -> str:
    assert old in RIGHT[exercise]
    return RIGHT[exercise].replace(old, new)


WITH_HELPER = {
    "raft-majority": RIGHT["raft-majority"],
    "steps-election": changed("steps-election", "self.quorum", "majority(len(self.peers) + 1)") + """

    def leads(self):
        return self.role == "leader"

    def on_request_vote(self, sender, m):
        granted = grant_vote(self, sender, m)
        self.send(sender, Vote(self.term, granted))
""",
    "steps-replication": changed("steps-replication", 'self.role != "leader"', "not self.leads()"),
}
THIRD = {"steps-commitment": RIGHT["steps-commitment"] + """

    def committable(self):
        return new_commit_index(self)
"""}


@pytest.mark.slow
@pytest.mark.parametrize(("answers", "exercise", "passes"), [
    pytest.param(THIRD, "steps-commitment", True, id="only the third part"),
    pytest.param(THIRD | {"raft-majority": "def (", "steps-election": "class (", "steps-replication": "1 / 0"},
                 "steps-commitment", True, id="earlier cells fail"),
    pytest.param(THIRD, "steps-replication", False, id="the ready class earns nothing"),
    pytest.param(WITH_HELPER, "steps-replication", True, id="a helper of the earlier class"),
    pytest.param(THIRD | {"steps-replication": changed("steps-replication", "return False", "return True")},
                 "steps-commitment", False, id="a wrong earlier class is used"),
])
def test_the_grader_and_a_plain_notebook_agree(answers, exercise, passes, monkeypatch) -> None:
    for name in "DSLAB_GRADING", "DSLAB_HIDDEN_CHECK":
        monkeypatch.setenv(name, "1")  # `plainly` sets both, and this takes them back
    check = f"{exercise}-check"
    cells = tuple(cell for cell in ASSIGNMENT.cells if cell.role != "check" or cell.id == check)
    assignment = replace(ASSIGNMENT, cells=cells)
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    result = worker.grade_task(worker.Task(assignment, "student", handed_in(SOURCE, answers), 30.0, layers))
    graded = [one["id"] for one in result["json"]["checks"] if one["status"] == "passed"]
    assert graded == plainly(assignment, answers, exercise) == [check] * passes


def classes(answers: dict[str, str]) -> dict[str, Any]:
    names: dict[str, Any] = {"__name__": "__main__"}
    for cell in ASSIGNMENT.cells:
        if cell.role != "check":
            exec(answers.get(cell.exercise, cell.text), names)
    return names


def unanswered(self, *_):
    raise NotImplementedError


@pytest.mark.parametrize(("name", "written"), [
    (name, written) for name, step in raft_methods.STEPS.items() for written in range(len(step.methods) + 1)])
def test_a_student_can_stop_after_each_method(name, written, capsys, monkeypatch) -> None:
    step = raft_methods.STEPS[name]
    monkeypatch.setitem(raft_methods.STEPS, name, step._replace(cases=step.cases[:3]))
    own = classes(RIGHT)[name]
    for method in step.methods[written:]:
        setattr(own, method, unanswered)
    raft_methods.check_so_far(own)
    assert [*step.methods, "You have written all the methods"][written] in capsys.readouterr().out


@pytest.mark.parametrize("name", raft_methods.STEPS)
def test_a_deleted_method_is_not_called_written(name, capsys, monkeypatch) -> None:
    step = raft_methods.STEPS[name]
    monkeypatch.setitem(raft_methods.STEPS, name, step._replace(cases=step.cases[:3]))
    own = classes(RIGHT)[name]
    for method in step.methods[1:]:
        delattr(own, method)
    raft_methods.check_so_far(own)
    assert f"Next, write {step.methods[1]}." in capsys.readouterr().out


def test_a_wrong_first_method_is_found_before_the_others_are_written() -> None:
    own = classes({"steps-election": changed("steps-election", "self.term += 1", "pass")})["Electing"]
    own.on_request_vote = own.on_vote = own.follows = unanswered
    with pytest.raises(CheckFailed):
        raft_methods.check_so_far(own)


def test_a_ready_class_is_not_called_written(capsys) -> None:
    raft_methods.check_so_far(classes({})["Electing"])
    assert "Run the cell that defines your class" in capsys.readouterr().out


def test_after_run_all_the_check_of_an_open_exercise_does_not_pass_with_the_ready_answer(capsys):
    cells = {cell.name: cell.text for cell in read_source(NOTEBOOKS / "source" / "workshops" / "build_raft.py").cells}
    names = {"__name__": "__main__"}
    exec("import dslab\nmajority = dslab.yours_or('majority', lambda n: n // 2 + 1)", names)
    exec(cells["raft-majority-check"], names)
    assert "not answered yet" in capsys.readouterr().out
    exec(cells["raft-majority-exercise"] + "\n" + cells["raft-majority-check"], names)
    assert "raft-majority: right" in capsys.readouterr().out
