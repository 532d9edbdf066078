"""Judges a function that gives the timeout of a phi accrual detector. Each usual slip has its own question."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from math import exp
from numbers import Real
from random import Random
from statistics import NormalDist, fmean, pstdev, stdev
from typing import Any

from dslab.check.exercises.calls import judge_calls
from dslab.check.exercises.outcome import CheckOutcome
from dslab.check.exercises.situations import Situation
from dslab.sim.feedback import Condition

WINDOW, LOWEST_SD = 100, 5      # as the exercise states them
RIGHT = "Your timeout adapts to the latest gaps and grows with the threshold."


def _about(gaps: list[int], below: float, *, lowest: float = LOWEST_SD, power: int = 1) -> Condition:
    """The time that the share `below` of gaps stay under, with either usual formula for the deviation, ±1 ms."""
    low, high = sorted(fmean(gaps) + max(sd(gaps) ** power, lowest) * NormalDist().inv_cdf(below)
                       for sd in (pstdev, stdev))
    return Condition(lambda found: isinstance(found, Real) and low - 1 <= float(found) <= high + 1, f"about {low:.0f}")


def _situation(story: str, gaps: list[int], threshold: float) -> Situation:
    latest, below = gaps[-WINDOW:], 1 - 10 ** -threshold
    mean, sd = fmean(latest), pstdev(latest)
    floor = f"These gaps have a standard deviation of {sd:.0f} ms. Which value should your function use instead?"
    chance = f"What probability of a false alarm does a threshold of {threshold:g} correspond to?"
    questions: list[tuple[Any, str]] = [
        (_about(latest, below, lowest=0), floor),
        (_about(latest, 1 - below), "Almost every gap is longer than this. What fraction of the gaps should be "
                                    "shorter?"),
        (_about(latest, 0.5), "This is the mean gap. How many gaps are longer than the mean?"),
        (_about(latest, 1 - exp(-threshold)), chance),
        (Condition(lambda found: isinstance(found, Real) and abs(mean + threshold * sd - float(found)) < 1),
         f"The threshold is not a number of standard deviations. {chance}"),
        (_about(latest, below, power=2), "The variance is the square of the standard deviation. Which do you need?"),
        (_about(gaps, below), "Your result still depends on old gaps. Which gaps should count?"),
        (_about(gaps[:WINDOW], below), "Your result is based on the oldest gaps. Which end of the list holds the "
                                       "latest ones?"),
        (Condition(lambda found: isinstance(found, Real)),
         f"The relevant gaps have a mean of {mean:.0f} ms and a standard deviation of {sd:.0f} ms. The chance of a "
         f"longer gap is 1 in {10**threshold:,.0f}. Which of these three values differs from yours?"),
        (Condition(lambda found: found is not None), "A timeout is a number of milliseconds. What does your function "
                                                     "return?"),
    ]
    if sd == 0:
        questions.append((ValueError, floor))
    return Situation(story, (gaps, threshold), _about(latest, below), questions)


def _random(seed: int) -> Situation:
    random = Random(f"phi/{seed}")
    gaps: list[int] = []
    for _ in range(2):
        mean, spread = random.randint(100, 2_000), random.choice((2, 20, 90))
        gaps += [mean + random.randint(-spread, spread) for _ in range(random.randint(5, 130))]
    return _situation("The heartbeat pattern has changed once.", gaps, random.randint(2, 24) / 2)


def judge_phi(name: str, answer: Callable[..., Any], *, seeds: Iterable[int] = (), minutes: int = 15) -> CheckOutcome:
    """Checks your function, which returns how many ms a phi accrual detector waits before it suspects a server.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name: the exercise's id.
        answer: your `answer(gaps, threshold)`, where `gaps` lists the ms between past heartbeats.
        seeds: the seeds of further, random calls.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a result is wrong, or the function raises an exception. During grading, a missing answer fails too.
    """
    situations = [
        _situation("The gaps alternate between 80 ms and 120 ms, and the threshold is 2.", [80, 120] * 5, 2),
        _situation("Heartbeats arrive about once a second, and the threshold is 8.", [900, 950, 1150] * 4, 8),
        _situation("A threshold need not be a whole number.", [60, 140] * 5, 1.5),
        _situation("The heartbeats have been very regular.", [99, 101] * 5, 3),
        _situation("All gaps so far have been equal.", [100] * 10, 3),
        _situation("The network was busy, but the last 100 gaps were more regular.",
                   [20, 380] * 10 + [90, 110] * 50, 3),
        _situation("The oldest of 100 gaps was very long.", [900] + [90, 100, 110] * 33, 12),
    ]
    return judge_calls(name, answer, [*situations, *map(_random, seeds)], right=RIGHT, minutes=minutes)
