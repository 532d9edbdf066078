"""The list of a lecturer's files that students get: `public.txt` for a course, `NAME.public.txt` for an assignment.

Each line is the path of a file or a folder. Nothing else decides what is given out, because a search of the notebooks'
text for file names both leaked private files and missed needed ones.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from dslab.common.decoding import decode

HIDDEN = "hidden"  # the folder beside a notebook whose files only the grader gets
_NOT_IN_A_FOLDER = (HIDDEN, "source", "__pycache__")


class Listed(NamedTuple):
    """What the lines of a list name.

    Attributes:
        files: the paths of all listed files, in order.
        by_own_line: those of `files` that have a line of their own, which overrules a mere suspicion.
        missing: the lines that name no file or folder.
    """

    files: list[str]
    by_own_line: set[str]
    missing: list[str]


def list_beside(notebook: Path) -> Path:
    """Return the path of an assignment's list."""
    return notebook.with_suffix(".public.txt")


def read_lines(path: Path) -> list[str]:
    """Return the paths in a list, with forward slashes. A list that does not exist is empty."""
    if not path.is_file():
        return []
    text = decode(path.read_bytes()).text
    lines = [line.strip() for line in text.splitlines()]
    entries = [line.replace("\\", "/") for line in lines if line and not line.startswith("#")]
    return [PurePosixPath(entry).as_posix() for entry in entries]


def find_listed(root: Path, lines: Iterable[str]) -> Listed:
    """Return the files that these lines name below `root`. A line that leads out of `root` counts as missing."""
    files: set[str] = set()
    by_own_line: set[str] = set()
    missing: list[str] = []
    for line in lines:
        place = PurePosixPath(line)
        is_inside = not place.is_absolute() and ".." not in place.parts and ":" not in line
        if is_inside and (root / place).is_file():
            by_own_line.add(line)
        elif is_inside and (root / place).is_dir():
            files.update(files_below(root, root / place))
        else:
            missing.append(line)
    return Listed(sorted(files | by_own_line), by_own_line, missing)


def files_below(root: Path, folder: Path) -> Iterator[str]:
    """Yield the paths, relative to `root`, that the line of this folder includes."""
    for here, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if not name.startswith(".") and name not in _NOT_IN_A_FOLDER]
        for name in names:
            if not name.startswith("."):
                yield Path(here, name).relative_to(root).as_posix()
