"""Turns the bytes of a file that a person saved into text, whichever encoding their program chose."""

from __future__ import annotations

from typing import NamedTuple


class Decoded(NamedTuple):
    """A file's text, and the encoding in which it was saved."""

    text: str
    encoding: str


def decode(data: bytes) -> Decoded:
    """Return the text in `data`.

    Raises:
        UnicodeError: the bytes are not text.
    """
    import chardet  # here, because a student's Python may lack it

    # By default chardet reads only the beginning, and would miss an accent in the last row.
    encoding = chardet.detect(data, max_bytes=max(len(data), 1))["encoding"]
    if encoding is None:
        raise UnicodeError("these bytes are not text")
    return Decoded(data.decode(encoding), encoding)
