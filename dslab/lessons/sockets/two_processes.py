"""Two real processes add to one counter: in shared memory they lose updates, and with messages they lose none.

Both map one file that has no name, so the operating system frees the memory however they end.
`multiprocessing.shared_memory` would leave its resource tracker running. Python's threads would teach the wrong
lesson, because the interpreter hardly ever switches between them inside `x += 1`.
"""

from __future__ import annotations

import mmap
import os
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from typing import NamedTuple

from dslab.sim import DslabError

from . import adder

SECONDS = (0.3, 1.0)            # the first attempt, and another if that one loses nothing
FORCED = ("No updates were lost at first. Since that proves nothing, both processes were then forced to read before "
          "either wrote. ")


class Count(NamedTuple):
    """How often the processes added 1, what x was then, and whether the order of their steps had to be forced."""

    additions: int
    x: int
    forced: bool = False

    def __str__(self) -> str:
        return f"{FORCED * self.forced}The two processes incremented x {self.additions:,} times, and x is {self.x:,}."


def add_in_shared_memory() -> Count:
    """Lets two processes run `x += 1` in shared memory, and returns the number of `additions` and the final `x`.

    If no update is lost by chance, both processes are made to read before either writes.

    Raises:
        DslabError: the processes cannot run on this machine.
    """
    for seconds in SECONDS:
        count = _run("memory", seconds)
        if count.x < count.additions:
            return count
    return _run("both read first", 0)._replace(forced=True)


def add_by_messages() -> Count:
    """Lets two processes add to x by sending messages to the owner of x, and returns the result.

    In the result, `additions` is how often the processes added 1, and `x` is the final value.

    Raises:
        DslabError: the processes cannot run on this machine.
    """
    return _run("messages", 0.1)


def _run(how: str, seconds: float) -> Count:
    try:
        with ExitStack() as stack:
            file = stack.enter_context(tempfile.TemporaryFile(buffering=0))
            file.write(bytes(adder.BYTES))
            block = stack.enter_context(mmap.mmap(file.fileno(), adder.BYTES))
            receiving, sending = map(stack.enter_context, map(os.fdopen, os.pipe(), ("rb", "wb")))
            processes = []
            for me in "01":
                command = [sys.executable, "-I", "-S", adder.__file__, how, me, str(seconds)]
                processes.append(stack.enter_context(subprocess.Popen(command, stdin=file, stdout=sending)))
                stack.callback(processes[-1].kill)
            sending.close()
            received = sum(line.split() == adder.MESSAGE.split() for line in receiving)
            if any(process.wait() for process in processes):
                raise DslabError("one of the two processes exited too early; run the cell again")
            cells = memoryview(block[:]).cast("q")
    except OSError as error:
        raise DslabError(f"this machine cannot run two processes on shared memory ({error}); continue with the next "
                         "cell") from None
    return Count(sum(cells[adder.ADDED:]), received if how == "messages" else cells[adder.X])
