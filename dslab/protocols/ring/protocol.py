"""Ring election: numbers travel round a ring in one direction, and only the highest comes all the way round.

Source: E. Chang, R. Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of
Processes", Communications of the ACM 22(5), 1979. Safe whatever happens; it ends when all servers of the ring run and
no message is lost. A client's question starts it again.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Network, Node, System, message
from dslab.sim.assumptions import CRASH_STOP, ONCE, assumes
from dslab.sim.commands import ANY_TEXT

from ..election_properties import all_agree, highest_leads, nobody_follows_lower, one_leader

LATENCY = (5, 15)    # ms one way

ALWAYS = (one_leader, highest_leads, nobody_follows_lower)
EVENTUALLY = (all_agree,)
COMMANDS = ANY_TEXT


@message
class Election:
    """{source} passes number {number} on to {target}."""

    number: int
    label = "Election {number}"
    tint = "{number}"


@message
class Elected:
    """{source} tells {target} that {leader} (number {number}) is leader."""

    number: int
    leader: str
    label = "Elected {leader}"
    tint = "{number}"


@assumes(CRASH_STOP, ONCE)
class Server(Node):
    """One server of the ring; it sends to its successor only."""

    shows: tuple[str, ...] = ("number", "successor", "marked", "role", "leader")
    shown_as = ("election",)
    caption = ("{role=follower?}number {number}, follows {leader}", "{role=leader?}leader, number {number}",
               "number {number}")
    tint = "{number}"
    starters = None      # names of those who start; None for all
    numbers = None       # of the servers in ring order, all different; None for 1, 2, ...

    def on_start(self):
        ring = sorted([self.id, *self.peers], key=lambda name: (len(name), name))
        place = ring.index(self.id)
        self.successor = ring[(place + 1) % len(ring)]
        self.number = self.numbers[place] if self.numbers else place + 1
        self.marked = False                              # whether its number, or a higher, is on its way
        self.role, self.leader = "follower", None
        self.waiting = {}                                # client -> number of its request
        if self.starters is None or self.id in self.starters:
            self.start()

    def start(self):
        self.marked, self.role = True, "candidate"
        self.send(self.successor, Election(self.number))  # R1

    def on_election(self, sender, m):
        if m.number == self.number:
            self.win()
            return
        passed = self.pass_on(m.number)
        if passed is not None:
            self.marked, self.role = True, "candidate"
            self.send(self.successor, Election(passed))

    def pass_on(self, received):
        """What goes on to the successor when another server's number arrives; None for nothing."""
        if received > self.number:
            return received  # R3
        if self.marked:                                  # a lower number dies here, so only the highest gets round
            return None  # R4
        return self.number  # R5

    def win(self):
        self.role, self.leader = "leader", self.id  # R2
        self.send(self.successor, Elected(self.number, self.id))

    def on_elected(self, sender, m):
        self.marked, self.leader = False, m.leader  # R6
        if m.leader != self.id:
            self.role = "follower"
            self.send(self.successor, m)
        self.answer()

    def on_client_request(self, sender, m):
        """A client asks who leads."""
        self.waiting[sender] = m.number
        if self.leader is None:
            self.start()                                 # again, if need be: a number may have been lost
        else:
            self.answer()

    def answer(self):
        for client, request in self.waiting.items():
            self.send(client, ClientReply(request, True, self.leader))
        self.waiting = {}


@copyable(last="clients")
def cluster(nodes=5, *, server=Server, clients=1, latency=LATENCY, disk=0, **options):
    """Returns a ring of servers that elect the one with the highest number as their leader.

    Args:
        nodes, clients: the numbers of servers, at least one, and of clients.
        server: the class to run, Server or a variant of it.
        latency, disk: the ms that a message and a durable write take, each a number or a range (lowest, highest).
        options: attributes to set on the server class. numbers=(2, 3, 1) gives the servers their numbers, and
            starters=("n1",) says which of them start an election. By default, all do.
    """
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=disk, options=options,
                  always=ALWAYS, eventually=EVENTUALLY, name="ring")
