"""Finds the event and the statements at which a failure shows, for any protocol. A monitor can know earlier ones."""

from __future__ import annotations

import math
import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import NamedTuple

from dslab.check.exercises.divergence import Divergence
from dslab.check.exercises.pointer import Culprit
from dslab.sim import Trace
from dslab.sim.observer import OBSERVED
from dslab.sim.trace import MessageRecord

from .recording import Recording, Step
from .statements import statements
from .visibility import course_module
from .watchpoints import Path


class Symptom(NamedTuple):
    """An event that deserves a look.

    Attributes:
        sentence: a fact about the run, if there is one to tell.
        steps: the statements that did the harm. There are none if something failed to happen in the event.
    """

    event: int
    sentence: str = ""
    steps: Sequence[Step] = ()


# Gets the event at which a property broke, or None if nothing moves. The first symptom's event is shown,
# and the others only add their sentences.
Monitor = Callable[[Recording, int | None], list[Symptom]]


def steps_in(recording: Recording, event: int) -> list[Step]:
    """The statements that ran in an event."""
    return recording.executions[event].steps if event in recording.executions else []


def deliveries(trace: Trace) -> dict[int, MessageRecord]:
    """The delivered messages by their events, in order. A duplicate is given as its original."""
    originals: list[MessageRecord] = []
    for m in trace.messages:
        originals.append(m if m.copy_of is None else originals[m.copy_of])
    return {event.id: originals[event.message] for event in trace.events
            if event.kind == "deliver" and event.message is not None}


def writers(recording: Recording, event: int, attributes: Iterable[str]) -> list[Step]:
    """The statements of an event that changed these shown attributes.

    An attribute may be a property. So each is matched with the place that changes in most nearly the same events.
    """
    shown: dict[str, set[int]] = defaultdict(set)
    stored: dict[Path, set[int]] = defaultdict(set)
    for number, execution in recording.executions.items():
        for change in recording.trace.events[number].patch:
            shown[change[0]].add(number)
        for write in (write for step in execution.steps for write in step.writes if write.before != write.after):
            for depth in range(1, len(write.path) + 1):
                stored[write.path[:depth]].add(number)
    writes = [write for step in steps_in(recording, event) for write in step.writes]
    values = {change[0]: repr(change[1]) for change in recording.trace.events[event].patch if len(change) == 2}

    def likeness(name: str, place: Path) -> tuple[bool, float]:
        has_value = any(write.path == place and write.after == values.get(name, "") for write in writes)
        overlap = len(stored[place] & shown[name]) / len(stored[place] | shown[name])
        return place == (f".{name}",), overlap + 0.5 if has_value else overlap

    places, found = [place for place in stored if event in stored[place]], []
    for name in attributes:
        if places and event in shown[name]:
            place = max(places, key=partial(likeness, name))
            found += [write.step for write in writes if write.path[:len(place)] == place][-2:]
    return found


def blocked_lines(recording: Recording) -> dict[tuple[str, int], list[int]]:
    """The lines that never ran, by the file and line of the nearest condition that did. Bare jumps do not count."""
    found = defaultdict(list)
    for file, never in recording.never_ran.items():
        source = recording.sources.get(file, [])
        parsed = statements("\n".join(source))
        for line in sorted(never & parsed.keys()):
            guard = next((guard for guard in parsed[line].guards if guard not in never), None)
            if guard and source[line - 1].strip() not in ("return", "continue", "break"):
                found[file, guard].append(line)
    return dict(found)


def divergence_symptom(recording: Recording, divergence: Divergence) -> Symptom:
    """Returns the statements that wrote the attribute, set the timer or sent the message in which a step differs."""
    event, moment, (name, mine, right, _) = divergence
    steps = writers(recording, event, [name]) or [
        step for step in steps_in(recording, event)
        if name.removeprefix("@") in step.timers or any(send.message.startswith(f"{name}(") for send in step.sends)]
    return Symptom(event, f"{moment} With your answer, {mine}, but with a correct answer, {right}.", steps)


