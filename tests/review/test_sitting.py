"""Which wrong answers are recorded, when they are due, and what a sitting asks."""

import json
from datetime import date, timedelta

import pytest

from dslab import Lab, Prediction, problems, raft
from dslab.authoring.folders import NOTEBOOKS
from dslab.common.contents import REVIEW, read_data
from dslab.exams import pages, scores
from dslab.problems import FalseLine, Problem, cards
from dslab.problems.keys import find_key
from dslab.release.files import names_below
from dslab.review import Review, widget
from dslab.review.questions import ProblemQuestion
from dslab.widgets.progress import mistakes
from dslab.widgets.progress.mistakes import DUE_DAYS, FILE, Mistakes

START = date(2030, 3, 1)
PROBLEM = "raft-question-old-leader"
QUESTIONS = read_data(NOTEBOOKS, REVIEW)["questions"]


@pytest.fixture(autouse=True)
def on_day(tmp_path, monkeypatch):
    """Work in an empty folder with the package's course, and return a function that sets the day."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "data").mkdir()

    def set_day(number):
        monkeypatch.setattr(mistakes, "today", lambda: START + timedelta(number))

    set_day(0)
    return set_day


def due_ids(folder):
    return [mistake.id for mistake in Mistakes(folder).due()]


def tell(review, do, **request):
    review._receive(review, {"do": do, "index": review.page["index"], **request}, [])
    return review.outcome


def test_a_question_returns_after_1_3_7_and_21_days_and_is_then_retired(tmp_path, on_day):
    mistakes.note_mistake(PROBLEM)
    for day in (1, 4, 11, 32):
        on_day(day - 1)
        assert due_ids(tmp_path) == []
        on_day(day)
        assert due_ids(tmp_path) == [PROBLEM]
        for _tab in range(2):
            Mistakes(tmp_path).add(PROBLEM, right=True)
    on_day(1000)
    assert due_ids(tmp_path) == []
    mistakes.note_mistake(PROBLEM)
    assert json.loads((tmp_path / DUE_DAYS).read_text()) == [str(START + timedelta(1001))]
    assert DUE_DAYS.as_posix() not in names_below(tmp_path)


def test_a_problem_is_recorded_only_when_a_person_gives_a_new_wrong_answer(tmp_path, on_day, monkeypatch):
    problems.check(PROBLEM, term=2)
    monkeypatch.setattr(cards, "request_of_person", lambda: {"content": {}})
    problems.check(PROBLEM, term=...)
    problems.check(PROBLEM, term="many")
    assert not (tmp_path / FILE).exists()
    problems.check(PROBLEM, term=2)
    on_day(1)
    problems.check(PROBLEM, term=2)
    assert due_ids(tmp_path) == [PROBLEM]


def test_a_confident_prediction_comes_first_in_a_sitting_of_ten(tmp_path, on_day, monkeypatch):
    for name in [name for name in QUESTIONS if "call" not in QUESTIONS[name]][:12]:
        mistakes.note_mistake(name)
    request = {"metadata": {}, "content": {"code": "Lab(system, predict=Prediction(**raft.questions.VOTER))"}}
    monkeypatch.setattr(mistakes, "request_of_person", lambda: request)
    Lab(raft.cluster(3), until=100, predict=Prediction(**raft.questions.VOTER)).answer("yes", 3)
    on_day(1)
    review = Review()
    assert (review.page["total"], review.page["question"]) == (10, raft.questions.VOTER["question"])
    assert tell(review, "answer", answer="no", confidence=2)["returns"] == "This question returns in 3 days."
    assert tell(review, "answer", answer="yes")["right"]
    for _ in range(10):
        tell(review, "next")
    assert review.page["text"].startswith("You still have 12 questions due.")


def test_a_summary_waits_for_a_readable_answer_and_damaged_lines_are_skipped(tmp_path, on_day):
    (tmp_path / FILE).write_text('[3]\n{"day": "2030-01-01", "id": "gone", "right": false}\n{"day": "20')
    mistakes.note_mistake(PROBLEM)
    on_day(1)
    review = Review()
    assert review.page["total"] == 1 and not review.page["lesson"]["summary"]
    fields = len(review.page["prompts"])
    assert list(tell(review, "answer", answer=["__import__('os')"] * fields)) == ["advice"]
    outcome = tell(review, "answer", answer=None)
    assert not outcome["right"] and "Raft" in outcome["summary"] and outcome["returns"].endswith("tomorrow.")


@pytest.mark.parametrize(
    "damage",
    [{"question": 1}, {"options": [[1, 2, 3], [4, 5, 6]]}, {"options": []}, {"right": "gone"}, {"reveal": 0}, None],
)
def test_a_prediction_whose_wording_is_damaged_is_not_due(tmp_path, on_day, damage):
    name = next(name for name in QUESTIONS if "call" in QUESTIONS[name])
    wording = {key: raft.questions.VOTER[key] for key in ("question", "options", "right")}
    mistakes.note_mistake(name, prediction=wording | damage if damage else [])
    on_day(1)
    assert due_ids(tmp_path) == []
    assert "still have" not in Review().page["text"]
    mistakes.note_mistake(name, prediction=wording)
    on_day(2)
    assert Review().page["question"] == wording["question"]


def test_mistakes_that_cannot_be_asked_are_counted_and_linked(tmp_path, on_day, monkeypatch):
    lessons = {"2.3": {"title": "2.3 Raft", "place": "02-consensus.ipynb", "cell": "raft-why", "summary": ""}}
    call = "Prediction(**raft.questions.VOTER)"
    unasked = {"lab": {"lesson": "2.3", "call": call}, "code": {"lesson": "2.3"}, "never-wrong": {"lesson": "2.3"}}
    questions = {PROBLEM: {"lesson": "2.3", "html": "<p>Why?</p>", "cited": "<p>R1.</p>"}}
    data = {"lessons": lessons, "questions": questions, "unasked": unasked}
    for module in (mistakes, widget):
        monkeypatch.setattr(module, "read_data", lambda folder, name: data)
    assert "unasked" not in Review().page
    monkeypatch.setattr(mistakes, "request_of_person", lambda: {"metadata": {}, "content": {"code": call}})
    Lab(raft.cluster(3), until=100, predict=Prediction(**raft.questions.VOTER)).answer("yes", 3)
    for name in ("code", PROBLEM):
        mistakes.note_mistake(name)
    on_day(1)
    review = Review()
    assert (review.page["total"], review.page["cited"]) == (1, "<p>R1.</p>")
    tell(review, "next")
    assert review.page["unasked"]["text"].startswith("Review cannot ask 2 of your mistakes.")
    places = [(place["place"], place["cell"]) for place in review.page["unasked"]["places"]]
    assert places == [("02-consensus.ipynb", "lab"), ("02-consensus.ipynb", "code")]
    titles = [place["title"] for place in review.page["unasked"]["places"]]
    assert titles == ["2.3 Raft, mistake 1 of 2", "2.3 Raft, mistake 2 of 2"]

    prediction = Prediction(**raft.questions.VOTER)
    Lab(raft.cluster(3), until=100, predict=prediction).answer(prediction.right, 3)
    mistakes.note_right_answer(PROBLEM)  # which Review can ask, so the lesson does not count
    review = Review()
    assert review.page["total"] == 1
    tell(review, "next")
    assert [place["cell"] for place in review.page["unasked"]["places"]] == ["code"]


def test_a_sitting_goes_on_if_the_record_cannot_be_written(tmp_path, on_day):
    mistakes.note_mistake(PROBLEM)
    on_day(1)
    review = Review()
    (tmp_path / FILE).unlink()
    (tmp_path / FILE).mkdir()  # unlike a permission, this also stops root
    assert "could not be saved" in tell(review, "answer", answer=None)["returns"]
    tell(review, "next")
    assert review.page["kind"] == "end"
    mistakes.note_mistake(PROBLEM)


def test_weak_topics_fill_a_sitting_but_are_never_due(tmp_path):
    scores.add_tries(tmp_path, {"a-0": ("placement", 33), "b-0": ("leases", 100)})
    review = Review()
    assert {turn.id for turn in review._turns} == {"placement"} and review.page["lesson"]["title"].startswith("3.4")
    assert tell(review, "answer", answer={"question": "c-0", "percent": 0})["summary"]
    assert scores.read_tries(tmp_path)["c-0"] == ("placement", 0) and not Mistakes(tmp_path).waiting()


def test_every_problem_can_be_answered_by_typing_into_fields():
    for name in (name for name in QUESTIONS if "call" not in QUESTIONS[name]):
        key = find_key(name)
        assert isinstance(key, Problem | FalseLine)
        if isinstance(key, FalseLine):
            continue
        models = [blank.model() for blank in key.blanks.values()]
        for spell in (repr, str):
            assert ProblemQuestion(key).judge(list(map(spell, models))).right, name
        for index, blank in enumerate(key.blanks.values()):
            for mistake, _ in blank.mistakes:
                fields = [repr(mistake if at == index else model) for at, model in enumerate(models)]
                assert not ProblemQuestion(key).judge(fields).right, (name, mistake)


def test_practice_gives_an_explanation_once():
    reasons = ["One moves.", "One moves. n1 is busy.", "Two move.", "n1 is busy."]
    assert pages.explanations(reasons) == [("A, B, D", "One moves. n1 is busy."), ("C", "Two move.")]
