"""The lecturer's rulings on a platform's marks, and the sentences that ask for them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from dslab.marks.platforms.headings import number_of
from dslab.marks.platforms.roster import Roster
from dslab.marks.text import points_text, some, visible
from dslab.marks.uploads.download import EXCUSED

_WITHOUT_FILE = (
    "To use the platform's mark, enter it as the student's total in decisions.csv. To use the mark computed "
    "here, enter it on the platform and download again."
)


def in_toml(text: str) -> str:
    """Quote a text for a line that is shown between backticks, copied and pasted."""
    signs = (sign if visible(sign) == sign and sign not in '"\\`' else f"\\U{ord(sign):08X}" for sign in text)
    return f'"{"".join(signs)}"'


@dataclass(frozen=True)
class Rulings:
    """The lecturer's decisions on typed marks, by row. `where` says where they stand, if there is a semester file."""

    accept: Mapping[int, str] = field(default_factory=dict)
    overrule: Mapping[int, str] = field(default_factory=dict)
    accept_all: bool = False
    where: str = ""
    is_for_grades: bool = False  # they follow from the total, so they cannot be accepted


@dataclass(frozen=True)
class Questions:
    """Words the notes on one column."""

    roster: Roster
    rulings: Rulings

    def name(self, row: int) -> str:
        return visible(self.roster.display_name(row), 120)

    def both(self, row: int, theirs: str, where: str, ours: str) -> str:
        return f"{self.name(row)}: {visible(theirs, 60) or 'no points'} {where}, {ours or 'no points'} here"

    def _line(self, verb: str, row: int, value: str) -> str:
        return visible(f"`{verb}.{in_toml(self.roster.called(row))} = {value}`")

    def on_difference(
        self, row: int, theirs: str, ours: str, advice: str, maxima: tuple[float | None, float | None] | None
    ) -> str:
        """Name two marks, and the lines that settle them. `maxima` are the platform's and ours, if they differ."""
        rulings, points = self.rulings, number_of(theirs)
        their_most, our_most = maxima or (None, None)
        out_of = f" of {their_most:g}" if their_most else ""
        shown = f'"{theirs}"' if points is None and " " in theirs else theirs
        said = f"{self.both(row, shown + out_of, 'on the platform', ours)}; {advice}"
        if not rulings.where:
            return f"{said} {_WITHOUT_FILE}"
        choices = (
            f"{self._line('overrule', row, in_toml(theirs) if points is None else theirs)} to replace the platform's "
            "mark with the one computed here"
        )
        if rulings.is_for_grades:
            choices += f", or {self._line('accept', row, 'TOTAL')} with a total that earns the platform's grade"
        elif ours == EXCUSED:
            choices += ", or stop excusing this student"
        elif points is not None and points >= 0:
            scaled = their_most and our_most and f" as {points_text(points * our_most / their_most)} of {our_most:g}"
            choices = f"{self._line('accept', row, theirs)} to count the platform's mark{scaled or ''}, or {choices}"
        earlier = " Delete this student's earlier line." if row in rulings.accept or row in rulings.overrule else ""
        return f"{said} {rulings.where}, paste {choices}.{earlier}"

    def on_doubt(self, row: int, record: str, last: str) -> str:
        """Word a doubt. `last` is the mark in the last download, if it is neither of the two that were named."""
        doubt = " The last download may be out of date, so it is not known whether that mark still stands."
        if not self.rulings.where:
            return f"{doubt} If the download is current, delete {record} in the reports folder."
        if number_of(last) is None or self.rulings.is_for_grades:
            return doubt
        return (
            f"{doubt} It shows {last}; to use that mark, write {self._line('accept', row, last)} beside the `overrule`."
        )

    def on_old_cell(self, file: str, is_locked: bool) -> str:
        if is_locked:
            return f"the row is locked in a later worksheet, so download {visible(file, 200)} again before you decide."
        return (
            f"upload the mark computed here if you have not yet done so, and download {visible(file, 200)} again. You "
            "can also settle it with a line in the semester file."
        )

    def on_early(self, row: int, accepted: str, ours: str) -> str:
        return (
            f"{self.both(row, accepted, 'on the platform', ours)}; the platform's mark predates our first upload, but "
            f"counts because of `accept_all`. Confirm it with {self._line('accept', row, accepted)}, or use `overrule` "
            "instead to replace it."
        )

    def on_outdated(self, row: int, accepted: str, then: str, ours: str) -> str:
        return (
            f"{self.name(row)}: the platform's {accepted} was accepted in place of {then}, but the mark here is now "
            f"{ours}. To count the {ours}, write {self._line('overrule', row, accepted)} in place of any `accept` for "
            "this student."
        )

    def on_locks(self, rows: Sequence[int]) -> str:
        said = (
            f"{some(map(self.name, rows), 100)}: the grade is locked or overridden in Moodle's gradebook, so the "
            "worksheet does not show the grade that counts there."
        )
        if not self.rulings.where:
            return f"{said} Look the grade up there."
        line = self._line("accept", rows[0], "GRADE")
        return (
            f"{said} Replace the file named by `gradebook` or `class` with a new export of the course gradebook, or "
            f"look up the grade yourself. {self.rulings.where}, write it as {line}."
        )

    def on_accepted_locks(self, rows: Sequence[int]) -> str:
        return (
            f"{some(map(self.name, rows), 100)}: the grade is locked or overridden in Moodle's gradebook, so your line "
            "in the semester file is applied without being verified. A new export of the course gradebook would "
            "confirm it."
        )