def culprit_symptoms(culprit: Culprit, recording: Recording, _: int | None) -> list[Symptom]:
    """Returns the statements of the method that an experiment has blamed, in the call that decides the run."""
    steps = [step for step in steps_in(recording, culprit.event)
             if any(call.function.rpartition(".")[2] == culprit.method for call in step.stack())]
    sentence = f"This run does not fail if a correct `{culprit.method}` replaces yours."
    return [Symptom(culprit.event, sentence, steps)] if steps else []


def error_symptoms(recording: Recording) -> list[Symptom]:
    """The statement that raised the run's error, or else what the last handler did."""
    last = recording.steps[-1]
    raising = [step for step in steps_in(recording, last.event) if step.raised]
    if raising:
        if last.node in recording.trace.servers:
            return [Symptom(last.event, steps=raising[-1:])]
        return safety_symptoms(recording, last.event)
    return safety_symptoms(recording, len(recording.trace) - 1)


def safety_symptoms(recording: Recording, event: int) -> list[Symptom]:
    """The statements that changed a server in this event, or that sent the message which caused it."""
    trace = recording.trace
    cause: int | None = event
    while cause is not None:
        happened = trace.events[cause]
        senders = [step for step in steps_in(recording, cause) if step.sends]
        if senders and OBSERVED in trace.shown_as.get(happened.node or "", ()):    # it is judged by what it sends
            return [Symptom(cause, steps=senders)]
        if happened.node in trace.servers and steps_in(recording, cause):
            return [Symptom(cause, steps=writers(recording, cause, [change[0] for change in happened.patch]))]
        if happened.message is not None and (sender := recording.senders.get(happened.message)):
            return [Symptom(sender.event, steps=[sender])]
        cause = happened.cause
    return [Symptom(max((number for number in recording.executions if number <= event), default=event))]


def judged_symptoms(is_wrong_by: Callable[..., bool], said: str, recording: Recording,
                    _: int | None) -> list[Symptom]:
    """A monitor for a judge that names no event. It bisects for the first step after which the judge says the same.

    Args:
        is_wrong_by: whether the judge finds the same fault in the run if that ends at this time, in ms. A second
            argument ends the run with that event.
        said: the judge's words. If no single step completes the fault, that of a node which they name is preferred.
    """
    words = set(re.findall(r"\w+", said))
    events = [recording.trace.events[step.event] for step in recording.steps if course_module(step.file) is None]
    times = {one.time_us / 1000: one.id for one in [*events, *(one for one in events if one.node in words)]}
    # The judge may notice a step only when its message arrives, so each run lasts until just before the next step.
    ends = [ms - 0.001 for ms in list(times)[1:]]
    place = bisect_left(ends, True, key=is_wrong_by)
    start, end = list(times)[place], [*ends, math.inf][place]
    # Several steps can share an instant, and the judge may be reacting to the message of an earlier one.
    stretch = [event for event in recording.trace.events if start <= event.time_us / 1000 <= end]
    first = bisect_left(stretch, True, key=lambda event: is_wrong_by(event.time_us / 1000, event.id))
    own = {event.id for event in events}
    if first < len(stretch):
        noticed = stretch[first]
        if noticed.id in own:
            return [Symptom(noticed.id)]
        if noticed.kind == "deliver" and noticed.cause in own:
            return [Symptom(noticed.cause)]
    return [Symptom(times[start])]


def novel_symptoms(recording: Recording) -> list[Symptom]:
    """Returns the last event in which a handler of the student's takes a new path.

    This stands in if a judge names no event. A case adds something to those that have passed, and then it goes wrong.
    """
    firsts: dict[frozenset[int], int] = {}
    for event, execution in recording.executions.items():
        if path := frozenset(step.line for step in execution.steps if course_module(step.file) is None):
            firsts.setdefault(path, event)
    return [Symptom(event) for event in sorted(firsts.values(), reverse=True)[:1]]


