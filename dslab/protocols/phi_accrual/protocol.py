"""Phi is -log10 of the chance that a heartbeat still comes, if gaps have a normal distribution.

Source: N. Hayashibara, X. Défago, R. Yared, T. Katayama, "The Phi Accrual Failure Detector", SRDS 2004. The lowest
standard deviation is not in the paper; Akka's detector has one. Left out: the paper keeps 1,000 gaps, not 100.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import fsum, sqrt
from statistics import NormalDist

from dslab.protocols.failover.heartbeats import Dial, Rule

WINDOW = 100      # gaps
LOWEST_SD = 5     # ms; after very regular gaps, the smallest delay would otherwise look like a crash


def crossing(threshold: float, mean: float, sd: float) -> float:
    """The ms of silence after which phi reaches a threshold."""
    return max(0.0, mean - sd * NormalDist().inv_cdf(10 ** -threshold))     # 1 - 10 ** -17 would be rounded to 1


def fit(gaps: Sequence[float]) -> tuple[float, float]:
    """Mean and standard deviation."""
    mean = fsum(gaps) / len(gaps)
    return mean, sqrt(fsum([(gap - mean) * (gap - mean) for gap in gaps]) / len(gaps))


def timeout(gaps: Sequence[float], threshold: float) -> float:
    """How long to wait for the next heartbeat. It is rounded to microseconds, so all machines agree."""
    mean, sd = fit(gaps[-WINDOW:])
    return round(crossing(threshold, mean, max(sd, LOWEST_SD)), 3)


def detector(choose: Callable[[list[int], float], float] = timeout, *, threshold: int = 3) -> Rule:
    """Returns a phi accrual failure detector that you can pass to `show_detector`.

    Args:
        choose: called as choose(gaps, threshold) with the recent gaps between heartbeats in ms. Your function must
            return how many ms to wait for the next heartbeat.
        threshold: the value of phi at which the sender is suspected. A slider from 1 to 12 starts at this value.
    """
    return Rule(choose, Dial("Threshold", 1, 12, 1, threshold), memory=WINDOW)
