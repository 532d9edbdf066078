"""Runs an installed program in the grader's sandbox, because its configuration is a student's answer.

The sandbox is built in another process, `dslab.sandbox.haproxy_supervisor`, so the caller may have threads.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Collection, Mapping, Sequence
from contextlib import ExitStack, suppress
from typing import IO, Any

from dslab import extras
from dslab.check.grading_mode import is_grading
from dslab.common.child_processes import connect_module
from dslab.sim import DslabError

from .java.installed import PRODUCTS, NotInstalledError, how_to_fetch, provide_java, why_not

# the programs without which an exercise can't be graded
TITLES = {"haproxy": "HAProxy", "browser": "Chromium", **{name: one.title for name, one in PRODUCTS.items()}}
BROWSERS = (  # the quickest first
    "chromium-headless-shell", "chrome-headless-shell", "google-chrome", "google-chrome-stable", "chromium",
    "chromium-browser", "microsoft-edge",
    *(f"/Applications/{name}.app/Contents/MacOS/{name}" for name in ("Google Chrome", "Chromium", "Microsoft Edge")),
    "C:/Program Files/Google/Chrome/Application/chrome.exe",
    "C:/Program Files (x86)/Microsoft/Edge/Application/msedge.exe",
)  # fmt: skip
_CLIENTS = {"browser": "browser", "kafka": "kafka-client"}  # the extra through which a check uses the program
MAX_OUTPUT = 65536  # bytes
_PLACES = os.pathsep.join(["/usr/sbin", "/usr/local/sbin", "/usr/local/bin", "/opt/homebrew/bin"])
_REPLY_SECONDS = 40
_SOCKETS = 64  # in one reply: on a busy machine, a question to the keeper takes longer than the gap between two clients

after_hand_in = ExitStack()  # the grader closes it, so that no program that checks share meets two students


class MachineError(DslabError):
    """This machine can't judge the answer now. The grader then gives no mark, so a check must not catch it."""


def required() -> bool:
    """Whether points are given now, by our grader or by nbgrader. Only the real program in a `Site` may run then."""
    return is_grading()


def check_stand_in_allowed(title: str, why: str) -> None:
    """Call this before a lesson replaces a real program. Raises MachineError if DSLAB_STAND_INS is "none"."""
    if os.environ.get("DSLAB_STAND_INS") == "none":
        raise MachineError(f"{title} cannot run here, and DSLAB_STAND_INS=none forbids a stand-in. {why}.")


def find(name: str) -> str | None:
    """Where a program is installed. A variable such as DSLAB_HAPROXY names another path, or hides it with "none"."""
    if told := os.environ.get(f"DSLAB_{name.upper()}"):
        return shutil.which(told)
    if name == "browser":
        return next(filter(None, map(shutil.which, BROWSERS)), None)
    return shutil.which(name) or shutil.which(name, path=_PLACES)


def missing() -> set[str]:
    """The programs of TITLES that this machine lacks, or whose client this Python lacks."""
    without_client = {name for name, client in _CLIENTS.items() if not extras.is_installed(client)}
    return without_client | {name for name in TITLES if (why_not(name) if name in PRODUCTS else find(name) is None)}


def provide_extras(names: Collection[object]) -> None:
    """Installs the extras of these programs, for kernels that can't. `missing` tells afterwards what has failed."""
    if "browser" in names and find("browser"):
        extras.provide("browser")
    if "kafka" in names:
        extras.provide("kafka-client")
    for name in PRODUCTS:
        if name in names:
            with suppress(NotInstalledError):
                provide_java(name)


def how_to_install(title: str) -> str:
    """What to do about a program of TITLES that is missing."""
    name = title.lower()
    if name == "chromium" and find("browser") and not extras.is_installed("browser"):
        return f"only its driver is missing, so {extras.how_to_install('browser')}"
    if name == "kafka" and not why_not(name) and not extras.is_installed("kafka-client"):
        return f"only its client is missing, so {extras.how_to_install('kafka-client')}"
    return how_to_fetch(name) if name in PRODUCTS else f"install it (Debian and Ubuntu: apt-get install {name})"