def stall_symptoms(recording: Recording, since: int | None = None) -> list[Symptom]:
    """Follows a request to the last message for which a new line runs. Without one, it follows the whole run.

    Args:
        since: the event that invoked the request; by default that of the first request without a result.
    """
    trace = recording.trace
    if since is None:
        since = next((request["invoked"] for request in trace.history if request["completed"] is None), None)
    caused: set[int | None] = {since} if since is None else {since, trace.events[since].cause or since}
    for event in trace.events:
        is_retry = since is not None and event.node in trace.clients and event.kind == "timer"
        if event.cause in caused and not is_retry:
            caused.add(event.id)
    delivered = {event: m for event, m in deliveries(trace).items() if event in caused and steps_in(recording, event)
                 and m.target in trace.servers}
    if not delivered:
        last = recording.steps[-1].event
        return [Symptom(last, "" if trace.messages else "No message is ever sent.")]
    furthest = _furthest(recording, delivered)
    subject = "The run" if since is None else f"{trace.events[since].node}'s request"
    # A fault may have spoilt the first attempt. If retrying achieves even less, the retry is what fails.
    retry = _late_retry(trace, delivered) if since is not None else []
    if retry and all(delivered[number].type != delivered[furthest].type for number in retry):
        furthest = _furthest(recording, retry)
        subject = f"When {delivered[retry[0]].source} tries again after a timeout, {subject}"
    m = delivered[furthest]
    sentence = f"{subject} gets as far as the {m.type} message to {m.target}."
    if not any(step.sends for step in steps_in(recording, furthest)):
        sentence += f" {m.target} handles it but does not send anything."
    blocked = blocked_lines(recording)
    unsent = [line for step in steps_in(recording, furthest) for line in blocked.get((step.file, step.line), ())
              if course_module(step.file) is None
              and re.search(r"\.(send|broadcast)\(", recording.sources[step.file][line - 1])]
    if unsent:
        sentence += f" Line {unsent[-1]}, which sends a message, never runs."
    return [Symptom(furthest, sentence)]


def _furthest(recording: Recording, events: Iterable[int]) -> int:
    """Returns the last of these events in which a line runs for the first time."""
    firsts: dict[tuple[str, int], int] = {}
    for number in events:
        for step in steps_in(recording, number):
            firsts.setdefault((step.file, step.line), number)
    return max(firsts.values())


def _late_retry(trace: Trace, delivered: dict[int, MessageRecord]) -> list[int]:
    """Returns the deliveries of a late attempt in which a timer makes the asked server send the same type again."""
    attempts: dict[int | None, list[int]] = defaultdict(list)
    for number in delivered:
        origin: int | None = number
        while origin is not None and trace.events[origin].kind != "timer":
            origin = trace.events[origin].cause
        attempts[origin].append(number)
    between_servers = [m for m in delivered.values() if m.source in trace.servers]
    openings = [(m.source, m.type) for m in between_servers[:1]]
    later = list(attempts.values())[1:]
    retries = [events for events in later if (delivered[events[0]].source, delivered[events[0]].type) in openings]
    return retries[-2:][0] if retries else []  # the end of the run may have cut the last one short


def sending(recording: Recording, event: int) -> list[Symptom]:
    """The statement that sent this event's message or set its timer, if it is known."""
    cause = recording.executions[event].cause if event in recording.executions else None
    return [Symptom(cause.event, steps=[cause])] if cause else []


def most_sent(recording: Recording, _: int | None) -> list[Symptom]:
    """The call stack that sends most messages between servers."""
    sends = [(tuple(call.line for call in step.stack()), step) for step in recording.steps for send in step.sends
             if {step.node, send.target} <= {*recording.trace.servers}]
    latest, counts = dict(sends), Counter(stack for stack, _ in sends)
    return [Symptom(latest[stack].event, steps=[latest[stack]]) for stack, _ in counts.most_common(1)]


def longest_wait(recording: Recording, _: int | None) -> list[Symptom]:
    """What the slowest request has waited for longest. The first request only warms the system up."""
    trace = recording.trace
    if not trace.history[1:] or any(request["completed"] is None for request in trace.history):
        return []
    request = max(trace.history[1:], key=lambda request: request["completed_us"] - request["invoked_us"])
    event, waits = trace.events[request["completed"]], {}
    while event.cause is not None and event.id > request["invoked"]:
        if event.node in trace.servers and event.id in recording.executions:
            waits[event.id] = event.time_us - trace.events[event.cause].time_us
        event = trace.events[event.cause]
    return [Symptom(max(waits, key=waits.__getitem__))] if waits else []
