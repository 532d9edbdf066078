"""A counter on a server, and clients that add to it over a network that may lose messages.

This server runs every request that arrives, so it also runs a retry. Students write the one that remembers its replies.

Source: none needed. Left out: when a server may forget an old reply.
"""

from __future__ import annotations

import re

from dslab.protocols.as_code import copyable
from dslab.sim import Client, Network, Node, System, message, title, violation
from dslab.sim.commands import Commands
from dslab.sim.properties import Violation, World
from dslab.sim.staging import Staging

START = 10       # the counter's first value
LATENCY = 50     # ms one way
TIMEOUT = 300    # ms until a retry
UNKNOWN = "unknown command"
BOUNDS = {"requests": ["add 5"]}     # of an exploration, unless told otherwise


@message
class Request:
    """A client, or its stub, sends this message to ask the server to run a command, and may send it again as a retry.

    Attributes:
        number: the number that the sender has given this request. A retry has the same number as the original.
        command: what the server is asked to do, such as "add 5" for the counter or "print A" for the print server.

    Labs describe it as:
        {source} sends {command} as its request {number}.
    """

    number: int
    command: object
    label = "#{number} {command}"


@message
class Reply:
    """The server sends this message to a client to answer its `Request`.

    Attributes:
        number: the number of the request that is being answered.
        result: the result of the request's command. For "add 5", that is the counter's value after the addition.

    Labs describe it as:
        {source} replies to {target}'s request {number} with {result}.
    """

    number: int
    result: object
    label = ("#{number} reply {result}", "#{number} reply")
    tint = "{result}"


def amount(command: object) -> int | None:
    """5 for "add 5"; None for anything that is not such a command."""
    found = re.fullmatch(r"add ([0-9]{1,9})", str(command))
    return int(found[1]) if found else None


class Server(Node):
    """A server that keeps a counter on disk and executes every request that arrives."""

    durable = {"counter": START}
    counter: int
    tint = "{counter}"
    staging = Staging(role="server", picture="Lanes")

    def on_request(self, sender, m):
        """Runs the command in the request `m`, and replies to `sender` with the result."""
        result = self.run(m.command)
        self.send(sender, Reply(m.number, result))

    def run(self, command: object) -> int | str:
        """Runs a `command` such as "add 5" and returns the counter's new value.

        If the command is invalid, it returns "unknown command" instead.
        """
        more = amount(command)
        if more is None:
            return UNKNOWN
        self.counter += more
        return self.counter


class PatientClient(Client):
    """A client that sends each request once and waits for the reply, however long that takes."""

    durable = {"number": 0}      # otherwise a new request after a restart would look like a retry
    shown_as = ("client", "counter_client")

    def on_start(self) -> None:
        """Starts or restarts the client. Its request number is kept, so a new request does not look like a retry."""
        saved = self.number
        super().on_start()
        self.number = saved  # R1

    def _ask(self) -> None:
        self.send(self.contact, Request(self.number, self.command))  # R2

    def on_reply(self, sender: str, m: Reply) -> None:
        if self._open and m.number == self.number:
            self.complete(m.result)  # R8


class RetryingClient(PatientClient):
    """Sends a request again, with the same number, until a reply comes."""

    def _ask(self) -> None:
        super()._ask()
        self.set_timer("retry", after=TIMEOUT)  # R3

    def on_retry_timeout(self) -> None:
        """Sends the outstanding request again, because no reply has arrived in time."""
        self._ask()


@title("The counter is not too high")
def not_too_high(world: World) -> Violation | None:
    """The server has added no more than the clients have asked for."""
    most = START + sum(amount(request["command"]) or 0 for request in world.history)
    for server in world.servers:
        if getattr(server, "counter", START) > most:
            return violation(f"the counter reached {server.counter}, but should be at most {most}", nodes=[server.id])
    return None


@copyable()
def cluster(nodes: int = 1, *, server: type[Node] = Server, client: type[Client] = RetryingClient,
            clients: int = 1) -> System:
    """Returns a system with a server whose counter starts at 10, and clients that send commands such as "add 5".

    Args:
        nodes: the number of servers. Each has its own counter, and a client asks n1 unless a request names another.
        server, client: the classes that the servers and the clients run.
        clients: the number of clients.
    """
    return System(server, nodes, clients=clients, client=client, network=Network(latency=LATENCY),
                  always=(not_too_high,), name="counter")


COMMANDS = Commands("add <number 5>", stubs=[Server])
