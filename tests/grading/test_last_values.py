"""A check's points never rest on a guess at its last value: in `release`, in `grade` and on Gradescope."""

import json
import sys
from pathlib import Path

import pytest

from dslab.check.exercises.advice import advised
from dslab.check.exercises.calls import judge_calls
from dslab.check.exercises.last_value import verdict_of
from dslab.grading import autograder
from dslab.grading import cli as grade
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import hand_in_of
from dslab.grading.reading.support_files import NOTHING
from dslab.grading.running import worker
from dslab.grading.scoring.unheeded_results import unheeded_results
from dslab.grading.self_grade import standing
from dslab.grading.trial import faults_in_text
from dslab.marks.holds.value import Final, mark_in
from dslab.marks.reports import read_results
from dslab.release import assignment as release
from tests.grading.assignments.sheet import answer, cell, check

RIGHT = "def f(n):\n    return n + 1"
WRONG = "def f(n):\n    return 1"
HELD = None

WORD = "def judge(value):\n    return 'PASS' if value == 4 else 'FAIL'\njudge(f(3))"
COMPLAINT = "def complaint(value):\n    return None if value == 4 else 'wrong'\ncomplaint(f(3))"
EXAMPLES = "import doctest\ndoctest.run_docstring_examples('>>> f(3)\\n4', globals())"
PRINTS = "print('ok' if f(3) == 4 else 'wrong')"
CATCHES = "try:\n    assert f(3) == 4\nexcept {}:\n    print('FAIL')"
RUNS_SUITE = "unittest.TextTestRunner(stream=sys.stdout).run(suite)"
JUDGED = "from dslab.check.exercises.calls import judge_calls\njudge_calls('f', f, [('Three.', (3,), 4)])"
OPAQUE = "class Report:\n    is_right = f(3) == 4\nReport()"
IN_PLAIN_CHECK = f"""import dslab
{WORD.removesuffix("judge(f(3))")}
with dslab.plain_check("f") as _is_no_failure:
    assert _is_no_failure(judge(f(3)))"""

in_the_grader = pytest.mark.skipif(sys.platform != "linux", reason="the grader's sandbox needs Linux")


@pytest.fixture(scope="module", autouse=True)
def _worker():
    yield
    worker.close()


def sheet(code, test, given=""):
    cells = [cell("given", given, locked=True), answer("f", code), check("f-check", test, 10)]
    return {"nbformat": 4, "nbformat_minor": 5, "metadata": {}, "cells": cells}


def write_sheet(path, code, test):
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(sheet(code, test)))
    return str(path)


def marks(folder, test, answers, *options, model=RIGHT):
    """Grade each answer in a run of its own, as hand-ins that come in late are, and return the marks."""
    assignment = write_sheet(folder / "lab.ipynb", model, test)
    arguments = [str(folder / "in"), "--assignment", assignment, "--out", str(folder / "out"), "--workers=1"]
    for number, code in enumerate(answers):
        write_sheet(folder / "in" / f"student{number}.ipynb", code, test)
        assert grade.main([*arguments, *options]) == 0
    found = [mark_in(hand_in) for hand_in in read_results(folder / "out")[1]]
    return [mark.points if isinstance(mark, Final) else HELD for mark in found]


def test_a_judges_message_is_a_verdict_and_its_text_is_not():
    message = judge_calls("f", lambda n: n + 1, [("Three.", (3,), 4)])
    assert verdict_of(message) is True
    assert verdict_of(str(message)) is None
    assert verdict_of(advised(message, "Try 0 too.")) is True


@pytest.mark.parametrize(
    ("test", "given", "is_unheeded"),
    [
        (EXAMPLES, "", True),
        ("assert f(0)\nexamples('>>> f(3)\\n4', {})", "from doctest import run_docstring_examples as examples", True),
        ("try_it(f)", "import doctest\ndef try_it(f):\n    doctest.run_docstring_examples(f, {})", True),
        ("doctest.testmod()\nprint('done')", "import doctest", True),
        ("found = dslab.find_failure(f(3))\nprint(found.text)", "import dslab", True),
        (CATCHES.format("AssertionError"), "", True),
        (CATCHES.format("(KeyError, Exception)"), "", True),
        (CATCHES.format("KeyError"), "", False),
        (CATCHES.format("AssertionError") + "\n    raise", "", False),
        (PRINTS, "", True),
        ("if f(3) != 4:\n    print('wrong')", "", True),
        ("doctest.testmod()", "import doctest", False),
        ("assert f(3) == 4\nprint('ok')", "", False),
        ("assert_equal(f(3), 4)\nprint('ok')", "from helpers import assert_equal", False),
        ("print('Testing f')\nf(3) == 4", "", False),
    ],
)
def test_a_result_that_is_only_printed_is_found(test, given, is_unheeded):
    assignment = assignment_of(hand_in_of(sheet(RIGHT, test, given)), "lab")
    assert bool(unheeded_results(assignment, NOTHING)) == is_unheeded


