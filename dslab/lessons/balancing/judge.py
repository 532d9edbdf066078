"""The check of a load balancer's configuration: runs it against each fault, and says what the clients got."""

from __future__ import annotations

import re

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import right_answer
from dslab.check.exercises.stubs import not_checked_here
from dslab.services import confined
from dslab.services.balancer.balancers import uses_haproxy
from dslab.services.balancer.configuration import ConfigurationError, lines_of, prepared
from dslab.services.balancer.fallback import UnknownLineError
from dslab.services.balancer.record import Plan
from dslab.services.balancer.running import run_trials
from dslab.services.balancer.servers import SERVERS, StalledError
from dslab.sim import DslabError
from dslab.widgets.checks.hints import pointing
from dslab.widgets.progress.show import show_outcome

from .lesson import TAKING_TURNS, balancer_name, say_which_balancer, warn_of_newer_lines
from .verdicts import Failure, failure_in, helped_by

Case = tuple[str, str]  # a fault and its server

CASES = (("crash", "s1"), ("pause", "s2"), ("drain", "s3"), ("slow", "s3"), ("slow", "s1"))
ATTEMPTS = 4
SHORTEST_MS = 100  # with shorter times, the verdict would depend on the speed of the machine
_TIME = re.compile(r"(?:^timeout \S+| (?:fast|down)?inter) (\d{1,9})(us|ms)?(?!\S)")
_RIGHT = {
    "crash": "A server crashed, but no client that arrived afterwards had to retry.",
    "pause": "A server was paused. Your balancer noticed in time and sent all new requests to the others.",
    "drain": "A server was draining, and your balancer sent new requests to the others in time.",
    "slow": "A server was five times slower, but 99% of clients still received a reply within a second.",
}
# The checks of an exercise share one run. Each takes its verdict out, so that running a check again measures again.
_unread: dict[tuple[str, bool, bool, Case], Failure | None] = {}


@pointing
def judge_balancer(name: str, configuration: str, fault: str, server: str, *, minutes: int = 20) -> None:
    """Checks your HAProxy configuration with real clients and servers, one of which is faulty, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    If HAProxy is not installed, a stand-in reads the configuration. If the stand-in does not understand one of its
    lines, the verdict is "not checked here".

    Args:
        name: the exercise's id.
        configuration: the text of your configuration.
        fault: "crash", "pause", "drain" or "slow".
        server: the faulty server: "s1", "s2" or "s3".
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: the balancer rejects the text or mishandles the fault. During grading, a missing answer fails too.
        MachineError: the machine is too busy to tell.
        DslabError: there is no such fault or server.
    """
    if fault not in _RIGHT or server not in SERVERS:
        raise DslabError(f"{name}: choose a fault from {', '.join(_RIGHT)} and a server from {', '.join(SERVERS)}")
    if type(configuration) is not str:
        raise wrong_answer(name, "`configuration` is not a string.",
                           question="Is it enclosed in triple quotes, with nothing else around it?")
    if _words(configuration) == _words(TAKING_TURNS):
        show_outcome(name, not_answered(name, minutes))
        return
    say_which_balancer()
    try:
        failure = _too_short(configuration) or _first_failure(configuration, fault, server)
    except UnknownLineError as error:
        show_outcome(name, not_checked_here(name, f"HAProxy is not installed on this computer. {error}"))
        return
    except ConfigurationError as error:
        question = ("A duration must be a whole number. What is yours in `ms`?"
                    if re.search(r"\d\.\d+m?s\b", str(error))
                    else "How does it differ from the lines in the task?")
        raise wrong_answer(name, f"{balancer_name()} cannot use this configuration.", f"  {error}",
                           question=question) from None
    warn_of_newer_lines(configuration)
    if failure:
        raise failure.failed(name, "Your balancer")
    show_outcome(name, right_answer(name, _RIGHT[fault]))


def plan_for(configuration: str, case: Case) -> Plan:
    """Only the slow server needs many clients. In the other trials, any one server could serve them all."""
    rate, seconds = (90, 4) if case[0] == "slow" else (30, 2.9)
    return Plan(configuration, (case,), rate, seconds, worst_case=True)


def _words(configuration: str) -> list[str]:
    return [word for line in configuration.splitlines() for word in line.partition("#")[0].split()]


def _too_short(configuration: str) -> Failure | None:
    for line in lines_of(prepared(configuration)):
        for number, unit in _TIME.findall(" ".join(line.words)):
            if 0 < (ms := int(number) / (1000 if unit == "us" else 1)) < SHORTEST_MS:
                question = ("Even a healthy server sometimes takes that long. Which longer duration would still be "
                            "short enough?"
                            if unit else "A number without a unit means milliseconds. Which unit did you mean?")
                return Failure(line.says("This duration is too short."), f"at least {SHORTEST_MS} ms",
                               f"waits {ms:g} ms",
                               question)
    return None


def _first_failure(configuration: str, fault: str, server: str) -> Failure | None:
    """One server stands for all three only if their settings are equal. Each slow server has a check of its own."""
    servers = [server] if fault == "slow" or _servers_are_alike(configuration) else dict.fromkeys([server, *SERVERS])
    for faulty in servers:
        if failure := _verdict(configuration, (fault, faulty)):
            return failure
    has_rule = any(line.words[0] == "balance" and line.section != "frontend" for line in lines_of(configuration))
    if fault == "slow" and not has_rule:
        return Failure("Without a `balance` line, the rule depends on the HAProxy version.", "a `balance` line",
                       "has none for its servers", "Which rule should the grader's HAProxy use?")
    return None


def _servers_are_alike(configuration: str) -> bool:
    settings, latest_defaults = set(), 0
    for line in lines_of(configuration):
        if line.words[0] in ("default-server", line.section):
            latest_defaults = line.number
        elif line.words[0] == "server":
            settings.add((latest_defaults, *line.words[3:]))
    return len(settings) <= 1


def _verdict(configuration: str, case: Case) -> Failure | None:
    """A trial whose outcome a stall of the machine could explain is run again. In doubt, the last pass counts."""
    run = configuration, uses_haproxy(), confined.required()
    if (*run, case) not in _unread:
        if case in CASES:
            _unread.clear()
        cases = list(dict.fromkeys([case, *CASES])) if case in CASES else [case]
        for _ in range(ATTEMPTS):
            try:
                records = run_trials([plan_for(configuration, one) for one in cases])
            except StalledError:
                if case not in cases:
                    break
                cases = [case]  # the machine may manage one trial
                continue
            for one, record in zip(list(cases), records, strict=True):
                failure = failure_in(record)
                if sure := record.stall < (failure.excused_by if failure else helped_by(one[0])):
                    cases.remove(one)
                if sure or failure is None:
                    _unread[*run, one] = failure
            if not cases:
                break
        if (*run, case) not in _unread:
            raise confined.MachineError("This computer is too busy to check the configuration. Close some programs and "
                                        "try again.")
    return _unread.pop((*run, case))
