"""An order for a long history: begin with the order of the clock, and mend it only where a read is wrong.

The line is followed from its front. Where another write stands between a read and its source, that write must go before
the source, or the read before that write. One of the two is assumed, and only the stretch between them moves. Where
neither can be, the assumptions to blame are never made together again, and the latest is taken back. If none is to
blame, there is no order. So the cost is the length of the history, plus what is out of place.

Source: the polygraph, as in ordering; A. Marchetti-Spaccamela, U. Nanni, H. Rohnert, Maintaining a topological order
under edge insertions, IPL 59(1), 1996; M. Ginsberg, Dynamic Backtracking, JAIR 1, 1993.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from .ordering import Arc, Budget, OutOfBudget

NOBODY = -1                 # who "wrote" what was there at the start
LIKELY = 6                  # sources that are tried for a read whose value was written more often than that
MOVES = 8                   # nodes that are passed for one step of a budget

Assumption = tuple[Any, ...]        # (a, b): a comes before b; (w, r, key): r reads the key from w


class Read(NamedTuple):
    """Of which object a read is, and from which nodes it may be, the likeliest first; `whole` if from no others."""

    key: Any
    sources: Sequence[int]
    whole: bool = True


class Found(NamedTuple):
    """An order; or None, and those that took part in the proof that there is none, if they are known."""

    line: list[int] | None
    core: Sequence[int] = ()


class _Blame(NamedTuple):
    """Assumptions that cannot all hold, and the nodes that show it; NOBODY is one if a source was left untried."""

    assumed: set[Assumption]
    nodes: set[int]


def likely(writers: Sequence[int], last: int) -> list[int]:
    """Of ascending writers, those up to `last` from the latest back; and later ones too where all are few."""
    at = bisect_right(writers, last)
    return [*writers[max(0, at - LIKELY):at][::-1], *(writers[at:] if len(writers) <= LIKELY else ())]


def ends_of(core: Sequence[int]) -> Iterator[Sequence[int]]:
    """More and more of both ends of a proof, at last all: the middle of a long one mostly only passes time."""
    size = 16
    while 2 * size < len(core):
        yield [*core[:size], *core[-size:]]
        size *= 4
    yield core


class Line:
    """Nodes that read and write objects, numbered in the order that is tried first.

    Attributes:
        reads, writes: of each node its reads, and the objects that it writes after them.
        optional: node -> all nodes of its operation, which takes effect only if it is read. No arc leads out of them.
        follows: (source, reader) -> the further arcs that this reading brings, if any does.
    """

    def __init__(self, size: int, budget: Budget) -> None:
        self.reads: list[Sequence[Read]] = [()] * size
        self.writes: list[Sequence[Any]] = [()] * size
        self.optional: dict[int, Sequence[int]] = {}
        self.follows: Callable[[int, int], Iterable[Arc]] | None = None
        self._budget = budget
        self._line = list(range(size))
        self._place = self._line[:]
        self._fixed: list[list[int]] = [[] for _ in range(size)]          # who comes before each node
        self._loose: dict[int, list[tuple[int, Assumption]]] = {}         # and who is assumed to
        self._assumed: dict[Assumption, int] = {}                         # -> when
        self._never: dict[Assumption, list[_Blame]] = {}
        self._source: dict[tuple[int, Any], int] = {}
        self._wanted: dict[int, list[Assumption]] = {}                    # why an optional node takes effect
        self._done = 0                                                    # all reads before this place are right
        self._written: dict[Any, list[int]] = {}                          # who wrote each object before that place

    def mended(self, arcs: Iterable[Arc]) -> Found:
        """The nodes that take effect, in an order that keeps the arcs and in which every read is right.

        Raises:
            OutOfBudget: undecided.
        """
        blame = self._start(arcs)
        while blame is None and self._done < len(self._line):
            blame = self._advance()
            if blame is not None and blame.assumed:
                self._budget.spend(len(blame.assumed) + len(blame.nodes) // MOVES)
                for one in blame.assumed:
                    self._never.setdefault(one, []).append(blame)
                self._take_back(max(blame.assumed, key=self._assumed.__getitem__))
                blame = None
        if blame is None:
            return Found([node for node in self._line if node not in self.optional or self._wanted.get(node)])
        if NOBODY in blame.nodes:
            raise OutOfBudget
        return Found(None, sorted(blame.nodes))

    def _start(self, arcs: Iterable[Arc]) -> _Blame | None:
        known = list(arcs)
        for node, reads in enumerate(self.reads):
            for read in reads:
                if self._certain(node, read):
                    known += self._arcs((read.sources[0], node, read.key))
                elif read.whole and not read.sources and node not in self.optional:
                    return _Blame(set(), {node})
        for a, b in known:
            if self._place[a] >= self._place[b] and (blame := self._move(a, b)):
                return blame
            self._fixed[b].append(a)
        return None

    def _certain(self, node: int, read: Read) -> bool:
        return (read.whole and len(read.sources) == 1
                and node not in self.optional and read.sources[0] not in self.optional)

    def _advance(self) -> _Blame | None:
        """Passes the next node, or does one thing to mend a read of it."""
        node = self._line[self._done]
        if node not in self.optional or self._wanted.get(node):
            for read in self.reads[node]:
                written = self._written.get(read.key, ())
                last = written[-1] if written else NOBODY
                certain = self._certain(node, read)
                source = read.sources[0] if certain else self._source.get((node, read.key))
                if source is None:
                    if last in read.sources and self.follows is None:
                        continue
                    ways = [(w, node, read.key) for w in sorted(read.sources, key=last.__ne__)]
                    return self._one_of(ways, [], {node} if read.whole else {node, NOBODY})
                if source != last:
                    return self._clear(source, node, written, [] if certain else [(source, node, read.key)])
            for key in self.writes[node]:
                self._written.setdefault(key, []).append(node)
        self._done += 1
        return None

    def _clear(self, source: int, reader: int, written: Sequence[int], given: list[Assumption]) -> _Blame | None:
        """Moves the first write that stands between a source and its reader out of the way."""
        if source == NOBODY:
            return self._one_of([(reader, written[0])], given, {reader, written[0]})
        other = written[bisect_right(written, self._place[source], key=self._place.__getitem__)]
        ways = [(reader, other), (other, source)]
        return self._one_of(ways if other > source else ways[::-1], given, {source, reader, other})

    def _one_of(self, ways: Sequence[Assumption], given: list[Assumption], nodes: set[int]) -> _Blame | None:
        """Assumes the first way that can be. One is needed as long as `given` holds and the nodes take effect."""
        blame = _Blame({*given, *(self._wanted[node][0] for node in nodes if node in self.optional)}, nodes)
        for way in ways:
            against = self._assume(way)
            if against is None:
                return None
            blame.assumed.update(against.assumed - {way})
            blame.nodes.update(against.nodes)
        return blame

    def _arcs(self, way: Assumption) -> list[Arc]:
        a, b = way[:2]
        if a == NOBODY:
            return []
        return [(a, b), *self.follows(a, b)] if self.follows and len(way) == 3 else [(a, b)]

    def _assume(self, way: Assumption) -> _Blame | None:
        lessons = self._never.get(way, ())
        self._budget.spend(1 + len(lessons) // MOVES)
        self._assumed[way] = self._budget.spent
        for lesson in lessons:
            if self._assumed.keys() >= lesson.assumed:
                del self._assumed[way]
                return lesson
        if len(way) == 3:
            self._source[way[1], way[2]] = way[0]
            for node in self.optional.get(way[0], ()):
                if not self._wanted.setdefault(node, []):
                    self._back_to(self._place[node])
                self._wanted[node].append(way)
        for a, b in self._arcs(way):
            if self._place[a] >= self._place[b] and (blame := self._move(a, b)):
                self._take_back(way)
                return blame
            self._loose.setdefault(b, []).append((a, way))
        return None

    def _take_back(self, way: Assumption) -> None:
        del self._assumed[way]
        for _, b in self._arcs(way):
            self._loose[b] = [pair for pair in self._loose.get(b, ()) if pair[1] != way]
        if len(way) == 3:
            del self._source[way[1], way[2]]
            if self.follows:
                self._back_to(self._place[way[1]])
            for node in self.optional.get(way[0], ()):
                self._wanted[node].remove(way)
                if not self._wanted[node]:
                    self._back_to(self._place[node])

    def _move(self, a: int, b: int) -> _Blame | None:
        """Moves a, with all that must precede it, before b; or finds the path from b to a that assumes least."""
        place, low, high = self._place, self._place[b], self._place[a] + 1
        self._budget.spend((high - low) // MOVES)
        came: dict[int, tuple[int, Assumption]] = {}
        work: deque[tuple[int, int, Assumption]] = deque([(a, a, ())])
        while work and b not in came:
            node, later, way = work.popleft()
            if node not in came and place[node] >= low:
                came[node] = later, way
                for earlier in self._fixed[node]:
                    work.appendleft((earlier, node, ()))
                for earlier, way in self._loose.get(node, ()):
                    work.append((earlier, node, way))
        if b in came:
            path = [b]
            while path[-1] != a:
                path.append(came[path[-1]][0])
            return _Blame({came[node][1] for node in path} - {()}, set(path))
        self._back_to(low)
        for at, node in enumerate(sorted(self._line[low:high], key=came.__contains__, reverse=True), low):
            self._line[at], place[node] = node, at
        return None

    def _back_to(self, place: int) -> None:
        self._budget.spend(max(0, self._done - place) // MOVES)
        while self._done > place:
            self._done -= 1
            node = self._line[self._done]
            for key in self.writes[node]:
                if (written := self._written.get(key)) and written[-1] == node:
                    written.pop()
