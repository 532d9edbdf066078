"""Goes through the levels of a breadth-first search, in batches that fit the processor's cache.

A batch may reach beyond the state at which the search ends. Nothing that is found there counts, and no error either.
"""

from __future__ import annotations

from ..exploration import Exploration
from ..local_states import FIELD
from .arrays import BITS, Array, has_numpy, joined, np, pick
from .moves import Failed, Moves, Steps
from .tables import PIECE, Numbering, Parents
from .verdicts import Verdicts

WIDE = 2_000                # states of a level from which arrays pay
FEWEST = 20_000             # states that the budget must still allow
LEAST_MEMORY = 100_000_000  # bytes; numpy and a batch would take too much of a smaller budget
MOST_BITS = 2_000           # for messages in flight; with more, a state is nearly all zeros
BATCH = 100_000             # words of all steps of a batch, about
NARROW = 500                # levels, beyond one for every 100 states, from which arrays cost more than they save


class Unsuited(Exception):
    """The search has to begin again and take one state at a time."""


def pays(found: Exploration, level: int, limit: int, memory: int) -> bool:
    """Whether a search should go on in arrays, at a level of so many states.

    With symmetry it does not: renaming numbers new messages between any two steps, which decides the order of the rest.
    """
    space = found.space
    return (level >= WIDE and limit - len(found.parents) >= FEWEST and memory >= LEAST_MEMORY
            and found.symmetry is None and not space.naive and not space.judge.not_evaluable
            and len(space.flights.by_bit) <= MOST_BITS and has_numpy())


class Sweep:
    """Takes a search over at the start of a level.

    Attributes:
        expanded: of how many states, from the first on, the steps have been taken.
    """

    def __init__(self, found: Exploration, expanded: int, limit: int, memory: int) -> None:
        self.found, self.space, self.expanded, self.limit = found, found.space, expanded, limit
        self.parents = Parents(found.parents, self.space.net_shift // BITS + 1)
        self._moves, self._verdicts = Moves(self.space, memory), Verdicts(self.space)
        self._met = [Numbering() for _ in self.space.goal_states]
        self._bare: tuple[Numbering, int] | None = None     # states without notes, and of how many states
        self._batch, self._first_depth = 256, found.depth

    @property
    def size(self) -> int:
        """About how many bytes the tables and the goals' states take."""
        states = self.parents.states
        return (states.size + self.parents.before.size + self._moves.size + self._verdicts.size
                + sum(met.size + met.count * (32 + 8 * len(states.words)) for met in self._met)
                + (self._bare[0].size if self._bare else 0) + 100 * BATCH)

    def advance(self, end: int) -> BaseException | None:
        """Expands a batch of the states before `end`, or fewer if they exceed the limit on states.

        Returns:
            The error in the next state, if the search ends with one.

        Raises:
            Unsuited: the levels stay narrow; or a property failed, after which its verdicts depend on what is cached.
        """
        states = self.parents.states.words[:, self.expanded:min(end, self.expanded + self._batch)]
        error, done = None, 0
        self._moves.runs.clear()
        while states.size and not done:
            try:
                steps = self._moves.steps(states)
                done = self._enter(steps, self._verdicts.judge(steps))
            except Failed as failed:
                states, error = states[:, :failed.place], failed.error
        if self.space.judge.not_evaluable or self.found.depth - self._first_depth > NARROW + self.expanded // 100:
            raise Unsuited
        if len(self.parents) > self.limit:
            error = None
        handlers, begun = self.space.handlers, done + (error is not None)
        handlers.runs = next((runs for place, runs in self._moves.runs if place >= begun), handlers.runs)
        return error

    def _enter(self, steps: Steps, goals: list[Array]) -> int:
        """Notes what the steps have found, and returns of how many states they count."""
        done, room = len(steps.tried), self.limit - len(self.parents)
        self._batch = min(2 * self._batch, 1 + BATCH * done // (steps.after.size + done * len(steps.after)))
        numbers, new = self.parents.states.number(steps.after)
        origin = pick(steps.origin, new)
        if len(new) > room:
            done = int(origin[room]) + 1
        self.parents.before.extend(origin[origin < done][None] + self.expanded)
        for k, places in enumerate(goals):
            if len(places := places[steps.origin[places] < done]):
                _, first = self._met[k].number(numbers[places].astype(np.int64)[None])
                self.space.goal_states[k].update(dict.fromkeys(joined(pick(steps.after, places[first]))))
                self.space.goals_met |= 1 << k
        tried = steps.tried[:done]
        if len(self.space.judge.memories) > 1:
            tried = tried[self._without_notes(self.expanded, self.expanded + done)[1]]
        self.found.transitions += int(tried.sum())
        self.expanded += done
        return done

    def _without_notes(self, start: int, end: int) -> tuple[int, Array]:
        """How many states before `end` differ in more than notes, and which from `start` on are the first such."""
        (bare, known), self._bare = self._bare or (Numbering(), 0), None      # Ctrl-C must not leave half a table
        word, shift = divmod(self.space.memory_shift, BITS)
        for until in (*range(known + PIECE, start, PIECE), *([start] if known < start else []), end):
            states = self.parents.states.words[:, known:until].copy()
            states[word] &= ~(FIELD << shift)
            (_, first), known = bare.number(states), until
        self._bare = bare, end
        return bare.count, first

    def different(self) -> int:
        """How many states differ in more than notes, once the search has ended."""
        return self._without_notes(len(self.parents), len(self.parents))[0]
