"""The folder of a class's exams: what each student gets, and in keys/ what only the instructor may see."""

from __future__ import annotations

import csv
import io
import json
import zipfile
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from dslab.exams import pages
from dslab.exams.audit import fingerprint
from dslab.exams.compose import SCHEMA, digest, exam_for
from dslab.exams.midterms import Midterms
from dslab.exams.notebook import label, notebook_of
from dslab.exams.students import Student, roster_of
from dslab.grading.handins import file_names
from dslab.grading.platforms.feedback import moodle_name
from dslab.grading.platforms.roster import Roster, key
from dslab.grading.reports import no_formula, write_whole

Data = dict[str, Any]


class ExamError(Exception):
    """Exams can't be written or graded as asked; the text is one sentence."""


class Folder:
    """The exams of one sitting.

    Attributes:
        entries: for each student: "student", the name of the "file", the exam's "code", and its "minutes".
        midterms: of a final, `templates()` of each sitting of the midterm.

    Raises:
        ExamError: what is there can't be read.
    """

    def __init__(self, path: Path) -> None:
        self.path, self._list = path, path / "keys" / "class.json"
        is_new = not self._list.exists() and not (path / "keys" / "exams").exists()
        about: Data = {"kind": "", "seed": "", "entries": []} if is_new else self._read(self._list)
        self.kind: str = about["kind"]
        self.seed: str = about["seed"]
        self.entries: list[Data] = [one | {"student": Student(*one["student"])} for one in about["entries"]]
        self.midterms: list[list[Data]] = about.get("midterms", [])

    def _read(self, file: Path) -> Data:
        try:
            data = json.loads(file.read_text("utf-8"))
            if data["schema"] > SCHEMA:
                raise ExamError(f"{file}: a newer version of the course has written it; update this one")
        except (OSError, ValueError, KeyError, TypeError):
            raise ExamError(f"{file}: it is missing or damaged; put your copy of it back") from None
        return dict(data)

    def exam(self, entry: Data) -> Data:
        """A student's exam, with its solutions."""
        return self._read(self.path / "keys" / "exams" / f"{entry['file']}.json") | {"minutes": entry["minutes"]}

    def templates(self) -> list[Data]:
        """Each "student" with the "templates" of their questions."""
        return [{"student": entry["student"], "templates": [one["template"] for one in self.exam(entry)["questions"]]}
                for entry in self.entries]

    def write(self, kind: str, seed: str, students: Sequence[Student], minutes: int | None,
              on_written: Callable[[], object] = lambda: None) -> list[str]:
        """Writes exams for these students. Whoever has one here already keeps its questions.

        Args:
            minutes: for these students; None leaves what they have, or gives the usual time.

        Returns:
            The students who had none.

        Raises:
            ExamError: the folder holds another exam.
        """
        if self.entries and (kind, seed) != (self.kind, self.seed):
            raise ExamError(f"{self.path}: it holds a {self.kind} with {'this' if seed == self.seed else 'another'} "
                            "seed, whose keys would be lost; give another folder")
        self.kind, self.seed = kind, seed
        taken = {digest(fingerprint(one)) for entry in self.entries for one in self.exam(entry)["questions"]}
        self._save()  # so that a folder which was left half written can be told from one that has lost its list
        added, earlier, midterms = [], list(self.entries), Midterms(self.midterms)
        roster = roster_of([entry["student"] for entry in earlier])
        for student in students:
            rows = _rows_of(student, roster)
            if len(rows) > 1:
                raise ExamError(f'{self.path}: several students here are called "{student.called}"; give their logins')
            if rows:
                entry = earlier[rows[0] - 1]
                entry["student"] = Student(*(old or new for old, new in zip(entry["student"], student, strict=True)))
            else:
                entry = self._add(student, taken, midterms.seen_by(student))
                added.append(student.called)
            entry["minutes"] = minutes or entry["minutes"]
            exam, file = self.exam(entry), entry["file"]
            write_whole(self.path / "notebooks" / f"{file}.ipynb", json.dumps(notebook_of(exam), indent=1) + "\n")
            write_whole(self.path / "pages" / f"{file}.html", pages.exam_page(exam, f"{kind}-{file}.ipynb"))
            on_written()
        self._save()
        write_whole(self.path / "print.html", pages.print_page(map(self.exam, self.entries)))
        write_whole(self.path / "keys" / "keys.csv", self._keys())
        self._pack_for_moodle()
        return added

    def _save(self) -> None:
        about = {"schema": SCHEMA, "kind": self.kind, "seed": self.seed, "entries": self.entries,
                 "midterms": self.midterms}
        write_whole(self._list, json.dumps(about))

    def _add(self, student: Student, taken: set[str], seen: Sequence[str]) -> Data:
        exam = exam_for(self.kind, self.seed, key(student.called), student.name or student.called, taken, seen)
        files = file_names([*(entry["file"] for entry in self.entries), f"{student.called.partition('@')[0]} "])
        entry = {"student": student, "file": list(files.values())[-1], "code": exam["code"], "minutes": exam["minutes"]}
        write_whole(self.path / "keys" / "exams" / f"{entry['file']}.json", json.dumps(exam))
        self.entries.append(entry)
        return entry

    def _keys(self) -> str:
        """One right answer to each part, for marking on paper."""
        out = io.StringIO()
        csv.writer(out, lineterminator="\n").writerows([
            ["student", "code", "part", "a right answer"],
            *([no_formula(entry["student"].called), f"exam {entry['code']}", label(number, place), part["key"][0]]
              for entry in self.entries for number, question in enumerate(self.exam(entry)["questions"], 1)
              for place, part in enumerate(question["solution"]["parts"]))])
        return "\ufeff" + out.getvalue()

    def _pack_for_moodle(self) -> None:
        """Moodle gives each student their own files, if they come as feedback."""
        if not (entries := [entry for entry in self.entries if entry["student"].participant]):
            return
        with zipfile.ZipFile(self.path / "moodle-exams.zip", "w") as archive:
            for entry in entries:
                stem = moodle_name(entry["student"].name, entry["student"].participant, self.kind)
                for folder, ending in (("pages", ".html"), ("notebooks", ".ipynb")):
                    data = (self.path / folder / f"{entry['file']}{ending}").read_bytes()
                    archive.writestr(zipfile.ZipInfo(stem + ending), data, zipfile.ZIP_DEFLATED)


def _rows_of(student: Student, roster: Roster) -> list[int]:
    """Where a student is among those who have an exam. A name counts only if the new list has nothing better."""
    if student.known_as == [student.name]:
        return roster.find([student.name])
    return (roster.find([student.login, student.mail], ["login", "mail", "mailbox"])
            or roster.find([student.mail.partition("@")[0]], ["login"]) or roster.find([student.id], ["id"]))
