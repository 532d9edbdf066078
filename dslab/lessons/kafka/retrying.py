"""The real counterpart of the model's producer."""

from __future__ import annotations

import logging
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from .lab import KafkaLab

TOPIC = "orders"
_SETTINGS = {
    "max.in.flight": 1,
    "message.timeout.ms": 0,  # never
    "socket.timeout.ms": 2500,  # then it asks who leads; as in the model, a little sooner than a session ends
    "socket.connection.setup.timeout.ms": 2500,
    "reconnect.backoff.max.ms": 500,
    "enable.sparse.connections": False,  # or it might know only a broker that is cut off
    "logger": logging.Logger("silent", logging.CRITICAL + 1),  # `poll` handles what the library calls fatal
}


class RetryingProducer:
    """Sends one order at a time, until it is acknowledged. `options` are those of the model."""

    def __init__(self, lab: KafkaLab, name: str, options: Mapping[str, Any]) -> None:
        self._lab, self._name = lab, name
        self._settings = _SETTINGS | {"acks": options["acks"], "enable.idempotence": options["idempotence"]}
        self._acknowledged: list[tuple[int, int, str]] = []
        self._waiting: list[tuple[int, str, str]] = []
        self._is_sending = False
        self.restart()

    def crash(self) -> None:
        self.poll()
        self._waiting.clear()
        self._lab.crash(self._name)

    def restart(self) -> None:
        self._settings |= self._lab.settings(self._name)
        self._connect()

    def find_leaders(self) -> None:
        """Learn who leads, which the model's producer knows from its start."""
        from confluent_kafka import KafkaException

        def ask() -> object:
            with suppress(KafkaException):
                return self._real.list_topics(TOPIC, 1)
            return None

        self._lab.stage.wait_for("the producer's connection", ask)

    def send(self, partition: int, key: str, value: str) -> None:
        self._waiting.append((partition, key, value))
        self.poll()

    def poll(self) -> list[tuple[int, int, str]]:
        """Go on sending, and return the partition, offset and value of all orders that were acknowledged."""
        from confluent_kafka import KafkaException

        try:
            if self._waiting:
                self._real.poll(0)
            if self._waiting and not self._is_sending:
                partition, key, value = self._waiting[0]
                self._real.produce(TOPIC, value, key or None, partition, on_delivery=self._delivered)
                self._is_sending = True
        except (KafkaException, SystemError):  # an idempotent producer gives up if a leader lacks its earlier orders
            self._connect()
        return self._acknowledged

    def _connect(self) -> None:
        from confluent_kafka import Producer

        self._real, self._is_sending = Producer(self._settings), False

    def _delivered(self, error: object, message: Any) -> None:
        self._is_sending = False
        if self._waiting and not error:
            partition, _, value = self._waiting.pop(0)
            self._acknowledged.append((partition, message.offset(), value))
