"""The chat with a logical clock that a student writes, and the runs in which that clock is judged."""

from __future__ import annotations

from collections.abc import Callable
from numbers import Real
from typing import Any

from dslab.sim import NodeError, System, Trace, simulate

from .cases import PLANS, SLOW_LINK, random_script
from .protocol import ByNumber, cluster


def numbered(writing: Callable[[int], int], receiving: Callable[[int, int], int]) -> System:
    """Returns a chat whose peers call your two functions to compute the timestamp of each event.

    Args:
        writing: called with a peer's clock when it writes; returns the new clock, which the message carries.
        receiving: called with a peer's clock and the timestamp of an arriving message; returns the new clock.
    """

    class Numbered(ByNumber):
        def after_writing(self) -> int:
            return _number(writing, self.clock)

        def after_receiving(self, stamp: int) -> int:
            return _number(receiving, self.clock, stamp)

    return cluster(Numbered).replace(code=f"chat.steps.numbered({writing.__name__}, {receiving.__name__})")


def _number(answer: Callable[..., Any], *arguments: int) -> int:
    try:
        number: Any = answer(*arguments)
    except NotImplementedError:
        raise NodeError(f"{answer.__name__} is not written yet; fill it in and run this cell again") from None
    if isinstance(number, bool) or not isinstance(number, Real) or number % 1:
        raise TypeError(f"{answer.__name__}({', '.join(map(str, arguments))}) returned {number!r}; "
                        "it must return a whole number")
    return int(float(number))


def chats() -> list[Trace]:
    """Returns a list with the traces of two sample chats, on which your timestamps are tested.

    The first chat has five messages and a slow link from Ada to Cem. The second is the default chat of `chat.cluster`.
    """
    return [simulate(cluster(script=PLANS), seed=1, schedule=SLOW_LINK), simulate(cluster(), seed=1)]


def random_chats(*seeds: int) -> list[Trace]:
    """For each seed a longer chat in which messages overtake each other."""
    return [simulate(cluster(script=random_script(seed, 12), latency=(5, 300)), seed=seed) for seed in seeds]
