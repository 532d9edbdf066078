"""Kafka's requests and replies as objects, and the names in them. kafka-python reads and writes their bytes.

Their fields are those of Apache Kafka 4, "Protocol", written as `base_offset`.
"""

from __future__ import annotations

import re
import struct
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from kafka.protocol import admin, consumer, metadata, producer
from kafka.protocol.api_key import ApiKey
from kafka.protocol.api_message import ApiMessage
from kafka.protocol.data_container import DataContainer

from dslab.services.kafka import ServiceError

from . import schemas


class ConsumerGroupHeartbeatRequest(ApiMessage, load_json=schemas):  # type: ignore[call-arg]
    """All that a member says with "group.protocol": "consumer"."""


class ConsumerGroupHeartbeatResponse(ApiMessage, load_json=schemas):  # type: ignore[call-arg]
    """The reply to it."""


# What a client may ask, and up to which version. Later ones name a topic by an id, or hold further addresses.
NEWEST = {"ApiVersions": 3, "Metadata": 13, "FindCoordinator": 3, "CreateTopics": 4, "Produce": 9, "Fetch": 11,
          "ListOffsets": 7, "OffsetForLeaderEpoch": 4, "OffsetCommit": 9, "OffsetFetch": 9, "JoinGroup": 5,
          "SyncGroup": 3, "Heartbeat": 3, "LeaveGroup": 3, "ConsumerGroupHeartbeat": 1, "InitProducerId": 4,
          "AddPartitionsToTxn": 3, "AddOffsetsToTxn": 3, "TxnOffsetCommit": 3, "EndTxn": 3}
_CLASSES = vars(admin) | vars(consumer) | vars(metadata) | vars(producer) | globals()
KINDS = {_CLASSES[f"{kind}Request"].API_KEY: kind for kind in NEWEST}
_TELEMETRY = (71, 72)  # a client sends these unasked, if a broker offers them


class WireError(ValueError):
    """These bytes may not pass. The text says what they are."""


class Names(NamedTuple):
    """In the cluster, a transactional id begins with `prefix`, and a group with `of_groups`. `real` names a topic."""

    prefix: str
    of_groups: str
    real: Callable[[str], str]

    def outer(self, kind: str, name: str) -> str:
        """For the brokers."""
        return self.real(name) if kind == "topicName" else (self.of_groups if kind == "groupId" else self.prefix) + name

    def inner(self, kind: str, name: str) -> str:
        """For the client. On the stand-in, a topic's name also has an ending."""
        plain = name.removeprefix(self.of_groups if kind == "groupId" else self.prefix)
        return plain if self.outer(kind, plain) == name else plain.rpartition(".")[0]


@dataclass(eq=False)
class Exchange:
    """A request, and later its reply.

    Attributes:
        kind: one of NEWEST.
        is_heard: False if the client has hung up before the reply.
    """

    kind: str
    request: Any
    broker: str = ""
    reply: Any = None
    is_heard: bool = True

    @property
    def error(self) -> int:
        """The first error code anywhere in the reply, or 0."""
        return next(filter(None, (getattr(one, "error_code", 0) for one in structs(self.reply))), 0)

    @property
    def group(self) -> str:
        """The consumer group that the request names, if any."""
        return next(filter(None, (getattr(one, "group_id", "") for one in structs(self.request))), "")

    @property
    def transaction(self) -> str:
        """Its transactional id, if any."""
        older = getattr(self.request, "v3_and_below_transactional_id", "")
        return getattr(self.request, "transactional_id", older) or ""

    def parts(self) -> Iterator[tuple[str, int, Any, Any]]:
        """Topic, partition, and what request and reply say of it. The reply's part may be None."""
        told = {(topic, number): part for topic, number, part in partitions_in(self.reply)}
        return ((topic, number, part, told.get((topic, number))) for topic, number, part in partitions_in(self.request))

    def answer(self, **fields: Any) -> None:
        """Replies in the broker's place."""
        self.reply = _CLASSES[f"{self.kind}Response"](version=self.request.version, **fields)


def structs(message: Any) -> Iterator[Any]:
    """A message and all that is nested in it."""
    if isinstance(message, DataContainer):
        yield message
        for name in message.fields:
            value = getattr(message, name)
            for one in value if isinstance(value, list) else [value]:
                yield from structs(one)


