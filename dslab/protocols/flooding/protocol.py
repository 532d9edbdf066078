"""Flooding on a topology. Each server passes the first wave on, and takes its sender as its parent.

The parents form a spanning tree, but nobody learns when it is complete. The echo algorithm adds that; students write
it in the workshop on networks. Left out: lost messages, repairs after a crash, and more than one wave.
"""

from __future__ import annotations

from typing import Any

from dslab.protocols.argument_checks import checks_arguments
from dslab.sim import Network, Node, ScheduleError, System, World, message, title, violation
from dslab.sim.assumptions import CRASH_STOP, ONCE, assumes
from dslab.sim.network import Latency
from dslab.sim.properties import Violation
from dslab.sim.topology import read_graph

from .cases import CAMPUS


@message
class Wave:
    """The message that floods the network.

    The root sends it to its neighbours at the start. Every other server forwards the first wave that it receives to its
    other neighbours.

    Labs describe it as:
        {source} passes the wave on to {target}.
    """


@message
class Echo:
    """A server sends this message to its parent as a report, so that the root can learn when every server has a parent.

    Labs describe it as:
        {source} reports back to {target}.
    """


class Server(Node):
    """A server that takes the sender of the first wave as its parent, and forwards that wave to its other neighbours.

    The server named by `root` starts the wave and is its own parent.
    """

    shown_as = ("tree",)
    root = "n0"
    parent: str | None

    def on_start(self) -> None:
        """Clears `parent`. The root instead becomes its own parent and sends the first wave."""
        self.parent = None
        if self.id == self.root:
            self.parent = self.id
            self.broadcast(Wave())

    def on_wave(self, sender: str, m: Wave) -> None:
        """Takes the sender of the first wave as the parent, and passes that wave on to the other neighbours."""
        if self.parent is None:
            self.parent = sender
            for peer in self.peers:
                if peer != sender:
                    self.send(peer, Wave())


def _outside(world: World) -> list[str]:
    return [s.id for s in world.servers if s.status in ("up", "paused") and getattr(s, "parent", None) is None]


@title("The wave reaches everybody")
def everybody_is_reached(world: World) -> bool:
    """Every server that has not crashed receives the wave."""
    started = all(hasattr(server, "parent") for server in world.servers)
    return started and not _outside(world)


@title("The root is done")
def root_is_done(world: World) -> bool:
    """Eventually, the root reports that the tree is complete."""
    return any(getattr(s, "done", False) and getattr(s, "parent", None) == s.id for s in world.servers)


@title("Never done too early")
@assumes(CRASH_STOP, ONCE)
def done_comes_last(world: World) -> Violation | None:
    """When the root reports that the tree is complete, every running server has a parent."""
    if root_is_done(world) and (outside := _outside(world)):
        return violation(f"the root is done, but {outside[0]} has no parent", nodes=outside)
    return None


@checks_arguments
def cluster(graph: Any = CAMPUS, *, server: type[Node] = Server, root: str | None = None,
            latency: Latency = 10) -> System:
    """Returns a system of servers that spread a message, the wave, from a root through the network `graph`.

    If the class `server` defines `on_echo`, the root must set `self.done` to True, but only once the wave has reached
    every running server.

    Args:
        graph: the network, as a networkx graph or a dict that maps each server to its neighbours.
        server: the class that the servers run.
        root: the server that starts the wave. By default, it is the first server in the graph.
        latency: the time in ms that a message takes.
    """
    topology = read_graph(graph)
    root = next(iter(topology)) if root is None else root
    if root not in topology:
        raise ScheduleError(f"root must be one of {', '.join(topology)}, not {root!r}")
    echoes = hasattr(server, "on_echo")
    return System(server, topology=topology, network=Network(latency=latency), name="flooding",
                  options=None if root == getattr(server, "root", root) else {"root": root},
                  always=[done_comes_last] if echoes else (),
                  eventually=[root_is_done if echoes else everybody_is_reached])
