"""Reads hand-ins out of a zip file, as learning platforms give them; nothing is ever unpacked onto a disk."""

from __future__ import annotations

import io
import os
import stat
import struct
import zipfile
from pathlib import Path, PurePosixPath
from typing import Any

from dslab.common.limits import ZIP_FILES, ZIP_LIST_BYTES
from dslab.grading.reading import hand_in_file
from dslab.grading.reading.hand_in_file import HandInError

MAX_ENTRIES = ZIP_FILES
NOT_A_HAND_IN = "NOT-A-HAND-IN.json"  # marks the zip of "Download all my work"
_PLAIN = (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED)  # the others may ask for any amount of memory
_ENCRYPTED = 0x1


class _Bounded(io.BufferedReader):
    """zipfile reads a zip's list of files in one piece, and makes an object of each before anybody can count them."""

    def read(self, size: int | None = -1) -> bytes:
        if size is not None and size > ZIP_LIST_BYTES:
            raise _too_many()
        return super().read(size)


def _too_many() -> HandInError:
    return HandInError(f"the zip contains more than {MAX_ENTRIES} files: include only the hand-ins")


def source_of(path: Path) -> Path | io.BytesIO:
    """Returns what `ZipFile` opens. The path of a student's zip may lead through other zips."""
    outer = next(filter(os.path.isfile, path.parents), path)
    source: Path | bytes = outer
    while outer != path:
        inner = [entry for entry in entries(source) if entry.filename.endswith(path.parts[len(outer.parts):])
                 and place_of(entry).parts and path.is_relative_to(outer / place_of(entry))
                 and not place_of(entry).is_absolute()]
        if not inner:
            return path
        source, outer = _unpack(source, inner[0]), outer / place_of(inner[0])
    return source if isinstance(source, Path) else io.BytesIO(source)


def entries(path: Path | bytes) -> list[zipfile.ZipInfo]:
    """What the zip file at `path`, or with these bytes, says it holds, folders left out.

    Raises:
        HandInError: it is no zip file that can be read; the text is one sentence.
    """
    try:
        source = source_of(path) if isinstance(path, Path) else io.BytesIO(path)
        if isinstance(source, Path) and not stat.S_ISREG(source.stat().st_mode):
            raise HandInError("this is not a regular file: pass the zip file itself or the unpacked folder")
        raw: Any = io.FileIO(source) if isinstance(source, Path) else source
        with _Bounded(raw) as file, zipfile.ZipFile(file) as archive:
            found = [entry for entry in archive.infolist() if not entry.filename.endswith(("/", "\\"))]
    except FileNotFoundError:
        raise HandInError("there is no such file: check the path") from None
    except OSError as error:
        raise HandInError(f"the file cannot be opened ({error.strerror or error})") from None
    except (zipfile.BadZipFile, ValueError, NotImplementedError, struct.error):
        raise HandInError("this is not a zip file, or it is corrupt: download it again") from None
    if len(found) > MAX_ENTRIES:
        raise _too_many()
    return found


def is_plain(entry: zipfile.ZipInfo) -> bool:
    """Whether it is a file that can be unpacked piece by piece, without a password."""
    is_link = stat.S_ISLNK(entry.external_attr >> 16)
    return entry.compress_type in _PLAIN and not entry.flag_bits & _ENCRYPTED and not is_link


def read_entry(path: Path, entry: zipfile.ZipInfo) -> bytes:
    """The bytes of one file in the zip at `path`, made lean; at most LARGEST_FILE are read, whatever it claims to have.

    Raises:
        HandInError: it cannot be read or is too large; the text is one sentence.
    """
    return hand_in_file.lean(_unpack(path, entry))


def _unpack(path: Path | bytes, entry: zipfile.ZipInfo) -> bytes:
    if entry.flag_bits & _ENCRYPTED:
        raise HandInError("it is encrypted in the zip: hand it in without a password")
    if stat.S_ISLNK(entry.external_attr >> 16):
        raise HandInError("this is a link, not a file: hand in the notebook itself")
    if entry.compress_type not in _PLAIN:
        raise HandInError("it uses an unsupported compression method: hand in the file created by the Hand in button")
    if entry.file_size > hand_in_file.LARGEST_FILE:
        raise hand_in_file.too_large(entry.file_size)
    try:
        source = source_of(path) if isinstance(path, Path) else io.BytesIO(path)
        with zipfile.ZipFile(source) as archive, archive.open(entry) as file:
            data = file.read(hand_in_file.LARGEST_FILE + 1)
    except Exception:  # a broken zip raises a dozen kinds, and there is one thing to say
        raise HandInError("its copy in the zip is corrupt: hand it in again") from None
    if len(data) > hand_in_file.LARGEST_FILE:
        raise hand_in_file.too_large(len(data))
    return data


def place_of(entry: zipfile.ZipInfo) -> PurePosixPath:
    """Where a file lies in its zip, also in one from Windows."""
    return PurePosixPath(entry.filename.replace("\\", "/"))
