"""What earlier exports knew of students and their files. It tells a new name or a former student from a misprint."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import cached_property
from typing import Any, NamedTuple

from dslab.marks.platforms.class_list import Student
from dslab.marks.platforms.headings import key, plain
from dslab.marks.platforms.roster import Roster

Data = Mapping[str, Any]
Listed = dict[str, dict[str, list[str]]]  # times, by student and upload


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
        files: by hand-in, its file's digest and the time that the platform gave for that file, if both are known.
        listed: by student and upload, the times that Moodle's worksheet had beside it; see `steps/timeline.py`.
    """

    def __init__(self, last: Mapping[str, Any] | None = None) -> None:
        last = last or {}
        stored = last.get("history", {})
        self.files = {name: list(map(str, stamp)) for name, stamp in stored.get("files", {}).items()}
        self.listed: Listed = stored.get("listed", {})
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

    def _stamp(self, hand_in: Data, time: datetime | None) -> list[str]:
        """A stamp is renewed only once the file and its time have both changed, in whichever order they arrive."""
        names = (hand_in["name"], *reversed(hand_in.get("earlier_names", [])))
        before = next(filter(None, map(self.files.get, names)), [])
        if not time or "digest" not in hand_in:
            return before
        now = [hand_in["digest"], time.isoformat(" ")]
        return now if set(before).isdisjoint(now) else before

    def has_new_file(self, hand_in: Data) -> bool:
        """Whether a hand-in's file is known to have changed."""
        stamp = self._stamp(hand_in, None)
        return bool(stamp) and "digest" in hand_in and hand_in["digest"] not in stamp

    def time_of_unchanged_file(self, hand_in: Data) -> datetime | None:
        """The time that the platform first gave for this very file, if it was exported before."""
        stamp = self._stamp(hand_in, None)
        return datetime.fromisoformat(stamp[1]) if stamp and hand_in.get("digest") == stamp[0] else None

    def has_old_time(self, hand_in: Data, time: datetime) -> bool:
        """Whether a hand-in's file has changed, and `time` is still that of the earlier file."""
        return "digest" in hand_in and hand_in["digest"] not in self._stamp(hand_in, time)

    def to_store(self, hand_ins: Mapping[str, Data], times: Mapping[str, datetime], listed: Listed) -> dict[str, Any]:
        """Returns the "history" of the next export.json."""
        files = dict(self.files)
        for name, hand_in in hand_ins.items():
            for known_as in (*hand_in.get("earlier_names", ()), name):
                files[known_as] = self._stamp(hand_in, times.get(name))
        return {"students": sorted(self._students), "files": files, "listed": self.listed | listed}
