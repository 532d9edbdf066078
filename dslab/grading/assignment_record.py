"""Records what a folder of reports was graded with, so that a later change to the assignment can be noticed.

The fingerprint covers only what decides points. The notebook's text and dslab's own package are left out, because a
corrected sentence or an update would otherwise hold every mark of the semester.
"""

from __future__ import annotations

import hashlib
import json
import os
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from dslab.common.outputs import Output
from dslab.grading.reading.assignment import read_assignment
from dslab.grading.reading.support_files import Beside, read_beside
from dslab.marks.assignment import Assignment
from dslab.marks.platforms.tables import GradebookError

FILE = "assignment.json"  # in a folder of reports
_COURSE_PAGES = ("glossary.md", "studying.md", "revision.md")  # text that goes with any notebook that links to it

Fingerprint = dict[str, str]  # a digest for each aspect, by the words that a message uses for it


class AssignmentRecord(NamedTuple):
    """The assignment as it was when the hand-ins were graded.

    Attributes:
        source: the instructor's notebook, the folder of exams, or the source from which `week` built a notebook.
        course_stamp: for such a source, what `stamp_of` returned for its course; otherwise "".
    """

    source: Path
    fingerprint: Fingerprint
    course_stamp: str = ""

    def save(self, reports: Output) -> None:
        """Write the record. Its path is relative, so that the reports can be moved together with the assignment."""
        source = self.source.absolute()  # not resolved, since the files beside a link are the ones that count
        with suppress(ValueError):  # it is on another drive
            source = Path(os.path.relpath(source, reports.path.resolve()))
        stored = self._asdict() | {"source": source.as_posix()}
        reports.write(FILE, json.dumps(stored, indent=1) + "\n")


def read_record(reports: Path) -> AssignmentRecord | None:
    """Return a folder's record, or None if it has none. Raises GradebookError if the record is damaged."""
    path = reports / FILE
    if not path.exists():
        return None
    try:
        stored = json.loads(path.read_bytes())
        source = Path(os.path.normpath(reports.resolve() / stored["source"]))
        return AssignmentRecord(source, dict(stored["fingerprint"]), stored["course_stamp"])
    except (ValueError, KeyError, TypeError):
        raise GradebookError(f"{path}: the file is damaged; grade the hand-ins again") from None


def _digest(value: object) -> str:
    return hashlib.sha256(ascii(value).encode()).hexdigest()[:16]


def assignment_fingerprint(assignment: Assignment, beside: Beside) -> Fingerprint:
    """Return the fingerprint of an assignment. It has no ids, since those of unnamed cells move with the text."""
    public = set(beside.public)
    files = [
        (name, name in public, hashlib.sha256(data).hexdigest())
        for name, data in beside.files
        if name not in _COURSE_PAGES
    ]
    return {
        "checks": _digest([check.text.strip() for check in assignment.checks]),
        "points": _digest([check.points for check in assignment.checks]),
        "set-up code": _digest([cell.text.strip() for cell in assignment.cells if cell.role == "setup"]),
        "listed or hidden files": _digest(sorted(files)),
    }


def fingerprint_at(path: Path) -> Fingerprint:
    """Return the fingerprint of an instructor's notebook or a folder of exams. Raises HandInError."""
    if not path.is_dir():
        return assignment_fingerprint(read_assignment(path), read_beside(path))
    # An exam's questions and keys never change once it has been written.
    accepted = path / "keys" / "accepted.csv"
    return {"accepted answers": _digest(accepted.read_bytes().splitlines() if accepted.exists() else [])}


def stamp_of(course: Path) -> str:
    """Return a text that changes whenever a file is saved that may go into one of a course's assignments.

    It takes milliseconds, whereas building a single notebook to get its fingerprint takes most of a second.
    """
    saved = []
    for path in sorted(course.rglob("[!.]*")):
        if path.is_file() and path.suffix not in (".ipynb", ".pyc"):
            status = path.stat()
            saved.append((path.relative_to(course).as_posix(), status.st_size, status.st_mtime_ns))
    return _digest(saved)
