"""Who an application is waiting for. Its own time is limited; Kafka's is not counted against it, but ends the check."""

from __future__ import annotations

import time
from collections import Counter

from dslab.services.kafka import ServiceError
from dslab.services.student.clock import TICK, Stopwatch

from .relay import Listener, Relay
from .wire import Exchange

PATIENCE = 15.0  # seconds of its own in one life; a consumer that commits by itself needs 5 of them
STUCK = 6.0  # seconds of its own for which it may hang once the cause is known
LONGEST = 120.0  # seconds on the clock in one life
_BACKOFF = 1.5  # after an error, librdkafka waits for up to a second before it tries again
_SLOW_FETCH = 0.5  # the relay has told the broker to answer within a tenth of that
_RESTLESS = 0.5  # seconds of its own, after which a process that never sleeps is no longer waited for
_UNKNOWN_TOPIC = 3
_IN_VAIN = 5  # empty polls, after which it seems to wait for a message
# errors that pass when the brokers have caught up: no leader, no coordinator, too few replicas, an unfinished marker
_BROKERS_ERRORS = (5, 6, 7, 8, 9, 13, 14, 15, 16, 19, 20, 51, 56, 74, 75, 78)
_ROUTINE = ("Fetch", "Heartbeat", "ConsumerGroupHeartbeat")


class Waiting(Listener):
    """The clocks of one life. Call `tick` about once a TICK.

    Attributes:
        own: the seconds in which it has computed, slept, or waited for nothing that the brokers owe it.
        for_kafka: the seconds in which it has waited for the brokers.
        empty_polls: how often it has polled each topic other than its input after the last message.
    """

    def __init__(self, watch: Stopwatch) -> None:
        self._watch, self.own, self.for_kafka = watch, 0.0, 0.0
        self._since = self._ticked = time.monotonic()
        self._error, self._error_at, self._reason = "", 0.0, ""
        self._rests, self._stirred = 0, 0.0
        self._members, self.empty_polls = Counter[str](), Counter[str]()
        self._has_asked, self._missing = False, ""
        self._suspect, self._suspected_at, self._harmless = "", 0.0, ""

    def note_input(self) -> None:
        """Records that it has read a message of its input, which the present `cause` has therefore not prevented."""
        self._harmless = self.cause

    def stir(self) -> None:
        """It has done something, which may have more in its wake."""
        self._rests, self._stirred = 0, self._watch.seconds

    @property
    def is_over(self) -> bool:
        """Whether its own time is used up."""
        return self.own > PATIENCE

    @property
    def is_stuck(self) -> bool:
        """Whether the same `cause` has held it up for STUCK seconds of its own."""
        return self._suspect not in ("", self._harmless) and self.own > self._suspected_at + STUCK

    @property
    def is_at_rest(self) -> bool:
        """Whether all that it has begun has arrived, such as a commit for which it has not waited."""
        return self._rests >= 2

    @property
    def cause(self) -> str:
        """Why it may have got no further by itself, as a question."""
        if not self._has_asked:
            return 'No client has reached a broker. Is "bootstrap.servers" set to `kafka.bootstrap` in every client?'
        if self._missing:
            return f"It requested the topic {self._missing!r:.40}, which does not exist. Where is that topic created?"
        if max(self._members.values(), default=0) > 1:
            return ("Two of its consumers are in the same group, and a rebalance waits for both. Does each of them "
                    "either poll or close?")
        for topic, polls in self.empty_polls.items():
            if polls >= _IN_VAIN:
                return (f"It has read all of {topic!r:.40} but keeps polling. A transaction marker occupies an offset, "
                        "but `poll` never returns it. Does your loop wait for a message just before the end offset?")
        return ""

    def answered(self, exchange: Exchange) -> None:
        kind, error, self._has_asked = exchange.kind, exchange.error, True
        if kind not in _ROUTINE:
            self.stir()
        if error in _BROKERS_ERRORS:
            self._error, self._error_at = f"{exchange.broker}, after error {error} in {kind}", time.monotonic()
        for topic in exchange.reply.topics if kind == "Metadata" else ():
            if topic.error_code == _UNKNOWN_TOPIC or topic.name == self._missing:
                self._missing = topic.name if topic.error_code else ""
        if kind == "JoinGroup" and not exchange.request.member_id:
            self._members[exchange.group] += 1
        if kind == "LeaveGroup":
            self._members[exchange.group] -= 1

    def tick(self, relay: Relay) -> None:
        """Gives the time since the last call to the application or to Kafka.

        Raises:
            ServiceError: LONGEST is over.
        """
        if (passed := (now := time.monotonic()) - self._ticked) < TICK * 0.75:
            return
        self._ticked, before = now, self._watch.seconds
        owed = [f"{one.broker}'s reply to {one.kind}" for one, since in relay.open
                if (now > since + _SLOW_FETCH if one.kind in _ROUTINE else self._members[one.group] < 2)]
        reasons = [*owed, *[self._error] * (now < self._error_at + _BACKOFF),
                   *["a broker that is not accepting connections"] * (now < relay.failed_at + _BACKOFF)]
        self._watch.read()
        if reasons:
            self._reason, self.for_kafka = reasons[0], self.for_kafka + passed
        else:
            self.own += self._watch.seconds - before
        if self.cause != self._suspect:
            self._suspect, self._suspected_at = self.cause, self.own
        if owed:
            self.stir()
        elif not self.is_at_rest:
            self._rests += self._watch.seconds > self._stirred + _RESTLESS or not self._watch.is_busy()
        if now > self._since + LONGEST:
            raise self.too_busy()

    def too_busy(self) -> ServiceError:
        """Says what it has waited for last."""
        return ServiceError("this computer is too busy; your function was kept waiting for "
                            f"{self._reason or 'a processor'}. Close some programs and try again")
