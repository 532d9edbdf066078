"""Mutual exclusion by Ricart and Agrawala (1981), in its textbook form with Lamport clocks.

Each lock is named by a letter, and has its own instance of the algorithm. A server asks for one lock at a time.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import Network, Node, NodeError, System, message

from .properties import all_served, no_deadlock, one_holder

Stamp = tuple[int, str]     # a request's timestamp, and the name of its server


@message
class Request:
    """{source} asks {target} for lock {lock}, with timestamp {time}."""

    lock: str
    time: int
    label = "{lock}? at {time}"


@message
class Reply:
    """{source} gives {target} permission to acquire lock {lock}."""

    lock: str
    time: int
    label = "OK for {lock}"


class Server(Node):
    """In each turn, takes its locks one after the other, works, and releases them all."""

    shown_as = ("mutex",)
    shows: tuple[str, ...] = ("clock", "state", "mine", "awaited", "deferred", "turns_left")
    caption = ("[lock] holds {state:held}", "wants {state:wanted}", "idle")
    starts: Sequence[float | None] = (10,)  # ms at which n1, n2, ... first ask, or None for never; the list repeats
    orders: Sequence[str] = ("A",)          # the locks that they take, such as ("AB", "BA"); the list repeats
    turns = 1
    work = 50                               # ms in the critical section

    def on_start(self) -> None:
        place = int(self.id[1:]) - 1
        self.order = self.orders[place % len(self.orders)]
        self.clock = 0
        self.state = dict.fromkeys(sorted("".join(self.orders)), "released")
        self.mine: dict[str, int] = {}          # by lock, the timestamp of its latest request
        self.awaited: list[str] = []
        self.deferred: list[list[Any]] = []     # [lock, timestamp, server]
        start = self.starts[place % len(self.starts)]
        self.turns_left = 0 if start is None else self.turns
        if self.turns_left:
            self.set_timer("ask", after=start)

    def on_ask_timeout(self) -> None:
        self.ask(self.order[0])

    def ask(self, lock: str) -> None:
        self.clock += 1
        self.state[lock], self.mine[lock], self.awaited = "wanted", self.clock, list(self.peers)
        self.broadcast(Request(lock, self.clock))  # R1
        self.try_to_enter(lock)

    def advance_clock(self, time: int) -> None:
        self.clock = max(self.clock, time) + 1  # R2

    def on_request(self, sender: str, m: Request) -> None:
        self.advance_clock(m.time)
        if self.should_defer(self.state[m.lock], (self.mine.get(m.lock, 0), self.id), (m.time, sender)):
            self.deferred.append([m.lock, m.time, sender])  # R3
        else:
            self.send(sender, Reply(m.lock, self.clock))  # R4

    def should_defer(self, state: str, mine: Stamp, theirs: Stamp) -> bool:
        return state == "held" or (state == "wanted" and mine < theirs)

    def on_reply(self, sender: str, m: Reply) -> None:
        self.advance_clock(m.time)
        if self.state[m.lock] == "wanted" and sender in self.awaited:
            self.awaited.remove(sender)  # R5
            self.try_to_enter(m.lock)

    def has_permission(self) -> bool:
        return not self.awaited

    def try_to_enter(self, lock: str) -> None:
        if self.has_permission():
            self.state[lock] = "held"
            if missing := [other for other in self.order if self.state[other] != "held"]:
                self.ask(missing[0])
            else:
                self.set_timer("release", after=self.work)

    def on_release_timeout(self) -> None:
        self.state = dict.fromkeys(self.state, "released")  # R6
        for lock, _, server in self.deferred:
            self.send(server, Reply(lock, self.clock))
        self.deferred = []
        self.turns_left -= 1
        if self.turns_left:
            self.set_timer("ask", between=(20, 200))


@copyable()
def cluster(nodes: int = 3, *, server: type[Server] = Server, latency: Any = 10, **options: Any) -> System:
    """Returns a system of `nodes` servers that run the class `server` and compete for locks.

    Args:
        latency: the one-way delay in ms, or a range (lowest, highest).
        options: attributes of the server class. `starts` lists the time in ms at which each server first requests a
            lock. `orders` lists the locks that each server acquires, so ("AB", "BA") means that n1 acquires A and then
            B, whereas n2 acquires B and then A. `turns` is how often each server enters the critical section, and
            `work` is how many ms it stays there.
    """
    orders = options.get("orders", server.orders)
    if isinstance(orders, str) or not orders or not all(isinstance(order, str) and order.isalpha() for order in orders):
        raise NodeError("`orders` must list each server's locks as letters, such as (\"AB\", \"BA\"), not "
                        f"{orders!r:.40}")
    return System(server, nodes, network=Network(latency=latency), options=options, name="mutual_exclusion",
                  always=(one_holder, no_deadlock), eventually=(all_served,))
