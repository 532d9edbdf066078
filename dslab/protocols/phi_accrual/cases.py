"""A minute of heartbeats, ten a second, on different networks."""

from __future__ import annotations

from itertools import pairwise

from dslab.protocols.failover.heartbeats import Recording
from dslab.protocols.failover.recordings import record
from dslab.sim.case import at


def one_minute(*, slowest: float = 60, loss: float = 0) -> Recording:
    """Returns a one-minute recording of heartbeats that are sent every 100 ms, for use with `show_detector`.

    Each heartbeat takes between 10 and `slowest` ms, and is lost with probability `loss` (from 0 to 1).
    """
    recording = record(every=100, latency=(10, slowest), loss=loss, seed=6)
    gaps = [(end - start, start) for start, end in pairwise(recording.arrivals[20:-20])]
    if not gaps:
        return recording
    length, start = max(gaps)
    return recording._replace(scene=(start - 700, start + length + 800))


def busy_spell() -> Recording:
    """Returns a one-minute recording of heartbeats, whose delays grow steadily during the last 15 seconds.

    A heartbeat is sent every 100 ms. Pass the recording to `show_detector`.
    """
    steps = [at(45_000 + 1_500 * step, "link", source="n1", target="n2", latency=[10, 30 + 12 * step])
             for step in range(9)]
    return record(every=100, latency=(10, 20), schedule=steps)
