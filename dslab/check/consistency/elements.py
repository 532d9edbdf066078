"""Workloads judged element by element: queues that lose nothing, ids that are unique, sets that forget nothing.

Source: Jepsen's checkers of these names (https://github.com/jepsen-io/jepsen, jepsen.checker: total-queue, unique-ids,
set-full). Here nothing counts as lost that may have gone to somebody who was never answered, or may still be inside.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Sequence
from typing import Any

from .history import FAILED, LEGAL, OK, UNKNOWN, VIOLATION, HistoryError, HistoryVerdict, Operation, told
from .objects import shown_items


def total_queue(operations: Sequence[Operation], model: str = "total-queue") -> HistoryVerdict:
    """Whether what went into a queue came out, in any order, and nothing else did; that it comes out twice is allowed.

    Args:
        operations: enqueue, dequeue, and drain, which answers a list of all that was left.

    Returns:
        "unknown" where something is missing and may still be inside, or with a dequeue that was never answered.
    """
    _knows(operations, model, ("enqueue", "dequeue", "drain"))
    went_in: dict[Any, list[int]] = {}
    came_out: dict[Any, list[int]] = {}
    takes: dict[Any, list[int]] = {}                      # queue -> its dequeues and drains
    for i, one in enumerate(operations):
        if one.do != "enqueue":
            takes.setdefault(one.key, []).append(i)
        if one.do == "enqueue" and one.status != FAILED:
            went_in.setdefault((one.key, one.argument), []).append(i)
        elif one.do != "enqueue" and one.status == OK:
            taken = shown_items(one) if one.do == "drain" else () if one.result is None else (one.result,)
            for element in taken:
                came_out.setdefault((one.key, element), []).append(i)
    for (key, element), takers in came_out.items():
        first = min(takers, key=lambda i: _end(operations[i]))
        if not any(operations[i].invoked <= _end(operations[first]) for i in went_in.get((key, element), ())):
            return _wrong(model, (first,), f"{told(element)} was dequeued without having been enqueued")
    missing: dict[Any, list[int]] = {}
    for pair, those in went_in.items():
        sure = sorted([i for i in those if operations[i].status == OK], key=lambda i: _end(operations[i]))
        missing.setdefault(pair[0], []).extend(sure[len(came_out.get(pair, ())):])
    for key, those in missing.items():
        lost = _lost(operations, takes.get(key, []), those)
        if lost is not None:
            return _wrong(model, lost, f"{told(operations[lost[0]].argument)} was enqueued but never dequeued")
    unsure = sum(map(len, missing.values()))
    twice = sum(len(takers) > len(went_in[pair]) for pair, takers in came_out.items())
    details = {"came out": len(came_out), "missing": unsure, "too often": twice}
    if unsure:
        why = (f"{unsure:,} of the elements never came out, but may still be in the queue or have been dequeued by an "
               "unanswered request")
        return HistoryVerdict(UNKNOWN, model, model, why=why, details=details)
    why = "every enqueued element was dequeued" + (f", {twice:,} of them too many times" if twice else "")
    return HistoryVerdict(LEGAL, model, model, why=why, details=details)


def _lost(operations: Sequence[Operation], takes: Sequence[int], missing: Sequence[int]) -> tuple[int, int] | None:
    """An enqueue whose element is nowhere, and the drain that did not find it; or None.

    What was inside when a drain was asked was gone when that was answered. Of what the drain did not show, each open
    dequeue that was asked by then may have taken one, and an open drain everything.
    """
    here = [(i, operations[i]) for i in takes]
    drains = [(_end(one), i) for i, one in here if one.do == "drain" and one.status == OK]
    open_ = sorted([one.invoked for _, one in here if one.do == "dequeue" and one.status == UNKNOWN])
    all_ = min([one.invoked for _, one in here if one.do == "drain" and one.status == UNKNOWN], default=None)
    gone = [(min(after), i) for i in missing
            if (after := [drain for drain in drains if operations[drain[1]].invoked > _end(operations[i])])]
    for number, ((end, drain), i) in enumerate(sorted(gone), start=1):
        if (all_ is None or all_ > end) and bisect_right(open_, end) < number:
            return i, drain
    return None


def _end(one: Operation) -> int:
    return one.invoked if one.completed is None else one.completed


def unique_ids(operations: Sequence[Operation], model: str = "unique-ids") -> HistoryVerdict:
    """Whether no id was given twice.

    Args:
        operations: generate, which answers an id.
    """
    _knows(operations, model, ("generate",))
    given: dict[Any, int] = {}
    for i, one in enumerate(operations):
        if one.status == OK and given.setdefault(one.result, i) != i:
            return _wrong(model, (given[one.result], i), f"{told(one.result)} was issued twice")
    return HistoryVerdict(LEGAL, model, model, why="no id was issued twice", tried={"ids": len(given)})


def set_full(operations: Sequence[Operation], model: str = "set-full") -> HistoryVerdict:
    """Whether a set keeps every element that was known to be there: one that a read misses must show again later.

    An element is known once its add was answered or a read has shown it. A read that misses it, before another shows it
    again, is stale; that is allowed and counted. Ask for a linearizable `set` to forbid it.

    Args:
        operations: add, and read, which answers all elements.
    """
    _knows(operations, model, ("add", "read"))
    reads = [(i, one, frozenset(shown_items(one))) for i, one in enumerate(operations)
             if one.do == "read" and one.status == OK]
    known: dict[Any, tuple[int, int]] = {}                # element -> when it was known, by which operation
    tried: dict[Any, int] = {}                            # element -> when it was first asked for
    for i, one in enumerate(operations):
        if one.do == "add" and one.status != FAILED:
            element = one.key, one.argument
            tried[element] = min(tried.get(element, one.invoked), one.invoked)
            if one.status == OK and one.completed is not None:
                known[element] = min(known.get(element, (one.completed, i)), (one.completed, i))
    for i, one, shown in reads:
        end = _end(one)
        if len(shown) < len(shown_items(one)):
            element = Counter(shown_items(one)).most_common(1)[0][0]
            return _wrong(model, (i,), f"{told(element)} appears twice")
        for element in shown:
            if tried.get((one.key, element), end + 1) > end:
                return _wrong(model, (i,), f"{told(element)} is in the set but was never added")
            known[one.key, element] = min(known.get((one.key, element), (end, i)), (end, i))
    stale = checked = 0
    reads_of: dict[Any, list[tuple[int, Operation, frozenset[Any]]]] = {}
    for read in reads:
        reads_of.setdefault(read[1].key, []).append(read)
    for (key, element), (since, by) in known.items():
        mine = [(one.invoked, i, element in shown) for i, one, shown in reads_of.get(key, ())]
        later = [read for read in mine if read[0] > since]
        checked += bool(later)
        last = max((asked for asked, _, there in mine if there), default=-1)
        missed = [i for asked, i, there in later if not there and asked > last]
        if missed:
            return _wrong(model, (by, missed[-1]), f"{told(element)} was in the set but has been lost")
        stale += any(not there for _, _, there in later)
    details = {"elements": len(known), "stale": stale}
    if not checked:
        return HistoryVerdict(UNKNOWN, model, model,
                              why="no read took place after an element was known to be in the set", details=details)
    why = "no element was lost" + (f"; {stale:,} of {len(known):,} were missed by a stale read" if stale else "")
    return HistoryVerdict(LEGAL, model, model, why=why, details=details)


def _knows(operations: Sequence[Operation], model: str, names: tuple[str, ...]) -> None:
    for one in operations:
        if one.do not in names:
            where = f"line {one.line}: " if one.line else ""
            raise HistoryError(f"{where}a {model} does not support {one.do!r}, only {', '.join(names)}: choose another "
                               "model")


def _wrong(model: str, part: tuple[int, ...], why: str) -> HistoryVerdict:
    return HistoryVerdict(VIOLATION, model, model, None, part[-1], tuple(sorted(set(part))), why)
