"""A right answer to a build yields a full sheet in the real sandbox, and a second replay gives its keys."""

import json
from pathlib import Path

import pytest

from tests.builds.quorum_answers import model_answer
from tests.builds.raft_answers import RIGHT
from tests.exams.quiz.classes import QUORUM, RAFT, SEED, exams, hand_in, needs_sandbox, parts, quiz
from tests.exams.quiz.second_replay import keys_of

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900), needs_sandbox]
PROGRAM = Path(__file__).parents[2] / "builds" / "quorum" / "right_log.py"
ANSWERS = {RAFT: {"model": RIGHT["model"]}, QUORUM: {"model": model_answer(), "log": PROGRAM.read_text("utf-8")}}


@pytest.fixture(scope="module")
def homes(tmp_path_factory):
    """The folder of a quiz on each build, with a student for each answer."""
    found = {build: tmp_path_factory.mktemp(build, numbered=False) for build in ANSWERS}
    for build, home in found.items():
        hand_in(home / "in", ANSWERS[build], build)
        assert quiz(home, list(ANSWERS[build]), "--seed", SEED) == 0
    return found


def check_sheet(home, build, login):
    exam = exams(home)[login]
    assert parts(exam) == [3] * (3 if build == RAFT else 2)
    results = (json.loads(path.read_bytes()) for path in home.glob("quiz/keys/drawn/*.json"))
    (result,) = (result for result in results if result["hand_in"] == login)
    printed = [[int(part["key"][0]) for part in question["solution"]["parts"]] for question in exam["questions"]]
    assert [keys_of(result["files"], question) for question in result["drawn"]["questions"]] == printed


@pytest.mark.parametrize(("build", "login"), [(build, login) for build in ANSWERS for login in ANSWERS[build]])
def test_a_right_answer_yields_a_full_sheet_with_right_keys(homes, build, login):
    check_sheet(homes[build], build, login)
