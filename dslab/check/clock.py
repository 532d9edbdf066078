"""Lets properties that read the time see it pass, because a deadline can run out while nothing happens."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from dslab.sim import Trace, World
from dslab.sim.records import records_of

TICK_US = 50_000
TICK_SHARE = 16  # in a long silence, a tick takes this fraction of the silence so far


class ClockedWorld(World):
    """A world that notes which properties read the time. It knows a property by its `memory`."""

    def __init__(self, servers: list[str], clients: list[str]) -> None:
        self._clock_readers: set[int] = set()
        self._change_readers: set[int] = set()
        super().__init__(servers, clients)

    @property
    def time_us(self) -> int:
        self._clock_readers.add(id(self.memory))
        return self._time_us

    @time_us.setter
    def time_us(self, value: int) -> None:
        self._time_us = value


class Tick(ClockedWorld):
    """The same world at a moment without an event. It notes which properties ask for the changed node all the same."""

    @property
    def changed(self) -> Any:
        self._change_readers.add(id(self.memory))
        return None


def moments(trace: Trace, world: ClockedWorld, replay: Iterator[World]) -> Iterator[ClockedWorld]:
    """Yields the world after each change of a node, as `replay` applies the events to it.

    Once a property has read the time, it also yields the world as a `Tick`: between changes and at the end.
    """
    has_clock = not (trace.source and trace.source.by_hand)
    times_us: list[int] = []  # of the events; few properties need them
    changed_us = asked_us = 0
    for _ in replay:
        if world.changed is not None:
            changed_us = asked_us = world._time_us
            yield world
        if not (world._clock_readers and has_clock):
            continue
        times_us = times_us or list(records_of(trace).select_events("time_us"))
        is_last = world.event + 1 == len(trace)
        while asked_us < trace.until_us:
            tick_us = min(trace.until_us, asked_us + max(TICK_US, (asked_us - changed_us) // TICK_SHARE))
            if not is_last and tick_us >= times_us[world.event + 1]:
                break
            world.time_us = asked_us = tick_us
            world.__class__, world.recorded = Tick, ()
            yield world
            world.__class__ = ClockedWorld


def needs_an_event(world: World, error: BaseException) -> bool:
    """Whether a property has failed in a tick because it took `world.changed` for a node."""
    if not isinstance(world, Tick) or id(world.memory) not in world._change_readers:
        return False
    if isinstance(error, AttributeError):
        return error.obj is None
    return isinstance(error, TypeError)
