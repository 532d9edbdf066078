"""How available, how fast and how costly a service was in its runs."""

from __future__ import annotations

import json
import math
import statistics
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import product
from typing import NamedTuple

from dslab.project.briefs import READ, Operation, told
from dslab.project.faults import CLIENTS, CUSTOMERS, LAST_REQUEST, SERVERS, THE_END
from dslab.project.guarantees import served
from dslab.project.runs import Run
from dslab.sim.records import records_of
from dslab.sim.trace import MessageRecord

WINDOW_MS = 500
WARM_UP_MS = 400  # of the rush, in which a leader may be elected
FREE_NAMES = 1_000  # characters of different types and keys in a program's messages


class Measures(NamedTuple):
    """The figures of a service. Costs are for each answered operation; messages to and from clients are free.

    Attributes:
        available: the share of windows in which a client that could reach a majority got an answer.
        recovery: mean ms from the start or end of a fault until all those clients have had an answer.
        throughput: operations a second, in the rush.
        p99_calm, p99_faults: ms; an operation without an answer counts to the end of its run.
    """

    available: float
    recovery: float
    throughput: float
    p99_calm: float
    p99_faults: float
    messages: float
    size: float
    writes: float


def measure(rush: Run, faulty: Sequence[Run]) -> Measures:
    """The figures from the rush and from the runs with faults."""
    windows, recoveries = [], []
    for run in faulty:
        times = {client: [one["completed_us"] / 1000 for one in run.trace.history
                          if one["client"] == client and one["completed"] is not None] for client in CLIENTS}
        for start, end, clients in _phases(run):
            windows += [any(edge - WINDOW_MS <= time < edge for time in times[client])
                        for edge in range(start + WINDOW_MS, end + 1, WINDOW_MS) for client in clients]
            if start and end - start >= WINDOW_MS:
                recoveries.append(max(min([end, *(time for time in times[one] if time >= start)]) for one in clients)
                                  - start)
    stop = rush.scenario.calm + LAST_REQUEST
    done = sum(WARM_UP_MS <= (one["completed_us"] or 0) / 1000 < stop for one in rush.trace.history)
    operations = max(1, sum(one["completed"] is not None for run in faulty for one in run.trace.history))
    sent = [one for run in faulty for one in _between_servers(run)]
    size = sum(len(json.dumps(list(one.fields.values()), separators=(",", ":"))) for one in sent) + _names(faulty)
    writes = sum(event.kind == "write" and event.node in SERVERS for run in faulty for event in run.trace.events)
    return Measures(statistics.fmean(windows), statistics.fmean(recoveries), 1000 * done / (stop - WARM_UP_MS),
                    _p99([rush], WARM_UP_MS), _p99(faulty, 0), len(sent) / operations, size / operations,
                    writes / operations)


def describe_hotspots(rush: Run, faulty: Sequence[Run]) -> Iterator[str]:
    """Names the slowest requests and the most frequent messages among those that the figures count."""
    for label, latencies in (("without", _latencies([rush], WARM_UP_MS)), ("with", _latencies(faulty, 0))):
        if latencies:
            ms, op, run = max(latencies, key=lambda latency: latency[0])
            outcome = "was still unanswered at the end" if op["completed"] is None else f"took {ms:.0f} ms"
            yield f'Slowest request {label} faults: {told(op)} in the run "{run.scenario.name}" {outcome}.'
    counts = Counter(message.type for run in faulty for message in _between_servers(run))
    shares = [f"{kind[:40]} ({count / counts.total():.0%})" for kind, count in counts.most_common(3)]
    yield f"Most frequent messages between servers: {', '.join(shares) or 'none'}."


def write_share(runs: Sequence[Run], excuse_delays: bool = False) -> float:
    """Returns the share of the customers' windows in which a write was answered.

    A customer also reads and thinks, so a window counts only if it brings an answer to a write or is spent entirely
    waiting for one. A run that an error cut short says nothing about waiting.

    Args:
        excuse_delays: waiting counts as an answer if the write is answered eventually.
    """
    windows = []
    for run in (run for run in runs if not run.error):
        writes: dict[str, list[tuple[int, float]]] = {client: [] for client in CLIENTS}
        for op in run.trace.history:
            if op["command"] != READ:
                writes[op["client"]].append((op["invoked_us"], op["completed_us"] or math.inf))
        phases = list(_phases(run)) if run.scenario.faults else [(0, run.scenario.end, CUSTOMERS)]
        for start, end, clients in phases:
            for edge, client in product(range(start + WINDOW_MS, end + 1, WINDOW_MS), clients):
                opens, closes = 1000 * (edge - WINDOW_MS), 1000 * edge
                if any(opens <= answered < closes for _, answered in writes[client]):
                    windows.append(True)
                elif waits := [answered for asked, answered in writes[client] if asked <= opens <= answered]:
                    windows.append(excuse_delays and (waits[0] < math.inf or client in run.answered_late))
    return statistics.fmean(windows) if windows else 1.0


def _between_servers(run: Run) -> Iterator[MessageRecord]:
    return (one for one in run.trace.messages
            if one.source not in CLIENTS and one.target not in CLIENTS and one.copy_of is None)


def _names(runs: Sequence[Run]) -> int:
    """The bytes of data that a program has put into types and keys. Only its first names are free, as a Node's are."""
    free, room, size = set[str](), FREE_NAMES, 0
    for run in runs:
        for one in _between_servers(run) if "program" in run.system.classes[SERVERS[0]].shown_as else ():
            kind, keys = records_of(run.trace).message_at(one.id).body.wire
            for name in (name for name in (kind, *keys) if name not in free):
                if len(name) <= room:
                    free.add(name)
                    room -= len(name)
                else:
                    size += len(json.dumps(name)) + 1
    return size


def _phases(run: Run) -> Iterator[tuple[int, int, Sequence[str]]]:
    """Each fault and each time between two, with the clients that should get answers then."""
    time = 0
    for fault in run.scenario.faults:
        yield time, fault.start, CLIENTS
        if clients := served(fault, "majority"):
            yield fault.start, fault.end, clients
        time = fault.end
    yield time, run.scenario.calm + LAST_REQUEST, CLIENTS


def _latencies(runs: Sequence[Run], after_ms: int) -> list[tuple[float, Operation, Run]]:
    return [(((op["completed_us"] or 1000 * (run.scenario.calm + THE_END)) - op["invoked_us"]) / 1000, op, run)
            for run in runs for op in run.trace.history
            if op["completed"] is None or op["invoked_us"] >= 1000 * after_ms]


def _p99(runs: Sequence[Run], after_ms: int) -> float:
    waits = sorted(ms for ms, _, _ in _latencies(runs, after_ms))
    return float(waits[math.ceil(0.99 * len(waits)) - 1]) if waits else float(THE_END)
