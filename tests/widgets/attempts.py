"""The notation for the ways to do a step of a lesson, and for the ways to just miss it.

An attempt is a list of gestures such as "118 crash Server", after which the run plays on. It may begin with an edit
of the cell, "OLD => NEW". A gesture's time is in ms, or one of these words:

    start     where the lab opens
    stop      where play stops, because the step before is done

A drop, a delay or a delivery names the sender and the receiver of its message. A partition names one side.
"""

from __future__ import annotations


class Step:
    """The attempts that must tick a step, and those that must not."""

    def __init__(self, *ways: str, misses: list[str]) -> None:
        assert ways
        assert misses
        self.ticks = dict.fromkeys(ways, True) | dict.fromkeys(misses, False)


BY_HAND = None  # the step has no condition
PLAY = ""
LEAVES_EARLY = "leave early"  # the miss of a step that asks only to watch until the end
