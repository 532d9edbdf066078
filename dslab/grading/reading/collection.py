"""Accounts for every file of a download, for notebooks, exams and projects alike.

A student whose file is overlooked counts as absent, and gets a final 0. So a grader only finds the work that it can
read, and `collect` goes through the download again. Any other file comes with such a hand-in, becomes a hand-in that
cannot be graded, or is listed as ignored.
"""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path, PurePath
from typing import NamedTuple

from dslab.common.outputs import is_same
from dslab.grading.reading import archives
from dslab.grading.reading.discovery import ADVICE, Found, is_left_behind, is_notebook, is_zip, with_unique_names
from dslab.grading.reading.duplicates import Owner, code_beside
from dslab.grading.reading.hand_in_file import HandInError, notebook_of
from dslab.marks.holds.doubts import Doubt
from dslab.marks.platforms.origins import split_upload
from dslab.marks.platforms.roster import Roster
from dslab.marks.reports_folder import written_in
from dslab.marks.results import MISNAMED, NOT_A_NOTEBOOK
from dslab.marks.text import some, visible

_DOCUMENT = re.compile(r".*\.(pdf|html?|docx?|odt|pages|py|rar|7z|tar|t?gz)", re.IGNORECASE)  # handed in by mistake
_PACKING_LISTS = ("index.html", "submission_metadata.yml", "submission_secret.txt", "timestamp.txt")
_RECEIPT = f"the download has Blackboard's receipt, but no file: check the attempt in Blackboard, or {ADVICE}"


class Collection(NamedTuple):
    """What the downloads contain.

    Attributes:
        hand_ins: sorted by name, including those that only have a `problem`.
        ignored: the other files, each by its path in its download.
    """

    hand_ins: list[Found]
    ignored: list[str]

    def doubts(self) -> Iterator[Doubt]:
        """Yield what the lecturer should know about ignored files, and about students with several versions."""
        if self.ignored:
            names = some((visible(name, 120) for name in self.ignored), 100)
            yield Doubt("ignored-files", detail=f"{names}: ignored. If one is a hand-in, ask for it again.")
        by_owner = defaultdict(list)
        for found in self.hand_ins:
            by_owner[found.owner].append(found.name)
            if found.ignored:
                yield Doubt(
                    "versions",
                    detail=f"{found.name}: the notebook at the top level of the zip is graded, not "
                    f"{some(found.ignored)}. To choose another, unpack the zip.",
                )
        for owner, theirs in by_owner.items():
            if owner and len(theirs) > 1:
                detail = f"{' and '.join(theirs)} seem to be from the same student, and each is graded"
                yield Doubt("versions", detail=detail)


class _Upload(NamedTuple):
    """What all files of one upload share. `stamp` is the student's name, number and time, as the platform has them."""

    folder: PurePath
    platform: str
    stamp: tuple[str, ...]


def _upload_of(place: PurePath) -> _Upload | None:
    shared, _ = split_upload(place.name)
    if not shared:
        return None
    platform, *stamp = shared
    return _Upload(place.parent, platform, tuple(stamp))


