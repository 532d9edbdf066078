"""The trace of a real run as a file, to keep or to hand in."""

from __future__ import annotations

from pathlib import Path

from dslab.sim import Trace
from dslab.sim.errors import TraceError

LARGEST = 20_000_000  # bytes


def save_trace(trace: Trace | None, path: str | Path) -> None:
    """Writes it. An earlier trace of that name is replaced, but no other file.

    Raises:
        TraceError: there is no run yet, or the file can't be written.
    """
    if trace is None:
        raise TraceError("there is no run to save yet; start one first")
    file = Path(path)
    try:
        if file.exists():
            with file.open("rb") as old:
                if not old.read(10).startswith(b'{"schema":'):
                    raise TraceError(f"{file} exists and is not a recording; choose another name")
        file.write_text(trace.to_json(), encoding="utf-8")
    except OSError as error:
        raise TraceError(f"{file} can't be written ({error.strerror}); choose another name or folder") from None


def load_trace(path: str | Path) -> Trace:
    """Reads it.

    Raises:
        TraceError: there is no such file, or it holds no trace.
    """
    file = Path(path)
    try:
        if file.stat().st_size > LARGEST:
            raise TraceError(f"{file} has more than {LARGEST // 10**6} MB, which no recording has; choose another file")
        return Trace.from_json(file.read_bytes().decode("utf-8-sig", "replace"))
    except OSError as error:
        raise TraceError(f"{file} can't be read ({error.strerror}); save a run under that name first") from None
