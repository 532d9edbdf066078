"""Keeps a student's own check within the memory limit of a hub or a container. The class grader does not use it."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress

from dslab.common import memory
from dslab.common.limits import MB
from dslab.grading.reading.hand_in_file import HandInError
from dslab.marks.results import Check
from dslab.services.idle import describe_stopped, make_room

ADVICE = "To free memory, shut down other kernels: in JupyterLab, choose 'Shut Down All Kernels' in the Kernel menu"
NO_ROOM = "your server does not have enough free memory"

_GRADER_BYTES = 150 * MB  # its kernel, and the processes of the answers
_SERVICE_BYTES = {"kafka": 600 * MB, "zookeeper": 250 * MB, "browser": 400 * MB}
_RESERVE_BYTES, _POLL_SECONDS = 40 * MB, 0.25


class MemoryBudget:
    """Makes room for checks with these services. Raises HandInError if not even the grader fits.

    Attributes:
        stopped: the titles of the idle services that had to go.
        too_large: the services that do not fit.
        finished: the cells that had run when memory first ran out; None if it never did.
    """

    def __init__(self, services: set[str]) -> None:
        sizes = {service: size for service, size in _SERVICE_BYTES.items() if service in services}
        self.stopped = make_room(_GRADER_BYTES + sum(sizes.values()))
        room = memory.free_within_limits() - _GRADER_BYTES
        if room < 0:
            note = f" {describe_stopped(self.stopped)}" if self.stopped else ""
            raise HandInError(f"{NO_ROOM}.{note} {ADVICE}")
        self.too_large = {service for service, size in sizes.items() if size > room}
        self.finished: list[str] | None = None
        self.begun: list[str] = []  # the caller adds each cell that begins

    @contextmanager
    def enforced(self) -> Iterator[None]:
        """End the grader's kernel whenever memory runs out in this block, before the hub ends the whole server."""
        done = threading.Event()
        watcher = threading.Thread(target=self._watch, args=[done], daemon=True)
        watcher.start()
        try:
            yield
        finally:
            done.set()
            watcher.join()

    def is_to_blame(self, check: Check) -> bool:
        """Whether a check may have failed only for lack of memory."""
        if check["status"] in ("passed", "missing") or "page" in check:
            return False
        return self.finished is not None and check["id"] not in self.finished

    def _watch(self, done: threading.Event) -> None:
        ended_at = 0  # once for each cell, because the memory of an ended kernel takes a moment to return
        while not done.wait(_POLL_SECONDS) and (free := memory.free_within_limits()) < memory.UNLIMITED:
            if free >= _RESERVE_BYTES or len(self.begun) == ended_at:
                continue
            if stopped := make_room(_GRADER_BYTES):
                self.stopped |= stopped
                continue
            ended_at = len(self.begun)
            if self.finished is None:
                self.finished = self.begun[:-1]
            _kill_grading_kernel()


def _kill_grading_kernel() -> None:
    """What it has started ends with it, and the runner goes on in a new one."""
    import psutil  # a browser has none

    for child in psutil.Process().children():
        with suppress(psutil.Error):
            if "dslab.grading.running.kernel_output" in " ".join(child.cmdline()):
                child.kill()
