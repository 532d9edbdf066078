"""A trial on ZooKeeper or Kafka that has gone wrong, and what the student is told about it."""

from __future__ import annotations

from functools import partial

from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.feedback import WrongAnswerError
from dslab.check.grading_mode import is_grading
from dslab.lessons.clusters.chart import LiveChart, show_recording
from dslab.services.student.process import Log
from dslab.services.student.troubles import failed_with_log
from dslab.sim import Trace
from dslab.widgets.notebook.shell import show_after_cell
from dslab.widgets.progress.show import show_outcome

ANY_SLIP = "What does this line expect, and what does it actually get?"


class WrongError(WrongAnswerError):
    """A finding whose story the trial keeps. `log` has the function's exception, if any."""

    def __init__(self, expected: str, found: str, question: str = "", log: Log | None = None) -> None:
        super().__init__("", expected, found, question)
        self.log = log


def reject(name: str, story: str, wrong: WrongError, question: str, trace: Trace, minutes: int) -> None:
    """Fails the check and shows its run. If the function has only reached a stub, it prints that instead.

    Raises:
        CheckFailed: unless it prints.
    """
    log = wrong.log or Log()
    if log.error == "NotImplementedError":
        show_outcome(name, not_answered(name, minutes))
        return
    if not is_grading():
        show_after_cell(partial(_open_at_failure, trace))
    raise failed_with_log(name, WrongAnswerError(story, wrong.expected, wrong.found, question), "Found", log)


def _open_at_failure(trace: Trace) -> LiveChart:
    """A trial ends when its check has found the mistake."""
    lab = show_recording(trace)
    lab.seek(lab.branches[0]["until_us"] / 1000)
    return lab
