"""The exercise on bounded loads: its situations and specification, and a measurement that uses the student's function.

Source: V. Mirrokni, M. Thorup, M. Zadimoghaddam, "Consistent Hashing with Bounded Loads", SODA 2018.
"""

from __future__ import annotations

from collections.abc import Callable
from math import ceil
from random import Random
from typing import Any

from dslab.sim.specification import Specification

from ..identifiers import identifier
from . import placement
from .placement_steps import clockwise
from .store import BITS

SERVERS = tuple(f"n{i}" for i in range(1, 9))
KEYS = 240

_THREE = [(40, "n1"), (120, "n2"), (200, "n3")]
_TWICE = [(40, "n1"), (80, "n2"), (160, "n1"), (200, "n3")]
_ROUND = "The ring has no end. Which point comes after the one at 200?"
_ENDS = [(error, _ROUND) for error in (IndexError, StopIteration, ValueError)]

SITUATIONS: tuple[tuple[Any, ...], ...] = (
    ("Three keys arrive, and every server has room.", (_THREE, [100, 10, 150], 2), ["n2", "n1", "n3"],
     [(["n1", "n2", "n3"], "The first key is at 100. Which server owns it, and where is that server in your list?"),
      (["n1", "n3", "n2"], "The first key is at 100. Which point do you reach first when you go clockwise?")]),
    ("Two keys lie exactly on points.", (_THREE, [120, 40], 2), ["n2", "n1"],
     [(["n3", "n2"], "Which server owns a key that lies exactly on a point?")]),
    ("A key lies after the last point.", (_THREE, [230], 2), ["n1"],
     [*_ENDS, (["n3"], _ROUND), ([], _ROUND), ([None], _ROUND)]),
    ("n1 owns three keys, but the limit is two.", (_THREE, [10, 20, 30], 2), ["n1", "n1", "n2"],
     [(["n1", "n1", "n1"], "n1 has two keys when the third arrives. Does it still have room?"),
      (["n1", "n2", "n3"], "n1 has one key when the second arrives. Is it full?"),
      (["n1", "n1"], "The third key must be stored, too. Where does it go?")]),
    ("The owner of the last key is full, and so is the next server.", (_THREE, [100, 10, 20], 1), ["n2", "n1", "n3"],
     [(["n2", "n1", "n2"], "The last key skips n1. Does your function test whether n2 has room?")]),
    ("n2 takes a key for which n1 has no room. Then a key of its own arrives.", (_THREE, [10, 20, 100], 1),
     ["n1", "n2", "n3"], [(["n1", "n2", "n2"], "When your function places the key at 20, which server's load does it "
                                               "increase?")]),
    ("The server with the last point is full.", (_THREE, [150, 160], 1), ["n3", "n1"],
     [*_ENDS, (["n3"], _ROUND), (["n3", "n2"], _ROUND), (["n3", "n3"], _ROUND), (["n3", None], _ROUND)]),
    ("The servers with the last point and with the first point are both full.", (_THREE, [150, 10, 160], 1),
     ["n3", "n1", "n2"],
     [(wrong, "The last key skips n3 and n1. Does your function go on from there?")
      for wrong in (["n3", "n1"], ["n3", "n1", "n1"], ["n3", "n1", None], StopIteration)]),
    ("n1 is full when the last key arrives. n2 has one key, and n3 has none.", (_THREE, [100, 10, 20, 30], 2),
     ["n2", "n1", "n1", "n2"],
     [(["n2", "n1", "n1", "n3"], "A reader goes clockwise and stops at a server with room. Would it find this key?")]),
    ("n1 has two points, and one key arrives at each.", (_TWICE, [10, 150], 1), ["n1", "n3"],
     [(["n1", "n1"], "Does the limit apply to each point or to each server?"),
      (["n1", "n2"], "The key at 150 skips the point at 160. Which point comes next?")]),
    ("Two different keys have the same position.", (_THREE, [10, 10], 1), ["n1", "n2"],
     [(wrong, "Each key needs room of its own. How does your function tell these two apart?")
      for wrong in (["n1"], ["n2"], ["n1", "n1"], ["n2", "n2"])]),
)


Points = list[tuple[int, str]]


def _draw_arrivals(random: Random) -> tuple[Points, list[int], int]:
    places = sorted(random.sample([0, 255, *range(10, 250, 15)], random.randint(1, 7)))
    points = [(place, random.choice(("n1", "n2", "n3", "n4", "n10"))) for place in places]
    # Mistakes show on a point, just after one, and at the ends of the ring.
    spots = [0, 255, *places, *((place + 1) % 256 for place in places)]
    positions = random.choices(spots, k=random.randint(1, 9))
    servers = {server for _, server in points}
    tightest_limit = ceil(len(positions) / len(servers))
    return points, positions, tightest_limit + random.choice((0, 0, 1))


def _placed(points: Points, positions: list[int], limit: int) -> list[str]:
    placed: list[str] = []
    for position in positions:
        with_room = [server for server in clockwise(points, position) if placed.count(server) < limit]
        placed.append(with_room[0])
    return placed


def _harm(points: Points, positions: list[int], limit: int, found: list[str]) -> str:
    if len(found) != len(positions):
        return ""
    for _, server in points:
        if found.count(server) > limit:
            return f"{server} stores {found.count(server)} keys, although it has room for only {limit}."
    return "A key is not on the first server that had room for it, which is where a reader stops looking."


SPECIFICATION = Specification(_draw_arrivals, _placed, draws=120, harm=_harm)


def measure(answer: Callable[..., Any], limit: int) -> str:
    """Returns a text table of how 240 keys are spread over eight servers, both by your function and without a limit.

    The keys are placed twice: first with one point on the ring per server, and then with sixteen.

    Args:
        answer: called as answer(points, positions, limit) with the ring's (position, server) pairs and the positions of
            the keys. Your function must return a list with the server of each key.
        limit: the maximum number of keys per server.
    """
    if limit * len(SERVERS) < KEYS:
        return f"With this limit, the servers do not have room for {KEYS} keys. Choose {KEYS // len(SERVERS)} or more."
    positions = [identifier(f"key{i}", BITS) for i in range(KEYS)]
    lines = []
    for each in 1, 16:
        ring = placement.points(SERVERS, each, BITS)
        owners = [placement.owner(ring, position) for position in positions]
        try:
            placed = answer([tuple(point) for point in ring], list(positions), limit)
        except NotImplementedError:
            return "The exercise is not answered yet. Write your function above, run its cell, and then run this one."
        if not isinstance(placed, list) or len(placed) != KEYS or any(name not in SERVERS for name in placed):
            return "Your function must return a list with one server per key. What does the check above say?"
        away = sum(name != owner for name, owner in zip(placed, owners, strict=True))
        lines += [_row("1 point each" if each == 1 else f"{each} points each", SERVERS),
                  _row("  without a limit", map(owners.count, SERVERS)),
                  _row("  your function", map(placed.count, SERVERS)),
                  f"  Keys not stored on their owner: {away} of {KEYS}", ""]
    return "\n".join(lines).rstrip()


def _row(label: str, values: Any) -> str:
    return f"{label:<18}" + "".join(f"{value:>4}" for value in values)
