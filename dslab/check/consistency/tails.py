"""A violation of linearizability in a long history, shown by the few operations before it.

After a write that does not depend on the state, nothing matters that had ended before it began. So if the operations
from such a write on have no order, the history has none, and no other order of its beginning need be tried.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from .history import OK, Operation
from .smallest import ATTEMPT, smallest_part
from .wing_gong import Search, begun_by

LONG = 500                  # operations of one object; a tail is no longer, but for those that stay open


def failing_tail(search: Search, smallest: bool) -> tuple[int, list[int]] | None:
    """The operation that cannot be placed and a failing part, if they lie just before where a search has got to."""
    model, reached = search.model, max(search.furthest, search.doomed)
    if len(search.history) <= LONG or not reached:
        return None
    begun = [o for _, o in begun_by(search.history, (search.circle[reached] >> 1) - 1)]
    writes = [i for i in range(len(begun))[:-LONG:-1] if search.blind[i] and _answered(begun[i])]
    for back in (0, 1, 2, 3, 4, 6, 8, 16, 64, 256):
        if back >= len(writes):
            break
        tail = _from(begun, writes[back])
        short = Search(model, list(tail.values()))
        if short.run(ATTEMPT) is False:
            places, last = list(tail), short.stuck()
            if not smallest:
                return places[last], []
            known = [o for _, o in begun_by(short.history, last)]
            part = {places[i] for i in smallest_part(model, known, Search, short.steps, places.index(writes[back]))}
            source = (i for i in range(writes[back], -1, -1)
                      if any(model.shows(known[last], value) for value in model.wrote(begun[i])))
            return places[last], sorted(part | {next(source, writes[back])})
    return None


def _answered(one: Operation) -> bool:
    return one.status == OK and one.completed is not None


def _from(history: Sequence[Operation], write: int) -> dict[int, Operation]:
    """A write and all that can follow it, by position. What may also have preceded it need not be placed."""
    began, ended = history[write].invoked, history[write].completed
    assert ended is not None
    return {i: o if i == write or o.invoked > ended else replace(o, completed=None) for i, o in enumerate(history)
            if o.completed is None or o.completed >= began or o.status != OK}
