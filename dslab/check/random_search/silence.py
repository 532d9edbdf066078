"""Finds requests that go unanswered when nothing is wrong. Safety properties can't, since silence violates none."""

from __future__ import annotations

import re

from dslab.check.failure import Failure
from dslab.check.invariants import title_of
from dslab.check.liveness.control_run import Request, find_silence, find_unanswered, open_requests, silent_run
from dslab.check.liveness.end_of_faults import Calm
from dslab.check.liveness.expected_replies import are_replies_required, is_outside_checks
from dslab.check.liveness.progress import calmed, every_request_is_answered
from dslab.sim import System, Trace
from dslab.sim.case import Case
from dslab.sim.schedule import Action

MOST_ADDED = 8  # requests that are added to the run without faults
MOST_SUSPECTS = 3  # runs that are continued after their faults


class Requests:
    """Tracks which requests the runs of a search have answered, and confirms a suspicion with a longer run."""

    def __init__(self, system: System, restarts: bool) -> None:
        self.system, self.restarts = system, restarts
        self._examples: dict[tuple[str, str], Action] = {}  # by client and form of the command
        self._answered: set[tuple[str, str]] = set()
        self._suspects: list[tuple[int, Case]] = []  # the runs that ended with the longest waits, in µs
        is_judged_already = every_request_is_answered in system.after_faults
        # A check says with its own goals what is due after the faults.
        check_has_goals = bool(system.after_faults) and not is_outside_checks()
        self._must_recover = system.replies == "always" and not is_judged_already and not check_has_goals

    def observe(self, case: Case, trace: Trace) -> None:
        """Records the requests of a random run that has passed."""
        history = trace.history
        self._answered.update(_form(request) for request in history if request["completed_us"] is not None)
        for action in case.schedule:
            if action["do"] == "request":
                self._examples.setdefault(_form(action), action)
        waiting = open_requests(history)
        if waiting and self._must_recover and self._can_recover(trace):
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
        if not missing and not open_requests(trace.history):
            return None
        case = control._replace(schedule=[*control.schedule, *missing[:MOST_ADDED]])
        return find_silence(self.system, case)

    def after_faults(self) -> Failure | None:
        """Returns a run that leaves a request unanswered long after its faults have ended, or None."""
        for _, case in self._suspects:
            calm = calmed(self.system, case, stay_down=0 if self.restarts else self.system.tolerates)
            if failure := find_unanswered(
                self.system, calm._replace(until=case.until), "In a run whose faults had ended"
            ):
                return failure
        return None


def _form(request: Request) -> tuple[str, str]:
    """Returns a request's client and its command without numbers, so that "x=1" and "x=2" are alike."""
    return request.get("client", "c1"), re.sub(r"\d+", "0", str(request["command"]))


def nothing_asked(system: System, control: Case) -> Failure | None:
    """Reports a search that made no request, although its check or one of its properties needs some."""
    serves = any(hasattr(system.classes[server], "on_client_request") for server in system.servers)
    if not serves and are_replies_required():
        return silent_run(control, "No server has an `on_client_request` handler, so no request can be answered.")
    for prop in system.always:
        if {"history", "recorded"}.intersection(getattr(getattr(prop, "__code__", None), "co_names", ())):
            return silent_run(
                control,
                f'No client made a request, so "{title_of(prop)}" had nothing to judge. '
                'A search makes requests if a server has `on_client_request` and `kinds` includes "request".',
            )
    return None
