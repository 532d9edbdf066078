"""A team's own trial with real TCP connections, disks and SIGKILL. It has no sandbox, so no mark depends on it."""

from __future__ import annotations

import time
from collections.abc import Callable

from dslab.live import start
from dslab.project.briefs import Brief
from dslab.project.clients import system_of
from dslab.project.faults import OVERTIME_MS, THE_END, Scenario
from dslab.project.runs import Run
from dslab.sim import Node, NodeError, Trace

LOOK_SECONDS = 1  # between two checks in overtime


def as_processes(server: type[Node], brief: Brief, scenario: Scenario) -> Run:
    """Runs a scenario whose faults processes can undergo, such as a published one."""
    system = system_of(server, brief, scenario)
    running = start(system, seed=scenario.seed)
    try:
        with running:
            for action in [*scenario.schedule(system.nodes), {"at": scenario.calm + THE_END}]:
                time.sleep(max(0.0, action.pop("at") - running.elapsed) / 1000)  # faults come at their times
                if action:
                    getattr(running, action.pop("do"))(**action)
            if (run := Run(scenario, system, running.trace())).unanswered:
                return _with_overtime(run, running.trace)
    except NodeError as error:
        return Run(scenario, system, running.trace(), str(error))
    return Run(scenario, system, running.trace())


def _with_overtime(run: Run, trace_now: Callable[[], Trace]) -> Run:
    """Gives waiting customers the same extra time as a simulated run does."""
    later, deadline = run, time.monotonic() + (OVERTIME_MS - THE_END) / 1000
    while later.unanswered and time.monotonic() < deadline:
        time.sleep(LOOK_SECONDS)
        later = run._replace(trace=trace_now())
    waiting = {op["client"] for op in later.unanswered}
    return run._replace(answered_late=[op["client"] for op in run.unanswered if op["client"] not in waiting])
