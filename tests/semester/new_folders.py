"""Random histories of one lab, after each step of which a new folder of reports must give the same final marks.

The new folder gets the same files, semester file and decisions, but it remembers nothing. A mark that only the old
folder calls final, or that differs there, therefore rests on something remembered. Only a decision for a kept attempt
may have that effect.

`python -m tests.semester.new_folders [COUNT]` plays more histories than the tests do.
"""

import os
import re
import shutil
import sys
from collections import Counter
from contextlib import chdir
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import NamedTuple

from tests.semester import deciding
from tests.semester import lab_class as lab

STEPS = 5
PLATFORMS = ("moodle", "canvas", "moodle", "blackboard")
ACTIVE = "ac"  # the other two students hand in once, on time
DUE_DAY = 10
NOTEBOOKS = {"full": lab.FULL, "half": lab.HALF, "wrong": lab.WRONG, "blank": lab.BLANK, "broken": lab.BROKEN}


class Upload(NamedTuple):
    student: str
    day: int
    notebook: str  # a key of `NOTEBOOKS`


class Download(NamedTuple):
    day: int
    uploads: tuple


@dataclass
class Course:
    """The platform and the lecturer's files."""

    platform: str
    day: int = DUE_DAY - 1
    uploads: list = field(default_factory=list)  # those that the platform has now
    downloads: list = field(default_factory=list)  # all that were ever made
    zip: Download | None = None
    worksheet: Download | None = None
    mails: dict = field(default_factory=dict)  # by student, an `Upload`
    entries: dict = field(default_factory=dict)  # of the semester file, by kind and student
    chosen: dict = field(default_factory=dict)  # by student, their files when one was chosen; None for a kept attempt
    log: list = field(default_factory=list)

    def download(self):
        uploads = self.uploads
        if self.platform != "blackboard":  # the others have only each student's last upload
            uploads = {upload.student: upload for upload in uploads}.values()
        self.zip = self.worksheet = Download(self.day, tuple(uploads))
        self.downloads.append(self.zip)

    def files_of(self, student):
        """Return what the present zip, worksheet and e-mails say about a student."""
        uploads = (*self.zip.uploads, *self.worksheet.uploads, *self.mails.values())
        return [upload for upload in uploads if upload.student == student]

    def may_rest_on_kept_attempt(self, student):
        """A chosen file is a kept attempt too, once the present files have changed."""
        return student in self.chosen and self.chosen[student] != self.files_of(student)

    def _file_name(self, upload):
        student, number = upload.student, lab.STUDENTS.index(upload.student) + 1
        if self.platform == "moodle":
            return f"Student {student.upper()}_{number}_assignsubmission_file/lab.ipynb"
        if self.platform == "canvas":
            late = "LATE_" if upload.day > DUE_DAY else ""
            return f"student{student}_{late}110{number}_9{upload.day:02}{number}_lab.ipynb"
        return f"lab_{student}_attempt_2026-11-{upload.day:02}-12-00-00_lab.ipynb"

    def grade(self):
        """Write the present files into the current folder, and run `week` on them."""
        lab.plan("canvas_late_is_one_day = true" if self.platform == "canvas" else "", "".join(self.entries.values()))
        lab.pack({self._file_name(upload): NOTEBOOKS[upload.notebook] for upload in self.zip.uploads}, self.zip.day)
        shutil.rmtree("mail", ignore_errors=True)
        for student, mail in self.mails.items():
            lab.write(f"mail/{student}.ipynb", NOTEBOOKS[mail.notebook])
            _date(f"mail/{student}.ipynb", mail.day)
        arguments = ["mail"] if self.mails else []
        if self.platform == "moodle":
            lab.download_worksheet(*self.worksheet.uploads)
            _date("lab-sheet.csv", self.worksheet.day)
            arguments += ["--gradebook", "lab-sheet.csv"]
        lab.week(*arguments)


def _date(path, day):
    saved = datetime(2026, 11, day, 13, tzinfo=UTC).timestamp()
    os.utime(path, (saved, saved))


def upload(course, student, random):
    course.uploads.append(Upload(student, course.day, random.choice([*NOTEBOOKS, "full", "half"])))
    course.download()


def upload_the_same(course, student, _random):
    for last in [upload for upload in course.uploads if upload.student == student][-1:]:
        course.uploads.append(last._replace(day=course.day))
    course.download()


