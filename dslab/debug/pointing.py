"""Quotes the lines that ran in one event of a failed run, with their values. It marks none of them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from dslab.check.exercises.divergence import occasion
from dslab.check.exercises.pointer import Pointer, Quotation, place_of
from dslab.sim.frames import DOTTED_NAME

from .recording import Path, Recording, Step
from .symptoms import Symptom, steps_in
from .watchpoints import name_of

MOST_LINES, MOST_FACTS, VALUE_WIDTH = 6, 4, 90


def point_at(
    recording: Recording, own: Sequence[Step], symptom: Symptom, observations: Sequence[str] | None, exercise: str
) -> Pointer | None:
    """Quotes the student's last lines in the event in which the run goes wrong, or in the one that led to it.

    Args:
        own: the steps of the student's code.
        observations: the facts about the run that explain why this event is the one; None if the card opens with it.
        exercise: the id of the exercise that was checked.
    """
    if not (steps := steps_to_quote(recording, own, symptom)):
        return None
    quoted = steps[-1].event
    in_answer = [step for step in steps if place_of(step.file, exercise) == ""]  # earlier answers have passed
    last_runs = {(step.file, step.line): step for step in in_answer or steps}
    shown = sorted(last_runs.values(), key=lambda step: step.id)[-MOST_LINES:]
    quotations = [
        Quotation(place_of(step.file, exercise) or "", step.line, step.source, tuple(_values(step))) for step in shown
    ]
    event = recording.trace.events[quoted]
    cause = occasion(recording.trace, event)
    is_told = quoted == symptom.event if observations is None else any(cause in sentence for sentence in observations)
    when = "in that step" if is_told else f"at {event.time_us // 1000} ms, when {cause}"
    which = "These lines" if len(shown) == len(last_runs) else "These are some of the lines that"
    sentences = [*(observations or ()), f"{'This line' if len(shown) == 1 else which} ran {when}."]
    if observations == []:
        sentences += _omissions(steps_in(recording, quoted))
    return Pointer(tuple(quotations), " ".join(sentences), event=quoted)


def steps_to_quote(recording: Recording, own: Sequence[Step], symptom: Symptom) -> list[Step]:
    """Returns the student's statements in a symptom's event. A long event ends with the symptom's own statement."""
    event = _event_to_quote(recording, own, symptom.event)
    steps = [step for step in own if step.event == event]
    harmful = [step.id for step in symptom.steps if step in steps]
    if not harmful:
        return steps
    end = max(harmful)
    later_lines = {(step.file, step.line) for step in steps if step.id > end}
    return steps if len(later_lines) < MOST_LINES // 2 else [step for step in steps if step.id <= end]


def _event_to_quote(recording: Recording, own: Sequence[Step], failing: int) -> int | None:
    """Returns the failing event if the student's code ran in it, or else the latest of its causes in which it did."""
    events = {step.event for step in own}
    cause: int | None = failing
    while cause is not None and cause not in events:
        cause = recording.trace.events[cause].cause
    return cause if cause is not None else max((event for event in events if event < failing), default=None)


def _omissions(moment: Sequence[Step]) -> list[str]:
    """Says what a handler did not do, since a missing line cannot be quoted."""
    if any(step.sends for step in moment):
        return []
    if any(write.before != write.after for step in moment for write in step.writes):
        return [f"In that step, {moment[0].node} does not send anything."]
    return [f"In that step, {moment[0].node} neither sends anything nor changes its state."]


def _as_written(path: Path, step: Step) -> str:
    """Names a place in the node as the statement does. A plain function has no `self`."""
    place = name_of(path)
    attribute = re.split(r"\W", place)[0]
    written = re.search(rf"(\w+)\.{attribute}\b", step.source)
    default = "self" if "." in step.function else step.node
    return f"{written[1] if written else default}.{place}"


def _values(step: Step) -> Iterator[str]:
    """Yields what a statement read, and then what it did."""
    code = step.source.partition(" # ")[0]
    # A step holds the variables after its statement, so a name that it assigns no longer has the value that it read.
    names = {name.partition(".")[0] for name in DOTTED_NAME.findall(code)} - {"self", *step.assigned}
    facts = [f"{_as_written(path, step)} = {value}" for path, value in step.reads.items()]
    facts += [f"{name} = {value}" for name, value in step.variables.items() if name in names and value[:1] != "<"]
    effects = [f"{name} becomes {step.variables[name]}" for name in step.assigned if name in step.variables]
    effects += [f"{_as_written(write.path, step)} becomes {write.after}" for write in step.writes if write.after]
    effects += [f"sends {send.message} to {send.target}" for send in step.sends[:1]]
    if step.returned and step.source.startswith("return "):
        effects.append(f"returns {step.returned}")
    for text in [*facts[:MOST_FACTS], *effects[:MOST_FACTS]]:
        yield text if len(text) <= VALUE_WIDTH else f"{text[: VALUE_WIDTH - 1]}…"
