"""Finds dead ends: states in which a goal does not hold, and never will, however far the bounds are raised.

Only states *at rest* are looked at: every request is made, no more servers are faulty than the system tolerates, and no
message would change anything. If no timer runs either, the run has ended. Otherwise a small second search lets timers
run out without a bound. It keeps every message for ever, which only adds runs, and makes endless retries finite.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from functools import wraps
from itertools import combinations, islice
from typing import Any

from dslab.sim import DslabError, ScheduleError, World
from dslab.sim.wording import count

from ..invariants import has_recovered, outcome_of_error
from .bounds import Bounds
from .handlers import OrderMatters
from .judge import HOLDS, Broken, Judge
from .levels.tables import Parents
from .space import Space
from .symmetry import Symmetry

STATES_AHEAD = 300  # that are searched beyond the bounds, from one state
ALL_AHEAD = 20_000  # from all states together
MOST_ENDS = 20_000  # that are looked at for a remark, which decides nothing


def states_at_rest(space: Space, states: Mapping[int, Any], tolerates: int) -> Iterator[int]:
    """Yields the states with at most so many faulty servers in which only a timer or a fault can change anything."""
    flights, bounds = space.flights, space.bounds
    inboxes = [0] * len(space.names)
    if not flights.kept:
        for message, (_, target, _) in enumerate(flights.messages):
            inboxes[space.index[target]] |= flights.first_bit(message)
    awaited = sum(
        inbox
        for inbox, name, locals_ in zip(inboxes, space.names, space.locals)
        if name not in space.system.absent and (not tolerates or all(local.up for local in locals_[1:]))
    )
    quiet = states.without(awaited) if isinstance(states, Parents) else (at for at in states if not at & awaited)
    joining = {join["node"] for join in bounds.joins}
    for state in quiet:
        faulty = set(bounds.traitors)
        for i, name in enumerate(space.names):
            number = space.number(state, i)
            if space.locals[i][number].up:
                if state & inboxes[i]:
                    break
            elif number:
                faulty.add(name)
            elif name in joining:
                break
        else:
            if (
                len(faulty) <= tolerates
                and space.ledger.has_made_all_requests((state & space.low) >> space.used_shift)
                and _ignores_messages(space, state)
            ):
                yield state


def _ignores_messages(space: Space, state: int) -> bool:
    flights = space.flights
    for message in flights.of(state):
        arrivals, i, *_ = flights.by_bit[flights.first_bit(message) >> space.net_shift]
        local = space.number(state, i)
        try:
            outcomes = arrivals[local] if arrivals and local in arrivals else space.arrival(message, local, state)
        except (DslabError, OrderMatters):  # in a state that the budget left unexpanded
            return False
        if any(outcome.delta or outcome.sends & ~state for outcome in outcomes):
            return False
    return True


def has_timers(space: Space, state: int) -> bool:
    """Whether a timer runs at any node."""
    return any(locals_[space.number(state, i)].timers for i, locals_ in enumerate(space.locals))


def missed_goals(space: Space, states: Mapping[int, Any]) -> list[str]:
    """Returns the names of the search's goals without which some run ends. It looks at the first ends only."""
    if space.flights.kept:  # every state may be an end, and none can be ruled out by its bits
        states = dict.fromkeys(islice(states, MOST_ENDS))
    ends = [state for state in islice(states_at_rest(space, states, 0), MOST_ENDS) if not has_timers(space, state)]
    missed = []
    for goal in space.judge.goals:
        judge = Judge(space.system, [], [goal], space.judge.kept)
        for state in ends:
            history = judge.adopt(space.judge.notes(space.memory(state))[: len(judge.always)])
            _, met = judge.judge(space.views(state), space.names[0], history)
            if not met and not judge.follows_events and not judge.unjudged():
                missed.append(goal.__name__)
                break
    return missed


