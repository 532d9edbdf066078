"""A run of one of the course's systems that stops before it takes all of the machine's memory."""

from __future__ import annotations

from typing import Any

from dslab.common.limits import RUN_MESSAGES, RUN_VALUES

SETTLED_MS = 30_000     # after the last action; what the course's systems still do then, they go on doing


class TooLargeError(Exception):
    """The run would pass a limit; one sentence names it."""


class _Size:
    """Counts, after each event, what the trace holds."""

    def __init__(self, recorder: Any) -> None:
        self.recorder, self.values = recorder, 0

    def __call__(self, _: object) -> bool:
        for change in self.recorder.patches.get(self.recorder.open, ()):
            self.values += len(change[-1]) if isinstance(change[-1], dict | list) else 1
        return bool(self.passed)

    @property
    def passed(self) -> str:
        """The limit that is passed, if one is."""
        return (f"{RUN_VALUES:,} recorded values" if self.values > RUN_VALUES else
                f"{RUN_MESSAGES:,} messages" if len(self.recorder.messages) > RUN_MESSAGES else "")


def simulated(system: Any, seed: int, schedule: list[Any], until: int) -> Any:
    """The trace that `simulate` gives.

    Raises:
        TooLargeError: it would be too large or too long.
    """
    from dslab.sim import BudgetError, Simulation
    from dslab.sim.commands import warn_of_commands

    run = Simulation(system, seed, schedule)
    warn_of_commands(run.schedule, system)
    size, settled = _Size(run.recorder), max((action["at"] for action in run.schedule), default=0) + SETTLED_MS

    def go_on(to: float) -> int:
        try:
            run.run(min(to, until), size)
        except BudgetError:
            if run.events_done <= run.budget:
                raise
        if passed := size.passed or (f"{run.budget:,} events" if run.events_done > run.budget else ""):
            raise TooLargeError(f"the run is too large: it exceeds the limit of {passed} at {run.now_us // 1000:,} of "
                                f"{until:,} ms; reduce --nodes or --until")
        return run.events_done

    with run:
        before = go_on(settled)
        rate = (go_on(settled + SETTLED_MS) - before) / SETTLED_MS
        if rate * (until - settled) > 2 * run.budget:
            raise TooLargeError(f"the run is too long: it would exceed the limit of {run.budget:,} events at about "
                                f"{round(settled + (run.budget - before) / rate, -3):,.0f} ms; reduce --until")
        go_on(until)
    return run.trace()
