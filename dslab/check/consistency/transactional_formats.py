"""Formats of recorded transactions and of the workloads bank, set and long-fork.

Source: the history formats of Elle (https://github.com/jepsen-io/elle) and elle-cli (https://github.com/ligurio/elle-cli):
maps with process, type, f and value; a transaction's value is a list of [f key value]. Where nothing but answers is
recorded, the transactions are a set: neither real time nor the order of a process is known.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from .events import Event
from .history import FAILED, OK, UNKNOWN, HistoryError, Operation, hashable
from .recording import Recording, by_key, recording

Value = Callable[[Event], tuple[str, Any]]


def elle_append(text: str | Recording) -> list[Operation]:
    """Transactions of lists: parts are [append key element] and [r key list]."""
    return _recorded(text, _transaction)


def elle_register(text: str | Recording) -> list[Operation]:
    """Transactions of registers: parts are [w key value] and [r key value]."""
    return _recorded(text, _transaction)


def bank(text: str | Recording) -> list[Operation]:
    """Reads of all balances, and transfers."""
    return _recorded(text, lambda event: (event.do, event.value))


def set_workload(text: str | Recording) -> list[Operation]:
    """Adds of single elements, and reads of all."""
    return _recorded(text, lambda event: (event.do, event.value))


def long_fork(text: str | Recording) -> list[Operation]:
    """Reads of groups of registers, and writes of single ones; each register is written once."""
    return _recorded(text, _transaction)


def _transaction(event: Event) -> tuple[str, Any]:
    value = event.value
    if value is not None and not isinstance(value, (list, tuple)):
        raise HistoryError(f"line {event.line}: a transaction must be a list of [f key value], not {str(value)[:60]}")
    parts = []
    for part in value or []:
        if isinstance(part, (list, tuple)) and part and isinstance(part[0], str) and ":" in part[0]:
            part = [part[0].lstrip(":"), *part[1:]]
        parts.append(part)
    return "txn", parts


def _recorded(text: str | Recording, value: Value) -> list[Operation]:
    """Operations of the events in a text."""
    read = recording(text)
    events = by_key(read) if value is _transaction else read.events
    if events is read.events:                             # only pairs make databases of their own, not the field `key`
        events = [event if event.key is None else event.about(None, event.value) for event in events]
    if not any(event.type == "invoke" for event in events):
        return [_operation(event, event, at, len(events) + at, value) for at, event in enumerate(events)]
    found: list[tuple[Event, Event | None]] = []
    waiting: dict[Any, list[int]] = {}
    for event in events:
        open_ = waiting.setdefault(event.process, [])
        if event.type == "invoke":
            open_.append(len(found))
            found.append((event, None))
        elif open_:
            at = open_[0]
            if len(open_) > 1:
                at = next((at for at in open_ if _shape(found[at][0]) == _shape(event)), at)
            open_.remove(at)
            found[at] = (found[at][0], event)
        else:
            raise HistoryError(f"line {event.line}: process {event.process} has a response ({event.type}) without an "
                               "invocation")
    return [_operation(asked, answer, asked.place, None if answer is None else answer.place, value)
            for asked, answer in found]


def _shape(event: Event) -> Any:
    """What question and answer have in common, for events that do not say whose they are."""
    if not isinstance(event.value, (list, tuple)):
        return event.do
    return [tuple(part[:2]) if isinstance(part, (list, tuple)) and len(part) > 2 else part for part in event.value]


def _operation(asked: Event, answer: Event | None, invoked: int, completed: int | None, value: Value) -> Operation:
    do, argument = value(asked)
    kind = "info" if answer is None else answer.type
    status = OK if kind == "ok" else FAILED if kind == "fail" else UNKNOWN
    if status != OK and argument in (None, []) and answer is not None:
        do, argument = value(answer)
    result = value(answer)[1] if answer is not None and status == OK else None
    if do == "read" and isinstance(argument, Mapping):
        argument = None
    who = f"T{asked.place + 1}" if asked.process is None else asked.process
    return Operation(who, do, asked.key, hashable(argument), hashable(result), invoked,
                     completed if status == OK else None, status, asked.line)
