"""A question to be answered before the run shows the answer; in a chart that counts steps, the step."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from typing import Any

from dslab.common.first_answers import record_name
from dslab.sim import DslabError
from dslab.sim.schedule import to_us

from .progress.first_answers import ask_question, note_answers
from .progress.mistakes import note_mistake, note_right_answer, running_prediction

COUNTED_FROM = 3  # answers with the same confidence; fewer say nothing
_NUMBER = re.compile(r"-?\b\d[\d,]*(?:\.\d+)?")

# For each question whose outcome this kernel has shown: the confidence of the first answer, and whether it was right.
_first_answers: dict[tuple[str, ...], tuple[int | None, bool]] = {}
# By their record names, the ids of the course's questions that were asked and have had no wrong answer since.
_for_review: dict[str, str] = {}


class PredictionError(DslabError):
    """A prediction, or an answer to one, is not what it must be."""


def _shuffled(question: str, options: Sequence[tuple[str, ...]]) -> list[tuple[str, ...]]:
    """Return the options in an order that the question's text decides. Mere numbers only go up or down."""
    mixed = sorted(options, key=lambda option: sha256(f"{question} {option[0]}".encode()).digest())
    sizes = {option[0]: [float(digits.replace(",", "")) for digits in _NUMBER.findall(option[1])] for option in options}
    if len({_NUMBER.sub("", option[1], count=1) for option in options}) == 1:
        mixed.sort(key=lambda option: sizes[option[0]], reverse=mixed[0][0] < mixed[1][0])
    return mixed


@dataclass(frozen=True)
class Prediction:
    """A multiple-choice question about a run, which students answer before they watch it.

    Args:
        question: the question, which asks what will happen.
        options: at least two tuples (id, text, feedback). A fourth item may name the misconception behind an option.
        right: the id of the correct option.
        reveal: the simulated time in ms at which the run shows the answer.
        shuffle: True shuffles the options, always in the same way, so no option may refer to another by its position.

    Example:
        >>> from dslab import Lab, Prediction, at, raft
        >>> question = Prediction("One of three servers crashes. Can the others elect a leader?",
        ...                       [("yes", "Yes", "Two of three are a majority."),
        ...                        ("no", "No", "How many votes does a candidate need?")], right="yes", reveal=500)
        >>> lab = Lab(raft.cluster(3), schedule=[at(0, "crash", node="n1")], until=1_000, predict=question)
        >>> lab.answer("yes")
        >>> lab.feedback["right"]
        True
    """

    question: str
    options: Sequence[tuple[str, ...]]
    right: str
    reveal: float
    shuffle: bool = False

    def __post_init__(self) -> None:
        ids = [option[0] for option in self.options]
        if (
            len(ids) < 2
            or len(set(ids)) < len(ids)
            or any(len(option) not in (3, 4) for option in self.options)
        ):
            raise PredictionError("a prediction needs two or more options (id, text, feedback), each with a unique id")
        if self.right not in ids:
            raise PredictionError(f"the right option {self.right!r} is not among the options "
                                  f"({', '.join(map(repr, ids))})")
        if self.shuffle:
            object.__setattr__(self, "options", _shuffled(self.question, self.options))

    @property
    def _record_name(self) -> str:
        """Names the question in a student's first answers. A prediction has no id but its wording."""
        return record_name("prediction", self.question, sorted(option[0] for option in self.options))

    def _ask(self) -> None:
        """Is called by each widget that asks this question, so that the answer to it is saved."""
        ask_question(self._record_name)
        _for_review[self._record_name] = running_prediction()

    def _save(self, choice: str, confidence: int | None) -> None:
        """Saves an answer as soon as it is locked, because the student may never play the run to its outcome."""
        confidence = confidence if confidence in (1, 2, 3) else None
        how_sure = {"confidence": str(confidence)} if confidence else {}
        note_answers(self._record_name, {"choice": choice, **how_sure}, whole=True)
        if choice == self.right:
            note_right_answer(_for_review.get(self._record_name, ""))
        elif question_id := _for_review.pop(self._record_name, ""):
            wording = {"question": self.question, "options": self.options, "right": self.right}
            note_mistake(question_id, confidence=confidence, prediction=wording)

    def spec(self) -> dict[str, Any]:
        """What the browser may know before the answer is given."""
        options = [{"id": key, "text": text} for key, text, *_ in self.options]
        return {"question": self.question, "options": options, "reveal_us": to_us(self.reveal)}

    def option(self, choice: Any) -> tuple[str, ...]:
        """The option with this id.

        Raises:
            PredictionError: there is none.
        """
        for option in self.options:
            if option[0] == choice:
                return option
        raise PredictionError(
            f"there is no answer {choice!r}; choose one of {', '.join(o[0] for o in self.options)}"
        )

    def feedback(self, choice: str) -> dict[str, Any]:
        """What is shown once the run has passed the decisive moment."""
        return {
            "right": choice == self.right,
            "text": self.option(choice)[2],
            "answer_text": self.option(self.right)[1],
        }

    def outcome(self, choice: str, confidence: int | None, shown: bool) -> dict[str, Any]:
        """The feedback, the reason for the right answer, and how often answers with this confidence were right.

        An answer is counted once its outcome is `shown`. Later answers to the same question are not.
        """
        answers = _first_answers if shown else dict(_first_answers)
        key = (self.question, *(option[1] for option in self.options))
        answers.setdefault(key, (confidence, choice == self.right))
        self._save(choice, confidence)
        alike = [right for sure, right in answers.values() if sure == confidence]
        count = [sum(alike), len(alike)] if confidence in (1, 2, 3) and len(alike) >= COUNTED_FROM else None
        return {**self.feedback(choice), "answer_reason": self.option(self.right)[2], "count": count, "shown": shown}

    def record(self, choice: str, confidence: int | None) -> dict[str, Any]:
        """Returns a dict that records a student's answer for grading.

        `choice` is the id of the chosen option, and `confidence` says how sure the student was, from 1 to 3, or is
        None. The dict holds both, together with the "question", whether the choice is "right", and the "misconception"
        behind it, if there is one.
        """
        option = self.option(choice)
        return {
            "question": self.question,
            "choice": choice,
            "confidence": confidence,
            "right": choice == self.right,
            "misconception": option[3] if len(option) > 3 else None,
        }
