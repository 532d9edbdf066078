"""Judges a node class by short runs: each has a story, and the exercise says in its own words what went wrong."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Protocol

from dslab.sim import DslabError, Node, Simulation, System, Trace, simulate
from dslab.sim.case import Case
from dslab.sim.errors import BudgetError, DeterminismError
from dslab.sim.wording import Coded

from ..emptiness import note_case, note_empty
from .answers import not_answered, stub_used
from .error_text import sentence, without_place
from .feedback import CheckFailed, wrong_answer
from .generated import try_generated
from .outcome import CheckOutcome, right_answer
from .printed import captured, held_back
from .retry import Attempt, Retry, can_be_shown

MOST_EVENTS = 3_000  # of one run
STORM_CUTS = (MOST_EVENTS // 16, MOST_EVENTS // 4)  # numbers of events
SENDING = "Which message does the receiver expect?"
# The verbs with which judges begin an expectation that has the answer as its subject.
_PREDICATE = re.compile(r"(accepts|calls|does|ends|gives|keeps|leaves|rejects|replies|sends|waits) ")


class Exercise(Protocol):
    """What `judge_runs` needs; a module such as `lost_requests.steps` has it.

    It may also have `SENDING`, its own question for an answer that fails to send a message;
    `SPECIFICATION`, whose generated inputs are tried on the class after the runs;
    `NOUN`, its word for an answer that is not a server;
    `judge_beginning(trace, events)`, which finds a wrong step that explains a later exception;
    `judge_exception(trace, told)`, which has its own lines for an exception in the last event, or none; and
    `simulate_case(system, case)`, which makes the trace, for runs that may end early or need more events.
    """

    @property
    def CASES(self) -> Sequence[Case]: ...  # noqa: N802  # read-only, so that a tuple or a list will do
    @property
    def RIGHT(self) -> str: ...  # noqa: N802
    def system(self, server: type[Node], case: Case) -> System: ...
    def random_case(self, seed: int) -> Case: ...
    def judge(self, case: Case, trace: Trace) -> list[str]: ...


def judge_runs(name: str, answer: Any, exercise: Exercise, *, seeds: Iterable[int] = (),
               minutes: int = 10) -> CheckOutcome:
    """Checks your node class by running the cases of an exercise, and stops at the first one that fails.

    Run the cell as it is to see whether your answer passes. The rest of this text is for the exercise's author.

    Args:
        name: the exercise's id.
        answer: the student's class.
        exercise: a module or object that defines five names. `CASES` lists the prepared runs, and `RIGHT` is the
            sentence shown for a correct answer. `system(server, case)` builds the system around the student's class,
            and `random_case(seed)` returns a random `Case`. `judge(case, trace)` returns lines that explain what went
            wrong, or an empty list if nothing did; `dslab.sim.feedback.feedback_lines` can format them. A row "What
            follows" tells the harm. If the run then violates a property, the card tells that violation instead.
        seeds: the seeds of further, random runs.
        minutes: how many minutes the exercise is expected to take.

    Returns:
        A message that the answer is right, or that the exercise is not answered yet.

    Raises:
        CheckFailed: a run goes wrong, or the class raises an exception. During grading, a missing answer fails too.

    Example:
        >>> from types import SimpleNamespace
        >>> from dslab import Case, System, at, echo, judge_runs
        >>> exercise = SimpleNamespace(
        ...     CASES=[Case("one-call", "A client sends 7.", [at(0, "request", command=7)], until=100, nodes=1)],
        ...     RIGHT="Your server has answered.",
        ...     system=lambda server, case: System(server, case.nodes, clients=case.clients),
        ...     random_case=None,               # needed only with `seeds`
        ...     judge=lambda case, trace: [] if trace.history[0]["result"] == 7 else ["It did not get 7 back."])
        >>> judge_runs("echo", echo.Server, exercise)
        echo: right. Your server has answered.
    """
    if not (isinstance(answer, type) and issubclass(answer, Node)):
        raise wrong_answer(name, "the answer must be a server class: leave the cell's original `class` line unchanged.")
    cases = [*exercise.CASES, *map(exercise.random_case, seeds)]
    if not cases:
        note_empty("`judge_runs` has nothing to run, so every answer passes. Add to `CASES`, or pass `seeds`.")
    with held_back() as printed:
        for number, case in enumerate(cases):
            printed.begin()
            try:
                attempt = _attempt(name, answer, exercise, case)
            except NotImplementedError as error:
                return not_answered(name, minutes, stub_used(error, answer))
            if attempt.failure:
                raise attempt.failure
            if number < len(exercise.CASES):  # random faults may miss
                note_case(case, attempt.trace())
    if specification := getattr(exercise, "SPECIFICATION", None):
        try:
            try_generated(name, answer, specification, [case.seed for case in cases])
        except NotImplementedError as error:
            return not_answered(name, minutes, stub_used(error, answer))
    return right_answer(name, exercise.RIGHT)


def _attempt(name: str, answer: Any, exercise: Exercise, case: Case) -> Attempt:
    """Plays one case. A failure that has no run to show is raised."""
    shown, failed, is_storm = case, None, False
    try:
        system = exercise.system(answer, case)
        trace = getattr(exercise, "simulate_case", _simulate_case)(system, case)
    except DslabError as error:
        if isinstance(error.__cause__, NotImplementedError):
            raise error.__cause__ from None
        if lines := _explained(error, exercise):
            failed = wrong_answer(name, case.shows, *lines, system=system, case=case)
        elif _goes_round(error) and exercise.judge(case, error.trace):
            earlier = sum(event.time_us < error.trace.until_us for event in error.trace.events)
            if len(error.trace) - earlier > STORM_CUTS[-1]:  # time stands still, so no lab could end this run
                failed = wrong_answer(name, case.shows, *exercise.judge(case, error.trace))
                failed.clues = {"system": system, "case": case, "budget": earlier + STORM_CUTS[0]}
                raise failed from None
            shown, is_storm = case._replace(until=error.trace.until_us // 1000 + 1), True
        else:
            failed = _stopped(name, case, error, exercise)
            if not can_be_shown(error):
                failed.clues = {"system": system, "case": case, "error": error}
                raise failed from None
            failed.system, failed.case = system, case
        trace = error.trace
        if failed:
            failed.caused_by(error)
    if not failed and (wrong := exercise.judge(shown, trace)):
        if is_storm:
            shown, trace = _start_of_storm(exercise, system, shown, trace, wrong)
        elif len(trace) >= MOST_EVENTS:  # the exercise may have ended a busy run early, and its lab must end there too
            shown = shown._replace(until=min(shown.until, trace.until_us // 1000 + 1))
        failed = wrong_answer(name, case.shows, *wrong, system=system, case=shown)
        failed.clues = {"is_wrong_by": partial(_is_wrong_by, exercise, system, shown, wrong), "said": " ".join(wrong)}
    attempt = Attempt(system, shown, failed, recorded=trace)
    if failed:
        if _PREDICATE.match(failed.expected):  # on the card, no row with that subject stands beside it
            failed.expected = sentence(f"It {failed.expected}")
        failed.retry = Retry(attempt, lambda edited, *_: _attempt(name, edited, exercise, case), "timed")
    return attempt


def _start_of_storm(exercise: Exercise, system: System, case: Case, trace: Trace,
                    wrong: list[str]) -> tuple[Case, Trace]:
    """Cuts a run without an end where it already has the same verdict, since its hint and its lab trace every event."""
    for events in STORM_CUTS:
        shorter = case._replace(until=trace.events[events].time_us // 1000 + 1)
        with suppress(DslabError), captured():
            if exercise.judge(shorter, start := _simulate_case(system, shorter)) == wrong:
                return shorter, start
    return case, trace


def _is_wrong_by(exercise: Exercise, system: System, case: Case, wrong: list[str], ms: float,
                 last_event: int | None = None) -> bool:
    """Whether the exercise already says `wrong` about a run that ends at this time, or with this event."""
    if last_event is None:
        return exercise.judge(case, _simulate_case(system, case._replace(until=ms))) == wrong
    run = Simulation(system, case.seed, case.schedule, budget=MOST_EVENTS)
    run.run(ms, lambda _: (run.current or 0) >= last_event)
    run.close()
    return exercise.judge(case, run.trace()) == wrong


def _simulate_case(system: System, case: Case) -> Trace:
    return simulate(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=MOST_EVENTS)


def _explained(error: DslabError, exercise: Exercise) -> list[str]:
    """What the exercise says about the events before the one that raised, or else about that one."""
    trace = getattr(error, "trace", None)
    if not trace or isinstance(error, BudgetError):
        return []
    if hasattr(exercise, "judge_beginning") and (earlier := exercise.judge_beginning(trace, len(trace) - 1)):
        return earlier
    told = Coded(without_place(error), error.code, error.subject)
    return exercise.judge_exception(trace, told) if hasattr(exercise, "judge_exception") else []


def _goes_round(error: DslabError) -> bool:
    """Whether it is the run that has no end, and not one handler."""
    return isinstance(error, BudgetError) and len(error.trace) > MOST_EVENTS // 2


def _stopped(name: str, case: Case, error: DslabError, exercise: Exercise) -> CheckFailed:
    told = without_place(error)
    sending, noun = getattr(exercise, "SENDING", SENDING), getattr(exercise, "NOUN", "server")
    question = f"What did your {noun} expect here?"
    node = str(error.trace.events[-1].node) if getattr(error, "trace", None) else ""
    if isinstance(error, BudgetError):
        told, question = "does not finish", "Is there a loop that never ends?"
    elif isinstance(error, DeterminismError):
        question = f"How can your {noun} avoid this?"
    elif error.code == "not-a-message":
        told, question = f"sends {error.subject.removesuffix('.')}, which is not a message.", sending
    elif error.code == "no-message-handler" and re.fullmatch(r"c\d+", node):
        told, question = f"sends a {error.subject} to {node}, which cannot handle it.", sending
    elif error.code == "missing-attribute":
        told, question = f"starts without `self.{error.subject}`.", "Does your `on_start` call `super().on_start()`?"
    elif error.code == "no-such-receiver" or re.search(r"TypeError: (Node\.send|[A-Z]\w+)\(\) (missing|takes)", told):
        question = sending
    elif isinstance(error.__cause__, KeyError):
        question = f"Has your {noun} stored anything under this key at this point?"
    return wrong_answer(name, case.shows, (f"Your {noun}", told), question=question,
                        answer_line=getattr(error.__cause__, "answer_line", None))
