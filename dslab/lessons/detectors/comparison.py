"""Repeats the false alarms of a fixed timeout with a student's function, and compares the two in a table."""

from __future__ import annotations

from collections.abc import Callable

from dslab.check.exercises.calling import Raised, call_answer
from dslab.check.exercises.printed import captured
from dslab.lessons.detectors.chart import checked_rule
from dslab.protocols.failover.heartbeats import FIXED, Recording, Rule, Score, replay, score
from dslab.protocols.failover.recordings import five_minutes
from dslab.protocols.failover.steps import primaries
from dslab.view.charts.scales import duration
from dslab.view.words import UNANSWERED
from dslab.widgets.note import show_measured

FIXED_MS = 250  # the timeout of the part's first chart and of its labs


def compare_timeouts(choose_timeout: Callable[[list[int]], float]) -> None:
    """Shows a table that compares your `choose_timeout(gaps)` with a fixed timeout of 250 ms.

    Both judge the five minutes of heartbeats from the part's first chart, and then the four primaries of the exercise.
    The table lists their false alarms and the mean time that they need to detect a crash.
    """
    with captured():
        rows = call_answer(lambda: _rows(checked_rule(choose_timeout)), ())
    if not isinstance(rows, Raised):
        show_measured(rows)
    elif isinstance(rows.error, NotImplementedError):
        print(UNANSWERED)
    else:
        print("Your function does not always return a timeout. Run the check above to find out why.")


def _rows(own_rule: Rule) -> list[list[str]]:
    rows = [["Heartbeats", "Timeout", "False alarms", "Detection time"]]
    first_chart = five_minutes()._replace(name="first chart")
    for recording in first_chart, *primaries():
        rows.append([recording.name, f"{FIXED_MS} ms", *_figures(recording, FIXED)])
        rows.append(["", "yours", *_figures(recording, own_rule)])
    return rows


def _figures(recording: Recording, rule: Rule) -> list[str]:
    result: Score = score(recording, replay(recording, rule, FIXED_MS))
    return [str(result.false_alarms), duration(result.noticed_after)]
