"""The exercise on Kademlia's lookup: servers that ask a function whom to ask next, and what it is tested on."""

from __future__ import annotations

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import System
from dslab.sim.specification import Specification

from . import protocol as kademlia
from .messages import FindNode, FindValue

NEW, WAITING, ANSWERED, SILENT = "new", "waiting", "answered", "silent"
MOST_WAITING = 3
_AT_ONCE = ("A query is an open question until its reply arrives. How many questions are open once your function's "
            "queries are sent?")

SITUATIONS: tuple[tuple[Any, ...], ...] = (
    ("The server at 1 begins a lookup of 8.", (8, {1: ANSWERED, 7: NEW, 15: NEW, 12: NEW, 10: NEW}, 4), [10, 12, 15],
     [([7, 10, 12], "7 is 0111, and 8 is 1000. How far apart are they in Kademlia?"),
      ([12, 10, 15], "`8 ^ 10` is 0010, and `8 ^ 12` is 0100. Which of these is the smaller number?"),
      ([7, 15, 12], "Which of these servers is nearest to the key?"),
      ([15, 12, 10], "Which of these servers is nearest to the key?"),
      ([10, 12, 15, 1], "The server at 1 has already answered. Does it need to be queried again?"),
      ([10, 12, 15, 7], _AT_ONCE)]),
    ("The server at 15 begins a lookup of 7.", (7, {15: ANSWERED, 0: NEW, 3: NEW, 4: NEW, 9: NEW}, 4), [4, 3, 0],
     [([3, 4, 0], "`7 ^ 3` is 0100, and `7 ^ 4` is 0011. Which of these is the smaller number?"),
      ([9, 0, 3], "That is Chord's clockwise order. How does Kademlia measure distance?"),
      ([0, 3, 4], "Which of these servers is nearest to the key?")]),
    ("None of the four nearest servers has been queried.", (8, {1: ANSWERED, 15: NEW, 12: NEW, 10: NEW, 9: NEW}, 4),
     [9, 10, 12], [([9, 10, 12, 15], _AT_ONCE)]),
    ("Two queries are still outstanding when the lookup learns of two more servers.",
     (8, {1: ANSWERED, 10: WAITING, 12: WAITING, 11: NEW, 9: NEW}, 4), [9],
     [([9, 11], _AT_ONCE), ([9, 10, 11], "The server at 10 has already been queried. Does it need to be queried "
                                         "again?")]),
    ("Two distant servers have not replied yet when the lookup learns of four nearer ones.",
     (8, {1: ANSWERED, 4: WAITING, 7: WAITING, 12: NEW, 11: NEW, 10: NEW, 9: NEW}, 4), [9],
     [([9, 10, 11], "The queries to 4 and 7 are still outstanding. Does your function count them?")]),
    ("Three queries are outstanding.", (8, {10: WAITING, 11: WAITING, 12: WAITING, 1: ANSWERED, 9: NEW}, 4), [],
     [([9], _AT_ONCE)]),
    ("k is 2, and the two nearest servers have answered.",
     (8, {1: ANSWERED, 7: NEW, 12: NEW, 10: ANSWERED, 9: ANSWERED}, 2), [],
     [(wrong, "The lookup has found the k nearest servers. If it continues, when will it end?")
      for wrong in ([12, 7], [12])]),
    ("k is 2, and the lookup has given up on the nearest server.",
     (8, {1: ANSWERED, 15: NEW, 12: NEW, 10: ANSWERED, 9: SILENT}, 2), [12],
     [([], "The server at 9 may have crashed. Which two servers should store the key now?"),
      ([12, 15], "The server at 10 has answered. Is it still one of the k nearest?"),
      ([9], "The lookup has given up on the server at 9. Which server takes its place?")]),
    ("k is 2. One of the two nearest servers has answered, and the other may still do so.",
     (8, {1: ANSWERED, 12: NEW, 10: ANSWERED, 9: WAITING}, 2), [],
     [([12], "The lookup has not given up on the server at 9. Which two servers are the nearest?")]),
    ("k is 2. A distant server has not replied yet when the lookup learns of two nearer ones.",
     (8, {1: ANSWERED, 7: WAITING, 10: NEW, 9: NEW}, 2), [9, 10],
     [([9], "How many queries may be outstanding at once? Does that depend on k?")]),
    ("One server is exactly at the key's position.", (0, {9: ANSWERED, 2: NEW, 0: NEW}, 2), [0, 2],
     [(wrong, "Its distance from the key is 0. Can any server be nearer?") for wrong in ([2], [2, 0])]),
)


