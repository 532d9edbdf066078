"""Grades hand-ins on the workers of a Dask cluster."""

import asyncio
import logging
import threading
import uuid
import warnings
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from dslab import extras
from dslab.grading.reading.support_files import NOTHING, Beside
from dslab.grading.running import worker
from dslab.grading.running.executors import Answer, ClassroomError, Machine, grade_in
from dslab.grading.running.worker_pool import Processes
from dslab.marks.journal import grader_version, python_version
from dslab.sandbox import confinement
from dslab.services import confined

CONNECT_SECONDS = 10  # in which a scheduler must answer

# In a Dask worker: its processes, for each run that uses the cluster. A run whose program was killed leaves its
# processes there until they have been idle for long enough.
_on_worker: dict[str, Processes] = {}
_on_worker_lock = threading.Lock()


def _grade_on_worker(run: str, task: worker.Task, beside: Beside) -> Answer:
    with _on_worker_lock:
        processes = _on_worker.setdefault(run, Processes(worker.close))
    return grade_in(processes, task, beside)


def _the_same(beside: Beside) -> Beside:
    return beside


def _begin_on_worker(run: str, first: dict[str, int], dask_worker: Any) -> tuple[str, tuple[confinement.Layer, ...]]:
    with _on_worker_lock:
        _on_worker[run] = Processes(worker.close, first.get(dask_worker.address, 0))
    return grader_version(), confinement.probe()


def _end_on_worker(run: str) -> None:
    with _on_worker_lock:
        processes = _on_worker.pop(run, None)
    if processes is not None:
        processes.stop()


async def _greet(address: str) -> None:
    """Connects once: a client would wait for ever for a server that accepts connections and says nothing."""
    from distributed import Security
    from distributed.comm import connect

    comm = await connect(address, timeout=CONNECT_SECONDS, **Security().get_connection_args("client"))
    await comm.close()


class Cluster(Machine):
    """A Dask cluster; each of its workers grades as many hand-ins at the same time as it has threads.

    Args:
        address: the scheduler's.

    Raises:
        ClassroomError: it cannot be used.
    """

    def __init__(self, address: str) -> None:
        if reason := extras.provide("dask"):
            raise ClassroomError(f"--scheduler requires the `distributed` package. {reason}")
        import distributed

        for name in list(logging.root.manager.loggerDict):
            if name.startswith("distributed"):
                logging.getLogger(name).setLevel(logging.CRITICAL)  # one sentence says it better
        self._run = uuid.uuid4().hex
        try:
            with ThreadPoolExecutor(1) as thread:  # in a notebook, this thread has a running loop already
                thread.submit(asyncio.run, asyncio.wait_for(_greet(address), CONNECT_SECONDS)).result()
            self._client = distributed.Client(address, timeout=CONNECT_SECONDS, set_as_default=False)
        except Exception as error:
            why = str(error).split("\n")[0] or "no reason given"
            raise ClassroomError(f"no Dask scheduler is responding at {address} ({why}): check the address") from None
        try:
            self.at_once, self._layers = self._begin(address)
        except BaseException:
            self._client.close()
            raise
        self._executor = self._client.get_executor(pure=False)
        self._beside: Any = NOTHING

    def _begin(self, address: str) -> tuple[int, tuple[confinement.Layer, ...]]:
        workers = self._client.scheduler_info(n_workers=-1)["workers"]
        if not workers:
            raise ClassroomError(f"the cluster at {address} has no workers: start some with `dask worker {address}`")
        first: dict[str, int] = {}
        on_host: dict[str, int] = {}
        for place, about in sorted(workers.items()):
            first[place] = on_host.get(about["host"], 0)
            on_host[about["host"]] = first[place] + about["nthreads"]
        try:
            answers = self._client.run(_begin_on_worker, self._run, first)
            pythons = set(self._client.run(python_version).values())
            self._missing: set[str] = set().union(*self._client.run(confined.missing).values())
        except Exception as error:
            why = str(error).split("\n")[0]
            raise ClassroomError(
                f"the workers at {address} cannot load the course ({type(error).__name__}: {why}): install it there"
            ) from None
        if others := sorted(pythons - {python_version()}):
            raise ClassroomError(
                f"workers at {address} run {' and '.join(others)}, which may produce different points: start them with "
                f"{python_version()}, as on this machine"
            )
        if {version for version, _ in answers.values()} != {grader_version()}:
            raise ClassroomError(f"the workers at {address} have a different version of the course: install this "
                                 "version on them")
        together = zip(*(layers for _, layers in answers.values()))
        return sum(on_host.values()), tuple(min(layer, key=lambda one: one.works) for layer in together)

    def take(self, beside: Beside) -> None:
        # The result of a call, and not data that is handed out: what a lost worker had of it is made again.
        self._beside = self._submit(self._client, _the_same, beside) if beside.files else beside

    def layers(self) -> tuple[confinement.Layer, ...]:
        return self._layers

    def missing(self) -> set[str]:
        return self._missing

    def submit(self, task: worker.Task) -> Future[Answer]:
        answer: Future[Answer] = self._submit(self._executor, _grade_on_worker, self._run, task, self._beside)
        return answer

    @staticmethod
    def _submit(to: Any, *call: Any) -> Any:
        with warnings.catch_warnings():
            warnings.filterwarnings("ignore", "Sending large graph")  # a hand-in may have many pictures
            return to.submit(*call)

    def stop(self) -> None:
        with suppress(Exception):  # a cluster that is gone has no processes
            self._executor.shutdown(wait=False)
            self._client.run(_end_on_worker, self._run)
        self._client.close()
