"""Shows how far a search is, in a terminal or a notebook, and leaves nothing of that behind."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

Progress = Callable[[str], None]
PAUSE_S = 0.25
WIDTH = 60


@contextmanager
def progress_line(progress: bool | Progress) -> Iterator[Progress]:
    """Yields a function that shows a line in place of the previous one. A given function hears every line instead."""
    if callable(progress):
        yield progress
        return
    write = _writer() if progress else None
    shown_at = time.monotonic()

    def show(line: str) -> None:
        nonlocal shown_at
        if write and time.monotonic() > shown_at + PAUSE_S:
            shown_at = time.monotonic()
            write(line)

    try:
        yield show
    finally:
        if write:
            write("")


def _writer() -> Progress | None:
    ipython = sys.modules.get("IPython")
    if ipython and hasattr(ipython.get_ipython(), "kernel"):
        from IPython.display import display

        # The output is made at once, so that a stored notebook does not depend on the machine's speed.
        handle = display({"text/plain": ""}, raw=True, display_id=True)
        return (lambda line: handle.update({"text/plain": line}, raw=True)) if handle else None
    if sys.stderr and sys.stderr.isatty():
        return lambda line: print(f"{line:{WIDTH}}", end="\r", file=sys.stderr, flush=True)
    return None
