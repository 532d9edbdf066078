"""Generated designs for the hidden check of `count-the-nines`. Students don't get this file, which has the answer."""

from __future__ import annotations

from itertools import product
from math import prod
from random import Random
from typing import Any

from dslab import Specification

MOST_SERVERS = 12
AVAILABILITIES = (0.0, 0.3, 0.5, 0.6, 0.75, 0.9, 0.9, 0.99, 0.999, 1.0)


def _design(random: Random, servers: int) -> Any:
    if servers == 1 and random.random() < 0.9:
        return random.choice(AVAILABILITIES)
    sizes = [1] * random.randint(min(2, servers), servers)
    for _ in range(servers - len(sizes)):
        sizes[random.randrange(len(sizes))] += 1
    parts = [_design(random, size) for size in sizes]
    return random.randint(1, len(parts)), parts


def _draw(random: Random) -> tuple[Any]:
    return (_design(random, random.randint(1, MOST_SERVERS)),)


def _availability(design: Any) -> float:
    if isinstance(design, float):
        return design
    needed, parts = design
    outcomes = [((1, up), (0, 1 - up)) for up in map(_availability, parts)]
    good = [case for case in product(*outcomes) if sum(works for works, _ in case) >= needed]
    return sum(prod(chance for _, chance in case) for case in good)


SPECIFICATION = Specification(_draw, _availability, draws=60)
