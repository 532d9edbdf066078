"""Events of a recorded history, as Jepsen writes them: who they are of, and in which order they happened.

Source of the fields: Jepsen's history format, https://github.com/jepsen-io/history: process, type ("invoke", "ok",
"fail", "info"), f, value; index and time tell the order, and where they do not stand, the lines do.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import groupby, pairwise
from operator import attrgetter
from typing import Any

from .edn import DEEPEST, LONGEST, Edn
from .history import SIMPLE, HistoryError, hashable
from .notation import HELP, TYPES, in_lines, items

NEMESIS = "nemesis"                 # who makes the faults in Jepsen
STAMP = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)?")
WITH_COLON = frozenset({":process", ":type", ":f", ":key", ":value", ":index", ":time"})     # the fields that we read


@dataclass(slots=True)
class Event:
    """One event.

    Attributes:
        place: which one it is in real time, from 0; simultaneous ones have the same. line: where it stands.
        process: who, a number or a name. type: one of TYPES.
        do: what, the field "f". key, value: of what, with what.
        index, time: the fields that tell the order, or None.
    """

    place: int
    line: int
    process: Any
    type: str
    do: Any
    key: Any
    value: Any
    index: Any
    time: Any

    def about(self, key: Any, value: Any) -> Event:
        """Returns a copy of this event with another key and value."""
        return Event(self.place, self.line, self.process, self.type, self.do, key, value, self.index, self.time)


def read_events(text: str) -> list[Event]:
    """The events of a text as it stands there, in the order of its lines.

    Args:
        text: as `notation.items` takes it. An empty list is a history in which nothing happened.

    Raises:
        HistoryError: it holds no events; says on which line.
    """
    text = text.removeprefix("\ufeff")
    found = [_event(place, line, fields) for place, (line, fields) in enumerate(items(text))]
    if not found and (in_lines(text) or Edn(text).opens() not in ("[", "(", "{")):
        raise HistoryError(f"line 1: the file contains no events: {HELP}")
    return found


# ---- who


def of_clients(events: Sequence[Event]) -> tuple[list[Event], dict[str, int]]:
    """The events of clients; and how many there are of each other process.

    No client is `nemesis`, nor who has a name and only ever notes something ("info"), other things than clients do.
    """
    names = {event.process for event in events if isinstance(event.process, str)}
    if not names:
        return list(events), {}
    nemeses = {name for name in names if name.lower() == NEMESIS}
    asked = any(event.type == "invoke" for event in events)
    does = {event.do for event in events if event.type != "info" and event.process not in nemeses}
    active = {event.process for event in events if event.type != "info" or (not asked and event.do in does)}
    others = nemeses | (names - active)
    clients = [event for event in events if event.process not in others]
    return clients, Counter(event.process for event in events if event.process in others)


# ---- when


def in_order(events: Sequence[Event]) -> tuple[list[Event], str]:
    """Events in the order in which they happened, and a note if that is not the order of their lines.

    If the events have to be sorted, each one's `place` is updated.

    Raises:
        HistoryError: the lines are out of order, and what stands there does not tell the right one.
    """
    doubt = ""
    for name in ("index", "time"):
        written = zip(map(attrgetter(name), events), events)
        known = [(at, event) for value, event in written if value is not None and (at := _moment(value)) is not None]
        back = next((pair for pair in pairwise(known) if pair[1][0] < pair[0][0]), None)
        if back is None:
            if len(known) == len(events):
                return list(events), ""
            continue
        numbers = len({at for at, _ in known})
        if len(known) == len(events) and (name == "time" or numbers == len(known)):
            return _by(known), f"the lines are out of order, so they were sorted by the `{name}` field"
        (before, _), (after, event) = back
        doubt = doubt or (f"line {event.line}: the `{name}` field decreases from {before} to {after}, and "
                          + ("some events lack this field" if len(known) < len(events)
                             else "some events share a number")
                          + ", so their order is unknown: sort the lines, or give every event a time")
    if doubt:
        raise HistoryError(doubt)
    return list(events), ""


def _by(known: Sequence[tuple[float, Event]]) -> list[Event]:
    """Events by their moments; at one moment they are simultaneous."""
    found: list[Event] = []
    for _, together in groupby(sorted(known, key=lambda pair: pair[0]), key=lambda pair: pair[0]):
        place = len(found)
        for _, event in together:
            event.place = place
            found.append(event)
    return found


def _moment(value: Any) -> float | None:
    """A time as a number: a date and time of day as nanoseconds."""
    if isinstance(value, (int, float)):
        return value if value == value else None
    if not isinstance(value, str):
        return None
    if value.isdecimal() and len(value) <= LONGEST:
        return int(value)
    stamp = STAMP.fullmatch(value)
    if stamp is None:
        return None
    day, time, part, zone = stamp.groups()
    try:
        moment = datetime.fromisoformat(f"{day}T{time}{'+00:00' if zone in (None, 'Z') else zone}")
    except ValueError:
        return None
    since = moment - datetime(1970, 1, 1, tzinfo=UTC)
    return (since.days * 86_400 + since.seconds) * 10**9 + int((part or "0")[:9].ljust(9, "0"))


# ---- what


def _event(place: int, line: int, fields: Any) -> Event:
    if not isinstance(fields, dict):
        raise HistoryError(f"line {line}: an event must be a map with process, type, f and value, not "
                           f"{str(fields)[:60]}")
    if not WITH_COLON.isdisjoint(fields):
        fields = {_name(name): value for name, value in fields.items()}
    kind = fields.get("type")
    if kind not in TYPES:
        kind = _type(kind, line)
    process, do = _process(fields.get("process")), _name(fields.get("f"))
    for name, value in fields.items():
        if type(value) in SIMPLE:
            continue
        fields[name] = _unlike_numbers(value, line, depth=2)
        if name in ("process", "f") and isinstance(value, (list, dict)):
            raise HistoryError(f"line {line}: the field {name!r} of an event must be a number or a name, not "
                               f"{str(value)[:60]}")
    key = hashable(fields.get("key"))
    return Event(place, line, process, kind, do, key, fields.get("value"), fields.get("index"), fields.get("time"))


def _type(written: Any, line: int) -> str:
    """Returns the one of TYPES that is written with a colon, blanks or capitals, and refuses anything else."""
    kind = _name(written).strip().lower() if isinstance(written, str) else written
    if kind not in TYPES:
        raise HistoryError(f"line {line}: the type of an event must be one of {', '.join(map(repr, TYPES))}, not "
                           f"{kind!r}")
    return kind


def _unlike_numbers(value: Any, line: int, depth: int) -> Any:
    """A value in which true and false are words: to Python they are equal to 1 and 0, and to no store.

    Raises:
        HistoryError: it is nested too deeply. `depth` is its own level, where the event's is 1.
    """
    if type(value) in SIMPLE:
        return value
    if isinstance(value, bool):
        return "true" if value else "false"
    if value and depth >= DEEPEST:
        raise HistoryError(f"line {line}: brackets are nested more than {DEEPEST} deep")
    if isinstance(value, dict):
        keys = _unlike_numbers(list(value), line, depth)
        values = _unlike_numbers(list(value.values()), line, depth)
        return dict(zip(keys, values))
    for item in value:
        if type(item) not in SIMPLE:      # only then is a copy needed
            return type(value)([_unlike_numbers(item, line, depth + 1) for item in value])
    return value


def _name(value: Any) -> Any:
    """A name without the colon that a conversion may have left."""
    return value.removeprefix(":") if isinstance(value, str) else value


def _process(value: Any) -> Any:
    """A process: a number even where it stands in quotes."""
    if not isinstance(value, str):
        return value
    name = value.removeprefix(":")
    return int(name) if name.isdecimal() and len(name) <= LONGEST else name


Pair = tuple[Event, Event | None]       # a question and its answer, which is None if there was none


def paired(events: list[Event]) -> list[Pair]:
    """The questions in order, each with its answer. The events are those of clients.

    Raises:
        HistoryError: a process asks again before it was answered, or is answered without having asked.
    """
    found: list[Pair] = []
    open_: dict[Any, int] = {}
    for event in events:
        if event.process is None:
            raise HistoryError(f"line {event.line}: an event has no process")
        before = open_.get(event.process)
        if event.type == "invoke":
            if before is not None:
                pending, _ = found[before]
                raise HistoryError(f"line {event.line}: process {event.process} invokes an operation while its "
                                   f"operation on line {pending.line} is still pending")
            open_[event.process] = len(found)
            found.append((event, None))
        elif before is None:
            raise HistoryError(f"line {event.line}: process {event.process} has a response ({event.type}) without an "
                               "invocation")
        else:
            question, _ = found[before]
            if event.do != question.do:
                raise HistoryError(f"line {event.line}: process {event.process} invoked {question.do} on line "
                                   f"{question.line}, but the response is for {event.do}")
            found[before] = (question, event)
            del open_[event.process]
    return found
