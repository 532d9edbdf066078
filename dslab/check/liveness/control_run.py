"""Repeats a run without its faults, so that nothing excuses a missing reply."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from copy import copy
from dataclasses import replace
from typing import Any

from dslab.check.exercises.printed import captured
from dslab.check.failure import Failure
from dslab.check.invariants import VIOLATED, Verdict
from dslab.sim import ClientReply, DslabError, Simulation, System, Violation
from dslab.sim.case import Case
from dslab.sim.records import records_of
from dslab.sim.schedule import whole_ms
from dslab.sim.wording import Coded

from .progress import BENEFIT_OF_DOUBT, SENTENCE, TITLE

BUDGET = 200_000  # events of a run that waits for answers
NO_FAULTS = ("request", "join", "timeout", "load_dice")  # actions that a protocol may need in order to reply

Request = dict[str, Any]  # an entry of `Trace.history`


def control_cases(cases: Iterable[Case]) -> list[Case]:
    """Returns each case that makes a request, without its faults. Cases that are then the same appear once."""
    controls: dict[str, Case] = {}
    for case in cases:
        schedule = [action for action in case.schedule if action["do"] in NO_FAULTS and action["at"] <= case.until]
        if any(action["do"] == "request" for action in schedule):
            until = max(action["at"] for action in schedule)
            control = Case("no-faults", "", schedule, until, case.nodes, case.clients, case.seed)
            controls.setdefault(repr((schedule, case.nodes, case.clients)), control)
    return list(controls.values())


def find_silence(system: System, control: Case) -> Failure | None:
    """Runs a case without faults, and reports the first request that is never answered."""
    return find_unanswered(_lossless(system), control, "In the run without faults")


def sentence_of(silence: Failure | None) -> str:
    """Returns the sentence that names the unanswered request, or "" if there is none."""
    return silence.verdict.violation.text if silence and silence.verdict.violation else ""


def find_unanswered(system: System, case: Case, when: str) -> Failure | None:
    """Continues a case for as long as a slow system may need, and reports the first request that stays open."""
    cause = None
    with captured(), Simulation(system, case.seed, case.schedule, budget=BUDGET) as sim:
        try:
            sim.run(case.until)
            sim.run(case.until + (1 + BENEFIT_OF_DOUBT) * system.patience, _is_idle)
        except DslabError as error:  # it ends the wait, as a storm of messages does, but answers nothing
            cause = error.__cause__
    trace = sim.trace()
    sim.discard()
    # A client that keeps asking on its own always has a recent request open.
    due_us = max(1000 * case.until, trace.until_us - 1000 * system.patience)
    overdue = [request for request in open_requests(trace.history) if request["invoked_us"] <= due_us]
    if not overdue:
        return None
    client, number, command, invoked_us = (overdue[0][key] for key in ("client", "number", "command", "invoked_us"))
    messages = records_of(trace).select_messages("target", "body")
    replies = [m for target, m in messages if target == client and isinstance(m, ClientReply)]
    refused = any(m.number == number and not m.ok for m in replies)
    outcome = "was rejected every time (ok=False)" if refused else "was never answered"
    if cause:
        outcome += f", because a handler raised {type(cause).__name__}"
    case = case._replace(until=max(case.until, whole_ms(invoked_us / 1000)))
    sentence = f"{when}, {client}'s request `{command}` {outcome}."
    return silent_run(case, Coded(sentence, "stub" if isinstance(cause, NotImplementedError) else ""), invoked_us)


def silent_run(case: Case, sentence: str, time_us: int | None = None) -> Failure:
    """Returns a case with the verdict that it leaves requests unanswered."""
    words = "requests_are_answered", TITLE, SENTENCE, "eventually"
    return Failure(case, Verdict(*words, VIOLATED, None, time_us, Violation(sentence)))


def open_requests(history: Sequence[Request]) -> list[Request]:
    """Returns the requests that have no answer yet."""
    return [request for request in history if request["completed_us"] is None]


def _is_idle(sim: Simulation) -> bool:
    return all(request["completed_us"] is not None for request in reversed(sim.history))


def _lossless(system: System) -> System:
    """Returns the system on a network that loses nothing, since a lost message is a fault too."""
    twin = copy(system)
    twin.network = replace(system.network, loss=0)
    twin.client_network = system.client_network and replace(system.client_network, loss=0)
    return twin
