"""Quotes the lines that ran in one event of a failed run, with their values. It marks none of them."""

from __future__ import annotations

import inspect
import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from dslab.check.exercises.divergence import occasion
from dslab.check.exercises.pointer import Pointer, Quotation, place_of
from dslab.sim.frames import DOTTED_NAME, is_cell

from .causes import causes_of, earlier_write
from .recording import Path, Recording, Step
from .symptoms import Symptom, steps_in
from .watchpoints import name_of, overlap

MOST_LINES = 6  # that are quoted of one event
MOST_ORIGINS = 2  # sentences on where the quoted lines got their values
MOST_FACTS, VALUE_WIDTH = 4, 90


def places_of(recording: Recording, files: Collection[str], exercise: str) -> dict[str, str | None]:
    """Returns `place_of` for each file, but also tells cells apart whose headings the student has removed."""
    places = {file: place_of(file, exercise) for file in files}
    classes_by_cell: dict[str, str] = {}
    for node_class in recording.server_classes[:1]:
        for base in node_class.__mro__:
            for method in filter(inspect.isfunction, vars(base).values()):
                file = method.__code__.co_filename
                if places.get(file) == "" and is_cell(file) and method.__qualname__.startswith(f"{base.__name__}."):
                    classes_by_cell.setdefault(file, base.__name__)
    # The first is the cell of the class that was checked.
    for file, name in list(classes_by_cell.items())[1:]:
        places[file] = f"your class {name}"
    return places


def point_at(
    recording: Recording,
    own: Sequence[Step],
    symptom: Symptom,
    observations: Sequence[str] | None,
    places: Mapping[str, str | None],
) -> Pointer | None:
    """Quotes the student's lines in the event in which the run goes wrong, or in the one that led to it.

    Args:
        own: the steps of the student's code.
        observations: the facts about the run that explain why this event is the one; None if the card opens with it.
        places: the result of `places_of`.
    """
    if not (steps := steps_to_quote(recording, own, symptom)):
        return None
    quoted = steps[-1].event
    in_answer = [step for step in steps if places[step.file] == ""]  # earlier answers have passed
    harmful = [step for step in symptom.steps if step.event == quoted]
    runs = _one_run_per_line(recording, in_answer or steps, harmful)
    shown = sorted(runs[:MOST_LINES], key=lambda step: step.id)
    quotations = [
        Quotation(places[step.file] or "", step.line, step.source, tuple(_values(recording, step))) for step in shown
    ]
    event = recording.trace.events[quoted]
    cause = occasion(recording.trace, event)
    is_on_card = observations is None and quoted == symptom.event
    is_told = is_on_card or any(cause in sentence for sentence in observations or ())
    when = "in that step" if is_told else f"at {event.time_us // 1000} ms, when {cause}"
    which = "These lines" if len(shown) == len(runs) else "These are some of the lines that"
    subject = "This line" if len(shown) == 1 else which
    sentences = [*(observations or ()), f"{subject} ran {when}."]
    if observations == []:
        sentences += _omissions(steps_in(recording, quoted))
    sentences += _origins(recording, runs[:MOST_LINES], own)[:MOST_ORIGINS]
    return Pointer(tuple(quotations), " ".join(sentences), event=quoted)


def _origins(recording: Recording, quoted: Sequence[Step], own: Sequence[Step]) -> list[str]:
    """Says where and when the same cell wrote the values that the quoted lines read, nearest causes first."""
    own_steps = set(own)
    told_lines: set[tuple[str, int]] = set()
    sentences: list[str] = []
    for step in quoted:
        for path in _certain_reads(recording, step):
            writer = earlier_write(recording, step, path)
            if writer is None or writer not in own_steps or writer.file != step.file:
                continue
            if writer.line == step.line or (writer.file, writer.line) in told_lines:
                continue
            told_lines.add((writer.file, writer.line))
            ms = recording.trace.events[writer.event].time_us // 1000
            code = writer.source.partition(" # ")[0].strip()
            is_short = len(code) <= VALUE_WIDTH and "\n" not in code
            quotation = f": `{code}`" if is_short else ""
            sentences.append(
                f"Line {step.line} read `{_as_written(path, step)}`, which line {writer.line} last wrote "
                f"at {ms} ms{quotation}."
            )
    return sentences


