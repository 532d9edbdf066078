"""Defines where hand-ins are graded, and grades them in processes of this machine."""

from __future__ import annotations

import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import NamedTuple

from dslab.common.disk_space import why_no_room, why_no_scratch
from dslab.common.limits import GRADER_FILE_BYTES
from dslab.grading.reading.support_files import NOTHING, Beside
from dslab.grading.running import worker
from dslab.grading.running.worker_pool import CallError, DiedError, Processes
from dslab.marks.results import Result
from dslab.sandbox import confinement
from dslab.services import confined

DIED = "the grading process died on every attempt: grade this hand-in on its own"


class ClassroomError(Exception):
    """The class cannot be graded, or not to its end; the text is one sentence."""


class Answer(NamedTuple):
    """What became of one call: a result, or the `problem` why there is none. `is_machine` if that is the machine's."""

    result: Result | None
    problem: str
    seconds: float
    is_machine: bool = False


def grade_in(processes: Processes, task: worker.Task, beside: Beside) -> Answer:
    start = time.monotonic()
    try:
        result, problem = processes.call(worker.grade_task, task), ""
        if result is None:  # a new process, which has not seen the files beside the assignment
            result = processes.call(worker.grade_task, task, beside)
    except DiedError:
        result, problem = None, DIED
    except (CallError, OSError) as error:
        result, problem = None, f"grading stopped with {error}; grade this hand-in again on its own"
        # Any other exception may quote the hand-in. "Error" is shutil's.
        is_from_system = isinstance(error, OSError) or str(error).startswith(("OSError:", "Error:"))
        if is_from_system and (why := why_no_room(error, "Temporary files")):
            return Answer(None, why, 0.0, is_machine=True)
    if why := why_no_scratch(largest=GRADER_FILE_BYTES):
        return Answer(None, why, 0.0, is_machine=True)
    if result and "machine" in result:
        return Answer(None, result["machine"], 0.0, is_machine=True)
    return Answer(result, problem, time.monotonic() - start)


class Machine:
    """Where hand-ins are graded; a context that ends with `stop`.

    Attributes:
        at_once: hand-ins that are graded at the same time.
    """

    at_once: int

    def take(self, beside: Beside) -> None:
        """Takes the files beside the assignment, for all hand-ins that follow."""
        raise NotImplementedError

    def layers(self) -> tuple[confinement.Layer, ...]:
        """The sandbox's layers, and which of them work everywhere."""
        raise NotImplementedError

    def missing(self) -> set[str]:
        """The programs that an exercise may need, and that are not installed everywhere."""
        return confined.missing()

    def submit(self, task: worker.Task) -> Future[Answer]:
        """Starts grading one hand-in as soon as there is room."""
        raise NotImplementedError

    def stop(self) -> None:
        """Ends every process; what was not finished fails."""
        raise NotImplementedError

    def __enter__(self) -> Machine:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()


class Here(Machine):
    """This machine.

    Args:
        workers: hand-ins that are graded at the same time.
    """

    def __init__(self, workers: int) -> None:
        self.at_once = workers
        self._processes = Processes(worker.close, first=0)
        self._threads = ThreadPoolExecutor(workers)
        self._beside = NOTHING

    def take(self, beside: Beside) -> None:
        self._beside = beside

    def layers(self) -> tuple[confinement.Layer, ...]:
        return confinement.probe()

    def submit(self, task: worker.Task) -> Future[Answer]:
        return self._threads.submit(grade_in, self._processes, task, self._beside)

    def stop(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)
        self._processes.stop()
        self._threads.shutdown()
