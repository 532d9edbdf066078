"""Reads the records of a run by the names of their fields, without converting any value.

The simulator keeps events and messages as bare tuples and lists, because it makes one at every step. `Trace.events` and
`Trace.messages` name the fields, but they also convert every value into plain data, which is too slow for a search and
loses the messages' classes. Code outside `sim/` uses this module where those two will not do, so that only `sim/` knows
the position of a field. The values are the run's own and must not be changed.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from copy import copy
from functools import cache
from operator import itemgetter
from typing import Any, NamedTuple

from .snapshot import keep
from .trace import Trace


class RawEvent(NamedTuple):
    """An event as it is stored, with the fields of `Event`. A `Trace` can be made from a list of these."""

    time_us: int
    kind: str
    node: Any
    cause: Any = None
    message: Any = None
    detail: Any = None


class RawMessage(NamedTuple):
    """A message as it is stored, with the fields of `MessageRecord`.

    `body` is the `Message` itself. In a trace that was read from a file, it is the pair of its type and its fields.
    """

    source: str
    target: str
    body: Any
    sent_event: Any
    sent_us: int
    due_us: int
    end_event: Any
    end_us: Any
    fate: str
    copy_of: int | None


MESSAGE_FIELDS = len(RawMessage._fields)  # a forged message is stored with one more


@cache
def _getter(record: type[RawEvent | RawMessage], fields: tuple[str, ...]) -> itemgetter[Any]:
    return itemgetter(*map(record._fields.index, fields))


class Records:
    """The events, patches and messages of a run, which may still be going on.

    Attributes:
        events, messages: the stored rows. Outside `sim/`, only their number may be read.
        patches: maps an event to what it changed, in the format of `Event.patch`.
    """

    def __init__(self, events: list[Any], patches: dict[int, list[list[Any]]], messages: list[Any]) -> None:
        self.events, self.patches, self.messages = events, patches, messages

    def event_at(self, number: int) -> RawEvent:
        """Returns one event. A loop over many is faster with `select_events`."""
        return tuple.__new__(RawEvent, self.events[number])

    def message_at(self, number: int) -> RawMessage:
        """Returns one message as it stands now. A loop over many is faster with `select_messages`."""
        return tuple.__new__(RawMessage, self.messages[number][:MESSAGE_FIELDS])

    def select_events(self, *fields: str, start: int = 0) -> Iterator[Any]:
        """Yields these fields of `RawEvent` for each event from `start` on: a tuple, or the value of a single field."""
        return map(_getter(RawEvent, fields), self.events[start:] if start else self.events)

    def select_messages(self, *fields: str, start: int = 0) -> Iterator[Any]:
        """Yields these fields of `RawMessage` for each message, as `select_events` does for events."""
        return map(_getter(RawMessage, fields), self.messages[start:] if start else self.messages)

    def select_patches(self, *fields: str) -> Iterator[tuple[list[list[Any]], Any]]:
        """Yields each patch, together with these fields of its event as `select_events` gives them."""
        events = map(self.events.__getitem__, self.patches)
        return zip(self.patches.values(), map(_getter(RawEvent, fields), events))

    def count_events_before(self, time_us: int) -> int:
        """Counts the events that happened earlier than this time."""
        return bisect_left(self.events, time_us, key=_getter(RawEvent, ("time_us",)))

    def first_events(self, count: int) -> list[Any]:
        """Returns the rows from which a `Trace` of the run's beginning can be made."""
        return self.events[:count]


def records_of(trace: Trace) -> Records:
    """Returns the records of a finished run, without copying them."""
    return Records(trace._events, trace._patches, trace._messages)


def with_own_states(trace: Trace) -> Trace:
    """Returns the same trace with states of its own, so that whoever changes them changes nothing else."""
    twin = copy(trace)
    twin._patches = {event: keep(patch) for event, patch in trace._patches.items()}
    return twin
