"""Runs a service through one scenario."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from contextlib import suppress
from typing import NamedTuple

from dslab.project.briefs import Brief, Operation
from dslab.project.clients import system_of
from dslab.project.faults import CUSTOMERS, OVERTIME_MS, SERVERS, Scenario
from dslab.sim import DslabError, Node, System, Trace
from dslab.sim.simulation import Simulation

MOST_EVENTS = 50_000  # of one run; the reference design needs about 3,000
MOST_SAFETY_EVENTS = 100_000  # of a safety run, in which work piles up during the faults
EVENTS_PER_SECOND = 6_000  # of a longer safety run; the measured runs allow less, so no steady timer cuts it short


class Run(NamedTuple):
    """What happened; `error` says why it ended early, or `flood` if a safety run has used up its events.

    Attributes:
        answered_late: the customers whose last request is open in the trace, but was answered in overtime.
    """

    scenario: Scenario
    system: System
    trace: Trace
    error: str = ""
    exception: DslabError | None = None
    flood: str = ""
    answered_late: Collection[str] = ()

    @property
    def unanswered(self) -> list[Operation]:
        """The customers' requests that were never answered, oldest first."""
        waiting = [customer for customer in CUSTOMERS if customer not in self.answered_late]
        return [op for op in self.trace.history if op["completed"] is None and op["client"] in waiting]

    @property
    def is_complete(self) -> bool:
        """Whether a simulated run has reached the end of its scenario."""
        return self.trace.until_us >= 1000 * self.scenario.end


Runner = Callable[[type[Node], Brief, Scenario], Run]


def run_system(system: System, scenario: Scenario, pace: Callable[[Simulation], bool] | None = None) -> Run:
    """Runs to the scenario's end, or to a node's first error.

    Args:
        pace: is called after each event.

    Raises:
        DslabError: the class can't be run at all.
    """
    budget = max(MOST_SAFETY_EVENTS, EVENTS_PER_SECOND * scenario.end // 1000) if scenario.patience else MOST_EVENTS
    simulation = Simulation(system, scenario.seed, scenario.schedule(system.nodes), budget=budget)
    try:
        if steer := scenario.steer:
            scenario = scenario._replace(faults=(), more=simulation.schedule, steer=None)  # the list grows
            steer(simulation)
        run = Run(scenario, system, simulation.run(scenario.end, pace).trace())
        return run if scenario.patience else _with_overtime(run, simulation, pace)
    except DslabError as error:
        if scenario.patience and max(simulation.events_done, len(simulation.trace().messages)) > budget:
            return Run(scenario, system, simulation.trace(), flood=" ".join(str(error).split())[:1_000])
        if "program" in system.classes[SERVERS[0]].shown_as:  # the handler that the error names is ours
            why = str(error).removeprefix(f"{getattr(error, 'place', '')}: ")
            where = re.sub(r"(?s) in on_.*? (at \S+ ms).*", r" \1", getattr(error, "place", ""))
            return Run(scenario, system, simulation.trace(), f"{where}: {why}".removeprefix(": ")[:3_000])
        line, code = getattr(error.__cause__, "answer_line", None) or (0, "")  # from the sandbox
        place = f"\nLine {line}: {code}" * (code not in str(error))
        return Run(scenario, system, simulation.trace(), str(error)[:1_000] + place, error)
    finally:
        simulation.close()


def _with_overtime(run: Run, simulation: Simulation, pace: Callable[[Simulation], bool] | None) -> Run:
    """Keeps a finished run going while a customer waits, to tell a slow service from one that has stopped for good."""
    waiting = [op for op in simulation.history if op["completed_us"] is None and op["client"] in CUSTOMERS]
    if not waiting:
        return run

    def is_over(_: Simulation) -> bool:
        if pace:
            pace(simulation)
        return all(op["completed_us"] is not None for op in waiting)

    # Overtime is not recorded, so it changes no figure and can break no other guarantee.
    recorder, simulation.recorder = simulation.recorder, None
    simulation.budget += MOST_EVENTS
    try:
        with suppress(DslabError):  # the requests that are open then stay unanswered
            simulation.run(run.scenario.calm + OVERTIME_MS, is_over)
    finally:
        simulation.recorder = recorder
    return run._replace(answered_late=[op["client"] for op in waiting if op["completed_us"] is not None])


def simulated(server: type[Node], brief: Brief, scenario: Scenario) -> Run:
    """In the simulator."""
    return run_system(system_of(server, brief, scenario), scenario)
