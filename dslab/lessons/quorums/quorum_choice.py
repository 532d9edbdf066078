"""The exercise choose-r-and-w: the fastest quorums that are fresh enough and still work when replicas crash."""

from __future__ import annotations

from itertools import product

from dslab.check.exercises.situations import Situation
from dslab.experiments import pbs

Table = dict[tuple[int, int], tuple[float, float]]

AFTER_MS = 100  # from the end of a write to the read
RIGHT = "Your function finds the fastest pair that meets the limits, or reports that there is none."


def table(delays: str, n: int = 3, trials: int = 20_000) -> Table:
    """Measures the staleness and latency of every combination of read quorum R and write quorum W.

    Args:
        delays: the name of a latency distribution in `pbs.TRACES`, such as "LNKD-DISK".
        n: the number of replicas.
        trials: the number of writes simulated per combination.

    Returns:
        A dict that maps (R, W) to two numbers: how many of 1,000 reads are stale 100 ms after a write, and the sum of
        the 99.9th percentile read and write latencies in ms.
    """
    found = {}
    for r, w in product(range(1, n + 1), repeat=2):
        measured = pbs.measure(pbs.TRACES[delays], n=n, r=r, w=w, trials=trials)
        times = measured.summary()
        stale = 1000 * (1 - measured.consistent(AFTER_MS))
        found[r, w] = round(stale, 1), round(times["read_ms"] + times["write_ms"], 1)
    return found


# table(name, trials=100_000), kept here so that a check need not measure
DISK: Table = {(1, 1): (0.4, 11.9), (1, 2): (0.3, 21.3), (1, 3): (0.0, 107.5),
               (2, 1): (0.0, 12.8), (2, 2): (0.0, 22.2), (2, 3): (0.0, 108.4),
               (3, 1): (0.0, 15.4), (3, 2): (0.0, 24.8), (3, 3): (0.0, 111.0)}
YMMR: Table = {(1, 1): (44.8, 17.2), (1, 2): (41.9, 450.8), (1, 3): (0.0, 1851.0),
               (2, 1): (1.9, 43.7), (2, 2): (0.0, 477.3), (2, 3): (0.0, 1877.6),
               (3, 1): (0.0, 231.3), (3, 2): (0.0, 664.9), (3, 3): (0.0, 2065.1)}
WAN: Table = {(1, 1): (3.7, 55.2), (1, 2): (0.1, 170.8), (1, 3): (0.0, 248.2),
              (2, 1): (0.0, 203.0), (2, 2): (0.0, 318.6), (2, 3): (0.0, 396.0),
              (3, 1): (0.0, 205.7), (3, 2): (0.0, 321.3), (3, 3): (0.0, 398.6)}
SSD: Table = {(1, 1): (0.0, 1.3), (1, 2): (0.0, 2.3), (1, 3): (0.0, 4.7),
              (2, 1): (0.0, 2.2), (2, 2): (0.0, 3.2), (2, 3): (0.0, 5.6),
              (3, 1): (0.0, 4.9), (3, 2): (0.0, 5.9), (3, 3): (0.0, 8.2)}
# Invented, so that the visible check also has a store with more than three replicas.
_FOUR: Table = {(r, w): (2.0 * max(0, 4 - r - w), 3.0 * r + 7.0 * w) for r, w in product(range(1, 5), repeat=2)}

_FASTER = "This pair is fresh enough, but it is not the fastest such pair. Does your function compare them all?"
_UNSEEN = ("No stale read was measured with this pair. However, a write may have reached only n1 when a read queries "
           "n2 and n3. Which pairs rule that out?")

SITUATIONS = [
    Situation("With Yammer's delays, you accept 1 stale read in 1,000.", (YMMR, 3, 1, 0), (3, 1),
              {(1, 1): "This pair is the fastest. How many of its reads are stale?", (1, 3): _FASTER, (2, 2): _FASTER}),
    Situation("With Yammer's delays, you accept 5 stale reads in 1,000.", (YMMR, 3, 5, 0), (2, 1),
              {(3, 1): "A faster pair stays within this limit. Must R + W > N hold if some stale reads are allowed?"}),
    Situation("With spinning disks, you accept 0.4 stale reads in 1,000.", (DISK, 3, 0.4, 0), (1, 1),
              {(2, 1): "The fastest pair is exactly at the limit. Is that allowed?"}),
    Situation("With Yammer's delays, the store must work while one replica is down.", (YMMR, 3, 1, 1), (2, 2),
              {(3, 1): "Only two replicas are running. How many replies does a read wait for?",
               None: "Two replicas are still running. How large may R and W be?"}),
    Situation("With spinning disks, no read may ever be stale.", (DISK, 3, 0, 0), (3, 1), {(2, 1): _UNSEEN}),
    Situation("Across three data centres, no read may ever be stale, and one replica may be down.",
              (WAN, 3, 0, 1), (2, 2),
              {(1, 3): "Only two replicas are running. How many must confirm a write?", (2, 1): _UNSEEN}),
    Situation("With Yammer's delays, the store must work while two replicas are down.", (YMMR, 3, 1, 2), None,
              {(1, 1): "Only this pair works with one replica. Is it fresh enough?",
               ValueError: "No pair meets both limits. What should your function return then?",
               IndexError: "No pair meets both limits. What should your function return then?"}),
    Situation("With solid-state disks, no read may ever be stale.", (SSD, 3, 0, 0), (2, 2),
              {(1, 1): "No stale read was measured with this pair. Must its read and its write share a replica?"}),
    Situation("In a store with slow writes, you accept 1 stale read in 1,000.",
              (YMMR | {(1, 2): (0.8, 450.8)}, 3, 1, 0), (3, 1),
              {(1, 2): "This pair waits for the fewest replicas. Does the table say that it is the fastest?"}),
    Situation("With four replicas, no read may ever be stale, and one replica may be down.", (_FOUR, 4, 0, 1), (3, 2),
              {(3, 1): "There are four replicas here. Must a read of three meet a write to one?",
               (2, 2): "There are four replicas here. Must a read of two meet a write to two?"}),
    Situation("With four replicas, no read may ever be stale, and two replicas may be down.", (_FOUR, 4, 0, 2), None,
              {(2, 2): "There are four replicas here. Must a read of two meet a write to two?"}),
]
