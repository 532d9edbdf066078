"""Tells the latencies that a schedule has made unusual from those that only set the scene."""

from __future__ import annotations

from typing import Any

from dslab.sim import Event, Network, Trace
from dslab.sim.network import Exponential, LogNormal, latency_range_us
from dslab.sim.topology import covers

TRIGGER_US = 5_000_000  # a timer or a message that is farther off only waits for a schedule, and is never early


class Latencies:
    """Follows the changes of links. Usual is what the system's network does, or without it the default network."""

    def __init__(self, trace: Trace) -> None:
        network = trace.source.network if trace.source else Network()
        self._lowest_us, self._highest_us = _bounds_us(network.latency)
        self.waits_for_schedule = self._lowest_us >= TRIGGER_US  # as in a run that `explore` has found
        self._slow: dict[tuple[str, str], bool] = {}  # by the ends of a change, the latest last

    def change_link(self, event: Event) -> bool:
        """Notes a "link" event. Returns False if it only sets an ordinary latency before the run begins."""
        detail = event.detail
        if detail.get("latency") is None:
            return True
        lowest_us, highest_us = _bounds_us(detail["latency"])
        ends = detail["source"], detail["target"]
        self._slow.pop(ends, None)
        self._slow[ends] = lowest_us > 2 * self._highest_us and ends != ("*", "*")
        changes_more = any(detail.get(name) is not None for name in ("loss", "duplicate", "fifo"))
        return event.time_us > 0 or changes_more or highest_us > self._highest_us

    def is_slow(self, source: str, target: str) -> bool:
        for ends in reversed(self._slow):
            if covers(ends, source, target):
                return self._slow[ends]
        return False

    def fault_of(self, latency_ms: float) -> str:
        """Returns the word for a message that a schedule gives this latency, or "" if that is the lowest usual one."""
        latency_us = round(latency_ms * 1000)
        if latency_us == self._lowest_us:
            return ""
        return "delayed" if latency_us > self._lowest_us else "early"


def _bounds_us(latency: Any) -> tuple[int, int]:
    """A distribution has no bounds, so a range stands for it in which most of its draws lie."""
    if isinstance(latency, Exponential):
        return round(1000 * latency.minimum), round(1000 * (latency.minimum + 3 * latency.mean))
    if isinstance(latency, LogNormal):
        factor = 1 + 3 * abs(latency.sigma)
        return round(1000 * latency.median / factor), round(1000 * latency.median * factor)
    lowest, spread = latency_range_us(latency, "latency")
    return lowest, lowest + spread
