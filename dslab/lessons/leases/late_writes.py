"""Searches for late writes in `protocols/leases`: in every order of events, and in timed runs whose clocks drift.

The explorer has no clock: any timer may run out at any step. These nodes learn about time only from timers, and the
explorer stops a node that reads `self.now`. So a clock's rate, a pause or a slow message only chooses one of the orders
that it tries. But it cannot say which rates are safe without tokens. The timed runs can, for the rates that they try.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from itertools import product
from typing import Any

from dslab.check.exercises.error_text import without_place
from dslab.check.exercises.printed import captured
from dslab.check.explorer.exploration import EXHAUSTED, Exploration
from dslab.check.explorer.explore import explore
from dslab.check.invariants import VIOLATED, check_trace
from dslab.protocols import leases
from dslab.protocols.leases.properties import LOCK, a_write_is_stored, no_late_write, no_write_wiped_out
from dslab.sim import DslabError, Node, System, Trace, simulate

PROPERTIES = (no_write_wiped_out, no_late_write)
WRITES = [{"client": "c1", "command": "a"}, {"client": "c2", "command": "b"}]
# Two writes need two leases. Each has a timer at the writer and one at the lock, which a restart sets again.
BOUNDS = {"requests": WRITES, "timeouts": {"work": 2, "lease": 5}, "crashes": 1, "restarts": 1, "states": 100_000}
RATES = (0.7, 1, 1.3)
TIMES = range(7_000, 13_001, 500)        # ms at which c1 is told to write again

Row = tuple[str, ...]


def search(system: System, always: Callable[..., Any], **bounds: Any) -> Exploration:
    """Tries every order of events for one property; `bounds` are arguments of `explore` that replace ours."""
    bounds = {**BOUNDS, **bounds}
    return explore(system, always=[always], goals=[a_write_is_stored], **bounds)


def timed_runs(system: System, rates: Sequence[float] = RATES, times: Sequence[int] = TIMES,
               clocks: Sequence[str] = ("c1", LOCK)) -> Iterator[Trace]:
    """One run for each choice of a rate for every clock and a time for c1's second write. Nothing else goes wrong."""
    for chosen, time in product(product(rates, repeat=len(clocks)), times):
        schedule = leases.cases.with_drift(dict(zip(clocks, chosen)), time)
        yield simulate(system, seed=1, schedule=schedule, until=45_000, budget=3_000)


def count_broken(runs: Iterator[Trace]) -> tuple[int, int, int]:
    """How many runs there are, in how many a write is lost, and how many have a late write."""
    broken = [[verdict.status == VIOLATED for verdict in check_trace(trace, PROPERTIES)] for trace in runs]
    return len(broken), sum(wiped for wiped, _ in broken), sum(late for _, late in broken)


def every_order(storage: type[Node]) -> str:
    """Tries every order of events, and returns a table that says whether a lost or a late write can happen.

    The table compares a storage that checks no fencing tokens with your storage class `storage`. Its last row runs your
    class with a lock service that announces its tokens.

    c1 and c2 write once each. The storage or the lock service may crash and restart once. Any message may be late or
    never arrive. To keep the search quick, messages are not duplicated and announcements are not repeated.
    """

    def rows() -> Iterator[Row]:
        yield "", "lost write", "late write"
        for name, system in _systems(storage).items():
            yield name, *(_result(search(system, always)) for always in PROPERTIES)

    return _table(storage, rows())


def drifting_clocks(storage: type[Node]) -> str:
    """Simulates leases with drifting clocks, and returns a table of how many runs have a lost or a late write.

    The table compares a storage that checks no fencing tokens with your storage class `storage`. No node pauses, but
    the clocks of c1 and the lock service are each exact, 30% slow or 30% fast.
    """

    def rows() -> Iterator[Row]:
        yield "", "clocks", "runs", "lost write", "late write"
        yield "no check", "exact", *map(str, count_broken(timed_runs(leases.cluster(), rates=(1,))))
        for name, system in _systems(storage).items():
            yield name, "drift", *map(str, count_broken(timed_runs(system)))

    return _table(storage, rows())


def _systems(storage: type[Node]) -> dict[str, System]:
    return {"no check": leases.cluster(), "your storage": leases.cluster(storage=storage),
            "yours, tokens announced": leases.cluster(storage=storage, lock=leases.AnnouncingLock)}


def _result(found: Exploration) -> str:
    if found.verdict and found.case:
        known = found.verdict.name in [always.__name__ for always in PROPERTIES]
        return f"found in {len(found.case.schedule)} steps" if known else "your code raises an error"
    if found.passed:
        return f"never ({found.states:,} states)"
    return "c2 can never write" if found.result == EXHAUSTED else "too many states to tell"


def _table(storage: type[Node], rows: Iterator[Row]) -> str:
    """The rows in columns, or why the storage can't be searched."""
    try:
        with captured():
            if leases.cases.paused(storage).history[0]["result"] != "accepted":
                return "Your storage refuses even the first write. Run the check above to find out why."
            cells = list(rows)
    except DslabError as error:
        if isinstance(error.__cause__, NotImplementedError):
            return "Answer the exercise above first, then run this cell again."
        return f"The search cannot use your storage: {without_place(error)}"
    widths = [max(map(len, column)) for column in zip(*cells)]
    return "\n".join("   ".join(map(str.ljust, row, widths)).rstrip() for row in cells)