def remove_submission(course, student, _random):
    course.uploads = [upload for upload in course.uploads if upload.student != student]
    course.download()


def use_old_download(course, _student, random):
    """The zip, the worksheet or both are those of an earlier day."""
    old = random.choice(course.downloads)
    course.zip, course.worksheet = random.choice([(old, old), (old, course.worksheet), (course.zip, old)])


def send_mail(course, student, random):
    course.mails[student] = Upload(student, course.day, random.choice(["full", "half", "wrong"]))


def delete_mail(course, student, _random):
    course.mails.pop(student, None)


def write_entry(course, student, random):
    kind, line = random.choice([("extension", "days = 2"), ("adjustment", "points = -2")])
    course.entries[kind, student] = lab.entry(kind, student, line)


EVENTS = (*[upload] * 4, upload_the_same, remove_submission, use_old_download, send_mail, delete_mail, write_entry)


def _login(row):
    return row["student"].removesuffix(")").rpartition("(")[2]


def answer_questions(course, random):
    """Fill most open rows with one of the answers that they offer."""
    table = deciding.rows("lab")
    for row in table:
        if row["decision"] or random.random() < 0.2:
            continue
        answers = {"total": ["12"], "time": ["on time", "at 2026-11-12 12:00"]}.get(row["question"], [])
        codes = re.findall(r"attempt ([a-z]{6}) \(", row["evidence"])
        if row["question"] == "attempt" and codes:
            answers.append(random.choice(codes))
        if 'write "right"' in row["evidence"]:
            answers += ["right", "right"]
        row["decision"] = random.choice(answers or [""])
        course.log.append(f"{row['student']}, {row['reason']}, {row['question']}: {row['decision']}")
        if row["decision"] in codes:
            student = _login(row)
            is_kept = f"kept attempt {row['decision']}" in row["evidence"]
            has_kept_time = "an earlier worksheet listed" in row["evidence"]
            course.chosen[student] = None if is_kept or has_kept_time else course.files_of(student)
    deciding.save("lab", table)


def _in_a_new_folder(course):
    """Return the final marks that the same files and decisions give without a history."""
    filled = [row for row in deciding.rows("lab") if row["decision"]]
    # A new folder may refuse the code of an attempt that it has never seen.
    decisions = [row for row in filled if not course.may_rest_on_kept_attempt(_login(row))]
    with TemporaryDirectory() as folder, chdir(folder):
        if decisions:
            Path("lab").mkdir()
            deciding.save("lab", decisions)
        course.grade()
        return lab.totals()


def play(seed):
    """Return the first difference in words, or None, and how many marks were compared, held or chosen."""
    random, counts = Random(seed), Counter()
    course = Course(PLATFORMS[seed % len(PLATFORMS)])
    course.uploads = [Upload(student, course.day, "half" if student == "c" else "full") for student in lab.STUDENTS]
    course.download()
    with TemporaryDirectory() as folder, chdir(folder):
        course.grade()
        for _ in range(STEPS):
            course.day += 1
            for student in ACTIVE:
                event = random.choice(EVENTS)
                event(course, student, random)
                course.log.append(f"day {course.day}: {event.__name__} {student}")
            course.grade()
            if deciding.asked("lab") and random.random() < 0.7:
                answer_questions(course, random)  # `semester` applies the answers
            old, new = lab.totals(), _in_a_new_folder(course)
            for student, mark in old.items():
                if mark is None:
                    counts["held"] += 1
                elif course.may_rest_on_kept_attempt(student):
                    counts["chosen"] += 1
                elif mark != new[student]:
                    return f"{student} has {mark}, but {new[student]} in a new folder, after {course}", counts
                elif student in ACTIVE:
                    counts["compared"] += 1
    return None, counts


def main():
    seeds = range(int(sys.argv[1]) if sys.argv[1:] else 100)
    all_counts = Counter()
    for seed in seeds:
        difference, counts = play(seed)
        all_counts += counts
        if difference:
            all_counts["different"] += 1
            print(f"seed {seed}: {difference}", flush=True)
    print(dict(all_counts), f"in {len(seeds)} histories")
    return 1 if all_counts["different"] else 0


if __name__ == "__main__":
    sys.exit(main())
