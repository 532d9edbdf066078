"""What the course knows of one partition: who leads it, what each broker has of it, and what has been lost."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from dslab.services.kafka import Entry

from .replay.moments import MOST_ENTRIES

MESSAGES = ("", "open", "aborted")  # the states of entries that are no marks


class Belief(NamedTuple):
    """What one broker says of a partition."""

    leader: str | None
    epoch: int
    in_sync: list[str]


class Partition:
    """Partition `number` of the topic that students call `topic`. `needs` is its "min.insync.replicas".

    Attributes:
        entries: the log of its leader, or of its last one.
        epoch: its newest leader epoch that a broker has told.
        logs: what each broker has on its disk.
        copies: for each broker, how many of the leader's entries it has.
        acknowledged: the offset and the entry of each message that a producer was told is stored.
        lost: offset, key and value of those that a later leader lacks.
        saved: each group's committed offset.
        wanted: how many replicas it would have on three brokers, and how many of them it would need.
    """

    def __init__(self, topic: str, number: int, replicas: Sequence[str], needs: int) -> None:
        self.topic, self.number, self.name = topic, number, f"{topic} {number}"
        self.replicas, self.needs = list(replicas), needs
        self.wanted = (len(replicas), needs)
        self.leader: str | None = replicas[0]
        self.in_sync = list(replicas)
        self.epoch = 0
        self.entries: list[Entry] = []
        self.logs: Mapping[str, Sequence[Entry]] = {}
        self.copies = dict.fromkeys(replicas, 0)
        self.acknowledged: list[tuple[int, Entry]] = []
        self.lost: list[list[Any]] = []
        self.saved: dict[str, int] = {}
        self._shown = replicas[0]

    def compare(self, logs: Mapping[str, Sequence[Entry]]) -> None:
        """Takes in what each broker has. An epoch and an offset identify an entry."""
        self._shown = self.leader or self._shown
        self.logs, self.entries = logs, list(logs[self._shown])
        self.lost = [[offset, entry.key, entry.value] for offset, entry in self.acknowledged if entry.epoch < self.epoch
                     and (offset >= len(self.entries) or self.entries[offset]._replace(state="") != entry)]
        self.copies = {broker: _in_common(self.entries, log) for broker, log in logs.items()}

    def acknowledge(self, broker: str, first: int, messages: Sequence[tuple[str | None, str | None]]) -> None:
        """Note that a broker has acknowledged these keys and values. Two leaders may acknowledge the same offset."""
        log = self.logs.get(broker, ())
        for offset, (key, value) in enumerate(messages, first):
            is_there = offset < len(log) and (log[offset].key, log[offset].value) == (key, value)
            entry = Entry(log[offset].epoch if is_there else 0, key, value)
            self.acknowledged.append((offset, entry))

    @property
    def readable(self) -> int:
        """How many entries all in-sync brokers have. Readers get no more."""
        return min((self.copies[broker] for broker in self.in_sync), default=0)

    def end_for(self, only_committed: bool) -> int:
        """The offset after the last message that a reader must get now."""
        end = 0
        for offset, entry in enumerate(self.entries[:self.readable]):
            if only_committed and entry.state == "open":
                break
            if entry.state in (MESSAGES[:1] if only_committed else MESSAGES):
                end = offset + 1
        return end

    def fields(self) -> dict[str, Any]:
        """As a trace has it."""
        return {"leader": self.leader or "", "replicas": self.replicas, "in_sync": sorted(self.in_sync),
                "needs": self.needs, "lost": self.lost,
                "entries": as_rows(self.entries),
                "copies": [self.copies[one] for one in self.replicas],
                "saved": list(map(list, dict(self.saved).items()))}


def as_rows(log: Sequence[Entry]) -> list[list[Any]]:
    """Shorten a log for a trace."""
    return [[epoch, key and key[:60], value and value[:60], state] for epoch, key, value, state in log[:MOST_ENTRIES]]


def _in_common(one: Sequence[Entry], other: Sequence[Entry]) -> int:
    return next((at for at, (a, b) in enumerate(zip(one, other)) if a.epoch != b.epoch), min(len(one), len(other)))
