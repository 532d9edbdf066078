"""The steps of many states at once, in the order of `Space.successors`.

A *source* of steps is a node by itself, the arrival of a message, or an accident to a message. An *event* is a source
with the state of its node and what is used up of the bounds. Each event has a fixed list of *moves*. Most moves flip
and set fixed bits. Where copies or queues are involved, the Flights are asked once for each content of those.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from ..bounds import LOSS
from ..local_states import FIELD, WIDTH, Full
from ..queues import Queues
from ..space import Space
from ..steps import Outcome
from .arrays import BITS, Array, Columns, field, joined, np, pick, split, widened
from .tables import Numbering

OWN, ARRIVAL, ACCIDENT = range(3)


class Failed(Exception):
    """The search ends with `error` in the state at `place`, unless it ends in an earlier one."""

    def __init__(self, place: int, error: BaseException) -> None:
        super().__init__(place, error)
        self.place, self.error = place, error


class Move(NamedTuple):
    """What a step does to every state in which it can be taken."""

    delta: int                                          # to XOR to the fields
    sent: tuple[int, ...] = ()
    shown: int = -1                                     # the node that shows something else afterwards
    handle: Callable[[int, int], int] | None = None     # takes or doubles the message
    message: int = 0


class Steps(NamedTuple):
    """The steps of some states, without those that can never change a state."""

    origin: Array       # for each step, the place of its state
    after: Array        # where it leads, before judging
    shown: Array        # as in Move
    tried: Array        # for each state, the number of all its steps


class Moves:
    """Takes steps. Handlers run in the order of the plain search, because that gives the messages their order.

    Attributes:
        runs: (place of a state, handler runs before one of its new events), in order, until the caller clears it.
    """

    def __init__(self, space: Space, memory: int) -> None:
        self.space, self.memory = space, memory
        self.runs: list[tuple[int, int]] = []
        self._queued = isinstance(space.flights, Queues)
        self._events, self._lists = Numbering(), Columns(3, "intp")     # first move, how many, how many steps
        self._moves: list[Move] = []
        self._flips, self._sets = Columns(), Columns()
        self._facts = Columns(3, "intp")                                # shown, whether it doubles, its traffic
        self._traffics: dict[Move, int] = {}                            # what moves do to messages, numbered
        self._contents, self._changes = Numbering(), Columns()

    @property
    def size(self) -> int:
        """About how many bytes the tables take."""
        tables = self._events, self._lists, self._flips, self._sets, self._contents, self._changes
        return sum(table.size for table in tables) + 200 * len(self._moves)

    def steps(self, states: Array) -> Steps:
        """All steps of these states.

        Raises:
            Failed: a handler did. Only the states before that one may be given afterwards.
        """
        anywhere, = joined(np.bitwise_or.reduce(states, axis=1, keepdims=True))
        keys, places, starts = self._happening(states, anywhere)
        events, new = self._events.number(keys[None])
        if len(new):
            self._learn(keys[new].tolist(), places[new].tolist())
        firsts, counts, tried = self._lists.words
        useful = (pick(counts, events) > 0).nonzero()[0]
        tried = np.add.reduceat(pick(tried, events), starts)
        events, origin = pick(events, useful), pick(places, useful)
        moves, counts = pick(firsts, events), pick(counts, events)
        if counts.max(initial=0) > 1:
            of = np.arange(len(counts)).repeat(counts)
            moves, origin = pick(moves + counts - counts.cumsum(), of) + np.arange(len(of)), pick(origin, of)
        return Steps(origin, self._apply(states, origin, moves, anywhere), pick(self._facts.words[0], moves), tried)

    def _happening(self, states: Array, anywhere: int) -> tuple[Array, Array, Array]:
        """The events of all states, the place of each one's state, and where each state's events begin."""
        space, flights, nodes = self.space, self.space.flights, len(self.space.names)
        flying = [m for m in flights.in_order() if anywhere & flights.first_bit(m)]
        sources = [(ARRIVAL, m) for m in sorted(flying)] + [(ACCIDENT, m) for m in flying if space.lossy]
        bits = [divmod(flights.first_bit(m).bit_length() - 1, BITS) for _, m in sources]
        flags = np.unpackbits(np.ascontiguousarray(states.T, "<i8").view(np.uint8), axis=1, bitorder="little")
        present = pick(flags, [0] * nodes + [64 * word + bit for word, bit in bits]).view(bool)
        present[:, :nodes] = True
        source = present.ravel().nonzero()[0]
        places = source // present.shape[1]
        source -= places * present.shape[1]
        locals_ = np.stack([field(states, i * WIDTH) for i in range(nodes)])
        known = np.vstack([locals_ | field(states, space.used_shift) << WIDTH, locals_])    # arrivals use nothing up
        rows = [*range(nodes), *(space.index[flights.messages[m][1]] + nodes * (k == ARRIVAL) for k, m in sources)]
        names = [3 * i + OWN for i in range(nodes)] + [3 * m + kind for kind, m in sources]
        keys = pick(known.ravel(), pick(np.array(rows) * states.shape[1], source) + places)
        keys |= pick(np.array(names, np.int64) << 2 * WIDTH, source)
        return keys, places, (source == 0).nonzero()[0]

    # ---- new events

    def _learn(self, keys: list[int], places: list[int]) -> None:
        lists, idle = [], Move(0)
        try:
            for key, place in zip(keys, places):
                self.runs.append((place, self.space.handlers.runs))
                if self.space.locals.size > self.memory:
                    raise Full(f"{self.memory:,} bytes of memory")
                every = self._moves_of(*divmod(key >> 2 * WIDTH, 3), key >> WIDTH & FIELD, key & FIELD)
                moves = [move for move in every if move != idle]
                lists.append((len(self._moves), len(moves), len(every)))
                self._moves += moves
        except Exception as error:
            raise Failed(place, error) from None
        finally:
            self._lists.extend(np.array(lists, np.intp).reshape(-1, 3).T)
            self._tabulate(self._moves[self._facts.count:])

    def _moves_of(self, which: int, source: int, used: int, local: int) -> list[Move]:
        space, flights = self.space, self.space.flights
        if source == OWN:
            return [_move(outcome, cost) for _, cost, outcomes in space.own_choices(which, local, used)
                    for outcome in outcomes]
        take = None if flights.kept else flights.take
        if source == ARRIVAL:
            return [_move(outcome, 0, take, which if take else 0) for outcome in space.arrival(which, local)]
        return [Move(cost, handle=take if kind is LOSS else flights.double, message=which)
                for kind, cost in space.accidents_of(which, local, used)]

    def _tabulate(self, moves: list[Move]) -> None:
        flights, traffics = self.space.flights, self._traffics
        self._flips.extend(split([move.delta | (flights.first_bit(move.message) if move.handle == flights.take else 0)
                                  for move in moves]))
        self._sets.extend(split([0 if self._queued else flights.mask(move.sent) for move in moves]))
        facts = [(shown, handle == flights.double, traffics.setdefault(Move(0, sent, -1, handle, m), len(traffics)))
                 for _, sent, shown, handle, m in moves]
        self._facts.extend(np.array(facts, np.intp).reshape(-1, 3).T)

    # ---- new states

    def _apply(self, states: Array, origin: Array, moves: Array, anywhere: int) -> Array:
        """The state after each move."""
        flights, net = self.space.flights, self.space.net_shift // BITS
        flips, sets = self._flips.take(moves), pick(self._sets.words[net:], moves)
        states = widened(states, max(len(flips), net + len(sets)))
        after = pick(states, origin)
        after[:len(flips)] ^= flips
        sending = after[net:net + len(sets)]
        if flights.kept:
            sending |= sets
            return after
        tangled = (sending & sets).any(axis=0) | self._queued
        sending |= sets
        if self.space.bounds.duplicates:
            tangled |= pick(self._facts.words[1], moves) > 0
        if copies := anywhere & flights.further_bits():
            tangled |= pick((states & widened(split([copies]), len(states))).any(axis=0), origin)
        if len(places := tangled.nonzero()[0]):
            exact = self._rearranged(pick(states, origin[places]), pick(self._facts.words[2], moves[places]))
            after = widened(after, len(exact))
            low = (1 << self.space.net_shift % BITS) - 1
            exact[net] = exact[net] & ~low | after[net, places] & low
            after[net:, places] = exact[net:]
        return after

    def _rearranged(self, states: Array, traffic: Array) -> Array:
        """The states with other messages in flight. The change depends only on the copies or queues that it touches."""
        flights, traffics, net = self.space.flights, list(self._traffics), self.space.net_shift // BITS
        occurs = np.bincount(traffic) > 0
        masks = [flights.touched((*move.sent, move.message) if move.handle else move.sent)
                 for move in map(traffics.__getitem__, occurs.nonzero()[0].tolist())]
        touched = pick(widened(split(masks), len(states))[net:len(states)], pick(occurs.cumsum() - 1, traffic))
        touched &= states[net:]
        contents, new = self._contents.number(np.vstack([traffic, touched]))
        changes = []
        for number, bits in zip(traffic[new].tolist(), joined(pick(touched, new))):
            move, before = traffics[number], bits << net * BITS
            after = flights.send(move.handle(before, move.message) if move.handle else before, move.sent)
            changes.append((before ^ after) >> net * BITS)
        self._changes.extend(split(changes))
        end = net + len(self._changes.words)
        states = widened(states, end)
        states[net:end] ^= self._changes.take(contents)
        return states


def _move(outcome: Outcome, cost: int, handle: Callable[[int, int], int] | None = None, message: int = 0) -> Move:
    return Move(outcome.delta ^ cost, outcome.sent, -1 if outcome.judged is None else outcome.node, handle, message)
