"""The folder of a class's exams: what each student gets, and in keys/ what only the instructor may see."""

from __future__ import annotations

import csv
import difflib
import io
import json
import zipfile
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from dslab.exams import pages
from dslab.exams.audit import fingerprint
from dslab.exams.compose import PLANS, SCHEMA, digest, exam_for
from dslab.exams.midterms import Midterms
from dslab.exams.notebook import label, notebook_of
from dslab.exams.students import Student, roster_of
from dslab.exams.written import topics_beside
from dslab.exams.written_sources import SHOWN, Problem
from dslab.grading.handins import file_names
from dslab.grading.platforms.feedback import moodle_name
from dslab.grading.platforms.roster import Roster, key
from dslab.grading.platforms.tables import no_formula
from dslab.grading.reports_folder import earlier_exams
from dslab.outputs import Output

Data = dict[str, Any]


class ExamError(Exception):
    """Exams can't be written or graded as asked; the text is one sentence."""


def exams_folder(path: Path, inputs: Sequence[Path] = ()) -> Output:
    """Locks a folder of exams for writing, or waits for its turn. Make the `Folder` after this."""
    return Output(path, "exams", inputs=inputs, earlier=earlier_exams, wait=True)


class Folder:
    """The exams of one sitting.

    Attributes:
        entries: for each student: "student", the name of the "file", the exam's "code", and its "minutes".
        midterms: of a final, `templates()` of each sitting of the midterm.
        written: the written problems, which all students share.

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
        self.written: list[Problem] = about.get("written", [])

    def _read(self, file: Path) -> Data:
        try:
            data = json.loads(file.read_text("utf-8"))
            if data["schema"] > SCHEMA:
                raise ExamError(f"{file}: a newer version of the course has written it; update this one")
        except (OSError, ValueError, KeyError, TypeError):
            raise ExamError(f"{file}: it is missing or damaged; put your copy of it back") from None
        return dict(data)

    def exam(self, entry: Data) -> Data:
        """A student's exam, with its solutions. It has "written" only if it has written problems."""
        exam = self._read(self.path / "keys" / "exams" / f"{entry['file']}.json") | {"minutes": entry["minutes"]}
        return exam | ({"written": self.written} if self.written else {})

    def ask(self, problems: list[Problem]) -> None:
        """Sets the written problems. Once there are exams, only what students do not see can change.

        Raises:
            ExamError: the exams here have other ones.
        """
        if self.entries and _shown(problems) != _shown(self.written):
            raise ExamError(f"{self.path}: its exams have other written problems, and only a marking scheme can "
                            "change now; leave out --written and --problems, or give another folder")
        self.written = problems

    def templates(self) -> list[Data]:
        """Each "student" with the "templates" of their questions."""
        return [{"student": entry["student"], "templates": [one["template"] for one in self.exam(entry)["questions"]]}
                for entry in self.entries]

    def topics(self) -> list[str]:
        """Those of the first exam here. Later ones get them too, whatever the seed would draw in this version."""
        return [one["template"].partition("/")[0] for entry in self.entries[:1]
                for one in self.exam(entry)["questions"]]

    def write(self, out: Output, kind: str, seed: str, students: Sequence[Student], minutes: int | None,
              on_written: Callable[[], object] = lambda: None) -> list[str]:
        """Writes exams for these students. Whoever has one here already keeps its questions.

        Keys and the list come first, so that every page that a killed run leaves can be graded.

        Args:
            out: this folder, from `exams_folder`.
            minutes: for these students; None leaves what they have, or gives the usual time.

        Returns:
            The students who had none.

        Raises:
            ExamError: the folder holds another exam, or a student who is to get other minutes seems misspelt.
            OutputError: a file can't be written.
        """
        if self.kind and (kind, seed) != (self.kind, self.seed):
            raise ExamError(f"{self.path}: it holds a {self.kind} with {'this' if seed == self.seed else 'another'} "
                            "seed, whose keys would be lost; give another folder")
        self.kind, self.seed = kind, seed
        theirs = self._entries_of(students, minutes)
        new = [student for student, entry in zip(students, theirs, strict=True) if entry is None]
        stems = [entry["file"] for entry in self.entries]
        stems += [student.called.partition("@")[0] + " " * count for count, student in enumerate(new, 1)]
        files = list(file_names(stems).values())[len(self.entries):]
        out.check(["print.html", "keys/keys.csv", "moodle-exams.zip",
                   *(name for file in files for name in (*_given(file), f"keys/exams/{file}.json"))])
        taken = {digest(fingerprint(one)) for entry in self.entries for one in self.exam(entry)["questions"]}
        self._save(out)  # so that a folder which was left half written can be told from one that has lost its list
        midterms, free, asked = Midterms(self.midterms), iter(files), set()
        for student, known in zip(students, theirs, strict=True):
            entry = known or self._add(out, student, next(free), taken, midterms.seen_by(student))
            entry["student"] = Student(*(old or new for old, new in zip(entry["student"], student, strict=True)))
            entry["minutes"] = minutes or entry["minutes"]
            asked.add(entry["file"])
            on_written()
        self._save(out)
        for entry in self.entries:
            notebook, page = _given(file := entry["file"])
            if file in asked or not (self.path / page).exists() or not (self.path / notebook).exists():
                out.write(notebook, json.dumps(notebook_of(exam := self.exam(entry)), indent=1) + "\n")
                out.write(page, pages.exam_page(exam, f"{kind}-{file}.ipynb"))
        with out.writing("print.html") as paper:
            paper.writelines(one.encode("utf-8", "replace") for one in pages.print_pieces(map(self.exam, self.entries)))
        out.write("keys/keys.csv", self._keys())
        self._pack_for_moodle(out)
        return [student.called for student in new]

    def _entries_of(self, students: Sequence[Student], minutes: int | None) -> list[Data | None]:
        """The entry of each student who has one.

        Raises:
            ExamError: several fit, or `minutes` seem to be meant for somebody with nearly that name.
        """
        roster, theirs = roster_of([entry["student"] for entry in self.entries]), []
        for student in students:
            if len(rows := _rows_of(student, roster)) > 1:
                raise ExamError(f'{self.path}: several students here are called "{student.called}"; give their logins')
            theirs.append(self.entries[rows[0] - 1] if rows else None)
        named = {entry["file"] for entry in theirs if entry}
        others = {key(name): entry["student"].called for entry in self.entries
                  if minutes and entry["minutes"] != minutes and entry["file"] not in named
                  for name in (*entry["student"].known_as, entry["student"].mail.partition("@")[0]) if name}
        for student, entry in zip(students, theirs, strict=True):
            if not entry and (near := difflib.get_close_matches(key(student.called), others, 1, 0.8)):
                raise ExamError(f'{self.path}: "{student.called}" has no exam here, but "{others[near[0]]}" has; '
                                "correct the list, or add a new student without --minutes first")
        return theirs

    def _save(self, out: Output) -> None:
        about = {"schema": SCHEMA, "kind": self.kind, "seed": self.seed, "entries": self.entries,
                 "midterms": self.midterms} | ({"written": self.written} if self.written else {})
        out.write("keys/class.json", json.dumps(about))

    def _add(self, out: Output, student: Student, file: str, taken: set[str], seen: Sequence[str]) -> Data:
        exam = exam_for(self.kind, self.seed, key(student.called), student.name or student.called, taken, seen,
                        self.topics() or (topics_beside(self.kind, self.seed, self.written) if self.written else ()))
        if self.written:
            exam |= {"code": digest(exam["code"], _shown(self.written)), "minutes": PLANS[self.kind].minutes}
        entry = {"student": student, "file": file, "code": exam["code"], "minutes": exam["minutes"]}
        out.write(f"keys/exams/{file}.json", json.dumps(exam))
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

    def _pack_for_moodle(self, out: Output) -> None:
        """Moodle gives each student their own files, if they come as feedback."""
        if not (entries := [entry for entry in self.entries if entry["student"].participant]):
            return
        with out.writing("moodle-exams.zip") as file, zipfile.ZipFile(file, "w") as archive:
            for entry in entries:
                stem = moodle_name(entry["student"].name, entry["student"].participant, self.kind)
                for folder, ending in (("pages", ".html"), ("notebooks", ".ipynb")):
                    data = (self.path / folder / f"{entry['file']}{ending}").read_bytes()
                    archive.writestr(zipfile.ZipInfo(stem + ending), data, zipfile.ZIP_DEFLATED)


def _shown(problems: Sequence[Problem]) -> list[Data]:
    return [{name: value for name, value in one.items() if name in SHOWN} for one in problems]


def _given(file: str) -> tuple[str, str]:
    """What a student gets: the notebook and the page."""
    return f"notebooks/{file}.ipynb", f"pages/{file}.html"


def _rows_of(student: Student, roster: Roster) -> list[int]:
    """Where a student is among those who have an exam. A name counts only if the new list has nothing better."""
    if student.known_as == [student.name]:
        return roster.find([student.name])
    return (roster.find([student.login, student.mail], ["login", "mail", "mailbox"])
            or roster.find([student.mail.partition("@")[0]], ["login"]) or roster.find([student.id], ["id"]))
