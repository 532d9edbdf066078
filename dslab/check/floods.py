"""Ends a run of a check or a lab once its messages pile up.

A budget counts events, but each event of a flood sends several messages. Such a run takes many seconds and gigabytes
to use up its budget, although its first few thousand events show what is wrong.
"""

from __future__ import annotations

from typing import Any

from dslab.sim import Simulation, System, Trace
from dslab.sim.diagnosis import what_goes_round
from dslab.sim.errors import StormError

MOST_IN_TRANSIT = 5_000  # messages at once; a large system may have `MOST_PER_LINK` on each link instead
MOST_PER_LINK = 10


class FloodLimited(Simulation):
    """A simulation that raises StormError if too many messages are in transit at once."""

    def _look(self, done: int, check_at: int, until_us: int) -> int:
        check_at = super()._look(done, check_at, until_us)
        most = max(MOST_IN_TRANSIT, MOST_PER_LINK * len(self.hosts) ** 2)
        # The heap also holds timers and actions. A message's entry names its sender.
        if len(self.heap) > most and sum(type(source) is str for _, _, _, source, _, _ in self.heap) > most:
            raise StormError(what_goes_round(self))
        return check_at


def simulate_until_flood(system: System, *, seed: int, schedule: Any, until: float, budget: int) -> Trace:
    """Runs a system as `simulate` does, but also gives up on a flood."""
    with FloodLimited(system, seed, schedule, budget=budget) as simulation:
        trace = simulation.run(until).trace()
    simulation.discard()
    return trace
