"""The power of two choices: each request goes to the shortest of a few queues that were picked at random.

Sources: M. Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing", 2001 (the supermarket model);
Y. Azar, A. Broder, A. Karlin, E. Upfal, "Balanced Allocations", 1994 (balls into bins).

Requests arrive as a Poisson stream, and their work is exponential with mean 1. That is `protocols.balancing` with one
balancer and no latency. These loops leave out its messages, because an error of 0.1 % takes millions of requests.
"""

from __future__ import annotations

from collections import Counter
from math import fsum, sqrt
from statistics import fmean, linear_regression, stdev
from typing import NamedTuple

import numpy as np

BATCHES = 40
AT_ONCE = 1 << 15               # random numbers that are drawn together
MOST_REQUESTS = 50_000_000      # about half a minute
ONE_CHOICE_FACTOR = 20          # with one choice, times vary much more and a request costs much less


class Measured(NamedTuple):
    """The mean time from a request's arrival to its end, in units of the mean work, and how sure it is."""

    mean_time: float
    standard_error: float
    requests: int


def supermarket(load: float, choices: int, servers: int, *, requests: int = 5_000_000, seed: int = 1) -> Measured:
    """Starts with empty queues, lets them fill, and then measures.

    Args:
        load: the share of its time for which a server has work, between 0 and 1.
        choices: how many different servers a request compares.
        servers: how many there are.
        requests: about how many are measured; fewer at loads below 0.5, where queues hardly vary, and
            with one choice, `ONE_CHOICE_FACTOR` times as many.
        seed: any integer from 0.

    Raises:
        ValueError: see `check_supermarket`.
    """
    check_supermarket(load, choices, servers, requests)
    rng, warm_up = np.random.default_rng(seed), _warm_up(load, choices, servers)
    queues = _OneQueue(load, rng) if choices == 1 else _SortedQueues(load, choices, servers, rng)
    each = max(100, round(requests * min(1, 2 * load)) // BATCHES) * (ONE_CHOICE_FACTOR if choices == 1 else 1)
    queues.run(warm_up)
    times, loads = zip(*(queues.run(each) for _ in range(BATCHES)))
    # Most noise comes from batches that happen to bring more or less work than `load`. A straight line through the
    # batches, read at the true load, takes that noise out (a control variate).
    slope = linear_regression(loads, times).slope if len(set(loads)) > 1 else 0
    corrected = [time - slope * (seen - load) for time, seen in zip(times, loads)]
    return Measured(fmean(corrected), stdev(corrected) / sqrt(BATCHES), each * BATCHES)


def check_supermarket(load: float, choices: int, servers: int, requests: int) -> None:
    """Raises ValueError if there is no such system, or if measuring it would take minutes."""
    if not 0 < load < 1:
        raise ValueError(f"the load must be above 0 and below 1, not {load}")
    if not 1 <= choices <= servers:
        raise ValueError(f"choices must be from 1 to the number of servers ({servers}), not {choices}")
    if requests > MOST_REQUESTS:
        raise ValueError(f"{requests:,} requests would take too long; measure at most {MOST_REQUESTS:,}")
    if _warm_up(load, choices, servers) > MOST_REQUESTS:
        raise ValueError(f"at load {load}, the queues of {servers:,} servers would take too long to fill; choose a "
                         "lower load or fewer servers")


def _warm_up(load: float, choices: int, servers: int) -> int:
    """Requests after which the empty start is forgotten: many queues fill slowly, and a single one wanders far."""
    return round(10 * load * (servers if choices > 1 else 1) / (1 - load) + 20 / ((1 - load) * (1 - load)))


class _OneQueue:
    """With one choice, each server has a Poisson stream of its own, so one server stands for any number."""

    def __init__(self, load: float, rng: np.random.Generator) -> None:
        self.load, self.rng, self.wait = load, rng, 0.0

    def run(self, requests: int) -> tuple[float, float]:
        """The mean time and the load of the next requests, by Lindley's wait = max(0, wait + work - gap)."""
        sums = []
        for done in range(0, requests, AT_ONCE):
            work, gaps = self.rng.standard_exponential((2, min(AT_ONCE, requests - done)))
            walk = np.cumsum(work - gaps / self.load)
            waits = walk - np.minimum(np.minimum.accumulate(walk), -self.wait)
            self.wait = waits[-1]
            sums.append((waits.sum(), work.sum(), gaps.sum() / self.load))
        waited, worked, passed = map(fsum, zip(*sums))
        return (waited + worked) / requests, worked / passed


class _SortedQueues:
    """The lengths of all queues, longest first. The best of several choices is then simply the last of them.

    A step is a position in that list. From 0 up, a request arrives there. Counted from the end, with a negative
    number, that server finishes a request if it has one. Work has no memory, so all steps have the same chances.
    """

    def __init__(self, load: float, choices: int, servers: int, rng: np.random.Generator) -> None:
        self.load, self.rng, self.servers = load, rng, servers
        self.lengths = [0] * servers
        self.at_least = [servers]       # how many queues have at least 0, 1, 2, ... requests
        sizes = np.arange(servers, 1, -1)
        self.last_choice = np.cumprod(np.maximum(0, sizes - choices) / sizes)[::-1].copy()     # chance of <= position

    def run(self, requests: int) -> tuple[float, float]:
        """The mean time, by Little's law, and the share of busy servers while about so many requests arrive."""
        left, stride = round(requests * (1 + 1 / self.load)), max(64, self.servers // 2)
        looks = present = busy = 0
        for done in range(0, left, AT_ONCE):
            steps = self._draw(min(AT_ONCE, left - done))
            for start in range(0, len(steps), stride):
                self._take(steps[start:start + stride])
                looks += 1
                present += sum(self.at_least[1:self.lengths[0] + 1])
                busy += self.at_least[1]
        return present / (looks * self.servers * self.load), busy / (looks * self.servers)

    def _draw(self, count: int) -> list[int]:
        steps = self.rng.integers(-self.servers, 0, count)
        arrivals = np.flatnonzero(self.rng.random(count) < self.load / (1 + self.load))
        steps[arrivals] = np.searchsorted(self.last_choice, self.rng.random(len(arrivals)), side="right")
        self.at_least += [0] * (self.lengths[0] + count + 1 - len(self.at_least))
        return steps.tolist()

    def _take(self, steps: list[int]) -> None:
        """Of equally long queues, the first grows and the last shrinks, so that the list stays sorted."""
        lengths, at_least = self.lengths, self.at_least
        for step in steps:
            length = lengths[step]
            if step >= 0:
                length += 1
                first = at_least[length]
                lengths[first] = length
                at_least[length] = first + 1
            elif length:
                at_least[length] = last = at_least[length] - 1
                lengths[last] = length - 1


def fullest_bins(bins: int, choices: int, *, trials: int = 40, seed: int = 1) -> Counter[int]:
    """Throws as many balls as there are bins, each into the emptiest of some bins; a bin may be drawn twice.

    Returns:
        {balls in the fullest bin: in how many trials}.

    Raises:
        ValueError: see `check_bins`.
    """
    check_bins(bins, choices, trials)
    rng = np.random.default_rng(seed)
    fullest: Counter[int] = Counter()
    for _ in range(trials):
        balls = [0] * bins
        for done in range(0, bins, AT_ONCE):
            for drawn in zip(*rng.integers(0, bins, (choices, min(AT_ONCE, bins - done))).tolist()):
                balls[min(drawn, key=balls.__getitem__)] += 1
        fullest[max(balls)] += 1
    return fullest


def check_bins(bins: int, choices: int, trials: int) -> None:
    """Raises ValueError if a number is below 1, or if the trials would take minutes."""
    if min(bins, choices, trials) < 1:
        raise ValueError(f"bins, choices and trials must be at least 1, not {bins}, {choices} and {trials}")
    if max(bins, 100) * choices * trials > MOST_REQUESTS:
        raise ValueError("this many balls would take too long; choose fewer bins, choices or trials")
