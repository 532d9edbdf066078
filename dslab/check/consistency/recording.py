"""A recorded history as it was found: the events of its clients in real-time order, and what was left out of it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from dslab.sim import Trace, TraceError
from dslab.sim.wording import count

from .events import Event, in_order, of_clients, read_events
from .history import HistoryError, Operation, hashable, operation_of
from .notation import items

OWN = frozenset({"client", "command", "invoked_us"})      # of an entry of `Trace.history`
WITH_VALUE = ("invoke", "ok")       # events of other types may hold an error in place of their value


@dataclass
class Recording:
    """What a file holds.

    Attributes:
        events: of clients, in real-time order.
        operations: instead of events where dslab itself recorded them.
        notes: what was left out or taken in another way than it stands there, a sentence each.
        independent: whether values are pairs [key value]; None: if every value is one.
    """

    events: list[Event] = field(default_factory=list)
    operations: list[Operation] | None = None
    notes: list[str] = field(default_factory=list)
    independent: bool | None = None

    @property
    def order(self) -> str | None:
        """Which order is known: "realtime", each "process"'s own, or None."""
        if self.operations is not None or any(event.type == "invoke" for event in self.events):
            return "realtime"
        return None if any(event.process is None for event in self.events) else "process"


def recording(text: str | Recording, independent: bool | None = None) -> Recording:
    """Reads a history.

    Args:
        text: events as `events.read_events` takes them, or a history or a trace that dslab saved as JSON. What is a
            Recording already is returned as it is.
        independent: as in Recording.

    Raises:
        HistoryError: it is none of these; says on which line.
    """
    if isinstance(text, Recording):
        return text
    text = text.removeprefix("\ufeff")
    own = _own(text)
    if own is not None:
        return Recording(operations=own)
    events, others = of_clients(read_events(text))
    notes = [f"{count(number, 'event')} from {name} ignored" for name, number in others.items()]
    events, note = in_order(events)
    return Recording(events, None, [*notes, *([note] if note else [])], independent)


def _own(text: str) -> list[Operation] | None:
    """The operations of a history or a trace that dslab saved, or None."""
    if '"command"' not in text:
        return None
    found = items(text)
    start, first = next(found, (1, None))
    if not isinstance(first, Mapping):
        return None
    if "event_list" in first:
        try:
            return [operation_of(entry) for entry in Trace.from_json(text).history]
        except TraceError as error:
            raise HistoryError(str(error)) from None
    if not set(first) >= OWN:
        return None
    operations = []
    for line, entry in [(start, first), *found]:
        if not isinstance(entry, Mapping) or not set(entry) >= OWN:
            raise HistoryError(f"line {line}: an operation recorded by dslab must have client, command and invoked_us")
        operations.append(replace(operation_of(entry), line=line))
    return operations


# ---- jepsen.independent: many objects in one history, each value a pair [key value]


def by_key(found: Recording) -> list[Event]:
    """The events with their keys taken out of their values, if those are pairs.

    Raises:
        HistoryError: they should be pairs, and one is none.
    """
    if found.independent is False:
        return found.events
    events = []
    for event in found.events:
        apart = _apart(event)
        if apart is not None:
            events.append(event.about(*apart))
        elif event.type not in WITH_VALUE:
            events.append(event)
        elif found.independent:
            raise HistoryError(f"line {event.line}: with independent keys, each value must be a pair [key value]")
        else:
            return found.events
    if not any(found.independent or _tells(event) for event in found.events if event.type in WITH_VALUE):
        return found.events
    keys = len({event.key for event in events if event.type == "invoke"})
    found.notes.append(f"every value is a pair [key value]: {count(keys, 'key')} checked separately")
    return events


def _apart(event: Event) -> tuple[Any, Any] | None:
    """Key and value of an event, or None if its value is no such pair."""
    value = event.value
    if event.key is not None or not isinstance(value, (list, tuple)) or not value or isinstance(value[0], (list, dict)):
        return None
    if event.do == "cas":                                 # [key [from to]], or [key from to]
        pair = value[1] if len(value) == 2 else value[1:]
        return (hashable(value[0]), pair) if isinstance(pair, (list, tuple)) and len(pair) == 2 else None
    return (hashable(value[0]), value[1]) if len(value) == 2 else None


def _tells(event: Event) -> bool:
    """Whether the value can only be such a pair: a transaction, or a question that has no value of its own."""
    value: Sequence[Any] = event.value
    return event.do in ("cas", "txn") or event.type == "invoke" and value[1] is None
