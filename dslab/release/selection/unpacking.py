"""Reads the text in a file, whatever its name: through archives, office documents, encodings and escapes."""

from __future__ import annotations

import codecs
import html
import importlib
import io
import re
import tarfile
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from typing import IO

from dslab.common.decoding import decode
from dslab.release.selection.pdf_text import pdf_text

MOST_BYTES, MOST_MEMBERS, DEEPEST = 200_000_000, 20_000, 6  # of all that is packed in one file

_COMPRESSORS = {b"\x1f\x8b": "gzip", b"BZh": "bz2", b"\xfd7zXZ": "lzma"}
_OTHER_ARCHIVES = (b"7z\xbc\xaf", b"Rar!\x1a", b"\x28\xb5\x2f\xfd", b"# v2 git bundle", b"# v3 git bundle", b"PACK\0")
_MEDIA = re.compile(rb"\x89PNG|\xff\xd8\xff|GIF8|\x1a\x45\xdf\xa3|\0\0\0.ftyp", re.DOTALL)
_ESCAPE = re.compile(rb"\\(?:[nrt]|u001b\[[0-9;]*m|u(?!00[2-7])[0-9a-fA-F]{4})")
_ASCII_ESCAPE = re.compile(rb"\\u00([2-7][0-9a-fA-F])")
_ENTITY = re.compile(rb"&(?:amp;)*(#?\w{1,8};)")
_WORD_RUN = re.compile(rb"</?w:(?!p\b|br\b|tab\b)[^<>]*>")  # Word may begin a new run within a word
_TAG = re.compile(rb"<[/?!]?[a-zA-Z][^<>]*>")
_LETTERS = bytes(code if re.match(rb"\w", bytes([code])) else 32 for code in range(256)).lower()


class UnreadableError(Exception):
    """An archive cannot be searched; the text says why."""


def members_of(data: bytes) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of each file in an archive, or else the file itself with no name.

    Raises:
        UnreadableError: it is damaged, encrypted, of an unknown kind or past a limit.
    """
    waiting, room, count = [("", data, 0)], MOST_BYTES, 0
    while waiting:
        name, data, depth = waiting.pop()
        before = count
        try:
            for inner, file in _opened(data):
                content = file.read(room + 1)
                room, count = room - len(content), count + 1
                if room < 0 or count > MOST_MEMBERS or depth == DEEPEST:
                    raise UnreadableError("an archive that is too large to search")
                waiting.append((inner or name, content, depth + 1))
        except UnreadableError:
            raise
        except Exception as error:  # each decompressor has its own
            raise UnreadableError("an archive that is damaged or password-protected") from error
        if count == before:
            yield name, _decoded(data)


def _opened(data: bytes) -> Iterator[tuple[str, IO[bytes]]]:
    if data.startswith(_OTHER_ARCHIVES):
        raise UnreadableError("an archive in a format that, unlike zip, cannot be searched")
    if data.startswith(b"PK\3\4"):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for entry in archive.infolist():
                with archive.open(entry) as file:
                    yield entry.filename, file
    elif data[257:263] in (b"ustar\0", b"ustar ") and b"\0" in data[:257]:
        with tarfile.open(fileobj=io.BytesIO(data)) as tar:
            for member in tar:
                if member.isfile() and (content := tar.extractfile(member)):
                    yield member.name, content
    for magic, module in _COMPRESSORS.items():
        if data.startswith(magic):
            with importlib.import_module(module).open(io.BytesIO(data)) as file:  # a Python may lack bz2 or lzma
                yield "", file


def _decoded(data: bytes) -> bytes:
    if _MEDIA.match(data):
        return b""
    if data.startswith(b"%PDF"):
        data = pdf_text(data)
    elif not _is_utf8(data):  # guessing takes time, and nearly all of a course's files need no guess
        with suppress(UnicodeError):  # what is no text is searched as it is
            data = decode(data).text.encode(errors="replace")
    return data.removeprefix(codecs.BOM_UTF8).replace(b"\0", b"")


def _is_utf8(data: bytes) -> bool:
    try:
        data.decode()
    except UnicodeDecodeError:
        return False
    return True


def words_in(text: bytes) -> bytes:
    """Return a text in lower case, with blanks for signs and escapes, so that no comment or layout changes it."""
    text = _ASCII_ESCAPE.sub(lambda found: bytes([int(found[1], 16)]), _ESCAPE.sub(b" ", text))
    return _ENTITY.sub(lambda found: html.unescape(f"&{found[1].decode()}").encode(), text).translate(_LETTERS)


def readings_of(text: bytes) -> list[bytes]:
    """Return the words of a text. Markup is read without its tags too, since `a <b or c> d` may be either."""
    if b"</" in text:
        return [words_in(_TAG.sub(b" ", _WORD_RUN.sub(b"", text))), words_in(text)]
    return [words_in(text)]
