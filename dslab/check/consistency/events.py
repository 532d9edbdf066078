"""Events of a recorded history, as Jepsen writes them: who they are of, and in which order they happened.

Source of the fields: Jepsen's history format, https://github.com/jepsen-io/history: process, type ("invoke", "ok",
"fail", "info"), f, value; index and time tell the order, and where they do not stand, the lines do.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from itertools import groupby, pairwise
from typing import Any, NamedTuple

from .edn import DEEPEST, LONGEST, Edn
from .history import HistoryError, hashable
from .notation import HELP, TYPES, in_lines, items

NEMESIS = "nemesis"                 # who makes the faults in Jepsen
STAMP = re.compile(r"(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)?")


class Event(NamedTuple):
    """One event.

    Attributes:
        place: which one it is in real time, from 0; simultaneous ones have the same. line: where it stands.
        process: who, a number or a name. type: one of TYPES.
        do: what, the field "f". key, value: of what, with what. fields: all that stands there.
    """

    place: int
    line: int
    process: Any
    type: str
    do: Any
    key: Any
    value: Any
    fields: Mapping[str, Any]

    @property
    def by_client(self) -> bool:
        """Whether a client did this, and not a nemesis."""
        return not (isinstance(self.process, str) and self.process.lower() == NEMESIS)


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
    asked = any(event.type == "invoke" for event in events)
    does = {event.do for event in events if event.by_client and event.type != "info"}
    notes_only: dict[Any, bool] = {}
    for event in events:
        noted = event.type == "info" and isinstance(event.process, str) and (asked or event.do not in does)
        notes_only[event.process] = notes_only.get(event.process, True) and noted
    clients, others = [], dict[str, int]()
    for event in events:
        if event.by_client and not notes_only[event.process]:
            clients.append(event)
        else:
            others[str(event.process)] = others.get(str(event.process), 0) + 1
    return clients, others


# ---- when


def in_order(events: Sequence[Event]) -> tuple[list[Event], str]:
    """Events in the order in which they happened, and a note if that is not the order of their lines.

    Raises:
        HistoryError: the lines are out of order, and what stands there does not tell the right one.
    """
    doubt = ""
    for name in ("index", "time"):
        known = [(at, event) for event in events if (at := _moment(event.fields.get(name))) is not None]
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
        found += [event._replace(place=place) for _, event in together]
    return found


def _moment(value: Any) -> float | None:
    """A time as a number: a date and time of day as nanoseconds."""
    if isinstance(value, (int, float)) and not isinstance(value, bool):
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


def _too_deep(value: Any) -> bool:
    """Whether more than DEEPEST collections are in each other."""
    level = [value]
    for _ in range(DEEPEST):
        level = [item for one in level if isinstance(one, (list, dict))
                 for item in (one.values() if isinstance(one, dict) else one)]
        if not level:
            return False
    return True


def _event(place: int, line: int, fields: Any) -> Event:
    if not isinstance(fields, Mapping):
        raise HistoryError(f"line {line}: an event must be a map with process, type, f and value, not "
                           f"{str(fields)[:60]}")
    named = {_name(name): value for name, value in fields.items()}
    kind = _name(named.get("type"))
    kind = kind.strip().lower() if isinstance(kind, str) else kind
    if kind not in TYPES:
        raise HistoryError(f"line {line}: the type of an event must be one of {', '.join(map(repr, TYPES))}, not "
                           f"{kind!r}")
    if _too_deep(fields):
        raise HistoryError(f"line {line}: brackets are nested more than {DEEPEST} deep")
    process, do = _process(named.get("process")), _name(named.get("f"))
    for name, told in (("process", process), ("f", do)):
        if isinstance(told, (list, Mapping)):
            raise HistoryError(f"line {line}: the field {name!r} of an event must be a number or a name, not "
                               f"{str(told)[:60]}")
    return Event(place, line, process, kind, do, hashable(_unlike_numbers(named.get("key"))),
                 _unlike_numbers(named.get("value")), named)


def _unlike_numbers(value: Any) -> Any:
    """A value in which true and false are words: to Python they are equal to 1 and 0, and to no store."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, (list, tuple)):
        return type(value)([_unlike_numbers(item) for item in value])
    if isinstance(value, frozenset):
        return frozenset([_unlike_numbers(item) for item in value])
    if isinstance(value, Mapping):
        return {_unlike_numbers(key): _unlike_numbers(item) for key, item in value.items()}
    return value


def _name(value: Any) -> Any:
    """A name without the colon that a conversion may have left."""
    return value[1:] if isinstance(value, str) and value.startswith(":") else value


def _process(value: Any) -> Any:
    """A process: a number even where it stands in quotes."""
    value = _name(value)
    return int(value) if isinstance(value, str) and value.isdecimal() and len(value) <= LONGEST else value


class Pair(NamedTuple):
    """A question and its answer; `answer` is None if there was none."""

    question: Event
    answer: Event | None


def paired(events: list[Event]) -> list[Pair]:
    """The questions in order, each with its answer; what a nemesis did is left out.

    Raises:
        HistoryError: a process asks again before it was answered, or is answered without having asked.
    """
    found: list[Pair] = []
    open_: dict[Any, int] = {}
    for event in events:
        if event.process is None:
            raise HistoryError(f"line {event.line}: an event has no process")
        if not event.by_client:
            continue
        before = open_.get(event.process)
        if event.type == "invoke":
            if before is not None:
                raise HistoryError(f"line {event.line}: process {event.process} invokes an operation while its "
                                   f"operation on line {found[before].question.line} is still pending")
            open_[event.process] = len(found)
            found.append(Pair(event, None))
        elif before is None:
            raise HistoryError(f"line {event.line}: process {event.process} has a response ({event.type}) without an "
                               "invocation")
        else:
            question = found[before].question
            if event.do != question.do:
                raise HistoryError(f"line {event.line}: process {event.process} invoked {question.do} on line "
                                   f"{question.line}, but the response is for {event.do}")
            found[before] = Pair(question, event)
            del open_[event.process]
    return found
