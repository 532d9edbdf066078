"""The kernel that judges a hand-in neither runs its code nor traces anything, whatever the verdict."""

from pathlib import Path

import nbformat
import pytest

from dslab.authoring.notebooks import instructor_notebook, student_notebook
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.running import worker
from dslab.sandbox import confinement
from tests.builds.raft_answers import RIGHT
from tests.sections import shipped_sources

pytestmark = [pytest.mark.landing, pytest.mark.slow]

# Wraps a check. Python tells an audit hook of each tracer that is set, and of all code that is loaded.
WATCHED_CHECK = '''
import sys
def watch(event, arguments, seen=(seen := [])):
    if event in ("sys.settrace", "sys.setprofile", "sys.monitoring.register_callback"):
        seen.append(event)
    elif event == "exec" and "OF_THE_HAND_IN" in arguments[0].co_names:
        seen.append(event)
sys.addaudithook(watch)
try:
    exec({check!r})
finally:
    assert not seen, f"outside the sandbox: {{sorted(set(seen))}}"
'''
WRONG_ECHO = "def echo_back(command):\n    return 'hello'"


@pytest.fixture(scope="module", autouse=True)
def own_kernel():
    yield
    worker.close()


def graded(exercise, answer, before_check=""):
    source = next(source for source in shipped_sources() if exercise in source.exercises)
    instructor, student = instructor_notebook(source), student_notebook(source)
    checks = [cell for cell in instructor.cells if cell.metadata.get("dslab", {}).get("role") == "check"]
    check = next(cell for cell in checks if cell.id.startswith(exercise))
    others = [cell for cell in checks if cell is not check]
    instructor.cells = [cell for cell in instructor.cells if cell not in others]
    check.source = WATCHED_CHECK.format(check=before_check + check.source)
    next(cell for cell in student.cells if cell.id == f"{exercise}-exercise").source = f"OF_THE_HAND_IN = 1\n{answer}"
    layers = tuple(layer.name for layer in confinement.probe() if layer.works)
    task = worker.Task(assignment_of(hand_in_of(instructor), source.name), "student", nbformat.writes(student).encode(),
                       10.0, layers)
    return worker.grade_task(task)["json"]["checks"][0]


@pytest.mark.parametrize(("exercise", "answer", "words"), [
    ("start-echo", WRONG_ECHO, "The echo is the call"),
    ("start-echo", "def echo_back(command):\n    return 1 / 0", "ZeroDivisionError"),
    ("whole-raft", RIGHT["model"] + "\nMyRaft.on_client_request = lambda *_: None", "whole-raft:"),
], ids=["property", "exception", "build"])
def test_a_failed_check_is_not_traced(exercise, answer, words):
    check = graded(exercise, answer)
    assert check["points"] == 0 and words in check["message"]
    assert "outside the sandbox" not in check["message"] and "What the run shows" not in check["message"]


def test_the_feedback_tells_the_wrong_call_of_its_run():
    check = graded("raft-vote", "def grant_vote(server, candidate, request):\n    return False")
    assert "The first wrong decision:\n  At " in check["message"]
    assert "outside the sandbox" not in check["message"]


def test_a_forgotten_breakpoint_is_passed_over():
    answer = "import pdb\ndef echo_back(command):\n    pdb.set_trace()\n    breakpoint()\n    return command"
    assert graded("start-echo", answer)["status"] == "passed"


def test_a_raft_that_shows_a_helper_passes():
    answer = (Path(__file__).parents[1] / "inputs" / "builds" / "show_helper.py").read_text()
    assert graded("whole-raft", answer)["status"] == "passed"


def test_a_planted_replay_is_noticed():
    planted = "import dslab.debug\ndslab.debug.record(dslab.echo.cluster(), seed=1)\nOF_THE_HAND_IN = 1\n"
    assert "outside the sandbox: ['exec', 'sys." in graded("start-echo", WRONG_ECHO, planted)["message"]
