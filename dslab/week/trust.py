"""Keeps whatever students may have written from deciding how they are graded."""

from __future__ import annotations

import os
import zipfile
import zlib
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path

from dslab.common.outputs import OutputError, is_same
from dslab.marks.platforms.tables import read_bytes


def lies_in(path: Path, folder: Path) -> bool:
    """Tell whether a path ends in a folder, or follows a link that lies there. It need not exist."""
    real = Path(os.path.realpath(path))
    if any(is_same(above, folder) for above in (real, *real.parents)):
        return True
    links = [step for step in (path, *path.parents) if step.is_symlink() and step.exists()]  # a loop does not exist
    return any(lies_in(link.parent, folder) or lies_in(link.parent / link.readlink(), folder) for link in links)


def refuse_handed_in(paths: Iterable[Path], hand_ins: Sequence[Path]) -> None:
    """Raise OutputError if one of the lecturer's files or folders lies among the hand-ins."""
    for path in paths:
        if any(lies_in(path, folder) for folder in hand_ins):
            raise OutputError(
                f"{path} is among the hand-ins, where a student may have written it: put the hand-ins in a separate "
                "folder and work outside it"
            )


def refuse_unpacked(file: Path, hand_ins: Sequence[Path]) -> None:
    """Raise OutputError if a zip of hand-ins holds this semester file, as after unpacking it in the current folder."""
    checksum = zlib.crc32(read_bytes(file))
    for path in hand_ins:
        with suppress(OSError, ValueError, NotImplementedError, zipfile.BadZipFile), zipfile.ZipFile(path) as archive:
            if any(entry.file_size and checksum == entry.CRC for entry in archive.infolist()):
                raise OutputError(
                    f"{file} is also in {path}, so it may have come from a student: pass your own with --semester"
                )
