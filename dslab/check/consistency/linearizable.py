"""Linearizability: an order of all operations, each between its question and its answer, that the model allows.

Objects with different keys are judged apart (theorem 1), each by the search of wing_gong, in turns of a
growing number of steps, because one bad key ends it and a good one can take for ever.

Source: M. Herlihy, J. Wing, "Linearizability: A Correctness Condition for Concurrent Objects", ACM TOPLAS 12(3), 1990.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.sim.wording import listed

from .history import LEGAL, OK, UNKNOWN, VIOLATION, HistoryError, HistoryVerdict, Operation, in_order, told
from .objects import model_named
from .ordering import allowed
from .smallest import smallest_part
from .tails import failing_tail
from .wing_gong import FIRST_TURN, Search, begun_by

STEPS = 4_000_000           # of the model, of all keys together; each remembers at most one state
STALLED = 20_000            # steps after which a search should have got further


def check(history: Sequence[Operation], model: str, *, initial: Any = ..., steps: int | None = None,
          smallest: bool = True) -> HistoryVerdict:
    """Whether a history is linearizable.

    Args:
        history: operations. model: the kind of object.
        initial: what each object holds at the start; as the model says if not given.
        steps: most steps of the model, 1 or more; if not given STEPS, and more for a long history.
        smallest: whether to look for a smallest failing part.

    Returns:
        "unknown" only where the steps did not suffice.

    Raises:
        HistoryError: there is no such model, or an operation that it does not know.
    """
    steps = allowed(steps, STEPS, len(history), 200)
    if isinstance(steps, bool) or not isinstance(steps, int) or steps < 1:
        raise HistoryError(f"steps must be a whole number, 1 or more, not {steps!r}")
    kind = model_named(model)
    if initial is not ...:
        kind = kind._replace(initial=initial)
    keys: dict[Any, list[int]] = {}
    for i in in_order(history):
        o = history[i]
        kind.check(o)
        if o.status == OK or o.status == UNKNOWN and o.do not in kind.reads:
            keys.setdefault(o.key, []).append(i)
    searches = {key: Search(kind, [history[i] for i in mine]) for key, mine in keys.items()}
    bad = _in_turns(list(searches.values()), steps)
    tried = {"steps": sum(search.steps for search in searches.values()), "keys": len(searches)}
    asked = HistoryVerdict(UNKNOWN, "linearizable", model, tried=tried)
    if bad is not None:
        mine = next(keys[key] for key, search in searches.items() if search is bad)
        last, part = failing_tail(bad, smallest) or _failing(bad, smallest)
        stuck, shown = mine[last], tuple([mine[i] for i in part])
        return asked._replace(verdict=VIOLATION, stuck=stuck, smallest=shown, why=_why(history, stuck, shown))
    open_ = [key for key, search in searches.items() if not search.legal]
    if open_:
        several = f"{len(open_)} of {len(searches)} keys, starting with {told(open_[0])}"
        which = several if len(searches) > 1 else "it"
        return asked._replace(why=f"{tried['steps']:,} steps were not enough to decide {which}; allow more steps")
    orders = [[keys[key][i] for i in search.order()] for key, search in searches.items()]
    return asked._replace(verdict=LEGAL, witness=_merged(history, orders), why="this order explains every result")


def _failing(bad: Search, smallest: bool) -> tuple[int, list[int]]:
    last = bad.stuck()
    begun = begun_by(bad.history, last)
    part = smallest_part(bad.model, [o for _, o in begun], Search, bad.steps) if smallest else ()
    return last, [begun[i][0] for i in part]


def _in_turns(searches: list[Search], steps: int) -> Search | None:
    """Gives each search its turns until all are done or the steps are used up; the first that finds no order."""
    turn = FIRST_TURN                             # each further turn is twice as long
    going = sorted(searches, key=lambda search: len(search.history))
    while going and steps > 0:
        for search in going:
            before = search.steps
            if _fails(search, min(turn, steps)):
                return search
            steps -= search.steps - before
        going = [search for search in going if search.legal is None]
        turn *= 2
    return None


def _fails(search: Search, steps: int) -> bool:
    """Takes one turn. Where the search first gets no further in it, the operations just before are judged alone."""
    end = search.steps + steps
    while search.legal is None and search.steps < end:
        reached = search.furthest, search.left
        search.run(min(STALLED, end - search.steps))
        if search.legal is None and search.furthest == reached[0] and search.left >= reached[1]:
            if failing_tail(search, smallest=False):
                return True
            search.run(end - search.steps)
    return search.legal is False


def _merged(history: Sequence[Operation], orders: list[list[int]]) -> tuple[int, ...]:
    """One order of all operations that keeps those of each key, and real time."""
    points: list[tuple[int, int, int]] = []
    for order in orders:
        latest = 0
        for place, i in enumerate(order):         # each takes effect as soon as it and all before it were asked
            latest = max(latest, history[i].invoked) if place else history[i].invoked
            points.append((latest, len(points), i))
    return tuple([i for _, _, i in sorted(points)])


def _why(history: Sequence[Operation], stuck: int, part: Sequence[int]) -> str:
    """What is wrong, in one sentence."""
    others = [f"`{history[i]}`" for i in part if i != stuck]
    if not others:
        return f"`{history[stuck]}` cannot be placed in any valid order, whatever else happened"
    if len(others) > 6:
        others[5:] = [f"{len(others) - 5} more"]
    return f"`{history[stuck]}` cannot be placed in any valid order together with {listed(others)}"