def partitions_in(message: Any) -> Iterator[tuple[str, int, Any]]:
    """Topic, partition, and what a message says of it."""
    for topic in structs(message):
        for name in [getattr(topic, field) for field in {"name", "topic"} & topic.fields.keys()]:
            for part in structs(topic):
                for field in {"index", "partition", "partition_index"} & part.fields.keys():
                    yield name, getattr(part, field), part


def new_request(kind: str, **fields: Any) -> Exchange:
    """One of the course's own."""
    request = _CLASSES[f"{kind}Request"](version=NEWEST[kind], **fields)
    request.with_header(client_id="lab")
    return Exchange(kind, request)


def read_request(frame: bytes) -> Exchange:
    """The request in a frame, which may hold anything.

    Raises:
        WireError: it is broken, or none of NEWEST.
    """
    try:
        key, version = struct.unpack_from(">hh", frame, 4)
        if key not in KINDS:
            raise WireError(f"a request of type {ApiKey(key).name}")
        if version > NEWEST[KINDS[key]]:
            raise WireError(f"version {version} of the {KINDS[key]} request")
        exchange = Exchange(KINDS[key], _CLASSES[f"{KINDS[key]}Request"].decode(frame, version, True, True))
        exchange.request.encode(header=True)  # so that it can't fail later
    except WireError:
        raise
    except Exception:  # the library raises whatever Python does at the broken place
        raise WireError("bytes that are not a plain Kafka request") from None
    return exchange


def to_broker(exchange: Exchange, names: Names) -> bytes:
    """The frame of the request."""
    request = exchange.request
    copy = type(request).decode(request.encode(header=True), request.version, True)
    _rename(copy, names.outer)
    if pattern := getattr(copy, "subscribed_topic_regex", None):
        copy.subscribed_topic_regex = f"{re.escape(names.prefix)}(?:{pattern.replace('(^', '(')})"
    return bytes(copy.encode(_version(exchange), header=True, framed=True))


def read_reply(exchange: Exchange, frame: bytes, names: Names) -> None:
    """Undoes `to_broker` in the reply, and leaves out the topics of others and the versions after NEWEST.

    Raises:
        ServiceError: it can't be read, which is not the client's fault.
    """
    try:
        reply = exchange.reply = _CLASSES[f"{exchange.kind}Response"].decode(frame, _version(exchange), True, True)
    except (struct.error, IndexError, ValueError) as error:
        raise ServiceError(f"the lab cannot read a broker's reply to {exchange.kind} ({error}); install the versions "
                           "listed in requirements.txt") from None
    if exchange.kind == "Metadata":
        reply.topics = [one for one in reply.topics if not one.name
                        or names.real(names.inner("topicName", one.name)) == one.name]
    if exchange.kind == "ApiVersions":
        offered = {one.api_key: (one.min_version, one.max_version) for one in reply.api_keys}
        offered.setdefault(ApiKey.CreateTopics.value, (2, 4))  # the stand-in lacks it, but a listener can answer
        exchange.answer(error_code=reply.error_code, api_keys=[
            (key, oldest, min(newest, NEWEST.get(KINDS.get(key, ""), newest)))
            for key, (oldest, newest) in offered.items() if key not in _TELEMETRY])
    _rename(reply, names.inner)


def to_client(exchange: Exchange) -> bytes:
    """The frame of the reply."""
    exchange.reply.with_header(exchange.request.header.correlation_id)
    return bytes(exchange.reply.encode(header=True, framed=True))


def _version(exchange: Exchange) -> int:
    """Between the relay and a broker. The stand-in garbles its reply to a newer ApiVersions."""
    return 0 if exchange.kind == "ApiVersions" else int(exchange.request.version)


def _rename(message: Any, new: Callable[[str, str], str]) -> None:
    if isinstance(message, metadata.FindCoordinatorRequest):
        message.key = new("transactionalId" if message.key_type else "groupId", message.key or "")
    for one in structs(message):
        for name, field in one.fields.items():
            kind, old = field._entity_type, getattr(one, name)
            is_id = kind == "topicName" and getattr(one, "topic_id", None)
            if kind in ("topicName", "transactionalId", "groupId") and (old or old == "" and not is_id):
                setattr(one, name, new(kind, old) if isinstance(old, str) else [new(kind, each or "") for each in old])
