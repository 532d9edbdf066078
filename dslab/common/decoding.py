"""Turns the bytes of a file that a person saved into text, whichever encoding their program chose."""

from __future__ import annotations

from codecs import BOM_UTF8
from contextlib import suppress
from typing import NamedTuple


class Decoded(NamedTuple):
    """A file's text without its byte-order mark, and the encoding in which it was saved."""

    text: str
    encoding: str


def decode(data: bytes) -> Decoded:
    """Return the text in `data`. ASCII counts as UTF-8, so that it can be written back with any letter.

    Raises:
        UnicodeError: the bytes are not text.
    """
    # Valid UTF-8 needs no guess. Zero bytes are valid too, but they mean UTF-16 or a binary file.
    if b"\0" not in data:
        utf8 = "utf-8-sig" if data.startswith(BOM_UTF8) else "utf-8"
        with suppress(UnicodeDecodeError):
            return Decoded(data.decode(utf8), utf8)

    import chardet  # here, because a student's Python may lack it

    # By default chardet reads only the beginning, and would miss an accent in the last row.
    encoding = chardet.detect(data, max_bytes=len(data))["encoding"]
    if encoding is None:
        raise UnicodeError("these bytes are not text")
    return Decoded(data.decode(encoding), encoding)


def encode(text: str, encoding: str) -> bytes:
    """Return a changed text in its file's encoding, or in UTF-8 if that encoding lacks one of the new letters."""
    try:
        return text.encode(encoding)
    except UnicodeEncodeError:
        # A spreadsheet program chose the code page, and it recognises UTF-8 only by the mark.
        return text.encode("utf-8-sig", "replace")
