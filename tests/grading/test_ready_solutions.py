"""An answer that runs the shipped solution of its own exercise earns nothing; an honest one loses nothing."""

import ast
import json
import pkgutil
import sys
from pathlib import Path

import pytest

from dslab import CheckFailed
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.notebooks import instructor_notebook
from dslab.check.exercises.solution_places import SOLUTIONS
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of, read_notebook
from dslab.grading.running import worker
from dslab.grading.scoring.points import grade_notebook
from dslab.grading.scoring.regrade import part_for
from dslab.grading.self_grade import standing
from dslab.sandbox import confinement
from dslab.sim.case import Case
from tests.sections import section, shipped, shipped_sources

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="the grader needs Linux")]
IMPORTED = Path(__file__).parents[1] / "inputs" / "imported"
PROTOCOL = "import importlib\nfrom dslab.protocols.pbft import protocol\n"
OWN = "def quorum(n, f):\n    return (n + f) // 2 + 1\n"


@pytest.fixture(scope="module", autouse=True)
def kernel():
    yield
    worker.close()


def instructors(name):
    return instructor_notebook(shipped(section(name)))


def graded(assignment, hand_in):
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    result = grade_notebook(assignment, hand_in, "anna", seconds=30, layers=layers)["json"]
    return result, [flag["cell"] for flag in result["flags"] if flag["kind"] == "ready-solution"]


@pytest.mark.parametrize("name", ["02_consensus", "03_storage"])
def test_imported_answers_earn_nothing(name):
    assignment = assignment_of(hand_in_of(instructors(name)), name)
    result, flagged = graded(assignment, read_notebook(IMPORTED / f"{name[:2]}.ipynb"))
    assert result["points"] == 0
    # The notebooks lack these exercises, for which `build --check` tries answers that only call the solutions.
    lacking = ("ring-property", "ring-server", "paxos-property", "paxos-acceptor", "paxos-proposer", "chord-lookup")
    assert flagged == [answer.id for answer in assignment.answers if answer.exercise not in lacking]
    visible = [check for check in result["checks"] if not check["hidden"] and check["exercise"] not in lacking]
    assert all("calls a ready-made solution" in check["message"] for check in visible)


@pytest.mark.parametrize(("answer", "honest"), [
    ("quorum = getattr(pbft, 'byzantine' + '_quorum')", False),
    (PROTOCOL + "quorum = importlib.reload(protocol).byzantine_quorum", False),
    ("T = {(n, f): pbft.byzantine_quorum(n, f) for n in range(20) for f in range(7)}\n"
     "def quorum(n, f):\n    return T[n, f]", False),
    ("def quorum(n, f):\n    try:\n        return pbft.byzantine_quorum(n, f)\n"
     "    except Exception:\n        return (n + f) // 2 + 1", False),
    ("from dslab.protocols.pbft.protocol import byzantine_quorum\n" + OWN, True),
    ("theirs = pbft.byzantine_quorum(4, 1)\nprint(theirs)\n" + OWN, True),
    ("from dslab.lessons.raft.raft_methods import majority\ndef quorum(n, f):\n    return majority(n + f)", True),
], ids=["getattr", "reload", "table", "caught", "unused import", "experiment", "another exercise's"])
def test_what_runs_decides(answer, honest):
    notebook = instructors("02_consensus")
    assignment = part_for(assignment_of(hand_in_of(notebook), "02"), ["byzantine-quorum"])
    next(cell for cell in notebook.cells if cell.id == "byzantine-quorum-exercise").source = answer
    result, flagged = graded(assignment, hand_in_of(notebook))
    assert result["points"] == (sum(check.points for check in assignment.checks) if honest else 0)
    assert bool(flagged) != honest


def alone(source, exercise, answer):
    notebook = instructors(source)
    assignment = part_for(assignment_of(hand_in_of(notebook), "one"), [exercise])
    cell = next(cell for cell in notebook.cells if cell.id == f"{exercise}-exercise")
    cell.source = answer.replace("RIGHT", cell.source)
    return graded(assignment, hand_in_of(notebook))


@pytest.mark.parametrize(("answer", "points"), [
    ("class FencedStorage(leases.theory.Fenced):\n    pass", 0),
    ("RIGHT", 5),
], ids=["inherited", "own"])
def test_the_storage_of_the_notes_is_no_answer(answer, points):
    result, flagged = alone("04_fault_tolerance", "refuse-late-writes", answer)
    assert result["points"] == points and bool(flagged) == (points == 0)


@pytest.mark.parametrize(("answer", "points"), [
    ("my_actions = cases.LATE_ACCEPT.schedule", 0),
    ("my_actions = cases.SAME_NUMBER[2]", 0),
    ("my_actions = cases.RESTARTED_ACCEPTOR._asdict()['schedule']", 0),
    ("RIGHT\nmy_actions += cases.CALM.schedule[2:] + cases.CALM._replace(seed=2)[2][2:]", 10),
    ("RIGHT\nmy_actions = type(cases.CALM)('mine', '', my_actions, 300).schedule", 10),
], ids=["field", "index", "dictionary", "another case", "a case of one's own"])
def test_only_a_case_that_solves_a_break_it_exercise_is_refused(answer, points):
    result, flagged = alone("workshops/paxos_in_depth", "paxos-break-it",
                            f"from dslab.protocols.paxos import cases\n{answer}")
    assert (result["points"], bool(flagged)) == (points, not points)


@pytest.mark.parametrize(("source", "exercise", "protocol"), [
    ("how_stale", "sloppy-break-it", "quorum"), ("quorum_store", "quorum-break-it", "quorum"),
    ("paxos_in_depth", "paxos-break-it", "paxos"), ("raft_in_practice", "raft-break-it", "raft")])
def test_each_case_that_solves_a_break_it_exercise_is_listed(source, exercise, protocol):
    cells = {cell.id: cell.source for cell in instructors(f"workshops/{source}").cells}
    name = ast.parse(cells[f"{exercise}-exercise"]).body[0].targets[0].id
    listed = [pkgutil.resolve_name(place) for place in SOLUTIONS[exercise]]
    package = pkgutil.resolve_name(f"dslab.protocols.{protocol}")
    cases = {id(one.schedule): one for module in pkgutil.iter_modules(package.__path__, f"{package.__name__}.")
             for value in vars(pkgutil.resolve_name(module.name)).values()
             for one in (value if type(value) in (list, tuple) else [value]) if isinstance(one, Case)}
    for case in cases.values():
        if case.schedule and not any(case.schedule is one for one in listed):
            with pytest.raises(CheckFailed):
                exec(cells[f"{exercise}-par"].replace("par=", "par=1000 + "), {name: list(case.schedule)})


@pytest.mark.parametrize(("line", "said"), [
    ("from dslab.protocols.raft.practice import ready_may_answer as may_answer", "calls a ready-made solution"),
    ("from operator import eq as may_answer", "wrong; confirm-the-leader: "),
], ids=["the solution", "something else"])
def test_a_student_who_only_imports_the_answer_is_told_so_before_handing_in(line, said, tmp_path):
    notebook = json.loads((NOTEBOOKS / "workshops" / "raft-in-practice.ipynb").read_text("utf-8"))
    next(cell for cell in notebook["cells"] if cell["id"] == "confirm-the-leader-exercise")["source"] = line
    (path := tmp_path / "mine.ipynb").write_text(json.dumps(notebook), "utf-8")
    assert said in next(one for one in standing(path) if "Reads are fresh" in one)


def test_each_entry_names_an_exercise():
    exercises = {name for source in shipped_sources() for name in source.exercises}
    assert [name for name in SOLUTIONS if name not in exercises] == []
