"""The exercise of part 2.7. Each situation can occur in a run, so that every correct rule passes."""

from collections.abc import Callable
from random import Random
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.protocols.returned import yes_or_no
from dslab.sim import System
from dslab.sim.specification import Specification

from .protocol import Server, Stamp, cluster


def _draw_requests(random: Random) -> tuple[str, Stamp, Stamp]:
    state = random.choice(("released", "held", "wanted", "wanted"))
    own_name, other_name = random.sample(("n1", "n2", "n3", "n10"), 2)
    lowest = random.choice((1, 1, 8, 98))  # close timestamps, so that they tie or differ in their number of digits
    mine = (lowest + random.randrange(3), own_name)
    theirs = (lowest + random.choice((0, 1, 2, 11)), other_name)
    if state == "wanted":
        return state, mine, theirs
    if state == "released" and random.random() < 0.3:
        return state, (0, own_name), theirs
    # A server has only ever entered with a request that is smaller than any which arrives later.
    return state, min(mine, theirs), max(mine, theirs)


def _must_defer(state: str, mine: Stamp, theirs: Stamp) -> bool:
    server: Any = None  # the rule reads only its arguments
    return Server.should_defer(server, state, mine, theirs)


def _story(state: str, mine: Stamp, theirs: Stamp) -> str:
    _, server = mine
    if state == "released":
        return f"{server} does not want the lock."
    if state == "held":
        return f"{server} is in the critical section."
    return "Both servers are waiting. Names are compared as strings."


def _harm(state: str, mine: Stamp, theirs: Stamp, is_deferred: bool) -> str:
    _, server = mine
    _, rival = theirs
    if not is_deferred:
        return f"{rival} no longer waits for {server}, so both can be in the critical section at the same time."
    if state == "released":
        return f"{server} sends deferred replies only when it leaves the critical section, so {rival} may wait forever."
    return f"{rival} has the smaller request and must defer too, so each server waits for the other forever."


SPECIFICATION = Specification(_draw_requests, _must_defer, draws=100, story=_story, harm=_harm)

DEFER = [
    ("n1 has never asked for the lock.", ("released", (0, "n1"), (1, "n2")), False,
     {True: "n1 does not want the lock. When would it send the deferred reply?"}),
    ("n2 is in the critical section.", ("held", (1, "n2"), (3, "n1")), True,
     {False: "n1 may have all other replies. What does it do when this one arrives?"}),
    ("Both servers are waiting, and n3 has the lower timestamp.", ("wanted", (4, "n3"), (7, "n1")), True,
     {False: "n1 gives way to the lower timestamp. What happens if n3 replies too?"}),
    ("Both servers are waiting, and n3 has the lower timestamp.", ("wanted", (10, "n1"), (9, "n3")), False,
     {True: "n3 defers its reply to n1. Who can enter if n1 defers too?"}),
    ("Both servers are waiting, with equal timestamps.", ("wanted", (5, "n1"), (5, "n2")), True,
     {False: "n2 gives way. If n1 replies too, both enter. What makes n1's request the smaller one?"}),
    ("Both servers are waiting, with equal timestamps.", ("wanted", (5, "n2"), (5, "n1")), False,
     {True: "If both defer, neither enters. Which of the two has to give way?"}),
    ("n1 has left the critical section.", ("released", (1, "n1"), (6, "n3")), False,
     {True: "Does n1's old request still compete for the lock?"}),
]


def deferring(answer: Callable[[str, Stamp, Stamp], bool], *, turns: int = 2, **options: Any) -> System:
    """Returns a system of three servers that compete for a lock, and call your function on every request.

    Args:
        answer: called as answer(state, mine, theirs), where `state` is "released", "wanted" or "held" and each request
            is a pair (timestamp, server). Your function must return True to defer the reply, or False to reply at once.
        turns: how often each server enters the critical section.
        options: other arguments of `mutual_exclusion.cluster`, such as orders=("AB", "BA").
    """

    class Deferring(Server):
        def should_defer(self, state: str, mine: Stamp, theirs: Stamp) -> bool:
            return yes_or_no("should_defer", answer(state, mine, theirs))

    given = keywords({"turns": turns, **options}, {"turns": 2})
    system = cluster(3, server=Deferring, turns=turns, **options)
    return system.replace(code=f"mutual_exclusion.steps.deferring({answer.__name__}{given})")
