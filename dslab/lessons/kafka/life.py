"""One life of a student's application: its process, its relay, and the crash that ends it.

A *step* changes something outside the application: a `db.put`, or a request of STEPS that a broker has accepted. One
step passes at a time. A *change* is a step that changes a count, so steps that do nothing can't use up a crash.
"""

from __future__ import annotations

import json
import time
from collections import Counter
from typing import Any, NamedTuple

from dslab.check.grading_mode import is_grading
from dslab.lessons.clusters.lab import LabError
from dslab.lessons.clusters.wrong import WrongError
from dslab.services.kafka.disk import read_batches
from dslab.services.student.clock import TICK
from dslab.services.student.process import read_log

from . import waiting
from .application import Application
from .events import Events
from .relay import Listener, Relay
from .wire import Exchange, partitions_in
from .world import NAME, World

STEPS = {"Produce": "produce", "OffsetCommit": "consumer.commit", "TxnOffsetCommit": "send_offsets_to_transaction",
         "EndTxn": "commit_transaction"}
MOST_CALLS, MOST_REQUESTS, MOST_MESSAGES, MOST_BYTES = 1000, 20_000, 300, 100_000  # in one life
_IDLE_POLLS = 3  # after so many without a message, an application that has committed all its input is done
_HEAD_START = 3  # seconds of its own for which the first partition waits until the second is fetched
_ARRIVAL = 0.3  # seconds; with acks=0, nothing tells when a message has arrived
_ORDINALS = ("first", "second", "third", "fourth", "fifth")
_GOES_ON = "Your function reads all messages and then returns or waits for more."


class Crash(NamedTuple):
    """A crash at the application's `change`-th change.

    Attributes:
        when: "after" it; "before" it; or "during" it, so that the brokers get it only in the next life.
        seconds: for which that change is held up first.
    """

    when: str
    change: int = 1
    seconds: float = 0


