"""Judges a function by how a system fares that calls it for its decisions, so every good policy passes."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Protocol

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.feedback import CheckFailed, WrongAnswerError, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.situations import Situation
from dslab.check.exercises.wrong_calls import wrong_call
from dslab.sim import DeterminismError
from dslab.sim.feedback import Condition


class Trial(Protocol):
    """One run. It lets an exception of the function through."""

    @property
    def story(self) -> str:
        """What happens in the run."""

    @property
    def result(self) -> str:
        """What the function must return, in words."""

    @property
    def arguments(self) -> str:
        """The question for a function that mistakes the types of its arguments."""

    def allows(self, found: Any, arguments: tuple[Any, ...]) -> bool:
        """Whether the system can go on with this result."""

    def judge(self, function: Callable[..., Any], /) -> tuple[str, str, str] | None:
        """What was expected, what happened, and a question; None if the run is good."""


class _BadCallError(Exception):
    """Ends a run; it holds the call's arguments and what came of it."""


def judge_policy(name: str, answer: Callable[..., Any], trials: Iterable[Trial], *, right: str = "",
                 minutes: int = 10) -> CheckOutcome:
    """Checks that a simulated system performs well enough when it uses your function as its policy.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: your function.
        trials: the `Trial` objects that describe the runs and their goals. They are tried in order until one fails.
        right: the text that you see after a correct answer.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run is not good enough, or a call gives no result that the system can use.
    """
    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function. Define it with `def`, using the name given in the "
                                 "cell.")

    def ask(*arguments: Any) -> Any:
        printed.begin()
        found = call_answer(answer, arguments)
        if isinstance(found, Raised) or not trial.allows(found, arguments):
            raise _BadCallError(arguments, found)
        return found

    with held_back() as printed:
        for trial in trials:
            try:
                finding = trial.judge(ask)
            except _BadCallError as bad:
                arguments, found = bad.args
                if isinstance(found, Raised) and isinstance(found.error, NotImplementedError):
                    return not_answered(name, minutes, stub_used(found.error, answer))
                raise _bad_call(name, answer, trial, arguments, found) from None
            if finding:
                raise WrongAnswerError(trial.story, *finding).failed(name, "Your function")
    return right_answer(name, right or "Your function did well in every run.")


def _bad_call(name: str, answer: Callable[..., Any], trial: Trial, arguments: tuple[Any, ...],
              found: Any) -> CheckFailed:
    if isinstance(found, Raised) and isinstance(found.error, DeterminismError):
        return wrong_answer(name, "Your function uses random numbers or a clock, so its runs cannot be reproduced.",
                            question="How can it decide from its arguments alone?")
    questions: list[tuple[Any, str]] = [(kind, trial.arguments) for kind in (TypeError, KeyError, AttributeError)]
    questions.append((Condition(lambda value: value is not None),
                      f"The result must be {trial.result}. What does your function return?"))
    expected = Condition(lambda value: trial.allows(value, arguments), trial.result)
    return wrong_call(name, answer, Situation(trial.story, arguments, expected, questions), found)
