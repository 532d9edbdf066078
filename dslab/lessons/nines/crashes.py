"""Ten years of random crashes, hour by hour. Nothing here uses a formula, so a formula can be compared with it.

A design is the availability of one server, or a pair (k, parts) for a group that needs k of these designs.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable
from functools import lru_cache
from itertools import count
from random import Random
from typing import Any, NamedTuple

from dslab.sim import DslabError

YEARS = 10
HOURS = YEARS * 8_760
POWER = 0.98        # the availability of a power supply
MOST_ROWS = 18      # servers and groups that fit into a chart

Hours = frozenset[int]


class Row(NamedTuple):
    """A server, a group or a power supply, with the hours in which it is down. The whole service has depth 0."""

    name: str
    depth: int
    design: Any
    down: Hours

    @property
    def measured(self) -> float:
        """The share of the hours in which it works."""
        return 1 - len(self.down) / HOURS


@lru_cache(maxsize=32)
def independent(name: str, up: float) -> Hours:
    """The hours in which a server is down. Each name has its own random numbers."""
    draw = Random(f"downtime of {name}").random
    return frozenset([hour for hour in range(HOURS) if draw() >= up])


def on_one_supply(name: str, up: float) -> Hours:
    """The same for a server on the shared power supply. `up` includes the supply's failures, so it is at most POWER."""
    return independent(name, up / POWER) | supply().down


def supply() -> Row:
    """The shared power supply."""
    return Row("power", 1, POWER, independent("power", POWER))


def run(design: Any, crashes: Callable[[str, float], Hours] = independent, names: Iterable[str] = ()) -> list[Row]:
    """A row for the service, and below each group the rows of its parts. The servers are s1, s2, … or have `names`."""
    unused = iter(names or (f"s{number}" for number in count(1)))

    def rows(part: Any, depth: int) -> list[Row]:
        if isinstance(part, float):
            name = next(unused)
            return [Row(name, depth, part, crashes(name, part))]
        needed, parts = part
        below = [rows(one, depth + 1) for one in parts]
        failed = Counter(hour for one in below for hour in one[0].down)
        down = frozenset(hour for hour, many in failed.items() if len(parts) - many < needed)
        return [Row(f"{needed} of {len(parts)}", depth, part, down), *(row for one in below for row in one)]

    return rows(design, 0)


def checked(design: Any) -> Any:
    """A copy of a design that a student has typed, in the form that the exercise describes.

    Raises:
        DslabError: it is no design, or too large for a chart.
    """
    seen = count(1)

    def copy(part: Any) -> Any:
        if next(seen) > MOST_ROWS:
            raise DslabError(f"The chart can show at most {MOST_ROWS} servers and groups. Use a smaller design.")
        match part:
            case int() | float() if 0 <= part <= 1:
                return float(part)
            case int() | float():
                raise DslabError(f"A server's availability must be a number from 0 to 1, such as 0.99, not {part}.")
            case [int(needed), [*parts]] if 1 <= needed <= len(parts):
                return needed, [copy(one) for one in parts]
            case [int(needed), [*parts]]:
                raise DslabError(f"A group cannot require {needed} of {len(parts)} parts. It must require at least one "
                                 "and at most all of them.")
        raise DslabError(f"A design must be a number or a pair such as (1, [0.9, 0.9]), not {part!r:.60}.")

    return copy(design)
