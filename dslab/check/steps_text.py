"""Writes the actions of a schedule as numbered sentences, for readers who have no lab to watch them in."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from dslab.sim import DslabError, System, Trace, simulate
from dslab.sim.case import Case
from dslab.sim.plans import PLANS, message_phrase
from dslab.sim.verbs import VERB_TABLE, VERBS
from dslab.sim.wording import count, listed

LONGEST_FIELDS = 80  # characters for the fields of one message


def trace_of(system: System, case: Case) -> Trace:
    """Runs a case. If a handler fails, returns the trace up to there."""
    try:
        return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until)
    except DslabError as error:
        trace: Trace | None = getattr(error, "trace", None)
        if trace is None:
            raise
        return trace


def network_faults(trace: Trace) -> str:
    """Returns what the network did in a run without actions, such as "loses 2 messages", or "" if it did no harm."""
    harmed = {
        "loses": sum(event.kind == "drop" and event.detail == "loss" for event in trace.events),
        "duplicates": sum(message.copy_of is not None for message in trace.messages),
    }
    return " and ".join(f"{verb} {count(number, 'message')}" for verb, number in harmed.items() if number)


def numbered_steps(
    schedule: Sequence[Mapping[str, Any]], trace: Trace | None = None, *, times: bool = True
) -> list[str]:
    """Returns one line for each action. The schedule's trace supplies the names of messages, timers and servers."""
    timers: dict[tuple[int, str | None], list[str | None]] = {}
    if trace is not None and any(action["do"] == "timeout" for action in schedule):
        for event in trace.events:
            if event.kind == "timeout":
                timers.setdefault((event.time_us, event.node), []).append(event.detail.get("timer"))
    lines = []
    for number, action in enumerate(sorted(schedule, key=lambda action: action["at"]), 1):
        if action["do"] == "timeout" and (fired := timers.get((round(action["at"] * 1000), action["node"]))):
            action = {**action, "timer": fired.pop(0) or action.get("timer")}
        when = f"At {action['at']:,.12g} ms, " if times else ""
        lines.append(f"  {number:2}. {when}{action_text(action, trace)}.")
    return lines


def action_text(action: Mapping[str, Any], trace: Trace | None = None) -> str:
    """Returns what an action does, such as "n1 crashes"."""
    verb = action["do"]
    given = {name: action.get(name, default) for name, (default, _) in VERBS[verb].items()}
    if verb == "timeout" and given["timer"] is None:
        return f"{given['node']}'s oldest timer expires"
    if "message" in given:
        given["message"] = _message_text(int(given["message"]), trace)
    elif verb in PLANS:
        given["message"] = message_phrase(action)
    elif verb == "crash_after":
        given["messages"] = count(given["messages"], "more message")
    elif verb == "partition":
        given["groups"] = _groups_text(given["groups"], trace)
    elif verb == "link":
        if given["source"] == given["target"] == "*":
            return "every link" + _details(verb, given)
        given.update({end: "every node" for end in ("source", "target") if given[end] == "*"})
    return VERB_TABLE[verb].happens.format(**given) + _details(verb, given)


def _message_text(number: int, trace: Trace | None) -> str:
    if trace is None or number >= len(trace.messages):
        return f"message {number}"
    message = trace.messages[number]
    fields = _fields_text(message.fields)
    content = f"{message.type}({fields})" if fields else message.type
    return f"{content} from {message.source} to {message.target}"


def _fields_text(fields: Mapping[str, Any]) -> str:
    text = ", ".join(f"{name}={value!r}" for name, value in fields.items())
    return text if len(text) <= LONGEST_FIELDS else text[:LONGEST_FIELDS] + "..."


def _groups_text(groups: Sequence[Sequence[str]], trace: Trace | None) -> str:
    servers = [] if trace is None else [name for name in trace.servers if "service" not in trace.shown_as[name]]
    rest = [server for server in servers if not any(server in group for group in groups)]
    sides = ["{" + ", ".join(group) + "}" for group in (*groups, rest) if group]
    return listed(sides if len(sides) > 1 else [*sides, "the rest"])


def _details(verb: str, given: Mapping[str, Any]) -> str:
    """Returns what the optional arguments of an action add to its sentence."""
    if verb == "restart" and not given["disk"]:
        return " without its disk"
    if verb in ("request", "join") and given["to"]:
        return f" to {given['to']}" if verb == "request" else f" through {given['to']}"
    if verb == "partition" and given["in_flight"] == "held":
        return ", and messages between them are held"
    if verb in ("delay_next", "duplicate_next") and given["latency"] is not None:
        copy = f", and the copy will take {given['latency']:g} ms" if verb == "duplicate_next" else ""
        return copy + (", regardless of cuts and FIFO order" if given["hold"] else "")
    if verb == "link":
        return " " + _link_text(given) + (", even for messages sent at that moment" if given["early"] else "")
    if verb == "turn_traitor":
        receivers = listed(given["to"] or ["the others"])
        if given["fields"]:
            return f" and tells {receivers} {_fields_text(given['fields'])}"
        if given["by"]:
            return f" and delays its messages to {receivers} by {given['by']:g} ms"
        if given["behaviour"] == "silent":
            return f" and sends nothing to {receivers}"
    return ""


def _link_text(given: Mapping[str, Any]) -> str:
    changes = []
    if isinstance(given["latency"], (list, tuple)):
        changes.append("has a latency of {:g} to {:g} ms".format(*given["latency"]))
    elif given["latency"] is not None:
        changes.append(f"has a latency of {given['latency']:g} ms")
    for name, does in (("loss", "loses"), ("duplicate", "duplicates")):
        if given[name] is not None:
            changes.append(f"{does} {100 * given[name]:g}% of its messages" if given[name] else f"{does} no messages")
    if given["fifo"] is not None:
        changes.append("keeps messages in order" if given["fifo"] else "may reorder messages")
    return listed(changes) or "is unchanged"
