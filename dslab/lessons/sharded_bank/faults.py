"""The faults of the checks, which are derived from the messages that an answer sends, so that none assumes a design.

Two faults that are drawn independently almost never meet. A pair therefore consists of one fault and another that is
aimed at the time in which the answer recovers from the first.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from random import Random
from typing import NamedTuple

from dslab.sim import ClientRequest, MessageRecord

from .group import GROUPS

NEW_LEADER_MS = 100
OUTAGE_MS = 6_000  # longer than a request may take, so that no timeout can outlast it
DELAY_MS = 350  # the client has retried by then
COPY_MS = (200, 600)
RECOVERY_MS = 100  # no tick comes sooner, so the answer has seldom repaired a fault by then
RETRIES_MS = range(40, 320, 40)  # closer together than the steps of most designs


class Sent(NamedTuple):
    """A message of a run without faults. It is the `rank`-th of its type on its link."""

    source: str
    target: str
    type: str
    rank: int
    ms: int


class MessageFault(NamedTuple):
    """One of the actions `drop_next`, `delay_next` and `duplicate_next`."""

    verb: str
    message: Sent
    latency: int | None = None


class LeaderFault(NamedTuple):
    """A group's leader crashes, or is only cut off from its followers. If `down_ms` is None, it never returns."""

    ms: int
    group: str
    down_ms: int | None = NEW_LEADER_MS
    loses_messages: bool = False
    is_cut_off: bool = False


Fault = MessageFault | LeaderFault
Finder = Callable[[list[Sent], Random], Iterator[list[Fault]]]  # yields the faults of one run at a time


def rank_messages(messages: Iterable[MessageRecord]) -> list[Sent]:
    """Name each message in a way that stays valid when a fault changes other parts of the run."""
    ranks: Counter[tuple[str, str, str]] = Counter()
    ranked = []
    for message in messages:
        kind = (message.source, message.target, message.type)
        ranks[kind] += 1
        ranked.append(Sent(*kind, ranks[kind], message.sent_us // 1000))
    return ranked


def message_faults(sent: list[Sent], _: Random) -> Iterator[list[Fault]]:
    """Lose, delay and repeat each message."""
    for message in sent:
        yield [MessageFault("drop_next", message)]
        yield [MessageFault("delay_next", message, DELAY_MS)]
        for latency in COPY_MS:
            yield [MessageFault("duplicate_next", message, latency)]


def leader_faults(sent: list[Sent], _: Random) -> Iterator[list[Fault]]:
    """Replace a leader just after each of its sends, with and without losing the messages that are in transit."""
    for change in _leader_changes(sent):
        yield [change]
        yield [change._replace(loses_messages=True)]


def outages(sent: list[Sent], _: Random) -> Iterator[list[Fault]]:
    """Leave a group without a leader for a long time after each of its sends."""
    for change in _leader_changes(sent):
        yield [change._replace(down_ms=OUTAGE_MS, loses_messages=True)]


def receiver_outages(sent: list[Sent], _: Random) -> Iterator[list[Fault]]:
    """Leave a group without a leader for a long time while a message is in transit to it."""
    for message in sent:
        if message.target in GROUPS:
            yield [LeaderFault(message.ms + 1, message.target, OUTAGE_MS)]


def message_pairs(sent: list[Sent], dice: Random) -> Iterator[list[Fault]]:
    """Lose each message, and either lose the next one like it too or let copies of earlier messages arrive."""
    for message in sent:
        loss = MessageFault("drop_next", message)
        yield [loss, MessageFault("drop_next", message._replace(rank=message.rank + 1))]
        for copies in _late_copies(sent, message.ms, message.ms, dice):
            yield [loss, *copies]


def retry_pairs(sent: list[Sent], _: Random) -> Iterator[list[Fault]]:
    """Lose each message, and let copies of the next request arrive at every stage of the recovery."""
    requests = [message for message in sent if message.type == ClientRequest.__name__]
    for message in sent:
        next_request = next((request for request in requests if request.ms > message.ms), None)
        if next_request:
            copies = [MessageFault("duplicate_next", next_request, latency) for latency in RETRIES_MS]
            yield [MessageFault("drop_next", message), *copies]


def leader_pairs(sent: list[Sent], dice: Random) -> Iterator[list[Fault]]:
    """Replace a leader soon after a loss, or let copies of earlier messages arrive soon after a change of leader."""
    for message in sent:
        for group in GROUPS:
            if group in (message.source, message.target):
                change = LeaderFault(message.ms + dice.randint(1, RECOVERY_MS), group)
                yield [MessageFault("drop_next", message), change]
    for change in _leader_changes(sent):
        for copies in _late_copies(sent, change.ms, change.ms + NEW_LEADER_MS, dice):
            yield [change, *copies]
            yield [change._replace(loses_messages=True), *copies]


def _leader_changes(sent: list[Sent]) -> list[LeaderFault]:
    changes = [LeaderFault(message.ms + 1, message.source) for message in sent if message.source in GROUPS]
    return list(dict.fromkeys(changes))


def _late_copies(sent: list[Sent], before_ms: int, arrival_ms: int, dice: Random) -> list[list[Fault]]:
    """Copy every earlier message, so that one run tries many pairs. Two runs share them, as one can mask another."""
    copies: list[Fault] = []
    for message in sent:
        if message.ms < before_ms:
            latency = arrival_ms - message.ms + dice.randint(1, RECOVERY_MS // 2)
            copies.append(MessageFault("duplicate_next", message, latency))
    dice.shuffle(copies)
    return [half for half in (copies[::2], copies[1::2]) if half]
