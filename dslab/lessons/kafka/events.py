"""Turns what passes a client's relay into the events of the chart."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from kafka.protocol.consumer.metadata import ConsumerProtocolAssignment

from dslab.services.kafka.disk import as_text, read_batches

from .partition import Partition
from .relay import Listener
from .stage import Stage
from .wire import Exchange

_Texts = tuple[str | None, str | None]  # key and value
_MOST_SINGLE = 8  # messages of a batch that get an event each


class Events(Listener):
    """Of one life of the client `name`. It stands after the ledger.

    Args:
        polls: `read` is told of each message that `poll` returns. Otherwise the chart shows the client's fetches.

    Attributes:
        fetching: for each of its partitions, the offset that it has asked for last.
    """

    def __init__(self, stage: Stage, name: str, polls: bool = False) -> None:
        self._stage, self._name, self._polls = stage, name, polls
        self._group = ""
        self._places: dict[str, int] = {}
        self._in_transaction = self._has_joined = False
        self._offered: list[Partition] = []
        self.fetching: dict[Partition, int] = {}

    def read(self, topic: str, number: int, offset: int) -> None:
        """`poll` has returned this message."""
        if one := self._stage.find(topic, number):
            self._stage.read_logs()
            self._got("read", one, [offset])

    def asked(self, exchange: Exchange) -> None:
        if exchange.kind == "JoinGroup":
            self._group, self._has_joined = exchange.group, True
            if self.fetching and all(one.name != "cooperative-sticky" for one in exchange.request.protocols):
                self.fetching = {}
                self._note("revoke", partitions=[])
        if exchange.kind == "LeaveGroup":
            self.fetching = {}
            self._note("close", partitions=[])
        if exchange.kind == "OffsetFetch" and not self._has_joined:  # it has got them in another way
            self._group = exchange.group
            topics = (exchange.request.groups or [exchange.request])[0].topics or ()
            self._assign([(one.topic, one.number) for one in self.fetching]
                         + [(one.name, number) for one in topics for number in one.partition_indexes])
        if exchange.kind in ("Produce", "TxnOffsetCommit") and exchange.transaction and not self._in_transaction:
            self._in_transaction = True
            self._note("begin")
        for one, asked, _ in self._parts(exchange, "Produce"):
            self._note_each("send", one, _texts(asked.records))
        for one, asked, _ in self._parts(exchange, "Fetch"):
            if one in self.fetching:
                self.fetching[one] = asked.fetch_offset

    def answered(self, exchange: Exchange) -> None:
        if exchange.reply is None:
            return
        for one, asked, told in self._parts(exchange, "Produce"):
            if told and exchange.is_heard:
                self._acknowledge(one, exchange.broker, _texts(asked.records), told)
        for one, asked, told in self._parts(exchange, "Fetch"):
            if told and told.records and not self._polls and exchange.is_heard:
                self._stage.read_logs()
                dropped = {at for at, entry in enumerate(one.entries)  # by the client itself
                           if entry.state == "aborted" and exchange.request.isolation_level}
                self._got("fetch", one, [each.offset for each in read_batches(bytes(told.records)) if not (
                    each.offset < asked.fetch_offset or each.is_marker or each.offset in dropped)])
        for one, _, told in self._parts(exchange, "OffsetCommit"):
            if told and not told.error_code:
                self._save(one, exchange.group)
        if exchange.kind == "SyncGroup" and not exchange.error:
            with suppress(Exception):  # a client has written these bytes, and broken ones raise anything
                shares = ConsumerProtocolAssignment.decode(exchange.reply.assignment).assigned_partitions
                self._assign([(one.topic, number) for one in shares for number in one.partitions])
        if exchange.transaction and not exchange.error:
            self._of_transaction(exchange)

    def _assign(self, given: list[tuple[str, int]]) -> None:
        own = {one: self.fetching.get(one, -1) for each in given if (one := self._stage.find(*each))}
        if own != self.fetching or not own:
            self._places = {one.name: self._places[one.name] for one in own
                            if one in self.fetching and one.name in self._places}
            self.fetching = own
            self._note("assign", group=self._group, partitions=sorted(one.name for one in own),
                       places=list(map(list, self._places.items())))

    def _got(self, kind: str, one: Partition, offsets: list[int]) -> None:
        if offsets:
            self._places[one.name] = offsets[-1] + 1
            self._note(kind, {"partition": one.name, "offset": offsets[0], "offsets": offsets},
                       places=list(map(list, self._places.items())))

    def _acknowledge(self, one: Partition, broker: str, messages: list[_Texts], told: Any) -> None:
        if "paused" in self._stage.faults.values():  # who is in sync by now explains the reply
            self._stage.look(ask=True)
        with self._stage.lock:
            self._stage.read_logs()
            if not told.error_code:
                one.acknowledge(broker, told.base_offset, messages)
            self._note_each("refuse" if told.error_code else "confirm", one, messages, told.base_offset)

    def _of_transaction(self, exchange: Exchange) -> None:
        if exchange.kind == "TxnOffsetCommit":
            self._group = exchange.group
            self._offered += [one for one, *_ in self._parts(exchange, "TxnOffsetCommit")]
            self._note("offer")
        if exchange.kind == "InitProducerId" and exchange.transaction in self._stage.unfinished:
            self._note("abort", {"earlier": True})
        if exchange.kind == "EndTxn":
            self._note("commit" if exchange.request.committed else "abort")
            for one in dict.fromkeys(self._offered * exchange.request.committed):
                self._save(one, self._group)
        if exchange.kind in ("Produce", "TxnOffsetCommit"):
            self._stage.unfinished.add(exchange.transaction)
        if exchange.kind in ("InitProducerId", "EndTxn"):
            self._stage.unfinished.discard(exchange.transaction)
            self._in_transaction, self._offered = False, []

    def _save(self, one: Partition, group: str) -> None:
        with self._stage.lock:
            self._stage.record.add("save", one.name, {"client": self._name, "offset": one.saved.get(group, 0)},
                                   **one.fields())

    def _parts(self, exchange: Exchange, kind: str) -> Iterator[tuple[Partition, Any, Any]]:
        for topic, number, asked, told in exchange.parts() if exchange.kind == kind else ():
            if one := self._stage.find(topic, number):
                yield one, asked, told

    def _note_each(self, kind: str, one: Partition, messages: list[_Texts], first: int = 0) -> None:
        where = {"topic": one.topic, "partition": one.name}
        if len(messages) > _MOST_SINGLE:
            self._note(kind, where | {"offset": first + len(messages) - 1, "count": len(messages)})
            return
        for offset, (key, value) in enumerate(messages, first):
            self._note(kind, where | {"offset": offset, "key": key and key[:60], "value": value and value[:60]})

    def _note(self, kind: str, detail: dict[str, Any] | None = None, **fields: Any) -> None:
        self._stage.record.add(kind, self._name, detail, **fields)


def _texts(records: bytes | None) -> list[_Texts]:
    return [(as_text(one.key), as_text(one.value)) for one in read_batches(bytes(records or b""))]
