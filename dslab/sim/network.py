"""The network between nodes: how long a message takes and what can happen to it on the way.

A link is one direction between two nodes. Its random numbers come from a stream of its own, named by (seed, source,
target), so a new node or one more message elsewhere never changes the fate of others.
"""

from __future__ import annotations

import math
from dataclasses import dataclass, field, replace
from hashlib import blake2b
from numbers import Real
from random import Random
from typing import Any

from .errors import ScheduleError
from .numpy_numbers import without_numpy

# Lehmer's generator modulo a Mersenne prime ("minimal standard", with the multiplier of Park, Miller and Stockmeyer,
# 1993). One multiplication per draw in integers: the same on every machine, and a fresh stream costs a microsecond,
# which matters with thousands of links. Other latencies, loss and duplication draw from random.Random instead.
MULTIPLIER, MODULUS = 48271, 2**31 - 1
LARGEST_SIGMA = 50      # beyond it, a log-normal draw can overflow a float


def random_word(*purpose: object) -> int:
    """62 bits that depend on nothing but the words of the purpose."""
    return int.from_bytes(blake2b("/".join(map(str, purpose)).encode(), digest_size=8).digest(), "big") >> 2


def stream(*purpose: object) -> Random:
    """A `random.Random` of its own for a purpose such as (seed, "node", "n1")."""
    return Random("/".join(map(str, purpose)))


def _drop_numpy(frozen: Any) -> None:
    vars(frozen).update(without_numpy(vars(frozen)))


def _check_ms(distribution: object, name: str, value: Any, *, may_be_zero: bool) -> None:
    if not isinstance(value, Real) or not 0 <= float(value) < math.inf or value == 0 and not may_be_zero:
        wanted = ", 0 or more" if may_be_zero else " above 0; for a constant latency, write Network(latency=ms)"
        raise ScheduleError(f"{distribution!r}: {name} must be a number of ms{wanted}")


@dataclass(frozen=True)
class Exponential:
    """A latency for a `Network`: `minimum` ms, plus an exponentially distributed part whose mean is `mean` ms.

    Example:
        >>> from dslab import Exponential, Network, raft, simulate
        >>> network = Network(latency=Exponential(mean=10, minimum=5))      # 15 ms on average
        >>> trace = simulate(raft.cluster(3).replace(network=network), seed=1, until=1_000)
        >>> min(m.due_us - m.sent_us for m in trace.messages) >= 5_000
        True
    """

    mean: float
    minimum: float = 0.0

    def __post_init__(self) -> None:
        _drop_numpy(self)
        _check_ms(self, "mean", self.mean, may_be_zero=False)
        _check_ms(self, "minimum", self.minimum, may_be_zero=True)

    def draw_us(self, random: Random) -> int:
        return round(1000 * (self.minimum + random.expovariate(1 / self.mean)))


@dataclass(frozen=True)
class LogNormal:
    """A latency for a `Network` that is log-normally distributed with this `median` in ms, as in a wide-area network.

    `sigma` is the standard deviation of the latency's natural logarithm. The larger it is, the more latencies vary.

    Example:
        >>> from statistics import median
        >>> from dslab import LogNormal, Network, raft, simulate
        >>> trace = simulate(raft.cluster(3).replace(network=Network(latency=LogNormal(median=20))), seed=1)
        >>> round(median(m.due_us - m.sent_us for m in trace.messages) / 1000)
        20
    """

    median: float
    sigma: float = 0.5

    def __post_init__(self) -> None:
        _drop_numpy(self)
        _check_ms(self, "median", self.median, may_be_zero=False)
        if not isinstance(self.sigma, Real) or not abs(self.sigma) <= LARGEST_SIGMA:    # its sign makes no difference
            raise ScheduleError(f"{self!r}: sigma must be a number from 0 to {LARGEST_SIGMA}. It is the spread of the "
                                "latency's logarithm, not a number of ms; 0.5 is typical")

    def draw_us(self, random: Random) -> int:
        return round(1000 * random.lognormvariate(math.log(self.median), self.sigma))


Latency = float | tuple[float, float] | Exponential | LogNormal


def latency_range_us(latency: Any, where: str) -> tuple[int, int]:
    """(shortest, spread) in microseconds of a constant or uniform latency given in ms.

    Raises:
        ScheduleError: it is neither a number nor a pair lo <= hi of numbers from 0 to one day.
    """
    pair = latency if isinstance(latency, (list, tuple)) else (latency, latency)
    if len(pair) != 2 or not (_is_ms(pair[0]) and _is_ms(pair[1])) or pair[0] > pair[1]:
        raise ScheduleError(f"{where}: latency {latency!r} is not a number of ms or a pair [lowest, highest]")
    low = round(1000 * pair[0])
    return low, round(1000 * pair[1]) - low


