"""Judges a function that decides for every server: first the form of its results, then runs of these servers."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, Protocol

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calls import judged_result, try_calls
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.runs import Exercise, judge_runs
from dslab.check.exercises.situations import Situation
from dslab.sim import Node
from dslab.sim.feedback import Condition

WRONG_FORM = [(Condition(lambda result: result is not None), "Which of the expected results do you mean here?")]
REMEMBERS = [(Condition(lambda result: True), "Servers do not share memory. Does your function use anything other than "
                                              "its arguments?")]


class Decisions(Exercise, Protocol):
    """What `judge_decisions` needs beyond that of `judge_runs`; `shop.steps` has it."""

    def calls(self) -> Iterable[tuple[str, tuple[Any, ...], str]]: ...
    def allowed(self, arguments: tuple[Any, ...], result: Any) -> bool: ...
    def server_with(self, decide: Callable[..., Any]) -> type[Node]: ...


def judge_decisions(name: str, answer: Any, exercise: Decisions, *, seeds: Iterable[int] = (),
                    minutes: int = 10) -> CheckOutcome:
    """Checks your function by running servers that use it, and judging the replies that their clients receive.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: your function.
        exercise: an object that describes the test: the arguments with which the function is first called on its own,
            the scenarios to run, and how each run is judged.
        seeds: the seeds of further, random runs.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a call or a run goes wrong. During grading, a missing answer fails too.
    """
    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function: keep the cell's original `def` line.")
    with held_back() as printed:
        again = []
        try:
            for story, arguments, words in exercise.calls():
                form = Condition(partial(exercise.allowed, arguments), words)
                result = judged_result(name, answer, Situation(story, arguments, form, WRONG_FORM))
                again.append(Situation("The same call returns a different result the second time.", arguments, result,
                                       REMEMBERS))
                printed.begin()
            for situation in again:
                judged_result(name, answer, situation)
                printed.begin()
        except NotImplementedError as error:
            return not_answered(name, minutes, stub_used(error, answer))
    try:
        verdict = judge_runs(name, exercise.server_with(answer), exercise, seeds=seeds, minutes=minutes)
    except CheckFailed as failed:
        if retry := failed.retry:
            failed.retry = retry._replace(play=lambda edited, *rest: retry.play(exercise.server_with(edited), *rest))
        raise
    try:
        try_calls(name, answer, getattr(exercise, "small_calls", list)())
    except NotImplementedError as error:
        return not_answered(name, minutes, stub_used(error, answer))
    return verdict
