"""Judges a failure detector: a function that chooses a timeout from the gaps between the heartbeats so far."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial
from numbers import Real
from types import ModuleType
from typing import Any

from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calls import judged_result, try_calls
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.generated import try_generated
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import Printed, held_back
from dslab.check.exercises.situations import Situation
from dslab.check.exercises.wrong_calls import call_again
from dslab.protocols.failover.heartbeats import LEARNING, MEMORY
from dslab.sim.feedback import Condition
from dslab.sim.system import A_DAY

A_TIME = Condition(lambda ms: not isinstance(ms, bool) and isinstance(ms, Real) and ms < A_DAY and not ms < -A_DAY,
                   "a number of milliseconds")
QUESTIONS = (
    (IndexError, f"Initially, `gaps` contains only {LEARNING} items. Which item does your function access?"),
    (Condition(lambda value: value is not None), "Your result is used to set a timer. For how many milliseconds should "
                                                 "it run?"),
)


def judge_timeouts(name: str, answer: Callable[[list[int]], float], steps: ModuleType, *,
                   seeds: Iterable[int | None] = (None,), minutes: int = 15) -> CheckOutcome:
    """Checks the timeout that your failure detector chooses after each heartbeat of several recordings.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: a function that takes the gaps between heartbeats so far, oldest first, and returns a timeout in ms.
        steps: a module that creates the recordings and judges each timeout, such as `failover.steps`.
        seeds: the seeds of the recordings. None stands for those that the exercise describes.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a timeout is wrong, or the function raises an exception or does not return. During grading, a
            missing answer fails too.
    """
    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function. Define it with `def`, as in the original cell.")
    seeds = list(seeds)
    with held_back() as printed:
        try:
            for seed in seeds:
                _follow(name, answer, steps, seed, printed)
        except NotImplementedError as error:
            return not_answered(name, minutes, stub_used(error, answer))
    try_calls(name, answer, getattr(steps, "busy_calls", list)())
    try_calls(name, answer, getattr(steps, "calm_calls", list)())
    if None in seeds:  # a check with other seeds is hidden, and forgives a rule that barely misses
        for specification in getattr(steps, "specifications", list)():
            try_generated(name, answer, specification, seed=0)
    return right_answer(name, steps.RIGHT)


def _follow(name: str, answer: Callable[..., Any], steps: ModuleType, seed: int | None, printed: Printed) -> None:
    again = None
    for recording in steps.primaries(seed):
        gaps = recording.gaps
        for seen in range(LEARNING, len(gaps) + 1):
            case = Situation(f"The backup has seen {seen} gaps.", (gaps[:seen][-MEMORY:],), A_TIME, QUESTIONS)
            printed.begin()
            timeout = float(found := judged_result(name, answer, case))
            if lines := steps.judge(recording, seen, timeout, seed):
                raise wrong_answer(name, *lines, call=partial(call_again, answer, case.arguments, found))
            again = again or _again(case, timeout)
        if again:
            printed.begin()
            judged_result(name, answer, again)


def _again(case: Situation, timeout: float) -> Situation:
    """The first call once more, which exposes what a function carries from one recording into the next."""
    question = "Several backups share your function. What does it use besides `gaps`?"
    return Situation("Your function received the same gaps as in its first call but chose a different timeout.",
                     case.arguments, timeout, [(Condition(lambda value: True), question)])
