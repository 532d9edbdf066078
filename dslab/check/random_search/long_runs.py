"""Judges a run while it is still going on, if it grows unusually long.

A run is normally judged once, at its end. But a server that floods the network usually breaks a property within its
first events, and then takes seconds to use up the run's budget.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from dslab.check.assumptions import excuses
from dslab.check.invariants import VIOLATED, verdicts_on
from dslab.sim import Simulation

LONG_RUN = 5_000  # events; shorter runs are judged only at their end
LONGER = 4  # times as many events until the next look, so all looks together cost about as much as the final verdict


class AlreadyFailed(Exception):
    """Ends a run, and whatever drives it, because nothing that follows could change its verdict."""


class WatchedSimulation(Simulation):
    """A simulation that pauses after `next_look` events, and ends if it has violated a safety property by then."""

    next_look: float = LONG_RUN
    _paused = False

    def run(self, until: float, stop: Callable[[Simulation], bool] | None = None) -> Simulation:
        super().run(until, partial(self._stops, stop))
        while self._paused:
            self._paused, self.next_look = False, LONGER * self.next_look
            if self._has_failed():
                raise AlreadyFailed
            super().run(until, partial(self._stops, stop))
        return self

    def _stops(self, stop: Callable[[Simulation], bool] | None, _: Simulation) -> bool:
        if stop and stop(self):
            return True
        self._paused = self.events_done >= self.next_look
        return self._paused

    def _has_failed(self) -> bool:
        """An excused violation does not count, since the rest of its run may still reach a goal."""
        trace = self.trace()
        trace.schedule = sorted(self.schedule, key=lambda action: action["at"])
        verdicts = verdicts_on(trace, self.system.always, to_first=True)
        violated = next((verdict for verdict in verdicts if verdict.status == VIOLATED), None)
        return violated is not None and not excuses(self.system, trace, None, violated)
