"""A key-value service on a replicated log: get, put, append and compare-and-set, each run once.

A service has no Raft of its own. A server inherits from a service and then from a Raft of raft/steps.py, a student's
or the ready one, as `Server` does.

Source: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014, extended
version, section 8. Left out: snapshots, and reads that bypass the log.
"""

from __future__ import annotations

import re
from typing import Any, NamedTuple

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, ClientRequest, Network, System
from dslab.sim.commands import Commands

from ..raft import protocol as raft
from ..raft.properties import ALWAYS
from ..raft.steps import Restarted, Skeleton

LATENCY, DISK = 10, 1    # ms one way; ms per durable write. Both are fixed, so that a case can aim at a moment


class Command(NamedTuple):
    """A command, taken apart.

    Attributes:
        do: "get", "put", "append" or "cas".
        value: the text to store or to append; None for a get.
        expected: what a cas must find; None if the key must have no value.
    """

    do: str
    key: str
    value: str | None = None
    expected: str | None = None


def parse(command: str) -> Command:
    """Parses the text `command` and returns a `Command` with the fields `do`, `key`, `value` and `expected`.

    "x=a" is a put, "x+=a" is an append, and "x:a>b" is a compare-and-set that changes x from a to b. Any other text,
    such as "x", is a get of that key.
    """
    if found := re.fullmatch(r"([^=:+]+):([^>]*)>(.*)", command):
        return Command("cas", found[1], found[3], found[2] or None)
    if found := re.fullmatch(r"([^=:+]+)(\+?)=(.*)", command):
        return Command("append" if found[2] else "put", found[1], found[3])
    return Command("get", command)


class Service(Skeleton):
    """The base class for a key-value service on top of Raft.

    `store` maps each key to its value. `sessions` is the deduplication table, which maps each client to the number and
    result of its latest executed request. Both are emptied on a restart unless they are listed in `durable`.
    """

    shows = (*raft.Server.shows, "sessions")

    def on_start(self) -> None:
        """Starts Raft, and empties `store` and `sessions` unless they are listed in `durable`."""
        from_disk = {name: getattr(self, name) for name in self.durable}
        super().on_start()
        self.store: dict[str, Any] = {}
        self.sessions: dict[Any, tuple[int, Any]] = {}   # client -> (number, result) of its newest request that ran
        for name, value in from_disk.items():
            setattr(self, name, value)


class ReadyService(Service):
    """Sends every new request through the log, and answers a retry from its table."""

    def on_client_request(self, sender: str, m: ClientRequest) -> None:
        """Passes the request `m` from the client `sender` to Raft, unless the request has already been executed.

        If `m` repeats the client's last executed request, the server replies with the saved result instead.
        """
        number, result = self.sessions.get(sender, (0, None))
        if m.number == number:                           # it is committed, so even a follower may say so
            self.send(sender, ClientReply(number, True, result))
        else:
            super().on_client_request(sender, m)

    def run(self, entry: raft.Entry) -> Any:
        """Executes the committed log entry `entry` unless it is a duplicate, and returns the result for its client.

        For a duplicate, the method returns the saved result of that client's latest executed request.
        """
        if entry.number > self.sessions.get(entry.client, (0, None))[0]:
            self.sessions[entry.client] = (entry.number, self.execute(entry))
        return self.sessions[entry.client][1]

    def execute(self, entry: raft.Entry) -> Any:
        """Applies the command in the log entry `entry` to the store, and returns its result.

        A get returns the key's value, a compare-and-set returns whether it succeeded, and a put or an append returns
        "ok".
        """
        do, key, value, expected = parse(str(entry.command))
        old = self.store.get(key)
        if do == "get":
            return old
        if do == "cas" and old != expected:
            return False
        self.store[key] = f"{old or ''}{value}" if do == "append" else value
        return True if do == "cas" else "ok"


class Server(ReadyService, Restarted):
    """The ready service on the ready Raft."""


@copyable()
def one_group(nodes: int = 3, *, server: type[Service] = Server, clients: int = 2, latency: Any = LATENCY) -> System:
    """Returns a key-value service whose servers n1, n2, ... replicate one log.

    Args:
        nodes, clients: the number of servers and the number of clients.
        server: the class that the servers run, which inherits from both a service class and a Raft class.
        latency: the one-way delay in ms, or a range (lowest, highest).
    """
    return System(server, nodes, clients=clients, network=Network(latency=latency), disk=DISK, always=ALWAYS,
                  name="key-value service")


COMMANDS = Commands("<word x>=<value 1>", "<word x>", "<word x>+=<value a>", "<word x>:<expected 1>><value 2>",
                    stubs=[Service])
