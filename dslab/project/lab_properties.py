"""Turns a team's stated guarantees into properties, so that its lab judges every branch. No mark depends on them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from itertools import pairwise, product

from dslab.check.exercises.printed import captured
from dslab.check.liveness.end_of_faults import repairs
from dslab.project.briefs import READ
from dslab.project.faults import CLIENTS, SERVERS, STALE_MS, Action, Fault
from dslab.project.guarantees import AVAILABLE, FAILOVER_MS, GUARANTEES, Broken, broken_in, served, silences
from dslab.project.runs import Run, run_system
from dslab.project.team import Team
from dslab.sim import BudgetError, System, Trace, World
from dslab.sim.case import at
from dslab.sim.errors import NotRecorded
from dslab.sim.properties import title

SHORTEST_FAULT_MS, RECOVERY_MS = 1_200, 800  # as in the measured runs; the second follows a power fault there
_RULED_OUT = ("lose_disk", "turn_traitor", "timeout", "load_dice", "leave")
_STRIKE_LATER = ("delay", "delay_next", "drop_next", "crash_after")
Findings = dict[str, Broken | str]  # a text says why the guarantee cannot be judged


def violations(run: Run, team: Team) -> dict[str, Broken]:
    """Returns the stated guarantees that break in a run."""
    team.brief.raise_own(run.error)
    broken = {name: violation for name, violation in broken_in(run, team.brief).items() if name in team.stated}
    if 0 < run.scenario.patience < STALE_MS:  # the search would wait longer
        broken.pop("nothing lost", None)
    return broken


def properties_of(team: Team, original: Run) -> tuple[Callable[[World], str | None], ...]:
    """Returns one property per stated guarantee, for a lab that opens on this run."""

    @lru_cache(maxsize=1)  # the judges need the whole history, whereas a property is called after every event
    def judge(trace: Trace) -> Findings:
        system = trace.source or original.system
        if system.nodes != original.system.nodes:  # Minimise removes nodes, and a missing viewer looks unanswered
            return dict.fromkeys(team.stated, "the guarantees assume all three servers and their clients")
        is_changed = _inputs(system, trace) != _inputs(original.system, original.trace)
        found: Findings = _judge_branch(trace, original, team) if is_changed else {**violations(original, team)}
        if "true answers" in found:
            return dict.fromkeys(set(team.stated) - {"no errors"}, "judging stops at a false answer") | found
        return found

    def property_of(name: str) -> Callable[[World], str | None]:
        def guarantee(world: World) -> str | None:
            if isinstance(found := judge(world._trace).get(name), str):
                raise NotRecorded(found)
            if found and (world.event >= found.event if found.event else world.time_us >= round(1000 * found.ms)):
                return found.why
            return None

        guarantee.__name__, guarantee.__doc__ = name, f"{GUARANTEES[name]}."
        return title(name.capitalize())(guarantee)

    return tuple(map(property_of, team.stated))


def _inputs(system: System, trace: Trace) -> tuple[object, ...]:
    """Returns what determines a run."""
    return system.classes, system.network, system.disk, trace.seed, trace.schedule


def _judge_branch(trace: Trace, original: Run, team: Team) -> Findings:
    """Judges a changed schedule, and demands only what the brief demands under such faults."""
    scenario, actions = original.scenario, trace.schedule
    added = [action for action in actions if action not in original.trace.schedule]
    # A trace contains neither the error nor the overtime, so the run is repeated. The clients keep their timetable.
    repeat = scenario._replace(seed=trace.seed, faults=(), more=actions, rush=scenario.calm)
    with captured():
        run = run_system(trace.source or original.system, repeat)
    if isinstance(run.exception, BudgetError) and run.trace.until_us >= 1000 * scenario.end:
        run = run._replace(error="", answered_late=CLIENTS)  # the budget was not meant for so long a run
    run = run._replace(scenario=repeat._replace(more=[at(scenario.calm, "heal")], rush=0))
    broken = violations(run, team)
    found: Findings = {**broken}
    has_ended = _have_ended(actions, run, added)
    if "majority" in broken:  # the customer was given until long after the last action
        stop = broken["majority"]._replace(ms=min(repeat.end, max(scenario.end, trace.until_us / 1000)))
        found["majority"] = stop if has_ended else "a customer is waiting, but a fault may still be in effect"
    if "nothing lost" in broken and not (has_ended and repeat.calm == scenario.calm):
        found["nothing lost"] = f"a fault may last beyond {scenario.calm} ms, too close to the last reads"
    found |= reversed(list(_outages(run, original)))  # the earliest counts
    for (name, violation), action in product(found.items(), filter(_is_ruled_out, added)):
        if isinstance(violation, Broken) and action["at"] <= violation.ms:
            found[name] = f'"{action["do"]}" at {action["at"]:g} ms goes beyond the brief. {violation.why}'
    return found


def _is_ruled_out(action: Action) -> bool:
    if action["do"] == "request":  # the judges understand only the writes that the clients choose themselves
        return bool(action["command"] != READ)
    if action["do"] == "skew":
        return abs(action.get("offset", 0)) > 2_000 or not 0.9 <= action.get("rate", 1) <= 1.1
    return action["do"] in _RULED_OUT or action.get("node") in CLIENTS or action.get("disk") is False


def _have_ended(actions: Sequence[Action], run: Run, added: Sequence[Action]) -> bool:
    """Whether these actions certainly leave no fault behind. Clocks may stay wrong, as in the measured runs."""
    last = {action["node"]: action["do"] for action in actions if action["do"] in ("crash", "restart")}
    lasting = [repair for repair in repairs(actions, run.system) if repair["do"] != "skew"]
    return not (lasting or "crash" in last.values() or any(action["do"] in _STRIKE_LATER for action in added))


def _outages(run: Run, original: Run) -> Iterator[tuple[str, Broken]]:
    """Yields the violations of availability during the faults that a measured run could contain."""
    for fault in _single_faults(run, original):
        # The clients eventually stop asking, and then silence proves nothing.
        waiting = {
            op["client"]
            for op in run.trace.history
            if op["invoked_us"] <= 1000 * (fault.end - FAILOVER_MS)
            and (op["completed"] is None or op["completed_us"] > 1000 * fault.end)
        }
        for name, broken in silences(run._replace(scenario=run.scenario._replace(faults=[fault]))):
            if name in AVAILABLE and waiting.intersection(served(fault, name)):
                yield name, broken


def _single_faults(run: Run, original: Run) -> Iterator[Fault]:
    """Yields the original faults before the first change, and each long fault of one server in a recovered system."""
    ours, theirs = run.trace.schedule, original.trace.schedule
    changes = [action["at"] for action in (*ours, *theirs) if action not in ours or action not in theirs]
    yield from (fault for fault in original.scenario.faults if all(fault.end < time for time in changes))
    actions = [action for action in ours if action["do"] not in ("skew", "request")]
    for start, end in pairwise(sorted({original.scenario.end, *(action["at"] for action in actions)})):
        earlier = [action for action in actions if action["at"] < start]
        has_recovered = all(action["at"] <= start - RECOVERY_MS for action in earlier)
        if end - start >= SHORTEST_FAULT_MS and has_recovered and _have_ended(earlier, run, earlier):
            for kind, server in product(("crash", "pause", "partition", "mute"), SERVERS):
                model = Fault(kind, server, start, end).actions(run.system.nodes)
                if _effects(list(model), start) == _effects(actions, start):
                    yield Fault(kind, server, int(start), int(end))


def _effects(actions: Sequence[Action], time: float) -> set[object]:
    """Returns what happens at a time, regardless of the order of actions and of a partition's groups."""
    return {
        (*map(action.get, ("do", "node", "source", "target")), frozenset(map(frozenset, action.get("groups", ()))))
        for action in actions
        if action["at"] == time
    }
