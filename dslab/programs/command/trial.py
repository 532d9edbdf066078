"""One run of the program, and the verdict on it."""

from __future__ import annotations

import argparse
import re
import shlex
import sys
from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

from dslab.check.consistency.history import LEGAL, UNKNOWN, VIOLATION
from dslab.check.consistency.successes import ENOUGH_ATTEMPTS, MAY_ALWAYS_FAIL, never_succeeded, tally, type_of
from dslab.common.limits import PROGRAM_EVENTS
from dslab.sim import DslabError, Network, NodeError, System, Trace
from dslab.sim.collector import uncollected
from dslab.sim.simulation import Simulation
from dslab.sim.system import PATIENCE
from dslab.sim.wording import Coded

from ..build import build, folder
from ..limits import COMMAND_THREADS
from ..node import Notices
from ..source import MOST_BYTES, SUFFIXES, Source
from ..workloads import answered, cluster, judge, until
from ..workloads.judges import flush_hint, is_ignored, models, operations_of, too_few
from ..workloads.system import SHORTEST_MS
from . import progress
from .measures import History, operation
from .monitor import Monitor
from .nemesis import Fault, restarts, schedule

ERROR = "error"
AVAILABILITY = "availability"
INTERPRETERS = {".py": sys.executable, ".js": "node", ".mjs": "node", ".rb": "ruby"}     # run beside their modules


class Inputs(NamedTuple):
    """What differs between the runs of one command. Clients ask for `ms`."""

    seed: int
    ms: int
    faults: tuple[Fault, ...]


@dataclass
class Trial:
    """A run and its verdict.

    Attributes:
        verdict: "ok", "violation", "unknown", or "error" if the run did not reach its end.
        broken: for a violation, the demand: the workload, a consistency model, or "availability".
        system, trace: None if the run did not start.
        storm: describes a storm of messages, if there was one.
    """

    inputs: Inputs
    verdict: str
    why: str
    broken: str | None = None
    system: System | None = None
    trace: Trace | None = None
    history: History = field(default_factory=list)
    find: Callable[[], tuple[int, str]] | None = None
    notices: Notices = field(default_factory=Notices)
    storm: str = ""

    @cached_property
    def first(self) -> tuple[int, str]:
        """The event at which a violation becomes certain, and what is wrong then."""
        assert self.find is not None
        return self.find()

    @property
    def time_us(self) -> int:
        """The time of that event."""
        assert self.trace is not None
        return int(self.trace.events[self.first[0]].time_us)

    @property
    def real_time(self) -> bool:
        return self.system is not None and getattr(self.system.classes["n0"], "real_time", False)


def command_of(flags: argparse.Namespace) -> list[str]:
    """The words that start a server. A folder, or a source file that can't be executed, is built first.

    Raises:
        DslabError: it can't be built.
    """
    words: Sequence[str]
    try:
        path = Path(flags.bin).expanduser()
        if flags.bin and path.is_dir():
            words = folder(path)
        elif not path.is_file():
            words = [str(Path(word).expanduser()) if word[:2] == "~/" else word for word in shlex.split(flags.bin)]
        elif path.suffix not in SUFFIXES or _starts_itself(path):
            words = [str(path.absolute())]
        elif path.suffix in INTERPRETERS:
            words = [INTERPRETERS[path.suffix], str(path.absolute())]
        else:
            with path.open("rb") as file:
                words = build(Source(path.name, {path.name: file.read(MOST_BYTES + 1)}))
    except (OSError, ValueError, RuntimeError) as error:
        raise NodeError(f"--bin {flags.bin[:200]!r} cannot be used ({getattr(error, 'strerror', error)}); pass the "
                        "path to your program") from None
    if not words:
        raise NodeError("--bin is empty; pass the path to your program")
    return [*words, *flags.arguments]


def _starts_itself(path: Path) -> bool:
    with path.open("rb") as file:
        return file.read(2) == b"#!" and bool(path.stat().st_mode & 0o111)


def _levels(flags: argparse.Namespace) -> list[str | None]:
    """The consistency models to judge by, or None for a workload that has one rule."""
    return [*models(flags.workload, flags.consistency_models)] or [None]


def server_of(flags: argparse.Namespace, entry: dict[str, Any]) -> str:
    """Returns the server of the client that made this request."""
    return f"n{(int(entry['client'][1:]) - 1) % flags.node_count}"


