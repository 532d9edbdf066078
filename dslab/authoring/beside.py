"""The files that go with a built notebook, such as a module with its questions, and their trial."""

from __future__ import annotations

import re
from pathlib import Path

from dslab.authoring.cells import BuildError, Source
from dslab.authoring.folders import WORKSHOPS, all_sources_in, folder_of, is_workshop, notebook_place
from dslab.authoring.notebooks import instructor_notebook
from dslab.common.public_list import (
    COURSE_FILES,
    COURSE_LIST,
    files_below,
    is_backup,
    is_listed,
    read_lines,
    read_marked,
)
from dslab.grading.reading.assignment import assignment_of
from dslab.grading.reading.hand_in_file import HandInError, hand_in_of
from dslab.grading.reading.named_files import named_files
from dslab.grading.reading.support_files import Beside, beside_of
from dslab.grading.reading.unlisted_files import find_unlisted
from dslab.grading.trial import Trial, try_assignment, unproved


def files_beside(source: Source) -> Beside:
    """What the grader would find there: the public files that belong to this notebook, and `hidden/`.

    Raises:
        BuildError: an exercise uses a file that is neither listed nor hidden, or the files cannot be read.
    """
    subfolder = notebook_place(source.path).parent
    folder = folder_of(source.path) / subfolder
    prefix = Path("notebooks", subfolder).as_posix() + "/"  # the list's lines begin at the course folder
    notebook = hand_in_of(instructor_notebook(source))
    named = named_files(folder, [cell.source for cell in notebook.cells])
    of_the_course = [name for name in named if COURSE_FILES.fullmatch(prefix + name)]
    listed = _listed_files(source, folder, prefix)
    # A file that only other notebooks name belongs to another week.
    of_others = _named_by_others(source, folder) - set(named) if listed else set()
    backups = set(filter(is_backup, listed)) - set(named)
    try:
        beside = beside_of(folder, sorted({*of_the_course, *listed} - of_others - backups))
    except HandInError as error:
        raise BuildError(source.path, 1, str(error)) from None
    graded = [cell for cell in notebook.cells if cell.dslab.get("role") in ("setup", "answer", "check")]
    if advice := find_unlisted(folder, graded, dict(beside.files)).advice(f"notebooks/{COURSE_LIST}", prefix):
        raise BuildError(source.path, 1, advice)
    marked = read_marked(folder_of(source.path) / COURSE_LIST)
    return beside._replace(marked=tuple(name for name in beside.public if prefix + name in marked))


def _listed_files(source: Source, folder: Path, prefix: str) -> list[str]:
    """Return the lecturer's files in the notebook's folder that the course's list gives out."""
    lines = read_lines(folder_of(source.path) / COURSE_LIST)
    names = files_below(folder, folder) if lines else ()
    return [
        name
        for name in names
        if is_listed(prefix + name, lines)
        and not COURSE_FILES.fullmatch(prefix + name)
        and not name.startswith(f"{WORKSHOPS}/")
    ]


def _named_by_others(source: Source, folder: Path) -> set[str]:
    """Return the files that the other sources name whose notebooks lie in the same folder."""
    others = [path for path in all_sources_in(folder_of(source.path)) if path != source.path]
    neighbours = [path for path in others if is_workshop(path) == is_workshop(source.path)]
    files = [file for path in neighbours for file in (path.rglob("*.py") if path.is_dir() else [path])]
    return set(named_files(folder, [file.read_text("utf-8", "replace") for file in files]))


def try_source(source: Source) -> Trial:
    """Say what can't be graded of the exercises that a lecturer has written or changed."""
    if not source.exercises:
        return Trial([], [])
    notebook = instructor_notebook(source)
    if not unproved(assignment_of(hand_in_of(notebook), source.name)):
        return Trial([], [])
    try:
        return try_assignment(notebook, files_beside(source))
    except BuildError as error:
        return Trial([f"the model answers could not be tested in the grader: {error}"], [])


def grading_warnings(source: Source) -> list[str]:
    """Return all that a trial finds, for a draft that is not given out yet."""
    faults, remarks = try_source(source)
    return faults + remarks


def may_be_ungradable(source: Source) -> bool:
    """Whether its code has a word of what can't be graded. A build spends the seconds of a trial only on these."""
    texts = [cell.text for cell in source.cells if any(map(cell.is_code, ("exercise", "check", "hidden")))]
    return any(re.search(r"explore|check_history|check_trace|Client\)|\bworld\b", text) for text in texts)
