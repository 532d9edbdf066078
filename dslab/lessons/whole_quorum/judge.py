"""Judges one step of a store, and looks for a short run that shows its mistake."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, NamedTuple

from dslab import programs, widgets
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.error_text import without_place
from dslab.check.exercises.feedback import CheckFailed, schedule_lines, wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer, undecided
from dslab.check.exercises.own_work import own_work, refuse_imports
from dslab.check.exercises.printed import Printed, captured, held_back
from dslab.check.exercises.retry import Attempt, Retry
from dslab.check.grading_mode import is_grading, is_hidden_check
from dslab.check.steering import MOST_EVENTS, Shortening, steerable
from dslab.programs.support import NEEDS_WSL
from dslab.sim import DslabError, Trace
from dslab.sim.case import Case
from dslab.sim.errors import BudgetError, StormError
from dslab.sim.feedback import Fact, Verbatim
from dslab.sim.wording import count, listed
from dslab.widgets.notebook.shell import show_after_cell

from .director import START_MS, Director, Story
from .findings import VERDICTS, Finding, finding_in
from .scenes import first_write
from .steps import CORRECTNESS, POWER, TORN_WRITES, Run, Step
from .system import CLIENTS, cluster, is_class, is_program

MINUTES = 360
REAL_START_MS = 2_000
ATTEMPTS_FOR_CLASS, ATTEMPTS_FOR_PROGRAM = 120, 12         # runs in which a random schedule is shortened
MOST_SHOWN = 3_000                                         # events of a run that has too many
MOST_LISTED = 20                                           # actions of a shortened schedule
AS_A_NODE = "A Node class can be fully checked on any system."


class Played(NamedTuple):
    """A run, and what is wrong with it. `scene` is the place of that scene in the run; -1 is the first write."""

    trace: Trace
    finding: Finding | None
    scene: int
    story: Story


@dataclass
class _Known:
    """The steps that the latest store has passed or failed, so that a target need not play them again."""

    store: Any = None
    passed: dict[str, bool] = field(default_factory=dict)

    def of(self, store: Any) -> dict[str, bool]:
        if store is not self.store:
            self.store, self.passed = store, {}
        return self.passed


_KNOWN = _Known()


@own_work
def judge_step(name: str, store: Any, step: Step) -> CheckOutcome:
    """Checks your quorum store in the runs of one step of the assignment, and stops at the first failure.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    For a program, the verdict is only provisional if this machine lacks virtual time.

    Args:
        name: the exercise's id.
        store: a `Node` class, or a program built by `%%program` or `folder`.
        step: the `Step` that describes the runs to try.

    Raises:
        CheckFailed: a run goes wrong. During grading, a missing answer fails too.
    """
    if not (is_class(store) or is_program(store)):
        raise wrong_answer(name, '`Store` must be a class that inherits from Node, a cell that begins with %%program, '
                           'or folder("its name").')
    refuse_imports(name, store.source.files if is_program(store) else {})
    why = _why_real(store)
    if why and os.name != "posix":
        return undecided(name, f"not checked, because {NEEDS_WSL}. {AS_A_NODE}")
    if why and step.virtual:
        return undecided(name, f"not checked, because this step needs virtual time: {why}. {AS_A_NODE}")
    try:
        if step.measure:
            _demand_correctness(name, store)
        with held_back() as printed:
            said = _try(name, store, step, printed)
    except NotImplementedError:
        return not_answered(name, MINUTES)
    if why:
        return undecided(name, "no mistakes found, but this is not a final verdict.",
                      f"Marks are based on runs in virtual time, but these runs used real time: {why}.")
    advice = _advice_on_torn_writes(store) if step is POWER and is_program(store) and not is_grading() else []
    return right_answer(name, said, *advice)


def _advice_on_torn_writes(store: Any) -> list[str]:
    """What a real disk could do to a program. The task allows overwriting a file, so this is never a failure."""
    with captured():
        finding = play(store, TORN_WRITES).finding
    if finding is None:
        return ["Your program also survived a run in which power failures may leave a file empty or half written."]
    return ["", "This advice does not affect your points. A real power failure can leave a file empty or half written. "
                f"In a run with such failures, {VERDICTS[finding.rule]}", f"  {finding.what}",
            *[Verbatim(f"    {line}") for line in finding.lines],
            "Write a new file, sync it, and then rename it. Alternatively, append records with a checksum, and "
            "truncate a damaged final record on every start-up."]


def _why_real(store: Any) -> str:
    return (programs.why_not_virtual() or "").rstrip(".") if is_program(store) and not is_grading() else ""


def _demand_correctness(name: str, store: Any) -> None:
    known = _KNOWN.of(store)
    for step in CORRECTNESS:
        if step.name not in known:
            with captured():
                known[step.name] = not any(play(store, run).finding for run in step.runs)
        if not known[step.name]:
            raise wrong_answer(name, f'the targets count only for a correct store, and yours fails the "{step.name}" '
                                     "step.",
                               question="What does the check for that step report?")


def _try(name: str, store: Any, step: Step, printed: Printed) -> str:
    known, requests, said = _KNOWN.of(store), 0, ""
    for run in step.runs:
        printed.begin()
        played = play(store, run)
        if step.measure and not played.finding:
            measured = step.measure(played.trace)
            if isinstance(measured, Finding):
                from dslab.debug.symptoms import longest_wait, most_sent

                failed = _failure(name, store, step, played._replace(finding=measured))
                failed.clues = {"monitor": most_sent if measured.rule == "messages" else longest_wait, "stalled": True}
                raise failed
            said = measured
        if played.finding:
            known[step.name] = False
            raise _explained(name, store, step, run, played, printed)
        requests += len(played.trace.history)
    known[step.name] = True
    return said or (f"In {count(len(step.runs), 'run')} with {requests} requests, the history was linearizable, and "
                    "your store answered whenever it had to.")


def _explained(name: str, store: Any, step: Step, run: Run, played: Played, printed: Printed) -> CheckFailed:
    """Returns the failure of a run, with what a hint and another try need."""
    from .monitors import monitor  # a check that passes does not load the debugger

    def again(edited: Any, seed: int, output: Printed) -> Attempt:
        other = run._replace(seed=seed)
        replayed = play(edited, other)
        failure = _explained(name, edited, step, other, replayed, output) if replayed.finding else None
        return _attempt(edited, step, replayed.trace)._replace(failure=failure)

    is_kept = is_hidden_check() or _why_real(store) or step.measure
    failed = _failure(name, store, step, played if is_kept else _shortened(store, run, played, printed))
    if is_class(store) and played.finding:
        failed.clues = {"monitor": monitor, "stalled": played.finding.rule in ("answers", "events")}
        if isinstance(played.finding.error, BudgetError):
            failed.clues["error"] = played.finding.error
        failed.retry = Retry(_attempt(store, step, played.trace), again, "steered")
    return failed


def _attempt(store: Any, step: Step, trace: Trace) -> Attempt:
    until = trace.until_us // 1000 + 1
    case = Case(step.name, "", list(trace.schedule), until, len(trace.servers), CLIENTS, trace.seed)
    return Attempt(cluster(store, case.nodes), case, recorded=trace)


def play(store: Any, run: Run, only: Sequence[int] | None = None) -> Played:
    """Plays the scenes of a run, or those at some places in it.

    Raises:
        NotImplementedError: the store is the untouched stub.
    """
    places = [-1, *(range(len(run.scenes)) if only is None else only)]
    is_real = bool(_why_real(store))
    d = Director(steerable(cluster(store, run.nodes, torn_writes=run.torn_writes), run.seed),
                 REAL_START_MS if is_real else START_MS)

    def steer() -> None:
        for place in places:
            d.begin(f"{run.seed}/{place}")
            run.scenes[place](d) if place >= 0 else first_write(d)
            d.calm()
            d.sleep(2 * d.pace)
            if not d.has_result(0) or (is_real and finding_in(d.simulation.trace())):
                break

    trace, error = d.play(steer)
    finding = _judged(trace, error)
    at = max(i for i, story in enumerate(d.stories) if not finding or not i or story.begins_ms < finding.ms)
    return Played(trace, finding, places[at], d.stories[at])


def _judged(trace: Trace, error: DslabError | None) -> Finding | None:
    """What goes wrong first in a run, which an error may have ended."""
    if error is None:
        return finding_in(trace)
    ms = trace.events[-1].time_us / 1000 if len(trace) else 0
    what, *lines = without_place(error).splitlines()
    if isinstance(error, StormError) or (isinstance(error, BudgetError) and len(trace) > MOST_EVENTS // 2):
        events = len(trace) if isinstance(error, StormError) else MOST_EVENTS
        return Finding("events", ms, f"The run was stopped after {events:,} events, at {ms:,.0f} ms.", tuple(lines),
                       "How often do your servers send messages? Does each reply trigger further messages?")
    where = f", during a step on {trace.events[-1].node}" if len(trace) and trace.events[-1].node else ""
    what = f"L{what[1:]}" if what.startswith("line ") else what
    stop = Finding("keeps running", ms, f"The run stops at {ms:g} ms{where}.", (what, *lines),
                   "What was the last input to this server, and what did it do next?", error=error)
    return finding_in(trace) or stop


def _case(played: Played) -> Case:
    """The run up to its finding."""
    trace, finding = played.trace, played.finding
    assert finding is not None
    end = trace.events[MOST_SHOWN].time_us / 1000 if finding.rule == "events" else finding.ms
    return Case("store", played.story.shows, [action for action in trace.schedule if action["at"] <= end],
                int(end) + 1, len(trace.servers), CLIENTS, trace.seed)


def _shortened(store: Any, run: Run, played: Played, printed: Printed) -> Played:
    """The failing scene alone and with three servers, if it still fails.

    A random scene has no story to keep true, so it also loses actions.
    """
    assert played.finding is not None
    if played.finding.rule == "events":
        return played
    search = Shortening(played, lambda other: other.finding and other.finding.rule, printed)
    only = [played.scene] if played.scene >= 0 else []
    for nodes in sorted({3, run.nodes}):
        if nodes == run.nodes and played.scene <= 0:
            break
        if search.attempt(partial(play, store, run._replace(nodes=nodes), only)):
            break
    if not (alone := search.best).story.shows:
        search.fewer_actions(cluster(store, len(alone.trace.servers)), _case(alone),
                             lambda trace, error: alone._replace(trace=trace, finding=_judged(trace, error)),
                             ATTEMPTS_FOR_PROGRAM if is_program(store) else ATTEMPTS_FOR_CLASS)
    return search.best


def _power_failures(case: Case) -> list[tuple[str, str]]:
    """A row that says who loses power when, if anybody does."""
    moments: dict[float, list[str]] = {}
    for action in case.schedule:
        if action["do"] == "crash":
            moments.setdefault(action["at"], []).append(action["node"])
    said = "; ".join(f"{listed(servers)} at {ms:g} ms" for ms, servers in moments.items())
    return [("Power fails", said)] if said else []


def _opening(finding: Finding) -> tuple[str, str, list[Fact]]:
    """Returns what was observed, what was expected, and further details."""
    match finding.rule, [f"  {line}" for line in finding.lines]:
        case "linearizable", [*_, last] as requests:
            return (f"{last.strip()} That is not linearizable.", "One ordering of the requests explains all results.",
                    ["  The requests that conflict:", *(f"  {request}" for request in requests)])
        case "keeps running", [stop, *details]:
            return stop.strip(), "", [*details]
        case _, details:
            return finding.what, "", [*details]


def _failure(name: str, store: Any, step: Step, played: Played) -> CheckFailed:
    finding, case = played.finding, _case(played)._replace(name=step.name)
    assert finding is not None
    system, question = cluster(store, case.nodes), finding.question or played.story.question
    story = case.shows or "Clients read and write while random faults occur."
    facts: list[Any] = [("The run", f"{story} There are {case.nodes} servers."), *_power_failures(case),
                        ("What happens", finding.what), *[Verbatim(f"    {line}") for line in finding.lines]]
    if not case.shows and len(case.schedule) <= MOST_LISTED:
        facts += ["  The shortest schedule found:", *schedule_lines(case)]
    start = max(0, case.until - 100) if finding.since_ms is None else finding.since_ms
    if not _why_real(store):
        failed = wrong_answer(name, VERDICTS[finding.rule], *facts, question=question, system=system, case=case,
                              start=start)
        failed.observed, failed.expected, failed.details = _opening(finding)
        failed.setting = f"{story} The lab shows this only up to the failure, at {int(finding.ms)} ms."
        return failed.caused_by(finding.error)
    title = f"{step.name}: a recording in real time"
    show_after_cell(lambda: widgets.Lab.recorded(played.trace, system=system, title=title, start=start))
    facts.append("  This run took place in real time and cannot be repeated.")
    if finding.rule == "answers":
        facts.append("  On a busy machine, even a correct store can reply late, so run the check again.")
    return wrong_answer(name, VERDICTS[finding.rule], *facts, question=question)
