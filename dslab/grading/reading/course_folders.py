"""Hand-ins that are a student's whole folder of the course, with all its notebooks and workshops."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import PurePosixPath

from dslab.grading.reading.archives import place_of
from dslab.grading.reading.discovery import Found, without_ending
from dslab.grading.reading.duplicates import uses_folder
from dslab.grading.reading.hand_in_file import HandInError

_SECTION = re.compile(r"\d\d(?:-[a-z0-9]+)+")


def is_course_folder(found: Found) -> bool:
    """True for a folder beside the course's notebooks that holds none itself, as `data` does."""
    return bool(found.problem) and found.path.name in ("data", "source", "workshops", "questions", "__pycache__")


def is_program_folder(found: Found, everything: Sequence[Found]) -> bool:
    """True for a folder without a notebook that a notebook beside it names, as in `folder("node")` or an import."""
    if not found.problem:
        return False
    with suppress(HandInError):
        return any(uses_folder(one.read(), found.path.name) for one in everything
                   if not one.problem and one.path.parent == found.path.parent)
    return False


def _file(found: Found) -> PurePosixPath:
    """Its file, with the ending that a notebook should have."""
    return PurePosixPath(f"{without_ending(place_of(found.entry) if found.entry else found.path).as_posix()}.ipynb")


def _student(found: Found) -> str:
    """The name of a hand-in without the course's own folders and without the notebook; "" if nothing is left."""
    name = f"/{found.name}".removesuffix(f"/{_file(found).stem}")
    return name.removesuffix("/workshops").removesuffix("/notebooks")[1:]


def _is_another_lesson(file: PurePosixPath, wanted: PurePosixPath) -> bool:
    """True for another notebook of the course; false for what may be a second try, or somebody else's."""
    if file.parent.name == "workshops":
        return wanted.stem not in file.stem
    return bool(_SECTION.fullmatch(file.stem)) and file.stem[:2] != wanted.stem[:2] and wanted.stem not in file.stem


def _earlier_home(theirs: Sequence[Found], exercises: Collection[str]) -> Found | None:
    """The only one of several notebooks that has such an exercise: the folder is from before the exercise moved."""
    def has_one(found: Found) -> bool:
        with suppress(HandInError):
            data = found.read()
            return any(f'"{exercise}-exercise"'.encode() in data for exercise in exercises)
        return False

    homes = list(filter(has_one, theirs)) if len(theirs) > 1 and exercises else []
    return homes[0] if len(homes) == 1 else None


def for_assignment(found: Sequence[Found], assignment: str, exercises: Collection[str] = ()) -> list[Found]:
    """The hand-ins, with one in the student's name for each folder that has the assignment among other lessons.

    In a folder without a notebook of that name, the one that has its `exercises` takes its place.
    """
    by_student: dict[str, list[Found]] = defaultdict(list)
    for one in found:
        by_student[_student(one)].append(one)
    chosen, names = [], {one.name for one in found}
    for student, theirs in by_student.items():
        wanted = next((one for one in theirs if _file(one).stem == assignment), None)
        wanted = wanted or (_earlier_home(theirs, exercises) if student else None)
        others = [one for one in theirs if one is not wanted]
        free = student not in names or any(one.name == student for one in theirs)
        if student and wanted and free and all(_is_another_lesson(_file(one), _file(wanted)) for one in others):
            theirs = [replace(wanted, name=student)]
        chosen += theirs
    return sorted(chosen, key=lambda one: one.name)
