"""Chain replication: writes enter at the head and are passed on to the tail, which answers, and answers all reads.

Source: R. van Renesse, F. Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI 2004,
sections 2 and 3; names are the paper's. A master, which must not crash, says who is in the chain. The paper assumes
that who seems to have failed has failed; here a server may only be slow or cut off, so configurations have numbers,
messages of old ones are refused, and a tail asks the master, before it answers a read, whether it is still the tail.

The master is in chain/master.py; how a server learns its neighbours and catches up is in chain/membership.py.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Network, System, message
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.staging import Staging

from .master import DEAD, PING, AmITail, Configuration, Master, Ping, YouAre  # noqa: F401
from .membership import Behind, History, Member  # noqa: F401
from .properties import ALWAYS, EVENTUALLY

LATENCY, DISK = (5, 15), (1, 3)  # ms one way; ms per durable write
COMMANDS = Commands(*WRITE_AND_READ)


@message
class Update:
    """{source} forwards update {place} of configuration {number} to {target}: {request}."""

    number: int
    place: int
    request: list
    label = ("{request.2}", "Update {place}")
    tint = "{request.2/=}"


@message
class Acknowledge:
    """{source} tells {target} that the tail has update {place} and all before it (configuration {number})."""

    number: int
    place: int
    label = "Ack {place}"


class Server(Member):
    """A server in chain replication, which passes each write on towards the tail.

    Attributes:
        hist: this server's writes in order, each as [client, request number, command]. They determine the contents of
            its store.
        acknowledged: how many writes at the start of `hist` are known to have reached the tail.
    """

    durable = {"hist": [], "since": 1}
    shows = ("role", "number", "chain", "hist", "acknowledged", "since", "store")
    shown_as = ("chain",)
    caption = ("{role}, has {hist.-1.2}", "{role}")
    tint = "{hist.-1.2/=}"
    staging = Staging(tints={"ClientRequest": "{command/=}", "ClientReply": "{ok?}{result}"})

    def on_start(self):
        self.role, self.number, self.chain = "idle", 0, []
        self.acknowledged = 0
        self.reads, self.asked = {}, 0                   # read -> (client, number, key), while this is the tail
        self.store, self.done = {}, {}                   # client -> [number, result] of its last update
        for request in self.hist:
            self.execute(request)
        self.on_ping_timeout()

    def on_client_request(self, sender, m):
        key, is_update, _ = str(m.command).partition("=")
        head, tail = (self.chain[0][0], self.chain[-1][0]) if self.chain else (None, None)
        if self.id != (head if is_update else tail):
            self.send(sender, ClientReply(m.number, False, leader=head if is_update else tail))
        elif self.is_whole and is_update:
            self.update([sender, m.number, m.command])
        elif self.is_whole:
            self.query(sender, m.number, key)

    # ---- updates go down the chain

    def update(self, request):
        """The head gives an update its place. One that has a place keeps it, and is answered once the tail has it."""
        client, number, _ = request
        if number > self.done.get(client, [0, None])[0]:
            self.accept(request)
        elif request in self.hist[:self.acknowledged] and number == self.done[client][0]:
            self.answer(request)

    def accept(self, request):
        self.hist = [*self.hist, list(request)]
        self.execute(request)
        if self.is_tail:
            self.stable(len(self.hist))
            self.answer(request)
        else:
            self.send(self.neighbour(+1), Update(self.number, len(self.hist), request))

    def execute(self, request):
        client, number, command = request
        key, _, value = str(command).partition("=")
        self.store[key] = value
        self.done[client] = [number, value]

    def answer(self, request):
        client, number, _ = request
        self.send(client, ClientReply(number, True, self.done[client][1]))

    def on_update(self, sender, m):
        if m.number != self.number or not self.is_whole:
            return
        if m.place == len(self.hist) + 1:
            self.accept(m.request)
        elif m.place <= len(self.hist) and self.is_tail:
            client, number, _ = m.request
            if number == self.done[client][0]:
                self.answer(m.request)                   # the answer may have been lost with the tail of before
            self.stable(len(self.hist))
        elif m.place <= self.acknowledged:
            self.stable(self.acknowledged)               # the acknowledgement may have been lost

    # ---- acknowledgements go up

    def stable(self, place):
        """Nothing up to here is in flight any more (section 3.3)."""
        self.acknowledged = max(self.acknowledged, place)
        if self.neighbour(-1):
            self.send(self.neighbour(-1), Acknowledge(self.number, self.acknowledged))

    def on_acknowledge(self, sender, m):
        if m.number == self.number and self.is_whole and m.place > self.acknowledged:
            self.stable(m.place)

    def again(self):
        """Passes on what may have been lost: Sent to the successor, the tail's acknowledgement to the predecessor."""
        if not self.is_whole:
            if self.neighbour(-1):
                self.send(self.neighbour(-1), Behind(self.number))
        elif self.is_tail:
            self.stable(len(self.hist))
        elif self.neighbour(+1):
            for place in range(self.acknowledged, len(self.hist)):
                self.send(self.neighbour(+1), Update(self.number, place + 1, self.hist[place]))

    # ---- the tail answers reads

    def query(self, client, number, key):
        """The tail has exactly what was acknowledged, so it can answer, if it is the tail (section 2)."""
        self.asked += 1
        self.reads[self.asked] = (client, number, key)
        self.send(self.master, AmITail(self.number, self.asked))

    def on_you_are(self, sender, m):
        if m.read in self.reads:
            client, number, key = self.reads.pop(m.read)
            self.send(client, ClientReply(number, True, self.store.get(key)))


@copyable(last="clients")
def cluster(nodes=3, *, server=Server, master=Master, clients=1, latency=LATENCY, disk=DISK, **options):
    """Returns a chain replication system with the servers n1, n2, ... and a master m that repairs the chain.

    Args:
        nodes, clients: the number of servers and the number of clients.
        server, master: the classes that the servers and the master run.
        latency, disk: the time in ms that a message and a durable write take, each a number or a range (lowest,
            highest).
        options: attributes of the classes, such as ping=50 (the ms between two pings) or dead=4 (the number of missed
            pings after which the master considers a server failed).
    """
    classes = {f"n{i}": server for i in range(1, nodes + 1)}
    return System({**classes, "m": master}, clients=clients, network=Network(latency=latency), disk=disk,
                  options=options, always=ALWAYS, eventually=EVENTUALLY, name="chain", tolerates=0)  # m has no backup
