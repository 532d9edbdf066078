"""What Gradescope and nbgrader write beside the notebooks: who handed in, and when."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple
from zipfile import ZipInfo

from dslab.grading.reading import archives
from dslab.grading.reading.discovery import Found, is_zip
from dslab.grading.reading.hand_in_file import HandInError, read_bytes
from dslab.marks.platforms.canvas_names import parses
from dslab.marks.platforms.times import time_of
from dslab.marks.results import Submission

_LONGEST = 200  # characters of one value

Data = dict[str, Any]


class _File(NamedTuple):
    """A place on the disk, or in a zip file."""

    archive: Path | None
    place: PurePosixPath


def described(hand_ins: Sequence[Found]) -> dict[str, Submission]:
    """What results.json gets beside the points, by hand-in.

    Such files count only if most notebooks have them. Otherwise a student may have made them.
    """
    @cache
    def entries(archive: Path) -> dict[PurePosixPath, ZipInfo]:
        return {archives.place_of(entry): entry for entry in archives.entries(archive)}

    def read(archive: Path | None, place: PurePosixPath) -> bytes:
        try:
            return archives.read_entry(archive, entries(archive)[place]) if archive else read_bytes(Path(place))
        except (HandInError, KeyError):
            return b""

    @cache
    def listed(archive: Path | None, folder: PurePosixPath) -> Data:
        return _yaml(read(archive, folder / "submission_metadata.yml"))

    files = {found.name: _file(found.upload or found) for found in hand_ins}
    folders = {name: folder for name, file in files.items() if (folder := _submission_folder(file.place))}
    if 2 * len(folders) > len(files):
        found = {name: _submission(listed(files[name].archive, folder.parent).get(folder.name))
                 for name, folder in folders.items()}
    else:
        stamps = {name: read(archive, place.parent / "timestamp.txt").decode("utf-8", "replace").strip()
                  for name, (archive, place) in files.items() if len(place.parts) > 2}
        found = {name: {"handed_in": stamp, "nbgrader_folder": "/".join(files[name].place.parts[-3:-1])}
                 for name, stamp in stamps.items() if time_of(stamp)}
        for name, about in found.items():
            if secret := read(files[name].archive, files[name].place.parent / "submission_secret.txt"):
                about["nbgrader_secret"] = _text(secret.decode("utf-8", "replace"))
    if 2 * len(found) <= sum(not hand_in.problem for hand_in in hand_ins):
        found = {name: {"zipped": True} for name, (_, place) in files.items() if is_zip(place) and parses(place.name)}
    return {name: found.get(name, {}) for name in files}


def _file(found: Found) -> _File:
    if found.entry:
        return _File(found.path, archives.place_of(found.entry))
    if found.problem and found.path.is_file():  # a folder in a zip, without a notebook
        return _File(found.path, PurePosixPath(found.name))
    return _File(None, PurePosixPath(found.path.absolute()))


def _submission_folder(place: PurePosixPath) -> PurePosixPath | None:
    """The outermost folder that is named as Gradescope's are; what is in it is the student's."""
    return next((one for one in (*reversed(place.parents), place) if re.fullmatch(r"submission_\d+", one.name)), None)


def _yaml(data: bytes) -> Data:
    """Only texts, lists and dictionaries are made of it."""
    import yaml

    try:
        found = yaml.load(data, getattr(yaml, "CBaseLoader", yaml.BaseLoader))
    except (yaml.YAMLError, RecursionError):
        return {}
    return found if isinstance(found, dict) else {}


def _submission(about: Any) -> Submission:
    """One entry of Gradescope's list."""
    if not isinstance(about, dict) or not isinstance(about.get(":submitters"), list):
        return {}
    submitters = [[_text(one.get(key)) for key in (":sid", ":email", ":name")]
                  for one in about[":submitters"] if isinstance(one, dict)]
    return {"submitters": submitters, "handed_in": _text(about.get(":created_at"))}


def _text(value: Any) -> str:
    return value[:_LONGEST] if isinstance(value, str) else ""
