"""A long history of registers as a line to mend: one order for everybody, or the views of some processes."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from .history import FAILED, OK, Operation, in_order
from .mending import LIKELY, NOBODY, Found, Line, Read, likely
from .ordering import Arc, Budget

KINDS = {"read": "r", "get": "r", "write": "w", "put": "w", "cas": "rw"}
EVERY = frozenset({"rr", "rw", "wr", "ww"})


def kind_of(one: Operation) -> str:
    """Whether it reads ("r"), writes ("w") or does both."""
    return "r" if one.do == "cas" and one.result is False else KINDS[one.do]


def left_by(one: Operation) -> Any:
    """The value that a write or a compare-and-set leaves."""
    return one.argument[1] if one.do == "cas" else one.argument


class Registers:
    """The operations that may have taken effect, numbered as they were asked, and from whom each may have read.

    Args:
        initial: what every register holds at the start.
        blank: the value that a read does not tell from None.

    Attributes:
        index: of each number, the index in the history.
        plain: whether no read has several sources.
    """

    def __init__(self, operations: Sequence[Operation], initial: Any, blank: Any) -> None:
        self.initial, self.blank = initial, blank
        self.index = [i for i in in_order(operations) if operations[i].status == OK
                      or operations[i].status != FAILED and kind_of(operations[i]) != "r"]
        self.asked = [operations[i] for i in self.index]
        self.kinds = [kind_of(one) for one in self.asked]
        self.threads: dict[Any, list[int]] = {}
        self._begun = [one.invoked for one in self.asked]
        self._writers: dict[tuple[Any, ...], list[int]] = {}          # by (key,) and by (key, value)
        for a, one in enumerate(self.asked):
            self.threads.setdefault(one.process, []).append(a)
            if "w" in self.kinds[a]:
                self._writers.setdefault((one.key,), []).append(a)
                self._writers.setdefault((one.key, self._seen(left_by(one))), []).append(a)
        self.reads = {a: self._read(a) for a, kind in enumerate(self.kinds) if "r" in kind}
        self.plain = all(read.whole and len(read.sources) < 2 for read in self.reads.values())

    def _seen(self, value: Any) -> Any:
        return self.blank if value is None else value

    def _explains(self, one: Operation, w: int) -> bool:
        value = self.initial if w == NOBODY else left_by(self.asked[w])
        if one.do == "cas":
            return bool(value == one.argument[0]) is (one.result is not False)
        return bool(self._seen(value) == self._seen(one.result))

    def _shown(self, one: Operation) -> tuple[Any, ...]:
        if one.do != "cas":
            return one.key, self._seen(one.result)
        return (one.key,) if one.result is False else (one.key, self._seen(one.argument[0]))

    def _read(self, a: int) -> Read:
        one = self.asked[a]
        writers = self._writers.get(self._shown(one), [])
        near = writers
        if len(writers) > 1:
            near = likely(writers, bisect_right(self._begun, one.completed or one.invoked) - 1)
        first = [NOBODY] if len(near) < LIKELY or len(near) == len(writers) else []
        return Read(one.key, [w for w in near + first if w != a and self._explains(one, w)], len(near) == len(writers))

    def with_writers(self, part: Sequence[int]) -> list[int]:
        """Indices of some operations and of all from which they may have read; a read with many of those is dropped."""
        inside, shown = set(part), set()
        found = [a for a, i in enumerate(self.index) if i in inside and (self.kinds[a] != "r" or self.reads[a].whole)]
        for a in found:
            if a in self.reads and (what := self._shown(self.asked[a])) not in shown:
                shown.add(what)
                found += self._writers.get(what, ())
        return sorted({self.index[a] for a in found})

    def order(self, budget: Budget, sure: bool = False) -> Found:
        """One order of all that keeps each process's own, as indices; with `sure`, only reads of one source count.

        Raises:
            OutOfBudget: undecided.
        """
        line = Line(len(self.asked), budget)
        for a, one in enumerate(self.asked):
            if (read := self.reads.get(a)) and (not sure or read.whole and len(read.sources) < 2):
                line.reads[a] = (read,)
            line.writes[a] = (one.key,) if "w" in self.kinds[a] else ()
            if one.status != OK:
                line.optional[a] = (a,)
        found, core = line.mended(arc for thread in self.threads.values() for arc in self._kept(thread, EVERY, 1, 0))
        return Found(None if found is None else [self.index[a] for a in found], [self.index[a] for a in core])

    def views(self, processes: Sequence[Any], keeps: tuple[frozenset[str], bool, str],
              budget: Budget) -> tuple[list[list[int]] | None, list[int]]:
        """For each of these processes an order in which its own reads are right; or None, and the proof's operations.

        In each view an operation has a node, and after it up to three that only pass an order on: they follow the reads
        of its process so far, its writes so far, and what it has read so far.

        Args:
            processes: all, unless they cannot disagree about sources or about what took effect.
            keeps: as causal.Keeps.

        Raises:
            OutOfBudget: undecided.
        """
        own, writes, read = keeps
        slots = 4 if read == "writes" else 1 if own == EVERY else 3
        width = slots * len(processes)
        views = dict(zip(processes, range(0, width, slots), strict=True))
        if len(processes) > 1:
            budget.spend(width * len(self.asked) // 2)
        line = Line(width * len(self.asked), budget)
        others = EVERY if read == "all" else frozenset({"ww"} if writes else ())
        arcs: list[Arc] = []
        for process, v in views.items():
            self._fill(line, process, width, v)
            for owner, thread in self.threads.items():
                arcs += self._kept(thread, own if owner == process else others, width, v)
                if read == "writes":
                    arcs += self._chain(thread, "r", "w", width, v, 3)
        if read:
            follows = self._follows(read, width, list(views.values()))
            line.follows = follows
            for r, (_, sources, _) in self.reads.items():
                if self.asked[r].process not in views and sources and sources[0] != NOBODY:
                    arcs += follows(sources[0] * width, r * width)
                    line.optional.pop(sources[0] * width, None)
        found, core = line.mended(arcs)
        if found is None:
            return None, [self.index[a] for a in dict.fromkeys(node // width for node in core)]
        return [[self.index[node // width] for node in found if node % width == v] for v in views.values()], []

    def _fill(self, line: Line, process: Any, width: int, v: int) -> None:
        for a, one in enumerate(self.asked):
            node = a * width + v
            if "w" in self.kinds[a]:
                line.writes[node] = ((v, one.key),)
            if one.process == process and (read := self.reads.get(a)):
                sources = [w if w == NOBODY else w * width + v for w in read.sources]
                line.reads[node] = (Read((v, one.key), sources, read.whole),)
            if one.status != OK:
                line.optional[node] = range(a * width, (a + 1) * width)

    def _follows(self, read: str, width: int, views: Sequence[int]) -> Callable[[int, int], list[Arc]]:
        def follows(source: int, reader: int) -> list[Arc]:
            w, r = source // width, reader // width
            slots = [0] if read == "all" else [0, 3] if "w" in self.kinds[r] else [3]
            return [(w * width + v, r * width + v + slot) for v in views for slot in slots]
        return follows

    def _kept(self, thread: Sequence[int], pairs: frozenset[str], width: int, v: int) -> Iterator[Arc]:
        """Arcs from which these pairs of one process follow, and no others."""
        if pairs == EVERY:
            yield from self._chain(thread, "rw", "rw", width, v, 0)
            return
        for slot, first in enumerate("rw", 1):
            if then := "".join(second for second in "rw" if first + second in pairs):
                yield from self._chain(thread, first, then, width, v, 0 if first in then else slot)
                if first not in then:
                    yield from ((a * width + v, a * width + v + slot) for a in thread if first in self.kinds[a])

    def _chain(self, thread: Sequence[int], first: str, then: str, width: int, v: int, slot: int) -> Iterator[Arc]:
        """Puts one node of each answered operation of the first kinds before all later operations of the other ones."""
        last = None
        for a in thread:
            kind, node = self.kinds[a], a * width + v
            if last is not None and (kind in then or then in kind):
                yield last, node
            if (kind in first or first in kind) and self.asked[a].status == OK:
                if last is not None and slot:
                    yield last, node + slot
                last = node + slot
