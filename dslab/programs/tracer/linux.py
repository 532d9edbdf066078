"""The calls of Linux that a tracer needs, and what it knows of a traced process."""

from __future__ import annotations

import ctypes
import errno
import os
import select
import stat
import struct
from collections.abc import Collection, Iterable, Mapping
from pathlib import Path
from typing import Any

libc = ctypes.PyDLL(None, use_errno=True)
ptrace = libc.ptrace
CONTINUE, GET_REGISTERS, SET_REGISTERS, EVENT_MESSAGE, SEIZE = 7, 12, 13, 0x4201, 0x4206      # requests of ptrace
FINISH_CALL = 24                                                                              # and stop behind it
FORK, VFORK, CLONE, EXEC, CALL = 1, 2, 3, 4, 7                                                # why a thread stopped
OPTIONS = sum(1 << event for event in (FORK, VFORK, CLONE, EXEC, CALL)) | 0x100000            # and: die with the tracer
ALL_THREADS = 0x40000000                                                                      # for waitpid
Registers = ctypes.c_long * 27
RESULT, RCX, RDX, FIRST_ARGUMENT, NUMBER, NEXT_INSTRUCTION, STACK = 10, 11, 12, 14, 15, 16, 19
SECOND_ARGUMENT, SIXTH_ARGUMENT = 13, 8
ARGUMENTS = struct.Struct("56xq8xq16xqqqq")               # the 4th, 5th, 3rd, 2nd and 1st, and the call's number
FUTEX, PRIVATE_WAKE = 202, 129
RANDOM_DEVICES = (0x108, 0x109)
PIDFD_SEND_SIGNAL, PIDFD_OPEN, PIDFD_GETFD = 424, 434, 438      # a Python that was built for old systems lacks them


def int32(value: int) -> int:
    """An argument of C's type int; the upper half of its register may hold anything."""
    return (value + 0x80000000 & 0xFFFFFFFF) - 0x80000000


def make_filter(numbers: Collection[int], flagged: Mapping[int, tuple[int, int]]) -> bytes:
    """A filter that stops a thread at these system calls, and kills one that uses another architecture's numbers.

    Args:
        flagged: number -> the place of an argument, and flags. Without one of them there, the call does not stop.
    """
    load, equal, at_least, any_bit, answer = 0x20, 0x15, 0x35, 0x45, 0x06
    allow, trace, kill = ((answer, 0, 0, verdict) for verdict in (0x7FFF0000, 0x7FF00000, 0x80000000))
    steps = [(load, 0, 0, 4), (equal, 1, 0, 0xC000003E), kill, (load, 0, 0, 0), (at_least, 0, 1, 1 << 30), kill]
    if FUTEX in numbers:
        # Go wakes threads three times for each message. Such a wake does not stop; see Scheduler.notice_wakes. It is
        # known by coming from the lowest 4 GiB, where no shared library lies.
        steps += [(equal, 0, 6, FUTEX), (load, 0, 0, 12), (equal, 0, 3, 0), (load, 0, 0, 24),
                  (equal, 0, 1, PRIVATE_WAKE), allow, trace]
    for number, (argument, flags) in flagged.items():
        steps += [(equal, 0, 4, number), (load, 0, 0, 16 + 8 * argument), (any_bit, 0, 1, flags), trace, allow]
    for number in numbers:
        steps += [(equal, 0, 1, number), trace]
    return b"".join(struct.pack("HBBI", *step) for step in [*steps, allow])


