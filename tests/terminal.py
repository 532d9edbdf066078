"""Runs commands and JupyterLab in a copy of the course, on any system. It needs only the standard library."""

import contextlib
import os
import re
import signal
import subprocess
import sys
import threading
import urllib.request
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit

WINDOWS = sys.platform == "win32"
COMMAND_SECONDS = 1800  # enough for a set-up with pip on a busy machine
STOP_SECONDS = 60
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


@dataclass
class Terminal:
    """Somebody's terminal in a copy of the course. `wrapper` stands before each command."""

    folder: Path
    python: str = "python3"
    variables: dict = field(default_factory=lambda: dict(os.environ))
    wrapper: tuple = ()
    server_output: str = ""  # of the last server, up to its address

    def program(self, name):
        """Return the full path of a program in `.venv`."""
        return self.folder / ".venv" / (f"Scripts/{name}.exe" if WINDOWS else f"bin/{name}")

    @contextlib.contextmanager
    def running(self, *command, seconds=COMMAND_SECONDS):
        """Start a process. Kill it and its children at the end of the block, or when its time is up."""
        process = subprocess.Popen(
            [*self.wrapper, *map(str, command)],
            cwd=self.folder,
            env=self.variables,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
            start_new_session=True,
        )

        def time_out():
            print(f"Killing {command} after {seconds} s", file=sys.stderr)
            kill_tree(process)

        watchdog = threading.Timer(seconds, time_out)
        watchdog.start()
        try:
            yield process
        finally:
            watchdog.cancel()
            kill_tree(process)
            process.wait()

    def run(self, *command, status=0, seconds=COMMAND_SECONDS):
        """Return what a command prints. It must end with this status, unless that is None."""
        with self.running(*command, seconds=seconds) as process:
            said = process.communicate()[0]
        assert status in (None, process.returncode), f"{command} ended with {process.returncode}:\n{said[-12_000:]}"
        return said

    def dslab(self, *arguments, **expected):
        return self.run(self.python, "-m", "dslab", *arguments, **expected)

    @contextlib.contextmanager
    def serving(self, *command):
        """Run JupyterLab, by default through `lab`, and give the address that it prints.

        Only `lab` must stop when asked. Plain Jupyter waits for ever for the thread of a request that it cuts short.
        """
        program = command or (self.python, "-m", "dslab", "lab")
        with self.running(*program, "--no-browser") as server:
            self.server_output = ""
            while not (address := re.search(r"http://127\.0\.0\.1:\S+token=\w+", self.server_output)):
                line = server.stdout.readline()
                assert line, self.server_output
                self.server_output += line
            reader = threading.Thread(target=drain, args=[server.stdout], daemon=True)
            reader.start()
            try:
                yield address[0]
            finally:
                has_obeyed = ask_to_stop(server, address[0])
        assert has_obeyed or command, f"`lab` still ran {STOP_SECONDS} s after it was asked to stop"
        reader.join(STOP_SECONDS)
        assert not reader.is_alive(), "a kernel has outlived its server"


def drain(pipe):
    """Read a pipe to its end, because a full one blocks its writer."""
    with pipe:
        pipe.read()


def ask_to_stop(server, address):
    """Return whether a server ends after SIGTERM or, on Windows, after File > Shut Down."""
    if WINDOWS:
        with contextlib.suppress(OSError):  # it may end before it answers
            DIRECT.open(urlsplit(address)._replace(path="/api/shutdown").geturl(), b"", STOP_SECONDS).close()
    else:
        server.terminate()
    try:
        server.wait(STOP_SECONDS)
    except subprocess.TimeoutExpired:
        return False
    return True


def kill_tree(process):
    if not WINDOWS:
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(process.pid, signal.SIGKILL)
    elif process.poll() is None:
        subprocess.run(["taskkill", "/f", "/t", "/pid", str(process.pid)], capture_output=True)
        process.kill()
