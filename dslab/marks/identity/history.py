"""What earlier exports knew of students and their files. It tells a new name or a former student from a misprint."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import Any, NamedTuple

from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.headings import key, plain
from dslab.marks.platforms.roster import Roster

Data = Mapping[str, Any]


class _Student(NamedTuple):
    """A student as one export had them."""

    id: str
    login: str
    mail: str
    name: str
    hand_in: str
    class_id: str = ""  # the class list's, whereas `id` may hold for one assignment only


def _words(name: str) -> tuple[str, ...]:
    return tuple(sorted(plain(name).split()))


class History:
    """Everybody and every hand-in that was ever exported from a folder. `last` is its export.json.

    Attributes:
        files: every name that a hand-in has had.
    """

    def __init__(self, last: Mapping[str, Any] | None = None) -> None:
        last = last or {}
        stored = last.get("history", {})
        self.files = set(map(str, stored.get("files", ())))
        exported = [[student.get(part) or "" for part in _Student._fields] for student in last.get("students", ())]
        self._students = {_Student(*map(str, parts)) for parts in exported}
        counted = {student.hand_in for student in self._students}
        for parts in stored.get("students", ()):  # whose a hand-in is, the last export knows best: teams change
            student = _Student(*map(str, parts))
            self._students.add(student._replace(hand_in="") if student.hand_in in counted else student)

    @property
    def students(self) -> set[Student]:
        """Everybody, once for each name and address that they have had."""
        return {Student(was.class_id, was.login, was.mail, was.name, "") for was in self._students}

    def add_class(self, students: Iterable[Student]) -> None:
        """Adds students whom this folder's exports may lack."""
        self._students |= {_Student("", new.login, new.mail, new.name, "", new.id) for new in students}
        vars(self).pop("_by_name", None)

    @cached_property
    def _by_name(self) -> dict[object, set[_Student]]:
        index: dict[object, set[_Student]] = defaultdict(set)
        for student in self._students:
            for name in filter(None, (*student, student.mail.partition("@")[0])):
                index[key(name)].add(student)
            if words := _words(student.name):
                index[words].add(student)
        return dict(index)

    def _called(self, name: str) -> set[_Student]:
        return self._by_name.get(key(name)) or self._by_name.get(_words(name), set())

    def who_was(self, name: str) -> list[Student]:
        """Returns those who had this name, address or id, as they were listed then."""
        called = [was for was in self._called(name) if key(was.hand_in) != key(name) or name in was[:4]]
        return [Student(was.class_id or was.id, was.login, was.mail, was.name, "") for was in called]

    def knows(self, name: str) -> bool:
        """Whether this has stood for a student."""
        return bool(self._called(name))

    def rows(self, name: str, roster: Roster) -> list[int]:
        """Returns the present rows of those who had this name, address, id or hand-in."""
        return sorted({row for student in self._called(name) for row in self._rows_of(student, roster)})

    def _rows_of(self, student: _Student, roster: Roster) -> list[int]:
        def was_renumbered(row: int) -> bool:
            _, login, mail, name, _ = roster.person(row)
            return any(known.id not in ("", student.id) for known in self._by_name.get(key(mail or login or name), ()))

        if rows := roster.find([student.mail, student.login], ["mail", "login"]):
            return rows
        return [row for row in roster.find([student.id], ["id", "canvas"]) if not was_renumbered(row)]

    def has_left(self, name: str, roster: Roster) -> bool:
        """Whether this was a student or a hand-in, and no row has them now."""
        return (self.knows(name) or name in self.files) and not (roster.find([name]) or self.rows(name, roster))

    def to_store(self, hand_ins: Mapping[str, Data]) -> dict[str, Any]:
        """Returns the "history" of the next export.json."""
        earlier_names = {name for hand_in in hand_ins.values() for name in hand_in.get("earlier_names", ())}
        return {"students": sorted(self._students), "files": sorted({*self.files, *hand_ins, *earlier_names})}