def _system(flags: argparse.Namespace, command: Sequence[str], inputs: Inputs) -> System:
    """Returns the cluster, which demands and tolerates what Maelstrom does."""
    system = cluster(
        command, flags.workload, flags.node_count, clients=flags.clients, rate=flags.rate, seconds=inputs.ms / 1000,
        latency=flags.latency, latency_dist=flags.latency_dist, consistency=flags.consistency_models,
        time=flags.time, topology=flags.topology, key_count=flags.key_count, max_txn_length=flags.max_txn_length,
        max_writes_per_key=flags.max_writes_per_key, cas=not flags.no_cas, torn_writes=flags.torn_writes)
    # As in Maelstrom, clients are near. A slow read would hide how late a broadcast arrives.
    system.client_network = Network(latency=SHORTEST_MS, fifo=True)
    server: Any = system.classes["n0"]
    client: Any = system.classes["c1"]
    server.strict, server.start = True, server.start._replace(threads=COMMAND_THREADS)
    client.tolerant = True
    client.restarts = tuple((name, ms) for name, times in restarts(inputs.faults).items() for ms in times)
    return system


def run(flags: argparse.Namespace, command: Sequence[str], inputs: Inputs, label: str = "running",
        warn: Callable[[str], None] | None = None) -> Trial:
    """Runs and judges. What goes wrong on the way is the verdict "error".

    Args:
        label: begins each line of progress.
        warn: is told of a storm of messages at once.
    """
    trial, monitor = Trial(inputs, UNKNOWN, ""), None
    progress.show(label)
    try:
        trial.system = _system(flags, command, inputs)
        simulation = Simulation(trial.system, inputs.seed, schedule(inputs.faults, flags.node_count),
                                budget=PROGRAM_EVENTS)
        monitor = Monitor(simulation, flags, inputs.ms, warn)
        status = monitor.status
        with simulation, progress.showing(lambda: f"{label}: {status()}"):
            trial = _until_certain(flags, trial, monitor)
        simulation.discard()
    except DslabError as error:
        so_far = getattr(error, "trace", None)
        why = re.sub(r"^(\w+) in on_\w+ at ", r"\1 at ", str(error))      # the program has no such handler
        why = Coded(why, error.code, error.subject)
        trial = Trial(inputs, ERROR, why, None, trial.system, so_far, so_far.history if so_far else [])
    return replace(trial, notices=monitor.notices, storm=monitor.storm) if monitor else trial


def _until_certain(flags: argparse.Namespace, trial: Trial, monitor: Monitor) -> Trial:
    """Runs until a violation is found, a program has exited, or the time is over."""
    def so_far() -> Trial:
        trace = monitor.simulation.trace()
        return replace(trial, trace=trace, history=trace.history)

    too_hard = False                                       # a search has given up, and would do so again
    with uncollected():
        for _ in monitor.checkpoints(until(flags.workload, trial.inputs.ms / 1000)):
            if too_hard or monitor.notices.exits:
                continue
            part = _by_rules(flags, so_far())
            if part.broken:
                return part
            ended = [entry for entry in part.history if entry["completed"] is not None]
            if flags.availability == 1 and (missed := _unavailable(replace(part, history=ended), 1)):
                return missed
            too_hard = part.verdict == UNKNOWN and any(_levels(flags)) and not too_few(part.history)
        monitor.simulation.close()
        whole = so_far()
    if exits := monitor.notices.exits:
        return replace(whole, verdict=ERROR, why=f"a server must run until it is stopped, but {exits[0]}")
    return _judged(flags, whole)


def _by_rules(flags: argparse.Namespace, trial: Trial) -> Trial:
    """Judges the answers, however few they are."""
    history, verdicts = trial.history, []
    for level in _levels(flags):
        verdicts.append(verdict := judge(flags.workload, history, level))
        if verdict.verdict == VIOLATION:
            return replace(trial, verdict=VIOLATION, why=verdict.why, broken=level or flags.workload,
                           find=lambda: _first_violation(flags.workload, history, level, verdict.why))  # noqa: B023
    worst = next((verdict for verdict in verdicts if verdict.verdict != LEGAL), verdicts[0])
    return replace(trial, verdict=worst.verdict, why=worst.why)


def _judged(flags: argparse.Namespace, trial: Trial) -> Trial:
    trial = _by_rules(flags, trial)
    if trial.broken:
        return trial
    if flags.availability and (missed := _unavailable(trial, flags.availability)):
        return missed
    if why := _too_little(flags.workload, trial):
        return replace(trial, verdict=UNKNOWN, why=why)
    if flags.workload == "echo" and flags.availability is None:
        due = [entry for entry in trial.history if answered([entry]) or not _is_excused(flags, trial, entry)]
        if missed := _unavailable(replace(trial, history=due), 1, "the echo workload"):
            return replace(missed, history=trial.history, broken="every echo")
    expects_all_replies = flags.availability is None and not trial.inputs.faults
    if expects_all_replies and (ignored := sum(map(is_ignored, trial.history))):
        why = (f"{ignored:,} of {len(trial.history):,} requests got no reply, although there was no fault; to allow "
               "that, pass --availability")
        return replace(trial, verdict=UNKNOWN, why=why)
    return trial


