"""Draws questions on the user's own code in a child process. It needs no `fork`, and it is no sandbox.

The child writes a line of JSON when it has started, one each time it loads the code, and a last one with the result.
"""

from __future__ import annotations

import _thread
import faulthandler
import json
import os
import pickle
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from dslab.check.exercises.tripwire import Tripwire
from dslab.common.child_processes import end_with_input, start_module
from dslab.common.limits import ANSWER_SECONDS
from dslab.exams.quiz.hand_ins import SERVERS, Code
from dslab.exams.quiz.questions import Drawn, draw_questions
from dslab.grading.reading.cell_code import NoShell
from dslab.grading.student_process.answer_server import Student
from dslab.programs.build import build
from dslab.sim import watchdog

STUCK_SECONDS = 300  # for one version of the code, in case it catches even the exception that should stop it
_ENVIRONMENT = {"PYTHONHASHSEED": "0", "PYTHONUTF8": "1"}  # as in the grader
_DIED = "The code terminated its process or could not be stopped; look for `os._exit`, or a bare `except:` in a loop."


def draw_in_child(code: Code, seed: str, on_load: Callable[[int], object]) -> Drawn:
    """Return what `draw_questions` does. `on_load` gets the number of versions of the code that have been tried.

    Raises:
        ChildProcessError: the child failed before it ran any of the code.
    """
    with TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as folder:
        Path(folder, "job").write_bytes(pickle.dumps((code, seed)))
        streams: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with start_module(__name__, cwd=folder, env=os.environ | _ENVIRONMENT, **streams) as child:
            assert child.stdout is not None and child.stderr is not None
            try:
                if not child.stdout.readline():
                    raise ChildProcessError(child.stderr.read().decode(errors="replace").strip().rpartition("\n")[2])
                for loads, line in enumerate(child.stdout):
                    if drawn := json.loads(line):
                        return dict(drawn)
                    on_load(loads)
            finally:
                child.kill()
    return {"build": code.build, "problem": _DIED, "questions": []}


def _node_class(code: Code, files: Mapping[str, str]) -> type:
    """Run the cells by the grader's rules, in a new `__main__`."""
    student, name = Student(None, list), SERVERS[code.build]  # type: ignore[arg-type]
    student.tripwire = Tripwire(lambda place: None)
    student.names["get_ipython"] = partial(NoShell, lambda text: exec(text, student.names), student.names)
    sys.modules["__main__"] = student.module
    student.do_modules({}, {})  # forgets the last version's modules, whose names would count as taken
    student.do_modules(code.modules(files), {})
    student.do_own([files[cell] for cell in code.cells if cell != code.answer])
    student.do_run("setup", code.setup, [], setup=True)
    timer = threading.Timer(ANSWER_SECONDS, _thread.interrupt_main)  # the simulator watches only handlers
    timer.start()
    failed = student.do_run("answer", files[code.answer], [name], setup=False)[2]
    timer.cancel()
    if failed:
        classes, _, text, line, *_ = failed
        if classes[0][0] == "KeyboardInterrupt":
            raise RuntimeError(f"it does not finish; look for an infinite loop near line {line}")
        raise RuntimeError(f"{classes[0][0]} on line {line}: {text}")
    if not isinstance(server := student.names.get(name), type):
        raise TypeError(f"the answer does not define the class {name}")
    return server


def _serve() -> None:
    """Do the job in the working folder, as the child."""
    end_with_input()
    signal.signal(signal.SIGINT, signal.default_int_handler)  # the parent may have ignored it
    watchdog.HANDLER_SECONDS = 1  # every Raft has changes that cause an endless loop
    code, seed = pickle.loads(Path("job").read_bytes())
    with os.fdopen(os.dup(1), "w", buffering=1, encoding="utf-8") as parent:
        print("null", file=parent)
        for stream in (1, 2):  # discard what the code prints
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream)

        @contextmanager
        def load(files: Mapping[str, str]) -> Iterator[Any]:
            print("null", file=parent)
            faulthandler.dump_traceback_later(STUCK_SECONDS, exit=True)
            try:
                yield build(code.source(files), Path("builds")) if code.program else _node_class(code, files)
            except SystemExit:
                raise RuntimeError("it calls `exit`") from None

        print(json.dumps(draw_questions(code.build, code.files, load, seed)), file=parent)


if __name__ == "__main__":
    _serve()
