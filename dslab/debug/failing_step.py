"""Finds the step in which a failed run shows its fault, and states facts about it. It blames no line."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from pathlib import Path, PureWindowsPath
from typing import NamedTuple

from dslab.check.exercises.divergence import Divergence
from dslab.check.exercises.pointer import Culprit, Pointer
from dslab.check.invariants import first_violation
from dslab.sim import BudgetError, DslabError, System
from dslab.sim.case import Case
from dslab.sim.frames import is_cell
from dslab.sim.watchdog import HandlerTimeout
from dslab.sim.wording import listed

from .anomalies import anomalies
from .pointing import places_of, point_at, steps_to_quote
from .recording import Recording, Step
from .replays import record, replay
from .symptoms import (
    Monitor,
    Symptom,
    culprit_symptoms,
    divergence_symptom,
    error_symptoms,
    judged_symptoms,
    novel_symptoms,
    safety_symptoms,
    sending,
    stall_symptoms,
    steps_in,
)

MOST_ANOMALIES = 2
MOST_EVENTS = 100_000  # that a hint waits for, if an answer spins
WINDOW = 4_000  # events that it traces, since a storm only repeats itself
PACKAGE = Path(__file__).parents[1]


class Place(NamedTuple):
    """A line of a function, and the event in which it ran."""

    function: str
    file: str
    line: int
    event: int

    def __str__(self) -> str:
        name = PureWindowsPath(self.file.strip("<>")).name  # it takes both kinds of slash
        is_file = name.endswith(".py") and not name.removesuffix(".py").isdigit()  # a kernel numbers its cells
        place = f"`{self.function}`, line {self.line}"
        return f"{place} of {name}" if is_file else place


class Hint(NamedTuple):
    """What a failed run shows.

    Attributes:
        event: the position in the trace of the event in which the fault shows.
        observations: facts about the run.
        places: the student's functions that ran in that event, or else in the one that led to it.
        ms: the time at which those functions ran.
    """

    event: int
    observations: tuple[str, ...]
    places: tuple[Place, ...]
    ms: int
    pointer: Pointer | None = None

    def lines(self) -> list[str]:
        """The hint as lines of a check's reply."""
        facts = list(self.observations)
        if self.places:
            functions = listed([f"`{place.function}`" for place in self.places])
            facts.append(f"Event {self.places[0].event + 1}, at {self.ms} ms, runs your code in {functions}.")
        return ["What the run shows:", *(f"  {fact}" for fact in facts)]


def find_hint(
    system: System,
    case: Case,
    *,
    event: int | None = None,
    stalled: bool = False,
    monitor: Monitor | None = None,
    is_students: Callable[[str], bool] | None = None,
    error: DslabError | None = None,
    divergence: Divergence | None = None,
    culprit: Culprit | None = None,
    exercise: str = "",
    budget: int = MOST_EVENTS,
    is_wrong_by: Callable[..., bool] | None = None,
    said: str = "",
    ignored: tuple[type[Exception], ...] = (Exception,),
) -> Hint | None:
    """Replays a failed run for `hint_in`. It gives None if that fails, because no verdict may be lost over a hint."""
    if is_wrong_by:
        monitor = partial(judged_symptoms, is_wrong_by, said)
    if culprit:
        monitor = partial(culprit_symptoms, culprit)
    with suppress(*ignored):  # an error brings its own run, so that an endless loop is not waited for again
        recording = (
            replay(system, error.trace, error=error, window=WINDOW)
            if error
            else record(system, seed=case.seed, schedule=case.schedule, until=case.until, budget=budget, window=WINDOW)
        )
        if event is not None and event < recording.events.start:  # of a long run, only the end is kept
            recording = replay(system, recording.trace, error=recording.error, event=event, window=WINDOW)
        return hint_in(
            recording,
            event=event,
            stalled=stalled,
            monitor=monitor,
            is_students=is_students,
            divergence=divergence,
            exercise=exercise,
        )
    return None


