"""The chart of a ZooKeeper ensemble, live or from a recording."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from dslab.sim import Trace
from dslab.view.charts.zookeeper import Recording, draw_ensemble, read_recording

from ..predict import Prediction
from .chart import Chart
from .recorded import load_trace, save_trace


class EnsembleChart(Chart):
    """Shows each trace that is pushed. What a notebook saves of it is the picture before the run.

    Attributes:
        trace: the latest one.
    """

    def __init__(self, predict: Prediction | None = None, first_words: str = "Run the cell to start them.") -> None:
        self.trace: Trace | None = None
        before = Recording(note=first_words)
        super().__init__(lambda: before, draw_ensemble, predict=predict, saved=before)

    def push(self, data: Any, live: bool = True) -> None:
        self.trace = data
        super().push(read_recording(data), live)

    def wait(self, words: str) -> None:
        """Shows the picture before a run, with these words."""
        super().push(Recording(note=words), live=False)

    def save(self, path: str | Path) -> None:
        """Writes the run to a file, which `show_recording` opens."""
        save_trace(self.trace, path)


def show_recording(recording: str | Path | Trace) -> Chart:
    """Plays a run of a ZooKeeper lab again: the file that `lab.save` has written, or `lab.trace`.

    Raises:
        TraceError: there is no such file, or it holds something else.
    """
    read = read_recording(recording if isinstance(recording, Trace) else load_trace(recording))
    return Chart(lambda: read, draw_ensemble, saved=Recording(note="Run the cell to open the recording."))
