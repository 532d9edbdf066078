"""Ring election with one decision from outside: what a server passes on; and the runs that judge it."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, product
from typing import Any

from dslab.protocols.as_code import keywords
from dslab.sim import title, violation
from dslab.sim.case import Case
from dslab.sim.case import at as _at
from dslab.sim.feedback import Condition

from ..returned import Decision, exactly, small_inputs
from . import protocol as ring

RINGS: dict[int, dict] = {       # by the number of servers: their numbers, in ring order, and who starts
    3: {"numbers": (2, 3, 1), "starters": None},
    4: {"numbers": (1, 4, 2, 3), "starters": ("n3",)},
    5: {"numbers": (3, 5, 1, 4, 2), "starters": None},
    6: {"numbers": (4, 2, 5, 6, 1, 3), "starters": ("n2",)},
    7: {"numbers": (6, 4, 7, 1, 3, 5, 2), "starters": ("n1", "n6")},
}


def right(nodes, **options):
    """Returns a ring of `nodes` servers, from 3 to 7, that run the correct election algorithm.

    `options`, such as latency=10, are passed to `ring.cluster`.
    """
    return ring.cluster(nodes, **RINGS[nodes], **options)


def _small_numbers() -> Iterator[tuple[Any, ...]]:
    for (low, high), marked in product(combinations((1, 2, 3, 4, 10), 2), (False, True)):
        questions = dict.fromkeys((low, high, None), "Which of the two numbers can still win, and has it been "
                                                     "forwarded?")
        yield "A higher number arrives.", (low, high, marked), high, questions
        yield "A lower number arrives.", (high, low, marked), None if marked else high, questions


def _allowed_number(own: int, received: int, marked: bool) -> Condition:
    return exactly(None if marked and received < own else max(own, received))


@small_inputs(_small_numbers, decision=Decision(_allowed_number))
def passing(answer, nodes, **options):
    """Returns a ring whose servers call your function to decide which number to pass on.

    Args:
        answer: called as answer(own, received, marked) with the server's number, the number that has arrived, and
            whether the server has already sent a number in this election. Your function returns the number to send to
            the next server, or None to send nothing.
        nodes: the number of servers, from 3 to 7.
        options: other arguments of `ring.cluster`, such as latency=10.
    """

    class Passer(ring.Server):
        """A server of the ring whose messages are decided outside."""

        named_in_task = ("Election",)
        shows = (*ring.Server.shows, "sent_again")

        def on_start(self):
            self.sent_again = None                       # its number, once it was passed on although marked
            super().on_start()

        def pass_on(self, received):
            passed = answer(self.number, received, self.marked)
            if passed not in (None, received, self.number) or isinstance(passed, bool):
                raise TypeError(f"{answer.__name__}({self.number}, {received}, {self.marked}) returned {passed!r}; it "
                                f"must return {self.number}, {received} or None")
            if passed == self.number and self.marked:
                self.sent_again = passed
            return None if passed is None else int(passed)

    system = ring.cluster(nodes, server=Passer, **RINGS[nodes], **options)
    system.imports = "from dslab.protocols import ring"
    system.always = (*system.always, nothing_twice)
    return system.replace(code=f"ring.steps.passing({answer.__name__}, {nodes}{keywords(options)})")


@title("Nothing twice")
def nothing_twice(world):
    """A server does not send its own number once that number, or a higher one, is already in transit."""
    server = world.changed
    if server is None or getattr(server, "sent_again", None) is None:
        return None
    return violation(f"{server.id} sends its number {server.sent_again} again, although that number or a higher one is "
                     "already in transit",
                     nodes=[server.id], expected="nothing", found=f"{server.sent_again}")


ALL_START = Case(
    "all-start",
    "All servers start at once, and a client asks who the leader is.",
    [_at(200, "request", command="?", to="n2")],
    until=2_000,
    nodes=5,
    catalogue="C2",
    question="A server becomes leader when its own number comes back. Which numbers must be forwarded, and which can "
             "be dropped?",
)

ASKED_LATER = Case(
    "asked-later",
    "All three servers start an election, and a client asks n1 who the leader is.",
    [_at(5, "request", command="?", to="n1")],
    until=2_000,
    question="Which number should come all the way round, and which should not?",
)

ONE_STARTS = Case(
    "one-starts",
    "Only n2, whose number is not the highest, starts an election. Then a client asks it who the leader is.",
    [_at(20, "request", command="?", to="n2")],
    until=310,
    nodes=6,
    question="n4 has the highest number but has not started an election. How does its number get into the ring?",
)

RING = (ALL_START, ASKED_LATER, ONE_STARTS)
OTHER_RINGS = (ONE_STARTS._replace(nodes=4, name="four", schedule=[_at(20, "request", command="?", to="n3")]),
               ALL_START._replace(nodes=7, seed=21, name="seven"))
