"""The client that comes with the simulator: one operation at a time, retried until it is answered.

A retry keeps its number, so a service can recognise it (at most once); an operation that is never answered stays open
in the history, because nobody knows whether it took effect.

A restarted client must not reuse a number, or a service would take its new request for a retry and answer without
running it. A real client avoids this by registering under a new name each time it starts. Ours keep their names, so
the runtime tells them where to continue. Keeping the number on disk would not survive a wiped disk.
"""

from __future__ import annotations

from typing import Any, ClassVar

from .message import message
from .node import Node

RETRY_MS = 300.0     # longer than an election in most examples, so that a retry usually finds the new leader


@message
class ClientRequest:
    """The message with which a `Client` asks a server to run `command`.

    The server handles it in `on_client_request`. The client numbers its requests and reuses the `number` when it
    retries, so a server can recognise a repeated request.

    Labs describe it as:
        {source} asks {target} to run {command} (request {number}).

    Example:
        >>> from dslab import ClientRequest, at, echo, simulate
        >>> ClientRequest(number=1, command="x=1").command
        'x=1'
        >>> trace = simulate(echo.cluster(), seed=1, schedule=[at(0, "request", command="x=1")])
        >>> trace.messages[0].type, trace.messages[0].fields
        ('ClientRequest', {'number': 1, 'command': 'x=1'})
    """

    number: int
    command: object
    label = "{command}"


@message
class ClientReply:
    """The message with which a server answers the `ClientRequest` that has the same `number`.

    Pass `ok=True` to complete the client's operation with `result`, or `ok=False` to refuse the request. After a
    refusal, the client asks `leader` at once if that is another server. Otherwise, it waits for its timeout and then
    tries the next server.

    Attributes:
        number: the number of the request that is being answered.
        ok: True if this reply ends the operation, and False if the client must ask again.
        result: the result of the operation, if `ok` is True.
        leader: the name of the server to ask instead if `ok` is False, or None to suggest no server.

    Labs describe it as:
        {source} answers request {number}.

    Example:
        >>> from dslab import ClientReply, Node, System, at, simulate
        >>> class Doubler(Node):
        ...     def on_client_request(self, sender, m):
        ...         self.send(sender, ClientReply(m.number, ok=True, result=2 * m.command))
        >>> trace = simulate(System(Doubler, nodes=1, clients=1), seed=1, schedule=[at(0, "request", command=21)])
        >>> trace.history[0]["result"]
        42
    """

    number: int
    ok: bool
    result: object = None
    leader: object = None
    label = ("{ok?}reply {result}", "{ok?}{#result?}reply: empty", "{ok?}{result=False?}reply False", "{ok?}done",
             "try {leader}", "no")


class Client(Node):
    """Sends each command to one server, follows redirects, and tries the next server when no answer comes.

    To give a client a command, put a "request" action into the schedule. The client sends the command in a
    `ClientRequest` and waits 300 ms for the `ClientReply` before it tries the next server. Each command and its result
    are recorded as one operation in `Trace.history`.

    After a restart, the client abandons the operation that it was waiting for. It continues to number its requests from
    where it left off, even if its disk was wiped.

    To use a client of your own, write a subclass and pass it as `System(..., client=MyClient)`.

    Example:
        >>> from dslab import Client, System, at, echo, simulate
        >>> system = System(echo.Server, nodes=2, clients=1, client=Client)
        >>> schedule = [at(0, "crash", node="n1"), at(10, "request", command="hello")]
        >>> [(m.target, m.fate) for m in simulate(system, seed=1, schedule=schedule).messages]
        [('n1', 'dropped'), ('n2', 'delivered'), ('c1', 'delivered')]
    """

    shows: tuple[str, ...] = ("number", "command", "contact")
    shown_as: ClassVar[tuple[str, ...]] = ("client",)

    def on_start(self) -> None:
        """Starts the client with no outstanding request. By default, its first request goes to the first server."""
        self.number = self._host.last_request  # of the newest operation, even if it began before a crash
        self.command: Any = None             # of the open operation
        self.contact = self.peers[0]         # the server to ask
        self._waiting: list[tuple[Any, str | None]] = []
        self._open = False

    def invoke(self, command: Any, to: str | None) -> None:
        """Starts an operation, or queues it behind the one that is open; called by the simulator."""
        if self._open:
            self._waiting.append((command, to))
            return
        self._open = True
        self.number += 1
        self.command = command
        self.contact = to or self.contact
        self._host.record_invoke(self.number, command, self.contact)
        self._ask()

    def _ask(self) -> None:
        self.send(self.contact, ClientRequest(self.number, self.command))
        self.set_timer("retry", after=RETRY_MS)

    def on_retry_timeout(self) -> None:
        """Sends the outstanding request to the next server, because no reply has arrived in time."""
        self.contact = self.peers[(self.peers.index(self.contact) + 1) % len(self.peers)]
        self._ask()

    def on_client_reply(self, sender: str, m: ClientReply) -> None:
        if not self._open or m.number != self.number:
            return
        if not m.ok:
            if m.leader in self.peers and m.leader != self.contact:
                self.contact = m.leader
                self._ask()
            return                           # no leader known: the retry timer asks somebody else
        self.contact = sender
        self.complete(m.result)

    def complete(self, result: Any) -> None:
        """Completes the outstanding operation with `result`, and starts the next one if any is waiting."""
        self._open = False
        self.command = None
        self.cancel_timer("retry")
        self._host.record_complete(self.number, result)
        if self._waiting:
            self.invoke(*self._waiting.pop(0))
