"""What `KafkaLab.consumer` returns: the library's consumer, with a `poll` and a `commit` that wait."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from .stage import Stage

_SETTINGS = {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.commit": False,
             "session.timeout.ms": 3000, "heartbeat.interval.ms": 200, "fetch.wait.max.ms": 40}


class LabConsumer:
    """Joins its group. `others` has the lab's consumers of this kind, and gets this one. `runs` ends with its crash."""

    def __init__(self, stage: Stage, topic: str, settings: dict[str, Any], others: list[LabConsumer],
                 runs: Callable[[], bool]) -> None:
        from confluent_kafka import Consumer

        self._stage, self._topic, self._settings, self._others = stage, topic, _SETTINGS | settings, others
        self._real, self._runs, self._has_joined = Consumer(self._settings), runs, False
        others.append(self)
        self._real.subscribe([topic], on_assign=self._take)
        self._rebalance()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

    def poll(self, timeout: float | None = None) -> Any:
        """Returns the next message, or None once every message has been read. `timeout` is ignored."""
        self._rebalance()
        waiting = self._stage.waiting("the next message")
        while (message := self._real.poll(0.05)) is None:
            waiting()
            if all(map(self._has_read, self._real.position(self._real.assignment()))):
                break
        return message

    def commit(self, *arguments: Any, **more: Any) -> Any:
        """Commits this consumer's offsets, and by default waits until the broker has confirmed them.

        The arguments and the result are those of confluent-kafka's `Consumer.commit`, as in `commit(message)`.
        """
        return self._real.commit(*arguments, **{"asynchronous": False, **more})

    def close(self) -> None:
        """Closes the consumer, which leaves its consumer group."""
        self._runs = lambda: False
        self._real.close()

    def _has_read(self, place: Any) -> bool:
        one = self._stage.topic(place.topic)[place.partition]
        end = one.end_for(self._settings.get("isolation.level") != "read_uncommitted")
        first = one.saved.get(self._settings["group.id"], end * (self._settings["auto.offset.reset"] == "latest"))
        return bool((place.offset if place.offset >= 0 else first) >= end)

    def _take(self, real: Any, partitions: list[Any]) -> None:
        self._has_joined = True
        real.assign(partitions)
        real.pause(partitions)

    def _rebalance(self) -> None:
        """A member takes part only while it polls. Its partitions are paused meanwhile, so it misses no message."""
        members = [one for one in self._others
                   if one._runs() and one._settings["group.id"] == self._settings["group.id"]]
        wanted = sorted({(one._topic, each.number) for one in members for each in self._stage.topic(one._topic)})
        waiting = self._stage.waiting("the group")
        while not all(one._has_joined for one in members) or wanted != sorted(
                (each.topic, each.partition) for one in members for each in one.assignment()):
            for one in members:
                one.pause(one.assignment())
                one._real.poll(0.02)
            waiting()
        for one in members:
            one.resume(one.assignment())
