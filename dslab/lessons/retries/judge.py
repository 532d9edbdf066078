"""Judges a function that says how long a client waits before a retry, by what happens to a service and its users."""

from __future__ import annotations

import os
import random
import threading
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from statistics import fmean
from typing import Any, Protocol

from dslab.check.exercises.advice import with_advice
from dslab.check.exercises.answers import not_answered, stub_used
from dslab.check.exercises.calls import judged_result
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.situations import Situation
from dslab.sim.feedback import Condition

ASKED_AGAIN = 5  # clients, to see whether the function repeats itself
GROWTH = 1.25  # of the mean wait, from which on it counts as backoff and not as chance
QUESTIONS = [
    (Condition(lambda found: isinstance(found, bool)), "Which return value says how long to wait, and which one means "
                                                       "giving up?"),
    (Condition(lambda found: isinstance(found, int | float)), "How does your calculation arrive at this result?"),
    (Condition(lambda found: True), "Which single number says how long this client waits?"),
    (IndexError, "`tries` is 1 in the first call. When does your function give up?"),
]


class Exercise(Protocol):
    """What `judge_retries` needs; `retries.steps` has it."""

    EXPECTED: str
    RIGHT: str

    def is_wait(self, value: Any) -> bool: ...
    def drawn(self, function: Callable[[int], Any], clients: int = ...) -> tuple[Any, ...]: ...
    def judge(self, waits: tuple[Any, ...], seed: int | None) -> list[str]: ...
    def cost_in_words(self, waits: tuple[Any, ...]) -> str: ...


def judge_retries(name: str, answer: Any, exercise: Exercise, *, seeds: Iterable[int] = (),
                  minutes: int = 10) -> CheckOutcome:
    """Checks your retry policy by simulating clients that use it, and stops at the first run that fails.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: a function that takes the number of failed tries, and returns the ms to wait, or None to give up.
        exercise: an object whose `judge` runs the scenarios and returns lines that explain a failure, if there is one.
        seeds: the seeds of further runs with different users.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run or a call of the function goes wrong. During grading, a missing answer fails too.
    """
    if not callable(answer):
        raise wrong_answer(name, "the answer must be a function: define it with `def`, using the name given in the "
                                 "cell.")
    if "sleep" in getattr(getattr(answer, "__code__", None), "co_names", ()):  # hundreds of calls would take minutes
        raise wrong_answer(name, "Your function calls `sleep`, but it is the simulated client that waits.",
                           question="How can your function tell the client how long to wait?")
    expected = Condition(exercise.is_wait, exercise.EXPECTED)
    with held_back() as printed:

        def ask(tries: int) -> Any:
            if tries == 1:
                printed.begin()
            case = Situation(f"A client's request has failed on try {tries}.", (tries,), expected, QUESTIONS)
            return judged_result(name, answer, case)

        def drawn(*clients: int) -> tuple[Any, ...]:
            with _seeded_urandom(answer):
                return exercise.drawn(ask, *clients)

        try:
            first, waits, last = drawn(ASKED_AGAIN), drawn(), drawn(ASKED_AGAIN)
        except NotImplementedError as error:
            return not_answered(name, minutes, stub_used(error, answer))
    if not first == waits[:ASKED_AGAIN] == last:
        raise wrong_answer(
            name, "The check made the same calls twice, with the same numbers from the `random` module. Your function "
                  "returned different results, so its runs cannot be reproduced.",
            question="What does it use besides `tries` and the functions in `random`, such as `random.uniform`?")
    for seed in [None, *seeds]:
        if wrong := exercise.judge(waits, seed):
            raise wrong_answer(name, *wrong, call=lambda: drawn(1))
    verdict = right_answer(name, f"{exercise.RIGHT} {exercise.cost_in_words(waits)}")
    return with_advice(verdict, lambda: _expect_growth(name, waits))


@contextmanager
def _seeded_urandom(answer: Any) -> Iterator[None]:
    """Gives `secrets` and `SystemRandom` the same bytes each time, also in the grader. Other threads get real ones."""
    if hasattr(type(answer), "seed_urandom"):
        answer.seed_urandom(0)
        yield
        return
    thread, seeded, real = threading.get_ident(), random.Random(0), os.urandom

    def urandom(size: int) -> bytes:
        return seeded.randbytes(size) if threading.get_ident() == thread else real(size)

    os.urandom = vars(random)["_urandom"] = urandom
    try:
        yield
    finally:
        os.urandom = vars(random)["_urandom"] = real


def _expect_growth(name: str, waits: tuple[Any, ...]) -> None:
    """Raises CheckFailed if later waits are hardly longer than the first. The task allows that."""
    means = [fmean(client[retry] for client in waits if len(client) > retry) for retry in range(max(map(len, waits)))]
    if means and max(means) < GROWTH * means[0]:
        raise wrong_answer(name, "Your waits hardly grow. That is enough for these four runs, but a real client does "
                           "not know how long a fault will last.",
                           ("Your mean waits", ", ".join(f"{mean:.0f} ms" for mean in means[:5])),
                           question="With only a few tries, how can a client recover quickly from a short fault and "
                                    "also outlast a long one?")
