"""Fingerprints of the files and cells that the course has given out. Whatever differs from them is a student's work."""

from __future__ import annotations

import hashlib
import json
from dataclasses import dataclass, field
from pathlib import Path

from dslab.release.cells import fingerprint, has_name, is_answered, parse
from dslab.release.files import COLAB, STATE, Files, is_notebook, private_folder, read, write
from dslab.release.git import git

Given = set[tuple[str, str]]  # (path of a file, its hash) and (id of a cell, its fingerprint)

_VERSIONS = 200  # of notebooks that are read from Git's history, newest first


def file_hash(data: bytes) -> str:
    """The hash that Git has for a file."""
    return hashlib.sha1(b"blob %d\0%b" % (len(data), data), usedforsecurity=False).hexdigest()


def given_in(files: Files) -> Given:
    """The fingerprints of a course. Answers and added cells never count, because a student may have committed them."""
    given = {(name, file_hash(data)) for name, data in files.items()}
    notebooks = (parse(data) for name, data in files.items() if is_notebook(name) or name.startswith(f"{COLAB}/"))
    for notebook in filter(None, notebooks):
        given |= {(one["id"], fingerprint(one)) for one in notebook["cells"] if has_name(one) and not is_answered(one)}
    return given


def given_until(repository: Path, commit: str | None) -> Given:
    """The fingerprints of a commit's files, and of the notebooks in its history."""
    if not commit:
        return set()
    tree = git(repository, "ls-tree", "-rz", commit).decode(errors="replace").split("\0")[:-1]
    given = {(line.partition("\t")[2], line.split()[2]) for line in tree}
    objects = git(repository, "rev-list", "--objects", commit, "--", "notebooks").decode(errors="replace").splitlines()
    versions = [(blob, name) for blob, _, name in (line.partition(" ") for line in objects) if is_notebook(name)]
    for blob, name in versions[:_VERSIONS]:
        given |= given_in({name: git(repository, "cat-file", "blob", blob)})
    return given


def to_json(given: Given) -> bytes:
    """Fingerprints as a file, one on each line."""
    return ("[\n" + ",\n".join(map(json.dumps, sorted(given))) + "\n]\n").encode()


def from_json(data: bytes | None) -> Given:
    """The fingerprints in a file; none if it is missing or damaged."""
    try:
        return {(str(name), str(value)) for name, value in json.loads(data or b"[]")}
    except (ValueError, TypeError, RecursionError):
        return set()


@dataclass
class State:
    """The record that a student's folder keeps between commands.

    Attributes:
        received: fingerprints of all that the folder has received.
        arriving: fingerprints of updates that have begun and not ended.
        unfinished: the names of those updates' backups, newest first.
        updated: whether `update` has ever changed the folder.
    """

    received: Given = field(default_factory=set)
    arriving: Given = field(default_factory=set)
    unfinished: list[str] = field(default_factory=list)
    updated: bool = False

    @classmethod
    def of(cls, folder: Path) -> State:
        """The record of a folder; an empty one if it is missing or damaged."""
        try:
            saved = json.loads(read(folder / STATE / "state.json") or b"")
            received, arriving = ({(name, value) for name, value in saved[part]} for part in ("received", "arriving"))
            return cls(received, arriving, saved["unfinished"], saved["updated"])
        except (ValueError, TypeError, KeyError):
            return cls()

    def save(self, folder: Path) -> None:
        """Replace the folder's record in one step."""
        write(private_folder(folder / STATE) / "state.json", json.dumps(vars(self), default=sorted).encode())
