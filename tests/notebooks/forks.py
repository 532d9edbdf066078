"""Calls a function in a fork of a process that has loaded the large libraries, and nothing of dslab.

Loading them takes longer than most parts of a notebook run. Each fork still meets the package as a new kernel does.
"""

import gc
import importlib
import os
import pickle
import signal
import subprocess
import sys
import tempfile
import traceback
from contextlib import suppress
from pathlib import Path

LOADED = ("pytest", "nbval.plugin", "ipykernel.kernelapp", "ipykernel.debugger", "anywidget", "networkx", "numpy",
          "jinja2", "psutil")


def forked(function, *arguments):
    """What the function returns in a fork of this process."""
    with tempfile.TemporaryFile() as file:
        if not (child := os.fork()):
            try:
                pickle.dump((True, function(*arguments)), file)
            except BaseException:
                pickle.dump((False, traceback.format_exc()), file)
            finally:
                file.flush()
                os._exit(0)
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        file.seek(0)
        returned, value = (False, f"the fork ended with status {status}") if status else pickle.load(file)
    assert returned, value
    return value


class Forks:
    """The process that has loaded the libraries. It starts with the first call, and ends when this one does."""

    def __init__(self):
        self.process = None

    def call(self, function, *arguments):
        """What the function returns there, with the environment variables of here."""
        self.process = self.process or subprocess.Popen(
            [sys.executable, "-m", __name__], cwd=Path(__file__).parents[2], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, start_new_session=True)
        try:
            pickle.dump(pickle.dumps((dict(os.environ), function, arguments)), self.process.stdin)
            self.process.stdin.flush()
            returned, value = pickle.load(self.process.stdout)
        except BaseException:  # such as the end of the test's time
            self.close()
            raise
        assert returned, value
        return value

    def close(self):
        if self.process:
            process, self.process = self.process, None
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, signal.SIGKILL)
            process.communicate()


def _carry_out(call):
    variables, function, arguments = pickle.loads(call)
    os.environ.clear()
    os.environ.update(variables)
    return function(*arguments)


def _serve():
    calls, answers = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
    for stream in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    for name in LOADED:
        importlib.import_module(name)
    importlib.import_module("nbformat.validator").get_validator()  # compiles the schema of notebooks
    gc.freeze()
    gc.set_threshold(20_000)
    with suppress(EOFError):
        while call := pickle.load(calls):
            try:
                pickle.dump((True, forked(_carry_out, call)), answers)
            except AssertionError as error:
                pickle.dump((False, str(error)), answers)
            answers.flush()


if __name__ == "__main__":
    _serve()
