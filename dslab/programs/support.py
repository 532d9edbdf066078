"""Whether this machine can run a program in virtual time, or at all."""

from __future__ import annotations

import os
import platform
import sys
from functools import cache
from random import Random

from dslab.common.system_calls import why_python_lacks
from dslab.sim import NodeError

from .pipes import Start

NEEDS_WSL = "running programs as nodes requires Linux or macOS; on Windows, run the course in WSL"
_REFUSED = "this machine does not let dslab trace a program"
_REMEDY = ("in Docker, start the container with `--cap-add SYS_PTRACE`; elsewhere, use Linux 5.6 or later"
           " with kernel.yama.ptrace_scope at 0 or 1")


def why_not_virtual() -> str | None:
    """Why programs run in real time here, where no seed repeats a run; None if they run in virtual time."""
    return why_never_virtual() or _probe()


def why_never_virtual() -> str | None:
    """Why no permission would bring virtual time here; None if tracing is worth a try."""
    if os.environ.get("DSLAB_NO_TRACING", "") not in ("", "0"):
        return "tracing is disabled by DSLAB_NO_TRACING"
    if sys.platform != "linux" or platform.machine() != "x86_64":
        return f"virtual time requires Linux on x86-64, but this is {platform.system()} on {platform.machine()}"
    return None


@cache
def _probe() -> str | None:
    """Traces a program that sleeps for an hour, and sees whether that takes an hour of virtual time."""
    from .tracer import Stepped, linux

    try:
        linux.try_copying_descriptor()
    except OSError as error:
        return f"{_REFUSED} (pidfd_getfd: {error.strerror}); {_REMEDY}"
    start = Start((sys.executable, "-I", "-S", "-c", "import time; time.sleep(3600)"))
    try:
        process = Stepped(start, {}, Random(0))
        try:
            due = process.step(0)
        finally:
            process.close()
    except (OSError, NodeError, AttributeError) as error:
        lack = why_python_lacks(str(error))
        if isinstance(error, AttributeError) and not lack:  # a fault of ours, not a refusal of the machine
            raise
        return lack or f"{_REFUSED} ({error}); {_REMEDY}"
    return None if due and due // 10**6 == 3600 else f"{_REFUSED}; {_REMEDY}"


def describe_time() -> str:
    """A line for `doctor`."""
    if os.name != "posix":
        return NEEDS_WSL[0].upper() + NEEDS_WSL[1:]
    if why := why_not_virtual():
        return f"Programs used as nodes run in real time, so a seed does not reproduce a run: {why}"
    return "Programs used as nodes run in virtual time, so a seed reproduces a run"
