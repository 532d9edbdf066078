"""Plays the scenario of a failed check with another answer."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Literal, NamedTuple

from dslab.sim import DslabError, NodeError, System, Trace
from dslab.sim.case import Case

from ..floods import simulate_until_flood
from .feedback import CheckFailed
from .printed import Printed, captured, held_back

MOST_EVENTS = 100_000


class Attempt(NamedTuple):
    """One whole run of a scenario, before any shortening.

    Attributes:
        reached: False if the run never got to the state that the scenario aims at.
        recorded: its trace, if the judge has kept it.
    """

    system: System
    case: Case
    failure: CheckFailed | None = None
    reached: bool = True
    recorded: Trace | None = None

    def trace(self) -> Trace:
        """Returns the run, up to the error that ends it, if any."""
        if self.recorded is not None:
            return self.recorded
        try:
            with captured():
                return simulate_until_flood(self.system, seed=self.case.seed, schedule=self.case.schedule,
                                            until=self.case.until, budget=MOST_EVENTS)
        except DslabError as error:
            return error.trace


class Retry(NamedTuple):
    """What a judge leaves with a failure, so that it can be tried again.

    Attributes:
        first: the run that has failed.
        play: gets an answer, a seed, and what keeps the printed lines.
        kind: whether the faults follow the state of the run, have fixed times, or come from a search.
    """

    first: Attempt
    play: Callable[[Any, int, Printed], Attempt]
    kind: Literal["steered", "timed", "searched"]

    def attempt(self, answer: Any, seed: int) -> Attempt:
        """Plays one run. As in a check, a failure gets the last lines that were printed.

        Raises:
            CheckFailed: the answer fails without a run to show.
        """
        attempt = None
        try:
            with captured(), held_back() as printed:
                attempt = self.play(answer, seed, printed)
                if attempt.failure:
                    raise attempt.failure
        except CheckFailed as failed:
            if attempt is None or failed.system is None:
                raise
        return attempt


def can_be_shown(error: DslabError) -> bool:
    """Whether a lab can play the run up to this error: it has begun, and it ends."""
    trace = getattr(error, "trace", None)
    return isinstance(error, NodeError) and trace is not None and trace.until_us > 0


def timed_retry(system: System, case: Case, build: Callable[[Any], System],
                judge: Callable[[Any, System, Printed], object]) -> Retry:
    """Returns the retry of a fixed schedule. `build` makes an answer's system, and `judge` raises its failure."""
    def play(answer: Any, _seed: int, printed: Printed) -> Attempt:
        edited = build(answer)
        try:
            judge(answer, edited, printed)
        except CheckFailed as failed:
            return Attempt(edited, case, failed)
        return Attempt(edited, case)

    return Retry(Attempt(system, case), play, "timed")
