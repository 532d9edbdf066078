"""The supervisor behind `dslab.services.confined.Site`: owns a private network and starts sandboxed programs in it.

A program that connects makes its own sockets, so it has to live in the network of its servers. It is in a user
namespace below the keeper's and has no rights over that network. The keeper ends its programs when the control socket
closes, and they die with it if it is killed.
"""

from __future__ import annotations

import fcntl
import json
import os
import signal
import socket
import sys
import tempfile
from collections.abc import Collection, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab.common.limits import HAPROXY_MEMORY
from dslab.sandbox import confinement, landlock, namespaces, private_network, privileges

LIMITS = privileges.Limits(memory_bytes=HAPROXY_MEMORY, cpu_seconds=30, file_bytes=1_000_000, open_files=1024)
_NOT_EXECUTED = 127  # the exit status that shells and the dynamic loader use for this
_MAX_DESCRIPTORS = 16


def _become(order: dict[str, Any], output: int, listeners: Sequence[int]) -> None:
    """Inside the sandbox: writes the program's files, numbers its descriptors from 1, and executes it."""
    try:
        wanted = [output, output, *listeners]
        copies = [fcntl.fcntl(one, fcntl.F_DUPFD_CLOEXEC, len(wanted) + 1) for one in wanted]
        for one in set(wanted):
            os.close(one)
        for number, one in enumerate(copies, 1):
            os.dup2(one, number)
        for name, text in order["files"].items():
            Path(name).write_text(text, encoding="utf-8", errors="replace")
        os.execve(order["path"], order["arguments"], order["environment"])
    except Exception as error:
        os.write(2, str(error).encode())
    finally:
        os._exit(_NOT_EXECUTED)


class Programs:
    """The programs of one site. `folder` holds their scratch folders."""

    def __init__(self, folder: str, layers: Collection[str]) -> None:
        self.folder, self.layers = folder, layers
        self.running: set[int] = set()

    def start(self, order: dict[str, Any], descriptors: list[int]) -> int:
        """The id of a new process. It reads nothing but itself, libraries and its own files."""
        path = Path(order["path"])
        prefixes = dict.fromkeys([Path("/"), Path("/usr"), path.parent.parent])
        libraries = [prefix / name for prefix in prefixes for name in ("lib", "lib64")]
        loaders = [one for folder in libraries for one in folder.glob("ld-*.so*") if one.exists()]
        pid = confinement.start(
            lambda: _become(order, descriptors[0], descriptors[1:]),
            keep=descriptors,
            scratch=Path(tempfile.mkdtemp(dir=self.folder)),
            readable=[path, *libraries, Path("/etc/ld.so.cache")],
            limits=LIMITS,
            layers=self.layers,
            serves=True,
            program=landlock.Program([path, *loaders], order["ports"]),
        )
        self.running.add(pid)
        return pid

    def poll(self, pid: int) -> int | None:
        """Its exit status, or None while it runs.

        Raises:
            OSError: the machine is to blame for its end.
        """
        ended, how, used = os.wait4(pid, os.WNOHANG)
        if not ended:
            return None
        self.running.remove(pid)
        status = os.waitstatus_to_exitcode(how)
        if status == _NOT_EXECUTED:
            raise OSError("the program could not be executed")
        if status == -signal.SIGKILL and used.ru_utime + used.ru_stime < LIMITS.cpu_seconds / 2:
            raise OSError("the program was killed from outside")
        return status

    def stop(self, pid: int) -> None:
        """Ends it, if it still runs."""
        if pid in self.running:
            self.running.remove(pid)
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)


def enter_network() -> set[str]:
    """Enters a private network, if the machine has one; returns the layers that are left for the programs."""
    told = os.environ.get("DSLAB_GRADING_LAYERS")
    layers = {one.name for one in confinement.probe() if one.works} if told is None else set(told.split(",")) - {""}
    if own := private_network.keeper_layers(layers):
        namespaces.enter_new_network(with_user="user" in own)
        private_network.start_loopback()
    return layers - {"net"}


def _serve(control: socket.socket, programs: Programs) -> None:
    """Each request and each reply is a line of JSON, with descriptors attached to its beginning."""
    while True:
        line, descriptors, _, _ = socket.recv_fds(control, 65536, _MAX_DESCRIPTORS)
        while not line.endswith(b"\n"):
            if not (more := control.recv(65536)):
                return
            line += more
        what, about = json.loads(line)
        made, value, problem = [], None, ""
        try:
            if what == "sockets":
                made = [socket.socket().detach() for _ in range(about)]
            elif what == "start":
                value = programs.start(about, descriptors)
            elif what == "poll":
                value = programs.poll(about)
            else:
                programs.stop(about)
        except (OSError, RuntimeError) as error:
            problem = str(error)[:300]
        socket.send_fds(control, [json.dumps([value, problem]).encode() + b"\n"], made)
        for descriptor in descriptors + made:
            os.close(descriptor)


def main() -> None:
    """The one argument is the control socket's descriptor."""
    place = os.environ.get("DSLAB_GRADING_FOLDER")
    with tempfile.TemporaryDirectory(prefix="dslab-", dir=place, ignore_cleanup_errors=True) as folder:
        programs = Programs(folder, enter_network())
        try:
            with suppress(ConnectionError), socket.socket(fileno=int(sys.argv[1])) as control:
                _serve(control, programs)
        finally:
            for pid in list(programs.running):
                programs.stop(pid)


if __name__ == "__main__":
    main()
