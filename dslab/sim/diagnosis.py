"""Says in one sentence what went wrong in a run, and where."""

from __future__ import annotations

import traceback
from collections import Counter
from pathlib import Path
from typing import Any, Protocol

from .bytecode import is_own
from .errors import BudgetError, DslabError, NodeError, ScheduleError
from .frames import brief, is_graded, stack_lines
from .host import UP, Engine
from .node import remedy_for
from .options import blame_option
from .timers import split_timer

HERE = Path(__file__).parent
ROUTINE = ("deliver", "timer", "write", "drop")
REPEATING = "These messages keep repeating:"  # a report keeps the line breaks that follow it
STORM_EVENTS = 8_000        # without an action or a client's result, before a run can count as a storm
STORM_COPIES = 10           # of one message that are on one link at the same time
STORM_WAIT_US = 2_500_000   # of a client, while nothing is broken


def explained(sim: Engine, error: DslabError, origin: BaseException | None = None) -> DslabError:
    """The same error with the place in front, and what was recorded so far attached as `error.trace`.

    A note lists the user's calls in `origin`, the exception that was caught.
    """
    if hasattr(error, "trace"):
        return error                               # told already, by a run inside this one
    told = error if isinstance(error, ScheduleError) else type(error)(_place(sim) + str(error))
    told.place = _place(sim).removesuffix(": ")
    calls, system = stack_lines(origin), getattr(sim, "system", None)
    if system and not calls and type(error) in (NodeError, BudgetError) and (
            blame := blame_option(system.options, system.classes.values())):
        told = type(error)(f"{blame}\nThat is the likely cause of this error: {told}")
    told.coded(error.code, error.subject)
    told.trace = sim.recorder.trace(sim.now_us) if sim.recorder else None
    if calls:
        told.add_note("\n".join(calls))
    if told.trace is not None and len(told.trace):
        told.add_note("To see whether a property was violated before this error, call check_trace(error.trace).")
    return told


def _place(sim: Engine) -> str:
    """The node, the handler and the time of what runs now."""
    if sim.handling is None:
        return f"at {sim.now_us / 1000:.3f} ms: "
    time, _, host, source, payload, _ = sim.handling
    when = f"at {time / 1000:.3f} ms"
    if method := getattr(host.node, "__dict__", {}).get("_users_method"):  # which the course's handler has called
        return f"{host.id} in {method} {when}: "
    if source is None:
        name, arguments = split_timer(payload)
        return f"{host.id} in on_{name}_timeout {when}" + (f" (timer {payload}): " if arguments else ": ")
    if source.__class__ is not str:
        if source.__name__ in ("_do_join", "_do_leave"):
            return f"{host.id} in on_{source.__name__[4:]} {when}: "
        return f"{host.id} in on_start{'' if host.incarnation < 2 else ' after a restart'} {when}: "
    if payload.__class__ not in host.handlers:
        return ""                                  # there is no handler, which is what the error says
    handler = type(host.node).message_handler(payload.__class__, host.id, source)
    return f"{host.id} in {handler} {when} ({payload!r} from {source}): "


class Budgeted(Engine, Protocol):
    """An engine that gives up after `budget` events."""

    budget: int
    events_done: int
    hosts: dict[str, Any]
    history: list[dict[str, Any]]
    groups: list[list[str]]
    cuts: dict[tuple[str, str], bool]


def is_storm(sim: Budgeted, until_us: int) -> bool:
    """Whether copies of a message pile up without any progress.

    A wasteful but right answer can do that for a while. So the budget must also be about to run out, or a client must
    have waited for seconds although nothing is broken. Even that is a guess, so a grader waits for the budget.
    """
    if sim.recorder is None or len(sim.recorder.events) < STORM_EVENTS or is_graded():
        return False
    recent = sim.recorder.events[-STORM_EVENTS:]
    if any(kind not in ROUTINE for _, kind, *_ in recent):
        return False
    handled = sum(kind != "drop" for _, kind, *_ in recent)
    budget_lasts = handled * (until_us - sim.now_us) <= (sim.budget - sim.events_done) * (sim.now_us - recent[0][0])
    if budget_lasts and not (handled == len(recent) and _client_starves(sim) and _message_cycle(sim)):
        return False
    copies = Counter((source, host.id, repr(m)) for _, _, host, source, m, _ in sim.heap if type(source) is str)
    return max(copies.values(), default=0) >= STORM_COPIES


