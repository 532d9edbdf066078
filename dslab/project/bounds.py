"""Bounds what one team may cost the instructor's process, which runs the team's tests and takes its messages."""

from __future__ import annotations

import mmap
import os
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count

from dslab.common.limits import MB, TEAM_MEMORY, TEAM_SECONDS
from dslab.project.files import ProjectError


class _Exceeded(BaseException):
    """No `Exception`, which a simulation would take for a server's error."""


@contextmanager
def bounded() -> Iterator[None]:
    """Looks at this process ten times in each second that it computes; on Linux, and in the main thread.

    Raises:
        ProjectError: the block has taken more than TEAM_SECONDS, or more than TEAM_MEMORY.
    """
    if sys.platform != "linux" or threading.current_thread() is not threading.main_thread():
        yield
        return
    sizes, ticks, read = os.open("/proc/self/statm", os.O_RDONLY), count(1), os.pread

    def memory() -> int:
        return int(read(sizes, 200, 0).split()[1]) * mmap.PAGESIZE

    most = memory() + TEAM_MEMORY

    def look(*_: object) -> None:  # also in the middle of a simulated handler, which may use no clock and open no file
        if (late := next(ticks) > 10 * TEAM_SECONDS) or memory() > most:
            signal.setitimer(signal.ITIMER_VIRTUAL, 0)  # what is put away now is not interrupted
            raise _Exceeded(f"{TEAM_SECONDS} s" if late else f"{TEAM_MEMORY // MB} MB")

    before = signal.signal(signal.SIGVTALRM, look)
    try:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0.1, 0.1)
        yield
    except _Exceeded as error:
        raise ProjectError(f"judging it takes more than {error}; look for a flood of messages or timers") from None
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, before)
        os.close(sizes)
