"""Tells which hand-in of each build is each student's, by the rules with which the gradebook is filled."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from dslab.exams.quiz.hand_ins import SERVERS, Code, code_of
from dslab.grading.reading.collection import Collection, collect
from dslab.grading.reading.course_folders import for_assignment
from dslab.grading.reading.discovery import Found, find_hand_ins, is_zip
from dslab.grading.reading.hand_in_file import HandIn, HandInError, notebook_of
from dslab.grading.reading.module_files import ClassFiles, modules_of
from dslab.grading.reading.program_folders import handed_in_folders
from dslab.grading.reading.regions import marked_exercises
from dslab.grading.reading.submission_metadata import described
from dslab.grading.running.merge import merge
from dslab.marks.assignment import Assignment
from dslab.marks.platforms.class_list import Student, roster_of
from dslab.marks.platforms.origins import Origin, origins
from dslab.marks.platforms.roster import Match, Roster
from dslab.marks.text import some, visible
from dslab.services.confined import MachineError


class Version(NamedTuple):
    """One hand-in of a build. It has either `code` or a `problem`.

    Attributes:
        rank: of a student's versions, those with the highest rank count.
    """

    name: str
    code: Code | None
    problem: str
    rank: tuple[bool, float, int]


class ClassWork:
    """The hand-ins of a class.

    Args:
        students: everybody who may have handed in.
        listed: the class file as it is, which may also have groups and a platform's own numbers.

    Attributes:
        versions: by build and student.
        notes: on the hand-ins that count for nobody.
    """

    def __init__(self, students: Sequence[Student], listed: Roster) -> None:
        self._students, self._listed, self._roster = students, listed, roster_of(students)
        self._unnumbered = roster_of([student._replace(id="") for student in students])
        self.versions: dict[str, dict[Student, list[Version]]] = {build: defaultdict(list) for build in SERVERS}
        self.notes: list[str] = []

    def read(self, places: Sequence[Path], assignments: Mapping[str, Assignment]) -> None:
        """Read folders, zips and notebooks. Each folder or zip is a download, and may come from another platform."""
        downloads = [[place] for place in places if place.is_dir() or is_zip(place)]
        for turn, paths in enumerate([*downloads, [place for place in places if [place] not in downloads]]):
            ignored = []
            for build, assignment in assignments.items():
                found = find_hand_ins(paths, assignment=build, exercises=[build])
                collection = collect(paths, for_assignment(found, build, [build]), self._listed)
                self._add(assignment, collection.hand_ins, turn)
                ignored += collection.ignored
            self.notes += [doubt.detail for doubt in Collection([], list(dict.fromkeys(ignored))).doubts()]

    def counted(self, build: str, student: Student) -> list[Version]:
        """Return the files of a student's last attempt. Only their points would tell which of them was graded."""
        versions = self.versions[build].get(student, [])
        return [version for version in versions if version.rank == max(other.rank for other in versions)]

    def _add(self, assignment: Assignment, found: Sequence[Found], turn: int) -> None:
        about = {name: {"name": name, **known} for name, known in described(found).items()}
        sources, claims = origins(list(about.values())), defaultdict(list)
        matches = {name: self._match(about[name], sources[name]) for name in about}
        for name, code, problem, is_readable in _answers(assignment, found):
            match, time = matches[name], sources[name].time
            if not match.rows or not match.clear:
                who = "several students in the class list match" if match.rows else "nobody in the class list matches"
                self.notes.append(
                    f"{visible(name, 120)}: {who} this hand-in, so it is not used. Correct the list, or name the "
                    "hand-in after the student's login."
                )
                continue
            for row in match.rows:
                claims[row].append(Version(name, code, problem, (is_readable, time.timestamp() if time else 0, turn)))
        for row, versions in claims.items():
            student = self._students[row - 1]
            if len({matches[version.name].student for version in versions}) > 1:
                both = some(visible(version.name, 120) for version in versions)
                versions = [
                    versions[0]._replace(code=None, problem=f"{both} all match this student; remove the wrong one")
                ]
            self.versions[assignment.name][student] += versions

    def _match(self, hand_in: Mapping[str, object], origin: Origin) -> Match:
        match = self._listed.match(hand_in, origin)
        if match.rows and match.clear:
            known = [Student(*self._listed.person(row)).known_as for row in match.rows]
            return match._replace(rows=[row for names in known for row in self._roster.find(names)])
        # The list may name only some of the class, and Moodle numbers the students anew for each build.
        return (self._unnumbered if origin.platform == "moodle" else self._roster).match(hand_in, origin)


def _answers(assignment: Assignment, found: Sequence[Found]) -> Iterator[tuple[str, Code | None, str, bool]]:
    """Yield each hand-in's name, its code or else its problem, and whether it is a notebook with an answer."""
    found = [hand_in for hand_in in found if not _is_other_work(hand_in, assignment.name)]
    class_files = ClassFiles(assignment, found, ())
    for hand_in in found:
        is_readable = False
        try:
            notebook = notebook_of(data := hand_in.read())
            merged = merge(assignment, notebook)
            is_readable = bool(merged.answers)
            folders = handed_in_folders(assignment, data, hand_in, found)
            modules = class_files.modules(hand_in, data)
            if not modules.packages:  # without files beside it, a notebook may still write its own
                modules = modules_of(assignment, notebook, merged)
            yield hand_in.name, code_of(assignment, merged, folders, modules), "", True
        except (HandInError, MachineError) as error:
            yield hand_in.name, None, f"{str(error).rstrip('.')} (hand-in: {hand_in.name})", is_readable


def _is_other_work(found: Found, build: str) -> bool:
    """Return whether a notebook is another one of the course. A Raft may well have a helper class called Store."""
    with suppress(HandInError):
        exercises = _exercises(notebook_of(found.read()))
        return bool(exercises) and build not in exercises
    return False


def _exercises(notebook: HandIn) -> set[str]:
    marked = {name for cell in notebook.cells for name in marked_exercises(cell.source)}
    return marked | {str(cell.dslab["exercise"]) for cell in notebook.cells if "exercise" in cell.dslab}
