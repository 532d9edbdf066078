"""What clients and servers of the Spanner model share: TrueTime, where a key lives, and the messages between them."""

from __future__ import annotations

from typing import Any, NamedTuple

from dslab.sim import Client, Node, message
from dslab.sim.client import RETRY_MS
from dslab.sim.staging import Staging

EPSILON = 100                                     # ms that a clock may be wrong; the paper reports 1 to 7
FIRST = {"album": "public", "photo": "cat"}       # the versions with timestamp 0


class Interval(NamedTuple):
    """The true time lies between these two, if the clock keeps its bound."""

    earliest: float
    latest: float


@message
class Write:
    """{source} asks {target} to commit {writes}."""

    name: str
    writes: dict[str, str]
    label = "{writes}"


@message
class Committed:
    """{source} tells {target} that its transaction has committed with timestamp {timestamp}."""

    name: str
    timestamp: float
    label = "timestamp {timestamp}"


@message
class Read:
    """{source} asks {target} for the value of {key} at timestamp {timestamp}."""

    name: str
    key: str
    timestamp: float
    label = "read at {timestamp}"


@message
class Value:
    """{source} tells {target} that {key} was {value} at that timestamp."""

    name: str
    key: str
    value: object
    label = "{key}={value}"


def group_of(key: str) -> str:
    """The group "eu" has the keys before "m", and "us" has the others."""
    return "eu" if key < "m" else "us"


def groups_of(writes: dict[str, str]) -> list[str]:
    """The groups of a transaction. The first one coordinates it and locks first, so no two wait for each other."""
    return sorted({group_of(key) for key in writes})


def writes_in(command: object) -> dict[str, str]:
    """ "album=private photo=party" writes two keys; "album photo" writes nothing, and reads them."""
    return dict(word.split("=", 1) for word in str(command).replace(",", " ").split() if "=" in word)


class Timed(Node):
    """A node that has TrueTime and knows the groups. The bound is fixed here; the real one is measured."""

    epsilon: float = EPSILON
    replicas = 1

    def true_time(self) -> Interval:
        """Returns TrueTime's bounds on the current time in ms, as an `Interval` with `earliest` and `latest`.

        `earliest` is this node's clock reading minus the error bound `epsilon`, and `latest` is the reading plus
        `epsilon`.
        """
        ends = (round(float(self.now + error), 3) for error in (-self.epsilon, self.epsilon))
        return Interval(*(int(end) if end.is_integer() else end for end in ends))

    def members(self, group: str) -> list[str]:
        return [f"{group}{number}" for number in range(1, self.replicas + 1)]

    def send_to_group(self, group: str, m: object) -> None:
        """All replicas get the message, so the sender need not know which of them leads."""
        for member in self.members(group):
            self.send(member, m)


class User(Timed, Client):
    """Runs one transaction at a time. Its result has the timestamp, and the values that it wrote or read."""

    durable = {"used": 0}                         # the number of the latest transaction that it has begun
    shows = ("number", "command")
    shown_as = ("client", "shard")
    staging = Staging(role={"c1": "Ada", "c2": "her boss"})
    used: int

    @property
    def name(self) -> str:
        return f"{self.id}/{self.number}"

    def read_timestamp(self) -> float:
        return max(0, self.true_time().latest)

    def _ask(self) -> None:
        if self.used < self.number:
            self.used, self.timestamp = self.number, self.read_timestamp()
            self.keys = str(self.command).replace(",", " ").split() or list(FIRST)
            self.values: dict[str, Any] = {}
        if writes := writes_in(self.command):
            self.send_to_group(groups_of(writes)[0], Write(self.name, writes))  # R1
        else:
            for key in self.keys:
                self.send_to_group(group_of(key), Read(self.name, key, self.timestamp))  # R1
        self.set_timer("retry", after=2 * RETRY_MS)

    def on_retry_timeout(self) -> None:
        self._ask()

    def on_committed(self, sender: str, m: Committed) -> None:
        if self._open and m.name == self.name:
            self.complete({"timestamp": m.timestamp, "wrote": writes_in(self.command)})

    def on_value(self, sender: str, m: Value) -> None:
        if self._open and m.name == self.name:
            self.values[m.key] = m.value
            if set(self.values) == set(self.keys):
                self.complete({"timestamp": self.timestamp, "read": {key: self.values[key] for key in self.keys}})
