"""Steers a run by what has happened in it, and shortens one that fails. Its actions are a schedule that repeats it."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Generic, TypeVar

from dslab.sim import DslabError, Simulation, System, Trace, simulate
from dslab.sim.case import Case
from dslab.sim.debuggers import no_breakpoints

from .exercises.printed import Printed
from .shrink import shortest

MOST_EVENTS = 50_000
Failure = TypeVar("Failure")


class _Steered(Simulation):
    """It is stopped hundreds of times. So it looks for shared objects only when its events have doubled."""

    stops_storms = True
    _looked = 0

    def _check_sharing(self, until_us: int) -> None:
        if self.events_done > 2 * self._looked:
            self._looked = self.events_done
            super()._check_sharing(until_us)


def steerable(system: System, seed: int) -> Simulation:
    """Returns a simulation that is cheap to stop often."""
    return _Steered(system, seed, budget=MOST_EVENTS)


class Steering:
    """A run in progress.

    Attributes:
        catcher: gets the number, source and target of each new message, and whether it is a copy.
    """

    def __init__(self, simulation: Simulation) -> None:
        self.simulation, system = simulation, simulation.system
        assert self.simulation.recorder is not None
        self.recorder = self.simulation.recorder
        self.servers, self.clients = list(system.servers), system.clients
        self.majority = len(self.servers) // 2 + 1
        self.catcher: Callable[[int, str, str, bool], None] | None = None
        self._seen = 0

    @property
    def now(self) -> float:
        """The time of the next action, in ms."""
        whole, rest = divmod(self.simulation.now_us, 1000)
        return self.simulation.now_us / 1000 if rest else whole

    def do(self, verb: str, **arguments: Any) -> None:
        """Adds an action at the present time."""
        self.simulation.plan({"at": self.now, "do": verb, **arguments})

    def sleep(self, ms: float, until: Callable[[], object] = lambda: False) -> bool:
        """Runs for so long, or until something is true; returns whether it is."""
        reached = False

        def look(_: object = None) -> bool:
            nonlocal reached
            self.catch()
            reached = bool(until())
            return reached

        if not look():
            self.simulation.run(self.now + ms, look)
        return reached

    def catch(self) -> None:
        """Gives the catcher the messages that were sent since the last call."""
        if self.catcher:
            for number in range(self._seen, len(self.recorder.messages)):
                message = self.recorder.message_at(number)
                self.catcher(number, message.source, message.target, message.copy_of is not None)
        self._seen = len(self.recorder.messages)

    def release(self, numbers: Iterable[int]) -> None:
        """Lets held messages fly on."""
        for number in numbers:
            self.do("release", message=number)

    def play(self, steer: Callable[[], None]) -> tuple[Trace, DslabError | None]:
        """Steers the run to its end. Returns its trace, and the error that has stopped it, if any."""
        with self.simulation:
            try:
                steer()
            except DslabError as error:
                return _stopped(error)
            return self.simulation.trace(), None


def _stopped(error: DslabError) -> tuple[Trace, DslabError]:
    """Returns the run up to an error. Raises NotImplementedError for an untouched stub."""
    if isinstance(error.__cause__, NotImplementedError):
        raise error.__cause__ from None
    if getattr(error, "trace", None) is None:
        raise error
    return error.trace, error


class Shortening(Generic[Failure]):
    """Keeps the latest failure that is of the same kind as the first, and what the answer has printed in its run."""

    def __init__(self, failure: Failure, kind: Callable[[Failure], object], printed: Printed) -> None:
        self.best, self._kind, self._printed = failure, kind, printed

    @no_breakpoints()
    def attempt(self, play: Callable[[], Failure | None]) -> Failure | None:
        """Plays another run, and returns its failure if that is kept."""
        before = self._printed.state()
        self._printed.begin()
        if (found := play()) is None or self._kind(found) != self._kind(self.best):
            self._printed.restore(before)
            return None
        self.best = found
        return found

    def fewer_actions(self, system: System, case: Case, judge: Callable[[Trace, DslabError | None], Failure | None],
                      attempts: int) -> Case:
        """Leaves out the actions that the failure does not need, within so many runs."""
        def replay(run: Case) -> Failure | None:
            try:
                trace = simulate(system, seed=run.seed, schedule=run.schedule, until=run.until, budget=MOST_EVENTS)
            except DslabError as error:
                return judge(*_stopped(error))
            return judge(trace, None)

        self.attempt(lambda: replay(case))      # drops what was printed long after the failure
        return shortest(case, self.best, lambda run: self.attempt(lambda: replay(run)), attempts=attempts)[0]