def as_observer(goal: Callable[..., Any]) -> Callable[..., None]:
    """Returns a safety property that never breaks, and notes whether the goal holds, or why it cannot be judged."""

    @wraps(goal)
    def observe(world: World) -> None:
        notes = world.memory
        world.memory = notes.setdefault("own", {})
        try:
            notes[HOLDS] = has_recovered(goal(world))
        except Exception as error:  # as on a trace, it counts only at the end
            outcome = outcome_of_error(goal, False, error)
            notes[HOLDS] = outcome[1].text if outcome else False
        world.memory = notes

    return observe


class Goal:
    """One of a system's `after_faults`, whose observers are the first safety properties of a search.

    Attributes:
        has_held: whether it was true in any state that was asked about.
        obstacle: why it could not be judged in one of them, or None.
        undecided: the states at rest without it whose future was too large to search.
    """

    def __init__(self, space: Space, index: int) -> None:
        self.space, self.function = space, space.system.after_faults[index]
        self._place = space.judge.always.index(space.judge.safety[index])
        self.obstacle: str | None = None
        self.has_held = False
        self.undecided: set[int] = set()
        self._beyond: Space | None = None
        self._hopeful: set[int] = set()  # states of `_beyond` that lead to the goal
        self._left = ALL_AHEAD

    def holds(self, space: Space, state: int) -> bool | str | None:
        """Returns what the observer has noted in this state."""
        noted: bool | str | None = space.judge.notes(space.memory(state))[self._place].get(HOLDS)
        self.has_held |= noted is True
        return noted

    def fails(self, space: Space, state: int) -> bool:
        """Whether the property can be judged in this state, and is not met."""
        return self.holds(space, state) is False and self.function.__name__ not in space.judge.unjudged()

    def dead_end(self, at_rest: Iterable[int], symmetry: Symmetry | None) -> int | None:
        """Returns the first of these states that is a dead end, or None."""
        for state in at_rest:
            if symmetry is not None:
                self._check_symmetry(state, symmetry)
            if isinstance(why := self.holds(self.space, state), str) and not has_timers(self.space, state):
                self.obstacle = why
            if self.fails(self.space, state) and (not has_timers(self.space, state) or self._is_hopeless(state)):
                return state
        if self.undecided and not self.obstacle:
            self.obstacle = (
                f"in {count(len(self.undecided), 'state')} where the goal did not hold, only timers remained, and the "
                "search cannot tell whether they lead to the goal; try find_failure"
            )
        return None

    def _check_symmetry(self, state: int, symmetry: Symmetry) -> None:
        for group in symmetry.groups:
            for first, second in combinations(group, 2):
                mirrored = symmetry.rename(state, {first: second, second: first})
                if self._asked_again(state) != self._asked_again(mirrored):
                    raise ScheduleError(
                        f"symmetry: {self.function.__name__} distinguishes {first} from {second}, so they are not "
                        "interchangeable; search without symmetry"
                    )

    def _asked_again(self, state: int) -> bool:
        with suppress(Broken):
            state ^= self.space.judgement(0, state)[0]
        return self.fails(self.space, state)

    def _is_hopeless(self, state: int) -> bool:
        """Whether it is certain that no number of timeouts leads to the goal."""
        if self._beyond is None:
            self._beyond = self.space.within(Bounds(timeouts=None, traitors=self.space.bounds.traitors, kept=True))
        beyond = self._beyond
        root = beyond.adopted(self.space, state)
        seen, queue = {root}, deque([root])
        while queue and len(seen) <= STATES_AHEAD and self._left:
            if queue[0] in self._hopeful or not self.fails(beyond, queue[0]):
                self._hopeful.add(root)
                return False
            self._left -= 1
            try:
                with self.space.helped_by(beyond):
                    following = [new for new in dict.fromkeys(beyond.successors(queue[0])) if new not in seen]
            except (Broken, DslabError, OrderMatters):  # what goes wrong beyond the bounds is not reported
                break
            seen.update(following)
            queue.popleft()
            queue.extend(following)
        if queue:
            self.undecided.add(state)
        return not queue
