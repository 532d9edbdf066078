"""Reads what Moodle's grading worksheet says about deadlines, drafts and the grades that it will take.

Moodle translates every heading, but keeps their order (mod/assign/gradingtable.php). Columns in brackets may be absent:

    identifier, [name, address], status, [opening date, due date, cut-off date], [group], [marker],
    grade, maximum or scale, [workflow state], grade can be changed,
    last modified (submission), [online text], last modified (grade), [feedback]

So English columns are found by their headings, in any order, and those of other languages by this order.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from functools import cached_property

from dslab.marks.platforms.headings import NO, YES, cell_of, kind_of, kinds_in, number_of, plain, row_text
from dslab.marks.platforms.times import time_of
from dslab.marks.text import points_text

_STATUS = ("status", "statut", "estado", "estatus", "stato")
_YES = {*YES, *plain("tak ano da evet kyllä igen bai taip ya да так ναι はい 是 예 نعم بله כן").split()}
_NO = {*NO, *plain("nee nej nei não nie ne hayır ei nem ez нет ні いいえ 否").split()}
_REOPENED = re.compile(r"(?i)reopened|geöffnet|ré?ouvert|reabi?ert|riapert|heropend")
_DATED = re.compile(r"\d:\d\d|\d{4}")
_CLOCK = re.compile(r"\d:\d\d|\d{4}\D+\d\d?[.h]\d\d$")


class Worksheet:
    """The columns of a grading worksheet. For any other table, none is found.

    Args:
        headings: as `key` gives them.
        rows: those of participants, by their place.
        personal: the columns that name a student or a group.

    Attributes:
        grade, limit, changeable, status, due, submitted: the places of these columns, or None.
        most: the maximum grade, unless there is a scale.
    """

    def __init__(self, headings: Sequence[str], rows: Mapping[int, list[str]], personal: Collection[int]) -> None:
        self._headings, self._rows = headings, rows
        free = [at for at in range(len(headings)) if rows and at not in personal]
        self._cells = {at: [cell_of(row, at) for row in rows.values()] for at in free}
        self._stamps = [at for at in free if "(" in headings[at] and _are_times(self._cells[at])]
        modified = min(self._stamps, default=len(headings))
        self.grade = self._grade_column(modified)
        between = [at for at in free if self.grade is not None and self.grade < at < modified]
        self.limit = self._headed("maximum grade", "scale", otherwise=between[:1])
        self.changeable = self._headed("grade can be changed", otherwise=between[1:] if self._stamps else [])
        self.most = number_of(self._cell(min(rows, default=0), self.limit))
        self.status = self._headed(*_STATUS, otherwise=self._status_column(self.grade or modified))
        self.due = self._headed("due date", "fälligkeitsdatum", "fecha de entrega", otherwise=self._due_column())
        of_grade = [at for at in self._stamps if self._is_of_grade(headings[at])] or self._stamps[1:]
        self._graded = max(of_grade, default=None)
        self.submitted = next((at for at in self._stamps if at != self._graded), None)

    def _headed(self, *names: str, otherwise: Sequence[int]) -> int | None:
        """Returns the column with one of these headings, or else the last of those that the order suggests."""
        return next((at for at in self._cells if self._headings[at] in names), max(otherwise, default=None))

    def _is_of_grade(self, heading: str) -> bool:
        return "grade" in kinds_in(heading) or (self.grade is not None and f"({self._headings[self.grade]})" in heading)

    def _grade_column(self, modified: int) -> int | None:
        """Finds it by its heading, which "Last modified (grade)" repeats, or else as the one before the maximum."""
        headings, later = self._headings, " ".join(self._headings[modified:])
        if self._rows and "grade" in headings and {"maximum grade", "grade can be changed"} & {*headings}:
            return headings.index("grade")
        if not later:
            return None
        before = [at for at in self._cells if at < modified]
        named = [at for at in before if kind_of(headings[at]) == "grade" or f"({headings[at]})" in later]
        maxima = [at for at in before[-3:] if len({*self._cells[at]}) == 1 and number_of(self._cells[at][0])]
        if named:
            return named[0]
        return maxima[-1] - 1 if maxima else None

    def _status_column(self, end: int) -> list[int]:
        """Finds it by the dashes between its parts, or as the last full column before the dates."""
        places = [at for at in self._cells if at < end]

        def fit(at: int) -> tuple[bool, int, int]:
            joined = [cell for cell in self._cells[at] if " - " in cell or "\n" in cell]
            return any(map(_CLOCK.search, joined)), len(joined), at

        dates = next((at for at in places if any(_CLOCK.search(_parts(cell)[0]) for cell in self._cells[at])), None)
        full = [at for at in places if at < (dates or self.grade or 0) and all(self._cells[at])]
        return sorted(full, key=fit)[-1:]

    def _due_column(self) -> list[int]:
        """Finds it as the second of three columns of dates after the status."""
        if self.status is None or self.status + 3 >= (self.grade or 0) or "grade can be changed" in self._headings:
            return []
        return [self.status + 2] if any(map(_DATED.search, self._cells.get(self.status + 2, ()))) else []

    @cached_property
    def is_reordered(self) -> bool:
        """Whether a translated worksheet has lost the order by which alone its columns are known."""
        takes_grades = any(number_of(cells[0]) or "\n" in cells[0] for cells in self._cells.values())
        if len(self._stamps) < 2 or not takes_grades or "last modified (grade)" in self._headings:
            return False
        if self.grade is None or self.changeable is None or (self.status or 0) > self.grade:
            return True
        named = [at for at in self._cells if f"({self._headings[at]})" in self._headings[self._stamps[-1]]]
        return not (
            named in ([], [self.grade])
            and self._graded == self._stamps[-1]
            and (self.most is not None or "\n" in self._cell(min(self._rows), self.limit))  # a maximum or a scale
            and all(re.fullmatch(r"\D+", cell) for cell in self._cells[self.changeable])
            and all(at in self._cells for at in range(self.grade, len(self._headings)))
        )

    def _cell(self, row: int, at: int | None) -> str:
        return "" if at is None else cell_of(self._rows.get(row, []), at)

    def is_draft(self, row: int) -> bool:
        """Whether the status is "Draft (not submitted)", the only one with brackets in the translations we read."""
        return bool(re.search("[(（]", _parts(self._cell(row, self.status))[0]))

    def is_reopened(self, row: int) -> bool:
        """Whether another attempt was allowed. The row then has the time of that decision, not of the hand-in."""
        return bool(_REOPENED.search(_parts(self._cell(row, self.status))[0]))

    def is_locked(self, row: int) -> bool:
        """Whether the grade can't be changed here. The gradebook may then have another one."""
        return self.changeable is not None and plain(self._cell(row, self.changeable)) in _NO

    def has_submission(self, row: int) -> bool:
        """Whether the row has a time at which its student uploaded something."""
        return bool(_CLOCK.search(self._cell(row, self.submitted))) and not self.is_reopened(row)

    def lateness(self, row: int) -> str | None:
        """Returns the status's words such as "2 days 9 hours late"; "" if on time, None if the row does not tell."""
        if not self.has_submission(row) or not (status := self._cell(row, self.status)):
            return None
        return next((part.strip() for part in _parts(status) if re.search(r"\d", part) and not _DATED.search(part)), "")

    def graded_at(self, row: int) -> str:
        """Returns when a row's grade was last changed, in ISO form; "" if that is not known."""
        time = None if self._graded is None else time_of(self._cell(row, self._graded))
        return time.isoformat() if time else ""

    def comments(self) -> set[int]:
        """Returns the columns of feedback. Moodle strips their markup in a download, and stores that in an upload."""
        read = {self.grade, self.limit, self.changeable, self.status, self.due, *self._stamps}
        later = {at for at in self._cells if self._graded and at > self._graded}
        return (later | {at for at in self._cells if "remark" in kinds_in(self._headings[at])}) - read

    @cached_property
    def decimals(self) -> int:
        """The decimals to which grades are rounded, like their maximum. Other platforms show two."""
        if not self.most:
            return 2
        cells = (self._cell(row, at) for row in self._rows for at in (self.grade, self.limit))
        return max(len(cell.replace(",", ".").partition(".")[2]) for cell in cells)

    @cached_property
    def usual_due(self) -> datetime | None:
        """The earliest due date, if most students have one.

        Moodle lists due dates only if somebody has an override. So one date in all rows may be a group's override,
        in a worksheet of that group alone, and is not taken for the usual one.
        """
        if len({self._cell(row, self.due) for row in self._rows}) < 2:
            return None
        times = [time for row in self._rows if (time := time_of(self._cell(row, self.due)))]
        return min(times, key=datetime.timestamp) if 2 * len(times) >= len(self._rows) else None

    def deadlines(self, row: int) -> list[datetime | None]:
        """Returns a student's extension and override. None stands for one whose date can't be read or was removed."""
        found = []
        if extension := " ".join(filter(_DATED.search, _parts(self._cell(row, self.status)))):
            found.append(time_of(re.split(r"(?<!\d)[:：]", extension, maxsplit=1)[-1]))
        due = self._cell(row, self.due)
        is_override = time_of(due) != self.usual_due if self.usual_due else bool(due)
        if is_override:
            found.append(time_of(due))
        return found

    def refusal(self, row: int, points: float) -> str:
        """Says why Moodle would skip these points, and what to do; or "" (mod/assign/feedback/offline/locallib.php)."""
        changeable = self._cell(row, self.changeable)
        if self.is_locked(row):
            return (
                "Moodle will skip any row whose grade is locked, overridden in its gradebook, or in a workflow state "
                "that you may not change; undo that before you upload, or enter the points there"
            )
        if self.most is not None and points > self.most:
            return f"Moodle will skip any row that is above its maximum of {self.most:g}; raise the maximum there"
        if self.most is None and changeable and points_text(points) not in self._cell(row, self.limit).split():
            return (
                "Moodle will skip any row with points, since it expects a scale or no grade; set the grade type to "
                '"Point"'
            )
        if changeable and plain(changeable) not in _YES:
            return (
                f'if "{row_text([changeable])}" means that the grade cannot be changed, Moodle will skip every such row'
            )
        return ""


def _are_times(cells: Sequence[str]) -> bool:
    return not any(map(number_of, cells)) and any(cell == "-" or _CLOCK.search(cell) for cell in cells)


def _parts(status: str) -> list[str]:
    return re.split(r" -(?= |$)|\n", status)
