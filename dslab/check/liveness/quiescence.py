"""Tells when a system has nothing left to do, so that a check need not simulate its heartbeats to the end of a case."""

from __future__ import annotations

from dslab.sim.schedule import to_us
from dslab.sim.simulation import Simulation

ROUTINE = frozenset({"deliver", "drop", "timer"})  # kinds of events that need not change anything


class Rest:
    """A `stop` for one recorded run: true once the system is at rest.

    That is when the schedule is over, no action is waiting for a message, every request is answered, and nothing
    that a node shows or saves has changed for some time. Every message and timer that was under way at the last
    change must have been due, too.

    Args:
        ms: how long nothing must change.

    Attributes:
        reached: whether it has stopped the run.
    """

    def __init__(self, ms: float) -> None:
        self.reached = False
        self._calm_us = to_us(ms)
        self._from_us: int | None = None  # the last action
        self._until_us = 0  # the rest begins after this, unless something changes
        self._seen = 0  # events

    def __call__(self, run: Simulation) -> bool:
        if self._from_us is None:
            self._from_us = to_us(max((action["at"] for action in run.schedule), default=0))
        if run.now_us < self._from_us:
            return False
        if self._has_changed(run):
            self._until_us = max([run.now_us + self._calm_us, *(entry[0] for entry in run.heap)])
        elif run.now_us > self._until_us:
            is_waiting = any(link.planned for host in run.hosts.values() for link in host.links.values())
            self.reached = not is_waiting and all(operation["completed_us"] is not None for operation in run.history)
        return self.reached

    def _has_changed(self, run: Simulation) -> bool:
        """Whether anything but routine has happened since the last look; starting a timer ("@name") is routine."""
        assert run.recorder is not None
        first, self._seen, patches = self._seen, len(run.recorder.events), run.recorder.patches
        for i, kind in enumerate(run.recorder.select_events("kind", start=first), first):
            if kind not in ROUTINE:
                return True
            for change in patches.get(i, ()):
                if change[0][0] != "@":
                    return True
        return False
