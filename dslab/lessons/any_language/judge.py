"""Judges a program: no wrong answer, a reply to each request in time, and for broadcast silence in the end."""

from __future__ import annotations

import os
from collections.abc import Sequence
from typing import Any

from dslab import programs, widgets
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.error_text import sentence, without_place
from dslab.check.exercises.feedback import CheckFailed, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer, undecided
from dslab.check.grading_mode import is_grading
from dslab.programs.build import Built
from dslab.programs.support import NEEDS_WSL
from dslab.programs.workloads import answered
from dslab.sim import DslabError, System, Trace, simulate
from dslab.sim.errors import BudgetError
from dslab.sim.wording import code_of, count
from dslab.widgets.notebook.shell import show_after_cell

from .trials import CALM_MS, LATENCY_MS, Trial

MOST_EVENTS, ANSWER_MS = 5_000, 1_000
LONGEST_REAL_MS = 25_000                                   # of a run for which a student must really wait
START_MS = 2_000                                           # in real time, for the programs to start
STUB = "NotImplementedError: write your answer here"
Finding = tuple[str, str, float]                           # what has happened, the question, and when, in ms


def judge_program(name: str, program: Any, trials: Sequence[Trial], *, minutes: int = 20) -> CheckOutcome:
    """Checks your program by running each trial until one fails.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    If this machine lacks virtual time, long trials are skipped and the verdict is only provisional. On Windows outside
    WSL, the program is not checked.

    Args:
        name: the exercise's id.
        program: the program built by `%%program` or `folder`.
        trials: the `Trial` objects that describe the runs to try.
        minutes: how many minutes the exercise is expected to take.

    Raises:
        CheckFailed: a run goes wrong. During grading, a missing answer fails too.
    """
    if os.name != "posix" and not is_grading():
        return undecided(name, f"not checked, because {NEEDS_WSL}.")
    why = None if is_grading() else programs.why_not_virtual()
    tried = [trial for trial in trials if not why or trial.case.until <= LONGEST_REAL_MS]
    try:
        if not isinstance(getattr(program, "source", None) and program, Built):
            raise wrong_answer(name, "the answer must be a program: keep the first line, which begins with %%program.")
        for trial in tried:
            _try(name, program, trial.later(START_MS) if why else trial, real=bool(why))
    except NotImplementedError:
        return not_answered(name, minutes)
    if why:
        return undecided(name, f"no mistakes found in {len(tried)} of {count(len(trials), 'run')}, but this is not a "
                      "final verdict.",
                      f"Marks are based on runs in virtual time, but these runs used real time: {why.rstrip('.')}.")
    quiet = (" Every server received every value, and then they all stopped sending."
             * (trials[0].workload == "broadcast"))
    return right_answer(name, f"In {count(len(trials), 'run')}, each request received a correct reply in "
                  f"time.{quiet}")


def _try(name: str, program: Built, trial: Trial, real: bool) -> None:
    case = trial.case
    system = programs.cluster(program, trial.workload, case.nodes, clients=case.clients, rate=0, services=[],
                              seconds=trial.busy_ms / 1000, latency=LATENCY_MS, time="real" if real else "virtual")
    server: Any = system.classes["n0"]
    server.start = server.start._replace(graded_calls=True)
    server.equal_clocks = trial.workload == "unique-ids"   # or else the time alone would pass for an id
    budget = max(MOST_EVENTS, 10 * len(case.schedule))
    try:
        trace = simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=budget)
        stopped = None
    except DslabError as error:
        if not getattr(error, "trace", None):
            raise
        trace, stopped = error.trace, error
    if STUB in str(stopped) or any(STUB in str(event.patch) for event in trace.events):
        raise NotImplementedError
    if found := _stop(stopped) if stopped else (_unanswered(trace) or _exit(trace) or _wrong(trial, trace)
                                                or _noise(trial, trace)):
        raise _failure(name, trial, system, trace, found, real)


