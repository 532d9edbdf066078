"""The lab of a real cluster, live or from its trace; and that trace as a file, to keep or to hand in."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

from dslab.check.invariants import title_of
from dslab.common.limits import RECORDING_BYTES
from dslab.common.outputs import replace_file
from dslab.lessons.kafka.replay import moments as kafka
from dslab.lessons.kafka.replay.nodes import acknowledged_are_kept, replay_cluster
from dslab.lessons.zookeeper.replay import moments as zookeeper
from dslab.lessons.zookeeper.replay.nodes import jobs_do_not_mix, replay_ensemble
from dslab.protocols.zookeeper.properties import one_holder
from dslab.sim import Trace
from dslab.sim.errors import TraceError
from dslab.widgets.live import LiveLab, Replay
from dslab.widgets.predict import Prediction

LARGEST = RECORDING_BYTES


class View(NamedTuple):
    """How one system's traces are read and played. `recording(note=...)` is a run that has not begun."""

    recording: Callable[..., Any]
    read: Callable[[Trace], Any]
    replay: Callable[..., Replay]
    observable: tuple[Callable[..., Any], ...] = ()  # the model's properties that a recording can show

    def play(self, trace: Trace, keeps_up: bool = False) -> Replay:
        """Returns the run as a lab plays it. The repeat of a model is judged by that model's properties only."""
        replay = self.replay(self.read(trace), keeps_up=keeps_up)
        titles = (trace.events[0].detail or {}).get("judged_by")
        if isinstance(titles, list):
            replay.system.always = tuple(prop for prop in self.observable if title_of(prop) in titles)
        return replay


ZOOKEEPER = View(zookeeper.Recording, zookeeper.read_recording, replay_ensemble, (jobs_do_not_mix, one_holder))
KAFKA = View(kafka.Recording, kafka.read_recording, replay_cluster, (acknowledged_are_kept,))


class LiveChart(LiveLab):
    """The lab that plays each trace that is pushed.

    Attributes:
        trace: the latest one, as it was recorded.
    """

    trace: Trace | None = None  # type: ignore[assignment]

    def __init__(self, view: View, predict: Prediction | None = None,
                 first_words: str = "Run the cell to start them.") -> None:
        self._view = view
        super().__init__(view.replay(view.recording(note=first_words)), predict)

    def push(self, data: Trace, live: bool = True) -> None:
        """Shows the run so far. The last call says `live=False`."""
        self.trace = data
        self._show(self._view.play(data, keeps_up=bool(self.verbs)), live)

    def wait(self, words: str) -> None:
        """Shows an empty chart with the text `words` as its caption, for use while there is no run to show."""
        self._show(self._view.replay(self._view.recording(note=words)), is_growing=False, is_new=True)

    def save(self, path: str | Path) -> None:
        """Writes the run that this chart shows to the file `path`, which `show_recording` opens."""
        save_trace(self.trace, path)


def show_recording(recording: str | Path | Trace) -> LiveChart:
    """Returns a chart that replays the run of a ZooKeeper or Kafka lab.

    `recording` is the lab's `trace`, or the path of a file written by the lab's `save`.

    Raises:
        TraceError: there is no such file, or it holds something else.
    """
    trace = recording if isinstance(recording, Trace) else load_trace(recording)
    view = KAFKA if "b1" in trace.servers else ZOOKEEPER
    lab = LiveChart(view, first_words="Run the cell to open the recording.")
    try:
        lab.push(trace, live=False)
    except (LookupError, ValueError) as error:
        raise TraceError("this recording is inconsistent; open a file written by `save`") from error
    return lab


def save_trace(trace: Trace | None, path: str | Path) -> None:
    """Writes it. An earlier trace of that name is replaced, but no other file.

    Raises:
        TraceError: there is no run yet, or the file can't be written.
    """
    if trace is None:
        raise TraceError("there is no run to save yet; start one first")
    file = Path(path)
    try:
        if file.exists():
            with file.open("rb") as old:
                if not old.read(10).startswith(b'{"schema":'):
                    raise TraceError(f"{file} exists and is not a recording; choose another name")
        replace_file(file.resolve(), trace.to_json())
    except OSError as error:
        raise TraceError(f"cannot write {file} ({error.strerror}); choose another name or folder") from None


def load_trace(path: str | Path) -> Trace:
    """Reads it.

    Raises:
        TraceError: there is no such file, or it holds no trace.
    """
    file = Path(path)
    try:
        if file.stat().st_size > LARGEST:
            raise TraceError(f"{file} is over {LARGEST // 10**6} MB, too large to be a recording; choose another file")
        return Trace.from_json(file.read_bytes().decode("utf-8-sig", "replace"))
    except OSError as error:
        raise TraceError(f"cannot read {file} ({error.strerror}); save a run under that name first") from None
