"""Turns what edition 2027.5 had settled into decisions, in the first run that works out those marks again."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from dslab.marks.decisions.decider import Decider
from dslab.marks.decisions.facts import Marks, automatic_points
from dslab.marks.decisions.grounds import Grounds, marks_with_labels
from dslab.marks.decisions.sheet import Sheet
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.doubt_kinds import KINDS
from dslab.marks.identity.history import History
from dslab.marks.platforms.roster import Roster


class ConvertingDecider(Decider):
    """The decisions about a piece of work whose sheet has no record yet.

    Args:
        last: the earlier edition's export.json, if there is one.
        confirmed: by kind of hold, the students whom a `confirm` line names.
    """

    def __init__(
        self,
        sheet: Sheet,
        work: str,
        roster: Roster,
        history: History,
        last: Mapping[str, Any],
        confirmed: Mapping[str, Collection[int]],
    ) -> None:
        super().__init__(sheet, work, roster, history)
        self._confirmed = confirmed
        self._exported: dict[int, Mapping[str, Any]] = {}
        for student in last.get("students", ()):
            rows = roster.find(student[part] for part in ("login", "mail", "id", "name"))
            if len(rows) == 1:
                self._exported[rows[0]] = student

    def _named(self, marks: Marks, kind: str) -> list[int]:
        """A `confirm` line was written for the files that the earlier edition had."""
        return [row for row in self._confirmed.get(kind, ()) if _has_only_earlier_files(marks, row)]

    def _accepted_problems(self, settled: Settled) -> Iterator[int]:
        yield from self._named(settled, "problem")
        yield from super()._accepted_problems(settled)

    def converted_holds(self, marks: Marks) -> list[tuple[str, int]]:
        """Return the holds that a line of the earlier edition has ended."""
        doubts = [doubt for doubt in marks.doubts.spared if KINDS[doubt.kind].question]
        spared = {(doubt.kind, row) for doubt in doubts for row in doubt.rows}
        ours = [(kind, row) for kind, row in spared if kind == "too-high" or row in self._confirmed.get(kind, ())]
        return sorted((kind, row) for kind, row in ours if row in self.facts)

    def note_facts(self, marks: Marks) -> None:
        """As a `Decider`'s, and end the holds that the lines name."""
        super().note_facts(marks)
        for kind in self._confirmed.keys() - {"too-high"}:
            marks.doubts.confirm(kind, self._named(marks, kind))

    def _hold_too_high(self, marks: Marks, most: float | None, extra_points: float) -> None:
        """The earlier edition held only an amount above the maximum, and not a sum."""
        named = self._named(marks, "too-high")
        for row, hand_in in marks.counted.items():
            was_final = "too-high" not in marks.doubts.holding(row) and _has_only_earlier_files(marks, row)
            exported = self._exported.get(row, {}).get("points")
            if was_final or (row in named and exported in (None, hand_in["points"])):
                marks.doubts.confirm("too-high", [row])
        super()._hold_too_high(marks, most, extra_points)

    def _grounds_of(self, marks: Marks, row: int) -> Grounds:
        """Keep the holds that follow from the earlier edition's grounds, which were only the automatic points."""
        grounds = super()._grounds_of(marks, row)
        hand_in: Mapping[str, Any] = marks.counted.get(row, {})
        exported = self._exported.get(row, {})
        earlier = exported.get("grounds", {})
        if not earlier and "regraded" in exported.get("held", ()):  # the record has been deleted
            grounds.then = {label: {} for label in grounds.then}
        for label, mark in marks_with_labels(hand_in):
            if label not in earlier:
                continue
            if earlier[label] != automatic_points(hand_in, mark.get("checks")):
                name = "checks" if "checks" in mark else "score"
                grounds.then[label] = grounds.then[label] | {name: earlier[label]}
            elif not _has_only_earlier_files(marks, row):
                grounds.then[label] = grounds.then[label] | {"files": ""}
        return grounds


def _has_only_earlier_files(marks: Marks, row: int) -> bool:
    """Tell whether a student has uploaded nothing new since an edition without fingerprints graded their work."""
    if not isinstance(marks, Settled):
        return True
    theirs = [marks.hand_ins[name] for name in marks.matching.claims.get(row, ())]
    return all("former" in hand_in or "content" not in hand_in for hand_in in theirs)
