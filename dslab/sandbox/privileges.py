"""Drops capabilities, installs the seccomp filter of `dslab.common.system_calls`, and sets resource limits."""

import contextlib
import ctypes
import os
import re
import struct
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from dslab.common.system_calls import call_filter
from dslab.sandbox.c_library import libc
from dslab.sandbox.landlock import Program, restrict

with contextlib.suppress(ImportError):  # Windows has none
    import resource

_NUMBER = re.compile(r"\d+")


class Limits(NamedTuple):
    """What a child may use.

    Args:
        memory_bytes: address space beyond what the process has when it is forked.
        cpu_seconds: processor time; the child is killed when it is used up.
        file_bytes: the largest file, and with the layer `mount` all files together.
        open_files: file descriptors.
    """

    memory_bytes: int
    cpu_seconds: int
    file_bytes: int
    open_files: int


def give_up_rights(layers: Collection[str], scratch: Path, readable: Iterable[Path], program: Program,
                   profiles: Sequence[str]) -> None:
    """Puts the calling process behind those of no_new_privs, landlock and seccomp that are among `layers`."""
    if "no_new_privs" in layers:
        header, nothing = struct.pack("Ii", 0x20080522, 0), bytes(24)
        libc("capset", header, nothing)
    if {"no_new_privs", "landlock", "seccomp"}.intersection(layers):
        libc("prctl", 38, 1, 0, 0, 0)  # PR_SET_NO_NEW_PRIVS: without it an ordinary user gets neither of the two
    if "landlock" in layers:
        restrict(scratch, readable, program)
    if "seccomp" in layers:
        code = ctypes.create_string_buffer(call_filter(*profiles))
        steps = struct.pack("HP", len(code) // 8, ctypes.addressof(code))
        libc("prctl", 22, 2, steps, 0, 0)  # PR_SET_SECCOMP, SECCOMP_MODE_FILTER


def set_limits(limits: Limits, space: int, own_threads: bool, threads: int) -> None:
    """Limits the calling process. With `space` 0, its address space stays as it is."""
    wanted = {
        resource.RLIMIT_CPU: limits.cpu_seconds,
        resource.RLIMIT_FSIZE: limits.file_bytes,
        resource.RLIMIT_NOFILE: limits.open_files,
        resource.RLIMIT_CORE: 0,
    }
    if space:
        wanted[resource.RLIMIT_AS] = space + limits.memory_bytes
    # Before Linux 5.14 it counts all that the user runs, in whatever namespace: no limit then but the memory.
    if own_threads and tuple(map(int, _NUMBER.findall(os.uname().release)[:2])) >= (5, 14):
        wanted[resource.RLIMIT_NPROC] = threads
    for kind, value in wanted.items():
        hard = resource.getrlimit(kind)[1]
        value = value if hard == resource.RLIM_INFINITY else min(value, hard)
        resource.setrlimit(kind, (value, value))
