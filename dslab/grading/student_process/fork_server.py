"""A fork server: imports what an assignment imports, and then forks the students' sandboxed processes.

It runs no student's code. It has one thread, because only such a process can be forked safely, and ends, with all that
it started, when the process that started it does.
"""

from __future__ import annotations

import gc
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from dslab.common.limits import ANSWER_MEMORY
from dslab.common.locks import take_lock
from dslab.common.system_calls import ABI
from dslab.grading.running.kernel_environment import clean_environment
from dslab.grading.student_process.answer_server import Student
from dslab.grading.student_process.channel import Channel, ClosedError
from dslab.sandbox import audit, confinement, private_network, privileges
from dslab.services.student.process import DOORS

LOCK = "grading-worker.lock"  # in a worker's folder
GIVEN = "given"  # there too: the files beside the assignment that students have
KEPT = "kept"  # and those that they do not have
FILE_BYTES = 16_000_000
OPEN_FILES = 64
SERVER_OPEN_FILES = 512


# Only a process with one thread can be forked safely; numerical libraries start more unless told otherwise.
_ONE_THREAD = ("OPENBLAS_NUM_THREADS", "OMP_NUM_THREADS", "MKL_NUM_THREADS", "NUMEXPR_NUM_THREADS")


def _line(value: Any) -> bytes:
    return json.dumps(value).encode("ascii") + b"\n"


class Started:
    """A zygote, as the process sees it that started it.

    Args:
        imports: import statements to be run before anything is forked.
        cpu_seconds: after which a student's process is ended whatever the grader does.

    Raises:
        RuntimeError: it did not start.
    """

    def __init__(self, imports: Sequence[str], cpu_seconds: int) -> None:
        self._control, theirs = socket.socketpair()
        worker = os.environ.get("DSLAB_GRADING_FOLDER")
        folder = Path(tempfile.mkdtemp(prefix="dslab-", dir=worker)).resolve()
        layers = os.environ.get("DSLAB_GRADING_LAYERS")
        about = {
            "folder": str(folder),
            "worker": worker,
            "imports": list(imports),
            "layers": None if layers is None else [layer for layer in layers.split(",") if layer],
            "cpu_seconds": cpu_seconds,
        }
        self.has_networks = layers is None or "net" in private_network.keeper_layers(layers.split(","))
        self.limits_memory = bool(ABI) and (layers is None or "rlimits" in layers.split(","))
        with theirs:
            self._process = subprocess.Popen(
                [sys.executable, "-P", "-m", __name__, str(theirs.fileno()), json.dumps(about)],
                pass_fds=[theirs.fileno()],
                env=clean_environment(folder, grading=True) | dict.fromkeys(_ONE_THREAD, "1"),
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                cwd=folder,
                start_new_session=True,
            )
        try:
            self._heard()
        except RuntimeError:
            shutil.rmtree(folder, ignore_errors=True)
            raise

    @property
    def alive(self) -> bool:
        """Whether it can be asked."""
        return self._process.poll() is None

    def load(self, imports: Sequence[str]) -> None:
        """Has more import statements run, for the processes that it forks from now on."""
        for statement in imports:
            self._control.sendall(_line({"do": "load", "statement": statement}))
            self._heard()

    def fork(self, listener: socket.socket | None = None, doors: socket.socket | None = None) -> tuple[int, int]:
        """A new sandboxed process: the descriptor of a socket to it, and its process id.

        Args:
            listener: a socket on which the process may accept connections.
            doors: gets the sockets to which the process may connect; it needs a `listener`.

        Raises:
            RuntimeError: it could not be started; the text says why.
        """
        return self._start("fork", [one.fileno() for one in (listener, doors) if one])

    def keeper(self) -> tuple[int, int]:
        """As `fork`, but the process is the keeper of a new network."""
        return self._start("keeper", [])

    def _start(self, what: str, descriptors: list[int]) -> tuple[int, int]:
        ours, theirs = socket.socketpair()
        with theirs:
            socket.send_fds(self._control, [_line({"do": what})], [theirs.fileno(), *descriptors])
            pid = self._heard()
        if not isinstance(pid, int):
            ours.close()
            raise RuntimeError(f"cannot start a process for the answers: {pid}")
        return ours.detach(), pid

    def end(self, pid: int) -> None:
        """Ends a process that it has forked."""
        if self.alive:
            self._control.sendall(_line({"do": "end", "pid": pid}))
            self._heard()

    def stop(self) -> None:
        """Ends it, and with it everything that it has forked."""
        self._control.close()
        self._process.wait()

    def _heard(self) -> Any:
        line = b""
        while not line.endswith(b"\n"):
            part = self._control.recv(4096)
            if not part:
                raise RuntimeError("the process that starts students' processes has ended")
            line += part
        return json.loads(line)


