"""Notices what a person has changed in a built file, and keeps a copy before the build replaces it.

A file is compared both with what the last build wrote and with what its source gives now, because either may have
changed. The record of the last build is committed with the sources, so that a fresh clone has it too.
"""

from __future__ import annotations

import hashlib
import json
import re
from itertools import count
from pathlib import Path
from typing import Any, NamedTuple

from dslab.authoring.cells import Source
from dslab.common.disk_space import why_no_room
from dslab.common.outputs import OutputError, replace_file

BUILT = Path("source/built.txt")
KEPT = Path("source/kept")  # students get nothing below source/

_HEAD = "# `python -m dslab build` writes these digests, by which it notices edits to built files.\n"
_MERGED = "was merged by Git, so it may contain edits"
_RECORD_LINE = re.compile(r"(?m)^(\S+):((?: [0-9a-f]{8})*)$")
_TABLE = re.compile(r"(?ms)^[^\S\n]*<!-- generated: \S+ -->(.*?)^[^\S\n]*<!-- end -->[^\S\n]*$")


class Edit(NamedTuple):
    """What has happened to a built file, in words that follow its name, and the source files of the edited cells."""

    what: str
    sources: str = ""


def _typed_in(cell: Any) -> list[Any]:
    """Return what a person can write in a cell, without what running and saving it changes."""
    metadata = cell.get("metadata", {})
    return [
        cell["cell_type"],
        "".join(cell["source"]).replace("\r\n", "\n").rstrip(),
        cell.get("attachments") or {},
        sorted(set(metadata.get("tags", ())) - {"nbval-ignore-output"}),
        float(metadata.get("nbgrader", {}).get("points", 0)),
    ]


def _pieces(path: Path, data: bytes) -> list[tuple[str, str]]:
    """Return the id and digest of each cell that is not empty, of each generated table, or else of the whole text."""
    pieces: list[tuple[str, Any]]
    if path.suffix == ".ipynb":
        pieces = [
            (str(cell.get("id")), _typed_in(cell))
            for cell in json.loads(data)["cells"]
            if "".join(cell["source"]).strip() or cell.get("attachments")
        ]
    else:
        text = data.decode("utf-8-sig", "replace")
        tables = _TABLE.findall(text) if path.name == "README.md" else []
        pieces = [("", piece.split()) for piece in tables or [text] if piece.strip()]
    return [
        (name, hashlib.sha256(json.dumps(piece, sort_keys=True).encode()).hexdigest()[:8]) for name, piece in pieces
    ]


def digests_of(path: Path, data: bytes) -> list[str]:
    """Return the digests that are recorded for a built file."""
    return [digest for _, digest in _pieces(path, data)]


def _read_record(folder: Path) -> list[tuple[str, str]]:
    path = folder / BUILT
    return _RECORD_LINE.findall(path.read_text("utf-8", "replace")) if path.is_file() else []


def last_built(folder: Path, place: Path) -> list[list[str]]:
    """Return the digests of a file as it was last built. After a conflict in Git, there are two such versions."""
    return [digests.split() for name, digests in _read_record(folder) if name == place.as_posix()]


def record_built(folder: Path, place: Path, data: bytes) -> None:
    """Record what the build has written at this place in the folder of notebooks."""
    lines = {f"{name}:{digests}" for name, digests in _read_record(folder) if name != place.as_posix()}
    lines.add(" ".join([f"{place.as_posix()}:", *digests_of(place, data)]))
    text = _HEAD + "".join(f"\n{line}\n" for line in sorted(lines))  # Git merges no changes to adjacent lines
    if not (folder / BUILT).is_file() or (folder / BUILT).read_text("utf-8", "replace") != text:
        write_built(folder / BUILT, text.encode())


def find_edit(path: Path, fresh: bytes, built: list[list[str]], source: Source | None = None) -> Edit | None:
    """Say how a file was edited; None if `fresh` can replace it without loss. `built` is as `last_built` returns it."""
    data = path.read_bytes() if path.is_file() else b""
    if not data.strip():
        return None
    whole = str(source.path) if source else ""
    has_conflict = re.search(rb"(?m)^<{7} ", data)
    try:
        stored = _pieces(path, data)
    except (ValueError, KeyError, TypeError, AttributeError, RecursionError):
        return Edit(_MERGED if has_conflict else "cannot be read as a notebook", whole)
    versions = [digests_of(path, fresh), *built]
    known = {digest for version in versions for digest in version}
    if any(digest not in known for _, digest in stored):
        what = "was edited after its last build" if built else "differs from its source, and may have been edited"
        if has_conflict or (source is None and len(built) > 1):  # a merged text has the digest of neither side
            what = _MERGED
        return Edit(what, _sources_of(stored, known, source) if source else "")
    common = known.intersection(*versions)
    orders = [[digest for digest in version if digest in common] for version in versions]
    if source and built and [digest for _, digest in stored if digest in common] not in orders:
        return Edit("was edited after its last build (cells were moved, copied or deleted)", whole)
    return None


def _sources_of(stored: list[tuple[str, str]], known: set[str], source: Source) -> str:
    """Name each file with the line of its first edited cell. An added cell counts for the cell above it."""
    by_name = {cell.name: cell for cell in source.cells}
    lines: dict[Path, int] = {}
    cell = next(iter(source.cells), None)
    for name, digest in stored:
        cell = by_name.get(name, cell)
        if cell and cell.path and digest not in known:
            lines.setdefault(cell.path, cell.line)
    return " and ".join(f"{path}, line {line}" for path, line in lines.items()) or str(source.path)


def keep_copy(folder: Path, path: Path, edit: Edit) -> None:
    """Copy an edited file to source/kept in the folder of notebooks, under a number of its own, and say so."""
    data = path.read_bytes()
    places = (folder / KEPT / f"{path.stem}.{number}{path.suffix}" for number in count(1))
    copy = next(place for place in places if not place.exists() or place.read_bytes() == data)
    if not copy.parent.exists():
        write_built(copy.with_name(".gitignore"), b"*\n")
    write_built(copy, data)
    print(f"{path} {edit.what}; that version is kept as {copy}. To make a permanent change, edit {edit.sources}")


def write_built(path: Path, data: bytes) -> None:
    """Write a file whole or not at all; raises OutputError."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        replace_file(path, data)
    except OSError as error:
        raise OutputError(
            why_no_room(error, path)
            or f"{path} cannot be written ({error.strerror or error}), and was left unchanged: fix the problem and "
            "run the same command again"
        ) from None