@pytest.mark.parametrize(
    ("test", "given", "cause"),
    [
        ("assert (f(3) == 4, 'f(3) should be 4')", "", "asserts a tuple in its line 1"),
        ("for n in (2, 3):\n    f(n) == n + 1", "", "ignores the result of its line 2"),
        ("with open('a') as file:\n    f(3) == 4\n    assert f(0)", "", "ignores the result of its line 2"),
        ("import pytest\ndef test_f():\n    assert f(3) == 4", "", "only defines `test_f`"),
        ("class Tests(TestCase):\n    def test(self):\n        assert f(3) == 4", "", "only defines `Tests`"),
        ("for seed in range(3):\n    dslab.find_failure(f(seed))", "", "ignores the result of `find_failure`"),
        ("found = dslab.explore(f(3))", "", "ignores the result of `explore`"),
        (f"result = {RUNS_SUITE}", "", "ignores the result of `run`"),
        (f"result = {RUNS_SUITE}\nassert result.wasSuccessful()", "", ""),
        (RUNS_SUITE, "", ""),
        ("assert (f(3), f(4)) == (4, 5)", "", ""),
        ("with pytest.raises(TypeError):\n    f(3) < 'a'", "", ""),
        ("try:\n    f(3) < 'a'\nexcept TypeError:\n    pass\nelse:\n    assert False", "", ""),
        ("def test_f():\n    assert f(3) == 4\ntest_f()", "", ""),
        ("@run_now\ndef test_f():\n    assert f(3) == 4", "", ""),
        ("robot.explore(f)\nassert robot.seen == 4", "class Robot:\n    def explore(self, f): ...", ""),
    ],
)
def test_a_failure_that_leaves_no_trace_stops_release_and_grade(test, given, cause):
    assignment = assignment_of(hand_in_of(sheet(RIGHT, test, given)), "lab")
    assert [cause in fault for fault in faults_in_text(assignment, NOTHING)] == ([True] if cause else [])
    assert not unheeded_results(assignment, NOTHING)


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize(
    ("last_line", "cause"),
    [
        ("[f(3) == 4]", "cannot read as a verdict"),
        (WORD, "cannot read as a verdict"),
        (IN_PLAIN_CHECK, "cannot read as a verdict"),
        ("'Success!'", "cannot read as a verdict"),
        (OPAQUE, "cannot read as a verdict"),
        (EXAMPLES, "only prints its failures"),
        ("-2", "a negative number"),
        (JUDGED, ""),
        ("print('ok')", ""),
    ],
)
def test_release_refuses_a_check_without_a_verdict(tmp_path, capsys, last_line, cause):
    path = write_sheet(tmp_path / "lab.ipynb", RIGHT, f"assert f(0) == 1\n{last_line}")
    assert release.main([path, "--out", str(tmp_path / "out")]) == int(bool(cause))
    assert cause in capsys.readouterr().err


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize(
    ("test", "wrong"),
    [
        (COMPLAINT, "1"),
        (JUDGED, "1"),
        ("f(3) and f(3) == 4", "[]"),
        ("f(3) and f(3) == 4", "None"),
        ("10 - 4 * abs(f(3) - 4)", "1"),
        ("f(3) + 6", "float('nan')"),
    ],
)
def test_a_wrong_answer_earns_nothing_if_the_check_gives_a_verdict(tmp_path, test, wrong):
    assert marks(tmp_path, test, [RIGHT, f"def f(n):\n    return {wrong}"]) == [10, 0]


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize("options", [[], ["--grade-anyway"]])
@pytest.mark.parametrize(
    "test", [WORD, EXAMPLES, PRINTS, CATCHES.format("Exception"), IN_PLAIN_CHECK, "[f(3) == 4]", "f(3) != 4 or None"]
)
def test_a_check_without_a_verdict_passes_only_an_answer_that_it_cannot_tell_from_the_model(tmp_path, test, options):
    assert marks(tmp_path, test, [RIGHT, WRONG], *options) == [10, HELD]


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize(
    ("test", "model"), [(OPAQUE, RIGHT), (WORD, "def f(n):\n    raise KeyError"), (EXAMPLES, "def f(n):\n    return (")]
)
def test_every_mark_is_held_if_the_model_answer_gives_nothing_to_compare(tmp_path, test, model):
    assert marks(tmp_path, test, [WRONG], "--grade-anyway", model=model) == [HELD]


@pytest.mark.slow
@in_the_grader
@pytest.mark.parametrize("test", [WORD, EXAMPLES])
def test_a_student_is_not_told_that_such_a_check_has_passed(tmp_path, test):
    path = write_sheet(tmp_path / "lab.ipynb", WRONG, test)
    assert "not checked here" in " ".join(standing(Path(path), timeout=10))


@pytest.mark.slow
@pytest.mark.usefixtures("isolation")
@pytest.mark.parametrize(
    ("test", "code", "score", "is_final"),
    [(COMPLAINT, WRONG, 0, True), (WORD, WRONG, 0, False), (WORD, RIGHT, 10, True)],
)
def test_gradescope_gives_the_points_that_grade_gives(tmp_path, monkeypatch, test, code, score, is_final):
    monkeypatch.chdir(tmp_path)
    Path("source").mkdir()
    Path("source/timeout.txt").write_text("10")
    write_sheet(Path("source/assignment/lab.ipynb"), RIGHT, test)
    write_sheet(Path("submission/lab.ipynb"), code, test)
    results = autograder.results_json()
    assert json.loads(results)["score"] == score
    assert ("These points are not final" not in results) == is_final
