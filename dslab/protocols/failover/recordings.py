"""Heartbeats of the primary, recorded in the simulator."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from dslab.protocols.failover.heartbeats import Recording, heartbeats_of
from dslab.sim import LogNormal, Network, Node, System, simulate
from dslab.sim.network import Latency

from .protocol import EVERY, LATENCY, Heartbeat, Primary


class Listener(Node):
    """Stands in for the backup, and never takes over."""

    def on_heartbeat(self, sender: str, m: Heartbeat) -> None:
        """The trace notes the arrival."""


def record(name: str = "", *, every: float = EVERY, latency: Latency = LATENCY, loss: float = 0, seconds: float = 60,
           seed: int = 1, schedule: Sequence[dict[str, Any]] = (), scene: tuple[int, int] | None = None) -> Recording:
    """Records the heartbeats from n1 to n2. They keep their order, so a late one holds up those behind it.

    Args:
        name, scene: see `Recording`.
        every: ms between two heartbeats.
        latency, loss: as for `Network`.
        seconds, seed, schedule: of the run; the schedule may pause n1 or change the link.
    """
    system = System({"n1": Primary, "n2": Listener}, network=Network(latency, loss, fifo=True),
                    options={"every": every})
    trace = simulate(system, seed=seed, schedule=schedule, until=seconds * 1_000)
    return heartbeats_of(trace)._replace(name=name, scene=scene)


def five_minutes() -> Recording:
    """Returns a five-minute recording of heartbeats, most of which arrive quickly while a few are very late."""
    return record(latency=LogNormal(20, 1.0), seconds=300, scene=(174_200, 176_050))
