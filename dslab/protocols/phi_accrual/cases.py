"""A minute of heartbeats, ten a second, on different networks."""

from __future__ import annotations

from itertools import pairwise

from dslab.protocols.failover.heartbeats import Recording
from dslab.protocols.failover.recordings import record
from dslab.sim.case import at


def one_minute(*, slowest: float = 60, loss: float = 0) -> Recording:
    """Returns a recording of heartbeats that take 10 to `slowest` ms, and are lost with probability `loss`."""
    recording = record(every=100, latency=(10, slowest), loss=loss, seed=6)
    gaps = [(end - start, start) for start, end in pairwise(recording.arrivals[20:-20])]
    if not gaps:
        return recording
    length, start = max(gaps)
    return recording._replace(scene=(start - 700, start + length + 800))


def busy_spell() -> Recording:
    """Returns a recording of heartbeats on a calm network that grows steadily busier in the last 15 seconds."""
    steps = [at(45_000 + 1_500 * step, "link", source="n1", target="n2", latency=[10, 30 + 12 * step])
             for step in range(9)]
    return record(every=100, latency=(10, 20), schedule=steps)