def hint_in(
    recording: Recording,
    *,
    event: int | None = None,
    stalled: bool = False,
    monitor: Monitor | None = None,
    is_students: Callable[[str], bool] | None = None,
    divergence: Divergence | None = None,
    exercise: str = "",
) -> Hint | None:
    """The hint for a failed run, or None if none of the student's code ran.

    Args:
        event: where a property broke; by default the first violation, the error or the end of the run.
        stalled: the failure is that something does not happen.
        monitor: knows the protocol's rules and stages.
        is_students: tells by a file's name whether it may be named; by default all outside the course's package.
        divergence: the first step that differs from a right run, which explains more than its consequences.
        exercise: the exercise's id. Lines of its own cell are quoted rather than those of earlier ones.
    """
    files = set(filter(is_students or _is_outside_package, recording.sources))
    own = [step for step in recording.steps if step.file in files]
    if not own:
        return None
    symptoms = _symptoms(recording, event, stalled, monitor)
    if divergence and steps_in(recording, divergence.event):
        symptoms = [divergence_symptom(recording, divergence), *symptoms]
    first = symptoms[0]
    sentences = [symptom.sentence for symptom in symptoms if symptom.sentence]
    places = places_of(recording, files, exercise)
    quotable = [step for step in own if places[step.file] is not None]
    is_on_card = divergence is not None and first.event == divergence.event
    if not is_on_card:  # no experiment points at an earlier answer, which has passed its own check
        quotable = [step for step in quotable if not (places[step.file] and is_cell(step.file))] or quotable
    observations = None if is_on_card else sentences[:1]
    pointer = point_at(recording, quotable, first, observations, places)
    if pointer and pointer.event == event and not is_on_card:
        pointer = replace(pointer, reason=" ".join([pointer.reason, *_sender(recording, first, places)]))
    sentences += anomalies(recording, own)[:MOST_ANOMALIES]
    ran = steps_to_quote(recording, quotable or own, first)
    shown = recording.trace.events[ran[-1].event if ran else first.event]
    return Hint(first.event, tuple(sentences), _functions_of(ran), shown.time_us // 1000, pointer)


def _functions_of(steps: Sequence[Step]) -> tuple[Place, ...]:
    """Returns the last statement of each function, beginning with the function that ran last."""
    places: dict[tuple[str, str], Place] = {}
    for step in reversed(steps):
        function = step.function.replace(".<locals>", "")
        if "<" not in function:  # a lambda is part of its line
            places.setdefault((step.file, function), Place(function, step.file, step.line, step.event))
    return tuple(places.values())


def _sender(recording: Recording, symptom: Symptom, places: dict[str, str | None]) -> list[str]:
    """Names the student's line that sent a record, such as a log entry, if the harm is done by storing it."""
    execution = recording.executions.get(symptom.event)
    sent = execution.cause if execution else None
    if sent is None or (place := places.get(sent.file)) is None:
        return []
    stored = [write.after.strip("[]") for step in symptom.steps for write in step.writes if write.after]
    records = [value for value in stored if "," in value]  # a mere number may be in the message by chance
    if not any(value in send.message for value in records for send in sent.sends):
        return []
    where = f"line {sent.line} of {place}" if place else f"line {sent.line}"
    return [f"{symptom.steps[-1].node} stores what {sent.node} sent in {where}."]


def _is_outside_package(file: str) -> bool:
    return not Path(file).is_relative_to(PACKAGE)


def _symptoms(recording: Recording, event: int | None, stalled: bool, monitor: Monitor | None) -> list[Symptom]:
    trace = recording.trace
    error = recording.error
    is_storm = isinstance(error, BudgetError) and not isinstance(error.__context__, HandlerTimeout)
    if (is_storm and event is None) or (stalled and not error):
        event = None
    else:
        if event is None and (verdict := first_violation(trace, trace.always)):
            event = verdict.event
        if event is None and error:
            return error_symptoms(recording)
        if event is None and not monitor:
            return novel_symptoms(recording) or safety_symptoms(recording, len(trace) - 1)
        event = len(trace) - 1 if event is None else min(event, len(trace) - 1)
    with suppress(Exception):  # a faulty node may show any state, and the general symptoms still apply
        if monitor and (found := monitor(recording, event)):
            return found
    if is_storm and event is None and trace.events[-1].kind == "timer":
        return sending(recording, recording.steps[-1].event) + stall_symptoms(recording)
    return stall_symptoms(recording) if event is None else safety_symptoms(recording, event)
