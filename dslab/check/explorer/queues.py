"""The messages in flight on links that keep their order: one bit for each message at each place in its link's queue."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from .flights import Flights

ALL_BITS = -1       # as a mask, it meets every state, so that a search always asks `send` and `take`


class Queues(Flights):
    """Flights of which only the first on each link can arrive, get lost or be doubled.

    That loses no run: a receiver can't tell whether a message was lost or doubled before it came to the front.
    """

    def __init__(self, index: Mapping[str, int], shift: int) -> None:
        super().__init__(index, shift, kept=False)
        self._of_link: dict[tuple[str, str], int] = {}         # all its bits
        self._places: dict[int, tuple[int, int]] = {}          # by bit: the place, and the number of the message

    def _new_copy(self, number: int) -> int:
        """One more bit for a message, for one place further back."""
        small, bits, link = 1 << len(self.by_bit), self._bits[number], self._link(number)
        bit = small << self.shift
        self.by_bit[small] = (None if bits else {}, self.index[link[1]], ALL_BITS, ("deliver", number), bit)
        self._of_link[link] = self._of_link.get(link, 0) | bit
        self._places[bit] = len(bits), number
        bits.append(bit)
        return bit

    def _link(self, number: int) -> tuple[str, str]:
        return self.messages[number][:2]

    def _queue(self, state: int, link: tuple[str, str]) -> list[int]:
        bits, found = state & self._of_link[link], []
        while bits:
            found.append(self._places[bits & -bits])
            bits &= bits - 1
        return [number for _, number in sorted(found)]

    def send(self, state: int, sent: tuple[int, ...]) -> int:
        for number in sent:
            place = (state & self._of_link[self._link(number)]).bit_count()
            while place >= len(self._bits[number]):
                self._new_copy(number)
            state |= self._bits[number][place]
        return state

    def take(self, state: int, number: int) -> int:
        link = self._link(number)
        return self.send(state & ~self._of_link[link], tuple(self._queue(state, link)[1:]))

    def double(self, state: int, number: int) -> int:
        link = self._link(number)
        return self.send(state & ~self._of_link[link], (number, *self._queue(state, link)))

    def of(self, state: int) -> Iterator[int]:
        return iter([number for link in self._of_link for number in self._queue(state, link)])

    def foremost(self, state: int) -> list[int]:
        return [number for link in self._of_link for number in self._queue(state, link)[:1]]

    def in_order(self) -> list[int]:
        places = {link: place for place, link in enumerate(self._of_link)}
        return sorted(super().in_order(), key=lambda number: places[self._link(number)])

    def touched(self, numbers: tuple[int, ...]) -> int:
        return sum({self._of_link[self._link(number)] for number in numbers})

    def mask(self, sent: tuple[int, ...]) -> int:
        return ALL_BITS if sent else 0

    def canonical(self, sent: tuple[int, ...]) -> list[int]:
        return sorted(sent, key=self._link)
