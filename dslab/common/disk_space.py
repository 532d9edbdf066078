"""Recognises a full disk, a used-up quota and a limit on the size of files, and words each in one sentence."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import tempfile

from dslab.common.limits import MB, SCRATCH_BYTES

_CAUSES = {
    errno.ENOSPC: "the disk is full: free some space there",
    errno.EDQUOT: "your disk quota is used up: delete some files or ask for a larger quota",
    errno.EFBIG: "the file size limit is too low: raise the limit (`ulimit -f`) or use another disk",
}


def _errno_in(message: str) -> int:
    """Return the number of the error that a message reports, or 0. A stated number counts more than any words."""
    if stated := re.search(r"\[Errno (\d{1,5})\]", message):
        return int(stated[1])
    message = message.replace("Unknown error", "")  # all that Windows says for EDQUOT
    return next((number for number in _CAUSES if os.strerror(number) in message), 0)


def why_no_room(error: BaseException | str, place: object = None) -> str:
    """Return the sentence for an error that comes from lack of room; "" for any other.

    Args:
        error: an exception, or the message of a process that runs no student's code.
        place: what was being written, if the caller knows it better than the error.
    """
    number = getattr(error, "errno", None) or _errno_in(str(error))
    if number not in _CAUSES:
        return ""
    place = place or getattr(error, "filename", None) or "A file"
    return f"{place} cannot be written, because {_CAUSES[number]}, and run the same command again"


def why_no_scratch(folder: os.PathLike[str] | None = None, largest: int = SCRATCH_BYTES) -> str:
    """Return the sentence for a temporary folder without room for work, or for a file of `largest` bytes; else "".

    Kernels and compilers fail there in ways that look like a wrong answer. Only writing shows a quota.
    """
    place = folder or os.environ.get("TMPDIR") or "/tmp"
    try:
        with contextlib.suppress(FileNotFoundError):  # Python finds no folder if all of them are full
            place = folder or tempfile.gettempdir()
        with tempfile.TemporaryFile(dir=place) as file:
            file.write(bytes(SCRATCH_BYTES))
            file.truncate(largest)
    except OSError as error:
        size = f" of {largest // MB} MB" if error.errno == errno.EFBIG else ""
        return why_no_room(error, f"Temporary files{size} in {place}")
    return ""
