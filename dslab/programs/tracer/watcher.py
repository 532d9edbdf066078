"""Looks at programs from a second thread, because the tracer waits without a timeout while one of them runs.

It changes nothing about a program that comes back by itself and keeps to its limits.
"""

from __future__ import annotations

import _thread
import contextlib
import os
import signal
import threading
import time
from collections.abc import Collection
from pathlib import Path
from time import sleep  # by name: the simulator replaces time.sleep

from dslab.sim import NodeError
from dslab.sim.watchdog import still_working

from .. import limits
from ..disk import Disk, walk
from .linux import libc

LOOK_SECONDS = 0.02
LOOKS_FOR_DISK = 5

_watches: set[Watch] = set()
_lock = threading.RLock()
_looking = False


class Watch:
    """What the tracer and the watcher share about one program.

    Attributes:
        step: counts the steps. running: the thread that runs now, or 0 between steps.
        complaint: why the watcher has killed the program.
    """

    def __init__(self, group: int, pids: Collection[int], walled: bool) -> None:
        global _looking
        self.group, self.pids, self.walled, self.tracer = group, pids, walled, threading.get_ident()
        self.tracer_clock = ~threading.get_native_id() << 3 | 6       # as pthread_getcpuclockid
        self.step = self.running = self.looks = self.seen = 0
        self.disk: Disk | None = None
        self.complaint: str | None = None
        self.used: dict[int, float] = {}                  # processor seconds of each process at the last look
        self.total = self.step_began = 0.0
        self.asleep: tuple[int, int] | None = None
        with _lock:
            _watches.add(self)
            if not _looking:
                _looking = True
                _thread.start_new_thread(_look_at_all, ())            # handlers may not use `threading`

    def close(self) -> None:
        with _lock:
            _watches.discard(self)

    def look(self) -> None:
        step, tid = self.step, self.running
        if not tid:
            return
        still_working(self.tracer)
        try:
            self._check(step)
        except NodeError as error:
            self.complaint = str(error)
            os.killpg(self.group, signal.SIGKILL)
            return
        # A thread that sleeps in Linux at two looks waits for something that can't come while all others stand still.
        sleeps = Path(f"/proc/{tid}/stat").read_bytes().rpartition(b")")[2].split()[0] == b"S"
        if sleeps and self.asleep == (step, tid) == (self.step, self.running):
            libc.syscall(200, tid, int(signal.SIGSTOP))   # tkill; the tracer takes over at the stop
        self.asleep = (step, tid) if sleeps else None

    def _check(self, step: int) -> None:
        # The disk is set at the first exec. Until then the process is a copy of ours, however large that is.
        has_started = self.disk is not None
        used, pages = {}, 0
        for pid in list(self.pids):
            with contextlib.suppress(OSError):
                used[pid] = time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid
                pages += int(Path(f"/proc/{pid}/statm").read_bytes().split()[1])
        self.total += sum(max(0.0, seconds - self.used.get(pid, 0.0)) for pid, seconds in used.items())
        self.used, self.looks = used, self.looks + 1
        with_tracer = self.total + time.clock_gettime(self.tracer_clock)
        if step != self.seen:
            self.seen, self.step_began = step, with_tracer
        if with_tracer - self.step_began > limits.STEP_SECONDS:
            raise NodeError(f"the program has used {limits.STEP_SECONDS} seconds of processor time without waiting for "
                            "a message or a timer; look for a loop that never ends. Virtual time also stands still "
                            "while a loop polls, as Go's select with an empty default does. Make the loop block or "
                            "sleep, or pass --time real to `maelstrom test`")
        if self.walled and self.total > limits.WALLED_SECONDS:
            raise NodeError(f"the program has used more than {limits.WALLED_SECONDS} seconds of processor time")
        if has_started and pages * os.sysconf("SC_PAGE_SIZE") > limits.MEMORY_BYTES:
            raise NodeError(f"the program uses more than {limits.MEMORY_BYTES // limits.MIB:,} MiB of memory")
        if self.disk and self.looks % LOOKS_FOR_DISK == 0:
            for _ in walk(self.disk.folder):
                pass


def _look_at_all() -> None:
    global _looking
    while True:
        sleep(LOOK_SECONDS)
        with _lock:
            if not _watches:
                _looking = False
                return
            for watch in list(_watches):
                with contextlib.suppress(OSError, IndexError):        # what it looked at has just ended
                    watch.look()


def _forget() -> None:
    global _lock, _looking
    _lock, _looking = threading.RLock(), False
    _watches.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget)
