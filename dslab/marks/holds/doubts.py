"""The one door for doubts about marks. What a doubt does is looked up in the table, never chosen by whoever has it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from dslab.marks.holds.doubt_kinds import KINDS, Effect
from dslab.marks.platforms.tables import GradebookError


@dataclass(frozen=True)
class Doubt:
    """Something that may be wrong with the marks of some students.

    Attributes:
        kind: a key of `KINDS`.
        rows: the students' rows in the roster. Without any, the doubt is shown but holds nobody.
        detail: a sentence for the lecturer, which may name other students.
    """

    kind: str
    rows: tuple[int, ...] = ()
    detail: str = ""

    @property
    def effect(self) -> Effect:
        """What the table says that this kind does."""
        return KINDS[self.kind].effect


class Doubts:
    """The open doubts about one piece of work, in the order in which they were raised.

    Attributes:
        spared: what would be open too, had it not been confirmed.
    """

    def __init__(self, doubts: Iterable[Doubt] = ()) -> None:
        self._open: dict[Doubt, None] = {}
        self._holding: dict[int, dict[str, None]] = defaultdict(dict)  # the kinds of the open holds, by row
        self._confirmed: dict[str, set[int]] = defaultdict(set)
        self.spared: list[Doubt] = []
        self.extend(doubts)

    def __iter__(self) -> Iterator[Doubt]:
        return iter(list(self._open))

    def __len__(self) -> int:
        return len(self._open)

    def raise_doubt(self, kind: str, rows: Iterable[int] = (), detail: str = "") -> None:
        """Add a doubt, except for the students for whom its kind is confirmed.

        Raises:
            GradebookError: the kind is a refusal.
        """
        doubt = Doubt(kind, tuple(sorted(set(rows))), detail)
        if doubt.effect is Effect.REFUSAL:
            raise GradebookError(detail)
        self._note_spared(doubt)
        for rest in _without(doubt, self._confirmed[kind]):
            self._open[rest] = None
            for row in rest.rows if rest.effect is Effect.HOLD else ():
                self._holding[row][kind] = None

    def extend(self, doubts: Iterable[Doubt]) -> None:
        """Raise each of the doubts that a step or a reader has returned."""
        for doubt in doubts:
            self.raise_doubt(doubt.kind, doubt.rows, doubt.detail)

    def holding(self, row: int) -> tuple[str, ...]:
        """Return the kinds that hold a student's mark."""
        return tuple(self._holding.get(row, ()))

    def lift(self, rows: Collection[int], kinds: Collection[str] = KINDS) -> None:
        """End the holds that were raised so far on these students, because a decision has made them irrelevant."""
        rows = {row for row in rows if any(kind in kinds for kind in self.holding(row))}
        if not rows:
            return
        for row in rows:
            self._holding[row] = {kind: None for kind in self._holding[row] if kind not in kinds}
        doubts, self._open = self._open, {}
        for doubt in doubts:
            is_lifted = doubt.kind in kinds and doubt.effect is Effect.HOLD
            self._open |= dict.fromkeys(_without(doubt, rows if is_lifted else ()))

    def confirm(self, kind: str, rows: Collection[int]) -> None:
        """Let these students' marks count despite one kind of doubt, also if it is raised later."""
        self._confirmed[kind].update(rows)
        for doubt in self._open:
            if doubt.kind == kind:
                self._note_spared(doubt)
        self.lift(rows, [kind])

    def _note_spared(self, doubt: Doubt) -> None:
        if rows := tuple(row for row in doubt.rows if row in self._confirmed[doubt.kind]):
            self.spared.append(replace(doubt, rows=rows))

    def moved(self, rows: Mapping[int, int]) -> Doubts:
        """Return the same doubts for another roster. `rows` gives its row for each of ours that it has."""
        doubts = [replace(doubt, rows=tuple(rows[row] for row in doubt.rows if row in rows)) for doubt in self]
        moved = Doubts(doubt for doubt in doubts if doubt.rows or doubt.detail)
        for kind, confirmed in self._confirmed.items():
            moved.confirm(kind, [rows[row] for row in confirmed if row in rows])
        return moved


def _without(doubt: Doubt, rows: Collection[int]) -> list[Doubt]:
    """Return what remains of a doubt without some students, which is nothing if it was only about them."""
    rest = tuple(row for row in doubt.rows if row not in rows)
    return [replace(doubt, rows=rest)] if rest or not doubt.rows else []
