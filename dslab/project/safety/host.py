"""Hosts a team's servers for many runs, of which any may hang or end its process."""

from __future__ import annotations

import time
from contextlib import ExitStack

from dslab.common.limits import SEARCH_SECONDS
from dslab.project.briefs import Brief
from dslab.project.clients import system_of
from dslab.project.faults import Scenario
from dslab.project.hosting import built, loaded_here, sandboxed
from dslab.project.runs import Run, Runner, run_system
from dslab.project.team import ProjectError, Team
from dslab.sim import Node, Simulation
from dslab.sim.watchdog import HandlerTimeout

STOPPED = "The run was stopped"


class Host(ExitStack):
    """Starts the sandbox for the first run, and a new one after a run that had to be stopped.

    Attributes:
        seconds: the runs' processor time and their servers' sleep, since it was reset. No run begins past the limit.
    """

    def __init__(self, team: Team, sandbox: bool) -> None:
        super().__init__()
        self._team, self._sandbox = team, sandbox
        self._hosted: tuple[type[Node], Runner] | None = None
        self._simulation: Simulation | None = None
        self.seconds = 0.0

    def run(self, server: type[Node], brief: Brief, scenario: Scenario) -> Run:
        """A `Runner` that puts the team's class in place of `server`. A run that was stopped has that as its error."""
        if self.seconds > SEARCH_SECONDS:
            raise ProjectError(f"a few runs take more than {SEARCH_SECONDS} s; look for a flood of messages or timers")
        server, runner = self._hosted or self._start()
        if self._simulation:
            self._simulation.discard()  # a long run's trace must not wait for the cyclic collector
        self._simulation = None
        try:
            try:
                return runner(server, brief, scenario)
            except BaseException:
                self._hosted = None
                with self:  # ends the hosting, which turns a lost process into a ProjectError
                    raise
        except ProjectError as error:
            if self._simulation is None:
                raise
            if scenario.steer:
                scenario = scenario._replace(more=self._simulation.schedule, steer=None)
            return Run(scenario, self._simulation.system, self._simulation.trace(), f"{STOPPED}: {error}.")

    def _start(self) -> tuple[type[Node], Runner]:
        if self._team.program:
            hosting = built(self._team.program, self._simulate, self._sandbox, spend=self._spend)
        elif self._sandbox:
            hosting = sandboxed(self._team, self._simulate, quiet=True, spend=self._spend)
        else:  # loaded for each run, which so inherits no global variable from another
            return loaded_here(self._team), self._simulate
        self._hosted = self.enter_context(hosting)
        return self._hosted

    def _simulate(self, server: type[Node], brief: Brief, scenario: Scenario) -> Run:
        def steer(simulation: Simulation) -> None:
            self._simulation = simulation
            if scenario.steer:
                scenario.steer(simulation)

        began = time.process_time()
        try:
            run = run_system(system_of(server, brief, scenario), scenario._replace(steer=steer))
        finally:
            self._spend(time.process_time() - began)
        if run.exception and isinstance(run.exception.__context__, HandlerTimeout):
            run = run._replace(error=f"{STOPPED}: {run.error}")
        return run if scenario.steer else run._replace(scenario=scenario)

    def _spend(self, seconds: float) -> None:
        self.seconds += seconds
