"""Suggests where to look first in a failed run: an event, and up to three of the student's functions.

Each kind of evidence spreads its weight over some statements, and the functions that collect most are named.
`python -m tests.builds.fault_ranks` measures how often the faulty one is among them.
"""

from __future__ import annotations

import heapq
import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from functools import partial
from itertools import count
from pathlib import Path, PureWindowsPath
from typing import NamedTuple

from dslab.check.exercises.divergence import Divergence
from dslab.check.exercises.pointer import Pointer, place_of
from dslab.check.invariants import first_violation
from dslab.sim import BudgetError, DslabError, System
from dslab.sim.case import Case
from dslab.sim.frames import is_cell
from dslab.sim.watchdog import HandlerTimeout
from dslab.sim.wording import listed

from .anomalies import Anomaly, anomalies, missing_results
from .pointing import point_at
from .recording import Recording, Step
from .replays import record, replay
from .symptoms import (
    Monitor,
    Symptom,
    blocked_lines,
    divergence_symptom,
    error_symptoms,
    judged_symptoms,
    novel_symptoms,
    safety_symptoms,
    sending,
    stall_symptoms,
    steps_in,
)

MOST_SUSPECTS, MOST_LINES, MOST_ANOMALIES = 3, 3, 2
MOST_EVENTS = 100_000       # that a hint waits for, if an answer spins
WINDOW = 4_000              # events that it traces, since a storm only repeats itself
DECAY, CLOSE, NEGLIGIBLE = 0.4, 0.02, 0.0001        # of a step's relevance, which is 1 at the first symptom
CONTRAST = 1.4      # so that many remote lines do not outweigh a close one
PASSED = 0.1        # for a line in the cell of an earlier exercise
WEIGHTS = {
    "slice": 1.5,       # the statements on which a symptom depends
    "stack": 2,         # those of the symptom itself, and their callers
    "erased": 1.5,      # those in the slice that empty something
    "no effect": 1,     # those in the slice whose assignments never change anything
    "blocked": 0.25,    # where nothing happens, conditions in the slice below which lines never ran
    "symptom": 1,       # the statements of the symptom without their callers
    "ran": 0.01,
    "missing attribute": 5, "missing result": 2, "unread variable": 2, "unread attribute": 1, "unread field": 0.5,
}
EMPTY = ("0", "{}", "[]", "set()")
DECIDING = ("if ", "elif ", "while ", "return ")
PACKAGE = Path(__file__).parents[1]
DISPATCH = re.compile(r"match |case |[\w.]+\(")
OPERATION = re.compile(r"[<>]=?|[=!]=|[-+]|\b(?:\d+|if|and|or|not|min|max|True|False)\b")

Relevance = dict[Step, float]


class Suspect(NamedTuple):
    """A function and its most relevant lines. The best of them is `line`, which ran in `event`."""

    function: str
    file: str
    lines: tuple[int, ...]
    event: int
    line: int

    def __str__(self) -> str:
        name = PureWindowsPath(self.file.strip("<>")).name      # it takes both kinds of slash
        is_file = name.endswith(".py") and not name.removesuffix(".py").isdigit()      # a kernel numbers its cells
        place = f"{'lines' if len(self.lines) > 1 else 'line'} {listed([str(line) for line in self.lines])}"
        return f"`{self.function}`, {place} of {name}" if is_file else f"`{self.function}`, {place}"


class Hint(NamedTuple):
    """Where to look first. `event` is an index into the trace's events, and `observations` are facts of the run."""

    event: int
    ms: float
    observations: tuple[str, ...]
    suspects: tuple[Suspect, ...]
    pointer: Pointer | None = None

    def lines(self) -> list[str]:
        """The hint as lines of a check's reply."""
        return [f"Where to look first: event {self.event + 1}, at {int(self.ms)} ms. This is a hint, and the mistake "
                "may be elsewhere.", *(f"  {sentence}" for sentence in self.observations),
                *(f"    {suspect}" for suspect in self.suspects)]


def find_hint(system: System, case: Case, *, event: int | None = None, stalled: bool = False,
              monitor: Monitor | None = None, is_students: Callable[[str], bool] | None = None,
              error: DslabError | None = None, divergence: Divergence | None = None,
              exercise: str = "", budget: int = MOST_EVENTS, is_wrong_by: Callable[[float], bool] | None = None,
              said: str = "", ignored: tuple[type[Exception], ...] = (Exception,)) -> Hint | None:
    """Replays a failed run for `hint_in`. It gives None if that fails, because no verdict may be lost over a hint."""
    if is_wrong_by:
        monitor = partial(judged_symptoms, is_wrong_by, said)
    with suppress(*ignored):        # an error brings its own run, so that an endless loop is not waited for again
        recording = (replay(system, error.trace, error=error, window=WINDOW) if error else
                     record(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=budget,
                            window=WINDOW))
        if event is not None and event < recording.events.start:       # of a long run, only the end is kept
            recording = replay(system, recording.trace, error=recording.error, event=event, window=WINDOW)
        return hint_in(recording, event=event, stalled=stalled, monitor=monitor, is_students=is_students,
                       divergence=divergence, exercise=exercise)
    return None


