"""Reads the students of a class from a list, or from a gradebook as a learning platform exports it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from dslab.common.limits import CLASS_SIZE
from dslab.marks.platforms.headings import TAKEN_FOR, cell_of, column_name, key, plain
from dslab.marks.platforms.roster import MAIL, TITLE_ROWS, Roster, fit_of_headings, heading_row
from dslab.marks.platforms.tables import GradebookError, Rows, is_workbook, read_bytes, rows_in, text_in
from dslab.marks.text import SPELLING, some, visible

MOST = CLASS_SIZE
_LONGEST = 200  # characters of a name
_NAMED = 200  # students whom the command lists
_HALVES = ("first", "last")
_LOGIN = re.compile(r"[a-z\d._-]+|[A-Z]{1,3}\d+")
_WITH_ADDRESS = re.compile(r'"?([^<>"]+?)"?\s*<([^<>@\s]+@[^<>@\s]+)>[,;]?')  # as a mail program writes it
_LAST_FIRST = re.compile(r"[^,;\t@\d]+(, (?![a-z\d._-]+$)[^,;\t@\d]+)?(,? (?i:jr|sr|ii|iii|iv)\.?)?")


class Student(NamedTuple):
    """What the class file says about a student; any of it may be "".

    Attributes:
        participant: the number in Moodle's grading worksheet.
    """

    id: str
    login: str
    mail: str
    name: str
    participant: str

    @property
    def called(self) -> str:
        """What tells this student from all others."""
        return self.known_as[0] if self.known_as else ""

    @property
    def known_as(self) -> list[str]:
        """All by which another table may know this student, the surest first."""
        return [one for one in (self.login, self.mail, self.id, self.name) if one]


def _rows(path: Path) -> Rows:
    """The cells of a class list. A line such as "Ek, Anna" is one name, and "Anna Ek <anna@uni.example>" two cells."""
    rows = rows_in(data := read_bytes(path), str(path), fit_of_headings, MOST + TITLE_ROWS)
    if not is_workbook(data) and ((heading := heading_row(rows)) is None or not any(rows[heading][1:])):
        lines = [line.strip('\ufeff \t')[:_LONGEST] for line in text_in(data, str(path))[0].splitlines()]
        with_commas = [line for line in lines if "," in line]
        is_divided = any(sign in line.rstrip(";") for line in lines for sign in ";\t|")
        if not is_divided and all(_LAST_FIRST.fullmatch(one) or _WITH_ADDRESS.fullmatch(one) for one in with_commas):
            rows = [[", ".join(filter(None, row))] for row in rows]
    return [list(found.groups()) if row and (found := _WITH_ADDRESS.fullmatch(row[0][:_LONGEST])) and not any(row[1:])
            else row for row in rows]


def _is_title(first: str, others: Sequence[str]) -> bool:
    """Whether the first line of a list is unlike all others: words above logins, or a year above names."""
    alike = (MAIL.fullmatch, _LOGIN.fullmatch, re.compile(r"\D+").fullmatch)
    is_unlike = others and any(all(map(test, others)) and not test(first) for test in alike)
    return first.endswith(":") or bool(is_unlike and not MAIL.fullmatch(first) and not _LOGIN.fullmatch(first))


def _roster(path: Path, rows: Rows) -> Roster:
    if not (filled := [at for at, row in enumerate(rows) if any(row)]):
        raise GradebookError(f"{path}: it does not list any students; export the class list again")
    heading = heading_row(rows)
    if not any(cell for row in rows for cell in row[1:]):
        first, *others = (rows[at][0] for at in filled)
        return Roster(rows, heading if heading is not None else filled[0] if _is_title(first, others) else -1)
    roster = Roster(rows, -1 if heading is None else heading)
    columns = roster.columns
    if heading is None and not columns["mail"]:
        keys = [cell_of(rows[filled[0]], at) for at in (*columns["id"], *columns["login"])]
        if columns["last"]:
            both = " and ".join(f'"{visible(cell_of(rows[filled[-1]], columns[way][0]), 60)}"' for way in _HALVES)
            raise GradebookError(f"{path}: {both} could be one name in either order, or a name and something else; add "
                                 "a row of headings, such as Last name, First name")
        if not columns["name"] or not keys:
            raise GradebookError(f"{path}: no column identifies the students; give one the heading Username, Email or "
                                 "Name")
        if not all(map(_LOGIN.fullmatch, keys)):
            raise GradebookError(f"{path}: row {filled[0] + 1} could be either a student or a row of unrecognised "
                                 "headings; use the headings Name, Username, Email or ID")
    for way in ("name", *_HALVES, "login"):
        one, other = [*columns[way], 0, 0][:2]
        if other and roster.headings[one] == roster.headings[other] and any(
                cell_of(rows[row], one) != cell_of(rows[row], other) for row in roster.students):
            raise GradebookError(f"{path}: either column {one + 1} or column {other + 1} could be {TAKEN_FOR[way]}, as "
                                 f"both are headed {column_name(roster.written, one)}; rename one")
    return roster


def is_test_student(roster: Roster, row: int) -> bool:
    """Whether a row is the account that Canvas creates for its Student View."""
    student = Student(*roster.person(row))
    return "sis login id" in roster.headings and bool(
        plain(student.name) == "test student" or re.fullmatch("[0-9a-f]{40}", student.login))


def read_class(path: Path) -> tuple[list[Student], list[str]]:
    """The students in a table, or in a file with one on each line; and lines that say how it was read.

    Raises:
        GradebookError: it can't be read, has nobody in it, can mean two things, or has two students that can't be told
            apart.
    """
    roster = read_roster(path)
    if len(roster.students) > MOST:
        raise GradebookError(f"{path}: the list has more than {MOST:,} students; use a list for a single class")
    students: dict[str, Student] = {}
    nameless = []
    for row in roster.students:
        student = Student(*(visible(text, _LONGEST, keep=f"{SPELLING}\xad\u200b") for text in roster.person(row)))
        if is_test_student(roster, row):
            roster.left_out[row] = roster.rows[row]
        elif not key(student.called) or students.setdefault(key(student.called), student) is not student:
            raise GradebookError(f'{path}: row {row + 1} does not distinguish "{student.called}" from the others; '
                                 "remove it, or add a column of logins")
        elif student.known_as == [student.name] and any(roster.columns[way] for way in ("id", "login", "mail")):
            nameless.append(f"{path.name}: row {row + 1} has only a name, so {student.name} gets an exam under that "
                            "name.")
    if not students:
        raise GradebookError(f"{path}: it does not list any students; export the class list again")
    listed = (one.called if one.name in ("", one.called) else f"{one.name} ({one.called})" for one in students.values())
    count = f"{len(students)} student{'s' * (len(students) > 1)}"
    return list(students.values()), [*roster.how_read(path.name), *nameless, f"{count}: {some(listed, _NAMED)}"]


def read_roster(path: Path) -> Roster:
    """Returns a class list with all its columns, such as groups. Raises GradebookError."""
    return _roster(path, _rows(path))


def is_group_worksheet(path: Path) -> bool:
    """Whether a class list is Moodle's grading worksheet of an assignment in which groups submit together."""
    roster = read_roster(path)
    grade = roster.worksheet.grade
    return grade is not None and any(at < grade for at in roster.columns["group"])


def roster_of(students: Sequence[Student]) -> Roster:
    """A roster that finds them by the names of their hand-ins; student k is in row k + 1."""
    rows = [[one.id, one.login or one.called, one.mail, one.name] for one in students]
    return Roster([["ID", "Login", "Email", "Name"], *rows], 0)
