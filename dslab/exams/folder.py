"""The folder of a class's exams: what each student gets, and in keys/ what only the instructor may see."""

from __future__ import annotations

import difflib
import json
import re
import secrets
import zipfile
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from string import ascii_uppercase
from typing import Any, NamedTuple

from dslab.common.outputs import Output, make_folder
from dslab.exams import pages, paper, repeats
from dslab.exams.compose import PLANS, SCHEMA, digest, exam_for, minutes_for, plan_for, topics_for, versions_for
from dslab.exams.midterms import NOBODY, Midterms
from dslab.exams.notebook import missing_questions, notebook_of
from dslab.exams.outcomes import Record, outcome_texts, record_outcomes, recover_outcomes
from dslab.exams.syllabus import Syllabus, read_syllabus
from dslab.exams.written import topics_beside
from dslab.exams.written_sources import SHOWN, Problem
from dslab.exams.written_tasks import without_points
from dslab.marks.file_names import file_names
from dslab.marks.platforms.class_list import Student, roster_of
from dslab.marks.platforms.feedback import moodle_name
from dslab.marks.platforms.headings import key
from dslab.marks.platforms.roster import Roster
from dslab.marks.reports_folder import earlier_exams

Data = dict[str, Any]
SHORTEST_SEED = 12  # characters; a shorter one can be found by trying
_OBVIOUS = re.compile(r"(?i)mid-?term|final|quiz|exam|resit|dslab|distributed|systems?|password|spring|summer|autumn"
                      r"|fall|winter|20\d\d|1234\d*")  # what a student would try first


class ExamError(Exception):
    """Exams can't be written or graded as asked; the text is one sentence."""


class Wishes(NamedTuple):
    """What the lecturer asks of a sitting. All but the cover is settled with the first exam.

    Attributes:
        topics: all of the sitting; if there are none, the seed draws them, `without` some.
        versions: how many there are of a common paper; 0 if each student has other questions.
        cover: by the fields of cover.py, the texts that are to change.
        syllabus: the course; by default, the one that came with the package.
        quizzes: of a quiz on the students' own code, each one's exam. No topics are drawn for it.
        excluded: templates that nobody gets.
    """

    topics: Sequence[str] = ()
    without: Sequence[str] = ()
    versions: int = 0
    cover: Mapping[str, str] = {}
    syllabus: Syllabus | None = None
    quizzes: Mapping[Student, Data] = {}
    excluded: Sequence[str] = ()


def _is_guessable(seed: str) -> bool:
    rest = _OBVIOUS.sub("", seed)
    return len(rest) < SHORTEST_SEED or len(set(rest)) < SHORTEST_SEED // 2


def exams_folder(path: Path, inputs: Sequence[Path] = ()) -> Output:
    """Locks a folder of exams for writing, or waits for its turn. Make the `Folder` after this."""
    return Output(path, "exams", inputs=inputs, earlier=earlier_exams, wait=True, private=True)