def hint_in(recording: Recording, *, event: int | None = None, stalled: bool = False,
            monitor: Monitor | None = None, is_students: Callable[[str], bool] | None = None,
            divergence: Divergence | None = None, exercise: str = "") -> Hint | None:
    """The hint for a failed run, or None if none of the student's code ran.

    Args:
        event: where a property broke; by default the first violation, the error or the end of the run.
        stalled: the failure is that something does not happen.
        monitor: knows the protocol's rules and stages.
        is_students: tells by a file's name whether it may be named; by default all outside the course's package.
        divergence: the first step that differs from a right run, which explains more than its consequences.
        exercise: the exercise's id. Its own cell is preferred to earlier ones, which have passed their checks.
    """
    files = set(filter(is_students or _is_outside_package, recording.sources))
    own = [step for step in recording.steps if step.file in files]
    if not own:
        return None
    symptoms, odd = _symptoms(recording, event, stalled, monitor), anomalies(recording, own)[:MOST_ANOMALIES]
    if divergence and steps_in(recording, divergence.event):
        symptoms = [divergence_symptom(recording, divergence), *symptoms]
    places = {file: place_of(file, exercise) for file in files}
    earlier = {file for file in files if is_cell(file) and places[file] != ""}
    scores = _scores(_evidence(recording, symptoms, odd), _priors(own, earlier))
    sentences = [symptom.sentence for symptom in symptoms if symptom.sentence]
    first = recording.trace.events[symptoms[0].event]
    quotable = [step for step in own if places[step.file] is not None]
    is_on_card = divergence is not None and first.id == divergence.event
    pointer = point_at(recording, quotable, first.id, None if is_on_card else sentences[:1], exercise)
    if pointer and event is not None and not is_on_card:
        pointer = replace(pointer, reason=" ".join([pointer.reason, *_sender(recording, event, places)]))
    sentences += [anomaly.sentence for anomaly in odd]
    return Hint(first.id, first.time_us / 1000, tuple(sentences), _ranked(scores), pointer)


def _sender(recording: Recording, event: int, places: dict[str, str | None]) -> list[str]:
    """Names the student's line that sent the message with which a property is violated, if there is one."""
    if event >= len(recording.trace):  # the replay ran out of its budget first
        return []
    delivery = recording.trace.events[event]
    sent = recording.senders.get(delivery.message) if delivery.message is not None else None
    if delivery.kind != "deliver" or sent is None or (place := places.get(sent.file)) is None:
        return []
    where = f"line {sent.line} of {place}" if place else f"line {sent.line}"
    return [f"The violation shows when {delivery.node} receives a message that {sent.node} sent in {where}."]


def _is_outside_package(file: str) -> bool:
    return not Path(file).is_relative_to(PACKAGE)


def _symptoms(recording: Recording, event: int | None, stalled: bool, monitor: Monitor | None) -> list[Symptom]:
    trace = recording.trace
    error = recording.error
    is_storm = isinstance(error, BudgetError) and not isinstance(error.__context__, HandlerTimeout)
    if is_storm and event is None or stalled and not error:
        event = None
    else:
        if event is None and (verdict := first_violation(trace, trace.always)):
            event = verdict.event
        if event is None and error:
            return error_symptoms(recording)
        if event is None and not monitor:
            return novel_symptoms(recording) + safety_symptoms(recording, len(trace) - 1)
        event = len(trace) - 1 if event is None else min(event, len(trace) - 1)
    with suppress(Exception):       # a faulty node may show any state, and the general symptoms still apply
        if monitor and (found := monitor(recording, event)):
            return found
    if is_storm and event is None and trace.events[-1].kind == "timer":
        return sending(recording, recording.steps[-1].event) + stall_symptoms(recording)
    return stall_symptoms(recording) if event is None else safety_symptoms(recording, event)


def _evidence(recording: Recording, symptoms: list[Symptom], odd: list[Anomaly]) -> Iterator[tuple[str, Relevance]]:
    """Each piece of evidence with its kind."""
    criterion: Relevance = {}
    for place, symptom in reversed(list(enumerate(symptoms))):
        share = DECAY ** place
        if not symptom.steps:
            for event in symptom.similar:
                criterion |= _decisions(steps_in(recording, event), 0.7 * share)
            criterion |= _decisions(steps_in(recording, symptom.event), share)
        criterion |= dict.fromkeys(symptom.steps, share)
    sliced = _slice(recording, criterion)
    erasing = {_line(write.step) for write in recording.writes
               if write.after in EMPTY and write.before not in (None, *EMPTY)}
    used = {source for step, share in sliced.items() if share > CLOSE for source in step.data}
    harmful = {step: criterion[step] for symptom in symptoms for step in symptom.steps}
    changing = {_line(write.step) for write in recording.writes if write.before != write.after}
    blocking = {} if symptoms[0].steps else blocked_lines(recording)
    yield "stack", {call: share for step, share in criterion.items() for call in step.stack()}
    yield "symptom", harmful
    yield "missing result", dict.fromkeys(missing_results(recording), 1.0)
    yield "slice", sliced
    yield "erased", {step: share for step, share in sliced.items()
                     if share > CLOSE and _line(step) in erasing and (step in used or step in harmful)}
    yield "no effect", {step: share for step, share in sliced.items()
                        if share > 2 * CLOSE and step.writes and _line(step) not in changing}
    yield "blocked", {step: share ** 0.5 * len(blocking[_line(step)]) ** 2 for step, share in sliced.items()
                      if _line(step) in blocking}
    yield "ran", dict.fromkeys(recording.steps, 1.0)
    for anomaly in odd:
        yield anomaly.kind, dict.fromkeys(anomaly.steps, 1.0)


