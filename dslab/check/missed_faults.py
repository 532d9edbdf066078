"""Finds the actions of a prepared case that may not do what its author meant, so that the case tests too little."""

from __future__ import annotations

from dslab.sim import Trace
from dslab.sim.case import Case
from dslab.sim.plans import PLANS, message_phrase, plan_hits, spelling_hint
from dslab.sim.records import records_of
from dslab.sim.schedule import Action, call, check_schedule, to_us
from dslab.sim.wording import count, listed

from .liveness.end_of_faults import LASTING, repairs

REPAIRS = frozenset({*LASTING, "restart", "turn_loyal"})


def missed_faults(case: Case, trace: Trace) -> list[str]:
    """Returns advice for each action that names a message by number, waits in vain, or comes after the case's end.

    Other actions may have no effect, because authors add spares on purpose: a second timeout for answers that need
    one, or a closing heal.

    Args:
        trace: the case's run. It may have ended early because the system came to rest.
    """
    # The trace's own schedule may be longer, since a search adds repairs before it judges progress.
    schedule = case.schedule if case.schedule == trace.schedule else check_schedule(case.schedule)
    hits = plan_hits(schedule, trace)
    problems = []
    for position, action in enumerate(schedule):
        if action["at"] > case.until:
            problem = None if _is_repair(action, trace) else _too_late(case)
        elif "message" in action:
            problem = _numbered(action, trace)
        elif action["do"] in PLANS and position not in hits:
            problem = _no_message(action, trace)
        else:
            problem = _no_crash(action, trace) if action["do"] == "crash_after" else None
        if problem:
            problems.append(f'In the case "{case.name}", {call(action)} {problem}')
    return problems


def _is_repair(action: Action, trace: Trace) -> bool:
    # `link` and `skew` can both start and end a fault. Only one that starts a fault needs a repair of its own.
    return action["do"] in REPAIRS and not (trace.source and repairs([action], trace.source))


def _too_late(case: Case) -> str:
    return f"never happens, because the case ends at {case.until:,.12g} ms. Move it earlier or increase `until`."


def _numbered(action: Action, trace: Trace) -> str:
    example = "`type` and `rank`"
    if action["message"] < len(trace.messages):
        message = trace.messages[int(action["message"])]
        example = f'source="{message.source}", target="{message.target}", type="{message.type}"'
    return (
        "identifies a message by its number, which differs from one answer to the next. Build the case in a lab and "
        f"call `lab.case(...)`, or use drop_next, delay_next or duplicate_next with {example}."
    )


def _no_message(action: Action, trace: Trace) -> str:
    source, target, wanted = action["source"], action["target"], action.get("type")
    types = [
        message.type
        for message in trace.messages
        if (message.source, message.target, message.copy_of) == (source, target, None)
        and message.sent_us >= to_us(action["at"])
    ]
    sent = listed(count(types.count(name), f"{name} message") for name in dict.fromkeys(types))
    hint = spelling_hint(wanted, types) if wanted and wanted not in types else ""
    return (
        f"waits for {message_phrase(action)}, which is never sent: from then on, {source} sends {target} "
        f"{f'only {sent}' if sent else 'nothing'}.{hint or ' Correct its time, link, type or rank, or remove it.'}"
    )


def _no_crash(action: Action, trace: Trace) -> str | None:
    node, since_us = action["node"], to_us(action["at"])
    for time_us, kind, where in records_of(trace).select_events("time_us", "kind", "node"):
        if kind == "crash" and where == node and time_us >= since_us:
            return None
    return f"never crashes {node}, which sends too few messages from then on. Lower `messages` or move it earlier."
