"""The rules of the workload kafka: a log for each key, whose offsets may have gaps and whose polls may be stale.

An operation's argument is the request's message, offsets or keys. A poll's result has (offset, message) for each key.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from typing import Any

from dslab.check.consistency.history import FAILED, OK, UNKNOWN, Operation

from .commands import LAST_POLL_TRIES
from .converging import Fault

Logs = dict[str, dict[int, tuple[Any, int]]]     # key -> offset -> its message, and the operation that told it first


def log_fault(found: Sequence[Operation]) -> Fault | None:
    """The first thing that no set of logs explains."""
    logs: Logs = {}
    if fault := next(_placed(found, logs), None):
        return fault
    offsets = {key: sorted(log) for key, log in logs.items()}
    return (next(_sends(found), None) or next(_polls(found, logs, offsets), None)
            or next(_commits(found, logs, offsets), None))


def never_polled(found: Sequence[Operation]) -> list[Operation]:
    """The acknowledged sends that no poll has shown."""
    polled = {(key, offset) for one in found if one.do == "poll" for key, offset, _ in _polled(one)}
    return [one for one in found if one.do == "send" and one.status == OK and (one.key, one.result) not in polled]


def lost(found: Sequence[Operation], unseen: Sequence[Operation], last: Sequence[int]) -> Fault | None:
    """A send that no poll has shown, although the `last` polls asked for it again and again and got nothing."""
    empty: dict[str, list[int]] = {}
    for i in last:
        if found[i].do == "poll" and found[i].status == OK and not _polled(found[i]):
            for key in found[i].argument:
                empty.setdefault(key, []).append(i)
    for send in unseen:
        polls = [i for i in empty.get(send.key, ())
                 if found[i].argument[send.key] <= send.result and (send.completed or 0) < found[i].invoked]
        if len(polls) >= LAST_POLL_TRIES:
            return (f"the acknowledged message at offset {send.result} of key {send.key} is lost: no poll returned it, "
                    f"and {len(polls)} final polls for it came back empty"), (found.index(send), *polls)
    return None


def _polled(one: Operation) -> list[tuple[str, int, Any]]:
    """What a poll has shown: (key, offset, message)."""
    return [(key, offset, message) for key, pairs in (one.result or {}).items() for offset, message in pairs]


def _placed(found: Sequence[Operation], logs: Logs) -> Iterator[Fault]:
    """Fills the logs. An offset has one message, and each offset of a message needs a send of its own."""
    acknowledged: dict[tuple[str, int], int] = {}          # (key, offset) -> the send that got it
    spare: dict[tuple[str, Any], list[int]] = {}           # (key, message) -> when its unanswered sends began
    places: dict[tuple[str, Any], dict[int, int]] = {}
    for i, one in sorted(enumerate(found), key=lambda pair: pair[1].invoked):
        if one.do == "send" and one.status == UNKNOWN:
            spare.setdefault((one.key, one.argument), []).append(one.invoked)
        elif one.do == "send" and one.status == OK:
            if (other := acknowledged.setdefault((one.key, one.result), i)) != i:
                yield (f"offset {one.result} of key {one.key} was assigned to two sends: {found[other].argument} by "
                       f"{found[other].process}, and {one.argument} by {one.process}"), (other, i)
            logs.setdefault(one.key, {})[one.result] = one.argument, i
            places.setdefault((one.key, one.argument), {})[one.result] = i
    for end, i in sorted((one.completed or 0, i) for i, one in enumerate(found) if one.do == "poll"):
        for key, offset, message in _polled(found[i]):
            is_new, who = offset not in logs.setdefault(key, {}), found[i].process
            first, by = logs[key].setdefault(offset, (message, i))
            begun, at = spare.get((key, message), []), places.setdefault((key, message), {})
            at.setdefault(offset, i)
            if first != message:
                yield (f"offset {offset} of key {key} contains {first} according to {found[by].process}, but {message} "
                       f"according to {who}"), (by, i)
            elif is_new and begun and begun[0] <= end:
                del begun[0]
            elif is_new and len(at) > 1:
                yield (f"key {key} contains {message} more times than it was sent, at offsets "
                       f"{' and '.join(map(str, at))}"), tuple(at.values())
            elif is_new or found[by].invoked > end:
                yield f"{who} polled {message} from key {key}, although it had not been sent to that key", (i,)


def _sends(found: Sequence[Operation]) -> Iterator[Fault]:
    """One client's sends to a key get growing offsets."""
    newest: dict[tuple[Any, str], int] = {}
    for i, one in enumerate(found):
        if one.do == "send" and one.status == OK:
            before = newest.get((one.process, one.key))
            if before is not None and found[before].result >= one.result:
                yield (f"{one.process}'s send to key {one.key} was assigned offset {one.result}, although an earlier "
                       f"send was assigned {found[before].result}"), (before, i)
            newest[one.process, one.key] = i


def _polls(found: Sequence[Operation], logs: Logs, offsets: dict[str, list[int]]) -> Iterator[Fault]:
    """A poll goes forwards from the offset that it asked for, and leaves nothing out."""
    for i, one in enumerate(found):
        for key, pairs in one.result.items() if one.do == "poll" and one.status == OK else ():
            start = least = one.argument.get(key, pairs[0][0] if pairs else 0)
            for offset, _ in pairs:
                poll = f"{one.process}'s poll of key {key} from offset {start}"
                if offset < least:
                    yield f"{poll} returns offset {offset}" + (f" after {least - 1}" if least > start else ""), (i,)
                elif (due := offsets[key][bisect_left(offsets[key], least)]) < offset:
                    message, by = logs[key][due]
                    yield f"{poll} returns offset {offset} but skips offset {due}, which contains {message}", (by, i)
                least = offset + 1


def _commits(found: Sequence[Operation], logs: Logs, offsets: dict[str, list[int]]) -> Iterator[Fault]:
    """Who starts at a listed offset misses no message beyond those committed. A listed offset may be stale."""
    highest: dict[str, int] = {}
    moments = [(one.invoked, False, i) for i, one in enumerate(found)
               if one.do == "commit_offsets" and one.status != FAILED]
    moments += [(one.completed or 0, True, i) for i, one in enumerate(found)
                if one.do == "list_committed_offsets" and one.status == OK]
    for _, lists, i in sorted(moments):
        one = found[i]
        if not lists:
            highest |= {key: max(offset, highest.get(key, offset)) for key, offset in one.argument.items()}
            continue
        for key, listed in one.result.items():
            known = offsets.get(key, [])
            place = bisect_right(known, highest[key]) if key in highest else 0
            if place < len(known) and known[place] < listed:
                yield (f"{one.process} is told that key {key} is committed up to offset {listed}, but no client had "
                       f"committed offset {known[place]}"), (logs[key][known[place]][1], i)