class Site:
    """A private loopback network for the programs of one answer, their servers and clients. Any thread may use it.

    Its methods raise MachineError if the sandbox does not work.
    """

    def __init__(self) -> None:
        if sys.platform == "win32":
            raise MachineError("grading needs Linux, macOS or WSL 2")
        self._lock, self._files = threading.RLock(), ExitStack()
        self._spare: list[socket.socket] = []
        try:
            self._errors = self._new_file()
            self._keeper, self._control = connect_module(
                "dslab.sandbox.haproxy_supervisor", flags=["-S"], without=("PYTHONPATH",), stdout=subprocess.DEVNULL,
                stderr=self._errors)  # fmt: skip
        except OSError as error:
            self._files.close()
            raise MachineError(f"the sandbox failed: {error}") from None
        self._control.settimeout(_REPLY_SECONDS)

    def new_socket(self) -> socket.socket:
        """An unconnected TCP socket in this network."""
        with self._lock:
            if not self._spare:
                for descriptor in self._ask("sockets", _SOCKETS)[1]:
                    os.set_inheritable(descriptor, False)
                    self._spare.append(socket.socket(fileno=descriptor))
            if not self._spare:
                raise MachineError("the grader has too many open files")
            return self._spare.pop()

    def start(
        self,
        name: str,
        arguments: Sequence[str],
        *,
        files: Mapping[str, str],
        environment: Mapping[str, str],
        listeners: Sequence[socket.socket] = (),
        ports: Sequence[int] = (),
    ) -> Process:
        """Starts a program. It can't open a port, or start a thread or a process.

        Args:
            files: the texts in its working folder, by name.
            listeners: listening sockets, which become its descriptors 3, 4, and so on.
            ports: the only ones to which it may connect.
        """
        if (path := find(name)) is None:
            raise MachineError(f"{TITLES.get(name, name)} is not installed on the grading machine")
        order = {"path": os.path.realpath(path), "arguments": [name, *arguments], "files": dict(files),
                 "environment": dict(environment), "ports": list(ports)}  # fmt: skip
        output = self._new_file()
        pid, _ = self._ask("start", order, [output.fileno(), *(one.fileno() for one in listeners)])
        return Process(self, pid, output)

    def close(self) -> None:
        """Ends its programs and waits until they are gone."""
        with self._lock:
            with suppress(OSError):
                self._control.shutdown(socket.SHUT_RDWR)
            self._control.close()
            while self._spare:
                self._spare.pop().close()
            self._keeper.wait()
            self._files.close()

    def _new_file(self) -> IO[bytes]:
        try:
            return self._files.enter_context(tempfile.TemporaryFile())
        except OSError as error:
            raise MachineError(f"the grader cannot write a temporary file: {error}") from None

    def _ask(self, what: str, about: Any = None, descriptors: Sequence[int] = ()) -> tuple[Any, list[int]]:
        request = json.dumps([what, about]).encode() + b"\n"
        with self._lock:
            try:
                if rest := request[socket.send_fds(self._control, [request], descriptors) :]:
                    self._control.sendall(rest)
                reply, made, _, _ = socket.recv_fds(self._control, 65536, _SOCKETS)
                value, problem = json.loads(reply)
            except BaseException as error:
                self._control.close()  # a late reply must not be taken for that of the next request
                if not isinstance(error, OSError | ValueError):
                    raise
                problem = _text(self._errors).strip().rpartition("\n")[2] or "its supervisor process is not responding"
        if problem:
            raise MachineError(f"the sandbox failed: {problem}")
        return value, made


class Process:
    """A program that `Site.start` has started."""

    def __init__(self, site: Site, pid: int, output: IO[bytes]) -> None:
        self._site, self.pid, self._output = site, pid, output
        self._status: int | None = None

    def poll(self) -> int | None:
        """Its exit status, or None while it runs.

        Raises:
            MachineError: it could not be executed, or something else on the machine has killed it.
        """
        if self._status is None:
            self._status, _ = self._site._ask("poll", self.pid)
        return self._status

    def output(self) -> str:
        """The beginning of what it has printed, as long as the site is open."""
        return _text(self._output)

    def stop(self) -> None:
        """Ends it, if it still runs."""
        with suppress(MachineError):  # it has died with the keeper
            self._site._ask("stop", self.pid)
        if self._status is None:
            self._status = -signal.SIGKILL


def _text(file: IO[bytes]) -> str:
    return "" if file.closed else os.pread(file.fileno(), MAX_OUTPUT, 0).decode(errors="replace")
