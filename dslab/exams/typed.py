"""Reads the table into which the answer sheets of a class are typed.

A cell is taken only if a spreadsheet can't have changed its meaning. Any other is refused, with its place.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from dslab.exams.folder import ExamError, Folder
from dslab.exams.notebook import label
from dslab.exams.paper import NO_PART, TABLE
from dslab.exams.question import POINTS
from dslab.exams.scoring import points_of, read_answer
from dslab.grading.reading.hand_in_file import HandIn, HandInCell
from dslab.marks.platforms.class_list import roster_of
from dslab.marks.platforms.headings import PART_HEADING, QUESTION_HEADING, cell_of, key, plain
from dslab.marks.platforms.roster import TITLE_ROWS
from dslab.marks.platforms.tables import Rows, read_rows
from dslab.marks.results import flag
from dslab.marks.text import visible

Data = dict[str, Any]
NOT_TYPED, ABSENT = "the answer sheet has not been typed yet", "absent"
_TABLES = (".csv", ".tsv", ".xlsx", ".xls", ".ods")
_WHOLE = re.compile(r"([-+−]?[0-9]{1,12})(?:[.,]00?)?")  # "1,200" and "1.200" may be 1.2
_BLANK, _UNREADABLE = ("-", "–", "—"), "?"
_SHOWN = 20  # faults at a time
_FAR_BETTER = 0.25  # of the questions' points


class Row(NamedTuple):
    """One student's row.

    Attributes:
        where: the table and the row, as a message begins.
        version: that the student sat, which need not be the one planned; "" if each student has other questions.
        answers: by part; empty if nothing is typed.
        problem: NOT_TYPED, ABSENT or "".
        doubt: why the row may be typed wrongly, or "".
    """

    where: str
    code: str
    version: str
    answers: dict[str, str]
    problem: str = ""
    doubt: str = ""

    def hand_in(self) -> HandIn:
        """As the notebook with these answers."""
        lines = "\n".join(f'answer_{name} = "{text}"' for name, text in self.answers.items())
        return HandIn((HandInCell("raw", lines, None),), {}, (flag("other-version", self.doubt),) * bool(self.doubt))


def is_table(path: Path) -> bool:
    """Whether what was given to `grade` is a table of answers."""
    return path.suffix.lower() in _TABLES and not path.is_dir()


def _heading(cell: str) -> str:
    found = PART_HEADING.fullmatch(text := plain(cell))
    return found[1] if found else text


def _parts_in(row: Sequence[str]) -> int:
    return sum(bool(PART_HEADING.fullmatch(plain(cell))) for cell in row)


def _fit(rows: Rows) -> int:
    return max(map(_parts_in, rows[:TITLE_ROWS]), default=0)


def _fault(part: Data | None, text: str) -> str:
    """Why a cell is no answer to its part, or ""."""
    if part is None:
        return "this student's exam has no such part; leave it empty" * (text not in ("", *_BLANK))
    if not text:
        return "the cell is empty; type the answer, or - if the student gave none"
    if text in (*_BLANK, _UNREADABLE):
        return ""
    if part["form"] == "number":
        wanted = "" if _WHOLE.fullmatch(text) else "a whole number written in digits only"
    else:
        many, last = "one letter" if part["form"] == "one" else "letters", chr(ord("A") + len(part["options"]) - 1)
        wanted = "" if read_answer(part, text) else f"{many} from A to {last}"
    shown = visible(" ".join(text.split()), 40)
    return wanted and f'"{shown}" is not {wanted}; retype it, or type ? if the student wrote that'


def _points(exam: Data, answers: dict[str, str]) -> float:
    return float(sum(points_of(question, [read_answer(part, answers.get(label(number, place), ""))
                                          for place, part in enumerate(question["parts"])])
                     for number, question in enumerate(exam["questions"], 1)))


class _Table:
    """The rows of one file. What is wrong with single rows and cells is collected in `faults`."""

    def __init__(self, path: Path, folder: Folder) -> None:
        self.path, self.folder, self.rows = path, folder, read_rows(path, _fit)
        self.faults: list[str] = []
        self.top = next((at for at, row in enumerate(self.rows[:TITLE_ROWS]) if _parts_in(row)), -1)
        self.headings = [_heading(cell) for cell in self.rows[self.top]] if self.top >= 0 else []
        if not {"student", "code"} & set(self.headings):
            raise ExamError(f"{path}: the headings (student, Q1a, Q2a and so on) are missing; type the answers into a "
                            f"copy of {folder.path / TABLE}")
        self.parts = [name for name in self.headings if PART_HEADING.fullmatch(name)]
        if twice := [name for name in (*self.parts, "student", "code", "version") if self.headings.count(name) > 1]:
            raise ExamError(f'{path}: two columns are headed "{self._written(twice[0])}"; remove one')
        self.codes = {entry["code"]: entry for entry in folder.entries}
        self.roster = roster_of([entry["student"] for entry in folder.entries])

    def _written(self, name: str) -> str:
        return visible(self.rows[self.top][self.headings.index(name)], 20)

    def notes(self) -> Iterator[str]:
        """Names the columns that grading does not read."""
        unread = [name for name in self.headings if name not in ("", "student", "name", "code", "version", *self.parts)]
        if marks := [name for name in unread if QUESTION_HEADING.match(name)]:
            yield (f"{self.path}: the marks under {', '.join(map(self._written, marks))} count only if this file "
                   "is named under `marks` in the semester file.")
        if others := [self._written(name) for name in unread if name not in marks]:
            yield f"{self.path}: these columns were not read: {', '.join(others)}."

    def _entry(self, cells: dict[str, str]) -> Data | str:
        """Whose row it is, or why that is not clear. A spreadsheet may change a student's number, but not the code."""
        code, student = key(cells.get("code", "")).removeprefix("exam").strip(), cells.get("student", "")
        named = [self.folder.entries[row - 1] for row in self.roster.find([student])]
        if code and code not in self.codes:
            return f'"{visible(code, 40)}" is not the code of any exam in {self.folder.path}; check --assignment'
        if code and named and self.codes[code] not in named:
            owner = self.codes[code]["student"].called
            return f'the code belongs to {owner}, not to "{visible(student, 60)}"; correct one of them'
        if code or len(named) == 1:
            return self.codes[code] if code else named[0]
        return (f'several students are called "{visible(student, 60)}"; add the code from the sheet' if named else
                f'"{visible(student, 60)}" has no exam; correct the name, or add the student with `exam` first')

    def _row(self, where: str, entry: Data, cells: dict[str, str]) -> Row | None:
        version = cells.get("version", "").upper() if len(self.folder.versions) > 1 else entry.get("version", "")
        answers = {name: "" if cells[name] == NO_PART else cells[name].removeprefix("'") for name in self.parts}
        if (texts := {key(text) for text in answers.values()} - {""}) <= {ABSENT}:
            return Row(where, entry["code"], entry.get("version", ""), {}, ABSENT if texts else NOT_TYPED)
        if self.folder.versions and version not in self.folder.versions:
            self.faults.append(f"{where}, column version: type the letter on the sheet, one of "
                               f"{', '.join(self.folder.versions)}")
            return None
        exam = self.folder.exam(entry | {"version": version})
        parts = {label(number, place): part for number, question in enumerate(exam["questions"], 1)
                 for place, part in enumerate(question["parts"])}
        if lacking := [name for name in parts if name not in answers]:
            raise ExamError(f"{self.path}: column Q{lacking[0]} is missing; restore it")
        self.faults += [f"{where}, column {self._written(name)}: {fault}" for name, text in answers.items()
                        if (fault := _fault(parts.get(name), text))]
        answers = {name: "" if answers[name] in _BLANK else read_answer(part, answers[name]) or _UNREADABLE
                   for name, part in parts.items()}
        return Row(where, entry["code"], version, answers, doubt=self._doubt(entry, exam, answers))

    def _doubt(self, entry: Data, exam: Data, answers: dict[str, str]) -> str:
        """Whether the answers fit another version far better than their own."""
        points = {one: _points(self.folder.exam(entry | {"version": one}), answers) for one in self.folder.versions}
        best = max(points, key=points.__getitem__, default="")
        if not best or points[best] - points[exam["version"]] < _FAR_BETTER * POINTS * len(exam["questions"]):
            return ""
        return (f"these answers score {points[exam['version']]:.0f} points in version {exam['version']}, but "
                f"{points[best]:.0f} in version {best}; check the version on the sheet")

    def read(self) -> Iterator[Row]:
        """The rows that are students'."""
        for number, row in enumerate(self.rows[self.top + 1:], self.top + 2):
            if not any(row) or row == self.rows[self.top]:
                continue
            where = f"{self.path}, row {number}"
            cells = {name: cell_of(row, at) for at, name in enumerate(self.headings)}
            if isinstance(entry := self._entry(cells), str):
                self.faults.append(f"{where}: {entry}")
            elif any(cell and not cell_of(self.headings, at) for at, cell in enumerate(row)):
                self.faults.append(f"{where}: a cell has no column heading, so the answers may have shifted; type "
                                   "letters without commas, and give any column of remarks a heading")
            elif found := self._row(f"{where} ({entry['student'].called})", entry, cells):
                yield found


