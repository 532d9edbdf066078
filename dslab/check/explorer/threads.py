"""Searches every order of the steps of threads, and says what it found in terms of reads, writes and locks."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

from dslab.sim import NodeError, ScheduleError, System, Violation
from dslab.sim.case import Case
from dslab.sim.threads import in_order
from dslab.sim.threads.properties import all_end, lock_wait
from dslab.sim.threads.replay import NOT_WRITTEN
from dslab.sim.threads.system import NODE
from dslab.sim.wording import listed

from ..invariants import Verdict, sentence_of, title_of
from .counterexample import NO_HANDLER_FAILS, case_of
from .cycles import fair_cycle, once_round
from .exploration import EXHAUSTED, VIOLATED, Exploration
from .explore import explore
from .retrace import path

GROWING = 8                     # different values of one cell or variable
REPEATED = 50                   # steps round a cycle that its lab shows


def explore_threads(system: System, *, states: int = 30_000, depth: int = 300) -> Orders:
    """Tries every interleaving of the threads' steps, and returns a shortest one that fails, if there is any.

    An interleaving fails if it violates a property, or if the threads never finish although each keeps getting its
    turn.

    Args:
        system: the threads and their shared memory, as created by `Threads(...)`.
        states, depth: the search gives up after this many states, or after this many steps in one interleaving.

    Returns:
        An `Orders` object, whose `text` says what went wrong and whose `order` names the thread of each step. Pass this
        object to `show_counterexample` to watch the run.

    Raises:
        DslabError: an argument is wrong, or a property cannot be judged.

    Example:
        >>> from dslab import Threads, explore_threads
        >>> def add(memory):
        ...     memory["x"] += 1
        >>> explore_threads(Threads({"x": 0}, t1=add, t2=add, ends={"x": 2}))
        The search found an order of steps that fails:
           1. t1 reads 0 from x
           2. t2 reads 0 from x
           3. t1 writes 1 to x
           4. t2 writes 1 to x
        Then x ends as 1, not 2.
    """
    if not isinstance(system, System) or system.shown_as != {NODE: ("threads",)}:
        raise ScheduleError('explore_threads takes a system such as Threads({"x": 0}, t1=add, t2=add)')
    found = explore(system, timeouts=None, states=states, depth=depth)
    for name, why in found.not_evaluable.items():
        raise NodeError(f"the property {name} could not be judged: {why}")
    return Orders(found)


class Orders:
    """The result of `explore_threads`. It is true only if the search has passed.

    To watch a failing interleaving in a lab, pass it to `show_counterexample`.

    Attributes:
        result: "exhausted", "violated" or "budget spent".
        fault: "" if nothing is wrong, or the name of the property that failed. It can also be "all_wait" or "one_waits"
            if several threads or a single thread wait forever, "livelock" if steps can repeat forever without any
            thread ending, or "too_large" if the search gave up.
        text: a description of what is wrong.
        order: the failing interleaving, as the name of the thread that takes each step.
        states: how many states the search visited.
        system, case, verdict: the system, the scenario that replays the failure, and the verdict on the property.
    """

    def __init__(self, found: Exploration) -> None:
        self._found = found
        self.system, self.states = found.space.system, found.states
        self.result, self.verdict = found.result, found.verdict
        self.fault = self.text = ""
        self.order: tuple[str, ...] = ()
        self.case: Case | None = found.case
        if found.verdict and found.verdict.violation and found.case:
            self.fault, self.text = found.verdict.name, found.verdict.violation.text
            if self.fault == NO_HANDLER_FAILS:
                raise NodeError("a thread never reaches its next step; look for a line that never finishes")
            self.order = tuple(action["timer"] for action in found.case.schedule)
        elif found.result != EXHAUSTED:
            self.fault, self.text = "too_large", f"the search stopped after {found.states:,} states{self._growing()}"
        else:
            self._look_for_cycles()
        for goal in self.system.eventually:
            if not self.fault and not found.goals[goal.__name__]:
                self.fault, self.text = goal.__name__, f"there is no order in which {title_of(goal).lower()}"

    def __bool__(self) -> bool:
        return self.passed

    @property
    def passed(self) -> bool:
        """Whether every interleaving was tried and none failed."""
        return not self.fault

    @property
    def unwritten(self) -> bool:
        """Whether a thread has reached the stub of an exercise."""
        return self.text.endswith(NOT_WRITTEN)

    def results(self) -> list[dict[str, Any]]:
        """Returns the distinct final contents of memory that the search has found."""
        ends = self._found.space.goal_states[self.system.eventually.index(all_end)]
        return [dict(cells) for cells in dict.fromkeys(self._memory(state).cells for state in ends)]

    def steps(self) -> list[str]:
        """The order that goes wrong, as numbered lines."""
        state, lines = next(iter(self._found.parents), 0), []
        for number, name in enumerate(self.order, 1):
            memory, state = self._memory(state), self._next(state)[name]
            inside = f" (in {memory.threads[name]['calls'][-1][0]})" if len(memory.program["source"]) > 1 else ""
            printed = self._memory(state).threads[name]["printed"].strip()
            lines.append(f"  {number:2}. {name} {_told(memory.cells, *memory.threads[name]['next'])}{inside}"
                         + (f", then prints {printed!r}" if printed else ""))
        return lines

    def __repr__(self) -> str:
        if self.passed:
            return f"The search tried every order of the steps ({self.states:,} states) and found no failure."
        if self.unwritten:
            return f"{self.text}."
        if self.result != VIOLATED:
            return f"The result is inconclusive: {self.text}."
        if not self.order:
            return f"The program fails before its first step: {self.text}."
        return "\n".join(["The search found an order of steps that fails:", *self.steps(), f"Then {self.text}."])

    def _memory(self, state: int) -> Any:
        return self._found.space.views(state)[NODE].state

    def _next(self, state: int) -> dict[str, int]:
        return {step.what: new for step, new in self._found.space.steps(state)}

    def _look_for_cycles(self) -> None:
        space = self._found.space
        graph = {state: {step.what: space.after(step, new) for step, new in space.steps(state)}
                 for state in self._found.parents}
        cycle = fair_cycle(graph)
        if cycle is None:
            return
        self.order = tuple(str(deed.timer) for deed in path(self._found, cycle.states[0]))
        memories = [self._memory(state) for state in cycle.states]
        left = [name for name, thread in memories[0].threads.items() if thread["next"]]
        again = once_round(graph, cycle)
        if cycle.closed:
            self.fault, self.text = "all_wait" if len(left) > 1 else "one_waits", _waiting(left, memories)
        else:
            self.order += again
            self.fault, self.text = "livelock", f"the last {len(again)} steps can repeat forever, and no thread ends"
        schedule = in_order(*self.order, *(again * REPEATED)[:REPEATED])
        self.result, self.case = VIOLATED, case_of(self.system, "never-ends", schedule)
        self.verdict = Verdict(all_end.__name__, title_of(all_end), sentence_of(all_end), "eventually", VIOLATED,
                               violation=Violation(self.text))

    def _growing(self) -> str:
        """Names the cell or variable that had most values, if new ones still came in the search's second half."""
        first_seen: dict[str, dict[str, int]] = defaultdict(dict)
        for place, state in enumerate(self._found.parents):
            for name, value in _values(self._memory(state)):
                first_seen[name].setdefault(repr(value), place)
        growing = {name: len(places) for name, places in first_seen.items()
                   if len(places) >= GROWING and max(places.values()) > self.states / 2}
        if not growing:
            return "; use fewer steps, variables or threads"
        return (f", and `{max(growing, key=growing.__getitem__)}` was still growing; remove it, or end its loop after "
                "2 or 3 iterations")


