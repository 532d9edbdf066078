"""Lists the statements that changed one key, such as a seat, in the servers' state. No mark depends on it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from textwrap import shorten
from typing import NamedTuple

from dslab.common.places import PACKAGE
from dslab.debug.failing_step import Place
from dslab.debug.recording import Recording, Step, Write
from dslab.debug.watchpoints import name_of
from dslab.sim import Trace
from dslab.sim.trace import MessageRecord
from dslab.sim.wording import listed

MOST_CHANGES, LONGEST_VALUE = 12, 60  # that are shown; characters


class Change(NamedTuple):
    """A write, and what its place held of the key before and after it. That is "" if it held nothing."""

    write: Write
    before: str
    after: str
    is_durable: bool

    def __str__(self) -> str:
        before, after = (shorten(text, LONGEST_VALUE, placeholder=" ...") for text in (self.before, self.after))
        return f"{name_of(self.write.path)}: {before or 'nothing'} -> {after or 'nothing'}"


def own_calls(step: Step) -> tuple[Place, ...]:
    """Returns the team's part of a statement's call stack, the innermost call first."""
    calls = [call for call in reversed(step.stack()) if not Path(call.file).is_relative_to(PACKAGE)]
    return tuple(Place(call.function, call.file, call.line, call.event) for call in calls)


def changes_of(key: str, recording: Recording, durable: Collection[str]) -> Iterator[Change]:
    """Yields the servers' writes to the key's own place, and those that replace or extend a value that names it."""
    mention = re.compile(rf"'(?:\w+ )?{re.escape(key)}(?: [^']*)?'")  # by itself, or in a command
    for write in recording.writes:
        before, after = write.before or "", write.after or ""
        if not mention.search(name_of(write.path)):
            if any(" … " in text and not mention.search(text) for text in (before, after)):
                continue  # the key may be in the part of a long value that was not recorded
            before, after = _extract(mention, before), _extract(mention, after)
        if before != after and write.step.node in recording.trace.servers:
            yield Change(write, before, after, write.path[0][1:] in durable)


def _extract(mention: re.Pattern[str], text: str) -> str:
    """Returns each mention in a value's text, with its item if it is a dict's key."""
    parts = []
    for found in mention.finditer(text):
        end, depth = found.end(), 0
        while end < len(text) and (depth or text[end] not in ",)]}"):
            depth += (text[end] in "([{") - (text[end] in ")]}")
            end += 1
        item = text[found.start() : end]
        parts.append(item if item == found[0] else f"{{{item}}}")
    return ", ".join(parts)


def describe_changes(key: str, changes: Sequence[Change], trace: Trace) -> list[str]:
    """Returns a heading and the changes in the order of time. Of too many, it keeps the last durable ones."""
    shown = changes
    if len(changes) > MOST_CHANGES:
        shown = ([change for change in changes if change.is_durable] or changes)[-MOST_CHANGES:]
    facts = list(_losses(key, changes, trace))[-MOST_CHANGES:]
    for change in shown:
        place = next(iter(own_calls(change.write.step)), "the course's code")
        facts.append((change.write.step.event, f"{change}, in {place}"))
    facts.sort(key=lambda fact: fact[0])
    lines = [f"  {trace.events[at].node} at {trace.events[at].time_us // 1000} ms, {what}" for at, what in facts]
    part = f" ({len(shown)} of {len(changes)} changes)" if len(shown) < len(changes) else ""
    return [f"The lines that changed {key}{part}:", *lines] if lines else []


def _losses(key: str, changes: Sequence[Change], trace: Trace) -> Iterator[tuple[int, str]]:
    """Yields each crash that erased something about the key."""
    last_crash: dict[str | None, int] = defaultdict(int)
    for crash in (event for event in trace.events if event.kind == "crash"):
        held = {
            write.path[0][1:]: after
            for write, _, after, is_durable in changes
            if not is_durable and write.step.node == crash.node and last_crash[crash.node] < write.step.event < crash.id
        }
        last_crash[crash.node] = crash.id
        if names := [name for name, value in held.items() if value]:
            yield crash.id, f"a crash erased {key} from {listed(names)}"


def change_behind(reply: MessageRecord, changes: Sequence[Change], is_stale: bool) -> Change | None:
    """Returns the change that gave a reply's sender its value. Of a copy, it returns the original.

    A stale answer usually lacks a change. So it has one behind it only if the server went back to an older value.
    """
    earlier = [change for change in changes if change.write.step.event <= (reply.sent_event or 0)]
    earlier = [change for change in earlier if change.is_durable] or earlier
    own = [change for change in earlier if change.write.step.node == reply.source]
    if not own:
        return None
    last = own[-1]
    if is_stale:
        return last if any(change.before == last.after for change in own) else None
    for change in reversed(earlier[: earlier.index(last)]):
        if last.after == f"{{{change.write.path[-1][1:-1]}: {change.after}}}":
            return change
    return last
