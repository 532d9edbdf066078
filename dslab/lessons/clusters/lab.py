"""What the labs on ZooKeeper and on Kafka have in common: a run in a `with` block, its chart, and its trace."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack, closing
from pathlib import Path
from typing import Generic, Protocol, TypeVar

from IPython.display import display

from dslab.check.grading_mode import is_grading
from dslab.lessons.clusters.chart import LiveChart, save_trace
from dslab.sim import DslabError, Trace

MOST_CLIENTS, LONGEST_WAIT = 8, 60


class LabError(DslabError):
    """A step of a lab is not possible."""


class Run(Protocol):
    """One run on a cluster. After `close`, its trace stays the same."""

    def trace(self) -> Trace: ...
    def close(self) -> None: ...


C = TypeVar("C")
R = TypeVar("R", bound=Run)


class ClusterLab(Generic[R]):
    """A subclass calls `_begin` when its `with` block begins, and closes `_stack` when that ends."""

    def __init__(self, chart: LiveChart | None) -> None:
        self._chart = None if is_grading() else chart
        self._running: R | None = None
        self._ended: R | None = None

    def _begin(self, cluster: AbstractContextManager[C], new_run: Callable[[C, Callable[[Trace], None] | None], R],
               meanwhile: str) -> None:
        with ExitStack() as stack:
            if self._chart:
                self._chart.wait(meanwhile)
                display(self._chart)
            started = stack.enter_context(cluster)
            stack.callback(self._show_end)
            self._running = stack.enter_context(closing(new_run(started, self._chart.push if self._chart else None)))
            self._stack = stack.pop_all()

    def _show_end(self) -> None:
        self._ended, self._running = self._running, None
        if self._chart and self._ended:
            self._chart.push(self._ended.trace(), live=False)

    @property
    def stage(self) -> R:
        """The run itself, for the course's own lessons."""
        if self._running is None:
            raise LabError("this lab is not running: move this line into its `with` block")
        return self._running

    @property
    def trace(self) -> Trace:
        """What has happened, also after the end."""
        return (self._running or self._ended or self.stage).trace()

    def save(self, path: str | Path) -> None:
        """Writes the run so far to the file `path`, which `show_recording` opens."""
        save_trace(self.trace, path)


def check_wait(seconds: object) -> None:
    """Raises LabError unless a lab may wait so long."""
    if not isinstance(seconds, int | float) or not 0 <= seconds <= LONGEST_WAIT:
        raise LabError(f"a lab can wait for 0 to {LONGEST_WAIT} seconds, not {seconds!r}")
