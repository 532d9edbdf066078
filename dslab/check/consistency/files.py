"""Opens a recorded history where people keep it: compressed, saved by Windows, or in the folder of a Jepsen run."""

from __future__ import annotations

import gzip
import io
import json
import os
import zlib
from pathlib import Path

from dslab.common.limits import HISTORY_BYTES, MB

from .history import HistoryError

NAMES = ("history.edn", "history.jsonl", "history.json", "history.txt", "jepsen.log")     # the plainest first


def text_of(path: Path) -> str:
    """The text of a file, which may be compressed (gzip), and be UTF-8, UTF-16 or UTF-32.

    Raises:
        HistoryError: it is no such text, or too large. OSError: it cannot be read.
    """
    with path.open("rb") as file:
        data = _at_most(file)
    if data[:2] == b"\x1f\x8b":
        try:
            with gzip.open(io.BytesIO(data)) as unpacked:
                data = _at_most(unpacked)
        except (EOFError, OSError, zlib.error) as error:
            raise HistoryError(f"it cannot be read: the compressed file is damaged ({error})") from None
    coding = json.detect_encoding(data)  # `check` runs with nothing installed
    try:
        text = data.decode(coding)
    except UnicodeDecodeError as error:
        raise HistoryError(f"it cannot be read: byte {error.start + 1} is not valid {coding.removesuffix('-sig')}; a "
                           "history must be a text file") from None
    return text.replace("\r\n", "\n").replace("\r", "\n")


def _at_most(file: io.BufferedIOBase) -> bytes:
    data = file.read(HISTORY_BYTES + 1)
    if len(data) > HISTORY_BYTES:
        raise HistoryError(f"a history may be at most {HISTORY_BYTES // MB} MB uncompressed; record a shorter run, or "
                           "check each key's operations in a separate file")
    return data


def history_in(folder: Path) -> tuple[Path, int]:
    """The history of the newest run in a folder such as Jepsen's `store`, and how many runs there are.

    Raises:
        HistoryError: there is none.
    """
    runs: list[Path] = []
    for place, below, files in os.walk(folder):
        found = next((name + end for name in NAMES for end in ("", ".gz") if name + end in files), None)
        if found:
            runs.append(Path(place, found))
            below.clear()                                 # what lies deeper are parts of the same run
    if not runs:
        raise HistoryError(f"the folder does not contain a history: expected one of {', '.join(NAMES)}")
    return max(runs, key=lambda run: (run.parent.name, run)), len(runs)
