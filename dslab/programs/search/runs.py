"""The runs of a search on a program: each ends its faults, and then reads what the program has kept."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import ceil, inf
from random import Random
from typing import cast

from dslab.check.consistency.history import UNKNOWN
from dslab.check.consistency.successes import Tally, never_succeeded, tally
from dslab.check.failure import Failure
from dslab.check.invariants import NOT_YET, Verdict
from dslab.check.liveness.control_run import silent_run
from dslab.check.liveness.progress import BENEFIT_OF_DOUBT, calmed
from dslab.check.random_faults import Kind, read_kinds
from dslab.check.random_search.display import Progress
from dslab.check.random_search.judge import Judge
from dslab.check.random_search.nemesis import Nemesis, Pace
from dslab.check.random_search.runs import Driver, Run, Search
from dslab.check.random_search.styles import cued_phases, quick_phases, steady, swarm
from dslab.check.random_search.workload import Workload, read_workload
from dslab.check.shrink import without_faults
from dslab.check.steps_text import trace_of
from dslab.sim import ScheduleError, Simulation, System, Trace, Violation
from dslab.sim.case import Case
from dslab.sim.schedule import Action
from dslab.sim.wording import code_of, listed

from .. import workloads
from ..limits import START_EVENTS
from ..workloads.clients import Asker
from ..workloads.judges import answered, operations_of, too_few
from ..workloads.properties import EACH_ANSWER
from .nemesis import ProgramNemesis, Requests, handovers, reads_after, without_services
from .timers import periods

KINDS: tuple[Kind, ...] = ("request", "crash", "restart", "reboot", "partition", "heal", "loss")
SHORTENING_EVENTS = 1_500_000
ENOUGH_TIMEOUTS = 8  # in a run, for several changes of leader
RECOVERY = 3  # times its longest timer, for a program to recover before the last reads


class ProgramSearch(Search):
    """A search on what `cluster` returns. Its clients go on asking at their own rate."""

    styles = (swarm, handovers, cued_phases, handovers, steady, handovers, quick_phases, handovers)
    cuts = 10  # most cuts fail, and each run starts processes

    def __init__(
        self, system: System, kinds: Sequence[Kind] | None, workload: Workload | None, until: float, events: int | None
    ) -> None:
        self.client = cast(type[Asker], system.classes[system.clients[0]])
        self.workload, self.given_workload = self.client.mix.workload, workload is not None
        self.converges = self.workload in workloads.CONVERGING
        self.end = workloads.until(self.workload, self.client.stop / 1000)
        servers = without_services(system).servers
        chosen = read_kinds(KINDS if kinds is None else kinds)
        if self.given_workload and "request" not in chosen:
            raise ScheduleError('a workload needs "request" among the kinds')
        useless = {"timeout", "join", "leave"}
        if len(servers) == 1:
            useless |= {"partition", "heal"}
        if self.converges:
            until = min(until, self.client.stop)
            if not self.given_workload:
                useless.add("request")  # the last reads look only for what the clients have chosen
        commands = Requests(self.client.mix, Random(0)) if workload is None else read_workload(workload)
        super().__init__(Judge(system), [kind for kind in chosen if kind not in useless], commands, until, events)
        self.servers, self.spare_events = servers, events or SHORTENING_EVENTS
        self.outcomes = Tally()  # of all runs
        self.longest_silence = BENEFIT_OF_DOUBT * system.patience
        self.real_time = getattr(system.classes[servers[0]], "real_time", False)
        if self.real_time:
            self.long_run = inf  # its clocks would go on while the run is judged
            self.notes.append("The program ran in real time, so its runs cannot be reproduced from a seed.")

    def _cost(self, trace: Trace) -> int:
        starts = len(self.servers) + sum(action["do"] == "restart" for action in trace.schedule)
        return len(trace) + START_EVENTS * starts

    def _note_requests(self, run: Run) -> None:
        self.outcomes += tally(operations_of(self.workload, run.trace.history))

    def _look_for_silence(self, control: Run) -> None:
        """Applies the rule for histories. A client never retries, so a correct program may fail single requests."""
        if not control.passed:
            self._note_requests(control)
        if why := never_succeeded(self.outcomes):
            self.silence = silent_run(control.case, f"With or without faults, {why}.")

    def _is_unjudged(self, run: Run) -> bool:
        return super()._is_unjudged(run) or bool(too_few(run.trace.history))

    def _measure_pace(self, run: Run) -> Pace:
        """Also watches servers that hear nothing of each other, because only then do their timeouts run out."""
        apart = {"at": 0, "do": "partition", "groups": [[server] for server in self.servers]}
        alone = trace_of(self.system, run.case._replace(schedule=[apart, *run.case.schedule], until=self.until))
        self.events += self._cost(alone)
        lengths = sorted({length for length in (periods(run.trace) | periods(alone)).values() if length < self.until})
        if lengths:
            self.notes.append(f"The program's timers seem to last {listed([f'{ms:,}' for ms in lengths])} ms.")
            if (enough := ENOUGH_TIMEOUTS * lengths[-1]) > self.until:
                self.notes.append(
                    f"Only a few such timeouts fit into a run, so search again with an `until` of {enough:,} or more."
                )
        pace = super()._measure_pace(run)
        return pace._replace(timers=tuple(lengths) or pace.timers)

    def _attack(self, style: Callable[[Nemesis], None], random: Random, sim: Simulation) -> None:
        commands = self.commands if self.given_workload else Requests(self.client.mix, random)
        nemesis = ProgramNemesis(sim, random, self.kinds, commands, self.pace, self.until, self.experience)
        style(nemesis)
        sim.run(self.until)
        for action in self._repairs(self._case_of(sim)):
            sim.plan(action)
        if isinstance(commands, Requests) and "request" in self.kinds:
            self._read_back(nemesis, commands.last_reads())
        elif self.given_workload and (reads := reads_after(self.workload, (entry["command"] for entry in sim.history))):
            self._read_back(nemesis, reads)
        if self.converges or len(sim.history) > EACH_ANSWER:  # then the last verdict waits for the clients' end
            sim.run(max(self.end, sim.now_us / 1000 + self.client.patience), _clients_have_finished)
        sim.run(sim.now_us // 1000 + (self.system.patience if self.system.after_faults else 1))

    def _repairs(self, case: Case) -> list[Action]:
        """Returns the actions that end all faults of a case. Servers stay down if the kinds allow no restart."""
        ends = calmed(self.system, case).schedule[len(case.schedule) :]
        return [action for action in ends if action["do"] != "restart" or "restart" in self.kinds]

    def _read_back(self, nemesis: ProgramNemesis, reads: list[str]) -> None:
        """Makes the last reads. If none is answered, it repeats them much later, since the program may only be slow."""
        sim = nemesis.sim
        for wait in (RECOVERY * max(self.pace.timers), self.longest_silence):
            now = ceil(sim.now_us / 1000 + wait)
            self._read_everywhere(nemesis, reads, now)
            if answered([entry for entry in sim.history if entry["invoked_us"] >= 1000 * now]):
                return

    def _read_everywhere(self, nemesis: ProgramNemesis, reads: list[str], now: int) -> None:
        sim = nemesis.sim
        sim.run(now)
        for command in reads:
            for server in self.servers:
                sim.plan(
                    {"at": now, "do": "request", "command": command, "to": server, "client": nemesis.some_client()}
                )
        sim.run(now)
        sim.run(now + RECOVERY * self.client.patience, lambda _: all(map(nemesis.is_idle, self.system.clients)))

    def replay(self, case: Case) -> Run:
        """Lets a case that ends during the last reads finish them, since the program may have been repaired."""
        if self.converges and case.until > self.client.stop:
            case = case._replace(until=max(case.until, self.end))
        return super().replay(case)

    def _run(self, seed: int, schedule: list[Action], drive: Driver, to_recovery: bool = True) -> Run:
        run = super()._run(seed, schedule, drive, to_recovery)
        if run.verdict or run.doubt or not to_recovery:
            return run
        return run._replace(doubt=self._doubt(run) or self._silence(run))

    def _silence(self, run: Run) -> Verdict | None:
        """Says that a program has stopped answering although all faults have ended, which hides what it has kept."""
        if len(calmed(self.system, run.case).schedule) > len(run.case.schedule):
            return None  # a fault lasts
        ended = [entry for entry in run.trace.history if entry["completed_us"] is not None]
        faults = [action["at"] for action in run.case.schedule if action["do"] != "request"]
        answers = [entry["completed_us"] / 1000 for entry in ended if answered([entry])]
        since = max([0, *faults, *answers])
        if all(entry["invoked_us"] / 1000 < since + self.longest_silence for entry in ended):
            return None
        why = (
            f"no request has succeeded since {since:,.0f} ms, although every server is running and the network is "
            "working"
        )
        return _unjudged(
            run, why, "The program seems stuck. Look for a message that it is waiting for but that is never resent."
        )

    def _doubt(self, run: Run) -> Verdict | None:
        """Says why the answers of a run could not be judged, unless its faults have left nothing to judge."""
        history = run.trace.history
        found = workloads.judge(self.workload, history, self.client.consistency)
        if found.verdict != UNKNOWN or self.converges and run.case.until < self.client.stop:
            return None
        shows_nothing = code_of(found.why) == "nothing-acknowledged" if self.converges else too_few(history)
        if shows_nothing and without_faults(run.case) != run.case:
            return None
        if not history:
            advice = "The clients must send requests, so pass a rate above 0 to `cluster`."
        elif self.converges:
            advice = "Once the faults have ended, every server must be running and must reply."
        elif shows_nothing:
            advice = "Without faults, the program must reply. If it needs more time to start up, raise `until`."
        else:
            advice = "The replies are easier to judge with fewer clients or a lower rate."
        return _unjudged(run, found.why, advice)

    def shorten(self, show: Progress) -> None:
        if not self.real_time:
            super().shorten(show)

    def _fails_alike(self, case: Case, verdict: Verdict) -> Failure | None:
        if self.converges and (verdict.time_us or 0) > 1000 * self.client.stop:
            case = case._replace(until=self.end)
            if self._repairs(case):
                return None  # no program can converge while a fault lasts
        return super()._fails_alike(case, verdict)


def _unjudged(run: Run, why: str, advice: str) -> Verdict:
    words = "answers", "The answers can be judged", advice, "eventually"
    return Verdict(*words, NOT_YET, len(run.trace) - 1, run.trace.until_us, Violation(why))


def _clients_have_finished(sim: Simulation) -> bool:
    return all(getattr(sim.hosts[client].node, "finished", False) for client in sim.system.clients)
