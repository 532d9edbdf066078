"""Steps that only three real brokers can show. A machine without them plays a recording of these steps instead.

`python -m tests.lessons.kafka.record` makes the recordings from the notebook's own cells.
"""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from IPython.display import display

from dslab.lessons.clusters.chart import KAFKA, LiveChart
from dslab.sim import Trace
from dslab.widgets.note import show_note
from dslab.widgets.predict import Prediction

from .current import brokers_here
from .lab import KafkaLab

RECORDED = Path(__file__).with_name("recorded")


def title_of(steps: Callable[..., None], choices: dict[str, Any]) -> str:
    """As in "crash_the_leader acks=1"."""
    return " ".join([getattr(steps, "__name__", ""), *(f"{name}={value}" for name, value in choices.items())])


def show_on_brokers(steps: Callable[..., None], *, predict: Prediction | None = None, **choices: Any) -> None:
    """Runs `steps(lab, **choices)` in a new `KafkaLab` with three real brokers, and shows its chart.

    Without real brokers, the chart plays a recording of these steps, if there is one.

    `predict` is a question about the run, whether real or recorded. The chart waits for your answer before it shows the
    outcome.
    """
    count, why = brokers_here()
    if count == 3:
        with KafkaLab(predict=predict) as lab:
            steps(lab, **choices)
        return
    recordings = {one["title"]: one for one in (json.loads(file.read_text("utf-8"))
                                                for file in sorted(RECORDED.glob("*.json")))}
    if (found := recordings.get(title_of(steps, choices))) is None:
        others = [title for title in recordings if title.split()[0] == title_of(steps, {})] or recordings
        show_note(f"This cell needs three real brokers. {why}. Without them, it can play these recordings: "
                  f"{'; '.join(others)}.")
        return
    show_note(f"This is a recording of three real brokers, so changes to the steps have no effect here. {why}.")
    chart = LiveChart(KAFKA, predict)
    chart.push(Trace.from_json(json.dumps(found["trace"])), live=False)
    display(chart)
    print(found["printed"], end="")