def _decisions(steps: list[Step], share: float) -> Relevance:
    """Where something fails to happen, the last statements have decided so, above all the conditions."""
    return {step: share * max(DECAY, 0.9 ** distance) * (1 if step.source.startswith(DECIDING) else 0.5)
            for distance, step in enumerate(reversed(steps))}


def _line(step: Step) -> tuple[str, int]:
    return step.file, step.line


def _dependences(step: Step, callees: list[Step]) -> Iterator[tuple[Step, float]]:
    """What a step depends on, and which part of its relevance each gets.

    Its nearest condition and the functions whose results it uses count almost as much as the step itself.
    """
    for source in (*step.data, *step.control):
        if source.event == step.event:
            yield source, 2 * DECAY if source in step.data else DECAY
        else:
            yield source, DECAY if source in step.data else DECAY ** 2
    for condition in step.control[:1]:
        if condition.event == step.event:
            yield condition, 0.7 if condition is step.caller else 0.9
    uses_result = step.raised or step.assigned or step.source.startswith(("if ", "elif ", "while "))
    for last in {callee.function: callee for callee in callees}.values():
        yield last, 1 if uses_result or last in step.data else DECAY ** 2


def _slice(recording: Recording, criterion: Relevance) -> Relevance:
    """A dynamic backward slice. Each dependence passes on a part of a step's relevance, and the best path counts."""
    callees = defaultdict(list)
    for step in recording.steps:
        callees[step.caller].append(step)
    found: Relevance = {}
    order = count()
    waiting = sorted((-share, next(order), step) for step, share in criterion.items())
    while waiting:
        negated, _, step = heapq.heappop(waiting)
        if step not in found and -negated > NEGLIGIBLE:
            found[step] = -negated
            for source, part in _dependences(step, callees[step]):
                heapq.heappush(waiting, (negated * part, next(order), source))
    return found


def _priors(steps: list[Step], earlier: set[str]) -> dict[tuple[str, int], float]:
    """A line with more operations allows more mistakes. One that runs in nearly every event is seldom at fault."""
    events = defaultdict(set)
    for step in steps:
        events[_line(step)].add(step.event)
    total = len({step.event for step in steps})
    latest = {_line(step): step for step in steps}
    return {line: _complexity(step) * (1 - 0.8 * len(events[line]) / total) * (PASSED if step.file in earlier else 1)
            for line, step in latest.items()}


def _complexity(step: Step) -> float:
    """A line that only dispatches counts little. A result counts double, since it may be all of a small helper."""
    operations = len(OPERATION.findall(step.source.partition("#")[0]))
    if DISPATCH.match(step.source) and not (operations or step.writes or step.sends or step.timers):
        return 0.4
    return (1.5 + operations) * (2 if step.source.startswith("return ") else 1)


def _scores(evidence: Iterable[tuple[str, Relevance]], priors: dict[tuple[str, int], float]) -> Relevance:
    """A line counts once in each piece of evidence, with its most relevant execution."""
    totals: Relevance = defaultdict(float)
    for kind, relevance in evidence:
        best = {_line(step): step for step in sorted(relevance, key=relevance.__getitem__)
                if _line(step) in priors and "<lambda>" not in step.function}
        scores = {step: relevance[step] ** CONTRAST * priors[line] for line, step in best.items()}
        for step, score in scores.items():
            totals[step] += WEIGHTS[kind] * score / sum(scores.values())
    return totals


def _ranked(scores: Relevance) -> tuple[Suspect, ...]:
    functions: dict[tuple[str, str], Relevance] = defaultdict(dict)
    for step, score in scores.items():
        functions[step.file, step.function][step] = score
    ranking = sorted(functions.values(), key=lambda scores: -sum(scores.values()))
    return tuple(map(_suspect, ranking[:MOST_SUSPECTS]))


def _suspect(scores: Relevance) -> Suspect:
    by_line: dict[int, float] = defaultdict(float)
    for step, score in scores.items():
        by_line[step.line] += score
    lines = heapq.nlargest(MOST_LINES, by_line, key=by_line.__getitem__)
    best = max((step for step in scores if step.line == lines[0]), key=scores.__getitem__)
    return Suspect(best.function.replace(".<locals>", ""), best.file, tuple(sorted(lines)), best.event, best.line)