class Zygote:
    """Serves one kernel, in the other process.

    Args:
        control: where the requests come from.
        folder: for scratch folders.
        layers: of the sandbox; those that this machine has.
        cpu_seconds: after which a student's process is ended whatever the grader does.
        given: a folder whose files are in the working folder of each process; None if there are no files.
    """

    def __init__(
        self, control: socket.socket, folder: Path, layers: list[str], cpu_seconds: int, given: Path | None
    ) -> None:
        self.control, self.folder, self.layers, self.cpu_seconds = control, folder, layers, cpu_seconds
        self.given = given
        self.scratch: dict[int, Path | None] = {}  # of each living process; None if it has only a memory disk
        self._starter: confinement.Starter | None = None

    def serve(self) -> None:
        """Until the kernel is gone."""
        with suppress(ConnectionError):  # it was killed before it had read an answer
            self.control.sendall(_line("ready"))
            self._answer_requests()
        for pid in list(self.scratch):
            self.end(pid)

    def _answer_requests(self) -> None:
        while True:
            data, descriptors, _, _ = socket.recv_fds(self.control, 65536, 3)
            while not data.endswith(b"\n") and (more := self.control.recv(1 << 20)):
                data += more
            if not data.endswith(b"\n"):
                break
            request = json.loads(data)
            answer: int | str
            if request["do"] == "load":
                _load(request["statement"])
                self._starter = None  # its limit on memory counts from the size of this process
                answer = "ready"
            elif request["do"] != "end":
                try:
                    answer = self.fork(*descriptors) if request["do"] == "fork" else self.keeper(*descriptors)
                except (OSError, RuntimeError) as error:
                    answer = str(error)
                for descriptor in descriptors:
                    os.close(descriptor)
            else:
                answer = self.end(request["pid"])
            self.control.sendall(_line(answer))

    def fork(self, descriptor: int, listener: int | None = None, doors: int | None = None) -> int:
        """A new sandboxed process that serves the other end of `descriptor`; its process id."""

        def run() -> None:
            for file in self.given.iterdir() if self.given else ():
                Path(file.name).symlink_to(file)
            student = Student(Channel(descriptor), audit.refused, listener)
            with suppress(ClosedError):
                student.serve()

        if listener is None and "mount" in self.layers:
            if self._starter is None:
                mount_point = self.folder / "root"
                mount_point.mkdir(mode=0o700, exist_ok=True)
                self._starter = confinement.starter(mount_point, self._readable(), self._limits(), self.layers)
            pid = self._starter(run, [descriptor])
            self.scratch[pid] = None
            return pid
        keep = [one for one in (descriptor, listener, doors) if one is not None]
        way_out = None if doors is None else confinement.Doors(DOORS, lambda: private_network.open_doors(doors))
        return self._start(run, serves=listener is not None, keep=keep, readable=self._readable(), layers=self.layers,
                           doors=way_out)  # fmt: skip

    def keeper(self, descriptor: int) -> int:
        """A new keeper that hands sockets to the other end of `descriptor`; its process id."""
        layers = private_network.keeper_layers(self.layers)
        return self._start(lambda: private_network.keep(descriptor, "net" in layers), keep=[descriptor], readable=[],
                           layers=layers)  # fmt: skip

    def _readable(self) -> list[Path]:
        return [*confinement.system_paths(), *([self.given] if self.given else [])]

    def _limits(self, open_files: int = OPEN_FILES) -> privileges.Limits:
        return privileges.Limits(ANSWER_MEMORY, self.cpu_seconds, FILE_BYTES, open_files)

    def _start(self, run: Callable[[], None], serves: bool = False, **options: Any) -> int:
        scratch = Path(tempfile.mkdtemp(dir=self.folder))
        limits = self._limits(SERVER_OPEN_FILES if serves else OPEN_FILES)
        pid = confinement.start(run, scratch=scratch, limits=limits, serves=serves, **options)
        self.scratch[pid] = scratch
        return pid

    def end(self, pid: int) -> int:
        """Ends a process and removes its scratch folder; its wait status."""
        with suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        _, status = os.waitpid(pid, 0)
        if scratch := self.scratch.pop(pid):
            shutil.rmtree(scratch, ignore_errors=True)
        return status


def _load(statement: str) -> None:
    with suppress(Exception):  # what cannot be imported fails in the cell that imports it, where it can be told
        exec(statement, {})
    gc.freeze()  # so that no collector, least of all a fork's, touches and thereby copies what all share


def main() -> None:
    """Arguments: the control socket's descriptor and a JSON object {folder, worker, layers, imports,
    cpu_seconds}."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    gc.disable()  # imports make little garbage, and much to look through
    about = json.loads(sys.argv[2])
    folder = Path(about["folder"])
    given = Path(about["worker"], GIVEN) if about["worker"] is not None else folder
    if has_files := given != folder and given.is_dir() and any(given.iterdir()):
        sys.path.insert(0, str(given))
        os.chdir(given)  # a module that lies there may read a table while it is loaded
    for statement in about["imports"]:
        _load(statement)
    os.chdir(folder)
    layers = about["layers"]
    if layers is None:
        layers = [layer.name for layer in confinement.probe() if layer.works]
    gc.enable()
    control = socket.socket(fileno=int(sys.argv[1]))
    try:
        Zygote(control, folder, layers, about["cpu_seconds"], given if has_files else None).serve()
    finally:
        shutil.rmtree(folder, ignore_errors=True)
        if about["worker"] is not None:
            remove_if_left(Path(about["worker"]))


def remove_if_left(folder: Path) -> None:
    """Removes the folder of a worker that was killed: a living one holds the lock in it."""
    with suppress(OSError), (folder / LOCK).open("r+b") as lock:
        if folder.lstat().st_uid == os.geteuid():
            take_lock(lock.fileno(), wait=False)
            shutil.rmtree(folder, ignore_errors=True)


if __name__ == "__main__":
    main()
