"""Where servers stand: on an ellipse, or for a topology so that neighbours are near each other and few links cross.

A graph is laid out by stress majorisation: distances on the page come close to those in it. That can get stuck, so
the best of several seeded starts counts. networkx.kamada_kawai_layout has the same aim, but needs scipy.
"""

from __future__ import annotations

import math
from bisect import bisect_left
from functools import lru_cache
from itertools import accumulate, combinations, pairwise
from random import Random

from dslab.sim.topology import Topology, both_ways, hops

ROUNDS, STARTS = 60, 8
MOST = 100                # servers; the time grows with the square of their number

Point = tuple[float, float]


def ellipse_places(count: int, across: float, down: float) -> list[Point]:
    """Points around (0, 0), clockwise from the top, with equal ways between them."""
    curve = [(across * math.sin(math.pi * i / 360), -down * math.cos(math.pi * i / 360)) for i in range(721)]
    walked = [0, *accumulate(math.dist(a, b) for a, b in pairwise(curve))]
    return [curve[bisect_left(walked, walked[-1] * i / count - 1e-6)] for i in range(count)]


def graph_places(topology: Topology | None) -> dict[str, Point] | None:
    """{server: (x, y)}, both from 0 to 1; None without a topology, or for more than MOST servers."""
    if not topology or len(topology) > MOST:
        return None
    near = both_ways(topology)
    rows = [hops(near, name) for name in near]
    apart = max(max(row.values()) for row in rows) + 1
    return dict(zip(near, _layout(tuple(tuple(row.get(name, apart) for name in near) for row in rows)), strict=True))


@lru_cache(maxsize=16)
def _layout(far: tuple[tuple[int, ...], ...]) -> list[Point]:
    count, dice = len(far), Random(1)
    if count == 1:
        return [(0.5, 0.5)]
    tries = []
    for _ in range(max(2, min(STARTS, 150 // count))):
        a, b, c, d = (far[int(dice.random() * count)] for _ in range(4))    # distances from four servers give a start
        tries.append(_relaxed([(a[i] - b[i] + dice.random(), c[i] - d[i] + dice.random()) for i in range(count)], far))
    pairs = list(combinations(range(count), 2))
    best = min(tries, key=lambda at: round(sum((math.dist(at[i], at[j]) / far[i][j] - 1) ** 2 for i, j in pairs), 3))
    xs, ys = map(_stretched, _lying(best))
    return [(round(1 - x if xs[0] > 0.5 else x, 3), round(y, 3)) for x, y in zip(xs, ys, strict=True)]


def _relaxed(at: list[Point], far: tuple[tuple[int, ...], ...]) -> list[Point]:
    for _ in range(ROUNDS):
        for i, (x, y) in enumerate(at):
            sx = sy = weights = 0.0
            for (u, v), want in zip(at, far[i], strict=True):
                if want:
                    stretch = want / (math.sqrt((x - u) * (x - u) + (y - v) * (y - v)) or 1e-9)
                    weight = 1 / (want * want)
                    sx += weight * (u + stretch * (x - u))
                    sy += weight * (v + stretch * (y - v))
                    weights += weight
            at[i] = sx / weights, sy / weights
    return at


def _lying(at: list[Point]) -> tuple[list[float], list[float]]:
    """All x and all y, turned to the least height, because pictures are wider than high."""
    turns = [(math.cos(math.radians(degrees)), math.sin(math.radians(degrees))) for degrees in range(180)]
    turned = [([x * c + y * s for x, y in at], [y * c - x * s for x, y in at]) for c, s in turns]
    return min(turned, key=lambda axes: round(max(axes[1]) - min(axes[1]), 6))


def _stretched(values: list[float]) -> list[float]:
    """From 0 to 1; a range shorter than one link stays in the middle."""
    low, high = min(values), max(values)
    return [max(0, 0.5 + (value - (low + high) / 2) / max(1, high - low)) for value in values]