def _values(memory: Any) -> Iterator[tuple[str, Any]]:
    yield from memory.cells.items()
    for thread in memory.threads.values():
        yield from thread["variables"].items()


def _told(cells: dict[str, Any], verb: str, name: str, *values: Any) -> str:
    if verb in ("acquire", "release"):
        return f"{'acquires' if verb == 'acquire' else 'releases'} the lock {name}"
    if verb == "compute":
        return f"computes {values[0]!r}" if values else "computes"
    if verb == "write":
        return f"writes {values[0]!r} to {name}"
    writes = verb == "test_and_set" or verb == "compare_and_set" and cells[name] == values[0]
    return f"reads {cells[name]!r} from {name}" + (f" and writes {values[1] if values else True!r}" if writes else "")


def _waiting(names: Sequence[str], memories: Sequence[Any]) -> str:
    """Says what threads do in states that they never leave."""
    parts = []
    for name in names:
        views = [memory.threads[name] for memory in memories]
        reads = [view for view in views if view["next"][0] in ("read", "test_and_set", "compare_and_set")]
        if all(name in memory.waiting for memory in memories):
            parts.append(lock_wait(memories[0], name))
        elif reads:
            lines = [str(line) for line in sorted({view["calls"][-1][1] for view in reads})]
            parts.append(f"{name} keeps reading {listed(dict.fromkeys(view['next'][1] for view in reads))} on "
                         f"line{'s' * (len(lines) > 1)} {listed(lines)}")
        else:
            parts.append(f"{name} keeps returning to line {views[0]['calls'][-1][1]}")
    still = ". No cell will change again" if all(memory.cells == memories[0].cells for memory in memories) else ""
    return f"{listed(names)} wait{'s' * (len(names) == 1)} forever: {'; '.join(parts)}{still}"