def _client_starves(sim: Budgeted) -> bool:
    if sim.groups or sim.cuts or any(host.status is not UP for host in sim.hosts.values()):
        return False
    assert sim.recorder is not None
    last_news = next(time for time, kind, *_ in reversed(sim.recorder.events) if kind not in ROUTINE)
    return sim.now_us - last_news >= STORM_WAIT_US and any(request["completed_us"] is None for request in sim.history)


def what_goes_round(sim: Budgeted) -> str:
    """Says why a run has no end in sight. Further lines show the messages that answer each other."""
    counts: Counter[str] = Counter()
    if sim.recorder:
        recent = sim.recorder.events[-1_000:]
        for _, kind, node, _, number, timer in recent:
            if kind == "deliver":
                source, _, m, *_ = sim.recorder.messages[number]
                counts[f"{type(m).__name__} {source} -> {node}"] += 1
            elif kind == "timer":
                counts[f"timer {timer!r} of {node}"] += 1
        unit = f"of the last {len(recent):,}"
    else:
        for _, sequence, host, source, payload, _ in sim.heap:
            if type(source) is str:
                counts[f"{type(payload).__name__} {source} -> {host.id}"] += 1
            elif source is None and host.timers.get(payload) == sequence:
                counts[f"timer {payload!r} of {host.id}"] += 1
        unit = "waiting"
    top = ", ".join(f"{what} ({number:,} {unit})" for what, number in counts.most_common(3)
                    if 10 * number >= max(counts.values()))
    stopped = f"the run was stopped after {min(sim.budget, sim.events_done):,} events"
    if cycle := _message_cycle(sim):
        return "\n".join([f"{stopped}. {REPEATING}", *cycle,
                          "  Each one triggers the next. Look for the value that should change to end this exchange"])
    return (f"{stopped}. These keep repeating: {top}. Look for two handlers that reply to each other forever, or a "
            "timer that is set to 0 ms")


def _message_cycle(sim: Engine) -> list[str]:
    """Returns one round of the messages that cause each other, if most of the last events end such a chain."""
    if sim.recorder is None:
        return []
    events, messages = sim.recorder.events, sim.recorder.messages
    chains = []
    for event in events[-40:]:
        chain: list[Any] = []
        while event[1] in ("deliver", "write") and event[3] is not None and len(chain) < 12:
            if event[1] == "deliver":
                chain.append(messages[event[4]][:3])
            event = events[event[3]]
        if len(chain) == 12:
            chains.append(chain)
    if len(chains) < 20:
        return []
    lines: dict[str, str] = {}
    for source, target, m in reversed(chains[-1][:4]):
        route = f"{type(m).__name__} {source} -> {target}"
        lines.setdefault(route, f"    {route}: {brief(m, 240).removeprefix(type(m).__name__)}")
    return list(lines.values())


def is_machines_fault(error: BaseException) -> bool:
    """Whether memory ran out in the course's own handler, which merely was the next to need some.

    A grader runs students' code in another process, and must still hear which handler it was.
    """
    if not isinstance(error, MemoryError) or is_graded():
        return False
    return not any(is_own(frame.f_globals.get("__name__")) for frame, _ in traceback.walk_tb(error.__traceback__))


def failure(error: BaseException) -> str:
    """An exception of a node's code: its type, its text, the line of the node's own code, and a remedy if known."""
    remedy = remedy_for(error)
    return f"{_with_line(error)}. {remedy}" if remedy else _with_line(error)


def _with_line(error: BaseException) -> str:
    text = f"{type(error).__name__}: {error}".rstrip(": ")
    if getattr(error, "answer_line", None):        # raised in another process, which told the line
        number, code = error.answer_line           # type: ignore[attr-defined]
        return f"{text} (line {number}: `{code}`)"
    frames: list[Any] = [f for f in traceback.extract_tb(error.__traceback__) if Path(f.filename).parent != HERE]
    if not frames:
        return text
    line = f" `{frames[-1].line}`" if frames[-1].line else ""
    return f"{text} (line {frames[-1].lineno}:{line} in {frames[-1].name})"