def _draw_lookup(random: Random) -> tuple[int, dict[int, str], int]:
    space = random.choice((16, 16, 256))
    servers: dict[int, str] = {}
    for position in random.sample(range(space), random.randint(1, 10)):
        states = [NEW, NEW, NEW, ANSWERED, SILENT]
        if list(servers.values()).count(WAITING) < MOST_WAITING:
            states.append(WAITING)
        servers[position] = random.choice(states)
    key = random.randrange(space)
    k = random.randint(1, 6)
    return key, servers, k


def _to_ask(key: int, servers: dict[int, str], k: int) -> list[int]:
    by_distance = sorted(servers, key=lambda position: position ^ key)
    nearest = [position for position in by_distance if servers[position] != SILENT][:k]
    free_slots = MOST_WAITING - list(servers.values()).count(WAITING)
    return [position for position in nearest if servers[position] == NEW][:free_slots]


def _harm(key: int, servers: dict[int, str], k: int, found: list[int]) -> str:
    waiting = list(servers.values()).count(WAITING) + len(found)
    if waiting > MOST_WAITING:
        return f"The lookup would have {waiting} queries outstanding, but only three are allowed."
    expected = _to_ask(key, servers, k)
    if skipped := [position for position in expected if position not in found]:
        return f"The lookup does not query the server at {skipped[0]} now, although it is among the k nearest."
    if needless := [position for position in found if position not in expected]:
        return f"The lookup sends a needless query to position {needless[0]}."
    return ""


SPECIFICATION = Specification(_draw_lookup, _to_ask, draws=150, harm=_harm)


def _state(noted: str) -> str:
    """The exercise's word for what a lookup has noted about a server."""
    return WAITING if noted in ("asking", "overdue") else noted


def led_by(answer: Callable[..., Any], nodes: int = 16, **options: Any) -> System:
    """Returns a Kademlia network whose servers call your function to choose whom to query next in a lookup.

    Args:
        answer: called as answer(key, servers, k), where `servers` maps each known position to "new", "waiting",
            "answered" or "silent". The lookup seeks the `k` servers closest to `key`. The function must return a list
            of the positions to query now, all of which must be "new".
        nodes, options: the number of servers, and further options for `kademlia.cluster`.
    """

    class Asker(kademlia.Server):
        """A server whose lookups are led from outside."""

        def go_on(self, number: int) -> None:
            search = self.searches[number]
            key, task, asked = search["key"], search["task"], search["asked"]
            names = {self.position_of(name): name for name in sorted(search["known"])}
            states = {position: _state(asked.get(name, NEW)) for position, name in names.items()}
            chosen = answer(key, dict(states), self.k)
            if not isinstance(chosen, list) or any(states.get(position) != NEW for position in chosen):
                raise TypeError(f"{answer.__name__} returned {chosen!r}; it must return a list of positions of servers "
                                'whose state is "new"')
            for position in chosen:
                asked[names[position]] = "asking"
                self.send(names[position], FindValue(number, task[3]) if task[0] == "get" else FindNode(number, key))
                self.set_timer("patience", after=kademlia.PATIENCE)
            result = [name for name in search["known"] if asked.get(name) != SILENT][:self.k]
            if all(asked.get(name) == ANSWERED for name in result):
                self.finish(number, result)
            else:
                self.show(number)

    system = kademlia.cluster(nodes, server=Asker, **options)
    system.imports = "from dslab.protocols import kademlia"
    return system.replace(code=f"kademlia.asking.led_by({answer.__name__}, {nodes}{keywords(options)})")
