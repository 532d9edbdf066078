"""Hash tables for many columns at once. A hash only says where to look: columns are equal if all their words are."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import count

from .arrays import Array, Columns, joined, np, pick, split, widened

FREE = 2**31 - 1
ODD = 0x9E3779B97F4A7C15
PIECE = 1 << 15             # columns that are handled together


def hashed(columns: Array) -> Array:
    """64 bits for each column, of which the highest are the best. Further words of 0 change nothing."""
    words = columns.view(np.uint64)
    mixed = words[-1] * np.uint64(ODD)
    for word in words[-2::-1]:
        mixed ^= mixed >> np.uint64(29)
        mixed += word
        mixed *= np.uint64(ODD)
    return mixed


class Numbering(Columns):
    """Different columns, numbered in the order in which they first appeared."""

    def __init__(self, words: int = 1) -> None:
        super().__init__(words)
        self._slots = np.full(2, FREE, np.int32)

    @property
    def size(self) -> int:
        return super().size + int(self._slots.nbytes)

    def number(self, columns: Array) -> tuple[Array, Array]:
        """The number of each column, and the places where new ones first appear.

        Each column claims a free slot with its place. Equal ones try the same slots together, so the first wins.
        """
        known, many = self.count, columns.shape[1]
        if 2 * (known + many) > len(self._slots):
            self._grow(4 * (known + many))
        columns = widened(columns, len(self.words))
        self.put(columns)
        claims = np.arange(known, known + many, dtype=np.int32)
        at = _home(columns, self._slots)
        numbers, left = self._probe(columns, at, claims)
        step = 0
        while len(left):
            step += 1
            at[left] = further = (at[left] + step) & (len(self._slots) - 1)
            numbers[left], again = self._probe(pick(columns, left), further, claims[left])
            left = left[again]
        first = (numbers == claims).nonzero()[0]
        if len(first):
            self._slots[at[first]] = claims[first] = np.arange(known, known + len(first), dtype=np.int32)
            new = (numbers >= known).nonzero()[0]
            numbers[new] = pick(claims, numbers[new] - known)
            self.extend(pick(columns, first))
        return numbers, first

    def _probe(self, columns: Array, at: Array, claims: Array) -> tuple[Array, Array]:
        """Who holds each slot after the free ones are claimed, and the places where that is another column."""
        holders = pick(self._slots, at)
        free = (holders == FREE).nonzero()[0]
        if len(free):
            wanted = at[free]
            np.minimum.at(self._slots, wanted, claims[free])
            holders[free] = pick(self._slots, wanted)
        holders = holders.astype(np.intp)
        return holders, (self.take(holders) != columns).any(axis=0).nonzero()[0]

    def _grow(self, least: int) -> None:
        slots = np.full(1 << least.bit_length(), FREE, np.int32)
        for start in range(0, self.count, PIECE):
            left = np.arange(start, min(start + PIECE, self.count), dtype=np.int32)
            at, step = _home(self.words[:, start:start + len(left)], slots), 0
            while len(left):
                free = pick(slots, at) == FREE
                slots[at[free]] = left[free]
                lost, step = (pick(slots, at) != left).nonzero()[0], step + 1
                left, at = left[lost], (at[lost] + step) & (len(slots) - 1)
        self._slots = slots

    def find(self, whole: int) -> int:
        """The number of one column, given as a whole number; FREE if it has none."""
        at, steps = int(_home(split([whole]), self._slots)[0]), count(1)
        while (number := int(self._slots[at])) != FREE and joined(self.take([number])) != [whole]:
            at = (at + next(steps)) % len(self._slots)
        return number


def _home(columns: Array, slots: Array) -> Array:
    """The first slot to try for each column."""
    return (hashed(columns) >> np.uint64(65 - len(slots).bit_length())).view(np.int64).astype(np.intp, copy=False)


class Parents(Mapping[int, int | None]):
    """{state: the one from which it was reached first}, in the order of the search.

    Attributes:
        states: these, and perhaps some more that lie beyond the end of the search.
        before: for each state its parent's number, or -1.
    """

    def __init__(self, parents: Mapping[int, int | None], words: int) -> None:
        self.states, self.before = Numbering(words), Columns(kind="int32")
        self.states.number(split(list(parents)))
        places: dict[int | None, int] = dict(zip([None, *parents], count(-1)))
        self.before.extend(np.array([[places[parent] for parent in parents.values()]]))

    def state(self, number: int) -> int:
        """The state with this number."""
        return joined(self.states.take([number]))[0]

    def without(self, bits: int) -> Iterator[int]:
        """Yields the states that have none of these bits."""
        mask = widened(split([bits]), len(self.states.words))[:len(self.states.words)]
        for start in range(0, len(self), PIECE):
            piece = self.states.words[:, start:min(start + PIECE, len(self))]
            yield from joined(piece[:, ~(piece & mask).any(axis=0)])

    def __len__(self) -> int:
        return self.before.count

    def __iter__(self) -> Iterator[int]:
        for start in range(0, len(self), PIECE):
            yield from joined(self.states.words[:, start:min(start + PIECE, len(self))])

    def __reversed__(self) -> Iterator[int]:
        return reversed(list(self))

    def __getitem__(self, state: int) -> int | None:
        if not isinstance(state, int) or (number := self.states.find(state)) >= len(self):
            raise KeyError(state)
        parent = int(self.before.words[0, number])
        return None if parent < 0 else self.state(parent)
