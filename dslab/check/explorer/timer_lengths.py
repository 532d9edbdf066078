"""Tells whether a counterexample could happen if every timer took the time that its node asked for.

Each step gets its earliest time (difference constraints; Cormen et al., Introduction to Algorithms, 3rd ed., 24.4).
Only cause and effect order the steps, and messages take any time, so no arbitrary order causes a contradiction.
A timer that is overdue counts only if the failure is gone once it runs out as often as it is due.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence
from typing import NamedTuple

from dslab.sim import DslabError
from dslab.sim.guard import forbidden_calls
from dslab.sim.watchdog import watched

from .bounds import DUPLICATE, LOSS
from .dead_ends import Goal
from .handlers import OrderMatters
from .judge import Broken, PastMatters
from .runtime import HandlerFailed
from .space import Space
from .steps import Deed, Timers

MOST_STEPS = 200  # of a run that is examined
MOST_TICKS = 100  # times that one overdue timer is made to run out
Gaps = list[list[tuple[int, int]]]  # for each step: (another step, how many microseconds later it is at least)


class Timer(NamedTuple):
    """One setting of a timer. Steps count from 1, and 0 is the start."""

    node: str
    name: str
    set_in: int
    low_us: int
    high_us: int


def overdue_timer(space: Space, deeds: Sequence[Deed], goal: Goal | None) -> Timer | None:
    """Returns a timer that must take too long for these steps to fail, or None. `goal` is that of a dead end."""
    gaps, deadlines = _constraints(space, deeds)
    times = [0] * len(gaps)
    for step, later_steps in enumerate(gaps):
        for later, gap in later_steps:
            times[later] = max(times[later], times[step] + gap)
    unbounded = space.within(space.bounds._replace(timeouts=None))
    harmless = set()
    for step, timer in deadlines:
        if timer in harmless:
            continue
        gaps[step].append((timer.set_in, -timer.high_us))
        if postponed := _postponed(times, gaps, step):
            times = postponed
            continue
        for ticks in range(1, MOST_TICKS + 1):  # how often it is due, if it sets itself again
            gaps[step][-1] = timer.set_in, -(ticks + 1) * timer.high_us
            if _postponed(times, gaps, step):
                break
        gaps[step].pop()
        place = min(step, len(deeds)) - 1
        with forbidden_calls(unbounded.handlers), watched(unbounded):
            if not _fails(unbounded, deeds, goal, timer, place, ticks):
                return timer
        harmless.add(timer)
    return None


def _constraints(space: Space, deeds: Sequence[Deed]) -> tuple[Gaps, list[tuple[int, Timer]]]:
    """Returns the least gaps, and each (step, timer that runs until then). One more step stands for the failure."""
    end = len(deeds) + 1
    gaps: Gaps = [[(end, 0)] for _ in range(end)] + [[]]
    running = {
        node: {name: Timer(node, name, 0, *length) for name, length in timers if length}
        for node, timers in space.start_timers.items()
    }
    sent = [[space.flights.messages[number] for number in space.start_sent], *(deed.sent for deed in deeds)]
    latest: dict[str, int] = {}
    deadlines = []
    for step, deed in enumerate(deeds, 1):
        if deed.kind in (LOSS, DUPLICATE):
            continue
        timers = running.get(deed.node, {})
        gaps[latest.get(deed.node, 0)].append((step, 0))
        latest[deed.node] = step
        if deed.message is not None:
            gaps[next((k for k in range(step) if deed.message in sent[k]), 0)].append((step, 0))
        if deed.timer is not None:
            gaps[timers[deed.timer].set_in].append((step, timers[deed.timer].low_us))
        deadlines += [(step, timer) for timer in timers.values()]
        running[deed.node] = {
            name: Timer(deed.node, name, step, *length) if length else timers[name] for name, length in deed.timers
        }
    return gaps, deadlines + [(end, timer) for timers in running.values() for timer in timers.values()]


def _postponed(times: list[int], gaps: Gaps, first: int) -> list[int] | None:
    """Returns the earliest times after a step got a new constraint; None if the step would come after itself."""
    times, queue = list(times), deque([first])
    while queue:
        step = queue.popleft()
        for other, gap in gaps[step]:
            if times[other] < times[step] + gap:
                if other == first:
                    return None
                times[other] = times[step] + gap
                queue.append(other)
    return times


def _take(space: Space, state: int, deed: Deed) -> tuple[int, Timers]:
    """Takes this step or the most similar one, if there is any. Returns the next state and the node's timers."""
    possible = [(space.deed(step), step, new) for step, new in space.steps(state)]
    similar = [one for one in possible if _outline(one[0]) == _outline(deed)]
    if not similar:
        return state, ()
    taken, step, new = max(similar, key=lambda one: (one[0].message == deed.message, one[0].script == deed.script))
    return space.after(step, new), taken.timers


def _outline(deed: Deed) -> tuple[object, ...]:
    """Returns a step without what a punctual timer may change: the fields of its message, and the draws."""
    envelope = (deed.message[0], type(deed.message[2])) if deed.message else None
    return deed.kind, deed.node, deed.timer, deed.request, deed.join, deed.lies, envelope


def _fails(space: Space, deeds: Sequence[Deed], goal: Goal | None, timer: Timer, place: int, ticks: int) -> bool:
    """Whether the steps still lead to a failure if the timer runs out before `deeds[place]`, up to `ticks` times."""
    try:
        state = space.initial()
        for deed in deeds[:place]:
            state, _ = _take(space, state, deed)
        for _tick in range(ticks):
            state, timers = _take(space, state, Deed("timeout", timer.node, timer=timer.name))
            length = dict(timers).get(timer.name)
            if length is None or length[1] > timer.high_us:
                break
        for deed in deeds[place:]:
            state, _ = _take(space, state, deed)
        return goal is not None and goal.fails(space, state)
    except (Broken, HandlerFailed):
        return True
    except (DslabError, OrderMatters, PastMatters):
        return False
