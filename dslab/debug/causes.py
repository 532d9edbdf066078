"""Follows a statement back through one event: the calls and conditions that led to it, and the values that it used.

All of this is recorded. It says what a statement depended on, and not which of those lines is wrong.
"""

from __future__ import annotations

from collections.abc import Sequence

from .recording import Path, Recording, Step
from .statements import statements
from .watchpoints import overlap


def causes_of(recording: Recording, effects: Sequence[Step]) -> list[Step]:
    """Returns these steps of one event and all in it that they depend on, with the insides of helpers last."""
    found: list[Step] = []
    for effect in reversed(effects):
        for call in reversed(effect.stack()):
            found.append(call)
            for condition in _conditions(recording, call)[:1]:
                found.append(condition)
                found += [source for source in condition.data if _is_same_call(source, condition)]
    found = list(dict.fromkeys(found))
    on_the_way = {step.caller for step in found}
    seen = set(found)
    for step in found:  # the list grows, so nearer causes come first
        for cause in [*step.data, *_conditions(recording, step)]:
            if cause.event == step.event and cause not in seen:
                seen.add(cause)
                found.append(cause)
    direct = [step for step in found if step.caller in on_the_way]
    in_helpers = [step for step in found if step.caller not in on_the_way]
    return direct + in_helpers


def earlier_write(recording: Recording, step: Step, path: Path) -> Step | None:
    """Returns the statement that last wrote a place that a step reads, if it ran in an earlier event."""
    writers = [source for source in step.data if any(overlap(path, write.path) for write in source.writes)]
    last = max(writers, key=lambda writer: (writer.event, writer.index), default=None)
    if last is None or last.event == step.event or last.folded:
        return None
    # A start sets initial values, and a restart may have replaced what was written.
    since = recording.trace.events[last.event : step.event + 1]
    has_started = any(event.node == step.node and event.kind in ("start", "restart") for event in since)
    return None if has_started else last


def _is_same_call(first: Step, second: Step) -> bool:
    return (first.event, first.caller, first.function) == (second.event, second.caller, second.function)


def _conditions(recording: Recording, step: Step) -> list[Step]:
    """Returns the latest run of each condition that controls a step, beginning with the nearest."""
    source = "\n".join(recording.sources.get(step.file, []))
    statement = statements(source).get(step.line)
    if statement is None:
        return []
    earlier = recording.executions[step.event].steps[: step.index]
    last_runs = {other.line: other for other in earlier if _is_same_call(other, step)}
    return [last_runs[line] for line in statement.guards if line in last_runs]
