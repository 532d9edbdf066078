"""A trace as the bytes that the browser reads: JSON columns, equal words and values stored once.

The bytes of a branch hold only what follows its fork; whatever was in the air at the fork stands in "over",
because it may end differently there than in the parent.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any, TypeVar

from dslab.sim import Event, MessageRecord

from .gloss import Glosses, message_classes, reply_types
from .scene import Reading
from .tallies import tallies_of
from .words import Rank, Said

LONG_LIST = 32  # items; also of a dict, and of the servers that a tally could name
T = TypeVar("T")


class Table:
    """Values stored once, known by their position; -1 stands for none."""

    def __init__(self) -> None:
        self.items: list[Any] = []
        self._known: dict[str, int] = {}

    def column(self, values: Iterable[Any], keys: Iterable[str | None]) -> list[int]:
        """Positions of values that are equal where their keys are; a key of None stands for no value."""
        known, items, positions = self._known, self.items, []
        for value, key in zip(values, keys, strict=True):
            position = -1 if key is None else known.get(key)
            if position is None:
                position = known[key] = len(items)  # type: ignore[index]
                items.append(value)
            positions.append(position)
        return positions

    def words(self, words: list[Any]) -> list[int]:
        distinct = list(dict.fromkeys(words))
        positions = dict(zip(distinct, self.column(distinct, distinct), strict=True))
        return [positions[word] for word in words]

    def appended(self, values: Iterable[Any]) -> list[int]:
        """Positions of values that are hardly ever equal, so that looking for them would not pay."""
        positions = []
        for value in values:
            positions.append(len(self.items) if value else -1)
            if value:
                self.items.append(value)
        return positions


def pack(reading: Reading, says: dict[int, Said] | None = None, first: int = 0, glossed: bool = True,
         quorums: Mapping[str, int] | None = None, own_words: Collection[str] = ()) -> bytes:
    """The part of a trace from event `first` on.

    Args:
        reading: the trace, read.
        says: {event: (headline, reason)}.
        first: how many events are shared with the parent branch.
        glossed: False leaves out the sentences of messages; `pack_words` has them.
        quorums: how many servers each node waits for, where that is known.
        own_words: the nodes whose caption a user has written.

    Returns:
        UTF-8 JSON; static/shared/trace.js decodes it.
    """
    first_message = _first_message(reading, first)
    strings, payloads, sentences = Table(), Table(), Table()
    told = says or {}
    events = _events(reading.events[first:], strings, payloads)
    events["s"] = sentences.appended(map(told.get, range(first, len(reading.events))))
    records = reading.messages[first_message:]
    messages = _messages(records, strings, payloads)
    shapes = _of_each(message_classes(reading, reply_types(reading)), records, messages)
    messages["c"] = strings.words([shape for shape, _ in shapes])
    messages["r"] = [term for _, term in shapes]
    messages["g"] = strings.words(_of_each(Glosses(reading).of, records, messages)) if glossed else [-1] * len(records)
    whole = {
        "first": first,
        "m0": first_message,
        "e": events,
        "m": messages,
        "over": _still_flying(reading.messages[:first_message], first),
        "strings": strings.items,
        "payloads": payloads.items,
        "says": sentences.items,
        "ranks": _ranks(told, first),
    }
    # No picture of many servers draws tallies, each of which would name them all again.
    if len(reading.servers) < LONG_LIST and (tallies := _tallies(reading, quorums or {}, own_words, first)):
        whole["tallies"] = tallies
    return _json(whole)


def pack_words(reading: Reading, says: dict[int, Said], first: int = 0) -> bytes:
    """The sentences of events and messages, for a part that was packed without them."""
    strings, records = Table(), reading.messages[_first_message(reading, first):]
    glosses = strings.words(list(map(Glosses(reading).of, records)))
    told = list(map(says.get, range(first, len(reading.events))))
    return _json({"says": told, "ranks": _ranks(says, first), "g": glosses, "strings": strings.items})


def _ranks(says: dict[int, Said], first: int) -> dict[int, Rank]:
    return {event: said.rank for event, said in says.items() if event >= first and said.rank != Rank.ORDINARY}


def _tallies(reading: Reading, quorums: Mapping[str, int], own_words: Collection[str],
             first: int) -> dict[int, list[dict[str, Any]]]:
    packed = {}
    for event, changed in tallies_of(reading, quorums).items():
        if event < first:
            continue
        if reading.events[event].node in own_words:
            changed = [tally.without_topics_words() for tally in changed]
        packed[event] = [{**tally._asdict(), "text": tally.text} for tally in changed]
    return packed


def _json(value: Any) -> bytes:
    return json.dumps(value, separators=(",", ":"), ensure_ascii=False, check_circular=False).encode()


def _first_message(reading: Reading, first: int) -> int:
    message = len(reading.messages)
    while message and (reading.messages[message - 1].sent_event or 0) >= first:
        message -= 1
    return message


def _events(events: list[Event], strings: Table, payloads: Table) -> dict[str, list[int]]:
    times = [event.time_us for event in events]
    details = [event.detail for event in events]
    return {
        "t": [time - before for before, time in zip([0, *times], times, strict=False)],
        "k": strings.words([event.kind for event in events]),
        "n": strings.words([event.node for event in events]),
        "c": _or_none([event.cause for event in events]),
        "m": _or_none([event.message for event in events]),
        "d": payloads.column(details, [None if detail is None else repr(detail) for detail in details]),
        "p": payloads.appended(_short_patches(events)),
    }


def _short_patches(events: list[Event]) -> Iterator[list[Any]]:
    """Yields the patches. A large dict that continues the last one becomes [name, changed items, "merge"]."""
    last: dict[tuple[Any, str], dict[str, str]] = {}
    for event in events:
        patch = list(event.patch)
        for position, (name, value, *_) in enumerate(patch):
            if type(value) is dict:
                known = last.get((event.node, name), {})
                texts = last[event.node, name] = {key: repr(value[key]) for key in value}  # these tell 1 from True
                if len(known) >= LONG_LIST and list(value)[:len(known)] == list(known):
                    changed = {key: value[key] for key in value if texts[key] != known.get(key)}
                    patch[position] = [name, changed, "merge"]
        yield patch


def _messages(records: list[MessageRecord], strings: Table, payloads: Table) -> dict[str, list[Any]]:
    fields, continued = _without_repeats(records)
    keys = [repr(value) for value in fields]
    truths = [record.forged for record in records]
    lied = {"z": payloads.column(truths, [repr(truth) if truth else None for truth in truths])} if any(truths) else {}
    return {
        **lied,
        **({"l": continued} if continued else {}),
        "f": strings.words([record.source for record in records]),
        "o": strings.words([record.target for record in records]),
        "y": strings.words([record.type for record in records]),
        "s": _or_none([record.sent_event for record in records]),
        "u": _or_none([record.due_us for record in records]),
        "x": _or_none([record.end_event for record in records]),
        "w": strings.words([record.fate for record in records]),
        "p": payloads.column(fields, keys),
    }


def _of_each(describe: Callable[[MessageRecord], T], records: list[MessageRecord],
             packed: dict[str, list[Any]]) -> list[T]:
    """Describes each message. Equal ones, such as heartbeats, are described only once."""
    if "l" in packed or "z" in packed:  # equal payloads may continue different lists, or only one may be forged
        return list(map(describe, records))
    keys = list(zip(packed["f"], packed["o"], packed["y"], packed["p"], strict=True))
    described = {key: describe(record) for key, record in dict(zip(keys, records, strict=True)).items()}
    return [described[key] for key in keys]


def _without_repeats(records: list[MessageRecord]) -> tuple[list[dict[str, Any]], list[tuple[int, str, int]]]:
    """The fields of messages, where a long list that continues the last one on its link keeps only its new items.

    A leader sends a silent follower all that it lacks, again and again. Each such list is named by
    (message, field, earlier message).
    """
    fields, continued = [record.fields for record in records], []
    last: dict[tuple[str, str, str], tuple[int, list[Any]]] = {}
    for k, record in enumerate(records):
        for name, value in record.fields.items():
            if type(value) is list and len(value) >= LONG_LIST:
                link = record.source, record.target, name
                earlier, known = last.get(link, (0, []))
                if known and value[:len(known)] == known:
                    fields[k] = {**fields[k], name: value[len(known):]}
                    continued.append((k, name, earlier))
                last[link] = k, value
    return fields, continued


def _or_none(numbers: list[int | None]) -> list[int]:
    return [-1 if number is None else number for number in numbers]


def _still_flying(shared: list[MessageRecord], first: int) -> dict[str, list[Any]]:
    """Messages of the shared part that were not over at the fork: how they end in this branch."""
    return {
        str(record.id): [record.due_us, -1 if record.end_event is None else record.end_event, record.fate]
        for record in shared
        if record.end_event is None or record.end_event >= first
    }


def shared_prefix(reading: Reading, parent: Reading) -> int:
    """How many events two runs of one system and seed have in common; they have then sent the same, too."""
    common = 0
    for mine, theirs in zip(reading.events, parent.events, strict=False):
        if mine != theirs:
            break
        common += 1
    return common
