"""A primary that takes orders, and a backup that decides alone when to take over.

Both faults of this design are meant. The primary confirms an order before the backup has it, so a crash can lose it.
And nothing stops a primary that was only slow, so there can be two. `synchronous` repairs the first fault, and
`primary_backup` both.

Source: none needed. Left out: a new backup for the new primary.
"""

from __future__ import annotations

from collections.abc import Callable
from numbers import Real

from dslab.protocols.argument_checks import checks_arguments
from dslab.protocols.as_code import code_and_imports, keywords
from dslab.protocols.failover.heartbeats import LEARNING, MEMORY
from dslab.sim import Client, ClientReply, ClientRequest, Network, Node, System, message, title, violation
from dslab.sim.assumptions import CRASH_STOP, RELIABLE, TIMELY, Assumption, assumes
from dslab.sim.commands import ANY_TEXT
from dslab.sim.errors import NodeError
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging

EVERY = 100           # ms between two heartbeats
TIMEOUT = 250         # ms of silence until the backup takes over
LATENCY = (15, 25)    # ms one way
BOUNDS = {"requests": ["a"]}     # of an exploration, unless told otherwise
COMMANDS = ANY_TEXT


@message
class Heartbeat:
    """{source} tells {target} that it is running and has the orders {orders}."""

    orders: tuple[object, ...]
    label = ("heartbeat: {orders}", "heartbeat")
    tint = "{orders.-1}"


def in_short(orders: list[object]) -> str:
    """Returns the orders as one word, such as "ab(tea)"."""
    return "".join(name if len(name) == 1 else f"({name})" for name in map(str, orders))


class Server(Node):
    """Stores and confirms orders while it believes that it is the primary."""

    shows: tuple[str, ...] = ("role", "orders", "has")
    shown_as = ("failover",)
    caption = ("{role}, has {has}", "{role}")
    tint = "{orders.-1}"
    staging = Staging(
        picture="Lanes",
        order=("c2", "n1", "c1", "n2"),  # only c1 talks to both servers, so no orders cross
        labels={"ClientRequest": "order {command}", "ClientReply": ("{result}", "rejected")},
        tints={"ClientRequest": "{command}"},
        hidden_notes=("gets", "timer: heartbeat", "timer: retry"),
        omitted=("Heartbeat",),  # one that brings a new order is still drawn
    )
    role: str
    orders: list[object]

    @property
    def has(self) -> str:
        """The orders, short enough to stand beside the server in a lab."""
        return in_short(self.orders)

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        if self.role != "primary":
            self.send(sender, ClientReply(m.number, False))
            return
        if m.command not in self.orders:
            self.orders.append(m.command)
        self.send(sender, ClientReply(m.number, True, "confirmed"))


class Primary(Server):
    """Sends heartbeats, each with a copy of its orders."""

    durable = {"role": "primary", "orders": []}
    every: float = EVERY

    def on_start(self) -> None:
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self) -> None:
        self.broadcast(Heartbeat(tuple(self.orders)))  # R1
        self.set_timer("heartbeat", after=self.every)


class Backup(Server):
    """Takes over when it has heard no heartbeat for `timeout` ms."""

    durable = {"role": "backup", "orders": []}
    timeout: float = TIMEOUT

    def on_start(self) -> None:
        if self.role == "backup":
            self.set_timer("silence", after=self.timeout)

    def on_heartbeat(self, sender, m):
        if self.role == "backup":
            self.orders += m.orders[len(self.orders):]
            self.set_timer("silence", after=self.timeout)

    def on_silence_timeout(self):
        self.role = "primary"


class LearningBackup(Backup):
    """Lets a function of the latest gaps between heartbeats choose each timeout, once it has seen enough of them."""

    choose: Callable[[list[int]], float] = max

    def on_start(self) -> None:
        super().on_start()
        self.gaps: list[int] = []
        self.heard: int | None = None

    def on_heartbeat(self, sender: str, m: Heartbeat) -> None:
        if self.heard is not None:
            self.gaps = [*self.gaps, round(self.now) - self.heard][-MEMORY:]
        self.heard = round(self.now)
        if len(self.gaps) >= LEARNING:
            ms: object = self.choose(list(self.gaps))
            if not isinstance(ms, Real):
                raise NodeError(f"your function returned {ms!r:.40}; it must return a number of milliseconds")
            self.timeout = float(ms)
        super().on_heartbeat(sender, m)


class Customer(Client):
    """c1 tries the other server when it gets no reply. c2 is patient, and waits for the server that it has asked."""

    def _ask(self) -> None:
        super()._ask()
        if self.id == "c2":
            self.cancel_timer("retry")


@title("At most one primary runs")
@assumes(RELIABLE, TIMELY, CRASH_STOP)
def one_primary(world: World) -> Violation | None:
    """No two servers answer clients at the same time."""
    primaries = [server.id for server in world.servers if server.status == "up" and server.role == "primary"]
    if len(primaries) > 1:
        return violation(f"{' and '.join(primaries)} both answer clients as the primary", nodes=primaries)
    return None


COPIED_FIRST = Assumption("a server stops only when the other one is running and has all its orders",
                          ("crash", "leave"))


@title("No confirmed order is lost")
@assumes(COPIED_FIRST)
def nothing_lost(world: World) -> Violation | None:
    """While there is a primary, every order that was confirmed to a client is on a server that has not crashed."""
    alive = [server for server in world.servers if server.status != "crashed"]
    primaries = [server.id for server in alive if server.role == "primary"]
    for order in world.history:
        if primaries and order["result"] and not any(order["command"] in server.orders for server in alive):
            return violation(f"{primaries[0]} does not have order “{order['command']}”, although it was confirmed",
                             nodes=primaries)
    return None


@checks_arguments
def cluster(*, timeout: float | Callable[[list[int]], float] = TIMEOUT) -> System:
    """Returns a shop with the primary n1, the backup n2 and two clients. Each client command places one order.

    Args:
        timeout: how many ms n2 waits for a heartbeat before it takes over. `timeout` may also be a function that gets
            the list of recent gaps between heartbeats and returns the timeout, all in ms.
    """
    backup, option = (LearningBackup, "choose") if callable(timeout) else (Backup, "timeout")
    given = keywords({"timeout": timeout}, {"timeout": TIMEOUT})
    code, imports = code_and_imports(__name__, f"cluster({given.removeprefix(', ')})")
    return System({"n1": Primary, "n2": backup}, clients=2, client=Customer, network=Network(LATENCY, fifo=True),
                  options={option: timeout}, always=(one_primary, nothing_lost), name="failover", code=code,
                  imports=imports, replies="never")  # c2 does not ask again if the backup refuses
