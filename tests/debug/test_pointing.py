"""A failed run opens with the student's own lines. The mistakes are planted in the notebooks' model answers."""

import linecache
import runpy
from pathlib import Path

import pytest

from dslab import CheckFailed
from dslab.lessons.whole_raft import targets
from dslab.widgets.checks import hints

pytest.importorskip("resource")  # the benchmark forks

from tests.benchmarks import pointing

pytestmark = pytest.mark.slow
MISTAKES = Path(__file__).parents[1] / "inputs" / "mistakes.py"


@pytest.fixture
def fail(monkeypatch):
    """Runs the visible checks on the mistake with this number. Returns the failure and the faulty line."""
    monkeypatch.setattr(hints, "IGNORED", ())
    names = {"__name__": "__main__"}

    def run_cell(text):
        file = f"<cell {len(linecache.cache)}>"
        monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), names)

    def run(number):
        name = next(row[1] for row in runpy.run_path(MISTAKES)["MISTAKES"] if row[0] == number)
        exercise = next(each for each in pointing.exercises(pointing.LESSONS + pointing.BUILDS) if each["name"] == name)
        wrong = next(each for each in pointing.hand_made(exercise, MISTAKES) if f"no. {number}:" in each["change"])
        run_cell("import builtins, dslab")
        for cell in exercise["before"]:
            if any(line.startswith(("class ", "def ", "import ", "from ")) for line in cell.splitlines()):
                run_cell(cell)
        run_cell(wrong["text"])
        with pytest.raises(CheckFailed) as caught:
            run_cell("\n".join(exercise["checks"]))
        return caught.value, wrong["line"]

    return run


@pytest.mark.parametrize("number", [35, 37])
def test_the_first_differing_step_is_quoted_from_the_exercises_own_cell(fail, number):
    failed, line = fail(number)
    assert ("", line) in [(quoted.file, quoted.number) for quoted in failed.pointer.lines]
    assert failed.expected.startswith("With a correct answer") and not failed.pointer.is_finding


def test_a_line_of_the_course_is_not_said_to_be_skipped(fail):
    failed, _ = fail(32)
    assert "never runs" not in str(failed)


def test_a_failed_run_of_a_function_opens_with_a_wrong_call_and_keeps_its_run(fail):
    failed, line = fail(15)
    assert failed.call and failed.moment and (not failed.pointer or failed.pointer.lines[0].number == line)
    assert failed.verdict and failed.case and "is violated" in str(failed)


def test_the_sender_of_a_harmful_message_is_named(fail):
    failed, line = fail(44)
    assert f"sent in line {line}." in failed.pointer.reason


def test_the_step_that_a_judge_objects_to_is_found(fail):
    failed, _ = fail(5)
    assert "from c2" in failed.pointer.reason and "from c1" not in failed.pointer.reason


@pytest.mark.parametrize(
    ("number", "words"), [(45, "does not restart its `silence` timer"), (54, "at the same moment")]
)
def test_a_mistake_with_the_election_timer_is_named(fail, number, words):
    failed, _ = fail(number)
    assert words in failed.pointer.reason and not failed.pointer.is_finding


def test_an_election_is_not_reported_as_slow_heartbeats(fail):
    failed, _ = fail(45)
    assert "a new election" in failed.observed and "slower" not in str(failed)
    assert "stays in office" in failed.expected


def test_a_deposed_leader_without_a_timer_is_named(fail):
    failed, _ = fail(58)
    assert "no timer running" in failed.pointer.reason


def test_counting_messages_stops_far_past_the_limit(fail):
    failed, _ = fail(53)
    assert "so we stopped" in failed.observed and failed.expected.startswith("at most 400 messages")
    assert sum(action["do"] == "request" for action in failed.case.schedule) < targets.WRITES / 2
