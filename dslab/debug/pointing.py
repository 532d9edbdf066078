"""Quotes the most suspicious lines of a failed run, with the values that they had in one event."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from dslab.check.exercises.divergence import occasion
from dslab.check.exercises.pointer import Pointer, Quotation, place_of
from dslab.sim.frames import DOTTED_NAME
from dslab.sim.wording import listed

from .recording import Recording, Step
from .symptoms import steps_in
from .watchpoints import name_of

MOST_FACTS, VALUE_WIDTH = 4, 90


def point_at(
    recording: Recording, steps: Sequence[Step], failing: int, observations: Sequence[str], exercise: str
) -> Pointer:
    """Quotes those of the suspicious lines that ran in one event, and names the others in a sentence.

    Args:
        steps: one execution of each line, the likeliest first.
        failing: the event in which the run goes wrong. It is the one quoted if the likeliest line ran in it.
        observations: the facts about the run that explain this choice, if there are any.
        exercise: the id of the exercise that was checked.
    """
    first = steps[0]
    if first.event != failing:
        first = _executions(steps_in(recording, failing)).get((first.file, first.line), first)
    event = recording.trace.events[first.event]
    moment = steps_in(recording, first.event)
    one_call = [step for step in moment if step.function != first.function or step.caller is first.caller]
    ran = _executions([*one_call, *(step for step in steps if step in one_call)])
    quotations, others = [], []
    for step in steps:
        place = place_of(step.file, exercise) or ""
        if shown := ran.get((step.file, step.line)):
            quotations.append(Quotation(place, step.line, step.source, tuple(_values(shown))))
        else:
            others.append(f"line {step.line} of {place}" if place else f"line {step.line}")
    cause = occasion(recording.trace, event)
    is_told = any(cause in sentence for sentence in observations)
    when = "that step" if is_told else f"{event.time_us / 1000:g} ms, when {cause}"
    sentences = [*observations, f"The values are from {when}."]
    sentences += [] if observations else _omissions(moment)
    if others:
        sentences.append(f"Also look at {listed(others)}, which ran at another point.")
    own_lines = {step.line for step in recording.steps if step.file == first.file}
    is_all = own_lines == {first.line} and len(steps) == 1 and "." not in first.function  # a class can lack a handler
    return Pointer(tuple(quotations), " ".join(sentences), is_guess=not is_all, event=first.event)


def _executions(steps: Sequence[Step]) -> dict[tuple[str, int], Step]:
    """Returns the last of these steps for each file and line."""
    return {(step.file, step.line): step for step in steps}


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
