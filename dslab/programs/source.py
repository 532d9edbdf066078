"""A program's source, from a cell or a folder, as plain data of a bounded size."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path, PurePosixPath
from types import MappingProxyType

from dslab.sim import NodeError

from .java import public_class

SUFFIXES = (".py", ".go", ".js", ".mjs", ".java", ".rs", ".c", ".cpp", ".rb")
MOST_FILES, MOST_BYTES = 2_000, 20_000_000
MAGIC = "%%program"
_NOT_SOURCE = ("__pycache__", "target", "venv")            # besides the names that begin with a dot


class BuildError(NodeError):
    """A program can't be built; says why, with the compiler's own lines if there are any."""


@dataclass(frozen=True)
class Source:
    """The files of a program by their relative paths. `name` is that of the cell, as "gossip.go", or of the folder."""

    name: str
    files: Mapping[str, bytes]

    def __post_init__(self) -> None:
        _bounded(self.name, len(self.files), sum(map(len, self.files.values())))
        for path in self.files:
            if {"", ".", ".."} & set(path.split("/")) or re.search(r"[\\:\x00-\x1f]", path):
                raise BuildError(f"{self.name} has a file called {path!r}. Give it a plain name inside the folder.")
        object.__setattr__(self, "files", MappingProxyType(dict(sorted(self.files.items()))))

    def __hash__(self) -> int:
        return hash((self.name, *self.files.items()))

    def __reduce__(self) -> tuple[type, tuple[str, dict[str, bytes]]]:
        return Source, (self.name, dict(self.files))

    @classmethod
    def from_cell(cls, name: str, text: str) -> Source:
        """The cell `%%program name`, with `text` below that line. The file's line numbers are those of the cell."""
        name = name.strip()
        if not re.fullmatch(r"[A-Za-z][\w-]{0,60}\.\w+", name, re.ASCII) or PurePosixPath(name).suffix not in SUFFIXES:
            raise BuildError(f"Write one file name after {MAGIC}, such as gossip.py. It must begin with a letter and "
                             f"end in {', '.join(SUFFIXES[:-1])} or {SUFFIXES[-1]}.")
        text = "\n" + re.sub(r"\A(\s*)#! ?/.*", r"\1", text)    # in the second line, a shebang would be an error
        file = f"{public_class(text) or name[:-5]}.java" if name.endswith(".java") else name
        return cls(name, {file: text.encode(errors="replace")})

    @classmethod
    def from_folder(cls, path: str | os.PathLike[str]) -> Source:
        """All files of a folder, except hidden ones and what earlier builds have left."""
        root, files, size = Path(path).expanduser(), dict[str, bytes](), 0
        if not root.is_dir():
            raise BuildError(f"There is no folder {root.absolute()}. Pass the folder that contains the program's "
                             "source.")
        for seen, (here, folders, names) in enumerate(os.walk(root)):
            _bounded(str(path), seen, size)
            folders[:] = [name for name in folders if name[0] != "." and name not in _NOT_SOURCE]
            for file in [Path(here, name) for name in folders + names if name[0] != "."]:
                if file.is_symlink():
                    raise BuildError(f"{file} is a symbolic link. Replace it with a copy.")
                if file.is_file():
                    _bounded(str(path), len(files) + 1, size := size + file.stat().st_size)
                    files[file.relative_to(root).as_posix()] = _read(file)
        return cls(root.resolve().name, files)


def is_source(path: PurePosixPath) -> bool:
    """Whether `Source.from_folder` takes a file at this place in the folder."""
    return not any(part[0] == "." for part in path.parts) and set(path.parts[:-1]).isdisjoint(_NOT_SOURCE)


def _read(file: Path) -> bytes:
    try:
        return file.read_bytes()
    except OSError as error:
        raise BuildError(f"{file} cannot be read: {error.strerror}.") from None


def _bounded(name: str, files: int, size: int) -> None:
    if files > MOST_FILES or size > MOST_BYTES:
        raise BuildError(f"{name} is too large: a program may have at most {MOST_FILES:,} files and "
                         f"{MOST_BYTES // 10**6} MB. Keep only its source there.")
