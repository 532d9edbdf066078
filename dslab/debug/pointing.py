"""Quotes the most suspicious lines of a failed run, with the values that they had in one event."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from dslab.check.exercises.divergence import occasion
from dslab.check.exercises.pointer import Pointer, Quotation, place_of
from dslab.sim.frames import DOTTED_NAME

from .recording import Recording, Step
from .symptoms import steps_in
from .watchpoints import name_of

MOST_FACTS, VALUE_WIDTH = 4, 90


def point_at(recording: Recording, steps: Sequence[Step], observations: Sequence[str], exercise: str) -> Pointer:
    """Returns a pointer to these steps, the likeliest first. Only lines that ran in the first one's event get values.

    Args:
        observations: the facts about the run that explain this choice, if there are any.
        exercise: the id of the exercise that was checked.
    """
    first = steps[0]
    event = recording.trace.events[first.event]
    moment = steps_in(recording, first.event)
    latest = {(step.file, step.line): step for step in [*moment, *steps] if step.event == first.event}
    quotations = []
    for step in steps:
        shown = latest.get((step.file, step.line))
        quotations.append(
            Quotation(
                place_of(step.file, exercise) or "", step.line, step.source, tuple(_values(shown)) if shown else ()
            )
        )
    cause = occasion(recording.trace, event)
    is_told = any(cause in sentence for sentence in observations)
    when = "that step" if is_told else f"{event.time_us / 1000:g} ms, when {cause}"
    sentences = [*observations, f"The values are from {when}."]
    return Pointer(tuple(quotations), " ".join(sentences + ([] if observations else _omissions(moment))))


def _omissions(moment: Sequence[Step]) -> list[str]:
    """Says what a handler did not do, since a missing line cannot be quoted."""
    if any(step.sends for step in moment):
        return []
    if any(write.before != write.after for step in moment for write in step.writes):
        return [f"In that step, {moment[0].node} does not send anything."]
    return [f"In that step, {moment[0].node} neither sends anything nor changes its state."]


def _values(step: Step) -> Iterator[str]:
    """Yields what a statement read, and then what it did."""
    code = step.source.partition(" # ")[0]
    # A step holds the variables after its statement, so a name that it assigns no longer has the value that it read.
    names = {name.partition(".")[0] for name in DOTTED_NAME.findall(code)} - {"self", *step.assigned}
    facts = [f"self.{name_of(path)} = {value}" for path, value in step.reads.items()]
    facts += [f"{name} = {value}" for name, value in step.variables.items() if name in names and value[:1] != "<"]
    effects = [f"{name} becomes {step.variables[name]}" for name in step.assigned if name in step.variables]
    effects += [f"self.{name_of(write.path)} becomes {write.after}" for write in step.writes if write.after]
    effects += [f"sends {send.message} to {send.target}" for send in step.sends[:1]]
    if step.returned and step.source.startswith("return "):
        effects.append(f"returns {step.returned}")
    for text in [*facts[:MOST_FACTS], *effects[:MOST_FACTS]]:
        yield text if len(text) <= VALUE_WIDTH else f"{text[: VALUE_WIDTH - 1]}…"
