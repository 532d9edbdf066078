"""Election by announcement: every server says its number, and after a while the highest number heard has won.

Source: the textbook's first try (compare A. Tanenbaum, M. van Steen, "Distributed Systems", chapter on coordination).
It needs a synchronous system: every message arrives within half of TIMEOUT, no server pauses, and timers keep time.
Left out: servers that come back.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Network, Node, System, message
from dslab.sim.commands import ANY_TEXT
from dslab.sim.staging import Staging

from ..election_properties import all_agree, nobody_follows_lower, number, one_leader

LATENCY = (5, 15)    # ms one way
TIMEOUT = 40         # ms; twice the longest latency, for a call and what it sets off, and some more

ALWAYS = (one_leader, nobody_follows_lower)
EVENTUALLY = (all_agree,)
COMMANDS = ANY_TEXT


@message
class MyNumber:
    """{source} tells {target} that it stands for election with number {number}."""

    number: int
    label = "I am {number}"
    tint = "n{number}"


class Server(Node):
    """Stands for election whenever anybody does."""

    shows = ("role", "heard", "leader")
    shown_as = ("election", "rounds")
    caption = ("{role=follower?}follows {leader}", "{role=candidate?}heard {heard}, candidate", "{role}")
    tint = "{leader}"    # a server takes the colour of the number that it has chosen
    staging = Staging(values=("n1", "n2", "n3"), hidden_notes=("heard", "candidate"))
    starters = ()        # names of those who call an election at the start
    timeout = TIMEOUT

    def on_start(self):
        self.role, self.leader, self.heard = "follower", None, {}
        self.asked = {}                                  # client -> number of its last request
        if self.id in self.starters:
            self.stand()

    def stand(self):
        self.role, self.leader = "candidate", None
        self.heard = {self.id: number(self.id)}
        self.broadcast(MyNumber(number(self.id)))
        self.set_timer("decide", after=self.timeout)

    def on_my_number(self, sender, m):
        if self.role != "candidate":
            self.stand()                                 # a leader, too, must be elected again
        self.heard[sender] = m.number

    def on_decide_timeout(self):
        """Whoever could have been heard has been heard, if time is what we think it is."""
        self.leader = self.winner()
        self.role = "leader" if self.leader == self.id else "follower"

    def winner(self):
        return max(self.heard, key=lambda node: self.heard[node])

    def on_client_request(self, sender, m):
        """The leader answers. Whoever asks another server twice has not found the leader: time for an election."""
        again = self.asked.get(sender) == m.number
        self.asked[sender] = m.number
        if self.leader == self.id:
            self.send(sender, ClientReply(m.number, True, self.id))
            return
        if self.role != "candidate" and (again or self.leader is None):
            self.stand()
        self.send(sender, ClientReply(m.number, False, leader=self.leader))


@copyable(last="clients", starters=("n1",))
def cluster(nodes=5, *, server=Server, clients=1, latency=LATENCY, disk=0, **options):
    """Returns a system of servers that elect the one with the highest id as their leader.

    Args:
        nodes, clients: the number of servers (at least one) and the number of clients.
        server: the class that the servers run, which is `Server` or a variant of it.
        latency, disk: the time in ms that a message and a durable write take, each a number or a range (lowest,
            highest).
        options: attributes of the server class, such as timeout=40 (in ms), or `starters`, which names the servers that
            start the first election and is ("n1",) by default.
    """
    options = {"starters": ("n1",), **options}
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=disk, options=options,
                  always=ALWAYS, eventually=EVENTUALLY, name="highest id")
