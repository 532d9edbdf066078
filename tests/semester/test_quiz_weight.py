"""The quiz enters the plan, the builds' titles and a new semester file exactly when course.toml gives it a weight."""

import shutil
import tomllib

import pytest

from dslab.authoring.build_titles import _unscaled_share
from dslab.authoring.cells import BuildError
from dslab.authoring.course import read_course
from dslab.authoring.folders import NOTEBOOKS
from dslab.authoring.generated import renew_files
from dslab.authoring.mark_changes import mark_warnings
from dslab.authoring.quiz import QUIZ_MINUTES, with_rule_on_models
from dslab.authoring.schedule import Schedule, schedule_warnings
from dslab.common.contents import read_contents
from dslab.release.front_page import front_page
from dslab.semester.new_file import new_file

pytestmark = pytest.mark.slow
PLAN = (NOTEBOOKS / "README.md").read_text("utf-8")
COURSE = """workshops = ["build-raft", "whole-raft", "whole-quorum"]
[[section]]
name = "02-consensus"
parts = ["elections", "paxos", "raft", "raft-commit"]
[[build]]
name = "Raft"
notebooks = ["build-raft", "whole-raft"]
[[build]]
name = "Store"
notebooks = ["whole-quorum"]
[weights]
exercises = 50
builds = 30
quiz = 20
[[week]]
notebooks = ["build-raft", "whole-raft"]
[[week]]
notebooks = ["whole-quorum"]
[[week]]
[[week]]
"""
WITHOUT_STORE = COURSE.replace(', "whole-quorum"]', "]", 1).replace(
    '[[build]]\nname = "Store"\nnotebooks = ["whole-quorum"]\n', ""
)


@pytest.fixture(scope="module")
def notebooks(tmp_path_factory):
    folder = tmp_path_factory.mktemp("notebooks")
    shutil.copytree(NOTEBOOKS / "source", folder / "source", ignore=shutil.ignore_patterns("*.svg"))
    return folder


def choose(notebooks, text):
    (notebooks / "source" / "course.toml").write_text(text, "utf-8")
    return read_course(notebooks)


def built_plan(notebooks, text):
    shutil.copy(NOTEBOOKS / "README.md", notebooks)
    choose(notebooks, text)
    renew_files(notebooks)
    return (notebooks / "README.md").read_text("utf-8")


def test_the_shipped_course_has_a_quiz_after_both_builds():
    work = {piece["name"]: piece for piece in tomllib.loads(new_file(None))["work"]}
    assert work["Quiz"] == {"name": "Quiz", "weight": 10, "reports": "reports/quiz"}
    contents = read_contents()
    weeks = {piece["name"]: piece["week"] for piece in contents.schedule["work"]}
    assert weeks["Quiz"] > max(weeks["A store on Raft"], weeks["A quorum store"])
    assert "**Quiz: 10 %** of your mark, in week 12\n" in front_page(contents, {}, package=True)
    assert (_unscaled_share(read_course(), "builds"), _unscaled_share(read_course(), "quiz")) == (15, 10)


def test_the_plan_announces_the_minutes_of_the_sheet():
    from dslab.exams.quiz.sheet import BUILDS, MINUTES

    assert {name: MINUTES * build.questions for name, build in BUILDS.items()} == QUIZ_MINUTES


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        (COURSE, "in week 3 and lasts 50 minutes"),
        (COURSE + 'due = []\n[quiz]\nweek = 4\nwhen = "Friday, 10:15"', "in week 4 (Friday, 10:15) and lasts 50"),
        (COURSE + 'due = ["Store"]\n[[week]]', "in week 5 and lasts 50 minutes"),
        (WITHOUT_STORE, "in week 2 and lasts 30 minutes"),
        (COURSE.partition("[[week]]")[0], "after the builds are due and lasts 50 minutes"),
    ],
    ids=["usual", "chosen", "postponed", "one build", "no weeks"],
)
def test_the_plan_says_when_the_quiz_is(notebooks, text, sentence):
    plan = built_plan(notebooks, text)
    assert sentence in plan and "| quiz | 20 % |" in plan and "The quiz asks about whatever you hand in" in plan
    assert schedule_warnings(read_course(notebooks)) == []


@pytest.mark.parametrize(
    "text",
    [
        COURSE.replace("quiz = 20\n", ""),
        COURSE.replace("quiz = 20", "quiz = 0"),
        COURSE.replace("quiz = 20\n", "").replace('"Store"', '"Quiz"'),
        WITHOUT_STORE.replace('notebooks = ["build-raft", "whole-raft"]', 'notebooks = ["build-raft"]', 1),
        COURSE.partition("[weights]")[0],
    ],
    ids=["no key", "no weight", "a build of that name", "no whole build", "no weights"],
)
def test_without_a_quiz_students_write_their_code_themselves(notebooks, text):
    plan = built_plan(notebooks, text)
    assert "quiz" not in plan and "Write the code and the texts that you hand in yourself." in plan
    assert "reports/quiz" not in new_file(notebooks)
    assert with_rule_on_models(plan, has_quiz=True).endswith(PLAN.partition("## Language models")[2])


def test_a_weight_for_a_quiz_without_builds_gets_a_warning(notebooks):
    course = choose(notebooks, COURSE.replace(', "whole-raft", "whole-quorum"]', "]", 1))
    assert "the course has no quiz, so the weights are scaled" in mark_warnings(course)[-1]


@pytest.mark.parametrize("has_quiz", [False, True])
def test_a_lecturers_own_rule_is_kept(has_quiz):
    ours = with_rule_on_models(PLAN, not has_quiz)
    for plan in (ours.replace("You may ask a", "You may not ask a"), ours + "Ask us if in doubt.\n"):
        assert with_rule_on_models(plan, has_quiz) == plan


def test_a_quiz_at_the_wrong_time_is_named_with_its_line(notebooks):
    early = schedule_warnings(choose(notebooks, COURSE + "[quiz]\nweek = 2"))
    assert "line 22: the quiz in week 2 asks about a build that is not due until the end of week 2" in early[0]
    for line, sentence in (
        ("week = 5", "no week 5"),
        ("wen = 'x'", 'you mean "when"'),
        ("when = 2026-12-11", "string in quotes"),
    ):
        with pytest.raises(BuildError, match=f"line 22: .*{sentence}"):
            Schedule(choose(notebooks, f"{COURSE}[quiz]\n{line}"))
