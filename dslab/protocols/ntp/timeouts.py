"""One timeout, measured twice. `skew` sets the clock `self.now`, but moves no timer: timers are the monotonic clock."""

from __future__ import annotations

from dslab.sim import Node, System, title, violation
from dslab.sim.properties import Violation, World

from .properties import CLIENT, SERVER
from .protocol import Query, Reply, pair

TIMEOUT, LOOK = 1_000, 250       # ms


class Waiter(Node):
    """Waits for a reply until its wall clock says that a second has passed. It shows what both clocks say."""

    shows = ("waiting", "wall", "monotonic")
    caption = ("{waiting?}is waiting", "stops waiting")

    def on_start(self) -> None:
        self.waiting, self.began = True, self.now
        self.wall = self.monotonic = 0           # ms since the query left
        self.send(SERVER, Query(self.now))
        self.set_timer("look", after=LOOK)

    def on_look_timeout(self) -> None:
        self.wall = round(self.now - self.began)
        self.monotonic += LOOK
        self.waiting = self.wall < TIMEOUT
        if self.waiting:
            self.set_timer("look", after=LOOK)

    def on_reply(self, sender: str, m: Reply) -> None:
        self.waiting = False
        self.cancel_timer("look")


@title("Waits one second")
def waits_one_second(world: World) -> Violation | None:
    """Without a reply, the client gives up after one second by its monotonic clock."""
    client = world.nodes[CLIENT]
    if client.waiting and client.monotonic >= TIMEOUT:
        return violation(f"the client was still waiting after {client.monotonic} ms", nodes=[CLIENT])
    if client.wall >= TIMEOUT > client.monotonic:
        return violation(f"the client gives up after only {client.monotonic} ms", nodes=[CLIENT])
    return None


def waiting() -> System:
    """Returns a system with a time server and a client that measures a one-second timeout on its wall clock."""
    return pair(Waiter, "timeouts.waiting()", (waits_one_second,))
