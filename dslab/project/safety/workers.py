"""Shares the safety runs of one team after another among all processors. Their number never changes a result."""

from __future__ import annotations

import os
import pickle
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from subprocess import DEVNULL, PIPE, Popen

from dslab.check.exercises.printed import captured
from dslab.check.random_search.display import PAUSE_S, progress_line
from dslab.common.child_processes import start_module
from dslab.common.limits import MB, SAFETY_PROGRAM_SECONDS, SAFETY_RUN_SECONDS, SEARCH_SECONDS
from dslab.common.memory import free_bytes
from dslab.project.guarantees import MAJORITY
from dslab.project.safety import worker
from dslab.project.safety.host import Host
from dslab.project.safety.search import FailingRun, Safety, summarise
from dslab.project.safety.worker import Outcome, Task
from dslab.project.team import ProjectError, Team
from dslab.services.confined import MachineError

_WORKER_BYTES = 500 * MB  # with its sandbox and three servers


class SharedSearch:
    """Hands out one team's runs, and counts their outcomes in the order of their numbers.

    Args:
        seed: None stands for the published one.
        enough: the number of unsafe runs at which it stops. With 1, it also stops at a customer who is never answered.
    """

    def __init__(self, team: Team, seed: str | None, sandbox: bool, runs: int, enough: int) -> None:
        self._team, self._seed, self._sandbox = team, "published" if seed is None else seed, sandbox
        self._runs, self._enough = runs, enough
        self._lock, self._done = threading.RLock(), threading.Event()
        self._begun, self._failed, self._undecided, self._seconds = 0, 0, 0, 0.0
        self._flood = ""
        self._early: dict[int, Outcome | Exception] = {}  # these wait for a run with a lower number
        self._counted: list[dict[str, FailingRun]] = []
        self._to_shorten: list[FailingRun] = []
        self._shortest: dict[str, FailingRun | None] = {}  # by guarantee; None until it is shortened
        self._error: Exception | None = None
        self._processes = ExitStack()

    @property
    def _awaits(self) -> bool:
        """Whether runs still wait for their customers. That takes long, and one unanswered request settles it."""
        return MAJORITY not in self._shortest

    def result(self) -> Safety:
        """Waits for the end, and shows a progress bar.

        Raises:
            ProjectError: the code does not load, or is too slow.
            MachineError: a worker was lost.
        """
        with progress_line(True) as show, Host(self._team, self._sandbox) as host:
            while not self._done.is_set():
                if sys.platform == "emscripten":  # a browser has neither threads nor processes
                    with captured():
                        self._step(lambda task: worker.perform(host, self._team, self._seed, task, self._awaits))
                else:
                    self._done.wait(PAUSE_S)
                made = len(self._counted)
                doing = f"{made} of {self._runs} safety runs" if made < self._runs else "shortening"
                show(f"[{'#' * (20 * made // self._runs):.<20}] {doing}, {self._failed} failed")
        if self._error:
            raise self._error
        safety = summarise(self._counted, lambda first: self._shortest[first.guarantee] or first)
        return safety._replace(undecided=self._undecided, flood=self._flood)

    def stop(self, error: Exception | None = None) -> None:
        """Ends the search and its processes. Unless it was finished, `result` raises the error."""
        with self._lock, suppress(OSError):
            if not self._done.is_set():
                self._error = error
                self._done.set()
            self._processes.close()

    def work(self, processors: list[int]) -> None:
        """Runs one worker on these processors until no task is left."""
        if self._done.is_set() or self._begun >= self._runs:
            return
        try:
            environment = {**os.environ, "PYTHONHASHSEED": "0", "PYTHONUTF8": "1"}
            with start_module(worker.__name__, env=environment, stdin=PIPE, stdout=PIPE, stderr=DEVNULL) as process:
                assert process.stdin
                if hasattr(os, "sched_setaffinity"):  # it takes turns with its servers: on one processor, fastest
                    with suppress(OSError):  # a hub may forbid it
                        os.sched_setaffinity(process.pid, processors)
                pickle.dump((self._team, self._seed, self._sandbox), process.stdin)
                with self._lock:
                    self._processes.callback(process.stdin.close)
                while self._step(lambda task: _ask(process, task, self._awaits)):
                    pass
        except Exception as error:
            advice = "free some memory and try again" if self._sandbox else "does the code exit or run out of memory?"
            self.stop(MachineError(f"a search process died ({type(error).__name__}); {advice}"))

    def _step(self, perform: Callable[[Task], Outcome | Exception]) -> bool:
        """Performs the next task, and returns whether there was one."""
        task: Task
        with self._lock:
            if self._done.is_set() or (self._begun >= self._runs and not self._to_shorten):
                return False
            if self._to_shorten:
                task = self._to_shorten.pop()
            else:
                task = self._begun = self._begun + 1
        outcome = perform(task)
        with self._lock:
            if isinstance(task, int):
                self._early[task] = outcome
            elif isinstance(outcome, Exception):
                self.stop(outcome)
            else:
                self._shortest.update(outcome[0])
            while (number := len(self._counted) + 1) <= self._runs and number in self._early:
                self._count(number, self._early.pop(number))
            if len(self._counted) == self._runs and all(self._shortest.values()):
                self.stop()
        return True

    def _count(self, number: int, outcome: Outcome | Exception) -> None:
        if isinstance(outcome, Exception):
            self.stop(outcome)
            return
        failing, seconds, is_undecided, flood = outcome
        if MAJORITY in failing and not self._awaits:  # it began earlier, and a single worker would not have waited
            failing = {}
        self._counted.append(failing)
        self._seconds += seconds
        self._failed += bool(failing.keys() - {MAJORITY})
        self._undecided += is_undecided
        self._flood = self._flood or flood
        for guarantee, run in failing.items():
            if guarantee not in self._shortest:
                self._shortest[guarantee] = None
                self._to_shorten.append(run)
        allowed = SAFETY_PROGRAM_SECONDS if self._team.program else SAFETY_RUN_SECONDS
        if self._failed >= self._enough or (failing and self._enough == 1):
            self._runs = number
        elif self._seconds > SEARCH_SECONDS + number * allowed:
            advice = "look for an infinite loop, a flood of messages or state that keeps growing"
            self.stop(ProjectError(f"its safety runs need more than {allowed} s each on average; {advice}"))


def _ask(process: Popen[bytes], task: Task, await_customers: bool) -> Outcome | Exception:
    assert process.stdin and process.stdout
    pickle.dump((task, await_customers), process.stdin)
    process.stdin.flush()
    outcome: Outcome | Exception = pickle.load(process.stdout)
    return outcome


def _shares() -> list[list[int]]:
    """Returns the processors of each worker. There is one worker for each, unless memory is short."""
    usable = sorted(os.sched_getaffinity(0) if hasattr(os, "sched_getaffinity") else range(os.cpu_count() or 1))
    count = max(1, min(len(usable), free_bytes() // _WORKER_BYTES))
    return [usable[first::count] for first in range(count)]


class Workers(ExitStack):
    """Works in the background on searches, in the order in which they came. Leaving it ends them."""

    def __init__(self) -> None:
        super().__init__()
        shares = [] if sys.platform == "emscripten" else _shares()
        self._threads = [(self.enter_context(ThreadPoolExecutor(1)), share) for share in shares]

    def begin(self, search: SharedSearch) -> SharedSearch:
        """Queues a search, and returns it."""
        self.callback(search.stop, MachineError("the search was stopped"))
        for thread, processors in self._threads:
            thread.submit(search.work, processors)
        return search
