"""A server's place in the chain: it pings the master, follows its configurations, and catches up as a new tail."""

from __future__ import annotations

from collections.abc import Callable

from dslab.sim import Node, message

from .master import PING, Ping


@message
class Behind:
    """{source} has just joined and asks {target} for all updates so far (configuration {number})."""

    number: int


@message
class History:
    """{source} sends {target} all updates so far: {hist} (configuration {number})."""

    number: int
    hist: list


class Member(Node):
    """The part of a server that knows its neighbours (section 3 of the paper)."""

    ping = PING
    master = "m"

    number: int                                          # what it needs of Server, in chain/protocol.py
    chain: list[list]
    since: int
    hist: list[list]
    reads: dict[int, tuple]
    store: dict[str, str]
    done: dict[str, list]
    again: Callable[..., None]
    execute: Callable[..., None]
    stable: Callable[..., None]

    def on_ping_timeout(self):
        self.send(self.master, Ping(self.number, self.since))
        self.again()
        self.set_timer("ping", after=self.ping)

    @property
    def joined(self):
        """The configuration in which this server joined the chain, if it is in it."""
        return dict(self.chain).get(self.id)

    @property
    def is_whole(self):
        return self.joined == self.since

    @property
    def is_tail(self):
        return bool(self.chain) and self.chain[-1][0] == self.id

    def neighbour(self, step):
        servers = [server for server, _ in self.chain]
        place = servers.index(self.id) + step if self.id in servers else -1
        return servers[place] if 0 <= place < len(servers) else None

    def on_configuration(self, sender, m):
        """A new place in the chain: whoever failed, what was in flight is sent once more to who follows now."""
        if m.number <= self.number:
            return
        self.number, self.chain = m.number, [list(member) for member in m.chain]
        servers = [server for server, _ in self.chain]
        self.role = "idle" if self.id not in servers else "head" if self.id == servers[0] else \
            "tail" if self.id == servers[-1] else "middle"
        self.reads = {}
        self.again()

    # ---- a new tail gets everything from the one of before

    def on_behind(self, sender, m):
        if m.number == self.number and self.is_whole and sender == self.neighbour(+1):
            self.send(sender, History(self.number, self.hist))

    def on_history(self, sender, m):
        if m.number == self.number and not self.is_whole:
            self.hist, self.since = [list(request) for request in m.hist], self.joined
            self.store, self.done, self.acknowledged = {}, {}, 0
            for request in self.hist:
                self.execute(request)
            self.stable(len(self.hist))
            self.on_ping_timeout()                       # the master may add the next one
