"""Changing an answer, the moment of the outcome, and the count of how often one was right."""

from dslab import Lab, Prediction, show_reads
from dslab.lessons.debugging import photos
from dslab.protocols import ring


def question(text="Who leads?", reveal=5):
    return Prediction(text, [("a", "n3", "It is the highest."), ("b", "n1", "It is the lowest.")], "a", reveal)


def answered(text, choice, confidence, until=5):
    lab = Lab(ring.cluster(3), until=1000, predict=question(text))
    lab.answer(choice, confidence)
    lab.seek(until)
    return lab


def test_an_answer_can_be_changed_until_the_run_has_gone_on():
    lab = answered("?", "a", 1, until=0)
    lab.set_state({"prediction": {"choice": "b", "confidence": 3, "change": True}})
    assert (lab.prediction["choice"], lab.feedback["text"]) == ("b", "It is the lowest.")
    lab.seek(1)
    lab.seek(0)
    lab.set_state({"prediction": {"choice": "a", "confidence": 3, "change": True}})
    assert (lab.prediction["choice"], lab.feedback["right"], lab.feedback["shown"]) == ("b", False, False)


def test_an_outcome_stays_when_the_cursor_goes_back():
    lab = answered("?", "a", None)
    lab.seek(0)
    assert lab.feedback["shown"]


def test_the_moment_of_the_outcome_stays_when_play_extends_the_run():
    schedule = [photos.upload(0, "c1", "cat")]
    lab = Lab(photos.cluster(clients=1), schedule=schedule, until=800, predict=question(reveal=700))
    lab.answer("a", 1)
    last_event_us = lab.feedback["at_us"]
    lab._extend(lab.branch, 2_800_000)
    lab.seek(last_event_us / 1000)
    assert last_event_us < 700_000
    assert lab.feedback["shown"]


def test_each_question_counts_once_from_the_third_of_its_confidence_on():
    answered("never played", "a", 3, until=0)
    given = [("1", "a", 3), ("2", "b", 3), ("2", "a", 3), ("3", "a", 1), ("4", "a", 3), ("2", "a", 3), ("5", "a", None)]
    assert [answered(*one).feedback["count"] for one in given] == [None, None, None, None, [2, 3], [2, 3], None]
    reads = show_reads([b"add 1"], predict=question("6"))
    reads.prediction = {"choice": "b", "confidence": 3}
    reads.cuts = [2]
    assert reads.chart["feedback"]["count"] == [2, 4]
