"""Runs `in_process` in a child, and limits its time and memory from outside. Windows needs that; it is no sandbox.

The child writes a line of JSON to a journal before each cell. If a cell passes a limit or ends the child, a new child
begins from the top and leaves that cell out.
"""

import faulthandler
import json
import os
import pickle
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

import psutil

from dslab.common.child_processes import end_with_input, start_module
from dslab.common.limits import ANSWER_MEMORY, ANSWER_SECONDS
from dslab.common.memory import resident_bytes
from dslab.grading.reading.hand_in_file import HandInError
from dslab.grading.without_fork.in_process import Job, Notes, run_in_process
from dslab.marks.assignment import Cell

# Times the grader's limit. Unlike the grader, this counts imports, waiting for a processor, and a check's own work.
_ANSWER_FACTOR, _CHECK_FACTOR = 3, 12
_ORPHAN_SECONDS = 10  # after a cell's limit, the child ends by itself
_POLL_SECONDS, _EXIT_SECONDS = 0.05, 5
_ENVIRONMENT = {"PYTHONHASHSEED": "0", "PYTHONUTF8": "1", "MPLBACKEND": "agg"}  # as the grader has it
_JOB, _JOURNAL, _ERRORS = "job", "journal", "errors"
_REASONS = {"timeout": "did not finish in time", "memory": "used too much memory", "crashed": "terminated its process"}


def run_supervised(job: Job, seconds: float, on_cell: Callable[[str], object]) -> Notes:
    """Run a job, and add to it the cells that had to be left out. `seconds` is the grader's limit for an answer.

    Raises:
        HandInError: the child did not start, or did not get through a set-up cell.
    """
    while True:
        with (
            TemporaryDirectory(prefix="dslab-", ignore_cleanup_errors=True) as folder,
            closing(_Child(job, seconds, Path(folder))) as child,
        ):
            result = child.follow(on_cell)
            if isinstance(result, Notes):
                return result
            if child.cell is None or child.cell.role == "setup":
                raise HandInError(child.describe_failure(result))
        if result == "timeout" and child.cell.role == "check":  # a slow machine could be the cause, so no verdict
            job.endless.add(child.cell.id)
        else:
            job.fatal[child.cell.id] = {"error": "MemoryError"} if result == "memory" else {"gone": result}


def _time_limit(cell: Cell | None, seconds: float) -> float:
    if cell is None or cell.role == "setup":
        return _CHECK_FACTOR * max(seconds, ANSWER_SECONDS)
    return seconds * (_ANSWER_FACTOR if cell.role == "answer" else _CHECK_FACTOR)


class _Child:
    """One attempt at a job. `cell` is the one that began last."""

    def __init__(self, job: Job, seconds: float, folder: Path) -> None:
        self.cell: Cell | None = None
        self._cells = {cell.id: cell for cell in job.assignment.cells}
        self._seconds, self._folder = seconds, folder
        self._lines_read = 0
        (folder / _JOB).write_bytes(pickle.dumps(job))
        (folder / _JOURNAL).touch()
        with (folder / _ERRORS).open("wb") as errors:
            streams: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.DEVNULL, "stderr": errors}
            self._process = start_module(__name__, folder, seconds, env=os.environ | _ENVIRONMENT, **streams)
        self._descendants: set[psutil.Process] = set()

    def follow(self, on_cell: Callable[[str], object]) -> Notes | str:
        """Wait for the notes. If there will be none, return why: "timeout", "memory" or "crashed"."""
        began, report = time.monotonic(), dict[str, Any]()
        while True:
            # Look first, and read then: without a new report, what was seen belongs to the present cell.
            self._note_descendants()
            has_ended, elapsed = self._process.poll() is not None, time.monotonic() - began
            growth = resident_bytes(report["pid"]) - report["bytes"] if report else 0
            if reports := self._read_reports():
                for report in reports:
                    if "notes" in report:
                        return Notes(*report["notes"])
                    self.cell, began = self._cells[report["cell"]], time.monotonic()
                    on_cell(self.cell.id)
            elif elapsed > _time_limit(self.cell, self._seconds):
                return "timeout"
            elif has_ended:
                return "crashed"
            elif growth > ANSWER_MEMORY:
                return "memory"
            time.sleep(_POLL_SECONDS)

    def describe_failure(self, reason: str) -> str:
        """Say why no check can run, with the child's last line of errors."""
        place = f"the set-up cell {self.cell.id}" if self.cell else "the start of the checks"
        errors = (self._folder / _ERRORS).read_text("utf-8", "replace").strip().splitlines()
        detail = f" ({errors[-1][:200]})" if errors else ""
        return f"{place} {_REASONS[reason]}{detail}: run the checks in the notebook"

    def close(self) -> None:
        """End the child and what it has started. On Windows, the Python of a .venv is itself a launcher's child."""
        self._note_descendants()
        with self._process:
            for process in self._descendants:
                with suppress(psutil.Error):
                    process.kill()
            self._process.kill()
        with suppress(psutil.Error):
            psutil.wait_procs(self._descendants, _EXIT_SECONDS)  # Windows can't remove a folder that is in use

    def _note_descendants(self) -> None:
        """Remember them, because they can't be found once the child has ended."""
        if self._process.poll() is None:
            with suppress(psutil.Error):
                self._descendants.update(psutil.Process(self._process.pid).children(recursive=True))

    def _read_reports(self) -> list[dict[str, Any]]:
        lines = (self._folder / _JOURNAL).read_bytes().split(b"\n")[self._lines_read : -1]
        self._lines_read += len(lines)
        return [json.loads(line) for line in lines]


def _serve(folder: Path, seconds: float) -> None:
    """Run the job in this folder, as the child."""
    end_with_input()
    job: Job = pickle.loads((folder / _JOB).read_bytes())
    limits = {cell.id: _time_limit(cell, seconds) for cell in job.assignment.cells}
    size_before = resident_bytes(os.getpid())

    def tell(**report: object) -> None:
        nonlocal size_before
        while (size := resident_bytes(os.getpid())) - size_before > ANSWER_MEMORY:
            time.sleep(_POLL_SECONDS)  # the last cell grew between two looks of the parent, which must see that
        size_before = size
        report |= {"pid": os.getpid(), "bytes": size}
        with (folder / _JOURNAL).open("a", encoding="utf-8") as journal:
            journal.write(json.dumps(report) + "\n")

    def begin(cell: str) -> None:
        # If the parent is killed while C code holds the GIL, `end_with_input` can't act. This timer needs no GIL.
        faulthandler.dump_traceback_later(limits[cell] + _ORPHAN_SECONDS, exit=True)
        tell(cell=cell)

    work = folder / "work"
    work.mkdir()
    sys.path.append(str(work))  # as in a kernel, the set-up finds the modules that came with the assignment
    tell(notes=run_in_process(job, work, begin))
    threading.Event().wait()  # so that the parent can still find what the answers have started


if __name__ == "__main__":
    _serve(Path(sys.argv[1]), float(sys.argv[2]))
