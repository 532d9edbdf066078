"""Explains a failing run: what went wrong, what would have been right, and where its lab opens."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import takewhile
from textwrap import shorten
from typing import NamedTuple

from dslab.check.exercises.feedback import CheckFailed, Moment, schedule_lines, stopped_lines, wrong_answer
from dslab.check.exercises.report import ActionsHeading
from dslab.check.exercises.retry import can_be_shown
from dslab.check.invariants import VIOLATED, Verdict, first_violation
from dslab.check.liveness.progress import TITLE
from dslab.sim import Violation
from dslab.sim.case import Case
from dslab.sim.feedback import Fact
from dslab.sim.trace import status_in
from dslab.sim.wording import count, listed

from .group import OLD
from .play import PATIENCE_MS, BankRun, Flaw, Operation, has_lasting_outage, is_on_raft
from .rules import OPENING, is_explained, parse

STATE_WIDTH = 400  # characters of one attribute
QUESTIONS = {  # about a wrong result, by the first fault of its run
    "none": "Which balances did each request see, and what kept other requests away from them until it had finished?",
    "loss": "What did the sender assume about the lost message, and what did each group do with the retries?",
    "late": "How can the receiver tell that this message belongs to something that is already over?",
    "crash": "What had the old leader told others, and does the new leader find all of that in `replicated`?",
    "old leader": "What did the old leader send, although it could not commit a record?",
    "raft": "Do all servers of a group reach the same state from the same records, whichever of them is leader?",
}
HOST_TIMERS = {"commit": "applies a record", "tick": "runs `on_tick`"}  # a student knows of no timers
WAITING = "What is this request waiting for, and which handler of which group should end that wait?"


class Incident(NamedTuple):
    """An event at which the lab may open. `kind` is a key of `QUESTIONS`."""

    event: int
    kind: str
    sentence: str


def explain(name: str, run: BankRun, *remarks: Fact) -> CheckFailed:
    """Return the failure for a run that has a flaw. It has no lab on Raft, whose servers would not fit the lanes."""
    if run.error and run.flaw is Flaw.ERROR:
        case = _case(run, run.trace.until_us)
        question = "In which state was the group at this point, and what did your code expect?"
        what, when = stopped_lines(run.error)
        last = run.trace.events[-1]
        if last.kind == "timer" and last.detail in HOST_TIMERS:
            when = f"  When: At {last.time_us // 1000} ms, {last.node} {HOST_TIMERS[last.detail]}."
        failed = wrong_answer(name, what, when, *remarks, *_states(run), *_schedule(case), question=question)
        if can_be_shown(run.error) and not is_on_raft(run.system):
            failed.system, failed.case = run.system, case
        failed.answer_line = getattr(run.error.__cause__, "answer_line", None)
        return failed.caused_by(run.error)
    if run.flaw is Flaw.DIVERGENCE:
        what = "two servers of one group have applied the same records, but their snapshots differ."
        question = "Which `apply_` method draws a random number, or reads an attribute that is not replicated?"
        return wrong_answer(name, what, *remarks, *_states(run), question=question)
    request, verdict, expected = _find_violation(run)
    assert verdict.violation is not None
    assert verdict.time_us is not None
    harm = f"At {verdict.time_us // 1000} ms, {verdict.violation.text}."
    faults = [] if is_on_raft(run.system) else list(_faults(run, verdict.time_us))
    sending = f"At {request['invoked_us'] // 1000} ms, {request['client']} sends `{request['command']}`."
    faults = [fault for place, fault in enumerate(faults) if place == 0 or fault.sentence != faults[place - 1].sentence]
    opening = faults[0] if faults else Incident(request["invoked"], "none", sending)
    case = _case(run, verdict.time_us)
    facts = [("Expected", expected), *remarks, *(("Fault", fault.sentence) for fault in faults)]
    failed = wrong_answer(name, harm, *facts, *_states(run), *_schedule(case), question=_question(run, opening))
    if not is_on_raft(run.system):
        failed.system, failed.case, failed.verdict = run.system, case, verdict
        label = "First fault" if faults else "The request"
        failed.moment = Moment(opening.event, f"{label}: {opening.sentence}", harm, label=label)
        failed.clues = None  # the lines that ran last usually serve the final read, and are innocent
        failed.observed = opening.sentence
        failed.details = [*remarks, *(("Then", fault.sentence) for fault in faults[1:])]
    return failed


def _find_violation(run: BankRun) -> tuple[Operation, Verdict, str]:
    """Return the request that goes wrong, the verdict on it, and what was expected instead."""
    history = run.trace.history
    if run.flaw is Flaw.WRONG_RESULT:
        verdict = first_violation(run.trace, run.system.always)
        assert verdict is not None
        answered = [operation for operation in history if operation["completed"] is not None]
        answered.sort(key=lambda operation: operation["completed"])
        wrong = next(last for last in answered if not is_explained(_history_until(history, last["completed"])))
        results = " or ".join(map(repr, possible_results(history, wrong)))
        return wrong, verdict, f"Given the results so far, only {results} was possible."
    assert run.overdue is not None
    overdue = history[run.overdue]
    expected = f"A result arrives within {PATIENCE_MS:,} ms after the request was sent or the last fault ended."
    found = Violation(f"{overdue['client']} still has no result for `{overdue['command']}`", (overdue["client"],))
    verdict = Verdict("requests_are_answered", TITLE, expected, "eventually", VIOLATED, None, run.trace.until_us, found)
    return overdue, verdict, expected


def possible_results(history: list[Operation], wrong: Operation) -> list[object]:
    """Return every result that the request could have received, given the results that were received before it."""
    others = [operation for operation in _history_until(history, wrong["completed"]) if operation != wrong]
    command = parse(wrong["command"])
    candidates: list[object] = [True, False, "ok"]
    if command.do == "read":
        candidates = [list(balances) for balances in sorted(_reachable_balances(others, wrong))]
    return [result for result in candidates if is_explained([*others, wrong | {"result": result}])]


def _reachable_balances(others: list[Operation], read: Operation) -> set[tuple[int, ...]]:
    """Return what a read sees for each choice of the payments that overlap it."""
    accounts = parse(read["command"]).accounts
    reachable = {(OPENING,) * len(accounts)}
    for operation in others:
        command = parse(operation["command"])
        if command.do == "pay" and operation["result"] is not False:
            payer, payee = command.accounts
            changes = [command.amount * ((account == payee) - (account == payer)) for account in accounts]
            paid = {tuple(map(sum, zip(balances, changes, strict=True))) for balances in reachable}
            is_earlier = operation["completed"] is not None and operation["completed"] < read["invoked"]
            reachable = paid if is_earlier else reachable | paid
    return reachable


def _history_until(history: list[Operation], event: int) -> list[Operation]:
    """Return the history as it was just after an event."""
    known = []
    for operation in history:
        if operation["completed"] is not None and operation["completed"] <= event:
            known.append(operation)
        elif operation["invoked"] <= event:
            known.append(operation | {"completed": None, "completed_us": None, "result": None})
    return known


def _faults(run: BankRun, until_us: int) -> Iterator[Incident]:
    """Yield each fault at the event where it takes effect, which for a copy is its arrival."""
    for event in takewhile(lambda event: event.time_us <= until_us, run.trace.events):
        when = f"At {event.time_us // 1000} ms"
        number = event.detail["message"] if event.kind == "delay_next" else event.message
        if event.kind == "crash":
            what = "goes down for good" if has_lasting_outage(run.script) else "loses its leader"
            yield Incident(event.id, "crash", f"{when}, group {event.node} {what}.")
        elif number is not None:
            message = run.trace.messages[number]
            which = f"the {message.type} from {message.source} to {message.target}"
            if event.kind == "delay_next":
                yield Incident(event.id, "late", f"{when}, {which} is delayed.")
            elif event.kind == "deliver" and message.copy_of is not None:
                yield Incident(event.id, "late", f"{when}, a late copy of {which} arrives.")
            elif event.kind == "drop" and event.detail == "action":
                yield Incident(event.id, "loss", f"{when}, {which} is lost.")


def _question(run: BankRun, opening: Incident) -> str:
    if run.flaw is Flaw.NO_RESULT:
        return WAITING
    if is_on_raft(run.system):
        return QUESTIONS["raft"]
    has_old_leader = any(server in OLD for server in run.system.servers)
    return QUESTIONS["old leader" if has_old_leader else opening.kind]


def _states(run: BankRun) -> list[str]:
    """Describe the servers of a run on Raft, naming together those of a group whose snapshots are equal."""
    if not is_on_raft(run.system) or run.trace.until_us == 0:  # at 0 ms, some servers have not started
        return []
    end = run.trace.state_at(len(run.trace) - 1)
    holders: dict[tuple[str, ...], list[str]] = {}
    for server in run.trace.servers:
        state = end[server]
        attributes = [
            f"      {key} = {shorten(repr(value), STATE_WIDTH)}" for key, value in state["group_state"].items()
        ]
        role = "leader" if state["group_leads"] else "follower"
        holder = f"{server} ({role if status_in(state) == 'up' else 'down'})"
        holders.setdefault((server[0], *attributes), []).append(holder)
    lines = ["  No lab shows this run. These are the groups' states at its end:"]
    for (_, *attributes), servers in holders.items():
        lines += [f"    {listed(servers)}:", *attributes]
    return lines


def _case(run: BankRun, until_us: int) -> Case:
    end_ms = until_us // 1000
    schedule = [action for action in run.trace.schedule if action["at"] <= end_ms]
    schedule.sort(key=lambda action: action["at"])
    return Case("bank", "", schedule, end_ms + 1, len(run.trace.servers), len(run.trace.clients), run.trace.seed)


def _schedule(case: Case) -> list[str]:
    heading = f"The schedule that causes this (seed {case.seed}, {count(len(case.schedule), 'action')}):"
    return ["", ActionsHeading(heading), *schedule_lines(case)]
