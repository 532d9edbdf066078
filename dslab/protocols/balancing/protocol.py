"""Users send requests to load balancers, which pass each to a server. A server works on one request at a time.

The users don't wait for replies before they send more. They draw each request's time, size and key from their own
random stream, so runs with one seed have the same requests under every policy.

Source: the supermarket model of M. Mitzenmacher, "The Power of Two Choices in Randomized Load Balancing", 2001.
Left out: retries, weights, and limits on the length of a queue.
"""

from __future__ import annotations

import reprlib
from collections.abc import Sequence
from random import Random
from typing import Any

from dslab.sim import DslabError, Network, Node, System, message

from .policies import Policy, first

USERS = "users"


@message
class Request:
    """{source} sends request {number} to {target}."""

    number: int
    size: float     # 1 is a request of average work
    key: str


@message
class Reply:
    """{source} replies to request {number}."""

    number: int
    ok: bool


def exponential(random: Random) -> float:
    """A draw with mean 1, by von Neumann's comparisons: a logarithm could differ between machines in its last bit."""
    whole = 0
    while True:
        fraction = last = random.random()
        odd = True
        while (drawn := random.random()) < last:
            last, odd = drawn, not odd
        if odd:
            return whole + fraction
        whole += 1


class Users(Node):
    """Sends requests at random moments, each to the next balancer."""

    shows = ("finished",)
    balancers: tuple[str, ...] = ()
    rate = 90.0             # requests a second
    duration = 10_000       # ms for which requests are sent
    equal_sizes = False

    def on_start(self) -> None:
        self.sent: list[tuple[float, str]] = []             # (when, key) by number
        self.replies: dict[int, tuple[float, bool]] = {}    # (when, ok) by number
        self._plan_next()

    def key(self) -> str:
        """What the next request asks for."""
        return ""

    def on_next_timeout(self) -> None:
        request = Request(len(self.sent), 1.0 if self.equal_sizes else exponential(self.random), self.key())
        self.sent.append((self.now, request.key))
        self.send(self.balancers[request.number % len(self.balancers)], request)
        self._plan_next()

    def on_reply(self, sender: str, m: Reply) -> None:
        self.replies[m.number] = self.now, m.ok

    def _plan_next(self) -> None:
        gap = exponential(self.random) * 1000 / self.rate
        self.finished = self.now + gap >= self.duration
        if not self.finished:
            self.set_timer("next", after=gap)


class Server(Node):
    """Works on the first request of its queue, while the others wait."""

    shows: tuple[str, ...] = ("load",)
    balancers: tuple[str, ...] = ()
    servers: tuple[str, ...] = ()
    work: tuple[float, ...] = ()        # for each server, the ms that a request of size 1 takes

    def on_start(self) -> None:
        self.queue: list[tuple[str, Request]] = []
        self.own_work = self.work[self.servers.index(self.id)]

    @property
    def load(self) -> int:
        """Its unfinished requests."""
        return len(self.queue)

    def begin(self, request: Request) -> float:
        """Starts on a request, and returns how many ms it will take."""
        return request.size * self.own_work

    def succeeds(self, request: Request) -> bool:
        """Whether the reply is a result, and not an error."""
        return True

    def on_request(self, sender: str, m: Request) -> None:
        self.queue.append((sender, m))
        if len(self.queue) == 1:
            self.set_timer("done", after=self.begin(m))

    def on_done_timeout(self) -> None:
        balancer, request = self.queue.pop(0)
        self.send(balancer, Reply(request.number, self.succeeds(request)))
        if self.queue:
            self.set_timer("done", after=self.begin(self.queue[0][1]))


class Balancer(Node):
    """Counts its own unfinished requests at each server, and offers the servers to its policy in a random order."""

    shows: tuple[str, ...] = ("unfinished",)
    servers: tuple[str, ...] = ()
    policy = staticmethod(first)

    def on_start(self) -> None:
        self.unfinished = dict.fromkeys(self.servers, 0)
        self.sent = dict.fromkeys(self.servers, 0)

    def loads(self) -> dict[str, int]:
        """What the policy is told about the servers."""
        return self.unfinished

    def order(self, request: Request) -> list[str]:
        """The servers among which the policy chooses."""
        draw = self.random.random
        return sorted(self.servers, key=lambda _: draw())

    def status(self, server: str) -> str:
        """What the health checks say of a server; empty without checks."""
        return ""

    def on_request(self, sender: str, m: Request) -> None:
        order = self.order(m)
        if not order:
            self.send(USERS, Reply(m.number, False))
            return
        server = self.policy(dict(self.loads()), list(order))
        if not isinstance(server, str) or server not in order:
            raise DslabError(f"The policy returned {reprlib.repr(server)}. It must return a name from `order`.")
        self.unfinished[server] += 1
        self.sent[server] += 1
        self.send(server, m)

    def on_reply(self, sender: str, m: Reply) -> None:
        self.unfinished[sender] = max(0, self.unfinished[sender] - 1)      # a restart forgets the count
        self.send(USERS, m)


def server_names(servers: int) -> tuple[str, ...]:
    """s1, s2, and so on."""
    return tuple(f"s{number}" for number in range(1, servers + 1))


def service(work: Sequence[float], policy: Policy = first, *, balancers: int = 1, balancer: type[Balancer] = Balancer,
            server: type[Server] = Server, users: type[Users] = Users, latency: float = 0.5, **options: Any) -> System:
    """The users, the balancers b1, b2, ... and the servers s1, s2, ...

    Args:
        work: for each server, the ms that an average request takes.
        policy: see policies.py.
        balancers: how many.
        balancer, server, users: the classes to run.
        latency: ms for each of a request's four messages.
        options: values for attributes of these classes, such as `rate` and `duration`.
    """
    front, back = tuple(f"b{number}" for number in range(1, balancers + 1)), server_names(len(work))
    classes: dict[str, type[Node]] = {USERS: users, **dict.fromkeys(front, balancer), **dict.fromkeys(back, server)}
    return System(classes, network=Network(latency=latency), name="load balancer",
                  options={"balancers": front, "servers": back, "work": tuple(work), "policy": policy, **options})
