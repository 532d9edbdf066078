"""What a node needs from its runtime, and the errors that every runtime words alike.

    simulator    sim.host.Host, driven by sim.simulation.Simulation
    processes    sim.host.Host, driven by live.process.Process
    explorer     check.explorer.runtime.ExplorerRuntime
    grader       grading.student_process.node_runtime.SandboxRuntime
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, Protocol

from .errors import NodeError
from .message import Message
from .numpy_numbers import without_numpy


class Runtime(Protocol):
    """The surroundings of one node, which it knows as `_host`.

    To start a node, a runtime makes an instance without calling `__init__`; sets `_host`, `id`, `random` and the
    system's options; calls `__init__`; sets the durable attributes; calls `on_start` or `on_join`; and calls
    `check_shows`. After each handler, the durable attributes are saved before anything leaves the outbox.

    Attributes:
        id: the node's name.
        links: {receiver: link}, as far as they are made. A link is whatever the runtime needs to reach a receiver.
        outbox: (link, message) for each send of the running handler. `Node.send` appends to it without a call to the
            runtime, because nothing is done more often.
        last_request: the number of the latest operation that this client began, or 0. No crash erases it.
    """

    id: str
    links: dict[str, Any]
    outbox: list[tuple[Any, Message]]
    last_request: int

    @property
    def nodes(self) -> list[str]:
        """The names of all nodes: servers, then clients."""

    @property
    def peers(self) -> tuple[str, ...]:
        """The names of the other servers; on a topology, of the neighbours."""

    def link(self, target: str) -> Any:
        """The link to a receiver that is not in `links`; raises NodeError if there is no such node or link."""

    def set_timer(self, name: str, after: float | None, between: tuple[float, float] | None) -> None:
        """Starts or restarts a timer; `name` comes from `timer_name`, the rest from `Node.set_timer`, unchecked."""

    def cancel_timer(self, name: str) -> None:
        """Stops a timer, if it runs."""

    def is_timer_set(self, name: str) -> bool:
        """Whether a timer runs."""

    def local_clock_ms(self) -> float:
        """The node's own clock; a runtime without time raises NodeError."""

    def record_invoke(self, number: int, command: Any, to: str) -> None:
        """Notes that this client begins an operation."""

    def record_complete(self, number: int, result: Any) -> None:
        """Notes that this client's operation got its answer."""


def no_such_node(target: object, nodes: Iterable[str]) -> NodeError:
    """The error for a message to a name that no node has."""
    names = list(nodes)
    known = "the nodes are" if len(names) > 1 else "the only node is"
    return NodeError(f"there is no node {target!r} to send to; {known} {', '.join(names)}").coded("no-such-receiver")


def timer_us(name: str, after: Any, between: Any) -> int:
    """The duration of a timer with `after`, in microseconds; NodeError if the arguments give none."""
    if between is not None or after is None:
        raise NodeError(f"set_timer({name!r}) needs either after=ms or between=(lowest, highest)")
    after = without_numpy(after)
    if isinstance(after, bool) or not isinstance(after, (int, float)) or not 0 <= after < 1e12:
        error = NodeError(f"set_timer({name!r}, after={after!r}) needs a number of ms, 0 or more")
        raise error.coded("bad-duration", repr(after))
    return round(after * 1000)


def timer_range_us(name: str, between: Any) -> tuple[int, int]:
    """Both ends of a timer with `between`, in microseconds; NodeError if it is no such pair."""
    try:
        low, high = map(without_numpy, between)
        if 0 <= low <= high < 1e12:
            return round(low * 1000), round(high * 1000)
    except (TypeError, ValueError):
        pass
    raise NodeError(f"set_timer({name!r}, between={between!r}) needs a pair (lowest, highest) in ms")
