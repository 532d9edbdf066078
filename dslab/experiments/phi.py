"""When phi reaches a threshold, and how often that is a false alarm, if gaps have a normal distribution.

Source: N. Hayashibara et al., "The Phi Accrual Failure Detector", SRDS 2004.
"""

from __future__ import annotations

from collections.abc import Sequence
from statistics import NormalDist
from typing import NamedTuple

import numpy as np

from dslab.protocols.phi_accrual import crossing


class Learned(NamedTuple):
    """A detector that knows only its window of gaps: its mean timeout in ms, and the share of gaps that were longer."""

    timeout: float
    false_alarms: float


def learn(threshold: float, mean: float, sd: float, *, window: int = 1000, loss: float = 0, trials: int = 1_000_000,
          seed: int = 1) -> Learned:
    """Judges `trials` gaps, each by the `window` before it. A lost heartbeat makes a gap longer by `mean`.

    This is the paper's model, so a gap can be negative if `sd` is large, and there is no lowest standard deviation.
    """
    rng, count = np.random.default_rng(seed), window + trials
    excess = rng.normal(0, sd, count) + mean * (rng.geometric(1 - loss, count) - 1)     # over the mean

    def means(values: np.ndarray) -> np.ndarray:
        sums = np.concatenate(([0], values[:-1].cumsum()))
        return (sums[window:] - sums[:-window]) / window

    centres = means(excess)
    spreads = np.sqrt(np.maximum(means(excess**2) - centres**2, 0))
    allowed = np.maximum(centres - spreads * NormalDist().inv_cdf(10**-threshold), -mean)
    return Learned(mean + float(allowed.mean()), float((excess[window:] > allowed).mean()))


def table(thresholds: Sequence[float], *, mean: float, sd: float) -> str:
    """Returns a table of the timeout and the false alarms of a phi accrual detector for each of `thresholds`.

    The table shows both the predicted and the measured false alarms per million heartbeats. The gaps between heartbeats
    have the given `mean` and standard deviation `sd`, in ms.
    """
    if not all(0 < threshold <= 100 for threshold in thresholds) or mean <= 0 or sd <= 0:
        raise ValueError("mean, sd and all thresholds must be positive, and no threshold may exceed 100")
    rows = [f"{one:>9g}{crossing(one, mean, sd):>9.1f} ms{10 ** (6 - one):>15,.0f}"
            f"{learn(one, mean, sd).false_alarms * 10**6:>12,.0f}" for one in thresholds]
    return "\n".join([f"{'false alarms per million':>48}", "threshold     timeout      in theory    measured", *rows])