def _is_excused(flags: argparse.Namespace, trial: Trial, entry: dict[str, Any]) -> bool:
    """Whether a request's server was down or paused while it was open, or the run ended first."""
    return entry["completed_us"] is None or any(
        fault.kind != "partition" and server_of(flags, entry) in fault.nodes
        and entry["invoked_us"] <= 1000 * fault.end and 1000 * fault.start <= entry["completed_us"]
        for fault in trial.inputs.faults)


def _unavailable(trial: Trial, share: float, demander: str = "--availability") -> Trial | None:
    """Returns the violation, if less than this share of the requests was answered."""
    history, count = trial.history, answered(trial.history)
    if not history or count / len(history) >= share:
        return None
    why = (f"{count:,} of {len(history):,} requests were answered, but {demander} requires "
           + ("all of them" if share == 1 else f"{100 * share:g}%")
           + (flush_hint(history) if too_few(history) else ""))
    return replace(trial, verdict=VIOLATION, why=why, broken=AVAILABILITY,
                   find=lambda: _one_too_many(trial, share, why))


def _too_little(workload: str, trial: Trial) -> str:
    """Why a run without a violation shows nothing."""
    if why := too_few(trial.history):
        return why + flush_hint(trial.history)
    operations = operations_of(workload, trial.history)
    if why := never_succeeded(tally(operations)):
        return f"{why}, so the run is inconclusive" + flush_hint([e for e in trial.history if not answered([e])])
    by_type: dict[str, list[dict[str, Any]]] = {"request": []}
    for entry, name in zip(trial.history, map(type_of, operations), strict=True):
        if name != MAY_ALWAYS_FAIL or answered([entry]):
            by_type["request"].append(entry)
            by_type.setdefault(name, []).append(entry)
    return next(filter(None, (_outage(name, entries, trial.inputs.faults) for name, entries in by_type.items())), "")


def _outage(name: str, requests: History, faults: Sequence[Fault]) -> str:
    """Says that these requests stopped succeeding for good, although the program had time to recover."""
    last = max((entry["completed_us"] / 1000 for entry in requests if answered([entry])), default=0)
    failed = [entry for entry in requests if entry["invoked_us"] / 1000 > last and entry["completed_us"] is not None]

    def was_due(entry: dict[str, Any]) -> bool:
        ends = [fault.end for fault in faults if fault.start <= entry["completed_us"] / 1000]
        return bool(entry["invoked_us"] / 1000 >= max([last, *ends]) + PATIENCE)

    if len(failed) < ENOUGH_ATTEMPTS or not any(map(was_due, failed)):
        return ""
    return (f"no {name} has succeeded since {last:,.0f} ms, not even after {PATIENCE / 1000:g} s without a fault, so "
            "the program seems stuck")


def _up_to(history: History, event: int) -> list[dict[str, Any]]:
    """The history as it was after an event."""
    still_open = {"completed": None, "completed_us": None, "result": None}
    return [entry if entry["completed"] is not None and entry["completed"] <= event else entry | still_open
            for entry in history if entry["invoked"] <= event]


def _first_violation(workload: str, history: History, level: str | None, why: str) -> tuple[int, str]:
    """Finds by bisection an answer before which the history was not yet wrong."""
    ends = sorted(entry["completed"] for entry in history if entry["completed"] is not None)
    said = {ends[-1]: why}

    def is_wrong(event: int) -> bool:
        verdict = judge(workload, _up_to(history, event), level)
        said[event] = verdict.why
        return verdict.verdict == VIOLATION

    event = ends[bisect_left(ends, True, hi=len(ends) - 1, key=is_wrong)]
    return event, said[event]


def _one_too_many(trial: Trial, share: float, why: str) -> tuple[int, str]:
    """The end of the first request without an answer that the demanded share does not allow."""
    assert trial.trace is not None
    last, total = len(trial.trace) - 1, len(trial.history)
    missed = sorted((entry for entry in trial.history if not answered([entry])),
                    key=lambda entry: entry["completed"] or last)
    entry = next(entry for number, entry in enumerate(missed, 1) if (total - number) / total < share)
    asked = f"{entry['client']}'s {operation(entry)} at {entry['invoked_us'] / 1000:,.0f} ms"
    return entry["completed"] or last, f"{asked} failed or received no reply; in the whole run, {why}"
