"""A scenario: feeds a student's application, and starts it again after each crash. `orders` and `words` judge it."""

from __future__ import annotations

import random
import re
import time
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from typing import Any

from dslab.lessons.clusters.wrong import WrongError
from dslab.services.kafka import Entry, ServiceError

from .application import Application
from .life import Crash, Life
from .stage import PATIENCE, Stage
from .wire import Exchange
from .world import NAME, World

RESTARTS = 2  # after a failure that may be the brokers' doing, as a supervisor would
_SLOW = re.compile("TIMED_OUT|UNKNOWN_MEMBER|ILLEGAL_GENERATION|MEMBER_EPOCH|MAX_POLL|COORDINATOR|_TRANSPORT|REBALANCE")
_SLOW_SECONDS = 3  # of waiting for the brokers, after which it may be their fault that an application is late


class Trial(World):
    """The application reads `source`, a new topic.

    Args:
        has_database: the function takes (consumer, db), and not (kafka).
        seed: for the crashes that a script draws.

    Attributes:
        story: what has happened last, in words.
        printed: by all lives.
    """

    def __init__(self, stage: Stage, function: Callable[..., Any], source: str, partitions: int,
                 has_database: bool, seed: int = 0) -> None:
        super().__init__(stage, source)
        self._function, self._has_database, self.random = function, has_database, random.Random(seed)
        self.story, self.printed = "Your function starts.", ""
        self._timestamp = int(1000 * time.time())  # of all input, because a time does not identify a message
        stage.create_topic(source, partitions, 3, {"min.insync.replicas": 2})

    def feed(self, messages: Sequence[tuple[int, str | None, str]]) -> None:
        """New input: partition, key and value of each."""
        from confluent_kafka import KafkaException, Producer

        stage, errors = self.stage, []
        if not messages:
            return
        # The stand-in knows no idempotence, and asking it for a producer id takes half a second.
        with Producer({"bootstrap.servers": stage.bootstrap, "enable.idempotence": bool(stage.brokers), "log_level": 0,
                       "error_cb": lambda _: None, "message.timeout.ms": 1000 * PATIENCE}) as producer:
            with suppress(KafkaException):
                producer.list_topics(stage.real(self.source), PATIENCE)  # else it would ask only after a second
            for number, key, value in messages:
                producer.produce(stage.real(self.source), value, key, number, timestamp=self._timestamp,
                                 on_delivery=lambda error, _: errors.append(error))
                self.fed.append(value)
                if not stage.brokers:
                    stage.topic(self.source)[number].entries.append(Entry(0, key, value))
            if producer.flush() or any(errors):
                raise ServiceError("this computer is too busy; the brokers are not accepting the check's messages")
        self._settle()

    def live(self, crash: int | Crash = 0) -> None:
        """Runs the function until it is done, or crashes it as `Life` says.

        Raises:
            WrongError: it raises, hangs or never comes to an end.
            ServiceError: the brokers or the machine are too slow.
        """
        for left in reversed(range(RESTARTS + 1)):
            life, wrong = self._one_life(crash)
            if wrong:
                self._raise_unless_innocent(life, wrong, left)
            self._say_goodbye(life)
            self._settle()
            if isinstance(crash, Crash) and crash.when == "during" and isinstance(life.held, Exchange):
                self._on_its_way = life.held
            if life.ending or wrong:
                self.story += f" It {f'crashes {life.ending}' if life.ending else 'fails'} and is restarted."
            if not wrong or life.held is not None:
                return

    def _raise_unless_innocent(self, life: Life, wrong: WrongError, restarts: int) -> None:
        """A fault, a step that is held up or slow brokers can make a right answer raise or run out of time.

        The first hang is always excused. librdkafka 2.16 remembers a group's coordinator for a while. If that broker
        drops out of the cluster meanwhile, `send_offsets_to_transaction` waits for it for ever, and sends nothing.
        """
        said = wrong.log.text if wrong.log else ""
        is_late = "TIMED_OUT" in said or life.clocks.is_over
        has_waited = is_late and life.clocks.for_kafka > _SLOW_SECONDS
        has_excuse = self.stage.faults or life.held is not None or has_waited or _SLOW.search(said)
        is_first_hang = life.clocks.is_over and restarts == RESTARTS
        if has_waited and not restarts:
            raise life.clocks.too_busy()
        if not restarts or not (is_first_hang or has_excuse and (wrong.log or is_late)):
            wrong.question = wrong.question or life.clocks.cause * is_late
            raise wrong

    def _say_goodbye(self, life: Life) -> None:
        """Else a dead member would hold up the next life until its session ends."""
        if brokers := self.stage.brokers:
            self.stage.wait_for("the group's coordinator", lambda: life.relay.say_goodbye(brokers.running))

    def _one_life(self, crash: int | Crash) -> tuple[Life, WrongError | None]:
        self.left_open = set(self.ledger.open)
        self.stage.record.join(NAME)
        application, wrong = Application(self._function, self.source if self._has_database else ""), None
        try:
            life = Life(self, application, crash)
            with closing(life.relay):
                life.run()
        except WrongError as error:
            wrong = error
        finally:
            self.printed += application.kill().printed
        self.stage.read_logs()
        self.stage.record.add("crash" if life.ending or wrong else "return", NAME, partitions=[])
        return life, wrong

    def _settle(self) -> None:
        """Else what the next life reads would depend on the speed of the followers and the coordinator."""
        stage = self.stage
        stage.read_logs()
        stage.wait_for("the followers and a transaction's markers", lambda: all(
            one.readable == len(one.entries) and (self.ledger.open or all(each.state != "open" for each in one.entries))
            for one in stage.partitions))
