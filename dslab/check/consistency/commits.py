"""A long history of transactions as a line to mend, for the levels that have one order of all commits.

A serial transaction is one node. With snapshots it is two: its start reads and its commit writes. That two writers of
an object do not overlap is a read too: the start takes a lock by writing it, and the commit must still find it so.

Source: R. Biswas, C. Enea, On the Complexity of Checking Transactional Consistency, OOPSLA 2019, section 4.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from math import inf
from typing import Any

from .dependencies import order_edges
from .history import FAILED, OK
from .levels import Level
from .mending import LIKELY, NOBODY, Found, Line, Read, likely
from .ordering import Arc, Budget
from .transactions import Transaction, Writers, list_orders

FAMILIES = ("prefix", "snapshot", "serial")
LOCK = object()


def commit_order(found: Sequence[Transaction], lists: bool, level: Level, budget: Budget,
                 timely: bool = False) -> Found:
    """Positions of transactions in the order of their commits; anomalies on their face are judged elsewhere.

    With `timely`, those that write commit in real time, as in most databases. That leaves far less to choose.

    Raises:
        OutOfBudget: undecided.
    """
    index = sorted([t for t, one in enumerate(found) if one.status != FAILED], key=lambda t: found[t].operation.invoked)
    asked = [found[t] for t in index]
    writers, begun = Writers(asked), [one.operation.invoked for one in asked]
    width = 1 if level.family == "serial" else 2
    commits = range(width - 1, width * len(asked), width)
    line = Line(width * len(asked), budget)
    arcs: list[Arc] = []
    repeats = not lists and any(len(those) > LIKELY for those in writers.by.values())
    current = _current(asked) if repeats and level.order == "realtime" else None
    for t, one in enumerate(asked):
        start, commit = width * t, commits[t]
        line.writes[commit] = tuple(one.writes)
        last = bisect_right(begun, inf if one.operation.completed is None else one.operation.completed) - 1
        line.reads[start] = tuple(_reads(writers, t, last, lists, commits, current))
        if start != commit:
            arcs.append((start, commit))
        if level.family == "snapshot":
            line.writes[start] = [(LOCK, key) for key in one.writes]
            line.reads[commit] = [Read(lock, (start,)) for lock in line.writes[start]]
        if one.status != OK:
            line.optional[commit] = range(start, commit + 1)
            if start != commit:
                line.optional[start] = ()
    if level.order is not None:
        arcs += [(commits[a], width * b) for a, b in order_edges(asked)[level.order == "realtime"]]
    if timely:
        those = [t for t, one in enumerate(asked) if one.writes]
        arcs += [(commits[those[a]], commits[those[b]]) for a, b in order_edges([asked[t] for t in those])[1]]
    for a, b in _appends(writers) if lists else ():
        for node in line.optional.get(commits[a], ()):
            del line.optional[node]
        if a != b:
            arcs.append((commits[a], commits[b]))
    order, core = line.mended(arcs)
    return Found(None if order is None else [index[node // width] for node in order if node in commits],
                 [index[t] for t in dict.fromkeys(node // width for node in core)])


def _reads(writers: Writers, t: int, last: int, lists: bool, commits: Sequence[int],
           current: Mapping[tuple[int, Any], list[int]] | None) -> Iterator[Read]:
    """A transaction's first read of each object; `last` is the last transaction to begin before its end."""
    for key, value in {key: value for _, key, value in reversed(writers.found[t].views)}.items():
        empty = value == () if lists else value is None
        written = value[-1] if lists and value else value
        able = [] if lists and empty else writers.leave(key, written)
        near = likely(able, last)
        if current is not None and len(able) > LIKELY:
            near = able[bisect_right(able, t):bisect_right(able, last)] + current[t, key]
        sources = [commits[w] for w in near if w != t] + [NOBODY] * empty
        if sources or len(able) > LIKELY or (key, written) not in writers.by:
            yield Read(key, sources, len(near) == len(able) or current is not None)


def _current(asked: Sequence[Transaction]) -> dict[tuple[int, Any], list[int]]:
    """(reader, register) -> who began before it and left what it read, unless that was overwritten in real time."""
    ends = [one.operation.completed if one.status == OK else None for one in asked]
    marks = [(one.operation.invoked, 0, t) for t, one in enumerate(asked)]
    marks += [(end, 1, t) for t, end in enumerate(ends) if end is not None]
    standing: dict[Any, list[int]] = {}
    found = {}
    for _, answered, t in sorted(marks):
        one = asked[t]
        for _, key, value in () if answered else reversed(one.views):
            found[t, key] = [w for w in standing.get(key, ()) if asked[w].writes[key][-1] == value]
        for key in one.writes:
            if answered:
                standing[key] = [w for w in standing[key] if (end := ends[w]) is None or end >= one.operation.invoked]
            else:
                standing.setdefault(key, []).insert(0, t)
    return found


def _appends(writers: Writers) -> Iterator[Arc]:
    """Who appended before whom. Whoever was read is the first of some pair, if only with itself."""
    last, shown = {}, set()
    for key, order in list_orders(writers.found)[0].items():
        shown.update([(key, value) for value in order])
        if known := [t for value in order for t in writers.able(key, value)]:
            last[key] = known[-1]
            yield from pairwise([*known, known[-1]])
    for t, one in enumerate(writers.found):
        yield from ((last[key], t) for key, own in one.writes.items() if key in last and (key, own[-1]) not in shown)
