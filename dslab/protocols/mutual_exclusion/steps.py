"""The exercise of part 2.7. Each situation can occur in a run, so that every correct rule passes."""

from collections.abc import Callable, Iterator
from itertools import combinations, product
from typing import Any

from dslab.protocols.returned import yes_or_no
from dslab.sim import System

from .protocol import Server, Stamp, cluster


def _small_requests() -> Iterator[tuple[Any, ...]]:
    """A server has only ever entered with a request that is smaller than any which arrives later."""
    questions = dict.fromkeys((False, True), "Which request is the smaller one, and does that matter in this state?")
    for small, large in combinations(product(range(4), ("n1", "n10", "n2")), 2):
        if small[1] == large[1] or large[0] == 0:
            continue
        yield f"{small[1]} does not want the lock.", ("released", small, large), False, questions
        if small[0] > 0:
            yield f"{small[1]} is in the critical section.", ("held", small, large), True, questions
            yield "Both servers are waiting. Names are compared as strings.", ("wanted", small, large), True, questions
            yield "Both servers are waiting. Names are compared as strings.", ("wanted", large, small), False, questions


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
    *_small_requests(),
]


def deferring(answer: Callable[[str, Stamp, Stamp], bool]) -> System:
    """Returns a system of three servers that each want the lock twice, and call your function on every request.

    Args:
        answer: called as answer(state, mine, theirs), where `state` is "released", "wanted" or "held" and each request
            is a pair (timestamp, server). Your function must return True to defer the reply, or False to reply at once.
    """

    class Deferring(Server):
        def should_defer(self, state: str, mine: Stamp, theirs: Stamp) -> bool:
            return yes_or_no("should_defer", answer(state, mine, theirs))

    return cluster(3, server=Deferring, turns=2).replace(code=f"mutual_exclusion.steps.deferring({answer.__name__})")
