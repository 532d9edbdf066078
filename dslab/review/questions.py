"""The kinds of question in a sitting. Each says what the page shows, and judges what the page sends back."""

from __future__ import annotations

import re
import secrets
from typing import Any, NamedTuple

from dslab.check.exercises.feedback import CheckFailed
from dslab.common.first_answers import read_literal
from dslab.exams import pages
from dslab.exams.compose import practice_question
from dslab.problems import FalseLine, Problem
from dslab.problems.keys import find_key
from dslab.problems.problem import Blank, Result, WrongFormError, quote
from dslab.widgets.predict import Prediction
from dslab.widgets.progress.mistakes import Mistake

_ABOUT_THE_LAB = re.compile(r"(?<=\. )[^.]*\b(?:lab|chart|cell) below\b[^.]*\.")


class Verdict(NamedTuple):
    """Whether an answer is right, and the paragraphs that say why. They may contain `code`."""

    right: bool
    replies: list[str]


class PredictionQuestion(NamedTuple):
    """A prediction without its lab. The answer is the id of an option."""

    prediction: Prediction

    def shown(self) -> dict[str, Any]:
        return {"kind": "prediction", **self.prediction.spec()}

    def judge(self, answer: str) -> Verdict:
        feedback = self.prediction.feedback(answer)
        replies = [feedback["text"]]
        if not feedback["right"]:
            _, text, reason, *_ = self.prediction.option(self.prediction.right)
            replies += [f"**The right answer:** {text}", reason]
        return Verdict(feedback["right"], replies)


class LineQuestion(NamedTuple):
    """The first false line of a proof. The answer is a line's index, and the picker explains it by itself."""

    key: FalseLine

    def shown(self) -> dict[str, Any]:
        lines = [line | {"reason": _without_lab(line["reason"])} for line in self.key.shown_lines()]
        return {"kind": "line", "lines": lines}

    def judge(self, answer: int) -> Verdict:
        first = self.key.first
        if self.key.lines[answer] == first:
            return Verdict(True, [])
        return Verdict(False, [f"**The first false line is {first.label}.** {_without_lab(first.reason)}"])


def _without_lab(reason: str) -> str:
    """Drop the sentence that sends the student to the lab below the question, which only the lesson has."""
    return _ABOUT_THE_LAB.sub("", reason).strip()


class ProblemQuestion(NamedTuple):
    """A problem. The answer is the text of each blank's field, or None if the student gives up."""

    key: Problem

    def shown(self) -> dict[str, Any]:
        return {"kind": "problem", "prompts": [blank.prompt for blank in self.key.blanks.values()]}

    def judge(self, answer: list[str] | None) -> Verdict:
        """Raise WrongFormError if a field is empty or unreadable, since that is no mistake about the subject."""
        replies = []
        for index, (name, blank) in enumerate(self.key.blanks.items()):
            field = f"Field {index + 1}"
            result = _judge_field(blank, name, answer[index].strip()) if answer else False
            if isinstance(result, WrongFormError):
                raise WrongFormError(f"{field}: {result}")
            if result is not True:
                hint = result.question if isinstance(result, CheckFailed) else ""
                replies.append(f"**{field}:** The right answer is {quote(blank.model())}. {hint}")
        return Verdict(not replies, replies)


def _judge_field(blank: Blank, name: str, text: str) -> Result:
    """Judge a field as a Python literal and as plain words, because students may type either. Nothing is run."""
    if not text:
        return WrongFormError("Write your answer there.")
    as_words = blank.result(name, text)
    as_literal = blank.result(name, read_literal(text))
    is_no_usable_literal = as_literal is False or isinstance(as_literal, WrongFormError)
    return as_words if as_words is True or is_no_usable_literal else as_literal


class FreshQuestion(NamedTuple):
    """A new question of *Test yourself*, which the page judges as it does in a lesson."""

    template: str

    def shown(self) -> dict[str, Any]:
        exam = practice_question(self.template, secrets.token_hex(8))
        return {"kind": "fresh", "form": pages.practice_questions(exam)}


DueQuestion = PredictionQuestion | LineQuestion | ProblemQuestion


def question_for(mistake: Mistake) -> DueQuestion | None:
    """Return the question behind a mistake; None if its key is gone."""
    key = find_key(mistake.id)
    if isinstance(key, FalseLine):
        return LineQuestion(key)
    if isinstance(key, Problem):
        return ProblemQuestion(key)
    if mistake.has_wording:
        return PredictionQuestion(Prediction(**mistake.prediction, reveal=0))
    return None
