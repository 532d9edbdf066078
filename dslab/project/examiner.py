"""Judges one project after another under the same faults, on the platform that each has chosen."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager, ExitStack, nullcontext, suppress
from functools import partial
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.common.memory import why_no_room
from dslab.lessons.clusters.installed import CLUSTER_BYTES, why_missing
from dslab.project import faults, reference
from dslab.project.guarantees import broken_in
from dslab.project.hosting import built, loaded_here, sandboxed
from dslab.project.inheritance import inherited
from dslab.project.judge import try_out
from dslab.project.measures import Measures
from dslab.project.points import enough_failures
from dslab.project.real.gateway import on_cluster
from dslab.project.report import Judged
from dslab.project.runs import Runner, simulated
from dslab.project.safety.host import STOPPED, Host
from dslab.project.safety.saved import short_runs
from dslab.project.safety.search import SAFETY_RUNS
from dslab.project.safety.workers import SharedSearch, Workers
from dslab.project.team import Team
from dslab.services.confined import MachineError
from dslab.sim import DslabError, Node


class Examiner(ExitStack):
    """Keeps the clusters and the reference's figures between projects; leaving it ends clusters and searches.

    Args:
        seed: of the hidden faults; None stands for the published ones.
        sandbox: whether a team's code runs in one.
        quiet: drop what it prints there.
    """

    def __init__(self, seed: str | None, sandbox: bool, quiet: bool = False) -> None:
        super().__init__()
        self._seed, self._sandbox, self._quiet = seed, sandbox, quiet
        self._platforms: dict[str, tuple[Runner, type[Node]]] = {"simulator": (simulated, reference.Reference)}
        self._usual: dict[tuple[str, str], Measures] = {}
        self._workers = self.enter_context(Workers())
        self._searches: dict[str, SharedSearch] = {}

    def _platform(self, name: str) -> tuple[Runner, type[Node]]:
        """How a scenario runs there, and the reference design."""
        if name not in self._platforms:
            if why := why_missing(name) or why_no_room(f"A {name} cluster", CLUSTER_BYTES[name]):
                raise MachineError(why)
            if name == "zookeeper":
                from dslab.project.real.zookeeper import OnZooKeeper, Reference
                from dslab.services.zookeeper import zookeeper

                connect: Any = partial(OnZooKeeper, self.enter_context(zookeeper(3)))
                self._platforms[name] = partial(on_cluster, connect), Reference
            else:
                from dslab.project.real import kafka as on_kafka
                from dslab.services.kafka import kafka

                connect = partial(on_kafka.OnKafka, self.enter_context(kafka(3)))
                self._platforms[name] = partial(on_cluster, connect), on_kafka.Reference
        return self._platforms[name]

    def _scenarios(self, platform: str) -> Sequence[faults.Scenario]:
        if platform != "simulator":
            return faults.on_a_cluster(self._seed or "published")
        return faults.PUBLISHED if self._seed is None else faults.hidden(self._seed)

    def _hosted(self, team: Team, runner: Runner) -> AbstractContextManager[tuple[type[Node], Runner]]:
        if team.program:
            return built(team.program, runner, self._sandbox)
        return sandboxed(team, runner, self._quiet) if self._sandbox else nullcontext((loaded_here(team), runner))

    def begin_search(self, team: Team) -> SharedSearch | None:
        """Queues a team's safety runs, unless they are queued. A real cluster has none: it can't be steered."""
        code = team._replace(design="", notes=(), tests=[])
        if team.platform != "simulator":
            return None
        if (key := ascii((code.brief.name, code.brief.version, *code[1:]))) not in self._searches:
            search = SharedSearch(code, self._seed, self._sandbox, SAFETY_RUNS, enough_failures(SAFETY_RUNS))
            self._searches[key] = self._workers.begin(search)
        return self._searches[key]

    def judge(self, team: Team) -> Judged:
        """All that the runs tell about a project.

        Raises:
            ProjectError: its code can't be run, or that of the lecturer's service fails.
            MachineError, ServiceError: its cluster, or what its program needs, is not installed or has failed.
        """
        if not (search := self.begin_search(team)):
            for other in self._searches.values():  # a cluster runs in real time, so busy processors would cost points
                with suppress(Exception):  # that team's report says why
                    other.result()
            return self.measure(team)
        try:
            judged = self.with_warnings(self.measure(team))
        except BaseException as error:  # the other teams need the processors
            search.stop(MachineError(f"the search was stopped: {error}"))
            raise
        return self.with_safety(judged, search)

    def with_safety(self, judged: Judged, search: SharedSearch) -> Judged:
        """Waits for a team's search, and adds what it has found, with the traces of its short runs."""
        team, safety = judged.team, search.result()
        with Host(team, self._sandbox) as host, captured():
            replays = {run.guarantee: host.run(Node, team.brief, run.to_play())
                       for run in short_runs(safety) if not run.broken.why.startswith(STOPPED)}
        return judged._replace(safety=safety, replays=replays)

    def with_warnings(self, judged: Judged) -> Judged:
        """Adds what a team's tests break in its own service. That costs no points, or teams would hide good tests."""
        team, warnings = judged.team, {}
        with Host(team, self._sandbox) as host, captured():
            for test in team.tests if team.platform == "simulator" else ():
                with suppress(DslabError):  # such as a history that is too hard to judge
                    found = broken_in(host.run(Node, team.brief, test), team.brief)
                    if broken := {name: found[name] for name in team.stated if name in found}:
                        warnings[test.name] = broken
        return judged._replace(warnings=warnings)

    def measure(self, team: Team) -> Judged:
        """As `judge`, without safety runs and warnings."""
        (runner, design), brief = self._platform(team.platform), team.brief
        scenarios, repeatable = self._scenarios(team.platform), team.platform == "simulator"
        with self._hosted(team, runner) as (server, run):
            if (key := (team.platform, brief.name)) not in self._usual:  # first, because a new cluster is slow
                usual = reference.serving(design, brief)
                self._usual[key] = try_out(usual, brief, scenarios, runner, repeatable=repeatable).measures
            trial = try_out(server, brief, scenarios, run, team.stated, repeatable)
            tuned = bool(repeatable and self._seed is not None and trial.failures) and not any(
                broken_in(run(server, brief, one), brief).keys() & set(team.stated) for one in faults.PUBLISHED)
            ancestors = inherited(server)
        return Judged(team, trial, self._usual[key], tuned, inherited=ancestors)
