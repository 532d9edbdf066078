"""The specification of the exercise choose-r-and-w. It is hidden because an answer could copy it."""

from __future__ import annotations

from itertools import product
from random import Random

from dslab import Specification
from dslab.lessons.quorums.quorum_choice import Table


def _draw(random: Random) -> tuple[Table, int, float, int]:
    n = random.randint(1, 5)
    while True:
        table = _draw_table(random, n)
        times = {ms for _, ms in table.values()}
        if len(times) == len(table):  # the task does not say which of two equally fast pairs wins
            break
    measured = [stale for stale, _ in table.values()]
    most_stale = random.choice((0, 0.1, 2, random.choice(measured)))
    return table, n, most_stale, random.randrange(n)


def _draw_table(random: Random, n: int) -> Table:
    read_ms = sorted(random.sample(range(1, 900), n))
    write_ms = sorted(random.sample(range(1, 900), n))
    table = {}
    for r, w in product(range(1, n + 1), repeat=2):
        stale = 0.0 if r + w > n else random.choice((0.0, 0.1, 0.5, 3.0, 12.5))
        table[r, w] = stale, (read_ms[r - 1] + write_ms[w - 1]) / 10
    return table


def _fastest(table: Table, n: int, most_stale: float, crashes: int) -> tuple[int, int] | None:
    for r, w in sorted(table, key=lambda pair: table[pair][1]):
        stale, _ = table[r, w]
        is_fresh = stale <= most_stale if most_stale else r + w > n
        if is_fresh and max(r, w) <= n - crashes:
            return r, w
    return None


def _harm(table: Table, n: int, most_stale: float, crashes: int, found: tuple[int, int] | None) -> str:
    if found not in table:
        return ""
    if max(found) > n - crashes:
        return "After the crashes that the store must tolerate, too few replicas are left for this pair."
    if _fastest({found: table[found]}, n, most_stale, crashes) is None:
        return "This pair allows more stale reads than the website tolerates."
    return "The website waits longer than it has to."


SPECIFICATION = Specification(_draw, _fastest, draws=120, harm=_harm)
