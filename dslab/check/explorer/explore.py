"""Explores a system: every order of deliveries, timers, crashes, restarts, losses, duplicates, requests and lies.

The nodes are the same classes that run in the simulator. Time is left out: any timer that runs may run out next, any
message in flight may arrive next, within bounds. What comes out is "exhausted" (every reachable state was seen and
every property held), "violated" (with the steps that lead there, as a case that replays in the simulator) or "budget
spent" (nothing was found in the part that was looked at, which proves nothing).

On a `fifo` network only the oldest message of a link may arrive next, unless the search has network="any number". It
may also vanish, beyond `losses`, if its receiver is down, its sender is Byzantine or the network has a `loss`.

Two states that differ in nothing but the order in which a dict was filled count as one, unless some handler does
something else when the dicts of its node are filled in another order; then the search begins again and the order
is part of the state. Two other orders are tried for each handler and state of its node: backwards, and the first
key last. That finds whoever asks for the first, the last or the middle one; a handler that treats these orders
alike and a third one not would escape. The order always counts in dicts of other types (OrderedDict, defaultdict,
Counter), in messages, in deques and in objects of other classes. Properties must not ask for the order of a dict.

What clients were told becomes part of the state where a property asks for it: what it notes of `world.recorded`,
or all of `world.history`.

Source of the method: explicit-state model checking, as in L. Lamport, "Specifying Systems", 2002, chapter 14, and
E. Michael et al., "Teaching Rigorous Distributed Systems With Efficient Model Checking", EuroSys 2019.
"""

from __future__ import annotations

import gc
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal

from dslab.check.grading_mode import is_grading
from dslab.common.memory import free_bytes
from dslab.sim import System
from dslab.sim.commands import warn_of_commands
from dslab.sim.errors import ScheduleError
from dslab.sim.guard import forbidden_calls
from dslab.sim.numpy_numbers import accepts_numpy
from dslab.sim.watchdog import watched

from ..liveness.expected_replies import are_replies_required, judge_silence
from ..liveness.tolerance import tolerance_request
from .bounds import Bounds
from .dead_ends import as_observer
from .exploration import EXHAUSTED, Exploration, Stage
from .handlers import OrderMatters
from .judge import NOTHING, Judge, PastMatters
from .levels.sweep import Unsuited
from .limits import (
    check_choices,
    check_numbers,
    checked_joins,
    checked_properties,
    checked_requests,
    checked_traitors,
)
from .search import Search
from .space import Space
from .symmetry import Symmetry

BYTES = 2_000_000_000       # of memory, unless another bound is given or less is free
FEWEST_BYTES = BYTES // 32  # however little is free, so that the small searches of checks always come to their end
REPLY_ADVICE = ("If the servers need timers to reply, raise `timeouts`. If they are silent by design, give the system "
                'replies="never"')


@accepts_numpy
def explore(system: System, *, requests: Sequence[Mapping[str, Any]] = (),
            timeouts: int | Mapping[str, int] | None = 0, crashes: int = 0, restarts: int = 0, losses: int = 0,
            duplicates: int = 0, joins: Sequence[Mapping[str, str]] = (),
            traitors: Mapping[str, Sequence[Mapping[str, Any]]] | None = None,
            network: Literal["once", "any number"] = "once",
            search: Literal["breadth-first", "depth-first", "random walk"] = "breadth-first",
            goals: Sequence[Callable[..., Any]] | None = None,
            always: Sequence[Callable[..., Any]] | None = None, start: Stage | None = None, states: int = 1_000_000,
            depth: int | None = None, memory: int | None = None, seed: int = 1, symmetry: bool = False,
            copying: Literal["touched", "deepcopy"] = "touched",
            progress: Callable[[Exploration], None] | None = None) -> Exploration:
    """Searches a system's states for a safety violation, or for a dead end where an `after_faults` goal is unmet.

    The search tries every order of events within the limits below. No property may depend on the order of dict keys.

    Args:
        system: the system to explore. Its delays are ignored, but a `fifo` network still delivers messages in order.
        requests: dicts such as {"command": "x=1", "to": "n1", "client": "c1"}. Each client sends its own in order.
        timeouts: how many timers may expire. Pass a total, {name: number} for a limit per name, or None for no limit.
        crashes, restarts, losses, duplicates: the maximum number of each of these faults in one run.
        joins: which absent servers may join, each once and at any time, such as {"node": "n4", "to": "n1"}.
        traitors: maps each Byzantine node to its lies, each a dict of message fields and their false values. For each
            message, the search tries the truth and each lie. A silent traitor is one whose messages never arrive.
        network: with "once", a message is gone once it is delivered. With "any number", it may arrive repeatedly.
        search: "breadth-first" finds a shortest counterexample; "depth-first" and "random walk" go deeper sooner.
        always, goals: the safety properties, and the goals that some run must reach. By default, the system's are used.
        start: states of an earlier search of this system to start from, such as `earlier.where("has_leader")`. The new
            search is exhaustive only if the earlier one was. Traitors stay traitors, but lie only as `traitors` allows.
        states, depth: the most states to visit (a random walk counts steps), and the most steps from the start.
        memory: the bytes that states may use. The default is 2 GB; outside grading, at most the free memory.
        seed: the seed of a random walk.
        symmetry: True treats two states as one if they differ only by a swap of the system's `interchangeable` nodes.
        copying: "deepcopy" copies every node at every step and caches nothing. It gives the same results, but slowly.
        progress: a function that is called periodically with the result so far.

    Returns:
        An `Exploration`. Ctrl-C stops the search and returns what it has found, with the result "budget spent".

    Raises:
        NodeError: a node does something that the search cannot model, such as reading the clock.
        ScheduleError: an argument is invalid.

    Example:
        >>> from dslab import explore, linearizable, local_reads
        >>> requests = [{"command": "x=1", "to": "n1", "client": "c1"}, {"command": "x", "to": "n2", "client": "c2"}]
        >>> found = explore(local_reads.cluster(2), requests=requests, always=[linearizable()])
        >>> found.passed, found.verdict.violation.text
        (False, 'c2 read x and received None, but the value could only have been 1 (written by c1)')
    """
    _check_types(system, start)
    memory = _default_memory() if memory is None else memory
    check_choices(network=network, search=search, copying=copying)
    safe = checked_properties("always", always, system.always, beside=system.after_faults)
    wanted = checked_properties("goals", goals, system.eventually)
    bounds = Bounds(checked_requests(requests, system), timeouts, crashes, restarts, losses, duplicates,
                    checked_traitors(traitors, system, start), network == "any number", checked_joins(joins, system))
    told = _told(bounds, joins) | {"network": network, "states": states, "depth": depth, "memory": memory}
    check_numbers(_numbers(told, seed), timeouts, system)
    return _search(system, bounds, safe, wanted, told, start=start, search=search, seed=seed, symmetry=symmetry,
                   naive=copying == "deepcopy", progress=progress, misread=warn_of_commands(bounds.requests, system))