def _one_run_per_line(recording: Recording, steps: Sequence[Step], harmful: Sequence[Step]) -> list[Step]:
    """Returns the lines on which the harmful statements depend, and then the others, beginning with the last."""
    quotable = set(steps)
    runs: dict[tuple[str, int], Step] = {}
    for step in [*causes_of(recording, harmful), *reversed(steps)]:
        if step in quotable:
            runs.setdefault((step.file, step.line), step)
    return list(runs.values())


def steps_to_quote(recording: Recording, own: Sequence[Step], symptom: Symptom) -> list[Step]:
    """Returns the student's statements in a symptom's event. A long event ends with the symptom's own statement."""
    event = _event_to_quote(recording, own, symptom.event)
    steps = [step for step in own if step.event == event]
    # The course's code may do the harm with a value that the student's has returned, so its statements count too.
    harmful = [step.id for step in symptom.steps if step.event == event]
    if not harmful or max(harmful) < steps[0].id:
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
    owners = re.findall(rf"(\w+)\.{attribute}\b", step.source)
    # A message may have a field of the same name, so the owner must be `self` or a variable that holds the node.
    holders = [owner for owner in owners if owner == "self" or step.variables.get(owner, "").startswith("<")]
    default = "self" if "." in step.function else step.node
    return f"{holders[0] if holders else default}.{place}"


def _as_read(path: Path, step: Step) -> str:
    """Names a place that a statement reads, or returns "" if it only has the value in a variable, which is shown.

    The course's code may hand a method a part of the node's state, whose place the student has never heard of.
    """
    attribute = re.split(r"\W", name_of(path))[0]
    if re.search(rf"\.{attribute}\b", step.source):
        return _as_written(path, step)
    *_, last_selector = name_of(path).rpartition("[")
    through_variable = re.search(rf"\w+\[{re.escape(last_selector)}", step.source.replace('"', "'"))
    return through_variable[0] if through_variable else ""


def _properties(step: Step) -> Iterator[str]:
    """Yields the values of the node's properties that a statement read, such as `self.last_index`."""
    for source in step.data:
        name = source.function.rpartition(".")[2]
        if source.caller is step and source.returned and re.search(rf"\bself\.{name}\b(?!\()", step.source):
            yield f"self.{name} = {source.returned}"


def _certain_reads(recording: Recording, step: Step) -> dict[Path, str]:
    """Leaves out what a function that the statement calls has changed, since either value may have been read."""
    inner = [other for other in steps_in(recording, step.event) if other.writes and step in other.stack()[:-1]]
    changed = [write.path for other in inner for write in other.writes if write.before != write.after]
    return {path: value for path, value in step.reads.items() if not any(overlap(path, other) for other in changed)}


def _values(recording: Recording, step: Step) -> Iterator[str]:
    """Yields what a statement read, and then what it did."""
    code = step.source.partition(" # ")[0]
    # A step holds the variables after its statement, so a name that it assigns no longer has the value that it read.
    names = {name.partition(".")[0] for name in DOTTED_NAME.findall(code)} - {"self", *step.assigned}
    reads = {_as_read(path, step): value for path, value in _certain_reads(recording, step).items()}
    facts = [f"{name} = {value}" for name, value in reads.items() if name]
    facts += dict.fromkeys(_properties(step))
    facts += [f"{name} = {value}" for name, value in step.variables.items() if name in names and value[:1] != "<"]
    effects = [f"{name} becomes {step.variables[name]}" for name in step.assigned if name in step.variables]
    effects += [f"{_as_written(write.path, step)} becomes {write.after}" for write in step.writes if write.after]
    effects += [f"sends {send.message} to {send.target}" for send in step.sends[:1]]
    if step.returned and step.source.startswith("return "):
        effects.append(f"returns {step.returned}")
    for text in [*facts[:MOST_FACTS], *effects[:MOST_FACTS]]:
        yield text if len(text) <= VALUE_WIDTH else f"{text[: VALUE_WIDTH - 1]}…"