def _is_ms(value: Any) -> bool:
    return isinstance(value, (int, float)) and type(value) is not bool and 0 <= value <= 86_400_000


@dataclass(frozen=True)
class Network:
    """Describes how every link behaves until a schedule changes it.

    Args:
        latency: how long a message takes, in ms. Pass a number, a pair (lowest, highest) from which each latency is
            drawn uniformly, an `Exponential` or a `LogNormal`.
        loss: the probability, from 0 to 1, that a message is lost.
        duplicate: the probability, from 0 to 1, that a message arrives twice.
        fifo: if True, each link delivers messages in the order in which they were sent, unless an action such as
            `delay` moves a single message. If False, a fast message can overtake a slow one.

    Example:
        >>> from dslab import Network, System, at, echo, simulate
        >>> system = System(echo.Server, nodes=1, clients=1, network=Network(latency=40))
        >>> trace = simulate(system, seed=1, schedule=[at(0, "request", command="hello")])
        >>> trace.history[0]["completed_us"]        # 40 ms there and 40 ms back
        80000
    """

    latency: Latency = (5.0, 15.0)
    loss: float = 0.0
    duplicate: float = 0.0
    fifo: bool = False
    shape: Exponential | LogNormal | None = field(init=False, repr=False, compare=False)
    range_us: tuple[int, int] = field(init=False, repr=False, compare=False)
    plain: bool = field(init=False, repr=False, compare=False)     # the loop itself draws a uniform latency

    def __post_init__(self) -> None:
        _drop_numpy(self)
        for name, chance in (("loss", self.loss), ("duplicate", self.duplicate)):
            if not 0 <= chance <= 1:
                raise ScheduleError(f"{name} must be a probability from 0 to 1, not {chance!r}")
        shaped = isinstance(self.latency, (Exponential, LogNormal))
        vars(self).update(shape=self.latency if shaped else None,
                          range_us=(0, 0) if shaped else latency_range_us(self.latency, "network"),
                          plain=not (self.loss or self.duplicate or self.fifo or shaped))


class Link:
    """One direction between two nodes; the simulator reads these fields directly in its inner loop.

    Args:
        sender, host: where its messages come from and go to; their words start the link's own stream.
        network: the usual properties; a link that differs has a network of its own.
    """

    __slots__ = ("cut", "host", "last_due", "low", "network", "plain", "planned", "random", "sender", "spread",
                 "state")

    def __init__(self, sender: Any, host: Any, network: Network) -> None:      # cheap: there are thousands
        self.sender, self.host, self.network = sender, host, network
        self.state = (sender.word ^ host.mixed_word) % (MODULUS - 1) + 1
        self.low, self.spread = network.range_us if sender is not host or sender.sim.by_hand else (0, 0)
        self.plain = network.plain and not sender.treason and sender.sends_left is None
        self.cut, self.last_due = False, 0
        self.planned: tuple[Any, ...] = ()      # the plans that wait for a message, oldest first; see plans.py
        self.random: Random | None = None

    @property
    def source(self) -> str:
        """The sender's id."""
        return str(self.sender.id)

    @property
    def target(self) -> str:
        """The receiver's id."""
        return str(self.host.id)

    def configure(self, **properties: Any) -> None:
        """Changes the properties of the network that are not None."""
        changes = {name: value for name, value in properties.items() if value is not None}
        self.network = replace(self.network, **changes)
        if "latency" in changes and not self.network.shape:
            self.low, self.spread = self.network.range_us
        self.set_cut(self.cut)

    def set_cut(self, cut: bool) -> None:
        """Closes or opens the link."""
        self.cut = cut
        faulty = self.sender.treason or self.sender.sends_left is not None
        self.plain = self.network.plain and not (cut or faulty or self.planned)

    def plan(self, plan: Any) -> None:
        """Adds a `Plan` to those that wait for a message."""
        self.planned += (plan,)
        self.plain = False

    def draw_us(self) -> int:
        """The latency of the next message."""
        if self.network.shape is not None:
            return self.network.shape.draw_us(self.dice())
        self.state = self.state * MULTIPLIER % MODULUS
        return self.low + (self.state * self.spread >> 31)

    def dice(self) -> Random:
        """The stream for everything but uniform latencies."""
        if self.random is None:
            self.random = stream(self.sender.word, self.host.word, "link", self.source, self.target)
        return self.random
