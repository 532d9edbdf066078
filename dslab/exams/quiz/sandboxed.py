"""Draws a hand-in's questions in a worker process, while its code runs in the grader's sandbox.

The seed, the simulator and the keys stay in the worker. The sandbox receives only code and a server's inputs.
"""

from __future__ import annotations

import os
import shutil
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache
from typing import Any

from dslab.common.limits import ANSWER_SECONDS
from dslab.exams.quiz.hand_ins import SERVERS, Code
from dslab.exams.quiz.questions import draw_questions
from dslab.grading.reading.cell_names import import_statements
from dslab.grading.reading.program_answers import described_source
from dslab.grading.student_process.connection import StudentGone
from dslab.grading.student_process.session import Session
from dslab.services.confined import MachineError

HANDLER_SECONDS = 1.0  # short, because most hand-ins have changes that cause an endless loop
HAND_IN_MINUTES = 30


class _Session(Session):
    """Limits the time of each call instead of a whole cell's, so that a slow machine draws the same questions."""

    def used(self, seconds: float) -> None:
        # The clock is read every 50 ms. A much longer step means that a busy machine made this process wait.
        super().used(min(seconds, 0.1))

    def has_room(self, size: int) -> bool:
        self._cell_used = 0.0  # a reply has arrived
        return super().has_room(size)


class _Abandoned(BaseException):
    """Ends the drawing. The generator would take an `Exception` for a change that can't be asked about."""


_session = _Session()  # its fork server serves one hand-in after another


@cache
def _scratch() -> str:
    return tempfile.mkdtemp(prefix="dslab-")


def draw_in_sandbox(code: Code, seed: str, layers: Sequence[str]) -> dict[str, Any]:
    """Return what `draw_questions` does, or {"machine": why} if this machine can't run the code."""
    os.environ.update(DSLAB_GRADING_FOLDER=_scratch(), DSLAB_GRADING_LAYERS=",".join(layers))
    deadline = time.monotonic() + 60 * HAND_IN_MINUTES

    def load(files: Mapping[str, str]) -> Any:
        if time.monotonic() > deadline:
            raise _Abandoned(
                {"build": code.build, "questions": [], "problem": f"its runs take more than {HAND_IN_MINUTES} minutes"}
            )
        return _program(code, files) if code.program else _node_class(code, files)

    _session.open(imports=import_statements(code.setup), seconds=ANSWER_SECONDS, may_plot=False)
    _session.names = _session.replaced.names = {}
    try:
        return dict(draw_questions(code.build, code.files, load, seed))
    except _Abandoned as abandoned:
        return dict(abandoned.args[0])
    finally:
        _session.close()


def close() -> None:
    """End all processes of the sandbox, and remove their files."""
    _session.end()
    shutil.rmtree(_scratch(), ignore_errors=True)


@contextmanager
def _program(code: Code, files: Mapping[str, str]) -> Iterator[Any]:
    """Build a program in the sandbox. A failure of the machine must not pass for one of the student's."""
    name = SERVERS[code.build]
    try:
        _session.program("answer", name, described_source(code.source(files)))
    except MachineError as error:
        raise _Abandoned({"machine": str(error)}) from None
    built = _session.names[name]
    try:
        yield built
    finally:
        if built.wall.failure:
            raise _Abandoned({"machine": built.wall.failure})


@contextmanager
def _node_class(code: Code, files: Mapping[str, str]) -> Iterator[Any]:
    """Load a Python answer into new processes. The session stays open, so that earlier messages still cross."""
    name = SERVERS[code.build]
    _session.modules(code.modules(files), {})
    _session.own([files[cell] for cell in code.cells if cell != code.answer])
    try:
        try:
            _session.setup("setup", code.setup)
        except (OSError, RuntimeError) as error:  # none of the student's code has run yet
            raise _Abandoned({"machine": str(error)}) from None
        try:
            _session.answer("answer", files[code.answer], names=[name], classes=[name])
        except Exception as error:
            place = f" (line {line[0]})" if (line := getattr(error, "answer_line", None)) else ""
            raise RuntimeError(f"{getattr(error, 'answer_name', 'Error')}: {error}{place}") from None
        if not isinstance(server := _session.names[name], type):
            raise TypeError(f"the answer does not define the class {name}")
        _session.seconds = HANDLER_SECONDS + 3 * _session.take_seconds()  # each server's process loads the code again
        yield server
    except StudentGone as gone:
        is_slow = _session.gone == "timeout"
        raise RuntimeError(
            "it does not finish; look for an infinite loop" if is_slow else f"its process exited ({gone})"
        ) from None
    finally:
        _session.close()
        _session.cells.clear()
        _session.take_seconds()
        _session.seconds = ANSWER_SECONDS  # with another limit, `open` would start a new fork server
