"""A failed run opens with the student's own lines. The mistakes are planted in the notebooks' model answers."""

import linecache
import re
import runpy
from pathlib import Path

import pytest

from dslab import CheckFailed, failed_lab
from dslab.lessons.whole_raft import targets
from dslab.sim.frames import is_cell
from dslab.widgets.checks import hints

pytest.importorskip("resource")  # the benchmark forks

from tests.benchmarks import pointing

pytestmark = pytest.mark.slow
MISTAKES = Path(__file__).parents[1] / "inputs" / "mistakes.py"


@pytest.fixture
def fail(monkeypatch):
    """Runs the visible checks on the mistake with this number, or on (exercise, old text, new text).

    Returns the failure and the faulty line.
    """
    monkeypatch.setattr(hints, "IGNORED", ())
    for cell in list(filter(is_cell, linecache.cache)):  # another test's cell may have the same heading
        monkeypatch.delitem(linecache.cache, cell)
    names = {"__name__": "__main__"}

    def run_cell(text):
        file = f"<cell {len(linecache.cache)}>"
        monkeypatch.setitem(linecache.cache, file, (len(text), None, text.splitlines(keepends=True), file))
        exec(compile(text, file, "exec"), names)

    def run(mistake, has_headings=True):
        rows = runpy.run_path(MISTAKES)["MISTAKES"]
        name = mistake[0] if isinstance(mistake, tuple) else next(row[1] for row in rows if row[0] == mistake)
        exercise = next(each for each in pointing.exercises(pointing.LESSONS + pointing.BUILDS) if each["name"] == name)
        if isinstance(mistake, tuple):
            _, old, new = mistake
            assert old in exercise["code"]
            heading = pointing.HEADING.format(name) if has_headings else ""
            wrong = {"text": heading + exercise["code"].replace(old, new), "line": None}
        else:
            wrong = next(each for each in pointing.hand_made(exercise, MISTAKES) if f"no. {mistake}:" in each["change"])
        run_cell("import builtins, dslab")
        for cell in exercise["before"]:
            if any(line.startswith(("class ", "def ", "import ", "from ")) for line in cell.splitlines()):
                run_cell(cell if has_headings else re.sub(r"# -+ exercise: .*", "", cell))
        run_cell(wrong["text"])
        with pytest.raises(CheckFailed) as caught:
            run_cell("\n".join(exercise["checks"]))
        return caught.value, wrong["line"]

    return run


# The first difference of mistake 35 only delays an entry. A later step sends one for the wrong index.
@pytest.mark.parametrize(("number", "is_first_difference"), [(35, False), (37, True)])
def test_the_harmful_step_is_quoted_from_the_exercises_own_cell(fail, number, is_first_difference):
    failed, line = fail(number)
    assert ("", line) in [(quoted.file, quoted.number) for quoted in failed.pointer.lines]
    assert failed.expected.startswith("With a correct answer") == is_first_difference
    assert not failed.pointer.is_finding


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


def card_of(failed):
    card = failed.plain_text().partition("The full report:")[0]
    return " ".join(card.split())


@pytest.mark.parametrize("has_headings", [True, False])
def test_a_value_with_which_the_courses_code_does_harm_is_quoted(fail, has_headings):
    failed, _ = fail(("steps-commitment", "m.prev_index + len(m.entries))", "self.last_index)"), has_headings)
    assert "self.last_index = 2" in card_of(failed)
    assert failed.pointer.lines[0].code == "return min(m.commit_index, self.last_index)"


@pytest.mark.parametrize("has_headings", [True, False])
def test_a_wrong_acceptance_is_told_rather_than_its_consequences(fail, has_headings):
    failed, _ = fail(("steps-replication", " or self.term_at(m.prev_index) != m.prev_term", ""), has_headings)
    card = card_of(failed)
    assert "success=True" in failed.observed and "success=False" in failed.expected
    assert "a copy that does not exist" in card
    assert "if m.prev_index > self.last_index" in card and "self.votes" not in card


def test_the_condition_of_a_wrong_vote_is_quoted_with_true_values(fail):
    failed, _ = fail(("whole-raft", " and m.last >= self.last()", ""))
    card = card_of(failed)
    assert "given = self.is_current(m)" in card and "overwrite entries" in card
    assert "m.term =" not in card.replace("m.term ==", "") and "sent in line" not in card
    assert "self.voted_for = 'n1'" not in card  # `is_current` has cleared it by the time that it is read
    commands = [action["command"] for action in failed.case.schedule if action["do"] == "request"]
    assert re.findall("`(.*?)`", failed.setting) == commands


def test_a_request_that_runs_twice_is_named_with_the_condition_that_let_it(fail):
    failed, _ = fail(("whole-raft", "if number > self.sessions", "if number >= self.sessions"))
    card = card_of(failed)
    assert "if number >= self.sessions" in card and "twice instead of once" in card


def test_a_value_from_an_earlier_event_is_traced_to_the_line_that_wrote_it(fail):
    failed, _ = fail(("remember-replies", "= (sender, m.number)", "= m.number"))
    origin = r"read `self.replies\[1\]`, which line \d+ last wrote at \d+ ms: `.* = self.run\(m.command\)`"
    assert re.search(origin, failed.pointer.reason) and not failed.pointer.is_finding


def test_a_slow_heartbeat_is_told_with_its_measurement(fail):
    failed, _ = fail(("whole-raft", '"beat", after=60)', '"beat", after=600)'))
    assert not re.search(r"n\d", failed.observed)
    assert ("Measured", "400 ms") in failed.facts() and "at most 150 ms" in dict(failed.facts())["Allowed"]


@pytest.mark.parametrize(
    ("mistake", "harm", "is_later"),
    [
        (
            ("write-a-stub", " and m.number == self.calls", ""),
            'receives the result of its earlier call "print A"',
            False,
        ),
        (
            ("commit-or-abort", "            self.ask()", '            self.state = "aborted"'),
            "n3 has aborted it",
            False,
        ),
        (
            ("take-a-snapshot", " and sender in self.waiting", ""),
            "At 300 ms, the snapshot shows 310 instead of 300",
            True,
        ),
    ],
)
def test_a_judged_run_tells_its_harm_and_its_lab_stops_there(fail, mistake, harm, is_later):
    failed, _ = fail(mistake)
    assert harm in card_of(failed) and failed.verdict is None
    assert not failed.expected.startswith("keeps")
    shown = failed_lab().spec["failure"]
    assert (shown["last_event"] > shown["event"]) == is_later
    assert (harm in shown["text"]) != is_later
