"""The control for prepared cases: their requests without their faults, so that nothing excuses a missing reply."""

from __future__ import annotations

from collections.abc import Sequence

from dslab.sim import DslabError, Simulation, System
from dslab.sim.case import Case

from .progress import BENEFIT_OF_DOUBT

MOST_REQUESTS = 20
MOST_EVENTS = 100_000


def control_case(cases: Sequence[Case]) -> Case | None:
    """Returns a case without faults that sends each distinct request of these cases, or None if they send none.

    It has the size of the first case with a request, so cases of other sizes are left out.
    """
    asking = [case for case in cases if any(action["do"] == "request" for action in case.schedule)]
    if not asking:
        return None
    first = asking[0]
    requests: dict[str, dict[str, object]] = {}
    for case in asking:
        if (case.nodes, case.clients) == (first.nodes, first.clients):
            for action in case.schedule:
                if action["do"] == "request" and len(requests) < MOST_REQUESTS:
                    requests.setdefault(repr(action.get("command")), action)
    schedule = sorted(requests.values(), key=lambda action: action["at"])
    return Case("no-faults", "Clients send their requests, and nothing fails.", schedule, schedule[-1]["at"],
                first.nodes, first.clients, first.seed)


def silence_in(system: System, control: Case) -> str:
    """Runs a control case, and returns a sentence that names an unanswered request, or "" if there is none."""
    run = Simulation(system, control.seed, control.schedule, budget=MOST_EVENTS)
    # A slow system gets more time, which most do not need.
    for patience in (1, 1 + BENEFIT_OF_DOUBT):
        try:
            history = run.run(control.until + patience * system.patience).trace().history
        except DslabError:  # whether an error matters is for the prepared cases to say
            return ""
        waiting = next((operation for operation in history if operation["completed_us"] is None), None)
        if waiting is None:
            return ""
    return f"In a run without faults, {waiting['client']}'s request `{waiting['command']}` was never answered."
