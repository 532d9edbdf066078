"""Compares our marks with a platform's: which typed marks count, which wait for a decision, and what to upload.

Each cell is one `Case`. An upload writes only to a cell that is OURS. A DOUBTFUL one holds the mark even with
`accept_all`, and a TYPED one holds it unless `accept_all` accepts it.
"""

from __future__ import annotations

from collections.abc import Mapping
from enum import Enum, auto

from dslab.marks.gradebook_column import Book
from dslab.marks.gradebook_rows import Settled
from dslab.marks.holds.class_holds import too_high
from dslab.marks.holds.doubts import Doubt, Doubts
from dslab.marks.holds.value import Held
from dslab.marks.platforms.headings import number_of
from dslab.marks.text import points_text, some, visible
from dslab.marks.uploads.download import EXCUSED, Shown, is_same_mark
from dslab.marks.uploads.questions import Questions, Rulings
from dslab.marks.uploads.record import ACCEPTED, Cell, Uploads

__all__ = ["ACCEPTED", "Case", "Comparison", "Rulings"]


class Case(Enum):
    """What a cell holds. The first that fits counts."""

    OURS = auto()  # nothing, a mark that we uploaded, or one that is overruled
    AGREES = auto()  # a typed mark that is the one which counts
    DOUBTFUL = auto()  # a typed mark that the newest download does not prove
    TYPED = auto()  # any other


