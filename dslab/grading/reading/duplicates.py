"""Tells which notebooks are one student's, and which of those only repeat another."""

from __future__ import annotations

import hashlib
import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from itertools import groupby
from pathlib import PurePath
from typing import NamedTuple

from dslab.grading.reading.hand_in_file import notebook_of
from dslab.marks.platforms.origins import split_upload

Owner = tuple[str, ...]

_ENDINGS = re.compile(r"\.ipynb(\.txt|\.json)?|\.zip", re.IGNORECASE)
_COPY = re.compile(r"( ?\(\d+\)|( - |[ -])copy ?\d*|-checkpoint)$", re.IGNORECASE)
_CODE = re.compile(r"[^.].*\.(py|py\.txt|[ch](pp|xx)?|cc|go|mod|rs|toml|java|[cm]?js|rb)")


class Work(NamedTuple):
    """What is graded of a notebook: a digest of its cells, and the name and checksum of each file of code."""

    cells: bytes
    code: frozenset[tuple[str, int]]

    def is_part_of(self, other: Work) -> bool:
        """Whether nothing is lost if only the other one is graded."""
        return self.cells == other.cells and self.code <= other.code


def cells_digest(data: bytes) -> bytes:
    """Returns a digest of a notebook that outputs and empty cells do not change. Raises HandInError."""
    notebook = notebook_of(data)
    cells = [
        (cell.kind, cell.source.rstrip(), sorted(cell.dslab.items())) for cell in notebook.cells if cell.source.strip()
    ]
    about = notebook.metadata.get("dslab")
    exam = about.get("exam") if isinstance(about, dict) else None
    return hashlib.sha256(ascii((exam, cells)).encode()).digest()


def code_beside(notebooks: Collection[PurePath], files: Iterable[PurePath]) -> dict[PurePath, Mapping[str, PurePath]]:
    """Returns for each notebook the code in and below its folder, by the names that the student gave it."""
    folders = {place.parent for place in notebooks}
    code: dict[tuple[PurePath, Owner], dict[str, PurePath]] = defaultdict(dict)
    for place in files:
        if _CODE.fullmatch(place.name) and (home := next((at for at in place.parents if at in folders), None)):
            upload, name = split_upload(place.relative_to(home).as_posix())
            code[home, upload][name] = place
    return {place: code[place.parent, split_upload(place.name)[0]] for place in notebooks}


def uses_folder(notebook: bytes, folder: str) -> bool:
    """Whether a notebook names a folder beside it, as in `folder("node")` or an import."""
    name = re.escape(folder.encode(errors="replace"))
    pattern = rb"""folder\((?:\\"|')(?:\./)?%b|import %b\b|from %b(?:\.\S+)? import""" % (name, name, name)
    return bool(re.search(pattern, notebook))


def owners(places: Collection[PurePath], assignment: str) -> dict[PurePath, Owner]:
    """Returns the parts of each path that may name a student.

    Two students can hand in the same notebook, so any name that may be a person's keeps their files apart.
    """
    nobody = re.compile(rf"({re.escape(assignment)}|archive|notebooks)([ -]\d)?", re.IGNORECASE)
    stems = {place: tuple(_ENDINGS.sub("", part) for part in place.parts) for place in places}
    known = {parts[: end + 1] for parts in stems.values() for end in range(len(parts))}

    def owner(parts: Owner) -> Owner:
        for at in reversed(range(len(parts))):  # the folder of the whole download may look like an upload too
            if (upload := split_upload(parts[at])[0]) and (at or upload[0] != "canvas" or len(parts) == 1):
                return (*parts[:at], repr(upload))
            if re.fullmatch(r"submission_\d+", parts[at]):
                return parts[: at + 1]
        names = []
        for at, part in enumerate(parts):
            original = _COPY.sub("", part)
            if not nobody.fullmatch(original):
                names.append(original if (*parts[:at], original) in known else part)
        return tuple(name for name, _ in groupby(names))

    return {place: owner(parts) for place, parts in stems.items()}
