"""Reads the folder of a program that was handed in beside a notebook, from a disk or a zip, and nobody else's."""

from __future__ import annotations

import stat
import zipfile
from collections.abc import Sequence
from functools import partial
from pathlib import Path, PurePosixPath

from dslab.grading.reading import archives
from dslab.grading.reading.discovery import Found
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.grading.reading.program_answers import Folders, folders_of
from dslab.grading.running.merge import merge
from dslab.marks.assignment import Assignment
from dslab.programs.source import MOST_BYTES, MOST_FILES, BuildError, Source, is_source
from dslab.services.confined import MachineError


def handed_in_folders(assignment: Assignment, data: bytes, found: Found, everybody: Sequence[Found]) -> Folders:
    """The folders that the answers in a hand-in name.

    Raises:
        MachineError: the notebook was given as a single file, so nobody knows whose the files around it are.
    """
    try:
        answers = merge(assignment, notebook_of(data)).answers
    except HandInError:  # the worker will say so
        return {}
    return folders_of(assignment.programs, answers, partial(_read, found, everybody))


def _read(found: Found, everybody: Sequence[Found], place: PurePosixPath) -> Source:
    if found.single:
        raise MachineError(f"its answer is in the folder {place}: pass the folder that contains the hand-ins, not the "
                           "notebook file")
    home = found.place.parent
    if any(home in other.place.parents for other in everybody if found.may_be_anothers(other)):
        raise BuildError(f"The folder {place} was not read, because this notebook shares its folder with other "
                         "hand-ins. Hand in one folder containing your notebook and your program.")
    if found.entry:
        return _from_zip(found.path, archives.place_of(found.entry).parent / place, place)
    return from_disk(found.path.parent, place)


def _absent(place: PurePosixPath) -> BuildError:
    return BuildError(f"The folder {place} was not handed in with the notebook.")


def from_disk(home: Path, place: PurePosixPath) -> Source:
    """The folder at a place below `home`. No link is followed.

    Raises:
        BuildError: it can't be read.
    """
    try:
        if not all(stat.S_ISDIR((home / step).lstat().st_mode) for step in (*reversed(place.parents[:-1]), place)):
            raise BuildError(f"{place} is a link or a file. Hand in the folder itself.")
        return Source.from_folder(home / place)
    except OSError:
        raise _absent(place) from None
    except BuildError as error:
        raise BuildError(str(error).replace(str(home / place), str(place))) from None


def _from_zip(path: Path, root: PurePosixPath, place: PurePosixPath) -> Source:
    inside = {archives.place_of(entry).relative_to(root): entry for entry in archives.entries(path)
              if root in archives.place_of(entry).parents}  # fmt: skip
    wanted = {name.as_posix(): entry for name, entry in inside.items() if is_source(name)}
    if not wanted:
        raise _absent(place)
    if len(wanted) > MOST_FILES or sum(entry.file_size for entry in wanted.values()) > MOST_BYTES:
        raise BuildError(f"{place} contains more than {MOST_FILES:,} files or {MOST_BYTES // 10**6} MB.")
    if odd := [name for name, entry in wanted.items() if not archives.is_plain(entry)]:
        raise BuildError(f"{place}/{odd[0]} is a link, is encrypted, or uses an unsupported compression method.")
    files = {}
    try:
        with zipfile.ZipFile(archives.source_of(path)) as archive:
            for name, entry in wanted.items():
                with archive.open(entry) as file:
                    files[name] = file.read(entry.file_size)
    except Exception:  # a broken zip raises a dozen kinds
        raise BuildError(f"The folder {place} in the zip is corrupt. Hand it in again.") from None
    return Source(place.name, files)
