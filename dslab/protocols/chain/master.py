"""The master of a chain: it detects failed servers and numbers the configurations (section 3 of the paper)."""

from __future__ import annotations

from dslab.sim import ClientReply, Node, message

PING = 50                        # ms between two pings; also until what was not acknowledged is sent again
DEAD = 4                         # pings missed until a server counts as failed


@message
class Ping:
    """{source} is alive in configuration {number}. It has caught up with configuration {since}."""

    number: int
    since: int
    label = ""


@message
class Configuration:
    """{source} sends {target} configuration {number}, listing each server and when it joined: {chain}."""

    number: int
    chain: list
    label = "chain {number}"


@message
class AmITail:
    """{source} asks {target} whether configuration {number} is the newest (read {read})."""

    number: int
    read: int


@message
class YouAre:
    """{source} tells {target} that {target} has the newest configuration (read {read})."""

    read: int


class Master(Node):
    """Finds out who has failed and says who follows whom (section 3)."""

    number: int
    chain: list[list]
    durable = {"number": 0, "chain": []}                 # [[server, number in which it joined], ...], head first
    shows = ("number", "chain", "silent")
    shown_as = ("chain",)
    caption = "chain {chain.*.0}"
    ping, dead = PING, DEAD

    def on_start(self):
        self.silent, self.since = {}, {}                 # server -> ticks since its last ping; what it says it has
        self.set_timer("tick", after=self.ping)

    def on_ping(self, sender, m):
        self.silent[sender], self.since[sender] = 0, m.since
        if m.number != self.number:
            self.send(sender, Configuration(self.number, self.chain))

    def on_tick_timeout(self):
        self.silent = {server: ticks + 1 for server, ticks in self.silent.items()}
        self.reconfigure()
        self.set_timer("tick", after=self.ping)

    def alive(self, server):
        return self.silent.get(server, self.dead + 1) <= self.dead

    def whole(self, server, joined):
        """Whether a server of the chain has all that was acknowledged."""
        return self.since.get(server) == joined

    def reconfigure(self):
        """Takes out who has failed, as long as somebody is left who has everything; adds one server at the tail.

        Head, middle and tail are no different here: their neighbours find out what that means for them.
        """
        left = [[server, joined] for server, joined in self.chain if self.alive(server)]
        if not any(self.whole(*member) for member in left):
            left = self.chain
        new = [server for server in self.peers if self.alive(server) and server not in dict(left)]
        if self.number == 0:
            left = [[server, 1] for server in new]
        elif left == self.chain and new and all(self.whole(*member) for member in left):
            left = [*left, [new[0], self.number + 1]]
        if left != self.chain:
            self.number, self.chain = self.number + 1, left
            for server in self.peers:
                self.send(server, Configuration(self.number, self.chain))

    def on_am_i_tail(self, sender, m):
        if m.number == self.number:
            self.send(sender, YouAre(m.read))

    def on_client_request(self, sender, m):
        if self.chain:
            self.send(sender, ClientReply(m.number, False, leader=self.chain[0][0]))