def typed_rows(paths: Sequence[Path], folder: Folder, handed_in: Collection[str] = ()) -> list[Row]:
    """A row for each student of these tables who has handed in no notebook.

    Args:
        handed_in: the codes of the exams that came back as notebooks.

    Raises:
        ExamError: a line for each cell or row that has to be corrected.
        GradebookError: a file is no table.
    """
    rows: dict[str, Row] = {}
    faults: list[str] = []
    for table in (_Table(path, folder) for path in dict.fromkeys(paths)):
        for note in table.notes():
            print(note, file=sys.stderr)
        for row in table.read():
            other = rows.setdefault(row.code, row)
            if other.problem == NOT_TYPED:  # each tutor's copy lists the whole class
                rows[row.code] = row
            elif other is not row and row.problem != NOT_TYPED and (row.answers, row.version) != (
                    other.answers, other.version):
                name = next((one for one in row.answers if row.answers[one] != other.answers.get(one)), "")
                place = f" in Q{name}" * bool(name)
                table.faults.append(f"{row.where}: this row differs from {other.where}{place}; keep one of the two")
            if row.answers and row.code in handed_in:
                table.faults.append(f"{row.where}: this exam was also handed in as a notebook; keep one of the two")
        faults += table.faults
    if faults:
        more = [f"Further errors not shown: {len(faults) - _SHOWN}."] * (len(faults) > _SHOWN)
        raise ExamError("\n".join([*faults[:_SHOWN], *more]))
    return [row for row in rows.values() if row.code not in handed_in]
