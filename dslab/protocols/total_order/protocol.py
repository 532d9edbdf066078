"""Total order broadcast from Lamport timestamps and acknowledgements.

Source: L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", CACM 21(7), 1978, "Ordering the
Events Totally". Left out: removing a crashed server, and recognising a client's retry, which becomes a new update.
"""

from itertools import combinations
from typing import Any

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, ClientRequest, Network, Node, System, Violation, World, message, title, violation
from dslab.sim.assumptions import CRASH_STOP, FIFO, ONCE, RELIABLE, assumes
from dslab.sim.commands import ANY_TEXT

Entry = list[Any]   # [stamp, sender, text]
COMMANDS = ANY_TEXT


@message
class Update:
    """{source} sends {target} the update {text} with timestamp {stamp}."""

    stamp: int
    text: str
    label = "{text} at {stamp}"
    tint = "{text}"


@message
class Ack:
    """{source} tells {target} that its clock has reached {stamp}."""

    stamp: int
    label = "Ack at {stamp}"


@assumes(RELIABLE, FIFO, ONCE, CRASH_STOP)
class Server(Node):
    """Holds each update back until no earlier one can arrive."""

    shows = ("clock", "queue", "heard", "delivered")
    shown_as = ("total_order",)
    caption = ("delivered {delivered.*.2}, clock {clock}", "clock {clock}")
    plan = (("n1", 10, "+50"), ("n2", 12, "×2"))    # who broadcasts what, how many ms after its start; once each

    def on_start(self) -> None:
        self.clock, self.heard = 0, dict.fromkeys(self.peers, 0)
        self.queue: list[Entry] = []
        self.delivered: list[Entry] = []
        for server, after, _ in self.plan:
            if server == self.id:
                self.set_timer("broadcast", after=after)

    def on_broadcast_timeout(self) -> None:
        self.submit(next(text for server, _, text in self.plan if server == self.id))

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        self.submit(str(m.command))
        self.send(sender, ClientReply(m.number, True, "queued"))

    def submit(self, text: str) -> None:
        self.clock += 1  # R1
        self.enqueue([self.clock, self.id, text])
        self.broadcast(Update(self.clock, text))

    def on_update(self, sender: str, m: Update) -> None:
        self.hear(sender, m.stamp)
        self.enqueue([m.stamp, sender, m.text])  # R4
        self.acknowledge()
        self.deliver()

    def on_ack(self, sender: str, m: Ack) -> None:
        self.hear(sender, m.stamp)
        self.deliver()

    def hear(self, sender: str, stamp: int) -> None:
        self.clock = max(self.clock, stamp) + 1  # R2
        self.heard[sender] = max(self.heard[sender], stamp)  # R3

    def enqueue(self, entry: Entry) -> None:
        self.queue = sorted([*self.queue, entry])

    def acknowledge(self) -> None:
        self.broadcast(Ack(self.clock))  # R5

    def deliver(self) -> None:
        for entry in self.stable():
            self.queue.remove(entry)
            self.delivered.append(entry)  # R6

    def stable(self) -> list[Entry]:
        return [entry for entry in self.queue if entry[0] <= min(self.heard.values())]


def running(world: World) -> list[Any]:
    """The servers that have started and are not crashed."""
    return [server for server in world.servers if server.status != "crashed" and hasattr(server, "queue")]


@title("Same order")
def same_order(world: World) -> Violation | None:
    """No two running servers have delivered different updates at the same position."""
    for p, q in combinations(running(world), 2):
        for position, entries in enumerate(zip(p.delivered, q.delivered), 1):
            if entries[0] != entries[1]:
                here, there = (f"{text} ({stamp}.{sender})" for stamp, sender, text in entries)
                return violation(f"delivery {position} is {here} at {p.id}, but {there} at {q.id}", nodes=[p.id, q.id])
    return None


@copyable()
def cluster(nodes: int = 3, *, server: type[Node] = Server, clients: int = 0, **options: Any) -> System:
    """Returns a system of servers that broadcast updates in total order over FIFO links.

    Args:
        nodes, clients: the numbers of servers, at least two, and of clients.
        server: the class that the servers run.
        options: attributes to set on the server class. For example, plan=(("n1", 10, "+50"),) makes n1 broadcast the
            update "+50" after 10 ms.
    """
    return System(server, nodes, clients=clients, network=Network(latency=10, fifo=True), options=options,
                  always=[same_order], name="total_order")
