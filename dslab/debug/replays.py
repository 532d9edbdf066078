"""Runs a system again, and traces the events that are wanted and not yet known."""

from __future__ import annotations

import sys
from collections import defaultdict, deque
from collections.abc import Iterator
from contextlib import suppress
from itertools import zip_longest
from operator import itemgetter
from types import FrameType
from typing import Any

from dslab.check.exercises.printed import Printed, captured
from dslab.sim import BudgetError, DeterminismError, DslabError, Simulation, System, Trace
from dslab.sim.collector import uncollected
from dslab.sim.records import records_of
from dslab.sim.schedule import to_us
from dslab.sim.simulation import BUDGET
from dslab.sim.watchdog import HandlerTimeout

from .recording import Execution, Recording, Send, Step
from .sources import Sources
from .state import State
from .tracer import Tracer, is_handler
from .watchpoints import Snapshots, text

MOST_EVENTS = 10_000        # that one replay traces
MOST_STEPS = 100_000        # that a recording keeps


class _Output(Printed):
    tracer: Tracer | None = None

    def write(self, text: str) -> int:
        if self.tracer:
            self.tracer.print(text)
        return len(text)


class _Replay(Simulation):
    """Traces the events from `first` to before `end`, and keeps those from `oldest` on."""

    def __init__(self, system: System, trace: Trace, previous: Recording | None, focus: int, endless: bool,
                 window: int) -> None:
        self.tracer: Tracer | None = None
        super().__init__(system, trace.seed, trace.schedule, budget=max(BUDGET, 2 * len(trace)))
        assert self.recorder
        self.log, self.output, self.snapshots = self.recorder, _Output(), Snapshots()
        self.states = {node: State(self.snapshots) for node in system.nodes}
        self.executions: dict[int, Execution] = {}
        self.senders: dict[int, Step] = {}
        self.timers: dict[tuple[str, str], Step] = {}
        self.unsent: dict[tuple[str, str], deque[tuple[Step, Send]]] = defaultdict(deque)
        self.matched = self.size = 0
        self.focus, self.endless = focus, len(trace) - 1 if endless else None
        self.oldest = self.first = max(0, min(len(trace) - window, focus - window // 2))
        self.end = min(len(trace), self.first + window)
        if not previous or previous._code.system is not system or not self._take_over(previous, trace):
            self.sources = Sources(system)      # only now, since a simulation compiles the user's functions again

    def _take_over(self, previous: Recording, trace: Trace) -> bool:
        start, stop = previous.events.start, min(previous.events.stop, _common_events(previous.trace, trace), self.end)
        if stop <= max(start, self.first) or start > self.first and self.focus < previous.events.stop - 1:
            return False
        self.sources, self.oldest, self.first = previous._code, start, stop
        for event, execution in previous.executions.items():
            if event < stop:
                self._keep(event, execution)
                for step in execution.steps:
                    for write in step.writes:
                        self.states[step.node].remember(step, write.path)
        return True

    @property
    def handling(self) -> Any:
        """The simulator sets this before each handler."""
        return self._handling

    @handling.setter
    def handling(self, entry: Any) -> None:
        self._handling = entry
        if entry:
            sys.settrace(None)
            self.end_event()
            if self.first <= len(self.log.events) <= self.end:
                sys.settrace(self._on_call)

    def _check_sharing(self, until_us: int) -> None:
        """The first run has done that."""

    def _on_call(self, frame: FrameType, *_: object) -> Any:
        function = self.sources.traced(frame)
        if not self.tracer or not self.tracer.calls:
            if function is None:
                return None
            if not is_handler(frame):
                function.runs_unseen = True
                return None
            if not self._handling or not self.first <= self.log.open < self.end:
                return None
            host = self._handling[2]
            self.states[host.id].refresh(host.node)     # the simulator's own changes, such as the state from the disk
            self.tracer = self.output.tracer = self.tracer or self._begin_event()
        return self.tracer.on_call(frame, function)

    def _begin_event(self) -> Tracer:
        _, _, host, source, payload, message = self._handling
        self.match_messages()
        cause = self.timers.get((host.id, payload)) if source is None else self.senders.get(message)
        event, state = self.log.open, self.states[host.id]
        execution = Execution(host.id, cause, state.summary()[0], {})
        return Tracer(event, execution, state, self.snapshots, self.sources, event == self.endless)

    def end_event(self, error: BaseException | None = None) -> None:
        """Keeps what the last handler did, and makes room on the side that is farther from the focus."""
        if not (tracer := self.tracer):
            return
        self.tracer = self.output.tracer = None
        tracer.finish(error)
        if tracer.steps:
            self._keep(tracer.event, tracer.execution)
        while self.size > MOST_STEPS and self.oldest < tracer.event:
            if tracer.event - self.focus >= self.focus - self.oldest:
                self.end = tracer.event + 1
                break
            if dropped := self.executions.pop(self.oldest, None):
                self.size -= len(dropped.steps)
                for step in dropped.steps:      # or later steps would keep their whole past alive
                    step.id, step.data, step.writes = -1, (), ()
            self.oldest += 1

    def _keep(self, event: int, execution: Execution) -> None:
        self.executions[event] = execution
        self.size += len(execution.steps)
        for step, send in execution.sends:
            self.unsent[step.node, send.target].append((step, send))
        for step in execution.steps:
            for name in step.timers:
                self.timers[step.node, name] = step

    def match_messages(self) -> None:
        """Finds the senders of new messages. They leave in order, but may wait for the disk, or die in a crash."""
        fresh = self.log.select_messages("source", "target", "body", "sent_event", "copy_of", start=self.matched)
        for number, (source, target, message, left, original) in enumerate(fresh, self.matched):
            if original in self.senders:
                self.senders[number] = self.senders[original]
            elif original is None and left is not None and (waiting := self.unsent.get((source, target))):
                earliest, event = left, self.log.event_at(left)
                while event.kind in ("write", "invoke", "complete") and event.cause is not None:
                    earliest, event = event.cause, self.log.event_at(event.cause)
                while waiting and waiting[0][0].event < earliest:
                    waiting.popleft()
                if waiting and earliest >= self.oldest:
                    step, send = waiting[0]
                    if step.event <= left and send.message.startswith(f"{type(message).__name__}("):
                        self.senders[number] = waiting.popleft()[0]
        self.matched = len(self.log.messages)


def _equal_events(first: Trace, second: Trace) -> int:
    """Counts the events at the beginning that have the same moment, message and effect on what is shown."""
    for event, (old, new) in enumerate(zip(_facts(first), _facts(second))):
        with suppress(Exception):       # the `==` of the user's dataclass
            if old == new:
                continue
        if text(old) != text(new):
            return event
    return min(len(first), len(second))


def _facts(trace: Trace) -> Iterator[tuple[Any, ...]]:
    records = records_of(trace)
    bodies = list(records.select_messages("body"))
    for event, (time, kind, node, message) in enumerate(records.select_events("time_us", "kind", "node", "message")):
        yield time, kind, node, None if message is None else bodies[message], records.patches.get(event)


def _common_events(old: Trace, new: Trace) -> int:
    """Counts the events before the first moment at which the inputs of two runs differ."""
    moments = [old.until_us if old.seed == new.seed else 0]
    for pair in zip_longest(*(sorted(trace.schedule, key=itemgetter("at")) for trace in (old, new))):
        if repr(pair[0]) != repr(pair[1]):
            moments += [to_us(action["at"]) for action in pair if action]
            break
    return min(records_of(old).count_events_before(min(moments)), _equal_events(old, new))


def replay(system: System, trace: Trace, *, error: DslabError | None = None, previous: Recording | None = None,
           event: int | None = None, window: int | None = None) -> Recording:
    """Records each statement that the nodes ran in a known run.

    Args:
        error: what ended that run. With it, an endless loop need not be waited for again.
        previous: a recording of this system. It hands over what both runs have in common; do not use it again.
        event: of a long run, the part around this event is kept, and not the end.
        window: the most events to trace, if fewer than usual will do.

    Raises:
        DeterminismError: the system does something else this time.
    """
    endless = isinstance(error, BudgetError) and isinstance(error.__context__, HandlerTimeout)
    focus, outer, raised = len(trace) - 1 if event is None else event, sys.gettrace(), None
    window = window or MOST_EVENTS
    with uncollected(), _Replay(system, trace, previous, focus, endless, window) as run, captured(run.output):
        sys.settrace(None)      # in this frame, since coverage.py counts calls and returns
        try:
            run.run(trace.until_us / 1000, lambda _: len(run.log.events) >= run.end)
        except DslabError as failure:
            error, raised = error or failure, failure.__context__
        finally:
            sys.settrace(outer)
        run.end_event(raised)
        run.match_messages()
        again = run.log.trace(trace.until_us)
        if (equal := _equal_events(trace, again)) < run.end:
            raise DeterminismError(f"the replay differs from this run from event {equal + 1} onwards. If you have "
                                   "changed the code, open a new lab. If not, look for state that persists between "
                                   "runs") from raised
        return Recording(again if len(again) == len(trace) else trace, run.sources, range(run.oldest, run.end),
                         run.executions, run.senders, error)


def record(system: System, *, seed: int, schedule: Any = (), until: float = 10_000, budget: int = BUDGET,
           window: int | None = None) -> Recording:
    """Runs a system as `simulate` does, and keeps each statement that its nodes ran. An error is kept, not raised.

    Example:
        >>> from dslab import raft
        >>> record(raft.cluster(3), seed=1, until=500).last_write("n1", "term").after
        '1'
    """
    error = None
    with Simulation(system, seed, schedule, budget=budget) as simulation, captured():
        try:
            simulation.run(until)
        except DslabError as failure:
            error = failure
    return replay(system, simulation.trace(), error=error, window=window)
