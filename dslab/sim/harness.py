"""Runs one node without a network, so that a test can call one handler and look at what it does."""

from __future__ import annotations

import difflib
import inspect
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from .client import ClientRequest
from .errors import NodeError
from .guard import forbidden_calls
from .host import Host
from .message import Message
from .node import Node, remedy_for, short, timer_callback
from .schedule import to_us
from .simulation import Simulation
from .system import System
from .timers import Timer, split_timer, timer_name
from .values import own
from .watchdog import HandlerTimeout, watched


@dataclass(frozen=True)
class Effects:
    """What one handler has done beside changing its node. `Harness` explains the fields."""

    sent: list[tuple[str, Any]]
    replies: list[Any]
    timers: dict[Timer, float]
    cancelled: list[Timer]


class Harness:
    """Starts one server alone, so that a test can give it a state and a message, and see what it sends.

    No message arrives and no timer expires until your test calls a method, such as `deliver` or `request`. If the
    server's handler raises an exception, the call passes it on to your test.

    The methods `deliver(sender, m)`, `request(command)`, `timeout(timer)` and `restart()` each run one handler. They
    return the handler's effects, as an object with these attributes:

    - `sent` has a pair (receiver, message) for each message, in order.
    - `replies` has only the messages that go back to the node whose message was handled.
    - `timers` has the duration in ms of each timer that was set, under a key such as "beat" or ("retry", "n2").
    - `cancelled` names the timers that were stopped.

    Args:
        server: a Node class, or a System if you need options, other names or a topology.
        nodes: the size of the cluster that the server believes it belongs to. The clients are c1 to c4.
        name: the name of the server to run. By default, the first server runs.
        state: attributes to set after `on_start`.
        seed: the seed of `self.random` and of random timer durations.

    Attributes:
        node: the server. A test may read and set its attributes. After a restart, it is a new object.
        started: the effects of the first `on_start`.
        now: the server's clock in ms, which a test may set.

    Raises:
        NodeError: there is no such server or attribute, or the class uses the `Node` interface incorrectly.

    Example:
        >>> from dslab import ClientReply, Harness, Node
        >>> class Counter(Node):
        ...     durable = {"total": 0}
        ...     def on_client_request(self, sender, m):
        ...         self.total += m.command
        ...         self.send(sender, ClientReply(m.number, True, self.total))
        >>> server = Harness(Counter, state={"total": 40})
        >>> server.request(2).replies
        [ClientReply(number=1, ok=True, result=42, leader=None)]
        >>> server.restart().sent, server.node.total
        ([], 42)
    """

    def __init__(self, server: type[Node] | System, nodes: int = 3, *, name: str | None = None,
                 state: Mapping[str, Any] | None = None, seed: int = 1) -> None:
        system = server if isinstance(server, System) else System(server, nodes, clients=4)
        self._simulation = Simulation(system, seed, record=False)
        self._host = self._host_of(name or system.servers[0])
        self._numbers: dict[str, int] = {}
        self.now: float = 0
        self.started = self._run(lambda: self._simulation._boot(self._host))
        for attribute, value in (state or {}).items():
            if inspect.getattr_static(self.node, attribute, self) is self:
                near = difflib.get_close_matches(attribute, vars(self.node), n=1)
                advice = f"did you mean {near[0]!r}?" if near else f"to add it, assign to `.node.{attribute}`"
                raise NodeError(f"`state` names {attribute!r}, which the server does not have after on_start: {advice}")
            setattr(self.node, attribute, value)

    @property
    def node(self) -> Any:
        """The server."""
        return self._host.node

    def deliver(self, sender: str, m: object) -> Effects:
        """Delivers the message `m` from the node `sender`, and returns the effects of the server's handler."""
        self._host_of(sender)
        if not isinstance(m, Message):
            raise NodeError(f"`deliver` needs an instance of a @message class, not {short(m)}")
        handler = getattr(self.node, self.node.message_handler(type(m), self._host.id, sender))
        return self._run(lambda: handler(sender, own(m)), sender)

    def request(self, command: object, *, client: str = "c1", number: int | None = None) -> Effects:
        """Delivers a request with `command` from `client`, and returns the effects of the server's handler.

        Each client's requests are numbered from 1. To send a retry, pass the `number` of an earlier request.
        """
        latest = self._numbers.get(client, 0)
        number = latest + 1 if number is None else number
        self._numbers[client] = max(latest, number)
        return self.deliver(client, ClientRequest(number, command))

    def timeout(self, timer: Timer) -> Effects:
        """Runs the handler of a timer, whether or not the timer was set. The clock stays as it is."""
        handler = timer_callback(self.node, timer_name(timer))
        self._host.timers.pop(timer_name(timer), None)
        return self._run(handler)

    def restart(self) -> Effects:
        """Crashes and restarts the server, and returns the effects of its new `on_start`.

        Only the server's durable attributes survive the crash.
        """
        self._simulation._settle(self._host)
        self._host.disk = self._host.latest
        self._host.stop()
        return self._run(lambda: self._simulation._boot(self._host))

    def _host_of(self, name: str) -> Host:
        hosts = self._simulation.hosts
        if not isinstance(name, str) or name not in hosts:
            raise NodeError(f"there is no node {name!r}; {'the nodes are' if len(hosts) > 1 else 'the only node is'} "
                            f"{', '.join(hosts)}")
        return hosts[name]

    def _run(self, handler: Callable[[], None], sender: str | None = None) -> Effects:
        simulation, host = self._simulation, self._host
        simulation.heap.clear()
        host.outbox.clear()
        running = list(host.timers)
        simulation.now_us = now_us = to_us(self.now)
        simulation.handling = (now_us, 0, host, handler, None, None)
        try:
            with watched(simulation), forbidden_calls(simulation):
                handler()
        except HandlerTimeout as timeout:
            raise NodeError(f"{host.id}: {timeout}") from timeout
        except (AttributeError, TypeError) as error:
            if remedy := remedy_for(error):
                error.add_note(remedy)
            raise
        sent = [(link.host.id, m) for link, m in host.outbox]
        timers = {_as_given(name): (due_us - now_us) / 1000 for due_us, sequence, _, _, name, _ in simulation.heap
                  if host.timers.get(name) == sequence}
        return Effects(sent, [m for receiver, m in sent if receiver == sender], timers,
                       [_as_given(name) for name in running if name not in host.timers])


def _as_given(name: str) -> Timer:
    bare, arguments = split_timer(name)
    return (bare, *arguments) if arguments else name
