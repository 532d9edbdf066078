"""Runs the lecturer's commands in this process, and kills them at a chosen write.

Only the running of a notebook is replaced: `exec` takes the place of the kernel and its sandbox, for answers that these
tests have written. Reading, scoring, the journal and all reports are the package's own.
"""

import io
import os
import shutil
from concurrent.futures import Future
from contextlib import ExitStack, redirect_stderr, redirect_stdout, suppress
from importlib import import_module
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

from dslab.commands.main import HANDED_OVER
from dslab.grading.running import worker
from dslab.grading.running.executors import Answer, Machine
from dslab.grading.running.outcome import Outcome, Ran
from dslab.sandbox.confinement import LAYERS, Layer


class Done(NamedTuple):
    status: int
    said: str  # both streams
    warnings: str  # standard error alone


class Killed(BaseException):
    """Ends a command, whatever errors it handles."""


def run_answers(assignment, answers, **_):
    names, outcomes, feedback = {}, {}, {}
    for cell in (cell for cell in assignment.cells if not cell.by_hand):
        try:
            exec(answers.get(cell.exercise, "") if cell.role == "answer" else cell.text, names)
            outcomes[cell.id], feedback[cell.id] = Outcome("passed"), {"checked": True}
        except (AssertionError, NameError, NotImplementedError) as error:
            outcomes[cell.id] = Outcome("error", type(error).__name__)
    return Ran(outcomes, feedback, {}, "")


class ThisProcess(Machine):
    def __init__(self, workers):
        self.at_once = 1

    def layers(self):
        return tuple(Layer(name, True, "") for name in LAYERS)

    def missing(self):
        return set()

    def submit(self, task):
        future = Future()
        with patch.multiple(worker, run_answers=run_answers, is_placed=lambda *_: True):
            future.set_result(Answer(worker.grade_task(task), "", 0.0))
        return future

    def take(self, beside):
        pass

    def stop(self):
        pass


def run(command, *arguments):
    """Run a command in the current folder."""
    out, err = io.StringIO(), io.StringIO()
    with patch("dslab.grading.cli.Here", ThisProcess), redirect_stdout(out), redirect_stderr(err):
        status = import_module(HANDED_OVER[command][0]).main(list(arguments))
    return Done(status, out.getvalue() + err.getvalue(), err.getvalue())


def run_and_kill(writes, *words):
    """Leave the current folder as SIGKILL would after so many writes. Return False if the command ended earlier.

    The folder is copied at that moment and put back afterwards, so nothing counts that the command does as it unwinds.
    """

    def counted(function):
        def call(*arguments, **named):
            nonlocal writes
            writes -= 1
            if writes == -1:
                shutil.copytree(".", copy, dirs_exist_ok=True)
                raise Killed
            return function(*arguments, **named)

        return call

    with TemporaryDirectory() as copy:
        with ExitStack() as patches, suppress(Killed):
            for name in ("replace", "rename", "write"):
                patches.enter_context(patch.object(os, name, counted(getattr(os, name))))
            run(*words)
        if writes >= 0:
            return False
        for folder in filter(Path.is_dir, Path().iterdir()):
            shutil.rmtree(folder)
        shutil.copytree(copy, ".", dirs_exist_ok=True)
    return True