class Life(Listener):
    """`crash` is a number of steps, or a Crash. With 0, the application runs to its end.

    Attributes:
        ending: how it has crashed, in words; empty if it has not.
        held: the change before which it has crashed.
    """

    def __init__(self, world: World, application: Application, crash: int | Crash) -> None:
        self._world, self._stage, self._application, self._crash = world, world.stage, application, crash
        self.events, self.clocks = Events(world.stage, NAME, polls=True), waiting.Waiting(application.watch)
        self.ending = ""
        self.held: Exchange | dict[str, int] | None = None
        self._held_since = self._head_start_ends = 0.0
        self._steps: list[str] = []
        self._changes = self._idle = 0
        self._is_change, self._checked = False, set[Exchange]()
        self._used, self._at_end = Counter[str](), Counter[tuple[str, int]]()
        # The stand-in waits for a crashed member even after a goodbye, so there each life has groups of its own.
        self.relay = Relay(world.stage, world.ledger, self.events, self.clocks, self, doors=application.doors,
                           most_bytes=MOST_BYTES, own_groups=not world.stage.brokers)

    def run(self) -> None:
        """Returns when it is done or must crash.

        Raises:
            WrongError: it raises, hangs, never comes to an end, or sends what may not pass.
            ServiceError: the brokers or the machine are too slow.
        """
        call: list[Any] = []
        while not self.ending:
            self.relay.pump(TICK, self._application.connection)
            self.clocks.tick(self.relay)
            if self.relay.refused:
                raise _refusal(self.relay.refused)
            if not call and (call := self._application.next_call()) and call[0] in ("put", "returned", "raised"):
                self.clocks.stir()
            if self.ending or self._crashes_before():
                return
            if call and (self.clocks.is_at_rest or call[0] not in ("put", "returned", "raised")):
                if call[0] == "returned":
                    return
                self._serve(*call)
                call = []
            if self._idle >= _IDLE_POLLS and not call and self._world.is_committed:
                return
            if self.clocks.is_over and self.held is None:
                if self._idle:
                    return
                raise WrongError(_GOES_ON, "Your function has been computing, sleeping or waiting for "
                                           f"{waiting.PATIENCE:g} seconds.",
                                 self.clocks.cause or "Where does it sleep, loop forever, or poll without a topic?")
            # A broker's fault can look like a known cause. The grader waits in full, so a long sleep costs no mark.
            if self.clocks.is_stuck and not (self._idle or self.held or self._stage.faults or is_grading()):
                found = (f"Your function has made no progress for {waiting.STUCK:g} seconds, so this check stopped "
                         f"early. The grader waits for {waiting.PATIENCE:g} seconds, so a slow answer may still pass "
                         "there.")
                raise WrongError(_GOES_ON, found, self.clocks.cause)

    # ---- crashes

    def _is_held(self, step: Exchange | dict[str, int]) -> bool:
        crash = self._crash
        if isinstance(crash, int) or crash.when == "after" or crash.change != self._changes + 1:
            return False
        if (is_change := self._world.is_change(step)) and self.held is None:
            self.held, self._held_since = step, time.monotonic()
            self.clocks.stir()
        return is_change

    def _crashes_before(self) -> bool:
        crash = self._crash
        if self.held is None or isinstance(crash, int):
            return False
        if self.clocks.is_at_rest and time.monotonic() >= self._held_since + crash.seconds:
            step = self._named(STEPS[self.held.kind] if isinstance(self.held, Exchange) else "db.put")
            self.ending = (f"while {step} is in transit" if crash.when == "during" else
                           f"after {step} has been delayed for {crash.seconds:g} seconds" if crash.seconds else
                           f"right before {step}")
        return bool(self.ending)

    def _took(self, step: str, is_change: bool) -> None:
        named, self._changes = self._named(step), self._changes + is_change
        self._steps.append(step)
        if self._crash in (len(self._steps), Crash("after", self._changes)):
            self.ending = f"right after {named}"

    def _named(self, step: str) -> str:
        return f"its {[*_ORDINALS[self._steps.count(step):], 'latest'][0]} {step}"

    # ---- its requests

    def holds(self, exchange: Exchange) -> bool:
        if exchange.kind == "Produce" and exchange not in self._checked and not self.ending:
            self._checked.add(exchange)
            self._check_messages(exchange)  # before anything keeps what its batches unpack to
        return bool(self.ending) or exchange.kind in STEPS and (
            any(one.kind in STEPS for one, _ in self.relay.open) or self._is_held(exchange))

    def asked(self, exchange: Exchange) -> None:
        self._count("requests", MOST_REQUESTS)
        if exchange.kind in STEPS:
            self._count("calls", MOST_CALLS)
            self._is_change = self._world.is_change(exchange)
        if exchange.kind == "Fetch":
            for topic, number, asked in partitions_in(exchange.request):
                if one := self._stage.find(topic, number):
                    self._at_end[topic, number] += asked.fetch_offset >= one.end_for(exchange.request.isolation_level)
        self._world.asked(exchange, self.relay, self.events)

    def answered(self, exchange: Exchange) -> None:
        if exchange.reply is None:
            time.sleep(_ARRIVAL)
        if exchange.kind == "Fetch":
            self._last_partition_first(exchange)
        elif exchange.kind != "Heartbeat":
            self._stage.read_logs()
        if exchange.kind in STEPS and not exchange.error:
            self._world.after_step(exchange)
            aborts = exchange.kind == "EndTxn" and not exchange.request.committed
            self._took("abort_transaction" if aborts else STEPS[exchange.kind], self._is_change)

    def _last_partition_first(self, exchange: Exchange) -> None:
        """So that runs repeat. A reply without messages only makes the client ask again."""
        source = self._world.source
        for topic, number, told in partitions_in(exchange.reply):
            if topic == source and number == 0 and not self._at_end[source, 1]:
                self._head_start_ends = self._head_start_ends or self.clocks.own + _HEAD_START
                if self.clocks.own < self._head_start_ends:
                    told.records = b""
                    time.sleep(TICK / 4)

    def _check_messages(self, exchange: Exchange) -> None:
        for topic, _, asked in partitions_in(exchange.request):
            if topic == self._world.source:
                raise WrongError(f"Your function only reads from {topic!r}.",
                                 f"Your function sends a message to {topic!r}.",
                                 "Which topic do you pass to `produce`?")
            before = self._used["messages"]
            for one in read_batches(asked.records or b""):
                self._count("messages", MOST_MESSAGES)
                self._count("bytes", MOST_BYTES, len(one.key or b"") + len(one.value or b""))
            if self._used["messages"] == before:
                raise _refusal("a batch that is malformed or far too large")

    def _count(self, what: str, most: int, more: int = 1) -> None:
        self._used[what] += more
        if self._used[what] > most:
            raise WrongError(f"This check allows at most {most} {what} per run.",
                             f"Your function needs more {what}.",
                             "Does one of your loops run forever or keep repeating its work?")

    # ---- its calls

    def _serve(self, kind: str, *arguments: Any) -> None:
        if kind == "raised":
            log = read_log(json.dumps(arguments[0] if arguments else None).encode())
            raise WrongError("Your function runs without raising an exception.", "It stopped with an exception.",
                             log=log)
        if kind == "vanished":
            raise WrongError(_GOES_ON, "Your function's process has exited.",
                             "Does it terminate its own process or run out of memory?")
        if kind not in ("fetches_at_end", "idle"):
            self._count("calls", MOST_CALLS)
        try:
            result = self._carry_out(kind, *arguments)
        except LabError as error:
            self._application.reply(None, str(error))
        except (TypeError, ValueError, KeyError, AttributeError, IndexError, OverflowError):
            self._application.reply(None, f"{kind:.20} cannot be called with these arguments")
        else:
            if not (self.ending or isinstance(self.held, dict)):
                self._application.reply(result)

    def _carry_out(self, kind: str, *arguments: Any) -> Any:
        """What the process says of its reading only draws the chart, and tells when to look at the result."""
        world, stage = self._world, self._stage
        if kind == "fetches_at_end":
            return [self._at_end[topic, number] for topic, number in arguments[0]]
        if kind == "bootstrap":
            return ",".join(one for name, one in zip(stage.members, self.relay.addresses) if name not in stage.faults)
        if kind == "idle":
            self._idle += world.source in arguments[0]
            self.clocks.empty_polls.update((stage.topics.keys() & arguments[0]) - {world.source})
        elif kind == "read":
            if arguments[0] == world.source:
                self.events.read(arguments[0], int(arguments[1]), int(arguments[2]))
                self.clocks.note_input()
                self._idle = 0
        elif kind == "put":
            if not self._is_held(entries := world.checked(*arguments)):
                is_change = world.is_change(entries)
                world.put(entries)
                self._took("db.put", is_change)
        else:
            return world.carry_out(kind, *arguments)
        return None


def _refusal(what: str) -> WrongError:
    return WrongError("In this check, a client can read and write messages, commit offsets and create topics.",
                      f"Your function sends {what}, which the check does not forward.",
                      "That is a limitation of this lab. Can your function do without it?")