def _check_types(system: object, start: object) -> None:
    if not isinstance(system, System):
        raise ScheduleError(f"explore takes a system such as raft.cluster(3), not {system!r}")
    if start is not None and not isinstance(start, Stage):
        raise ScheduleError(f'start must be the result of `earlier.where("name of a goal")`, not {start!r}')


def _default_memory() -> int:
    """Halve the usual bound until it fits, with a margin because a search only estimates its size."""
    if is_grading():    # a mark must not depend on what else the machine is doing
        return BYTES
    bound, room = BYTES, free_bytes() * 2 // 3
    while bound > max(room, FEWEST_BYTES):
        bound //= 2
    return bound


def _told(bounds: Bounds, joins: Sequence[Mapping[str, str]]) -> dict[str, Any]:
    """The bounds as plain data."""
    timeouts = dict(bounds.timeouts) if isinstance(bounds.timeouts, Mapping) else bounds.timeouts
    return {"requests": list(bounds.requests), "timeouts": timeouts, "crashes": bounds.crashes,
            "restarts": bounds.restarts, "losses": bounds.losses, "duplicates": bounds.duplicates,
            "joins": [dict(join) for join in joins], "traitors": {n: list(lies) for n, lies in bounds.traitors.items()}}


def _numbers(told: Mapping[str, Any], seed: int) -> dict[str, Any]:
    """Returns the arguments that must be whole numbers."""
    numbers = {name: told[name] for name in ("crashes", "restarts", "losses", "duplicates", "states", "memory")}
    return numbers | {"seed": seed, "depth": 0 if told["depth"] is None else told["depth"]}


def _search(system: System, bounds: Bounds, safe: Sequence[Callable[..., Any]], wanted: Sequence[Callable[..., Any]],
            told: dict[str, Any], *, start: Stage | None, search: str, seed: int, symmetry: bool, naive: bool,
            progress: Callable[[Exploration], None] | None, misread: str | None = None) -> Exploration:
    """Searches, and begins again whenever the order of dicts or the clients' past turns out to be part of the state."""
    earlier = start.earlier.space if start is not None else None
    ordered, kept = (False, NOTHING) if earlier is None else (earlier.ordered, earlier.judge.kept)
    safe = [*map(as_observer, system.after_faults), *safe]
    by_levels = True
    while True:
        space = Space(system, bounds, Judge(system, safe, wanted, kept), ordered=ordered, naive=naive)
        found = Exploration(space, search, told, start, Symmetry(space) if symmetry else None)
        found._misread = misread
        collecting = gc.isenabled()
        gc.disable()                       # there are no cycles among numbers, only many of them to look through
        try:
            with forbidden_calls(space.handlers), watched(space):
                Search(found, told["states"], told["depth"], told["memory"], seed, progress, by_levels).run()
            if found.result == EXHAUSTED:
                _note_untested(found)
            return found
        except Unsuited:
            by_levels = False
        except OrderMatters:
            ordered = True
        except PastMatters as matters:
            if earlier is not None:
                raise ScheduleError("start: a property depends on the clients' history, which the earlier search did "
                                    "not record: run that search with the same properties") from None
            kept = matters.kept
        finally:
            if collecting:
                gc.enable()


def _note_untested(found: Exploration) -> None:
    """Keeps an exhausted search from passing if it never saw a reply, or never required progress after a crash."""
    system, bounds = found.space.system, found.space.bounds
    if bounds.requests:
        # If only some requests go unanswered, the store does work, and the bounds are probably too tight for the rest.
        is_mute = not any(found.space.handlers.answers.values())
        if judge_silence(found.silence, by_default=is_mute and system.replies != "never"):
            # In a check the reader is a student, who can change neither the bounds nor the system.
            found._reply_advice = "This check requires replies" if are_replies_required() else REPLY_ADVICE
    if bounds.crashes or bounds.traitors:
        found._tolerance_request = tolerance_request(system)