class _Download:
    """One folder or zip file, and where its hand-ins lie. In these paths, a zip file counts as a folder."""

    def __init__(self, root: Path, hand_ins: Sequence[Found]) -> None:
        self.root = root
        by_place = {_place_of(found, root): found for found in hand_ins}
        self.places = {place: found for place, found in by_place.items() if root in place.parents}
        self.students: dict[PurePath, set[Owner]] = defaultdict(set)  # by folder, whose hand-ins are below it
        for place, found in self.places.items():
            for folder in place.parents:
                self.students[folder].add(found.owner or (found.name,))
        self.files = {file.place: file for file in self._files_in(root) if not self._is_handed_in(file.place)}
        notebooks = list(filter(is_notebook, self.places))
        self.code = {place for code in code_beside(notebooks, self.files).values() for place in code.values()}
        self.uploads = set(filter(None, map(_upload_of, self.places)))
        self.platforms = {(upload.folder, upload.platform) for upload in self.uploads}

    def _files_in(self, path: Path) -> Iterator[Found]:
        """Yield the files below a folder or in a zip, apart from hidden ones and dslab's own."""
        if not os.path.isdir(path):  # noqa: PTH112 - never raises
            with suppress(HandInError):  # the grader reports a corrupt zip
                for entry in archives.entries(path):
                    if not any(map(is_left_behind, archives.place_of(entry).parts)):
                        yield Found("", path, entry=entry)
            return
        written = {path / name for name in written_in(path) or ()}
        for here, folders, names in os.walk(path):
            folders[:] = [name for name in folders if not is_left_behind(name) and written_in(Path(here, name)) is None]
            for file in (Path(here, name) for name in names if not is_left_behind(name)):
                if file in self.students:  # a zip around the whole class
                    yield from self._files_in(file)
                elif file not in written:
                    yield Found("", file)

    def _is_handed_in(self, place: PurePath) -> bool:
        return not self.places.keys().isdisjoint((place, *place.parents))

    def _is_the_classes(self, folder: PurePath) -> bool:
        """Tell whether this folder is around the whole class, and not around the notebook of its only student."""
        everybody = self.students[self.root]
        if folder == self.root or not everybody or self.students[folder] != everybody:
            return folder == self.root
        return len(everybody) > 1 or all(place.parent != folder for place in self.places)

    def comes_with_a_hand_in(self, place: PurePath) -> bool:
        """Tell whether a file is in a student's own folder or upload. A zip there may be another version."""
        in_own_folder = any(
            len(self.students[folder]) == 1 and not self._is_the_classes(folder)
            for folder in place.parents
            if self.root in folder.parents
        )
        in_upload = _upload_of(place) in self.uploads
        return place.name in _PACKING_LISTS or ((in_own_folder or in_upload) and not is_zip(place))

    def may_be_a_hand_in(self, place: PurePath, roster: Roster | None) -> bool:
        """Tell whether somebody may have handed in this file instead of their work."""
        # Other files can look like uploads, as "marks_2026_10_30.csv" does, so a download is known by its hand-ins.
        upload = _upload_of(place)
        if upload and (not self.places or (upload.folder, upload.platform) in self.platforms):
            return upload not in self.uploads
        if is_notebook(place) or is_zip(place):  # the grader has seen it, and has left it out as a copy
            return False
        if roster and roster.find([_stem(place)]):
            return True
        return bool(_DOCUMENT.fullmatch(place.name)) and self._is_the_classes(place.parent) and place not in self.code


def _place_of(found: Found, root: Path) -> PurePath:
    is_folder_in_zip = found.path == root and not found.entry and is_zip(root)
    return root / found.name if is_folder_in_zip else (found.upload or found).place


def _stem(place: PurePath) -> str:
    return place.stem.removesuffix(".tar").removesuffix(".ipynb")


def _why_not_graded(file: Found) -> str:
    """Say what is wrong with a file whose name is not that of a notebook or a zip."""
    upload, own_name = split_upload(file.place.name)
    if upload[:1] == ("blackboard",) and own_name == ".txt":
        return _RECEIPT
    try:
        notebook_of(file.read())
    except HandInError:
        return f"{NOT_A_NOTEBOOK}: {ADVICE}"
    return MISNAMED


def collect(paths: Sequence[Path], hand_ins: Sequence[Found], roster: Roster | None = None) -> Collection:
    """Return the hand-ins that a grader has found in these downloads, and what becomes of the other files.

    Args:
        paths: folders and zip files. Single files among them are the caller's business, even if a folder has them too.
        roster: the class, if it is known. A file of any type that is named after a student is then their hand-in.
    """
    taken = {part.casefold() for found in hand_ins for part in found.name.split("/")}
    wrong: dict[_Upload | str, Found] = {}  # one for each upload or name
    singles = [path for path in paths if not (is_zip(path) or os.path.isdir(path))]  # noqa: PTH112 - never raises
    ignored = []
    for root in (path for path in paths if path not in singles):
        download = _Download(root, hand_ins)
        for place in sorted(download.files):  # Blackboard's receipt sorts first, so any other file takes its place
            if any(is_same(Path(place), given) for given in singles) or download.comes_with_a_hand_in(place):
                continue
            file = download.files[place]
            path = (place.relative_to(root) if root in place.parents else place).as_posix()
            name = _stem(place).casefold()
            is_likely = download.may_be_a_hand_in(place, roster)
            if is_likely and (upload := _upload_of(place)):
                wrong[upload] = replace(file, name=path, problem=_why_not_graded(file))
            elif is_likely and name not in taken:
                wrong[name] = replace(file, name=_stem(place), problem=_why_not_graded(file))
                taken.add(name)
            elif place not in download.code:
                ignored.append(path)
    return Collection(with_unique_names([*hand_ins, *wrong.values()]), ignored)