class Folder:
    """The exams of one sitting.

    Attributes:
        entries: for each student: "student", the name of the "file", the exam's "code", and its "minutes";
            if the sitting has versions, also the letter of the "version", and the "name" on it;
            otherwise the digest of the "wording" of the questions, from 2027.3 on.
        versions: by letter, each version's "minutes". Its questions are in keys/versions.
        cover: the lecturer's texts for it.
        midterms: `templates()` of each earlier sitting that this one avoids, whatever its kind.
        avoided: the `identity` of each written problem in those sittings.
        excluded: templates that nobody gets.
        written: the written problems, which all students share.
        builds: of a quiz, those that it asks about.

    Raises:
        ExamError: what is there can't be read.
    """

    def __init__(self, path: Path) -> None:
        self.path, self._list = path, path / "keys" / "class.json"
        is_new = not self._list.exists() and not any((path / "keys" / one).exists() for one in ("exams", "versions"))
        about: Data = {"kind": "", "seed": "", "entries": []} if is_new else self._read(self._list)
        self.kind: str = about["kind"]
        self.seed: str = about["seed"]
        self.entries: list[Data] = [one | {"student": Student(*one["student"])} for one in about["entries"]]
        self.midterms: list[list[Data]] = about.get("midterms", [])
        self.avoided: list[str] = about.get("avoided", [])
        self.excluded: list[str] = about.get("excluded", [])
        self.written: list[Problem] = about.get("written", [])
        self.builds: list[str] = about.get("builds", [])
        self.versions: dict[str, int] = about.get("versions", {})
        self.cover: dict[str, str] = about.get("cover", {})
        self._outcomes: Record | None = about.get("outcomes")
        self._versions: dict[str, Data] = {}

    def _read(self, file: Path) -> Data:
        try:
            data = json.loads(file.read_text("utf-8"))
            if data["schema"] > SCHEMA:
                raise ExamError(f"{file}: this file was written by a newer version of the course; update your copy")
        except (OSError, ValueError, KeyError, TypeError):
            raise ExamError(f"{file}: this file is missing or damaged; restore it from your backup") from None
        return dict(data)

    def _whole(self, exam: Data, minutes: int) -> Data:
        shared = {"written": self.written, "cover": self.cover}
        return exam | {"minutes": minutes} | {name: value for name, value in shared.items() if value}

    def version(self, letter: str) -> Data:
        """A version as an exam for nobody, with its solutions."""
        if letter not in self._versions:
            self._versions[letter] = self._read(self.path / "keys" / "versions" / f"{letter}.json")
        return self._whole(self._versions[letter], self.versions[letter]) | {"versions": len(self.versions)}

    def exam(self, entry: Data) -> Data:
        """A student's exam, with its solutions. It has "written", "cover" and "version" only if the sitting has."""
        if self.versions:
            own = {"student": entry["name"], "code": entry["code"], "minutes": entry["minutes"]}
            return self.version(entry["version"]) | own
        return self._whole(self._read(self.path / "keys" / "exams" / f"{entry['file']}.json"), entry["minutes"])

    def usual(self) -> Data:
        """An exam that stands for the sitting: the first, with the minutes that most students have. {} if none."""
        if self.versions:
            return self.version("A")
        minutes = Counter(entry["minutes"] for entry in self.entries).most_common(1)
        return self.exam(self.entries[0]) | {"minutes": minutes[0][0]} if minutes else {}

    def outcomes(self, syllabus: Syllabus) -> Record:
        """Return the outcomes that the exams here were written for; if that is not known, those of this course."""
        return (self._outcomes or recover_outcomes(self.usual(), self.path / "keys" / "outcomes.csv")
                or record_outcomes(self.usual(), syllabus))

    def as_written(self, syllabus: Syllabus) -> Syllabus:
        """Return a course with the topics, problems and outcomes of the exams here, which outlast its changes."""
        if not self.usual():
            return syllabus
        contents = replace(syllabus.contents, outcomes=outcome_texts(self.outcomes(syllabus)))
        return Syllabus(contents, syllabus.folder, [*self.topics(), *(problem["id"] for problem in self.written)])

    def ask(self, problems: list[Problem]) -> list[str]:
        """Sets the written problems. Once there are exams, only what students do not see can change.

        Returns:
            The parts whose problems have been reworded since. These stay as they are, with their schemes.

        Raises:
            ExamError: the exams here have other ones.
        """
        problems, reworded = [problem.copy() for problem in problems], []
        for problem, stored in zip(problems, self.written if self.usual() else [], strict=False):
            if without_points(problem["html"]) == stored["html"]:
                problem["html"] = stored["html"]
            if problem["id"] == stored["id"] and ":" not in stored["id"]:
                problem["title"], problem["outcomes"] = stored["title"], stored["outcomes"]
                if _wording(problem) != _wording(stored):
                    problem.update(stored)
                    reworded.append(stored["id"])
        if (self.entries or self.versions) and _shown(problems) != _shown(self.written):
            raise ExamError(f"{self.path}: its exams have different written problems. Only marking schemes can still "
                            "change, and each task must keep its points; leave out --written and --problems, or choose "
                            "another folder")
        self.written = problems
        return reworded

    def templates(self) -> list[Data]:
        """Each "student" with the "templates" of their questions; last NOBODY with those that versions share."""
        rows = [{"student": entry["student"], "templates": _templates(self.exam(entry))} for entry in self.entries]
        return rows + ([{"student": NOBODY, "templates": _templates(self.usual())}] if self.versions else [])

    def topics(self) -> list[str]:
        """Those of the first exam here. Later ones get them too, whatever the seed would draw in this version."""
        return [name.partition("/")[0] for name in _templates(self.usual())]

    def choose_seed(self, wish: str | None) -> str:
        """Return the lecturer's seed, or else that of the exams here, or else a random one.

        Raises:
            ExamError: a new exam would get a seed that students could guess.
        """
        if wish and not self.seed and _is_guessable(wish):
            raise ExamError("--seed: a student could guess this seed and compute all the keys; leave out --seed to "
                            f"get a random one, or pass a phrase of at least {SHORTEST_SEED} varied characters, not "
                            'counting years and obvious words such as "midterm"')
        return wish or self.seed or secrets.token_urlsafe(16)

    def begin(self, out: Output, kind: str, seed: str) -> None:
        """Store the seed before long work, so that a stopped run can resume. Raises ExamError as `write` does."""
        self._claim(kind, seed)
        self._save(out)

    def _claim(self, kind: str, seed: str) -> None:
        if self.kind and (kind, seed) != (self.kind, self.seed):
            raise ExamError(f"{self.path}: this folder already contains a {self.kind} with "
                            f"{'this' if seed == self.seed else 'another'} seed, whose keys would be lost; choose "
                            "another folder")
        self.kind, self.seed = kind, seed

    def write(self, out: Output, kind: str, seed: str, students: Sequence[Student], minutes: int | None,
              on_written: Callable[[], object] = lambda: None, wishes: Wishes = Wishes()) -> list[str]:  # noqa: B008
        """Writes exams for these students. Whoever has one here already keeps its questions.

        Keys and the list come first, so that every page that a killed run leaves can be graded.

        Args:
            out: this folder, from `exams_folder`.
            minutes: for these students, or without any for all who have the usual time. None changes nothing.

        Returns:
            The students who had none.

        Raises:
            ExamError: the folder holds another exam, or a student who is to get other minutes seems misspelt.
            OutputError: a file can't be written.
        """
        self._claim(kind, seed)
        syllabus = wishes.syllabus or read_syllabus()
        topics, usual = self._settle(wishes, syllabus)
        theirs = self.entries_of(students, minutes)
        new = [student for student, entry in zip(students, theirs, strict=True) if entry is None]
        stems = [entry["file"] for entry in self.entries]
        stems += [student.called.partition("@")[0] + " " * count for count, student in enumerate(new, 1)]
        files = list(file_names(stems).values())[len(self.entries):]
        letters = self.versions or ascii_uppercase[:wishes.versions]
        out.check(["print.html", "answer-sheets.html", "keys/keys.csv", "keys/examiner.html", "keys/outcomes.csv",
                   "moodle-exams.zip", *(f"print-{letter}.html" for letter in letters),
                   *(name for file in files for name in (*_given(file), f"keys/exams/{file}.json")),
                   *(f"keys/{_tutors_page(file)}" for file in files if self.builds)])
        draws_questions = new and not (self.versions or self.builds)
        taken = repeats.questions_taken(kind, seed, self.entries, self.exam) if draws_questions else set()
        self._save(out)  # so that a folder which was left half written can be told from one that has lost its list
        if wishes.versions and not self.versions:
            self._add_versions(out, wishes.versions, topics, minutes or usual)
        elif minutes and not students:
            self._retime(minutes)
        midterms, free, asked = Midterms(self.midterms), iter(files), set()
        for student, known in zip(students, theirs, strict=True):
            if self.builds:
                entry = known or self._enter(student, next(free), "", usual)
                self._keep_quiz(out, entry, wishes.quizzes[student])
            else:
                entry = known or (self._assign(student, next(free)) if self.versions else
                                  self._add(out, student, next(free), taken, midterms.seen_by(student), topics, usual))
            entry["student"] = Student(*(old or new for old, new in zip(entry["student"], student, strict=True)))
            if student.participant:  # Moodle numbers the students anew in each assignment
                entry["student"] = entry["student"]._replace(participant=student.participant)
            entry["minutes"] = minutes or entry["minutes"]
            asked.add(entry["file"])
            on_written()
        self._outcomes = self.outcomes(syllabus)
        self._save(out)
        self._write_given(out, {entry["file"] for entry in self.entries} if wishes.cover or not students else asked)
        self._write_papers(out)
        self._pack_for_moodle(out)
        return [student.called for student in new]

    def _settle(self, wishes: Wishes, syllabus: Syllabus) -> tuple[Sequence[str], int]:
        """Takes the cover; returns the sitting's topics, and the minutes of a new student.

        Raises:
            ExamError: the wishes are not those of the exams here.
        """
        for name in sorted(set(wishes.excluded) - set(self.excluded)):
            if any(name in row["templates"] for row in self.templates()):
                raise ExamError(f"{self.path}: its exams already use {name}; generate the exams in a new folder, or "
                                "strike out the template after grading")
            self.excluded.append(name)
        if topics := self.topics():
            has = f"{len(self.versions)} version(s)" if self.versions else "different questions for each student"
            if wishes.versions not in (0, len(self.versions)):
                raise ExamError(f"{self.path}: this folder already contains {has}; leave out --versions, or choose "
                                "another folder")
            if list(wishes.topics or topics) != topics or set(wishes.without) & set(topics):
                raise ExamError(f"{self.path}: its exams already cover the topics {', '.join(topics)}; leave out "
                                "--topics and --without, or choose another folder")
            minutes = self.versions.get("A") or self._read(
                self.path / "keys" / "exams" / f"{self.entries[0]['file']}.json")["minutes"]
        elif self.builds:
            minutes = max((quiz["minutes"] for quiz in wishes.quizzes.values()), default=0)
        elif self.written and not wishes.topics:
            topics = topics_beside(self.kind, self.seed, self.written, wishes.without, syllabus)
            minutes = PLANS[self.kind].minutes
            if len(topics) == plan_for(self.kind, syllabus).questions:  # a small course may not fill the sitting
                minutes = min(minutes, self._minutes_for(topics))
        else:
            topics = list(wishes.topics) or topics_for(self.kind, self.seed, wishes.without, syllabus)
            minutes = self._minutes_for(topics)
        self.cover = {field: text for field, text in (self.cover | dict(wishes.cover)).items() if text}
        return topics, minutes

    def _minutes_for(self, topics: Sequence[str]) -> int:
        return minutes_for(self.kind, len(topics)) + 5 * -(-sum(problem["minutes"] for problem in self.written) // 5)

    def _retime(self, minutes: int) -> None:
        before = self.usual()["minutes"]
        self.versions = dict.fromkeys(self.versions, minutes)
        for entry in self.entries:
            entry["minutes"] = minutes if entry["minutes"] == before else entry["minutes"]

    def entries_of(self, students: Sequence[Student], minutes: int | None = None) -> list[Data | None]:
        """The entry of each student who has one.

        Raises:
            ExamError: several fit, or `minutes` seem to be meant for somebody with nearly that name.
        """
        roster, theirs = roster_of([entry["student"] for entry in self.entries]), []
        for student in students:
            if len(rows := _rows_of(student, roster)) > 1:
                raise ExamError(f'{self.path}: several students here are called "{student.called}"; specify their '
                                "logins")
            theirs.append(self.entries[rows[0] - 1] if rows else None)
        named = {entry["file"] for entry in theirs if entry}
        others = {key(name): entry["student"].called for entry in self.entries
                  if minutes and entry["minutes"] != minutes and entry["file"] not in named
                  for name in (*entry["student"].known_as, entry["student"].mail.partition("@")[0]) if name}
        for student, entry in zip(students, theirs, strict=True):
            if not entry and (near := difflib.get_close_matches(key(student.called), others, 1, 0.8)):
                raise ExamError(f'{self.path}: "{student.called}" has no exam here, but "{others[near[0]]}" does; '
                                "correct the list, or add a new student without --minutes first")
        return theirs

    def _save(self, out: Output) -> None:
        about = {"schema": SCHEMA, "kind": self.kind, "seed": self.seed, "entries": self.entries,
                 "midterms": self.midterms}
        more = {"written": self.written, "versions": self.versions, "cover": self.cover, "outcomes": self._outcomes,
                "builds": self.builds, "avoided": self.avoided, "excluded": self.excluded}
        make_folder(out.path / "keys", private=True)  # even in a folder that the lecturer made
        out.write("keys/class.json", json.dumps(about | {name: value for name, value in more.items() if value}))

    def _beside_written(self, exam: Data, minutes: int) -> Data:
        code = digest(exam["code"], _shown(self.written)) if self.written else exam["code"]
        return exam | {"minutes": minutes, "code": code}

    def _add(self, out: Output, student: Student, file: str, taken: set[str], seen: Sequence[str],
             topics: Sequence[str], minutes: int) -> Data:
        exam = self._beside_written(exam_for(self.kind, self.seed, key(student.called), student.name or student.called,
                                             taken, seen, topics, self.excluded), minutes)
        for question, first in zip(exam["questions"], self.usual().get("questions", ()), strict=False):
            question["title"] = first["title"]  # a topic may have been renamed
        out.write(f"keys/exams/{file}.json", json.dumps(exam))
        entry = self._enter(student, file, exam["code"], minutes)
        entry["wording"] = repeats.wording()
        return entry

    def _enter(self, student: Student, file: str, code: str, minutes: int) -> Data:
        self.entries.append(entry := {"student": student, "file": file, "code": code, "minutes": minutes})
        return entry

    def _keep_quiz(self, out: Output, entry: Data, quiz: Data) -> None:
        """Store a student's first quiz, or one that fills a gap in theirs without opening another."""
        if not entry["code"] or _gaps(quiz) < _gaps(self.exam(entry)):
            out.write(f"keys/exams/{entry['file']}.json", json.dumps(quiz))
            entry["code"] = quiz["code"]

    def _write_tutors_pages(self, out: Output) -> list[tuple[str, str, list[str]]]:
        """Write the key to each quiz, and return their list for the examiner's copy."""
        keys = []
        for entry in self.entries:
            exam, page = self.exam(entry) | {"login": entry["student"].called}, _tutors_page(entry["file"])
            out.write(f"keys/{page}", pages.tutor_page(exam))
            keys.append((exam["login"], page, [f"question {number}" for number in missing_questions(exam)]))
        return keys

    def _add_versions(self, out: Output, count: int, topics: Sequence[str], minutes: int) -> None:
        for exam in versions_for(self.kind, self.seed, count, topics, Midterms(self.midterms).counts(), self.excluded):
            out.write(f"keys/versions/{exam['version']}.json", json.dumps(self._beside_written(exam, minutes)))
            self.versions[exam["version"]] = minutes

    def _assign(self, student: Student, file: str) -> Data:
        """Students get the versions in turn. The code is the student's alone, also beside a namesake."""
        version = self.version(list(self.versions)[len(self.entries) % len(self.versions)])
        self.entries.append(entry := {"student": student, "file": file, "code": digest(file, version["code"]),
                                      "minutes": version["minutes"], "version": version["version"],
                                      "name": student.name or student.called})
        return entry

    def _write_given(self, out: Output, changed: set[str]) -> None:
        """Write the page and the notebook of these students, and of any other who lacks one."""
        for entry in self.entries:
            notebook, page = _given(file := entry["file"])
            if file in changed or not all((self.path / name).exists() for name in (page, notebook)):
                out.write(notebook, json.dumps(notebook_of(exam := self.exam(entry)), indent=1) + "\n")
                out.write(page, pages.exam_page(exam, f"{self.kind}-{file}.ipynb"))

    def _write_papers(self, out: Output) -> None:
        """All that is printed or typed into, and the examiner's files."""
        def exams() -> Iterable[Data]:
            return (self.exam(entry) | {"login": entry["student"].called} for entry in self.entries)

        usual = self.usual() | {"outcomes": self._outcomes}
        versions = [self.version(letter) for letter in self.versions]
        files = {f"print-{one['version']}.html": paper.print_pieces([one]) for one in versions}
        keys, style = (self._write_tutors_pages(out), pages.quiz_style()) if self.builds else ([], "")
        files |= {"print.html": paper.print_pieces(exams(), more_style=style)} if self.entries else {}
        files |= {"answer-sheets.html": paper.sheet_pieces(versions or exams()),
                  "keys/examiner.html": paper.examiners_pieces(usual, versions, exams(), keys)}
        for name, pieces in files.items():
            with out.writing(name) as file:
                file.writelines(one.encode("utf-8", "replace") for one in pieces)
        out.write("keys/outcomes.csv", paper.outcomes_csv(usual))
        if self.entries:
            out.write("keys/keys.csv", paper.keys_csv(exams()))
            paper.write_table(out, exams(), versions=len(versions) > 1)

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


def _gaps(quiz: Data) -> set[tuple[int, str]]:
    """Return what each question of a quiz lacks. One on a spare server lacks less than a missing one."""
    missing = missing_questions(quiz)
    spare = [number for number, question in enumerate(quiz["questions"], 1) if "spare" in question]
    return {(number, "parts") for number in missing} | {(number, "own code") for number in missing + spare}


def _templates(exam: Data) -> list[str]:
    return [one["template"] for one in exam.get("questions", ())]


def _wording(problem: Problem) -> list[str]:
    """Return a problem's text and the rows of its scheme, to whose words the markers' ticks belong."""
    return [without_points(problem["html"]), *(row["html"] for row in problem["scheme"])]


def _shown(problems: Sequence[Problem]) -> list[Data]:
    return [{name: value for name, value in one.items() if name in SHOWN} for one in problems]


def _given(file: str) -> tuple[str, str]:
    """What a student gets: the notebook and the page."""
    return f"notebooks/{file}.ipynb", f"pages/{file}.html"


def _tutors_page(file: str) -> str:
    return f"tutors/{file}.html"


def _rows_of(student: Student, roster: Roster) -> list[int]:
    """Where a student is among those who have an exam. A name counts only if the new list has nothing better."""
    if student.known_as == [student.name]:
        return roster.find([student.name])
    return (roster.find([student.login, student.mail], ["login", "mail", "mailbox"])
            or roster.find([student.mail.partition("@")[0]], ["login"]) or roster.find([student.id], ["id"]))
