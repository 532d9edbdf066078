"""The verdict on a history of transactions: what is wrong on its face, the smallest cycle, and the exact search.

A violation is found in three ways, and each is sound: an anomaly that the level forbids; a cycle of dependencies that
it forbids; or an exact search in which no order of versions is left. A verdict "ok" always comes from the search.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from dslab.sim.collector import uncollected

from .dependencies import cycles, list_edges, order_edges, register_edges
from .history import FAILED, LEGAL, OK, UNKNOWN, VIOLATION, HistoryError, HistoryVerdict, Operation, told
from .isolation import LARGEST, LONG, Searched, fits
from .levels import LEVELS, forbidden, implied, level_named, ruled_out
from .mending import ends_of
from .ordering import Budget, OutOfBudget, allowed
from .transactions import KINDS, Anomaly, Transaction, Writers, dirty, list_orders, lost_updates, transactions
from .workloads import WORKLOADS

STEPS = 3_000_000
NEAR = 300                        # transactions that are judged together where all are too many


@uncollected()
def check(operations: Sequence[Operation], model: str = "list-append", consistency: str = "serializable",
          steps: int | None = None) -> HistoryVerdict:
    """Whether transactions keep an isolation level.

    Args:
        operations: transactions (`do` is "txn").
        model: "list-append" or "rw-register".
        consistency: a name that `level_named` knows.
        steps: how many ways of choices each search may look at; if not given STEPS, and more for a long history.

    Returns:
        For "ok" an order of the transactions as witness (of weak levels one of many). For "violation" the transactions
        of the anomaly or of the smallest cycle. details: "anomalies" found, the weakest levels "ruled out" by them.

    Raises:
        HistoryError: there is no such level or model, or an operation is no such transaction.
    """
    level = level_named(consistency)
    found, wrong = anomalies(operations, model)
    names = list(dict.fromkeys(anomaly.name for anomaly in wrong))
    details = {"level": level, "anomalies": names, "ruled out": list(ruled_out(names))}
    bad = [anomaly for anomaly in wrong if anomaly.name in forbidden(level)]
    if bad:
        worst = min(bad, key=lambda anomaly: len(anomaly.operations))
        return HistoryVerdict(VIOLATION, consistency, model, None, _last(operations, worst.operations),
                              worst.operations, f"{worst.name}: {worst.why}", {"transactions": len(found)}, details)
    searched, budget = _searched(found, model, level, names, allowed(steps, STEPS, len(found)))
    part = _proved(found, model, level, searched.core, Budget(budget.steps))
    if searched.fits is None and len(found) > LARGEST:
        part = _nearby(found, model, level, Budget(budget.steps))
    tried = {"transactions": len(found), "ways": budget.spent}
    if searched.fits is None and not part:
        why = f"the search stopped after {budget.spent} attempts without finding a valid order or trying them all"
        writers = Writers(found)
        twice = [pair for pair in writers.by if model == "list-append" and len(writers.able(*pair)) > 1]
        if twice:
            why = f"{told(twice[0][1])} is appended to {told(twice[0][0])} twice, so reads cannot identify its writer"
        return HistoryVerdict(UNKNOWN, consistency, model, why=why, tried=tried, details=details)
    if searched.fits:
        witness = tuple(found[t].index for t in searched.order)
        return HistoryVerdict(LEGAL, consistency, model, witness,
                              why=f"there is a version order that satisfies {level}",
                              tried=tried, details=details)
    part = part or _smallest(found, model, level, budget)
    why = f"no version order for these transactions satisfies {level}"
    return HistoryVerdict(VIOLATION, consistency, model, None, _last(operations, part), part, why, tried, details)


def _searched(found: Sequence[Transaction], model: str, level: str, wrong: Sequence[str],
              steps: int) -> tuple[Searched, Budget]:
    """The search for a level, or for a stronger one that no anomaly rules out: its order will do too.

    In a long history stronger ones come first where the level leaves much to choose, for they narrow the choice.
    """
    stronger = [name for name in reversed(LEVELS) if level in implied(name) and set(wrong).isdisjoint(forbidden(name))]
    likely = ["strict-serializable", "prefix"] if len(found) > LONG and _repeats(found) else []
    if len(found) > LONG and LEVELS[level].family in ("causal", "view"):
        likely += ["prefix", "snapshot-isolation"]
    first = [name for name in likely if name in stronger]
    done: dict[tuple[Any, ...], tuple[Searched, Budget]] = {}
    own = LEVELS[level][:2]                               # levels of one family and order differ only in anomalies
    for name in [*first, level, *stronger]:
        if (graph := LEVELS[name][:2]) not in done:
            budget = Budget(steps)
            done[graph] = (searched := fits(found, model, name, budget)), budget
            if searched.fits or searched.fits is False and graph == own:
                return done[graph]
    return done[own]


def _repeats(found: Sequence[Transaction]) -> bool:
    left = [(key, values[-1]) for one in found if one.status != FAILED for key, values in one.writes.items()]
    return len(set(left)) < len(left)


def _proved(found: Sequence[Transaction], model: str, level: str, core: Sequence[int],
            budget: Budget) -> tuple[int, ...]:
    """A smallest failing part among the transactions of a proof; or (). Very many writers of one value are left out."""
    for ends in ends_of(core) if core else ():
        some = sorted({*ends, *_overwriters(found, ends[-16:])}) if LEVELS[level].order == "realtime" else ends
        part = _with_writers([found[t] for t in some], found)
        if fits(part, model, level, budget).fits is False:
            return _smallest(part, model, level, budget) if len(part) - len(some) <= LONG else tuple(some)
    return ()


def _overwriters(found: Sequence[Transaction], readers: Sequence[int]) -> Iterator[int]:
    """For each read, the last writer of its object that had ended before: it rules out older sources in real time."""
    for t in readers:
        for key in found[t].reads:
            ended = (u for u in range(t, -1, -1) if key in found[u].writes and found[u].status == OK
                     and (found[u].operation.completed or 0) < found[t].operation.invoked)
            yield next(ended, t)


def anomalies(operations: Sequence[Operation], model: str) -> tuple[list[Transaction], list[Anomaly]]:
    """The transactions of a history, and all anomalies that are found in it, the plainest first.

    Raises:
        HistoryError: as `check`.
    """
    found, wrong = transactions(operations, model)
    writers = Writers(found)
    wrong += dirty(found, writers, model)
    if model == "list-append":
        orders, more = list_orders(found)
        edges = list_edges(found, writers, orders)
    else:
        edges, more = register_edges(found, writers)
    edges["process"], edges["realtime"] = order_edges(found)
    wrong += more
    if model == "rw-register" or not any(len(writers.able(*pair)) > 1 for pair in writers.by):
        wrong += lost_updates(found, writers, model)
        wrong += cycles(found, edges)
    return found, [_certain(found, anomaly) for anomaly in wrong]


def _certain(found: Sequence[Transaction], anomaly: Anomaly) -> Anomaly:
    """The anomaly by the name that holds: who was never answered has committed only if dirty reads are forbidden."""
    if any(found[t].status == UNKNOWN for t in anomaly.operations):
        for name in ("G0", "cyclic-versions"):
            if anomaly.name.startswith(name):
                return anomaly._replace(name=anomaly.name.replace(name, "G1c"))
    return anomaly


def satisfied(operations: Sequence[Operation], model: str = "list-append",
              steps: int | None = None) -> tuple[str, ...]:
    """All levels that the history keeps for certain."""
    return tuple(level for level in LEVELS if check(operations, model, level, steps).verdict == LEGAL)


def judged(operations: Sequence[Operation], kind: str, name: str, steps: int | None = None) -> HistoryVerdict:
    """The verdict on what one of the recorded formats holds.

    Args:
        kind: "list-append", "rw-register", "bank", "set" or "long-fork".
        name: an isolation level; or the kind or its format itself, which asks what it is usually asked: strict
            serializability of transactions, the workload's own rule of a workload.
        steps: how many ways of choices may be looked at.

    Raises:
        HistoryError: the name is none of these for this kind.
    """
    plain = name.strip().lower()
    if kind in WORKLOADS:
        if plain == kind:
            return WORKLOADS[kind](operations)
        if kind != "long-fork":
            raise HistoryError(f"{kind} histories are judged by the model {kind!r}, not by {name!r}")
    if plain in (kind, "elle-append", "elle-register"):
        plain = kind
    return check(operations, kind if kind in KINDS else "rw-register", plain, steps)


def _nearby(found: Sequence[Transaction], model: str, level: str, budget: Budget) -> tuple[int, ...]:
    """A smallest failing part of a history that is too large to be judged whole, if it lies close together; or ()."""
    line = _by_end(found)
    writers = Writers(line)
    for start in range(0, len(line), NEAR // 2):
        near = line[start : start + NEAR]
        sources = {t for pair in _shown(near) for t in writers.able(*pair)}
        if budget.spent > budget.steps or len(sources) > 10 * LARGEST:
            break
        part = _with_writers(near, [line[t] for t in sources])
        if fits(part, model, level, budget).fits is False:
            return _smallest(part, model, level, budget)
    return ()


def _by_end(found: Sequence[Transaction]) -> list[Transaction]:
    """Transactions that may have happened, by when they were answered."""
    return sorted([one for one in found if one.status != FAILED],
                  key=lambda one: (one.operation.completed is None, one.operation.completed or 0, one.index))


def _with_writers(needed: Sequence[Transaction], others: Sequence[Transaction]) -> list[Transaction]:
    """Some transactions, and of others those that wrote what they read, as if these had read nothing themselves."""
    inside, shown = {one.index for one in needed}, _shown(needed)
    writers = [replace(one, reads={}, views=[], shown={}) for one in others
               if one.index not in inside and not shown.isdisjoint(_written(one))]
    return sorted([*needed, *writers], key=lambda one: one.index)


def _smallest(found: Sequence[Transaction], model: str, level: str, budget: Budget) -> tuple[int, ...]:
    """A part that still cannot be ordered, and can when one more is left out; writers of what is read stay."""
    kept = [one for one in found if one.status != FAILED]
    try:
        kept = _narrowed(kept, lambda part: fits(part, model, level, budget).fits is False)
        for one in sorted(kept, key=lambda one: -one.operation.invoked):
            budget.spend(len(kept) if len(kept) > LONG else 0)
            less = [other for other in kept if other is not one]
            if not _read_from(one, less) and fits(less, model, level, budget).fits is False:
                kept = less
    except OutOfBudget:
        pass
    return tuple(one.index for one in kept)


def _narrowed(kept: list[Transaction], fails: Callable[[list[Transaction]], bool]) -> list[Transaction]:
    """The few transactions without any of which the others would fit, with the writers of what they read.

    A part with fewer transactions, or fewer reads, never fits worse. So the first answer that makes a history fail is
    needed, then the last one before it that it fails with, and so on. Each is looked for close by at first.

    Args:
        kept: transactions that do not fit. fails: whether a part is known not to fit.
    """
    def least(line: Sequence[Transaction], needed: Sequence[Transaction]) -> int | None:
        """How many from the front of a line are enough to fail with those needed."""
        low, high = 0, 1
        while not fails(_with_writers([*line[:high], *needed], kept)):
            if high >= len(line):
                return None
            low, high = high, 2 * high
        high = min(high, len(line))
        while high - low > 1:
            middle = (low + high) // 2
            low, high = (low, middle) if fails(_with_writers([*line[:middle], *needed], kept)) else (middle, high)
        return high

    line = _by_end(kept)
    needed: list[Transaction] = []
    while not needed or not fails(_with_writers(needed, kept)):
        enough = least(line, needed)
        if enough is None:                                # nobody can tell: a part was too hard to judge
            return kept
        needed.append(line[enough - 1])
        line = line[:enough - 1][::-1]
    return _with_writers(needed, kept)


def _shown(those: Sequence[Transaction]) -> set[tuple[Any, Any]]:
    """All that transactions read: (key, value), of lists each element."""
    return {(key, value) for one in those for _, key, seen in one.views
            for value in (seen if one.verb == "append" else (seen,))}


def _written(one: Transaction) -> set[tuple[Any, Any]]:
    return {(key, value) for key, values in one.writes.items() for value in values}


def _read_from(one: Transaction, others: Sequence[Transaction]) -> bool:
    return not _shown(others).isdisjoint(_written(one))


def _last(operations: Sequence[Operation], part: Sequence[int]) -> int | None:
    ends = [(operations[i].completed or 0, i) for i in part if operations[i].status == OK]
    return max(ends)[1] if ends else None


def __getattr__(name: str) -> Any:
    """`snapshot_isolation(operations, model)` and so on: `check` with that level."""
    level = name.replace("_", "-")
    if level in LEVELS:
        return partial(check, consistency=level)
    raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
