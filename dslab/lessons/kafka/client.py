"""A named client of a `KafkaLab`: the relay that is its only way to the brokers, and what the lab does to it there."""

from __future__ import annotations

import gc
import io
import operator
import threading
import time
from collections.abc import Callable
from contextlib import redirect_stdout, suppress
from functools import partial
from itertools import chain, compress, repeat
from typing import Any

from .events import Events
from .ledger import Ledger
from .relay import Listener, Relay
from .stage import Stage
from .wire import Exchange

_HEAD_START, _CLOSING = 10, 2  # seconds


class Client(Listener):
    """Whatever is made with its `settings` is a part of it.

    Attributes:
        delay: how many seconds its messages and commits take.
        holds_up: its next request with messages loses its connection, and waits until this is False again.
        late: that request, until a broker has answered it.
    """

    def __init__(self, stage: Stage, ledger: Ledger, name: str) -> None:
        self._stage, self.name, self.runs, self.delay = stage, name, True, 0.0
        self._events = Events(stage, name)
        self._waiting: dict[Exchange, float] = {}
        self._head_start_ends = 0.0
        self.holds_up = False
        self.late: Exchange | None = None
        self._relay = Relay(stage, ledger, self, self._events, reaches=partial(stage.reaches, name))
        # Without a quiet log, librdkafka prints a line for each connection that a fault breaks.
        self._mark = lambda _: None
        self.settings: dict[str, Any] = {"bootstrap.servers": self._relay.bootstrap, "client.id": name,
                                         "log_level": 0, "error_cb": self._mark, "throttle_cb": self._mark}
        stage.record.join(name)
        self._relay.start()

    def holds(self, exchange: Exchange) -> bool:
        if self.holds_up and self.late is None and exchange.kind == "Produce":
            self.late = exchange
            self._relay.hang_up(exchange)
        if exchange is self.late:
            return self.holds_up
        if exchange.kind not in ("Produce", "OffsetCommit", "TxnOffsetCommit", "EndTxn") or not self.delay:
            return False
        return time.monotonic() < self._waiting.setdefault(exchange, time.monotonic()) + self.delay

    def answered(self, exchange: Exchange) -> None:
        """The last partition arrives first, so that runs repeat. A paused one holds up the others briefly."""
        if exchange is self.late:
            self.late = None
        if exchange.kind == "OffsetFetch":
            self._head_start_ends = time.monotonic() + _HEAD_START
        if exchange.kind == "Fetch" and time.monotonic() < self._head_start_ends:
            first = max((one.number for one, offset in self._events.fetching.items() if offset < one.end_for(True)),
                        default=0)
            for _, number, _, told in exchange.parts():
                if told and number < first:
                    told.records = b""

    def made(self) -> list[Any]:
        """The library's producers and consumers that have these settings. Each holds on to their callbacks."""
        from confluent_kafka import Consumer, Producer

        return [one for one in _instances_of(Consumer, Producer)
                if any(held is self._mark for held in gc.get_referents(one))]

    def cut_off(self) -> None:
        """Nothing passes from now on, so it says no goodbye."""
        if self.runs:
            self.runs = False
            self._relay.close()

    def close(self) -> None:
        """Else the library would go on calling the closed ports. A callback that it makes now prints nothing."""
        threads = [threading.Thread(target=_close, args=[one], daemon=True) for one in self.made()]
        with redirect_stdout(io.StringIO()):
            for thread in threads:
                thread.start()
                thread.join(_CLOSING)  # a commit that reaches no broker keeps it until its session ends
        self.cut_off()


def _instances_of(*classes: type) -> list[Any]:
    """Lists all objects, picks these, and lets the rest go: in one call of C, so that no other thread runs between.

    A thread that finishes a tuple while the list holds it would get a SystemError.
    `gc.get_referrers` needs no such list, but it overlooks the library's clients.
    """
    everything, found = list[Any](), list[Any]()
    steps: list[Callable[[], None]] = [
        partial(everything.extend, chain.from_iterable(map(gc.get_objects, [None]))),
        partial(found.extend, compress(everything, map(issubclass, map(type, everything), repeat(classes)))),
        everything.clear]
    list(map(operator.call, steps))
    return found


def _close(made: Any) -> None:
    from confluent_kafka import KafkaException

    with suppress(RuntimeError, KafkaException):  # it is closed already, or has failed
        if hasattr(made, "purge"):
            made.purge()
        made.close()
