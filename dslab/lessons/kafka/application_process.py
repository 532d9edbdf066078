"""Inside the process of a student's application: calls the function, and gives it its arguments.

The check dials in and begins with a password. Lines of JSON follow: a call, "returned" or "raised" goes out, and
[result, error] comes in. Kafka's own traffic does not come this way: it goes through `relay`.
"""

from __future__ import annotations

import json
import socket
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from dslab.services.student.process import accept, described

from .patient import Call, make_patient

GROUP = "shop"  # of the consumer that `function(consumer, db)` gets


def serve(function: Callable[..., Any], listener: socket.socket, password: str, topic: str) -> None:
    """Calls `function(consumer, db)` with a consumer of the topic; or without a topic, `function(kafka)`."""
    from confluent_kafka import KafkaError, KafkaException

    control, asking = accept(listener, password), threading.Lock()
    replies = control.makefile("rb")

    def call(*message: Any) -> Any:
        with asking:
            control.sendall(json.dumps(message, default=repr).encode() + b"\n")
            result, problem = json.loads(replies.readline())
        if problem:
            raise KafkaException(KafkaError(KafkaError._INVALID_ARG, problem))
        return result

    make_patient(call)
    kafka = Kafka(call)
    try:
        if topic:
            consumer = kafka.Consumer({"group.id": GROUP, "auto.offset.reset": "earliest", "enable.auto.commit": False})
            consumer.subscribe([topic])
            function(consumer, Database(call))
        else:
            function(kafka)
        kafka.finish()
    except BaseException as error:
        if kafka.would_wait and isinstance(error, AttributeError) and "NoneType" in str(error):
            call("returned")  # the library's `poll()` never returns None, so this loop has only come to its end
        call("raised", described(error, [function.__code__.co_filename] if hasattr(function, "__code__") else []))
    call("returned")


class Kafka:
    """The module confluent_kafka, whose `Producer` and `Consumer` know the brokers' addresses; and two helpers.

    Attributes:
        bootstrap: the value for "bootstrap.servers".
        would_wait: the last call of `poll` had no timeout, and has returned None.
    """

    def __init__(self, call: Call) -> None:
        import confluent_kafka as library

        self._call, self._library, self.bootstrap, self.would_wait = call, library, call("bootstrap"), False
        self._producers: list[Any] = []
        self._consumers: list[Any] = []
        lab, address = self, {"bootstrap.servers": self.bootstrap}

        class Producer(library.Producer):
            def __init__(self, settings: Mapping[str, Any] | None = None, /, **more: Any) -> None:
                super().__init__({**(settings or {}), **more, **address})
                lab._producers.append(self)

        class Consumer(library.Consumer):
            """Its `poll()` also returns None at the end, and it is no error to commit when there is nothing new."""

            bootstrap = lab.bootstrap

            def __init__(self, settings: Mapping[str, Any] | None = None, /, **more: Any) -> None:
                super().__init__({**(settings or {}), **more, **address})
                lab._consumers.append(self)

            def poll(self, timeout: float | None = None) -> Any:
                message = super().poll(0)
                lab.would_wait = message is None and (timeout is None or timeout < 0)
                return message

            def commit(self, *arguments: Any, **more: Any) -> Any:
                """A bare `commit()` waits. Else it could also take the offset of a message that is polled after it."""
                if not arguments and more.get("message") is None and more.get("offsets") is None:
                    more = {"asynchronous": False}
                try:
                    return super().commit(*arguments, **more)
                except library.KafkaException as error:
                    if error.args[0].code() != library.KafkaError._NO_OFFSET:
                        raise
                return []

        self.Producer, self.Consumer = Producer, Consumer

    def __getattr__(self, name: str) -> Any:
        return getattr(self._library, name)

    def create_topic(self, topic: str, replication_factor: int = 1, settings: Mapping[str, Any] | None = None, *,
                     copies: int | None = None) -> None:
        """A topic with one partition, unless it exists already. `copies` is another name for the factor."""
        self._call("create_topic", topic, replication_factor if copies is None else copies, dict(settings or {}))

    def read_all(self, topic: str, settings: Mapping[str, Any] | None = None) -> list[Any]:
        """The messages of a topic, as a new consumer with these settings gets them: in each partition, oldest first."""
        numbers = range(self._call("partitions", topic))
        with self.Consumer({**(settings or {}), "group.id": "read-all", "enable.auto.commit": False}) as reader:
            reader.assign([self.TopicPartition(topic, number, 0) for number in numbers])
            found = [one for one in iter(lambda: reader.poll(0), None) if not one.error()]
        self._call("read_all", topic, len(found))
        return found

    def finish(self) -> None:
        """After the function has returned: what its clients have begun is completed."""
        for end in [*(one.flush for one in self._producers), *(one.close for one in self._consumers)]:
            with suppress(RuntimeError, self.KafkaException):  # it is closed, or has failed
                end()


class Database:
    """Whole numbers by name, outside Kafka. They survive a crash."""

    def __init__(self, call: Call) -> None:
        self._call = call

    def get(self, name: str, default: Any = None) -> Any:
        """The number under this name, or else the default."""
        found = self._call("get", _name(name))
        return default if found is None else found

    def put(self, entries: Mapping[str, int]) -> None:
        """Stores all these entries in one step: a crash leaves all of them or none."""
        if not isinstance(entries, Mapping):
            raise TypeError(f'db.put takes a dictionary, such as {{"tea": 2}}, not {entries!r:.40}')
        for value in [value for value in entries.values() if not isinstance(value, int)]:
            raise TypeError(f"the database stores whole numbers, not {value!r:.40}")
        self._call("put", {_name(name): int(value) for name, value in entries.items()})


def _name(name: object) -> str:
    if not isinstance(name, str):
        raise TypeError(f"a name in the database must be a string, not {name!r:.40}")
    return name
