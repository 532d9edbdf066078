"""A table that an instructor has typed about students, such as marks or extensions: its columns, and whom rows mean."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Sequence
from typing import NamedTuple

from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.headings import (
    WHO,
    cell_of,
    column_name,
    how_read,
    is_sum,
    key,
    kind_of,
    number_of,
    row_text,
)
from dslab.marks.platforms.roster import TITLE_ROWS
from dslab.marks.platforms.tables import GradebookError, Rows, Sheet
from dslab.marks.text import some, visible

_REFUSED = re.compile(r"(?i)\b(denied|rejected|refused|declined|dismissed|withdrawn|not (granted|approved|upheld)"
                      r"|abgelehnt|nicht (genehmigt|gewährt))\b")


class Target(NamedTuple):
    """Whom a row means.

    Attributes:
        hand_ins: the names of theirs.
        row: of the gradebook, if one student is meant and has no hand-in or shares it with a team.
    """

    hand_ins: tuple[str, ...]
    row: int | None = None


class TableDoubt(NamedTuple):
    """A `Doubt` from a reader that knows whom a table means, but not their rows in the roster."""

    kind: str
    whom: tuple[Target, ...]
    detail: str

    def for_roster(self, rows_of: Callable[[Target], Iterable[int]]) -> Doubt:
        """Returns the doubt with the rows of everybody whom it is about."""
        return Doubt(self.kind, tuple(row for target in self.whom for row in rows_of(target)), self.detail)


def information(detail: str) -> TableDoubt:
    """Returns a sentence on how a rule or a table was applied, which holds no mark."""
    return TableDoubt("rule", (), detail)


class Scope(NamedTuple):
    """The class and the assignment that a table is read for.

    Attributes:
        find: gives whom a name means; None if it is nobody's, or that of several students.
        names: what the assignment is called.
        rows_for: what the instructor says that it is called in a column "assignment".
        shared: the names of the tables that are given both as marks and as extensions.
        accepted: those that an earlier version has exported; a column that it left unread stops nothing.
        has_left: knows the names of former students and their hand-ins, whose rows are skipped.
        new: the tables that are refused if they may mean something else. Any other must open, and holds its rows.
    """

    find: Callable[[str], Target | None]
    names: tuple[str, ...] = ()
    rows_for: str = ""
    shared: Collection[str] = ()
    accepted: Collection[str] = ()
    has_left: Callable[[str], bool] = lambda name: False
    new: Collection[str] = ()


class Listing:
    """The rows of such a table. Each filled one is in `rows`, holds the headings, is in `left_out`, or has a doubt.

    Args:
        is_value: knows what the table is about, such as a number or a time.
        by_work: a heading such as "Exam" may stand above values, and not above the names of assignments.

    Attributes:
        headings: as they are written; none if the table has none.
        kinds: of each column, what its heading means.
        taken: by place, what the columns that are read were taken for.
        doubts: what the instructor should look at.

    Raises:
        GradebookError: it is not clear which rows are about this assignment.
    """

    def __init__(self, name: str, rows: Rows, scope: Scope, is_value: Callable[[str], object],
                 by_work: bool = False) -> None:
        self.name, self.scope, self._is_value = name, scope, is_value
        filled = {at: row for at, row in enumerate(rows) if any(row)}
        heading, first = self._top(filled)
        self.headings = filled.pop(heading, [])
        self.rows = {at: row for at, row in filled.items() if at >= first and row != self.headings
                     and not (is_sum(next(filter(None, row))) and not self._names_somebody(row))}
        self.left_out = {at: row for at, row in filled.items() if at not in self.rows}
        self.kinds = [kind_of(cell_of(self.headings, at)) for at in range(max(map(len, rows), default=0))]
        self.taken = {at: kind for at, kind in enumerate(self.kinds) if kind in (*WHO, "group")}
        self.doubts: list[TableDoubt] = []
        if isinstance(rows, Sheet) and rows.hidden:
            hidden = some(f'"{visible(sheet, 40)}"' for sheet in rows.hidden)
            self.inform(f"{name}: hidden sheets were not read: {hidden}; if one should count, save it as a separate "
                        "file.")
        if self.rows and not self.taken:
            self._find_students()
        for at in self.places("assignment"):
            if by_work and (not self.cells(at) or any(map(is_value, self.cells(at)))):
                self.kinds[at] = ""
            else:
                self._choose_rows(at)
        self._skip_former_students()

    def _is_known(self, name: str) -> bool:
        return self.scope.find(name) is not None or self.scope.has_left(name)

    def _names_somebody(self, row: Sequence[str]) -> bool:
        return any(self._is_known(cell) for cell in (*row, " ".join(row[:2])) if cell)

    def _skip_former_students(self) -> None:
        skipped = defaultdict(list)
        for number in list(self.rows):
            names = self._names_in(number)
            if not any(map(self.scope.find, names)) and (name := next(filter(self.scope.has_left, names), "")):
                skipped[name].append(str(number + 1))
                del self.rows[number]
        for name, numbers in skipped.items():
            self.inform(f'{self.name}, row {some(numbers)}: skipped, because "{visible(name, 120)}" is no longer in '
                        "the class; delete the row, or correct the name.")

    def _top(self, filled: dict[int, list[str]]) -> tuple[int, int]:
        """The row of the headings or -1, and the first row below titles and headings."""
        known: dict[int, int] = {}
        for at, row in list(filled.items())[:TITLE_ROWS]:
            count, has_value = sum(bool(kind_of(cell)) for cell in row), any(map(self._is_value, row))
            if self._names_somebody(row) and (count < 2 or has_value):
                break
            if sum(map(bool, row)) > 1 and (count > 1 or not (has_value or any(cell[:1].isdecimal() for cell in row))):
                known[at] = count
        if known:
            heading = max(known, key=lambda at: (min(known[at], 2), at if known[at] < 2 else -at))
            return heading, heading + 1
        return -1, next((at for at, row in filled.items() if sum(map(bool, row)) > 1 or self._names_somebody(row)),
                        max(filled, default=0) + 1)

    def _find_students(self) -> None:
        """Where no heading says so, the students are in the column that names the most, or in the first two."""
        rows = list(self.rows.values())[:200]
        found = {at: sum(self._is_known(cell_of(row, at)) for row in rows)
                 for at, kind in enumerate(self.kinds) if not kind} or {0: 0}
        best = max(found, key=lambda at: found[at])
        in_two = sum(self._is_known(" ".join(row[:2])) for row in rows if all(row[:2]) and row[1:])
        self.taken = {0: "student", 1: "student"} if in_two >= max(found[best], 1) else {best: "student"}

    def _choose_rows(self, at: int) -> None:
        """One table may serve several assignments. A row that names none is for all."""
        values = {key(cell_of(row, at)): cell_of(row, at) for row in self.rows.values() if cell_of(row, at)}
        ours = {key(self.scope.rows_for)} if self.scope.rows_for else set(map(key, self.scope.names))
        if values and not ours & set(values) and not self.scope.rows_for:
            column, listed = column_name(self.headings, at), some(f'"{visible(one, 40)}"' for one in values.values())
            theirs, numbers = ({*map(int, re.findall(r"\d{1,9}", " ".join(texts)))} for texts in (values, ours))
            if len(values) > 1 or (theirs and numbers and not theirs & numbers):
                raise GradebookError(f"{self.name}: the column {column} names {listed}, so a row could belong to this "
                                     "assignment or to another; specify this assignment's name under `rows_for`")
            self.inform(f"{self.name}: the column {column} was not read, so its rows for {listed} count for this "
                        "assignment; if that is a different assignment, specify this one's name under `rows_for`.")
            return
        self.taken[at] = "assignment"
        for number in [number for number, row in self.rows.items() if key(cell_of(row, at)) not in ("", *ours)]:
            self.left_out[number] = self.rows.pop(number)
        if values and not self.rows:
            self.inform(f"{self.name}: no row applies to this assignment.")

    def places(self, *kinds: str) -> list[int]:
        """The columns whose headings mean one of these."""
        return [at for at, kind in enumerate(self.kinds) if kind in kinds]

    def cells(self, at: int) -> list[str]:
        """What is filled in a column."""
        return [cell for row in self.rows.values() if (cell := cell_of(row, at)) not in ("", "-")]

    def unknown(self) -> list[int]:
        """The filled columns that nothing is known about."""
        return [at for at in self.places("") if at not in self.taken and self.cells(at)]

    def take(self, kind: str, places: Sequence[int]) -> None:
        """Reads these columns as `kind`.

        Raises:
            GradebookError: several of them are filled.
        """
        if len(filled := [at for at in places if self.cells(at)]) > 1:
            raise self.either(*(column_name(self.headings, at) for at in filled[:2]))
        self.taken |= dict.fromkeys(filled or places[:1], kind)

    def either(self, one: str, other: str) -> GradebookError:
        """The error for two columns of which only one can count."""
        return GradebookError(f"{self.name}: it is not clear whether to use {one} or {other}; remove one, or "
                              + ('put "old" before its heading' if self.headings else "add a row of headings"))

    def text(self, number: int, *kinds: str) -> str:
        """What a row has in the columns that were taken for these kinds; "" for a dash."""
        cells = (cell_of(self.rows[number], at) for at, kind in sorted(self.taken.items()) if kind in kinds)
        return " ".join(cell for cell in cells if cell not in ("", "-"))

    def where(self, number: int) -> str:
        """How a message about a row begins."""
        return f"{self.name}, row {number + 1} ({row_text(self.rows[number])})"

    def _names_in(self, number: int) -> list[str]:
        row = self.rows[number]
        names = [cell_of(row, at) for way in ("login", "mail", "id", "name") for at in self.places(way)]
        halves = self.text(number, "first", "last")
        names += [self.text(number, "student"), halves, halves and self.text(number, "name", "first", "last")]
        return [self._with_zeros(name) for name in names if name] or [self.text(number, "group")]

    def whom(self, number: int) -> tuple[str, Target]:
        """Whom a row means, as it is written there and as it was found.

        Raises:
            GradebookError: nobody, or two different students.
        """
        names = self._names_in(number)
        found = {target: name for name in reversed(names) if (target := self.scope.find(name))}
        if not found:
            raise GradebookError(f'{self.where(number)}: "{row_text(names[:1])}" does not match a hand-in or a unique '
                                 "student; use an id, a login or an e-mail address")
        target = max(found, key=lambda one: one.row is not None)  # a member may be named beside the team
        if any(one != target and (one.row is not None or not {*one.hand_ins} & {*target.hand_ins}) for one in found):
            one, other = (visible(name, 80) for name in list(found.values())[:2])
            raise GradebookError(f'{self.where(number)}: "{one}" and "{other}" are different students; correct one')
        return visible(found[target], 80), target

    def _with_zeros(self, name: str) -> str:
        """A number with the leading zeros that a spreadsheet has dropped, if only one student's fits."""
        if not name.isdecimal() or self.scope.find(name):
            return name
        known = list(filter(self.scope.find, ("0" * count + name.lstrip("0") for count in range(12))))
        return known[0] if len(known) == 1 else name

    def check_commas(self, number: int, kinds: Collection[str]) -> None:
        """Refuses a row such as anna,2,5 in which a decimal comma may have divided a number.

        Raises:
            GradebookError: it is such a row.
        """
        row = self.rows[number]
        is_long = len(row) > len(self.headings) and any(row[len(self.headings):])
        for at in [at for at, kind in self.taken.items() if kind in kinds]:
            whole, rest = cell_of(row, at), cell_of(row, at + 1)
            if whole.lstrip("+-").isdecimal() and rest.isdecimal() and self.taken.get(at + 1) != "student" and (
                    is_long or self.taken.get(at + 1) == "remark") and number_of(f"{whole}.{rest}") is not None:
                raise GradebookError(f"{self.where(number)}: this could mean {whole} or {whole}.{rest}; use a decimal "
                                     "point, or give the next column a heading of its own")

    def inform(self, detail: str) -> None:
        """Tells the instructor how the table was read, without doubting a mark."""
        self.doubts.append(information(detail))

    def doubt_rows(self, numbers: Iterable[int], detail: str) -> None:
        """Records that these rows may mean something else, which refuses a new table and otherwise holds them."""
        whom = tuple(self.whom(number)[1] for number in numbers if any(map(self.scope.find, self._names_in(number))))
        self.doubts.append(TableDoubt("new-table" if self.name in self.scope.new else "table", whom, detail))

    def doubt_if_refused(self, number: int) -> None:
        """Doubts a row that grants something if it also says that it was refused."""
        if said := _REFUSED.search(" ".join(self.rows[number])):
            self.doubt_rows([number], f'{self.where(number)}: the row says "{said[0]}", so it may not be meant to '
                                      "count; remove the row, or reword it if it should count.")

    def how_read(self) -> list[str]:
        """Lines on what each column was taken for, and on what was not read."""
        return how_read(self.name, self.headings, self.taken, self.rows.values(), self.left_out) if self.taken else []
