"""The system calls that open, rename and sync files. Each sync waits, so that the power can fail before it is done."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import signal
import stat
import struct
from collections.abc import Callable
from functools import partial
from pathlib import Path
from random import Random

from dslab.common.system_calls import NUMBER_OF, TRACED
from dslab.sim import NodeError

from .. import limits
from ..disk import TOO_LARGE, Disk
from ..pipes import Start
from . import linux
from .linux import NUMBER, RESULT, Process, ptrace
from .threads import WAITS, Outcome, Thread
from .waits import Waits

WRITING, CREATE, TRUNCATE, SYNCHRONOUS = 0o3, 0o100, 0o1000, 0o10000      # of open; the last is in O_SYNC and O_DSYNC
MS_SYNC, RWF_SYNCHRONOUS, PAGE = 4, 2 | 4, 4096
OPEN, OPENAT, PWRITEV2 = NUMBER_OF["open"], NUMBER_OF["openat"], NUMBER_OF["pwritev2"]
TO_THIRD_ARGUMENT = (NUMBER_OF["splice"], NUMBER_OF["copy_file_range"])
CHANGING = WRITING | CREATE | TRUNCATE
# Calls that stop only if this argument has one of these flags.
FLAGGED = {OPEN: (1, CHANGING), OPENAT: (2, CHANGING), NUMBER_OF["msync"]: (2, MS_SYNC), PWRITEV2: (5, RWF_SYNCHRONOUS)}
WRITES_FILTER = linux.make_filter(TRACED["write"], {})
_NO_DATA = re.compile(r"^/(proc|sys)/|/(__pycache__|go-build\d*|go/(telemetry|pkg)|hsperfdata_\w+|\.cargo|\.npm)/")


class Storage(Waits):
    """The handlers of these calls. Writes stop only in a process that has opened a file for synchronous ones.

    Attributes:
        syncs: with "timed", a sync takes until the next tick. With "held", it waits, which makes this "waiting", until
            the caller sets "free" and steps again. Then it takes no time.
        alias: a random number of this start, which decides how writes are torn.
    """

    alias: int

    def __init__(self, start: Start, files: dict[str, str], random: Random) -> None:
        self.syncs = "timed"
        self.syncing: set[Thread] = set()
        self.renamed = False                              # in this step
        self.outside: dict[Path, None] = {}
        super().__init__(start, files, random)

    def disk(self) -> dict[str, str]:
        if self.files is None:
            return self.before
        if self.renamed:
            self.files.changed, self.renamed = True, False
        return self.files.torn(self.alias) if self.start.torn_writes else self.files.saved()

    def written_outside(self) -> list[str]:
        return [str(path) for path in self.outside if os.access(path, os.F_OK)]

    @property
    def _disk(self) -> Disk:
        assert self.files is not None                     # no call is handled before the first exec
        return self.files

    # ---- syncs

    def fsync(self, thread: Thread, fd: int, *_: int) -> Outcome:
        return self._sync_file(thread, thread.process.descriptor(fd), 0)

    def sync(self, thread: Thread, *_: int) -> Outcome:
        return self._wait_for_disk(thread, self._disk.sync_all, 0)

    def msync(self, thread: Thread, at: int, size: int, *_: int) -> Outcome:
        if at % PAGE:
            return -errno.EINVAL
        return self._wait_for_disk(thread, partial(self._disk.sync_all, _mapped_inodes(thread.process, at, size)), 0)

    def write(self, thread: Thread, first: int, second: int, third: int, *_: int) -> Outcome:
        """A synchronous write is a plain one, and then a sync."""
        import fcntl

        number = thread.registers[NUMBER]
        copy = thread.process.descriptor(third if number in TO_THIRD_ARGUMENT else first)
        asked = number == PWRITEV2 and thread.registers[linux.SIXTH_ARGUMENT] & RWF_SYNCHRONOUS
        if not (copy.regular and (asked or fcntl.fcntl(copy.fd, fcntl.F_GETFL) & SYNCHRONOUS)):
            return None
        if not self._carry_out(thread):
            return WAITS
        return self._sync_file(thread, copy, written) if (written := thread.registers[RESULT]) > 0 else None

    def _sync_file(self, thread: Thread, copy: linux.Descriptor, result: int) -> Outcome:
        return self._wait_for_disk(thread, lambda: self._disk.sync(copy.fd, self.start.wall is not None), result)

    def _wait_for_disk(self, thread: Thread, save: Callable[[], None], result: Outcome) -> Outcome:
        def finish() -> Outcome:
            self.syncing.discard(thread)
            save()
            return result

        if self.syncs == "free":
            return finish()
        self.syncing.add(thread)
        if self.syncs == "timed":
            return self.park(thread, self.ns, finish)
        self.syncs = "waiting"
        return self.park(thread, None, finish, lambda: self.syncs == "free")

    def takes_signal(self, thread: Thread, pending: int, blocked: int) -> bool:
        """No signal interrupts a wait for the disk."""
        return thread not in self.syncing and super().takes_signal(thread, pending, blocked)

    # ---- names and sizes

    def open_file(self, thread: Thread, first: int, second: int, third: int, *_: int) -> Outcome:
        flags = {OPEN: second, OPENAT: third}.get(thread.registers[NUMBER], CREATE | TRUNCATE)
        if flags & SYNCHRONOUS and not thread.process.stops_at_writes:
            return self._stop_at_writes(thread)
        self._disk.changed |= self.renamed
        self._disk.saved()                                # forgets removed files, whose inodes may be used again
        if self.start.wall and not self.start.torn_writes:
            return None
        if not self._carry_out(thread):
            return WAITS
        if flags & TRUNCATE and self.start.torn_writes:
            self._disk.note_sizes()
        if not self.start.wall and (fd := thread.registers[RESULT]) >= 0:
            self._note_if_outside(Path(f"/proc/{thread.tid}/fd/{fd}"))
        return None

    def _note_if_outside(self, link: Path) -> None:
        with contextlib.suppress(OSError):
            path, folder = link.readlink(), Path(f"/proc/self/fd/{self._disk.folder}").readlink()
            if not (path.is_relative_to(folder) or _NO_DATA.search(str(path))) and stat.S_ISREG(link.stat().st_mode):
                self.outside[path] = None
                if len(self.outside) > limits.FILES:
                    self.outside.popitem()

    def truncate(self, thread: Thread, *_: int) -> Outcome:
        if self.start.torn_writes:
            if not self._carry_out(thread):
                return WAITS
            self._disk.note_sizes()
        return None

    def rename(self, thread: Thread, *_: int) -> Outcome:
        """Also the other calls that change names. They last at once, so a message that came before must leave first."""
        def note() -> None:
            self.renamed = True

        self.take()
        if self.heard and self.syncs == "timed":
            return self._wait_for_disk(thread, note, None)
        note()
        return None

    def _signal(self, thread: Thread, number: int) -> int:
        if number == signal.SIGXFSZ:
            raise NodeError(TOO_LARGE)
        return super()._signal(thread, number)

    # ---- making calls for a thread

    def _carry_out(self, thread: Thread) -> bool:
        """Lets Linux make the call, and leaves the thread stopped behind it. False if it was killed meanwhile."""
        ptrace(linux.FINISH_CALL, thread.tid, None, 0)
        if not os.WIFSTOPPED(status := self._status_for(thread, 0, 0)):
            self._event(thread, status)
            return False
        ptrace(linux.GET_REGISTERS, thread.tid, None, thread.registers)
        return True

    def _stop_at_writes(self, thread: Thread) -> Outcome:
        """Makes the thread add a filter for its whole process, and then repeat its own call."""
        process, registers = thread.process, thread.registers
        before, at = linux.Registers(*registers), registers[linux.STACK] & -PAGE
        program = struct.pack("HP", len(WRITES_FILTER) // 8, at + 16) + WRITES_FILTER
        borrowed = process.read(at, len(program))
        process.write(at, program)
        registers[NUMBER], registers[linux.RDX] = NUMBER_OF["seccomp"], at
        registers[linux.FIRST_ARGUMENT] = registers[linux.SECOND_ARGUMENT] = 1        # a filter, for all threads
        ptrace(linux.SET_REGISTERS, thread.tid, None, registers)
        if not self._carry_out(thread):
            return WAITS
        if registers[RESULT]:
            raise NodeError("the program opens a file with O_SYNC or O_DSYNC, but Linux does not let dslab trace its "
                            "writes; call fsync after each write instead")
        process.write(at, borrowed)
        process.stops_at_writes = True
        before[RESULT], before[NUMBER] = before[NUMBER], -1
        before[linux.NEXT_INSTRUCTION] -= 2               # the length of the instruction `syscall`
        ptrace(linux.SET_REGISTERS, thread.tid, None, before)
        return None


def _mapped_inodes(process: Process, at: int, size: int) -> set[int]:
    """The inodes of the files that are mapped as shared within these addresses."""
    with Path(f"/proc/{process.pid}/maps").open("rb") as lines:
        rows = (re.match(rb"(\w+)-(\w+) ...s \S+ \S+ (\d+)", line) for line in lines)
        return {int(row[3]) for row in rows if row and max(at, int(row[1], 16)) < min(at + size, int(row[2], 16))}
