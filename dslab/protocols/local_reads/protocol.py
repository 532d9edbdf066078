"""Fast reads: one server puts all writes in order, every server answers reads from its own replica.

A write is answered by the server that was asked, once that server has applied it; so a client that stays with one
server sees its own writes, and all servers go through the same states in the same order. That is sequential
consistency: nobody promises that a replica is as new as another one.

Source: H. Attiya, J. Welch, "Sequential Consistency versus Linearizability", ACM TOCS 12(2), 1994, section 4.1 (fast
reads). Left out: a leader that fails; n1 puts the writes in order for ever. See local_reads.variants for what becomes
of it when clients wander, or when a compare-and-set is answered like a read.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import Client, ClientReply, Network, Node, System, message
from dslab.sim.commands import WRITE_AND_READ, Commands
from dslab.sim.staging import Staging

LATENCY = (5, 15)                # ms, one way
PULL = 100                       # ms between two questions of a follower: what has it missed?
LEADER = "n1"
COMMANDS = Commands(*WRITE_AND_READ, "<word x>:<expected 1>><value 2>")


@message
class Order:
    """{source} asks {target} to assign {command} a position ({client}, request {number})."""

    command: str
    client: str
    number: int
    label = ("{command/:?}{command}", "{command/=?}{command}", "read {command}")
    tint = "{command/=}"


@message
class Ordered:
    """{source} sends {target} the entries after position {after}: {entries}."""

    after: int
    entries: list
    label = (
        "{entries.1?}{entries.*.0}",
        "{entries.0.0/:?}{entries.0.0}",
        "{entries.0.0/=?}{entries.0.0}",
        "read {entries.0.0}",
    )
    tint = "{entries.-1.0/=}"


@message
class Missing:
    """{source} has everything up to position {after} and asks {target} for more."""

    after: int
    label = ""


class Server(Node):
    """A replica of the data; n1 is also the one that puts writes in order."""

    shows: tuple[str, ...] = ("applied", "values")
    shown_as = ("messages", "local_reads")
    caption = ("holds {values}", "holds nothing")
    tint = "{#values=1?}{values.-1}"
    staging = Staging(
        role={LEADER: "leader"},
        picture="Lanes",
        labels={"ClientRequest": ("{command/:?}{command}", "{command/=?}write {command}", "read {command}")},
        tints={"ClientRequest": "{command/=}", "ClientReply": "{result}"},
    )
    poll_every = PULL            # ms
    log: list[list]
    durable = {"log": []}        # [command, client, number, result] in order; a follower's is a beginning of n1's

    def on_start(self):
        """Rebuilds this replica's values from its log. A follower also starts pulling new writes from the leader."""
        self.applied, self.values = 0, {}
        self.waiting = {}        # client -> number of the write that it waits for here
        self.apply()
        if self.id != LEADER:
            self.on_pull_timeout()

    def on_client_request(self, sender, m):
        if self.answers_itself(m.command):
            return self.send(sender, ClientReply(m.number, True, result(self.values, m.command)))
        for _, client, number, answer in self.log:
            if (client, number) == (sender, m.number):   # a retry of a write that is applied here already
                return self.send(sender, ClientReply(number, True, answer))
        self.waiting[sender] = m.number
        if self.id == LEADER:
            self.put_in_order(m.command, sender, m.number)
        else:
            self.send(LEADER, Order(m.command, sender, m.number))

    def answers_itself(self, command):
        """Whether the own replica is good enough: for a read it is."""
        return kind(command) == "read"

    # ---- writes, in one order

    def on_order(self, sender, m):
        self.put_in_order(m.command, m.client, m.number)

    def put_in_order(self, command, client, number):
        if all(entry[1:3] != [client, number] for entry in self.log):
            self.log.append([command, client, number, result(self.values, command)])
            for peer in self.peers:
                self.send(peer, Ordered(len(self.log) - 1, self.log[-1:]))
        self.apply()

    def on_pull_timeout(self):
        self.send(LEADER, Missing(len(self.log)))
        self.set_timer("pull", after=self.poll_every)

    def on_missing(self, sender, m):
        if m.after < len(self.log):
            self.send(sender, Ordered(m.after, self.log[m.after:]))

    def on_ordered(self, sender, m):
        if m.after <= len(self.log):
            self.log += m.entries[len(self.log) - m.after:]
            self.apply()

    def apply(self):
        for command, client, number, answer in self.log[self.applied:]:
            key, _, change = command.partition(":" if kind(command) == "cas" else "=")
            if kind(command) == "write":
                self.values[key] = change
            elif kind(command) == "cas" and answer:
                self.values[key] = change.partition(">")[2]
            if self.waiting.get(client) == number:
                del self.waiting[client]
                self.send(client, ClientReply(number, True, answer))
        self.applied = len(self.log)


def kind(command):
    """What a command does: "read" (x), "write" (x=1) or "cas" (x:1>2)."""
    return "write" if "=" in command else "cas" if ">" in command else "read"


def result(values, command):
    """What a command answers if it comes next."""
    if kind(command) == "cas":
        key, _, change = command.partition(":")
        return values.get(key) == change.partition(">")[0]
    return command.partition("=")[2] if kind(command) == "write" else values.get(command)


@copyable()
def cluster(nodes=3, *, server=Server, client=Client, clients=2, latency=LATENCY, **options):
    """Returns a system of replicas that apply writes in one agreed order and, by default, answer reads locally.

    A client's command is a write such as "x=1", a read such as "x", or a compare-and-set such as "x:1>2".

    Args:
        nodes, clients: the number of servers and the number of clients.
        server, client: the classes that the servers and the clients run.
        latency: the one-way delay in ms, or a range (lowest, highest).
        options: attributes of the server class.
    """
    return System(server, nodes, clients=clients, client=client, network=Network(latency=latency), options=options,
                  name="fast reads")
