"""The other half of correctness: doing nothing is safe, so a run must also get somewhere, by its end."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.check.invariants import NOT_YET, VIOLATED, Verdict, verdicts_on
from dslab.sim import Simulation, System, Trace, Violation, World
from dslab.sim.case import Case
from dslab.sim.trace import status_in
from dslab.sim.wording import listed

from .end_of_faults import repairs

TITLE = "Requests are answered"
SENTENCE = "While enough servers are running and can reach each other, every request receives a reply."
BENEFIT_OF_DOUBT = 3        # so many times its patience more for a system that seems stuck: it may only be slow


def every_request_is_answered(world: World) -> bool | Violation:
    """Every request from a client that has not crashed receives a reply.

    To add this goal to a system, write `system.recovering(every_request_is_answered)`. The goal takes the system's
    state, `world`, and returns a `Violation` while a client is still waiting for a reply, and True otherwise.

    Example:
        >>> from dslab import at, check_trace, every_request_is_answered, raft, simulate
        >>> system = raft.cluster(3).recovering(every_request_is_answered)
        >>> trace = simulate(system, seed=1, schedule=[at(0, "crash", node="n1"), at(10, "request", command="x=1")])
        >>> check_trace(trace)[-1].status
        'held'
    """
    waiting = world.memory
    for kind, client, number, command in world.recorded:
        if kind == "invoke":
            waiting[client, number] = command
        else:
            waiting.pop((client, number), None)
    for client, number in list(waiting):
        if world.nodes[client].status == "crashed":
            del waiting[client, number]
    for (client, _), command in waiting.items():
        return Violation(f"{client} has not received a reply to `{command}`", (client,))
    return True


vars(every_request_is_answered)["imports"] = "from dslab import every_request_is_answered"
vars(every_request_is_answered)["recurs"] = True    # it need not last, since a client may keep asking by itself


def calmed(system: System, case: Case, *, stay_down: int = 0) -> Case:
    """Returns the case with its faults ended at its `until`, and then as much calm as the system has patience.

    Args:
        stay_down: how many of the crashed servers are not restarted, as far as the system tolerates that.
    """
    schedule = sorted((action for action in case.schedule if action["at"] <= case.until), key=lambda a: a["at"])
    last = {action["node"]: action["do"] for action in schedule if action["do"] in ("crash", "crash_after", "restart")}
    down = [node for node, verb in last.items() if verb != "restart"]
    traitors = {action["node"] for action in schedule if action["do"] == "turn_traitor"}
    spare = max(0, min(stay_down, system.tolerates - len(traitors)))
    kept = [node for node in down if node in system.servers][:spare]
    ends = [*repairs(schedule, system), *({"do": "restart", "node": node} for node in down if node not in kept)]
    schedule += [{"at": case.until, **action} for action in ends]
    return case._replace(schedule=schedule, until=case.until + system.patience)


def find_stall(system: System, case: Case, name: str | None = None) -> tuple[Case, Verdict] | None:
    """Runs a case, and returns the verdict on a goal of `after_faults` that it violates, or None.

    A run whose goals do not hold is prolonged first, so the case that is returned may end later.

    Args:
        name: judge only this goal.
    """
    goals = [goal for goal in system.after_faults if name in (None, goal.__name__)]
    run = Simulation(system, seed=case.seed, schedule=case.schedule)
    last_action = max((action["at"] for action in case.schedule), default=0)
    stall = None
    for until in (case.until, max(case.until, last_action + (1 + BENEFIT_OF_DOUBT) * system.patience)):
        verdicts = verdicts_on(run.run(until).trace(), after_faults=goals)
        broken = next((verdict for verdict in verdicts if verdict.status == VIOLATED), None)
        if broken is None:
            stall = None
            if all(verdict.status != NOT_YET for verdict in verdicts) or repairs(run.schedule, system):
                break
        elif stall is None or stall[1].name != broken.name:
            stall = case._replace(until=until), broken
    return stall


def unanswered(trace: Trace) -> Verdict | None:
    """The verdict on progress if a client still waits when the run ends, or None."""
    waiting = [operation for operation in trace.history if operation["completed_us"] is None]
    if not waiting:
        return None
    first = waiting[0]
    waited = (trace.until_us - first["invoked_us"]) / 1000
    found = Violation(
        f"{first['client']} has waited {waited:.0f} ms for a reply to `{first['command']}`{_leaders(trace)}",
        (first["client"],),
        None,
        "a reply",
        "none",
    )
    return Verdict(
        "requests_are_answered", TITLE, SENTENCE, "eventually", VIOLATED, None, first["invoked_us"], found
    )


def _leaders(trace: Trace) -> str:
    states = trace.state_at(len(trace) - 1)
    if not any(states[name].get("role") in ("follower", "candidate", "leader") for name in trace.servers):
        return ""
    leading = [name for name in states if states[name].get("role") == "leader" and status_in(states[name]) == "up"]
    return (f", and {listed(leading)} {'is leader' if len(leading) == 1 else 'are leaders'}" if leading
            else ", and there is no leader")


def settled(schedule: Sequence[dict[str, Any]], system: System, at: float) -> list[dict[str, Any]]:
    """The schedule with its crashes, pauses, cuts, losses and duplicates ended at a time.

    Slow links and wrong clocks stay. Marks depend on these very actions, so new code uses `calmed`, which ends all.

    Args:
        schedule: actions before `at`, in order of time.
        at: simulated ms.
    """
    stopped: dict[str, str] = {}
    links: dict[tuple[str, str], bool] = {}
    cut = False
    for action in schedule:
        verb, node = action["do"], action.get("node")
        if node is not None and verb in ("crash", "pause"):
            if verb == "crash" or stopped.get(node) != "restart":
                stopped[node] = "restart" if verb == "crash" else "resume"
        elif node is not None and verb in ("restart", "resume") and stopped.get(node) == verb:
            del stopped[node]
        elif verb == "link":
            links[action["source"], action["target"]] = True
        cut = verb in ("partition", "cut") or (cut and verb != "heal")
    ends: list[dict[str, Any]] = [{"at": at, "do": "heal"}] if cut else []
    usual = {"loss": system.network.loss, "duplicate": system.network.duplicate}
    ends += [
        {"at": at, "do": "link", "source": source, "target": target, **usual} for source, target in links
    ]
    ends += [{"at": at, "do": verb, "node": node} for node, verb in stopped.items()]
    return [*schedule, *ends]
