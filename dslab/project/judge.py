"""Runs a project beside the reference design, and says what broke and what the measures are worth."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from dslab.project.briefs import Brief
from dslab.project.faults import LONG_RUSH, RUSH, Scenario
from dslab.project.guarantees import FLOOR, MAJORITY, Broken, broken_in
from dslab.project.measures import Measures, describe_hotspots, measure, write_share
from dslab.project.points import FOR_MEASURES, GOALS, WITHOUT_FRESH_READS, share_of
from dslab.project.runs import Run, Runner
from dslab.sim import Node
from dslab.sim.case import at

LEAST_AVAILABLE = 0.5  # below this share of windows, a service counts as one that blocks


class Failure(NamedTuple):
    """A guarantee that broke: in how many runs with faults, and the first run, with few faults."""

    times: int
    run: Run
    broken: Broken


class Trial(NamedTuple):
    """What came of the rush and of some runs with faults.

    Attributes:
        broken: for each run by name, the guarantees that it broke, stated or not.
        failures: of the stated ones.
        write_share: `measures.available` for writes alone.
        hotspots: sentences that say where to start tuning.
    """

    broken: dict[str, dict[str, Broken]]
    failures: dict[str, Failure]
    measures: Measures
    write_share: float = 1.0
    hotspots: Sequence[str] = ()


def try_out(server: type[Node], brief: Brief, scenarios: Sequence[Scenario], runner: Runner,
            stated: Sequence[str] = (), repeatable: bool = True) -> Trial:
    """Runs the rush and the scenarios.

    Args:
        repeatable: the runs are simulated, so a short rush is enough, and a failing run is tried with fewer faults.
    """
    scenarios = [RUSH if repeatable else LONG_RUSH, *scenarios]
    rush, *faulty = runs = [runner(server, brief, scenario) for scenario in scenarios]
    broken = {run.scenario.name: broken_in(run, brief) for run in runs}
    for run in runs:
        if "true answers" not in broken[run.scenario.name]:  # a false answer may have misled the client
            brief.raise_own(run.error)
    failures = {}
    for name in stated:
        if failed := [run for run in (*faulty, rush) if name in broken[run.scenario.name]]:
            run = _shortest(failed[0], name, brief, partial(runner, server, brief)) if repeatable else failed[0]
            failures[name] = Failure(sum(one is not rush for one in failed), run, broken_in(run, brief)[name])
    share = _share_of_writes(faulty, partial(runner, server, brief))
    return Trial(broken, failures, measure(rush, faulty), share, tuple(describe_hotspots(rush, faulty)))


def _share_of_writes(faulty: Sequence[Run], run: Callable[[Scenario], Run]) -> float:
    """Returns the write share that decides blocking, in which waiting out a fault is excused."""
    if (share := write_share(faulty)) >= LEAST_AVAILABLE:
        return share
    # Faults explain late writes only if the same run is prompt without them. The rush is too short to show that.
    first = faulty[0].scenario
    control = run(first._replace(name=f"{first.name} without faults", faults=(), more=[at(first.calm, "heal")]))
    return write_share(faulty, excuse_delays=not control.error and write_share([control]) >= LEAST_AVAILABLE)


def _shortest(run: Run, guarantee: str, brief: Brief, again: Callable[[Scenario], Run]) -> Run:
    whole = run.scenario
    for fault in whole.faults if len(whole.faults) > 1 else ():
        if guarantee in broken_in(alone := again(whole._replace(faults=[fault], more=())), brief):
            return alone
    return run


def blocks(trial: Trial) -> bool:
    """Whether the service keeps its guarantees by not answering."""
    return bool(why_it_blocks(trial))


def why_it_blocks(trial: Trial) -> str:
    """Returns the reason why the service blocks, as a clause, or "" if it does not."""
    if trial.measures.available < LEAST_AVAILABLE:
        return "it is silent more than half of the time"
    if starved := trial.broken.get(RUSH.name, {}).get(MAJORITY):
        return f"it leaves {starved.customer} waiting forever, even though nothing fails"
    if trial.write_share < LEAST_AVAILABLE:
        return (f"it answers writes in only {int(100 * trial.write_share)}% of the half-second intervals, which is "
                "less than half")
    return ""


def is_sound(trial: Trial) -> bool:
    """Whether the service does its job at all; without that, it is easy to be fast and cheap."""
    return not blocks(trial) and not trial.failures.keys() & set(FLOOR)


def weight(stated: Sequence[str]) -> float:
    """The share of the points for speed and cost that counts. Stale reads make it easy to be fast and cheap."""
    return 1 if "fresh reads" in stated else WITHOUT_FRESH_READS


def measure_points(trial: Trial, reference: Measures, stated: Sequence[str]) -> dict[str, float]:
    """The points that each figure earns beside that of the reference design, if every stated guarantee holds."""
    points: dict[str, float] = {}
    for name, most in FOR_MEASURES.items():
        own, usual = (max(getattr(one, name), 1e-6) for one in (trial.measures, reference))
        share = share_of(name, own / usual if name in ("available", "throughput") else usual / own)
        counts = weight(stated) if name in GOALS else 1
        points[name] = 0 if blocks(trial) else round(most * min(1.0, max(0.0, share)) * counts, 1)
    return points