def _failure(name: str, trial: Trial, system: System, trace: Trace, found: Finding, real: bool) -> CheckFailed:
    (what, *lines), question, ms = found[0].splitlines(), found[1], found[2]
    facts: list[Any] = [("What happens", what), *[f"  {line}" for line in lines]]
    case = trial.case._replace(until=min(trial.case.until, int(ms) + 1_000))
    if not real:
        return wrong_answer(name, case.shows, *facts, question=question, system=system, case=case,
                            start=max(0, ms - 30))
    show_after_cell(lambda: widgets.Lab.recorded(trace, system=system, title=f"{case.name}: a recording in real time"))
    return wrong_answer(name, case.shows, *facts, "  This run took place in real time and cannot be repeated.",
                        question=question)


def _stop(error: DslabError) -> Finding:
    ms = error.trace.events[-1].time_us / 1000
    if isinstance(error, BudgetError) and len(error.trace) > MOST_EVENTS // 2:
        return (f"The run was stopped after {MOST_EVENTS:,} events, at {ms:,.0f} ms.",
                "How often does your server send or log? Does it forward a value that it already has?", min(ms, 300))
    return without_place(error), "What was the last input to your program, and what did it do next?", ms


def _unanswered(trace: Trace) -> Finding | None:
    for entry in trace.history:
        if not answered([entry]) or entry["completed_us"] - entry["invoked_us"] > 1000 * ANSWER_MS:
            ms, command = entry["invoked_us"] / 1000, entry["command"].removeprefix("last ")
            server = trace.servers[trace.clients.index(entry["client"]) % len(trace.servers)]
            return (f"At {ms:,.0f} ms, {entry['client']} sends `{command}` to {server} but gets no result within a "
                    f"second.{_said(trace, server, entry['invoked_us'])}",
                    "Does your server reply to this type of request? Does it wait for another server first?", ms)
    return None


def _exit(trace: Trace) -> Finding | None:
    for event in trace.events:
        for change in event.patch or ():
            if change[0] == "exited" and change[1]:
                return f"On {event.node}, {change[1]}", "Why does your program exit?", event.time_us / 1000
    return None


def _said(trace: Trace, server: str, asked_us: int) -> str:
    """A further line: how the server's program has ended, or else what it logged first after the request was sent."""
    logged = ""
    for event, world in zip(trace.events, trace.states(), strict=True):
        if event.time_us > asked_us + 1000 * ANSWER_MS:
            break
        if event.node == server and event.kind in ("deliver", "timer"):
            state = vars(world.nodes[server])
            if state.get("exited"):
                return f"\nOn {server}, {state['exited']}"
            if event.time_us > asked_us and state.get("logged"):
                logged = logged or f"\nThen {server} logs: {state['logged'][-1]}"
    return logged


def _wrong(trial: Trial, trace: Trace) -> Finding | None:
    history = trace.history
    verdict = programs.judge(trial.workload, history)
    if verdict.verdict == "ok":
        return None
    ms = max((history[i]["completed_us"] for i in verdict.smallest), default=trace.until_us) / 1000
    doubled = trial.workload == "broadcast" and code_of(verdict.why) == "duplicate-element"
    question = "Can a value arrive twice? What does your server do then?" if doubled else trial.case.question
    why = verdict.why.replace("whose add", "whose broadcast").replace("been added", "been broadcast")
    return sentence(DslabError(why)), question, ms


def _noise(trial: Trial, trace: Trace) -> Finding | None:
    for m in trace.messages if trial.workload == "broadcast" else ():
        if m.sent_us > 1000 * (trial.busy_ms + CALM_MS) and m.source in trace.servers and m.target in trace.servers:
            return (f"At {m.sent_us / 1000:,.0f} ms, {m.source} still sends messages to {m.target}, although every "
                    "server has every "
                    "value.", f"How can {m.source} find out that it can stop sending?", m.sent_us / 1000)
    return None
