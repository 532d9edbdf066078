"""Finds requests that go unanswered when nothing is wrong. Safety properties can't, since silence violates none."""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from copy import copy
from dataclasses import replace
from typing import Any

from dslab.check.calm import Calm
from dslab.check.exercises.printed import captured
from dslab.check.failure import Failure
from dslab.check.invariants import VIOLATED, Verdict, title_of
from dslab.check.progress import BENEFIT_OF_DOUBT, SENTENCE, TITLE, calmed
from dslab.sim import ClientReply, DslabError, Simulation, System, Trace, Violation
from dslab.sim.case import Case
from dslab.sim.schedule import Action, whole_ms

BUDGET = 200_000  # events of a run that waits for answers
MOST_ADDED = 8  # requests that are added to the run without faults
MOST_SUSPECTS = 3  # runs that are continued after their faults

Request = dict[str, Any]  # an entry of `Trace.history`


class Requests:
    """Tracks which requests the runs of a search have answered, and confirms a suspicion with a longer run."""

    def __init__(self, system: System, restarts: bool) -> None:
        self.system, self.restarts = system, restarts
        self._examples: dict[tuple[str, str], Action] = {}  # by client and form of the command
        self._answered: set[tuple[str, str]] = set()
        self._suspects: list[tuple[int, Case]] = []  # the runs that ended with the longest waits, in µs

    def observe(self, case: Case, trace: Trace) -> None:
        """Records the requests of a random run that has passed."""
        history = trace.history
        self._answered.update(_form(request) for request in history if request["completed_us"] is not None)
        for action in case.schedule:
            if action["do"] == "request":
                self._examples.setdefault(_form(action), action)
        waiting = _open(history)
        if waiting and not self.system.after_faults and self._can_recover(trace):
            self._suspects.append((trace.until_us - waiting[0]["invoked_us"], case))
            self._suspects = sorted(self._suspects, key=lambda suspect: -suspect[0])[:MOST_SUSPECTS]

    def _can_recover(self, trace: Trace) -> bool:
        return self.restarts or len(Calm(trace).faulty) <= self.system.tolerates

    def without_faults(self, control: Case, trace: Trace) -> Failure | None:
        """Returns a run without faults that leaves a request unanswered, or None.

        The control run has only a few requests, so this adds those whose form no other run has answered either.
        """
        asked = self._answered | {_form(request) for request in trace.history}
        last = max((action["at"] for action in control.schedule), default=0)
        missing = [action | {"at": last} for form, action in self._examples.items() if form not in asked]
        if not missing and not _open(trace.history):
            return None
        case = control._replace(schedule=[*control.schedule, *missing[:MOST_ADDED]])
        return find_unanswered(_lossless(self.system), case, "In the run without faults")

    def after_faults(self) -> Failure | None:
        """Returns a run that leaves a request unanswered long after its faults have ended, or None."""
        for _, case in self._suspects:
            calm = calmed(self.system, case, stay_down=0 if self.restarts else self.system.tolerates)
            if failure := find_unanswered(
                self.system, calm._replace(until=case.until), "In a run whose faults had ended"
            ):
                return failure
        return None


def silent_run(case: Case, sentence: str, time_us: int | None = None) -> Failure:
    """Returns a case with the verdict that it leaves requests unanswered."""
    words = "requests_are_answered", TITLE, SENTENCE, "eventually"
    return Failure(case, Verdict(*words, VIOLATED, None, time_us, Violation(sentence)))


def _form(request: Request) -> tuple[str, str]:
    """Returns a request's client and its command without numbers, so that "x=1" and "x=2" are alike."""
    return request.get("client", "c1"), re.sub(r"\d+", "0", str(request["command"]))


def _open(history: Sequence[Request]) -> list[Request]:
    return [request for request in history if request["completed_us"] is None]


def _is_idle(sim: Simulation) -> bool:
    return all(request["completed_us"] is not None for request in reversed(sim.history))


def nothing_asked(system: System, control: Case) -> Failure | None:
    """Reports a property that judges the clients' history in a search that makes no request."""
    for prop in system.always:
        if {"history", "recorded"}.intersection(getattr(getattr(prop, "__code__", None), "co_names", ())):
            return silent_run(
                control,
                f'No client made a request, so "{title_of(prop)}" had nothing to judge. '
                'A search makes requests if a server has `on_client_request` and `kinds` includes "request".',
            )
    return None


def _lossless(system: System) -> System:
    """Returns the system on a network that loses nothing, since a lost message is a fault too."""
    twin = copy(system)
    twin.network = replace(system.network, loss=0)
    twin.client_network = system.client_network and replace(system.client_network, loss=0)
    return twin


def find_unanswered(system: System, case: Case, when: str) -> Failure | None:
    """Continues a case for as long as a slow system may need, and reports the first request that stays open."""
    # An error or a storm of messages ends the wait, but answers nothing.
    with captured(), Simulation(system, case.seed, case.schedule, budget=BUDGET) as sim, suppress(DslabError):
        sim.run(case.until)
        sim.run(case.until + (1 + BENEFIT_OF_DOUBT) * system.patience, _is_idle)
    trace = sim.trace()
    sim.discard()
    # A client that keeps asking on its own always has a recent request open.
    due_us = max(1000 * case.until, trace.until_us - 1000 * system.patience)
    overdue = [request for request in _open(trace.history) if request["invoked_us"] <= due_us]
    if not overdue:
        return None
    client, number, command, invoked_us = (overdue[0][key] for key in ("client", "number", "command", "invoked_us"))
    replies = [m for _, target, m, *_ in trace._messages if target == client and isinstance(m, ClientReply)]
    refused = any(m.number == number and not m.ok for m in replies)
    outcome = "was only ever refused (ok=False)" if refused else "was never answered"
    case = case._replace(until=max(case.until, whole_ms(invoked_us / 1000)))
    return silent_run(case, f"{when}, {client}'s request `{command}` {outcome}.", invoked_us)
