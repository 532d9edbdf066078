"""Runs a lesson's `%%take_away` cell in a real kernel, and then the commands that it prints."""

import os
import re
import signal
import socket
import subprocess
import time
from contextlib import contextmanager, suppress
from pathlib import Path

import nbformat
import psutil
from nbclient import NotebookClient

from dslab.authoring.source import _parse_cells
from dslab.grading.reading import regions

SOURCES = Path(__file__).parents[3] / "notebooks" / "source"
PATIENCE = 120  # seconds


class Lesson:
    """A source file with a `%%take_away` cell: its set-up, that cell (`frame`), and the `model` answer and `stub`."""

    def __init__(self, name):
        cells = _parse_cells(SOURCES / name, (SOURCES / name).read_text("utf-8"))
        self.frame = next(cell.text for cell in cells if cell.text.startswith("%%take_away"))
        self.exercise = self.frame.split()[1]
        self.setup = [cell.text for cell in cells if cell.kind == "code" and not cell.tags]
        answer = next(cell.text for cell in cells if cell.name == f"{self.exercise}-exercise")
        self.model = regions.as_model_answer(self.exercise, answer)
        self.stub = regions.with_marker(self.exercise, regions.stub_of(answer))

    def run(self, folder, *cells):
        """Runs the set-up and these cells in `folder`, and returns what each of these cells prints."""
        notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(text) for text in (*self.setup, *cells)])
        NotebookClient(notebook, timeout=PATIENCE, resources={"metadata": {"path": str(folder)}}).execute()
        return ["".join(output.get("text", "") for output in cell.outputs) for cell in notebook.cells[-len(cells) :]]

    def write(self, folder, *answer_cells, with_dslab=False):
        """Writes the program from an answer, by default the model answer, and returns its Terminal."""
        printed = self.run(folder, self.stub, *(answer_cells or [self.model]), self.frame)[-1]
        return Terminal(printed, folder, with_dslab)


class Terminal:
    """Runs printed commands in a shell. `commands` lists them without the `cd`; replace their ports before use."""

    def __init__(self, printed, folder, with_dslab):
        assert "\n    cd " in printed, printed
        self.cd, *self.commands = re.findall(r"(?m)^    (.*)", printed)
        self.environment = dict(os.environ)
        if not with_dslab:
            (folder / "no-dslab").mkdir(exist_ok=True)
            (folder / "no-dslab" / "dslab.py").write_text("raise ImportError('dslab is not installed')")
            self.environment["PYTHONPATH"] = str(folder / "no-dslab")

    def use_free_ports(self, *ports):
        """Replaces these ports with free ones in all commands, and returns the new ports."""
        new = {str(port): free_port() for port in ports}
        self.commands = [
            re.sub(r"(?<=[ :])\d+\b", lambda old: str(new.get(old[0], old[0])), line) for line in self.commands
        ]
        return list(new.values())

    @contextmanager
    def start(self, command):
        """Yields the running command, with text pipes for its input and output, and kills whatever it leaves."""
        with subprocess.Popen(
            f"{self.cd} && exec {command}",
            shell=True,
            env=self.environment,
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        ) as process:
            try:
                yield process
            finally:
                with suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def run(self, command, typed=""):
        """Runs a command to its successful end, and returns its output."""
        with self.start(command) as process:
            output = process.communicate(typed, PATIENCE)[0]
        assert process.returncode == 0, output
        return output


def press_ctrl_c(process):
    """Interrupts a command as a terminal does, and returns its exit status."""
    os.killpg(process.pid, signal.SIGINT)
    return process.wait(PATIENCE)


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


def wait_until_listening(process, port):
    """Waits for a process to listen on a port, which must be on loopback."""
    deadline = time.monotonic() + PATIENCE
    while process.poll() is None and time.monotonic() < deadline:
        for connection in psutil.Process(process.pid).net_connections():
            if connection.status == psutil.CONN_LISTEN and connection.laddr.port == port:
                assert connection.laddr.ip == "127.0.0.1"
                return
        time.sleep(0.05)  # the pause between two looks; the loop ends as soon as the port is open
    raise AssertionError(f"{process.args} does not listen on port {port}")