def install_filters(filters: Iterable[bytes]) -> None:
    """In the child, just before it becomes the program."""
    no_new_privileges, seccomp, cycle_counter = 38, 22, 26
    for code in filters:
        steps = ctypes.create_string_buffer(code)
        header = struct.pack("HP", len(code) // 8, ctypes.addressof(steps))
        if libc.prctl(no_new_privileges, 1, 0, 0, 0) or libc.prctl(seccomp, 2, header, 0, 0):
            raise OSError(ctypes.get_errno(), "Linux rejected a system call filter")
    libc.prctl(cycle_counter, 2, 0, 0, 0)                 # rdtsc now raises SIGSEGV, and the tracer answers it


def system_call(number: int, *arguments: int) -> int:
    """Makes a system call and returns its result. Raises OSError if it fails."""
    result: int = libc.syscall(number, *map(ctypes.c_long, arguments))
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result


def try_copying_descriptor() -> None:
    """Raises OSError if pidfd_getfd is refused. /proc can't replace it: sockets and epoll can't be opened there."""
    handle = system_call(PIDFD_OPEN, os.getpid(), 0)
    try:
        os.close(system_call(PIDFD_GETFD, handle, handle, 0))
    finally:
        os.close(handle)


def status_of(tid: int) -> dict[str, str]:
    """The fields of /proc/TID/status."""
    lines = Path(f"/proc/{tid}/status").read_bytes().decode("latin-1").split("\n")
    return {name: value.strip() for name, _, value in (line.partition(":") for line in lines)}


class Descriptor:
    """Our copy of a program's descriptor. It is closed with its last user, as the program's own would be."""

    def __init__(self, fd: int, copies: set[int]) -> None:
        self.fd, self.copies = fd, copies
        copies.add(fd)
        about = os.fstat(fd)
        self.random = stat.S_ISCHR(about.st_mode) and about.st_rdev in RANDOM_DEVICES
        self.regular = stat.S_ISREG(about.st_mode)
        self.readable = select.poll()
        self.readable.register(fd, select.POLLIN)

    def __del__(self) -> None:
        if self.fd in self.copies:
            self.copies.remove(self.fd)
            os.close(self.fd)


class Process:
    """A traced process. A method that gets a bad address or descriptor raises OSError.

    Attributes:
        own_pid: its id as it knows it, which differs in a sandbox.
        clock: the address of its clock; 0 before the first exec, while it still runs our Python.
        told: the time that we last wrote there.
    """

    def __init__(self, pid: int, parent: Process | None, copies: set[int]) -> None:
        self.pid, self.parent, self.copies = pid, parent, copies
        self.own_pid = int(status_of(pid).get("NSpid", str(pid)).split()[-1])
        self.clock: int = parent.clock if parent else 0
        self.told, self.memory, self.handle = -1, -1, -1
        self.stops_at_writes: bool = parent.stops_at_writes if parent else False
        self.borrows = False                              # its parent waits in vfork
        self.descriptors: dict[int, Descriptor] = {}

    def attach(self) -> None:
        """After a fork or an exec."""
        self.close()
        self.memory = os.open(f"/proc/{self.pid}/mem", os.O_RDWR)
        self.handle = system_call(PIDFD_OPEN, self.pid, 0)

    def close(self) -> None:
        for fd in (self.memory, self.handle):
            if fd >= 0:
                os.close(fd)
        self.told, self.memory, self.handle = -1, -1, -1
        self.descriptors.clear()

    def read(self, at: int, size: int) -> bytes:
        data = os.pread(self.memory, size, at)
        if len(data) < size:
            raise OSError(errno.EFAULT, "bad address")
        return data

    def get(self, at: int, form: str) -> tuple[Any, ...]:
        return struct.unpack(form, self.read(at, struct.calcsize(form)))

    def write(self, at: int, data: bytes) -> None:
        if os.pwrite(self.memory, data, at) < len(data):
            raise OSError(errno.EFAULT, "bad address")

    def put(self, at: int, form: str, *values: Any) -> None:
        """Writes a result, unless the address is null, by which a program says that it does not want it."""
        if at:
            self.write(at, struct.pack(form, *values))

    def descriptor(self, fd: int) -> Descriptor:
        """Our copy, which is kept until the program closes or replaces its own."""
        fd &= 0xFFFFFFFF
        if (found := self.descriptors.get(fd)) is None:
            if (copy := libc.syscall(PIDFD_GETFD, self.handle, int32(fd), 0)) < 0:
                raise OSError(errno.EBADF, "bad descriptor")
            found = self.descriptors[fd] = Descriptor(copy, self.copies)
        return found
