"""SWIM in large groups: how soon a crash is met, how often a running server is accused, and how fast updates spread.

Source: A. Das, I. Gupta, A. Motivala, "SWIM", DSN 2002. For a crash or an accusation, only the pings to one server are
drawn. The servers that exchange all messages are in `dslab.protocols.swim`.
"""

from __future__ import annotations

from collections.abc import Sequence
from math import ceil, exp, log

import numpy as np

BATCH = 1_000_000     # pings that are in memory at a time


def running_others(nodes: int, live: float) -> int:
    """How many of the other servers run, if that is the share `live` of them; at least one."""
    return max(1, round(live * (nodes - 1)))


def periods_to_first_probe(nodes: int, *, live: float = 1, trials: int = 200_000, seed: int = 1) -> float:
    """The mean number of periods until somebody pings a server that has crashed."""
    rng, waiting, periods = np.random.default_rng(seed), trials, 0
    while waiting:
        periods += waiting
        pings = rng.binomial(running_others(nodes, live), 1 / (nodes - 1), waiting)
        waiting = int((pings == 0).sum())
    return periods / trials


def expected_periods(nodes: int, live: float = 1) -> float:
    """The same by the paper's formula, which approaches 1 / (1 - e^-live) in a large group."""
    return 1 / (1 - (1 - 1 / (nodes - 1)) ** running_others(nodes, live))


def false_alarms(nodes: int, loss: float, helpers: int, *, live: float = 1, trials: int = 200_000,
                 seed: int = 1) -> float:
    """How often in one period a running server is pinged and no ack arrives, not even through a helper."""
    rng, running = np.random.default_rng(seed), running_others(nodes, live)
    pings = rng.binomial(running * trials, 1 / (nodes - 1))
    unanswered = pings - rng.binomial(rng.binomial(pings, 1 - loss), 1 - loss)
    alarms = 0
    for done in range(0, unanswered, BATCH):
        count = min(BATCH, unanswered - done)
        on_the_way = rng.hypergeometric(running - 1, nodes - 1 - running, min(helpers, nodes - 2), count)
        for _message in ("ping request", "ping", "ack", "ack passed on"):
            on_the_way = rng.binomial(on_the_way, 1 - loss)
        alarms += int((on_the_way == 0).sum())
    return alarms / trials


def expected_false_alarms(loss: float, helpers: int, live: float = 1) -> float:
    """The paper's formula for a large group: the false alarms about one server in the time that a detection takes."""
    return live * (1 - (1 - loss) ** 2) * (1 - live * (1 - loss) ** 4) ** helpers / (1 - exp(-live))


def news_arrivals(nodes: int, *, regular: bool = True, loss: float = 0, trials: int = 200, seed: int = 1) -> np.ndarray:
    """After how many periods each server hears what server 0 knows, if every ping and ack carries it; a row a trial.

    Messages take no time. With `regular`, each server pings once a period, at its own moment. Otherwise a random server
    sends each ping, as the paper's formula assumes. Some then stay silent for long, so more miss the update.
    """
    rng, rows = np.random.default_rng(seed), np.arange(trials)
    heard = np.full((trials, nodes), np.inf)
    heard[:, 0] = 0
    moments = rng.random((trials, nodes))
    order, period = moments.argsort(axis=1).T, 0
    while np.isinf(heard).any():
        for due in order:
            source = due if regular else rng.integers(nodes, size=trials)
            target, now = (source + rng.integers(1, nodes, trials)) % nodes, period + moments[rows, due]
            arrives = np.ones(trials, dtype=bool)
            for sender, receiver in ((source, target), (target, source)):
                arrives &= rng.random(trials) >= loss
                new = arrives & np.isfinite(heard[rows, sender]) & np.isinf(heard[rows, receiver])
                heard[rows[new], receiver[new]] = now[new]
        period += 1
    return heard


def unrefuted(arrivals: np.ndarray) -> float:
    """The share of false alarms that remain if the accused server has 3 ln n periods to hear of one and deny it."""
    there, back = arrivals[:, 1:], np.roll(arrivals[:, 1:], 1, axis=0)
    return float((there + back > 3 * ceil(log(arrivals.shape[1]))).mean())


def table(sizes: Sequence[int]) -> str:
    """Returns a table of how many SWIM protocol periods pass until a crashed server is first pinged.

    `sizes` lists the numbers of servers to compare. Each row shows the measured mean beside the paper's prediction.
    """
    if not all(isinstance(nodes, int) and 2 <= nodes <= 10**9 for nodes in sizes):
        raise ValueError(f"each size must be a whole number from 2 to 1,000,000,000, but the sizes are {sizes!r}")
    rows = [f"{nodes:>9,}{periods_to_first_probe(nodes):>19.2f}{expected_periods(nodes):>22.2f}" for nodes in sizes]
    return "\n".join(["  servers   measured periods   the paper's formula", *rows])
