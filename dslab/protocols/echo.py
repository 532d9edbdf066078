"""Echo: a server answers every request with the command itself. The smallest service there is.

Source: none needed. Left out: everything that makes a service useful.
"""

from __future__ import annotations

from dslab.protocols.as_code import copyable
from dslab.sim import ClientReply, Node, System, title, violation
from dslab.sim.case import Case
from dslab.sim.commands import ANY_TEXT

COMMANDS = ANY_TEXT


class Server(Node):
    """Sends back what it hears."""

    shows = ("heard", "said")
    shown_as = ("messages",)

    def on_start(self):
        self.heard = self.said = None

    def on_client_request(self, sender, m):
        self.heard = m.command
        self.said = self.echo(m.command)
        self.send(sender, ClientReply(m.number, True, self.said))

    def echo(self, command):
        """What to answer."""
        return command


@title("The echo is the call")
def echoes(world):
    """A server replies with exactly the command that it received."""
    server = world.changed
    if server is None or getattr(server, "heard", None) == getattr(server, "said", None):
        return None
    return violation(f"{server.id} received {server.heard!r} but replied with {server.said!r}", nodes=[server.id])


@copyable()
def cluster(nodes=1, *, server=Server, clients=1):
    """Returns a system of clients and echo servers, which reply to each command by sending it back.

    Args:
        nodes: the number of servers, which must be at least 1.
        server: the class that the servers run.
        clients: the number of clients.
    """
    return System(server, nodes, clients=clients, always=(echoes,), name="echo")


def echoing(answer, nodes=1, *, clients=1):
    """Returns a system of echo servers that call your function to compute each reply.

    Args:
        answer: called as answer(command) with a client's command. Your function must return the result to send back.
        nodes, clients: the number of servers and the number of clients.
    """

    class Echo(Server):
        """Sends back what the function makes of what it hears."""

        named_in_task = ()

        def echo(self, command):
            return answer(command)

    asking = "" if clients == 1 else f", clients={clients}"
    system = cluster(nodes, server=Echo, clients=clients)
    return system.replace(code=f"echo.echoing({answer.__name__}, {nodes}{asking})")


CALLS = (
    Case(
        "two-calls",
        "A client sends two strings and a number, one after the other.",
        [
            {"at": 50, "do": "request", "command": "hello"},
            {"at": 150, "do": "request", "command": "is anybody there?"},
            {"at": 250, "do": "request", "command": 7},
        ],
        until=1_000,
        nodes=1,
        question="What did the client send, and what came back?",
    ),
)