class Comparison:
    """One column of the platform beside our marks. Rows are those of `uploads.roster`.

    Attributes:
        accepted: the platform's points that count in place of ours, on our scale.
        unsettled: a sentence on each difference that somebody must decide.
        outdated: a doubt about each accepted mark that hides a later change of ours, or is older than our upload.
        to_upload: the marks that the platform may lack; "" takes one back. All other cells must stay as they are.
    """

    def __init__(self, uploads: Uploads, rulings: Rulings) -> None:
        self.uploads, self._rulings = uploads, rulings
        self._questions = Questions(uploads.roster, rulings)
        self.accepted: dict[int, float] = {}
        self.unsettled: dict[int, str] = {}
        self.outdated: list[Doubt] = []
        self.to_upload: dict[int, str] = {}
        self.own: dict[int, str] = {}  # our marks, capped as they are uploaded
        self._counted: dict[int, str] = {}  # the same, with the accepted ones in their place
        self._most: float | None = None
        self._doubts = Doubts()  # of the class that was compared

    @property
    def _scale(self) -> float:
        return self.uploads.most / self._most if self.uploads.most and self._most else 1

    @property
    def excused(self) -> set[int]:
        """The rows whose EX was typed. It counts without a ruling, unless it is in doubt."""
        typed = {row for row, cell in self.uploads.cells.items() if cell.is_typed and cell.shown == EXCUSED}
        return {row for row in typed if self._rulings.overrule.get(row) != EXCUSED and not self._is_doubtful(row)}

    def settle(self, settled: Settled) -> None:
        """Compare a graded class, and give it the accepted marks and the differences."""
        uploads = self.uploads
        if uploads.is_foreign:
            return
        ours, self._doubts = self._as_uploaded(settled), settled.doubts
        claimed = {row for match in settled.matches.values() for row in match.rows}
        uploads.is_foreign = bool(settled.matches) and not (claimed or ours)
        placed = {name for name, match in settled.matches.items() if match.rows}
        for row, cell in uploads.cells.items():
            if row in settled.counted:
                cell.hand_in = settled.counted[row]["name"]
            if isinstance(settled.mark(row), Held) and not (cell.is_typed or row in self._rulings.accept):
                continue
            # Points are taken back if the rule that gave them is gone, but not if their hand-in is lost or waits.
            is_lost = row not in ours and (row in claimed or bool(cell.hand_in and cell.hand_in not in placed))
            self.compare(row, ours.get(row, ""), settled.most, is_lost and cell.expected != EXCUSED)
        entry = {"remark": ACCEPTED, "accepted": True}
        settled.amend({row: [{"now": given, **entry}] for row, given in self.accepted.items()})
        for row, given in self.accepted.items():
            if settled.most and given > settled.most + settled.rules.extra_points:
                settled.doubts.extend([too_high(settled.roster, row, given, settled.most)])
        self._raise_differences()
        self._leave_alone([row for row in uploads.cells if isinstance(settled.mark(row), Held)])
        self._doubts.extend(self._excused_after_export())
        if unknown := sorted(self.unknown):
            self._doubts.raise_doubt("upload", unknown, self._questions.on_locks(unknown))

    def _raise_differences(self) -> None:
        self._doubts.extend(Doubt("platform", (row,), sentence) for row, sentence in self.unsettled.items())
        self._doubts.extend(self.outdated)

    def _leave_alone(self, held: list[int]) -> None:
        """Keep held marks out of the upload, and name the students who still see a number of ours."""
        for row in held:
            self.to_upload.pop(row, None)
        cells = self.uploads.cells
        if rows := [row for row in held if not cells[row].is_typed and number_of(cells[row].expected) is not None]:
            said = "an earlier upload put a number on the platform, and it stays there while the mark is held"
            self._doubts.raise_doubt("earlier-upload", rows, f"{some(map(self._questions.name, rows))}: {said}.")

    def _as_uploaded(self, settled: Settled) -> dict[int, str]:
        """Return our marks. Of a held one, the points so far are needed to ask about a typed mark."""
        points, most = {row: hand_in["points"] for row, hand_in in settled.counted.items()}, self.uploads.most
        if self.uploads.platform == "worksheet" and most and most >= (settled.most or 0):
            points = {row: min(given, most) for row, given in points.items()}  # Moodle takes no more
        return {row: points_text(given) for row, given in points.items()} | dict.fromkeys(settled.excused, EXCUSED)

    def compare(self, row: int, ours: str, most: float | None, is_lost: bool = False) -> None:
        """Compare one student's mark, which is out of `most`."""
        cell, self._most, self.own[row] = self.uploads.cells[row], most, ours
        self._forget_slip(row)
        theirs = cell.shown if cell.is_typed else cell.expected
        case = self._case(row, theirs, ours, is_lost)
        refusal = self._why_accept_all_refuses(row, theirs) if case is Case.TYPED and self._rulings.accept_all else None
        self._counted[row] = counted = self._count(row, self._rulings.accept.get(row, theirs if refusal == "" else ""))
        case = self._case(row, theirs, counted, is_lost)
        if case is Case.OURS and (cell.pending or not is_same_mark(cell.shown, counted)):
            self.to_upload[row] = self._in_platform_terms(cell, counted)
        elif case in (Case.DOUBTFUL, Case.TYPED) and self.uploads.platform is not None:
            reason = self._doubt(row, theirs) if case is Case.DOUBTFUL else refusal or ""
            self._ask(row, theirs, f"the upload leaves the platform's mark unchanged.{reason}")

    def _forget_slip(self, row: int) -> None:
        """Believe a last download that has our mark in place of an overruled one."""
        cell, latest = self.uploads.cells[row], self.uploads.newest.latest.get(row)
        is_overruled = cell.is_typed and self._is_overruled(row, cell.shown)
        if is_overruled and latest and latest.mark != cell.shown and self._agrees(latest.mark, self.own[row]):
            cell.shown, cell.is_typed, self.uploads.has_news = latest.mark, False, True
            cell.pending = [latest.mark]  # so it is uploaded once more, in case that download is old

    def _case(self, row: int, theirs: str, counted: str, is_lost: bool) -> Case:
        if not (self.uploads.cells[row].is_typed or is_lost) or self._is_overruled(row, theirs):
            return Case.OURS
        if self._is_counted(row, theirs, counted) or self._is_changed_by_moodle(row, theirs):
            return Case.AGREES
        return Case.DOUBTFUL if self._is_doubtful(row) else Case.TYPED

    def _is_overruled(self, row: int, theirs: str) -> bool:
        return is_same_mark(theirs, self._rulings.overrule.get(row, "-"))

    def _is_doubtful(self, row: int) -> bool:
        cell = self.uploads.cells[row]
        return cell.is_typed and (cell.is_doubtful or self.uploads.newest.contradicts(row, cell.shown))

    def _doubt(self, row: int, theirs: str) -> str:
        """Word a doubt. The last download may have a third mark, which an upload of ours would destroy."""
        last = cell.mark if (cell := self.uploads.newest.latest.get(row)) else ""
        is_third = not (is_same_mark(last, theirs) or self._agrees(last, self.own[row]))
        return self._questions.on_doubt(row, self.uploads.record, last if is_third else "")

    def _is_changed_by_moodle(self, row: int, theirs: str) -> bool:
        """Whether a mark is ours in the worksheet, and the gradebook's is accepted, as after Moodle's own penalty."""
        shown, accepted = self.uploads.newest.gradebook.get(row), self._rulings.accept.get(row)
        return bool(shown and accepted and is_same_mark(shown.mark, accepted) and self._agrees(theirs, self.own[row]))

    def _agrees(self, theirs: str, ours: str, decimals: int = 2) -> bool:
        """No points count as 0, and a typed mark may be on the platform's own scale."""
        if is_same_mark(theirs, ours, decimals):
            return True
        points = number_of(ours or "0")
        return points is not None and is_same_mark(theirs, points_text(points * self._scale), decimals)

    def _is_counted(self, row: int, theirs: str, counted: str, decimals: int = 2) -> bool:
        """An accepted mark is on the platform's scale already, so no other number agrees with it."""
        agrees = is_same_mark if row in self.accepted else self._agrees
        return agrees(theirs, counted, decimals)

    def _why_accept_all_refuses(self, row: int, theirs: str) -> str:
        """Return a sentence if a typed mark may well be a slip or the platform's own, and otherwise ""."""
        points, most = number_of(theirs) or 0, self.uploads.most or self._most
        if most and points > most:
            return f" `accept_all` does not accept a mark above the maximum of {most:g}."
        if theirs == "0" and self.uploads.cells[row].is_early:
            return (
                " `accept_all` does not accept this 0, because it may be a placeholder for missing work from before "
                "the first upload."
            )
        taken = self.uploads.accepted_before.get(row)
        if self._scale != 1 and (taken is None or not is_same_mark(theirs, points_text(taken * self._scale))):
            return " `accept_all` does not accept new marks while the two maxima differ."
        return ""

    def _count(self, row: int, accepted: str) -> str:
        """Return the mark that counts, which is the accepted one if that can be."""
        cell, ours, points = self.uploads.cells[row], self.own[row], number_of(accepted)
        if points is None or points < 0 or ours == EXCUSED:
            self.uploads.has_news |= cell.is_typed and cell.ours != (ours or "0")
            cell.ours = ours or "0"
            return ours
        self.accepted[row] = round(points / self._scale, 9)
        if not cell.ours:
            cell.ours, self.uploads.has_news = ours or "0", True
        if cell.ours != (ours or "0") and not self._agrees(accepted, ours):
            said = self._questions.on_outdated(row, accepted, cell.ours, ours or "0")
            self.outdated.append(Doubt("regraded", (row,), said))
        elif cell.is_typed and cell.is_early and row not in self._rulings.accept:
            self.outdated.append(Doubt("rule", (row,), self._questions.on_early(row, accepted, ours)))
        return accepted

    def _in_platform_terms(self, cell: Cell, ours: str) -> str:
        """Only Canvas erases a mark for an empty cell, so elsewhere a 0 takes points back."""
        had_points = any(mark not in ("", EXCUSED) for mark in (cell.shown, *cell.pending))
        return "0" if not ours and had_points and self.uploads.platform not in ("canvas", "", None) else ours

    def _ask(self, row: int, theirs: str, advice: str) -> None:
        maxima = (self.uploads.most, self._most) if self._scale != 1 else None
        self.unsettled[row] = self._questions.on_difference(row, theirs, self._counted[row], advice, maxima)

    @property
    def unknown(self) -> set[int]:
        """The locked rows whose grade neither a download nor a line of the semester file gives."""
        return {row for row in self.uploads.newest.locked if not self._has_line_on_lock(row)}

    def _has_line_on_lock(self, row: int) -> bool:
        shown, accepted = self.uploads.newest.gradebook.get(row), self._rulings.accept.get(row, "")
        if self.own.get(row) == EXCUSED:
            return True
        if shown and shown.mark:
            return is_same_mark(shown.mark, accepted) or self._is_overruled(row, shown.mark)
        return bool(accepted)  # an `overrule` is about one mark, and says nothing of an unknown one

    def check_newest(self) -> None:
        """Ask about each mark that the newest downloads do not bear out, whatever the record says of their cells."""
        locked = self.uploads.newest.locked
        for row in self._counted.keys() - self.unsettled.keys():
            cells = self.uploads.newest.filled(row)
            if other := next((cell for cell in cells if not self._is_settled(row, cell)), None):
                self._ask(row, other.mark, self._questions.on_old_cell(other.file, row in locked))
        for row in self.unknown - self.unsettled.keys():
            self.unsettled[row] = self._questions.on_locks([row])
        # The line may be older than the lock, and no worksheet can tell.
        if trusted := [row for row in sorted(locked - self.unsettled.keys()) if self.own.get(row) != EXCUSED]:
            self.outdated.append(Doubt("rule", tuple(trusted), self._questions.on_accepted_locks(trusted)))
        self._raise_differences()

    def _is_settled(self, row: int, cell: Shown) -> bool:
        counted = self._counted[row]
        if counted == EXCUSED and self.uploads.platform != "canvas":  # no upload could show the excuse
            return True
        is_explained = self._is_overruled(row, cell.mark) or self._is_changed_by_moodle(row, cell.mark)
        return is_explained or self._is_counted(row, cell.mark, counted, cell.decimals)

    @property
    def is_unconfirmed(self) -> bool:
        """Whether the upload rests on a download from before the last export, and may meet marks typed since."""
        return bool(self.uploads.platform and self.to_upload) and self.uploads.downloaded < self.uploads.exported

    def _excused_after_export(self) -> list[Doubt]:
        """Name the exported points that Moodle keeps despite an excuse, if the download is too old to show them."""
        notes = []
        if self.uploads.platform == "worksheet" and self.is_unconfirmed:
            for row, ours in self.to_upload.items():
                exported = dict.fromkeys(mark for mark in self.uploads.cells[row].pending if mark not in ("", EXCUSED))
                if ours == EXCUSED and exported:
                    said = f"{self._questions.name(row)}: excused, but Moodle may still show {' or '.join(exported)}."
                    notes.append(Doubt("upload", (row,), said))
        return notes

    def not_exported(self) -> list[Doubt]:
        """Name the marks that have changed since the last export."""
        advice = "not uploaded yet, so run `week` or `gradebook` again and upload the result"
        return [
            Doubt("upload", (row,), f"{self._questions.both(row, exported, 'in the last export', ours)}; {advice}.")
            for row, ours in self.to_upload.items()
            if not is_same_mark((exported := self.uploads.cells[row].expected) or "0", ours or "0")
            and row not in self.unsettled
        ]

    def not_uploaded(self, also_empty: bool = False) -> list[Doubt]:
        """Name the exported marks that a later download lacks. Somebody may also have typed the earlier mark again."""
        notes = self._empty_cells() if also_empty else []
        for row, ours in self.to_upload.items() if self.uploads.downloaded > self.uploads.exported else ():
            cell = self.uploads.cells[row]
            is_sent = cell.expected == ours and (ours != EXCUSED or self.uploads.platform == "canvas")
            is_open = row not in self.unsettled and row not in self.uploads.newest.locked
            if is_sent and is_open and cell.shown and not is_same_mark(cell.shown, ours or "0"):
                both = self._questions.both(row, cell.shown, "on the platform", ours)
                notes.append(Doubt("upload", (row,), f"{both}; not uploaded yet, as of your last download."))
        return notes

    def _empty_cells(self) -> list[Doubt]:
        newest = self.uploads.newest
        empty = [row for row in newest.latest.keys() - self.unsettled.keys() if not newest.filled(row)]
        rows = [row for row in sorted(empty) if number_of(self._counted.get(row, ""))]
        if not rows:
            return []
        who = some(f"{self._questions.name(row)} (mark: {self._counted[row]})" for row in rows)
        file = visible(newest.latest[rows[0]].file, 200)
        said = f"{who}: not uploaded yet, according to {file}. If you have uploaded since, download that file again."
        return [Doubt("upload", tuple(rows), said)]

    def export(self, book: Book, rows: Mapping[int, int], place: int) -> set[int]:
        """Restore the typed marks in a filled book, note ours as exported, and return the book's rows to upload.

        Args:
            rows: our row for each of the book's.
        """
        if self.uploads.platform is None:
            return set(rows)
        cells = self.uploads.cells
        marks = {at: self.to_upload[row] for at, row in rows.items() if row in self.to_upload}
        typed = {at: cells[row].shown for at, row in rows.items() if cells[row].is_typed}
        book.put_marks(place, typed | marks)
        self.uploads.export({rows[at]: mark for at, mark in marks.items()})
        return set(marks)
