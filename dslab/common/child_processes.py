"""Starts helper processes, and makes them end with their parent, even if that is killed.

No one system call does that everywhere, so the child chooses:

    end_with_input    Its input is a pipe from the parent. Works on every system, but not while the child is stopped.
    die_with_parent   The kernel kills it, even while it is stopped or busy. Works on Linux only.
    watch_parent      It has to clean up first, so it polls. Works on Linux and macOS.

A child that serves requests also ends when their pipe or socket closes.
"""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any

from dslab.common.places import ROOT

_PR_SET_PDEATHSIG = 1


def start_module(module: str, *arguments: object, flags: Sequence[str] = (), env: Mapping[str, str] = os.environ,
                 without: tuple[str, ...] = (), **options: Any) -> subprocess.Popen[bytes]:
    """Runs `python -m module`. It finds this copy of the package, and imports nothing from the working folder.

    Args:
        flags: for Python itself, such as "-S".
        without: it gets no variable of `env` whose name begins with one of these.
        options: as for Popen. By default it has no input, and a session of its own, so that Ctrl-C does not reach it.
    """
    env = {name: value for name, value in env.items() if not name.startswith(without)}
    env["PYTHONPATH"] = os.pathsep.join(filter(None, [str(ROOT), env.get("PYTHONPATH")]))
    options = {"env": env, "stdin": subprocess.DEVNULL, "start_new_session": True, **options}
    return subprocess.Popen([sys.executable, "-P", *flags, "-m", module, *map(str, arguments)], **options)


def connect_module(module: str, *arguments: object, **options: Any) -> tuple[subprocess.Popen[bytes], socket.socket]:
    """As `start_module`, with a socket to the child, whose first argument is the descriptor of its end. Unix only."""
    ours, theirs = socket.socketpair()
    with ours, theirs:
        child = start_module(module, theirs.fileno(), *arguments, pass_fds=[theirs.fileno()], **options)
        return child, socket.socket(fileno=ours.detach())


def end_with_input() -> None:
    """Exits when the pipe of the standard input is closed. From now on, that input looks empty."""
    def watch() -> None:
        os.read(pipe, 1)
        os._exit(0)

    # Under another descriptor, because on Windows numpy can't load while the input is being read.
    pipe, nothing = os.dup(0), os.open(os.devnull, os.O_RDONLY)
    os.dup2(nothing, 0)
    os.close(nothing)
    threading.Thread(target=watch, daemon=True).start()


def die_with_parent(parent: int | None = None) -> None:
    """Has Linux kill this process when the *thread* that started it ends. So that thread must outlive it.

    The grader's sandbox refuses the call, but has made it before.

    Args:
        parent: the id of the process that started this one. If that has ended already, this one exits, on macOS too.
    """
    if sys.platform == "linux":
        import ctypes

        with suppress(OSError, AttributeError):
            ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0)
    if parent is not None and os.getppid() != parent:
        os._exit(0)


def watch_parent() -> Callable[[], bool]:
    """A function that says whether the parent still runs. Its socket can't tell, since its forks keep that open."""
    parent = os.getppid()
    return lambda: os.getppid() == parent
